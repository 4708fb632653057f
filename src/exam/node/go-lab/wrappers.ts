import type { LabFacts } from '../../core/go-lab/lab-facts.ts';
import { declarationsOf, namesIn } from './go-text.ts';

// Finds the functions of a lab that decide nothing, so that a report names the code that does.

interface GoFunction {
  /** Like `Raft.Start`. */
  readonly name: string;
  /** From its parameters to its brace. */
  readonly signature: string;
  /** Without log output and locking. */
  readonly body: string;
  readonly lines: readonly { readonly place: string; readonly code: string }[];
}

const MAX_HELPER_LINES = 6;
const NOISE = /^\s*(?:defer\s+)?[\w.]*(?:print|debug|trace|log[fw]?\b|lock\b)[\w.]*\(.*/gim;

/** `files` has the texts by their paths in the binary. */
export function findWrappers(files: ReadonlyMap<string, string>): Pick<LabFacts, 'wrappers' | 'stubs'> {
  const all = [...files].flatMap(([path, text]) => functionsOf(path, text));
  const wrappers = all.filter((one) => one.name.startsWith('Persister.') || passesCallOn(one) || isAccessor(one));
  const stubs = all.flatMap((one) => {
    const [stub, worker] = [one.lines[0]?.place, workerOf(one, all)];
    return stub === undefined || worker === undefined ? [] : [[stub, worker] as const];
  });
  return {
    wrappers: wrappers.flatMap(({ lines }) => lines.map(({ place }) => place)),
    stubs: Object.fromEntries(stubs),
  };
}

function functionsOf(path: string, text: string): readonly GoFunction[] {
  return declarationsOf(text).flatMap((declaration) => {
    const [, signature, body] =
      /^\s*func\s*(?:\([^)]*\))?\s*\w+([^]*?)(?<!interface|struct)\{([^]*)\}/.exec(declaration.code) ?? [];
    if (signature === undefined || body === undefined) return [];
    const lines = declaration.code
      .split('\n')
      .map((code, offset) => ({ place: `${path}:${declaration.line + offset}`, code }))
      .filter(({ code }) => code.trim() !== '');
    return [{ name: namesIn(declaration)[0] ?? '', signature, body: body.replaceAll(NOISE, ''), lines }];
  });
}

const lengthOf = (body: string): number => body.split('\n').filter((line) => line.trim() !== '').length;
const readsFieldOf = (name: string, body: string): boolean => new RegExp(String.raw`\b${name}\.`).test(body);
const mentions = (name: string, code: string): boolean => new RegExp(String.raw`\b${name}\b`).test(code);

/** Like `sendRequestVote`: it leaves the reply to its caller. */
function passesCallOn({ signature, body }: GoFunction): boolean {
  const [, reply] = /\.Call\([^()]*?(\w+)\s*\)/.exec(body) ?? [];
  if (reply === undefined) return false;
  return lengthOf(body) <= 2 || (mentions(reply, signature) && !readsFieldOf(reply, body));
}

/** Like `termAt`, `assert` or `lock`: it is short, changes no field, and fails for what its caller passes. */
function isAccessor({ body }: GoFunction): boolean {
  const acts = /\b(?:for|go|select)\b|<-|\.Call\(|\.Save|\.\w+(?:\[.*\])?\s*(?:[+-]?=[^=]|\+\+|--)/.test(body);
  const length = lengthOf(body);
  return length === 0 || (length <= MAX_HELPER_LINES && !acts && /\breturn +\S|\bpanic\(/.test(body));
}

/** If the function is a handler that passes its request on unread, returns the place that takes it. */
function workerOf(stub: GoFunction, all: readonly GoFunction[]): string | undefined {
  const [, args, type] = /^\(\s*(\w+)\s+\*?([\w.]+),\s*\w+\s+\*[\w.]+\s*\)/.exec(stub.signature) ?? [];
  if (args === undefined || type === undefined || !mentions(args, stub.body) || readsFieldOf(args, stub.body)) {
    return undefined;
  }
  const [reader, otherReader] = all.filter(({ signature, body }) => {
    const [, name] = new RegExp(String.raw`(\w+)\s+\*?${type}\b`).exec(signature) ?? [];
    // The leader's code has the request too, but reads its reply.
    const isSender = /\.Call\(|\.send[A-Z]|\b(?:if|switch)\b.*\b(?:reply|resp\w*)\./.test(body);
    return name !== undefined && readsFieldOf(name, body) && !isSender;
  });
  if (reader !== undefined && otherReader === undefined) return reader.lines[0]?.place;
  const [, channel] = /\.(\w+)\s*<-/.exec(stub.body) ?? [];
  if (channel !== undefined) {
    const receive = new RegExp(String.raw`(?:<-|\brange)\s*[\w.]+\.${channel}\b`);
    return all.flatMap(({ lines }) => lines).find(({ code }) => receive.test(code))?.place;
  }
  const called = all.filter(
    ({ name, signature }) => mentions(type, signature) && mentions(name.replace(/^.*\./, ''), stub.body),
  );
  return called.length === 1 ? called[0]?.lines[0]?.place : undefined;
}
