import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { withRules } from '../../src/core/check/harm/with-rules.ts';
import { isJoint } from '../../src/core/raft/types.ts';
import { playRun, recordRun } from '../../src/core/sim/simulator.ts';
import { parseRun } from '../../src/core/run-input/run-file.ts';
import { actionTraits } from '../../src/core/run/action-traits.ts';
import { configFields } from '../../src/core/run/run-schema.ts';
import { eventBodies, messages } from '../core/timeline/samples.ts';
import { fixturePath, readFixture } from './fixtures.ts';
import { hashEvents } from './hash-events.ts';
import { withoutRecord } from '../../src/core/timeline/events/event.ts';

const SUFFIX = '.run.json';
const hashes = JSON.parse(readFixture('replays/hashes.json')) as Readonly<Record<string, unknown>>;
const replays = readdirSync(fixturePath('replays'))
  .filter((file) => file.endsWith(SUFFIX))
  .map((file) => {
    const read = parseRun(readFixture(`replays/${file}`));
    if ('error' in read) throw new Error(`${file}: ${read.error}`);
    return { name: file.slice(0, -SUFFIX.length), run: read.run, events: playRun(read.run) };
  });

function listMissing(table: object, seen: readonly string[]): readonly string[] {
  return Object.keys(table)
    .filter((key) => !seen.includes(key))
    .sort();
}

it.each(replays)('the saved run $name replays with the same events', ({ name, events }) => {
  expect({ events: events.length, sha256: hashEvents(events) }).toEqual(hashes[name]);
});

it.each(replays)('the saved run $name has the same events if its turns are recorded', ({ name, run }) => {
  const recorded = recordRun(run);
  expect(recorded.some(({ turn }) => turn !== undefined)).toBe(true);
  expect({ events: recorded.length, sha256: hashEvents(recorded.map(withoutRecord)) }).toEqual(hashes[name]);
});

describe('the saved runs', () => {
  const bodies = replays.flatMap(({ events }) => events.map(({ event }) => event));

  it('are all there', () => {
    expect(replays.map(({ name }) => name).sort()).toEqual(Object.keys(hashes).sort());
  });

  it('perform every kind of action but that of the exam', () => {
    const performed = bodies.flatMap((event) => (event.type === 'action' ? event.action.type : []));
    expect(listMissing(actionTraits, performed)).toEqual(['set-service']);
  });

  it('use every setting', () => {
    const onByDefault = new Set(['noOp', 'pipelining']);
    const settings = replays.flatMap(({ run }) => Object.entries(run.config));
    const used = settings
      .filter(([key, value]) => value !== undefined && value !== onByDefault.has(key))
      .map(([key]) => key);
    expect(listMissing(configFields, used)).toEqual([]);
  });

  it('send every kind of message but that of other programs', () => {
    const sent = bodies.flatMap((event) => (event.type === 'message-sent' ? event.message.type : []));
    expect(listMissing(messages, sent)).toEqual(['named']);
  });

  it('have all but a few kinds of event', () => {
    const types = bodies.map(({ type }) => type);
    expect(listMissing(eventBodies, types)).toEqual([
      'connections-changed',
      'halted',
      'inbox-overflow',
      'lease-shortened',
      'node-left',
      'note',
      'outbox-overflow',
      'role-unknown',
      'state-report',
      'stream-changed',
    ]);
  });

  it('reach joint configurations and have learners', () => {
    const reached = bodies.flatMap((event) => (event.type === 'configuration-changed' ? event.configuration : []));
    expect(reached.some((configuration) => isJoint(configuration))).toBe(true);
    expect(reached.some(({ learners }) => learners.length > 0)).toBe(true);
  });

  it('have clients that retry, and every outcome', () => {
    expect(bodies.some((event) => event.type === 'request-attempted' && event.attempt > 2)).toBe(true);
    const outcomes = bodies.flatMap((event) => (event.type === 'request-ended' ? event.outcome.type : []));
    expect(new Set(outcomes)).toEqual(new Set(['committed', 'failed', 'unknown']));
  });

  it('break rules that change their events', () => {
    const broken = replays.filter(({ run }) => run.config.sabotages !== undefined);
    const changed = broken.filter(({ run, events }) => hashEvents(playRun(withRules(run))) !== hashEvents(events));
    expect(changed.length).toBeGreaterThanOrEqual(3);
  });
});
