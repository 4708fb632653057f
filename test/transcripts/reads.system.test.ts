import { expect, it } from 'vitest';
import { findPhases } from '../../src/play/narration/moment/request-phases.ts';
import { describeProgress } from '../../src/play/narration/moment/request-status-words.ts';
import { type Narrated, contextOf } from '../../src/play/narration/narrated.ts';
import { findLease, findLeaseWait } from '../../src/play/cluster-state/leases.ts';
import { accountOfRead, type ReadAccount } from '../../src/play/cluster-state/read.ts';
import { withoutRecord } from '../../src/core/timeline/events/event.ts';
import { requestsOf } from '../../src/core/timeline/request-queries/requests-of.ts';
import { Timeline } from '../../src/core/timeline/timeline.ts';
import { pasteLines, startFreshCluster } from '../support/by-hand-scenarios.ts';
import { narrateEvents } from '../support/narrated.ts';
import { readRecordedEvents } from '../support/recorded-events.ts';

/** Returns the moment after each line. A line such as `+5` runs the clock for 5 ms. */
async function play(lines: readonly string[], isRecorded = true): Promise<readonly Narrated[]> {
  const control = await startFreshCluster();
  const moments: Narrated[] = [];
  for (const line of lines) {
    await (line.startsWith('+')
      ? control.advanceTo((await control.status()).clock.nowUs / 1_000 + Number(line))
      : pasteLines(control, [line]));
    const { config, clock } = await control.status();
    const events = await readRecordedEvents(control);
    moments.push(narrateEvents(isRecorded ? events : events.map(withoutRecord), config, clock.nowUs));
  }
  await control.dispose();
  return moments;
}

async function endOf(lines: readonly string[], isRecorded = true): Promise<Narrated> {
  const end = (await play(lines, isRecorded)).at(-1);
  if (end === undefined) throw new Error('The scenario has no lines.');
  return end;
}

function readAt(moment: Narrated, place = -1): ReadAccount | undefined {
  const request = moment.view.requests.get(place);
  return request && accountOfRead(moment, request);
}

/** The sentence of the latest request, and the row that replaces it below the write box. */
function wordsAt(moment: Narrated): readonly string[] {
  const request = moment.view.requests.last();
  if (request === undefined) return [];
  const phases = findPhases(contextOf(moment), request, true);
  const row = phases?.list.map(({ label, dots }, place) => {
    const counts = dots?.tallies.map(({ count, voters }) => ` ${count}/${voters}`).join('') ?? '';
    return place === phases.doneCount ? `[${label}${counts}]` : label + counts;
  });
  return [describeProgress(contextOf(moment), request, true), ...(row === undefined ? [] : [row.join(' > ')])];
}

const written = ['x=5', '+300', 'by-hand on'];
const withLeases = ['reset nodes 3 lease 2000', 'by-hand on', 'timeout 1', 'deliver all', 'heartbeat 1', 'deliver all'];
const round = ['deliver 5>1', 'deliver 1>5', 'deliver 5>2', 'deliver 2>5'];
const newLeader = ['timeout 1', 'deliver 1>2', 'deliver 1>3', 'deliver 2>1', 'deliver 3>1'];
const afterLease = [...withLeases, 'isolate 1', 'timeout 2', 'deliver all'];

const scenarios = {
  log: [...written, 'get x via log on 5', ...round, 'deliver all'],
  'read-index': [...written, 'get x via read-index on 5', ...round, 'deliver all'],
  follower: [
    ...written,
    'get x via follower on 3',
    'deliver 3>5',
    ...round,
    'deliver ReadIndexReply 5>3',
    'deliver all',
  ],
  'follower-behind': [
    ...written,
    'x=6',
    ...round,
    'drop all',
    'get x via follower on 3',
    'deliver 3>5',
    ...round,
    'deliver ReadIndexReply 5>3',
    'deliver all',
  ],
  'leader-crashes': [...written, 'get x via follower on 3', 'deliver 3>5', 'kill 5'],
  stale: [...written, 'get x via stale on 2', 'deliver all'],
  lease: [...withLeases, 'get x via lease on 1', 'deliver all'],
  'leases-off': [...written, 'get x via lease on 5', ...round, 'deliver all'],
  'first-commit': [...written, ...newLeader, 'get x via read-index on 1', 'deliver all'],
  'two-rounds': [...written, 'get y via read-index on 5', 'get x via read-index on 5', 'heartbeat 5', ...round],
  joint: [...written, 'members 3 4 5 joint', 'deliver all', 'get x via read-index on 5', ...round, 'deliver all'],
  'earlier-lease': [...afterLease, 'x=5 on 2', 'deliver all', 'get x via lease on 2', 'by-hand off', '+2500'],
} as const;

