import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import * as v from 'valibot';
import type { ReadHistory } from '../src/core/check/history/build-history.ts';
import { readHistory } from '../src/core/check/history/read-history.ts';
import { checkHistory, DEFAULT_SEARCH_LIMITS } from '../src/core/check/linearizability/linearizability-checker.ts';
import { randomHistory } from '../test/core/check/linearizability/random-history.ts';
import { median, type Report } from './report.ts';

const folder = resolve('../shared/histories');
const ROUNDS = 21;

const expectedSchema = v.object({
  cases: v.array(v.object({ file: v.string(), linearizable: v.boolean(), porcupineMs: v.number() })),
});

/**
 * Compares the checker with Porcupine (Go) on histories of other systems: in a fresh process (cold) and after a warm-up. The time
 * to read the files is separate. Then measures random histories of fifty clients, without a comparison.
 */
export function run(report: Report): void {
  if (existsSync(`${folder}/expected.json`)) compareWithPorcupine(report);
  else console.error(`  The comparison with Porcupine is skipped: there is no ${folder}.`);
  for (const unknownPercent of [0, 5]) {
    for (const model of ['register', 'kv'] as const) {
      const shape = { seed: 1, clients: 50, operations: 5_000, keys: 10, values: undefined, unknownPercent, model };
      const history = randomHistory(shape);
      const times = Array.from({ length: 5 }, () =>
        measureMs(() => checkHistory(history, { initial: undefined, limits: DEFAULT_SEARCH_LIMITS })),
      );
      report(`5,000 operations, 50 clients, ${model}, ${unknownPercent} % unknown`, median(times), 'ms');
    }
  }
}

function compareWithPorcupine(report: Report): void {
  const { cases } = v.parse(expectedSchema, JSON.parse(readFileSync(`${folder}/expected.json`, 'utf8')));
  const porcupineMs = cases.reduce((sum, each) => sum + each.porcupineMs, 0);
  const texts = cases.map(({ file }) => readFileSync(`${folder}/${file}`, 'utf8'));
  let histories: readonly ReadHistory[] = [];
  const readMs = measureMs(() => {
    histories = texts.map(read);
  });
  const totals = Array.from({ length: ROUNDS }, () =>
    measureMs(() => {
      for (const [position, { file, linearizable }] of cases.entries()) check(histories[position], file, linearizable);
    }),
  );
  const [coldMs = Number.NaN] = totals;
  report('shared histories, read', readMs, 'ms');
  report('shared histories, cold check', coldMs, 'ms');
  report('shared histories, warm check', median(totals.slice(1)), 'ms');
  report('shared histories, Porcupine', porcupineMs, 'ms');
  report('cold check / Porcupine', coldMs / porcupineMs, 'times');
  report('warm check / Porcupine', median(totals.slice(1)) / porcupineMs, 'times');
}

function read(text: string): ReadHistory {
  const result = readHistory(text, { model: undefined, initial: undefined, fail: 'mismatch' });
  if ('error' in result) throw new Error(result.error);
  return result.history;
}

/** Throws if the verdict is wrong, because the time of a wrong check means nothing. */
function check(history: ReadHistory | undefined, file: string, linearizable: boolean): void {
  const { type } = checkHistory(history?.operations ?? [], {
    initial: history?.initial,
    limits: DEFAULT_SEARCH_LIMITS,
  });
  if ((type === 'linearizable') !== linearizable) throw new Error(`The verdict for ${file} is wrong: ${type}.`);
}

function measureMs(work: () => void): number {
  const startedMs = performance.now();
  work();
  return performance.now() - startedMs;
}
