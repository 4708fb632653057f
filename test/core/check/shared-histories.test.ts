import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { beforeEach, describe, expect, it } from 'vitest';
import type { ReadHistory } from '../../../src/core/check/history/build-history.ts';
import { readHistory } from '../../../src/core/check/history/read-history.ts';
import {
  groupByKey,
  checkHistory,
  DEFAULT_SEARCH_LIMITS,
} from '../../../src/core/check/linearizability/linearizability-checker.ts';
import { explain } from '../../../src/core/check/linearizability/explain.ts';
import { findOutsideSamples } from '../../support/outside-samples.ts';

/** Histories of other systems with known verdicts. */
const { path: folder = '', skipReason } = findOutsideSamples('histories');

const expectedSchema = v.object({
  cases: v.array(v.object({ file: v.string(), model: v.string(), linearizable: v.boolean() })),
});

const cases =
  skipReason === undefined
    ? v.parse(expectedSchema, JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8'))).cases
    : [];

function historyOf(file: string, fail: 'no-effect' | 'mismatch'): ReadHistory {
  const read = readHistory(readFileSync(join(folder, file), 'utf8'), { model: undefined, initial: undefined, fail });
  if ('error' in read) throw new Error(read.error);
  return read.history;
}

describe('The histories that others check', () => {
  beforeEach(({ skip }) => skip(skipReason !== undefined, skipReason));

  it.each(['no-effect', 'mismatch'] as const)(
    'get the verdicts that are known of them, a failure meaning %s',
    (fail) => {
      expect(cases.length).toBeGreaterThan(30);
      for (const { file, linearizable } of cases) {
        const { operations, initial } = historyOf(file, fail);
        const { type } = checkHistory(operations, { initial, limits: DEFAULT_SEARCH_LIMITS });
        expect(type, file).toBe(linearizable ? 'linearizable' : 'not-linearizable');
      }
    },
  );

  it('are each explained where they cannot be', () => {
    for (const { file, linearizable } of cases) {
      if (linearizable) continue;
      const { operations, initial } = historyOf(file, 'mismatch');
      const verdict = checkHistory(operations, { initial, limits: DEFAULT_SEARCH_LIMITS });
      const key = verdict.type === 'not-linearizable' ? verdict.key : '';
      const explanation = explain(groupByKey(operations).get(key) ?? [], initial);
      expect(explanation?.stretch.operations, file).toContain(explanation?.culprit);
      expect(explanation?.stretch.operations.length, file).toBeLessThan(20);
    }
  });
});
