import { listed, oneLine } from '../../../core/base/text.ts';
import { type Clues, formatCall } from '../rules/clues.ts';
import type { LabFacts } from './lab-facts.ts';

// Reads the stacks that Go prints for a panic and for `runtime.Stack`.

/** From the paths in the binary to those of the person's files. */
export type FileNames = Readonly<Record<string, string>>;

interface Call {
  readonly name: string;
  readonly place: string;
  readonly isWrapper: boolean;
}

interface Goroutine {
  /** `running`, `sync.Mutex.Lock`, `chan send`, or `busy` in a loop that the exam has paused. */
  readonly state: string;
  /** Its calls in the person's files, the innermost first: `ticker at raft/raft.go:12`. */
  readonly calls: readonly Call[];
}

function readGoroutines(text: string, files: FileNames, wrappers: readonly string[]): readonly Goroutine[] {
  return text
    .split(/^goroutine /m)
    .slice(1)
    .map((part) => ({
      state: part.includes('bridge.(*Loop).Turn(') ? 'busy' : (/\[([^\],]*)/.exec(part)?.[1] ?? ''),
      calls: [...part.matchAll(/^(?!created by)(\S.*)\([^()]*\)\n\t(.*):(\d+)/gm)].flatMap(
        ([, name = '', path = '', line]) =>
          Object.hasOwn(files, path)
            ? [
                {
                  name: name.replace(/^.*\/|\(\*?\w+\)\./g, '').replace(/^\w+\./, ''),
                  place: `${files[path]}:${line}`,
                  isWrapper: wrappers.includes(`${path}:${line}`),
                },
              ]
            : [],
      ),
    }));
}

const decidingCall = (calls: readonly Call[]): Call | undefined =>
  calls.find(({ isWrapper }) => !isWrapper) ?? calls[0];

const withoutFolder = (place: string | undefined): string | undefined => place?.replace(/^.*[/\\]/, '');

/** As in bridge/places.go. */
const REQUEST_MARK = 'request\n';

/** The innermost place of the person, as `raft.go:12`. `places` has one in each line. A wrapper counts only without a caller. */
export function findPlace(places: string, files: FileNames, { wrappers, relays, stubs }: LabFacts): string | undefined {
  const skipped = places.startsWith(REQUEST_MARK) ? relays : wrappers;
  const own = places.split('\n').flatMap((line) => {
    const place = stubs[line] ?? line;
    const path = place.slice(0, place.lastIndexOf(':'));
    return Object.hasOwn(files, path) ? [{ place, shown: `${files[path]}${place.slice(path.length)}` }] : [];
  });
  return withoutFolder((own.find(({ place }) => !skipped.includes(place)) ?? own[0])?.shown);
}

const PANIC = /^(?:panic|fatal error): /m;

/** The node has panicked for an index or a slice. */
export const isOutOfRange = (text: string): boolean =>
  /^panic: runtime error: (?:index|slice bounds) out of range/m.test(text);

/** Says why the end of a node is no fault of the person, if it is none. `text` is all that it has written in its last step. */
export function explainForeignExit(text: string, files: FileNames): string | undefined {
  const start = text.search(PANIC);
  const reason = (start === -1 ? text.trimEnd().split('\n').at(-1) : text.slice(start).split('\n')[0]) ?? '';
  if (/not (?:implemented|supported) (?:on|by) js|JavaScript error|syscall\/js|unknown time zone/i.test(reason)) {
    return 'The exam lacks a function of the operating system';
  }
  if (/interface conversion: .* is string, not int\b/.test(reason)) {
    return 'The commands of the exam are strings, but the lab expects numbers';
  }
  // Any code can be the one that meets the end of the memory.
  if (start === -1 || /out of memory|stack overflow/.test(reason)) return undefined;
  const [, stack = ''] = text.slice(start).split(/^goroutine /m);
  const origin = [...stack.matchAll(/^\t(.*):\d+/gm)]
    .map(([, path = '']) => path)
    .find((path) => Object.hasOwn(files, path) || /\/whitewater\/(?:bridge|service)\//.test(path));
  return origin === undefined || Object.hasOwn(files, origin) ? undefined : 'The exam’s own Go code has failed';
}

/** Continues the name of a node that has ended. `text` is all that it has written in its last step. */
export function describeExit(
  code: number,
  text: string,
  files: FileNames,
  wrappers: readonly string[] = [],
): { readonly message: string; readonly prints: readonly string[] } & Pick<Clues, 'place' | 'stack'> {
  const start = text.search(PANIC);
  const lines = (start === -1 ? text : text.slice(0, start)).split('\n').filter((line) => line.trim() !== '');
  if (start === -1) {
    const last = lines.at(-1);
    return {
      message: `exits with code ${code}${last === undefined ? '' : ` after it prints "${oneLine(last)}"`}`,
      prints: lines,
    };
  }
  const reason = /: (.*)/.exec(text.slice(start))?.[1] ?? '';
  const calls = readGoroutines(text.slice(start), files, wrappers)[0]?.calls ?? [];
  const stack = calls.slice(0, MAX_CALLS).map(({ name, place }) => `${name} at ${place}`);
  const blamed = decidingCall(calls);
  const caller = blamed === calls[0] ? '' : `, called at ${blamed?.place}`;
  return {
    message: `panics with "${reason.replace(/^runtime error: /, '').slice(0, 200)}"${calls[0] === undefined ? '' : ` at ${calls[0].place}${caller}`}`,
    place: withoutFolder(blamed?.place),
    prints: [...lines, ...stack.map(formatCall)],
    ...(stack.length > 0 && { stack }),
  };
}

const MAX_CALLS = 6;

const LOCKING = /Mutex|semacquire/;
const SENDING = /^chan send/;

const waits: readonly (readonly [state: RegExp, words: string])[] = [
  [LOCKING, 'for a lock'],
  [SENDING, 'to send on a channel'],
  [/^chan receive/, 'to receive from a channel'],
  [/Cond/, 'on a condition'],
  [/WaitGroup/, 'for a WaitGroup'],
  [/^busy/, 'in a loop that never blocks'],
  [/^sleep/, 'in a sleep'],
];

/** Says where the person's goroutines wait. Those that wait for a lock are mostly victims, so they come last. */
export function describeWaits(
  text: string,
  files: FileNames,
  wrappers: readonly string[] = [],
): { readonly text: string; readonly place: string | undefined; readonly isSending: boolean } {
  const all = readGoroutines(text, files, wrappers).flatMap(({ state, calls }) => {
    const [first, second] = calls;
    if (first === undefined) return [];
    const words = waits.find(([pattern]) => pattern.test(state))?.[1] ?? 'for an RPC or a select';
    const caller = second === undefined ? '' : `, called at ${second.place},`;
    // A goroutine that waits for a lock below another call of the node may hold that lock itself.
    const rank = LOCKING.test(state) ? (second === undefined ? 2 : 1) : SENDING.test(state) ? 0 : 3;
    return [
      {
        rank: state === 'busy' ? 1 : rank,
        place: decidingCall(calls)?.place,
        text: `${first.name}${caller} waits ${words} at ${first.place}`,
      },
    ];
  });
  const [likely] = all.sort((one, other) => one.rank - other.rank);
  return {
    text: listed([...new Set(all.map((one) => one.text))].slice(0, MAX_CALLS)),
    place: withoutFolder(likely?.place),
    isSending: likely?.rank === 0,
  };
}
