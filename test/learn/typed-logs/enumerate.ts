// A plain enumeration of the model, which shares no code with the search. A log is a string with one digit for each entry.

export type Logs = readonly string[];

export const keyOf = (logs: Logs): string => [...logs].sort().join('|');

function isUpToDate(candidate: string, voter: string): boolean {
  const [own, other] = [candidate.at(-1) ?? '0', voter.at(-1) ?? '0'];
  return own > other || (own === other && candidate.length >= voter.length);
}

export function canLead(logs: Logs, log: string): boolean {
  return logs.filter((voter) => isUpToDate(log, voter)).length > logs.length / 2;
}

/** All sets of logs after one more term with a leader, in which no log has more than `maxEntries` entries. */
function* successorsOf(logs: Logs, term: string, maxEntries: number): Generator<Logs> {
  for (const before of new Set(logs)) {
    if (!canLead(logs, before)) continue;
    for (let own = before; own.length <= maxEntries; own += term) {
      let all: Logs[] = [[own]];
      for (const log of logs.filter((_, node) => node !== logs.indexOf(before))) {
        const prefixes = Array.from({ length: own.length + 1 }, (_, length) => own.slice(0, length));
        const choices = new Set(prefixes.map((prefix) => (log.startsWith(prefix) ? log : prefix)));
        all = all.flatMap((some) => [...choices].map((choice) => [...some, choice]));
      }
      yield* all;
    }
  }
}

/** Returns the keys of the sets of logs that are reached from `start` by the end of each term, from `firstTerm` to `lastTerm`. */
export function enumerate(
  start: Logs,
  firstTerm: number,
  lastTerm: number,
  maxEntries: number,
): readonly ReadonlySet<string>[] {
  const reached: ReadonlySet<string>[] = [];
  let known = new Set([keyOf(start)]);
  for (let term = firstTerm; term <= lastTerm; term += 1) {
    const next = new Set(known);
    for (const key of known) {
      for (const logs of successorsOf(key.split('|'), String(term), maxEntries)) next.add(keyOf(logs));
    }
    reached.push(next);
    known = next;
  }
  return reached;
}

/** All sets of logs whose terms do not fall, without those that differ only in the order of their nodes. */
export function allTypedLogs(nodes: number, terms: number, entries: number): readonly Logs[] {
  let logs = [''];
  for (let length = 0; length < entries; length += 1) {
    const longer = logs
      .filter((log) => log.length === length)
      .flatMap((log) =>
        Array.from({ length: terms }, (_, place) => `${log}${place + 1}`).filter(
          (one) => (one.at(-1) ?? '') >= (log.at(-1) ?? ''),
        ),
      );
    logs = [...logs, ...longer];
  }
  const choose = (count: number, from: number): Logs[] =>
    count === 0
      ? [[]]
      : logs.slice(from).flatMap((log, at) => choose(count - 1, from + at).map((rest) => [log, ...rest]));
  return choose(nodes, 0);
}

export const numbersOf = (logs: Logs): readonly (readonly number[])[] => logs.map((log) => Array.from(log, Number));
