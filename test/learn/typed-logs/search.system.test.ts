import { describe, expect, it } from 'vitest';
import { endsIn, playHistory } from '../../../src/learn/typed-logs/history.ts';
import { beginsWith } from '../../../src/learn/typed-logs/typed-logs.ts';
import { findPossibility } from '../../../src/learn/typed-logs/possibility.ts';
import { countSafe, findLoss } from '../../../src/learn/typed-logs/safety.ts';
import { createRandom } from '../../../src/core/raft/random.ts';
import { fullOr, scaled, seedOr } from '../../support/scale.ts';
import { allTypedLogs, canLead, enumerate, keyOf, numbersOf } from './enumerate.ts';
import { drawLogs } from './random-logs.ts';

describe('The search agrees with a plain enumeration', () => {
  // The enumeration may use one entry more, which later vanishes.
  it.each([
    { nodes: 3, terms: 4, entries: 3, later: fullOr(3, 1), room: 1 },
    { nodes: 2, terms: 4, entries: 3, later: 2, room: 1 },
    { nodes: 4, terms: 4, entries: 2, later: fullOr(2, 1), room: 1 },
    { nodes: 5, terms: 4, entries: 2, later: 1, room: 0 },
  ])('on all logs of $nodes nodes, $terms terms and $entries entries', ({ nodes, terms, entries, later, room }) => {
    const reached = enumerate(
      Array.from({ length: nodes }, () => ''),
      1,
      terms + later,
      entries + room,
    );
    const wrong: string[] = [];
    for (const logs of allTypedLogs(nodes, terms, entries)) {
      for (let maxTerm = terms; maxTerm <= terms + later; maxTerm += 1) {
        const found = findPossibility(numbersOf(logs), maxTerm);
        const expected = reached[maxTerm - 1]?.has(keyOf(logs)) === true ? 'possible' : 'impossible';
        if (found.type !== expected) wrong.push(`${keyOf(logs)} up to term ${maxTerm}: ${found.type}`);
        if (found.type === 'possible' && (found.history.at(-1)?.term ?? 0) > maxTerm) {
          wrong.push(`${keyOf(logs)}: too many terms`);
        }
      }
    }
    expect(wrong).toEqual([]);
  });

  it('on the entries that every later leader has', () => {
    const random = createRandom(seedOr(1));
    const wrong: string[] = [];
    for (let tried = 0; tried < scaled(40);) {
      const logs = drawLogs(random, 5, 3, 4);
      if (findPossibility(logs).type !== 'possible' || countSafe(logs) === 0) continue;
      tried += 1;
      const start = logs.map((log) => log.join(''));
      // The next test plays a loss for each entry that is not safe.
      const later = enumerateLeaders(start);
      const [first = ''] = later;
      const shared = Array.from(first).findIndex((term, place) => later.some((log) => log[place] !== term));
      if (countSafe(logs) > (shared === -1 ? first.length : shared)) wrong.push(keyOf(start));
    }
    expect(wrong).toEqual([]);
  });
});

function enumerateLeaders(start: readonly string[]): readonly string[] {
  const keys = enumerate(start, 5, 7, Math.max(...start.map(({ length }) => length))).at(-1) ?? [];
  return [...new Set([...keys].flatMap((key) => key.split('|').filter((log, _, logs) => canLead(logs, log))))];
}

it('finds a history for all possible logs, and a loss for exactly those entries that are not safe', () => {
  const random = createRandom(seedOr(2));
  const counts = { possible: 0, impossible: 0, undecided: 0 };
  let longLosses = 0;
  for (let turn = 0; turn < scaled(12_000); turn += 1) {
    const logs = drawLogs(random, 3 + (turn % 7), 8, 3 + (turn % 6));
    const found = findPossibility(logs);
    counts[found.type] += 1;
    if (found.type !== 'possible') continue;
    const name = logs.map((log) => log.join(' ')).join(' | ');
    expect(endsIn(found.history, logs), name).toBe(true);
    const safe = countSafe(logs);
    const kept = new Set<string>();
    for (const doomed of logs.flatMap((log) => log.map((_, place) => log.slice(0, place + 1)))) {
      const loss = findLoss(logs, doomed, 20);
      if (loss === undefined) kept.add(doomed.join());
      else if (
        playHistory(logs, loss)
          ?.at(-1)
          ?.some((log) => beginsWith(log, doomed)) !== false
      ) {
        expect.fail(`${name} keeps ${doomed.join()}`);
      }
      if (loss !== undefined && loss.length > 1) longLosses += 1;
    }
    expect(kept.size, name).toBe(safe);
  }
  expect(Math.min(counts.possible, counts.impossible)).toBeGreaterThan(scaled(1_000));
  expect(counts.undecided).toBeLessThan(scaled(12));
  expect(longLosses).toBeGreaterThan(scaled(100));
});
