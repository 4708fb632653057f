import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../../src/core/kv/command.ts';
import { type Applied, KvStateMachine } from '../../../../src/core/kv/state-machine.ts';
import { defaultRules, type Rules, rulesOf } from '../../../../src/core/raft/rules.ts';
import type { Entry } from '../../../../src/core/raft/types.ts';
import { ScriptedTimeline } from './scripted-timeline.ts';

const long = 'v'.repeat(1_000);
const read: Operation = { type: 'get', key: 'x' };
const writes: readonly (readonly [string, Operation])[] = [
  ['set', { type: 'set', key: 'x', value: 'new' }],
  ['append', { type: 'append', key: 'x', value: 'more' }],
  ['delete', { type: 'delete', key: 'x' }],
  ['delete of an absent key', { type: 'delete', key: 'y' }],
  ['compare-and-set', { type: 'compare-and-set', key: 'x', expected: long, value: 'new' }],
  ['compare-and-set that does not match', { type: 'compare-and-set', key: 'x', expected: 'other', value: 'new' }],
];

type AppliedEntry = Applied & { readonly entry: Entry };

/** Applies the operation at the indexes 2 and 3 to a store in which x is long, and whose sessions have no room for long results. */
function applyTwice(operation: Operation, rules: Rules = defaultRules): readonly AppliedEntry[] {
  const store = new KvStateMachine({ rules });
  const command = { client: 'c2', sequence: 1, firstUnanswered: 1, maxSessionBytes: 0, operation };
  const setUp = { ...command, client: 'c1', operation: { type: 'set', key: 'x', value: long } };
  return [setUp, command, command].map((one, position) => {
    const entry: Entry = { type: 'command', index: position + 1, term: 1, command: one };
    return { entry, ...store.apply(entry) };
  });
}

function findViolation(entries: readonly AppliedEntry[]): string | undefined {
  const timeline = new ScriptedTimeline();
  for (const applied of entries) timeline.emit('n1', { type: 'applied', ...applied });
  return timeline.violation({ only: ['session-exactly-once'] })?.description;
}

const TWICE = 'Command 1 of c2 took effect at index 2 on n1, and again at index 3 on n1.';

describe('A command that is in the log twice', () => {
  it('is no violation if it is a read that the store executes again', () => {
    const entries = applyTwice(read);
    expect(entries.at(-1)).toMatchObject({ isDuplicate: false, result: { type: 'ok', value: long } });
    expect(findViolation(entries)).toBeUndefined();
  });

  it('is a violation if it is a read that changes the store each time', () => {
    const entries = applyTwice(read).map((applied) => ({ ...applied, change: { key: 'x', value: long } }));
    expect(findViolation(entries)).toBe(TWICE);
  });

  it.each(writes)('is a violation if the store executes it again: %s', (_, operation) => {
    expect(findViolation(applyTwice(operation, rulesOf(['retry-applied-twice'])))).toBe(TWICE);
  });

  it.each(writes)('is executed once although its session has no room: %s', (_, operation) => {
    const entries = applyTwice(operation);
    expect(entries.at(-1)).toMatchObject({ isDuplicate: true, change: undefined });
    expect(findViolation(entries)).toBeUndefined();
  });
});
