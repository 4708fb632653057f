import { analyze } from '../src/learn/typed-logs/analyze.ts';
import { examples } from '../src/learn/typed-logs/examples.ts';
import type { Log } from '../src/learn/typed-logs/typed-logs.ts';
import { findPossibility } from '../src/learn/typed-logs/possibility.ts';
import { readLogs } from '../src/learn/typed-logs/read-logs.ts';
import { createRandom } from '../src/core/raft/random.ts';
import { allTypedLogs, enumerate, numbersOf } from '../test/learn/typed-logs/enumerate.ts';
import { drawLogs } from '../test/learn/typed-logs/random-logs.ts';
import type { Report } from './report.ts';

const FIGURE_LIMIT_MS = 100;
const ANALYSIS_LIMIT_MS = 1_000;
const MEMORY_LIMIT_MB = 300;

function time<Result>(work: () => Result): { readonly result: Result; readonly ms: number } {
  const startMs = performance.now();
  const result = work();
  return { result, ms: performance.now() - startMs };
}

export function run(report: Report): Promise<void> {
  const read = readLogs(examples.find(({ id }) => id === 'figure-7')?.text ?? '');
  if ('error' in read) throw new Error(read.error);
  const figure = time(() => analyze(read.typedLogs));
  report('Figure 7, first call', figure.ms, 'ms');
  report(`Figure 7, to the limit of ${FIGURE_LIMIT_MS} ms`, figure.ms / FIGURE_LIMIT_MS, 'times');
  measureRandom(report, '5 nodes, 8 entries, 6 terms', (random) => drawLogs(random, 5, 8, 6));
  report(
    `peak memory, to the limit of ${MEMORY_LIMIT_MB} MB`,
    process.resourceUsage().maxRSS / 1_000 / MEMORY_LIMIT_MB,
    'times',
  );
  measureRandom(report, '9 nodes, 30 entries, 15 terms', (random) => drawLogs(random, 9, 30, 15));

  const small = allTypedLogs(3, 4, 3).map(numbersOf);
  const search = time(() => small.map((logs) => findPossibility(logs, 4)));
  const plain = time(() => enumerate(['', '', ''], 1, 4, 3));
  report(
    '3 nodes, 4 terms, 3 entries: one search, to a plain enumeration',
    (search.ms / small.length / plain.ms) * 1_000,
    'thousandths',
  );
  report(`the same: all ${small.length} searches, to one plain enumeration`, search.ms / plain.ms, 'times');
  return Promise.resolve();
}

/** Draws sets of logs until 50 are possible and 50 are impossible. One that is undecided takes a place of the latter. */
function measureRandom(
  report: Report,
  name: string,
  draw: (random: ReturnType<typeof createRandom>) => readonly Log[],
): void {
  const random = createRandom(1);
  const counts = { possible: 0, other: 0, decided: 0 };
  let slowestMs = 0;
  while (counts.possible + counts.other < 100) {
    const nodes = draw(random).map((log, node) => ({ name: `n${node + 1}`, log, isDown: false }));
    const { result, ms } = time(() => analyze({ nodes }));
    const { type } = result.possibility;
    const kind = type === 'possible' ? type : 'other';
    if (counts[kind] === 50) continue;
    counts[kind] += 1;
    if (type !== 'undecided' && ms <= ANALYSIS_LIMIT_MS) counts.decided += 1;
    slowestMs = Math.max(slowestMs, ms);
  }
  report(`${name}: decided within a second`, counts.decided, 'of 100');
  report(`${name}: slowest, to the limit of a second`, slowestMs / ANALYSIS_LIMIT_MS, 'times');
}
