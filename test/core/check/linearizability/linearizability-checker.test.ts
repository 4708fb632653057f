import { describe, expect, it } from 'vitest';
import {
  DEFAULT_SEARCH_LIMITS,
  LinearizabilityChecker,
  MAX_WATCHED_REQUESTS,
} from '../../../../src/core/check/linearizability/linearizability-checker.ts';
import type { RequestOutcome } from '../../../../src/core/kv/client-message.ts';
import type { Operation, OperationResult } from '../../../../src/core/kv/command.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';

const asked = (requestId: string, operation: Operation, actor = 'c1'): TimelineEvent => ({
  atUs: 0,
  actor,
  event: { type: 'request-submitted', requestId, operation },
});

const ended = (requestId: string, outcome: RequestOutcome, actor = 'c1'): TimelineEvent => ({
  atUs: 0,
  actor,
  event: { type: 'request-ended', requestId, outcome },
});

const committed = (result: OperationResult): RequestOutcome => ({ type: 'committed', index: 1, result });
const held = (value: string | undefined): RequestOutcome => committed({ type: 'ok', value });

const set = (value: string): Operation => ({ type: 'set', key: 'x', value });
const get: Operation = { type: 'get', key: 'x' };

function checked(...events: readonly TimelineEvent[]): LinearizabilityChecker {
  const checker = new LinearizabilityChecker();
  for (const event of events) checker.see(event);
  return checker;
}

describe('LinearizabilityChecker', () => {
  const both = [asked('1', set('1')), ended('1', held('1')), asked('2', set('2')), ended('2', held('2'))];

  it('accepts a read of the last write, and reports a stale read', () => {
    expect(checked(...both, asked('3', get), ended('3', held('2'))).verdict().type).toBe('linearizable');
    const wrong = checked(...both, asked('3', get), ended('3', held('1')));
    expect(wrong.verdict()).toMatchObject({ type: 'not-linearizable', key: 'x' });
    expect(wrong.explain()?.culprit).toMatchObject({
      client: 'c1',
      call: { type: 'read' },
      invokedAt: 4,
      returnedAt: 5,
    });
  });

  it('updates its verdict for each key', () => {
    const checker = checked(...both);
    expect(checker.verdict().type).toBe('linearizable');
    checker.see(asked('3', { type: 'get', key: 'y' }));
    expect(checker.verdict().type).toBe('linearizable');
    checker.see(ended('3', held('1')));
    expect(checker.verdict()).toMatchObject({ type: 'not-linearizable', key: 'y' });
    checker.see(asked('4', set('4')));
    expect(checker.verdict()).toMatchObject({ type: 'not-linearizable', key: 'y' });
  });

  it('accepts a late effect of an unknown write, but not of a failed one', () => {
    const endedAs = (type: 'unknown' | 'failed'): TimelineEvent[] => [
      ...both,
      asked('3', set('3')),
      ended('3', { type, reason: 'too late' }),
      asked('4', get),
      ended('4', held('3')),
    ];
    expect(checked(...endedAs('unknown')).verdict().type).toBe('linearizable');
    expect(checked(...endedAs('failed')).verdict().type).toBe('not-linearizable');
  });

  it('accepts the effect of a pending request', () => {
    expect(
      checked(...both, asked('3', set('3')), asked('4', get, 'c2'), ended('4', held('3'), 'c2')).verdict().type,
    ).toBe('linearizable');
  });

  it('checks a read that was open when later requests ended', () => {
    const checker = checked(...both, asked('3', get, 'c2'), asked('4', get), ended('4', held('2')));
    expect(checker.verdict().type).toBe('linearizable');
    checker.see(ended('3', held('1'), 'c2'));
    expect(checker.verdict()).toMatchObject({ type: 'not-linearizable', key: 'x' });
  });

  it('checks the result of every operation', () => {
    const answers: readonly (readonly [Operation, OperationResult, boolean])[] = [
      [set('3'), { type: 'ok', value: '4' }, false],
      [{ type: 'append', key: 'x', value: '3' }, { type: 'ok', value: '23' }, true],
      [{ type: 'append', key: 'x', value: '3' }, { type: 'ok', value: '3' }, false],
      [{ type: 'delete', key: 'x' }, { type: 'ok', value: undefined }, true],
      [{ type: 'delete', key: 'x' }, { type: 'ok', value: '2' }, false],
      [{ type: 'compare-and-set', key: 'x', expected: '2', value: '3' }, { type: 'ok', value: '3' }, true],
      [{ type: 'compare-and-set', key: 'x', expected: '1', value: '3' }, { type: 'ok', value: '3' }, false],
      [{ type: 'compare-and-set', key: 'x', expected: '1', value: '3' }, { type: 'mismatch', actual: '2' }, true],
      [
        { type: 'compare-and-set', key: 'x', expected: '1', value: '3' },
        { type: 'mismatch', actual: undefined },
        false,
      ],
      [{ type: 'append', key: 'x', value: '3' }, { type: 'refused', message: 'too long' }, true],
    ];
    for (const [operation, result, isRight] of answers) {
      const { type } = checked(...both, asked('3', operation), ended('3', committed(result))).verdict();
      expect(type, JSON.stringify([operation, result])).toBe(isRight ? 'linearizable' : 'not-linearizable');
    }
  });

  it('returns unknown for a key at its limit until a later search succeeds', () => {
    const checker = new LinearizabilityChecker({ ...DEFAULT_SEARCH_LIMITS, maxConfigurations: 0 });
    for (const event of both) checker.see(event);
    expect(checker.verdict()).toMatchObject({ type: 'unknown', key: 'x' });
  });

  it('counts the requests beyond its limit', () => {
    const checker = new LinearizabilityChecker();
    for (let request = 0; request < MAX_WATCHED_REQUESTS + 2; request += 1) {
      checker.see(asked(String(request), { type: 'get', key: `k${request % 100}` }));
    }
    checker.see(ended(String(MAX_WATCHED_REQUESTS), held('never')));
    expect(checker.history.missed).toBe(2);
    expect(checker.verdict().type).toBe('linearizable');
  });
});
