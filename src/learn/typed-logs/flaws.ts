import { countShared, type EntryPlace, type Log } from './typed-logs.ts';

/** A reason against typed logs that shows in one or two entries. */
export type Flaw =
  /** The first entry has a higher term than the second, which follows it. */
  | { readonly type: 'term-falls'; readonly causes: readonly [EntryPlace, EntryPlace] }
  /** The first two entries have the same index and term. The last two come before them, and differ. */
  | { readonly type: 'log-matching'; readonly causes: readonly [EntryPlace, EntryPlace, EntryPlace, EntryPlace] }
  /** Both are the first entry of one term in their logs, at different indexes. */
  | { readonly type: 'term-starts-twice'; readonly causes: readonly [EntryPlace, EntryPlace] }
  | { readonly type: 'above-max-term'; readonly causes: readonly [EntryPlace]; readonly maxTerm: number };

/** Without a flaw, the logs form a tree in which the entries of each term are one chain. The search relies on that. */
export function findFlaw(logs: readonly Log[], maxTerm: number): Flaw | undefined {
  for (const [node, log] of logs.entries()) {
    const index = log.findIndex((term, at) => term > (log[at + 1] ?? Infinity)) + 1;
    if (index > 0) {
      return {
        type: 'term-falls',
        causes: [
          { node, index },
          { node, index: index + 1 },
        ],
      };
    }
  }
  const pairs = logs.flatMap((log, one) =>
    logs.slice(one + 1).map((next, at) => ({ log, one, next, other: one + 1 + at })),
  );
  for (const { log, one, next, other } of pairs) {
    const differing = countShared(log, next) + 1;
    const index = log.findIndex((term, at) => at >= differing && term === next[at]) + 1;
    if (index === 0) continue;
    const both = (at: number): readonly [EntryPlace, EntryPlace] => [
      { node: one, index: at },
      { node: other, index: at },
    ];
    return { type: 'log-matching', causes: [...both(index), ...both(differing)] };
  }
  for (const { log, one, next, other } of pairs) {
    const term = log.find((known) => next.includes(known) && next.indexOf(known) !== log.indexOf(known));
    if (term === undefined) continue;
    const causes = [
      { node: one, index: log.indexOf(term) + 1 },
      { node: other, index: next.indexOf(term) + 1 },
    ] as const;
    return { type: 'term-starts-twice', causes };
  }
  for (const [node, log] of logs.entries()) {
    const index = log.findIndex((term) => term > maxTerm) + 1;
    if (index > 0) return { type: 'above-max-term', causes: [{ node, index }], maxTerm };
  }
  return undefined;
}
