import { listed, oneLine } from '../../../base/text.ts';

// Reads the stacks that Go prints for a panic and for `runtime.Stack`.

/** From the paths in the binary to those of the person's files. */
export type FileNames = Readonly<Record<string, string>>;

interface Goroutine {
  /** `running`, `sync.Mutex.Lock`, `chan send`. */
  readonly state: string;
  /** Its calls in the person's files, the innermost first: `ticker at raft/raft.go:12`. */
  readonly calls: readonly { readonly name: string; readonly place: string }[];
}

function readGoroutines(text: string, files: FileNames): readonly Goroutine[] {
  return text
    .split(/^goroutine /m)
    .slice(1)
    .map((part) => ({
      state: /\[([^\],]*)/.exec(part)?.[1] ?? '',
      calls: [...part.matchAll(/^(?!created by)(\S.*)\([^()]*\)\n\t(.*):(\d+)/gm)].flatMap(
        ([, name = '', path = '', line]) =>
          Object.hasOwn(files, path)
            ? [{ name: name.replace(/^.*\/|\(\*?\w+\)\./g, '').replace(/^\w+\./, ''), place: `${files[path]}:${line}` }]
            : [],
      ),
    }));
}

/** Continues the name of a node that has ended. `text` is all that it has written in its last step. */
export function describeExit(
  code: number,
  text: string,
  files: FileNames,
): { readonly message: string; readonly prints: readonly string[] } {
  const start = text.search(/^(?:panic|fatal error): /m);
  const lines = (start === -1 ? text : text.slice(0, start)).split('\n').filter((line) => line.trim() !== '');
  if (start === -1) {
    const last = lines.at(-1);
    return {
      message: `exits with code ${code}${last === undefined ? '' : ` after it prints "${oneLine(last)}"`}`,
      prints: lines,
    };
  }
  const reason = /: (.*)/.exec(text.slice(start))?.[1] ?? '';
  const calls = readGoroutines(text.slice(start), files)[0]?.calls ?? [];
  return {
    message: `panics with "${reason.replace(/^runtime error: /, '').slice(0, 200)}"${calls[0] === undefined ? '' : ` at ${calls[0].place}`}`,
    prints: [...lines, ...calls.slice(0, MAX_CALLS).map(({ name, place }) => `in ${name} at ${place}`)],
  };
}

const MAX_CALLS = 6;

const waits: readonly (readonly [state: RegExp, words: string])[] = [
  [/Mutex|semacquire/, 'for a lock'],
  [/^chan send/, 'to send on a channel'],
  [/^chan receive/, 'to receive from a channel'],
  [/Cond/, 'on a condition'],
  [/WaitGroup/, 'for a WaitGroup'],
  [/^sleep/, 'in a sleep'],
];

/** Says where the person's goroutines wait. Those that wait for a lock are mostly victims, so they come last. */
export function describeWaits(text: string, files: FileNames): string {
  const all = readGoroutines(text, files).flatMap(({ state, calls: [first, second] }) => {
    if (first === undefined) return [];
    const words = waits.find(([pattern]) => pattern.test(state))?.[1] ?? 'for an RPC or a select';
    const caller = second === undefined ? '' : `, called at ${second.place},`;
    // A goroutine that waits for a lock below another call of the node may hold that lock itself.
    const rank = words === 'for a lock' ? (second === undefined ? 2 : 1) : words === 'to send on a channel' ? 0 : 3;
    return [{ rank, text: `${first.name}${caller} waits ${words} at ${first.place}` }];
  });
  return listed(
    [...new Set(all.sort((one, other) => one.rank - other.rank).map((one) => one.text))].slice(0, MAX_CALLS),
  );
}