it.each(Object.entries(scenarios))('the line of %s is that of its transcript', async (name, lines) => {
  const rows = (await play(lines)).flatMap((moment, place) => [
    `> ${lines[place]}`,
    ...wordsAt(moment).map((text) => `    ${text}`),
  ]);
  await expect(`${rows.join('\n')}\n`).toMatchFileSnapshot(`reads/${name}.txt`);
});

const halfRound = [...written, 'get x via read-index on 5', 'deliver 5>1', 'deliver 5>2', 'deliver 1>5'];

it('a round counts the replies that the leader has, and not those on their way', async () => {
  expect(readAt(await endOf(halfRound))).toMatchObject({
    step: 'round',
    index: 2,
    confirmations: [{ count: 2, voters: 5, needed: 3 }],
  });
});

it('a round has no count without recorded checks', async () => {
  expect(readAt(await endOf(halfRound, false))).toMatchObject({ step: 'round', index: 2, confirmations: [] });
});

it('the replies to an earlier round do not confirm a later read', async () => {
  const end = await endOf(scenarios['two-rounds']);
  expect(readAt(end, -2)).toMatchObject({ step: 'answered', confirmations: [{ count: 3 }] });
  expect(readAt(end)).toMatchObject({ step: 'round', confirmations: [{ count: 1 }] });
});

it('a round in a joint configuration counts both sets', async () => {
  const end = await endOf(scenarios.joint.slice(0, -1));
  expect(readAt(end)).toMatchObject({
    step: 'round',
    confirmations: [
      { count: 3, voters: 5 },
      { count: 1, voters: 3 },
    ],
  });
});

it('a write waits for the lease that the old leader still holds', async () => {
  const end = await endOf([...afterLease, 'x=5 on 2', 'deliver all']);
  const now = contextOf(end);
  expect(findLeaseWait(now, 'n2')?.untilUs).toBeGreaterThan(findLease(now, 'n1')?.untilUs ?? Infinity);
  expect(wordsAt(end)).toEqual(['waits for an earlier lease to end; a majority has it']);
  const later = { ...now, nowUs: now.nowUs + 3_000_000 };
  expect([findLeaseWait(later, 'n2'), findLease(later, 'n1')]).toEqual([undefined, undefined]);
});

it('a read by lease names the recorded reason for its round, and none without a record', async () => {
  expect(readAt(await endOf(scenarios['leases-off']))?.fallback).toBe('off');
  expect(readAt(await endOf(scenarios['leases-off'], false))?.fallback).toBe('unknown');
});

it('the copies of a write are called voters if a learner has one too', async () => {
  const write = ['timeout 1', '+300', 'add learner', '+300', 'x=1', '+300'];
  const sentenceWith = async (nodes: number) => wordsAt(await endOf([`reset nodes ${nodes}`, ...write]))[0];
  expect(await sentenceWith(1)).toBe('is safe: the only voter has it on disk.');
  expect(await sentenceWith(3)).toBe('is safe: 3 of 3 voters have it on disk.');
});

it('a read keeps its steps after the timeline has dropped its first events', async () => {
  const end = await endOf(halfRound);
  const timeline = new Timeline(end.config, { maxEvents: 4 });
  // The screen's timelines index their requests while they grow.
  requestsOf(timeline);
  timeline.append(end.timeline.slice());
  expect(readAt({ ...end, timeline })).toMatchObject({ step: 'round', confirmations: [{ count: 2 }] });
});

it('a read that the index no longer follows has no step', async () => {
  const later = Array.from({ length: 50 }, (_, place) => `get k${place} via stale on 2`).join('\n');
  const end = await endOf([...halfRound, later]);
  expect([readAt(end, -51)?.step, readAt(end, -50)?.step]).toEqual(['sent', 'answered']);
});
