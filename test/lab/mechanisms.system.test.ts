import { describe, expect, it } from 'vitest';
import { answerOf, measurementOf } from '../../src/lab/answers/answer.ts';
import { type ExperimentName, experiments, playSample, runOfSample, settingsOf } from '../../src/lab/experiments.ts';
import type { LabCase, LabSettings } from '../../src/lab/lab-case.ts';
import { quantile } from '../../src/core/base/quantile.ts';
import { summarize } from '../../src/lab/summary.ts';
import { playRun } from '../../src/core/sim/simulator.ts';
import type { TimelineEvent } from '../../src/core/timeline/events/event.ts';

/** Measures the chosen cases of an experiment, with its default settings unless `change` has others. */
function measure(
  name: ExperimentName,
  seeds: number,
  isChosen: (one: LabCase) => boolean = () => true,
  change: Partial<LabSettings> = {},
) {
  const cases = experiments[name]
    .cases({ ...settingsOf(name), ...change })
    .filter(isChosen)
    .map((one): LabCase =>
      one.type === 'failover' ? { type: one.type, series: one.series, settings: one.settings } : one,
    );
  const samplesOf = (one: LabCase) =>
    Array.from({ length: seeds }, (_, seed) => playSample(one, seed + 1) ?? []).flat();
  const measurement = measurementOf(
    cases,
    cases.map((one) => summarize(one, samplesOf(one))),
  );
  const mediansMs = measurement.failovers.map(({ tookMs }) => quantile(tookMs, 0.5) ?? Number.NaN);
  return { cases, mediansMs, loads: measurement.loads, answer: answerOf(name, measurement, true) };
}

/** The events of one seed after its last action, which is the crash or the start of the load. */
function eventsOf(one: LabCase): readonly TimelineEvent[] {
  const sample = playSample(one, 1);
  const run = sample && runOfSample(one, sample);
  if (run === undefined) throw new Error(`${one.series} has no run.`);
  return playRun(run).filter(({ atUs }) => atUs >= (run.actions.at(-1)?.atUs ?? Infinity));
}

type EventType = TimelineEvent['event']['type'];

/** The time between two steps of the node that won the election. NaN if one did not occur. */
function winnerMs(events: readonly TimelineEvent[], from: EventType, to: EventType): number {
  const winner = events.find(({ event }) => event.type === 'became-leader')?.actor;
  const lastUs = (type: EventType): number =>
    events.filter(({ actor, event }) => actor === winner && event.type === type).at(-1)?.atUs ?? Number.NaN;
  return (lastUs(to) - lastUs(from)) / 1_000;
}

const at = (x: number) => (one: LabCase) => one.type === 'load' && one.x === x;

function expectNear(value: number | undefined, expected: number, tolerance = 0.1): void {
  expect(Math.abs((value ?? Number.NaN) / expected - 1), `${value} against ${expected}`).toBeLessThan(tolerance);
}

/** The defaults, milliseconds. */
const [ROUND_TRIP, SYNC, HANDLING] = [1, 0.2, 0.02];

describe('Election timeout', () => {
  it('elects a leader when the first of four timers expires', () => {
    const { cases, mediansMs, answer } = measure('timeouts', 100);
    for (const one of cases) expect(winnerMs(eventsOf(one), 'became-candidate', 'became-leader')).toBeGreaterThan(0);
    // The first of four timers expires after a fifth of the range. It started half a heartbeat before the crash.
    const expectedMs = (min: number, max: number): number => min + (max - min) / 5 - min / 4 + ROUND_TRIP + 2 * SYNC;
    expectNear(mediansMs[1], expectedMs(12, 25));
    expectNear(mediansMs[2], expectedMs(150, 300));
    expectNear(mediansMs[3], expectedMs(300, 500));
    expect(answer).toMatch(
      /^On 5 idle nodes, .* is 3\.\d+ ms with a timeout of 1–5 ms and 2\d\d ms with 300–500 ms\.$/,
    );
  });
});

describe('Pre-vote', () => {
  it('adds one round trip before the election', () => {
    const {
      cases,
      mediansMs: [plainMs = 0, askingMs = 0],
      answer,
    } = measure('pre-vote', 300);
    const [plain, asking] = cases.map((one) => winnerMs(eventsOf(one), 'became-pre-candidate', 'became-candidate'));
    const roundTripMs = 2 * settingsOf('pre-vote').latencyMs;
    expect(plain).toBeNaN();
    expectNear(asking, roundTripMs, 0.2);
    expectNear(askingMs - plainMs, roundTripMs, 0.3);
    expect(answer).toContain('pre-vote raises the median');
  });
});

describe('Disk latency', () => {
  it('delays an election by a sync of the candidate and one of its voters', () => {
    const {
      cases,
      mediansMs: [fastMs = 0, , slowMs = 0],
      answer,
    } = measure('disk', 100);
    for (const one of cases) {
      expectNear(
        winnerMs(eventsOf(one), 'became-candidate', 'became-leader'),
        ROUND_TRIP + 2 * one.settings.syncMs,
        0.2,
      );
    }
    expectNear(slowMs - fastMs, 2 * (20 - SYNC), 0.25);
    expect(answer).toContain('a sync of 20 ms instead of 0.2 ms raises the median');
  });
});

describe('Cluster size', () => {
  it('costs the leader one message for each node and write', () => {
    const { loads, answer } = measure(
      'size',
      1,
      (one) => one.series === '0 % reads' && [1, 3, 11].includes(one.settings.nodes),
    );
    for (const { x, leaderWork } of loads) expectNear(leaderWork?.messages, x);
    const [single, three, eleven] = loads;
    expectNear(single?.p50Ms, ROUND_TRIP + SYNC + HANDLING);
    expectNear(three?.p50Ms, 2 * ROUND_TRIP + SYNC + 4 * HANDLING);
    expectNear(eleven?.perSecond, 1_000 / (11 * HANDLING));
    expect(answer).toMatch(/^With 32 writing clients, 11 nodes instead of 3 lower the throughput .* raise the median/);
  });
});

describe('Reads', () => {
  it('take the path that their series names, and a lease needs only the round trip of the client', () => {
    const { cases, loads, answer } = measure('reads', 1, at(100), { latencyMs: 2 });
    const paths = cases.map(eventsOf).map((events) => ({
      isLogged: events.some(({ event }) => event.type === 'entries-appended'),
      hasRounds: events.some(({ event }) => event.type === 'read-round-started'),
      isAsked: events.some(({ event }) => event.type === 'message-sent' && event.message.type === 'read-index'),
    }));
    expect(paths).toEqual([
      { isLogged: true, hasRounds: false, isAsked: false },
      { isLogged: false, hasRounds: true, isAsked: false },
      { isLogged: false, hasRounds: false, isAsked: false },
      { isLogged: false, hasRounds: true, isAsked: true },
    ]);
    expectNear(loads[0]?.p50Ms, 8 + SYNC);
    expectNear(loads[2]?.p50Ms, 4);
    expect(answer).toMatch(/^With 32 reading clients, lease reads are the fastest, .* for log reads\.$/);
  });
});

describe('Slow nodes', () => {
  it('limit the writes only if each majority has one, or if one leads', () => {
    const { cases, loads, answer } = measure('stragglers', 1, at(5));
    const [events = []] = cases.slice(1, 2).map(eventsOf);
    const accepted = events.filter(({ event }) => event.type === 'append-accepted').map(({ actor }) => actor);
    const counts = [...new Set(accepted)].map((node) => accepted.filter((actor) => actor === node).length);
    expect(counts.filter((count) => count < Math.max(...counts) / 5)).toHaveLength(1);
    const [none, one, majority, leader] = loads;
    expectNear(none?.perSecond, 1_000 / (5 * HANDLING));
    expectNear(one?.perSecond, 1_000 / (4 * HANDLING));
    expectNear(majority?.perSecond, 1_000 / (50 * HANDLING));
    expectNear(leader?.perSecond, 1_000 / (5 * 50 * HANDLING));
    expect(answer).toMatch(
      /rise to \S+ with 1 slow follower \(the busy leader has fewer replies to handle\), fall to \S+ with 3 slow followers and fall to \S+ with a slow leader\.$/,
    );
  });
});

describe('Batching', () => {
  it('shares the replies of the followers among the entries of a batch', () => {
    const {
      loads: [batched, single],
      answer,
    } = measure('batching', 1, at(50));
    expect(single?.entriesPerAppend).toBe(1);
    expect(batched?.entriesPerAppend).toBeGreaterThan(4);
    expectNear(batched?.leaderWork?.messages, 1 + 4 / (batched?.entriesPerAppend ?? 0));
    expectNear(single?.perSecond, 1_000 / (5 * HANDLING));
    expect(batched?.perSecond).toBeGreaterThan(1.5 * (single?.perSecond ?? Infinity));
    expect(answer).toMatch(/^With 50 writing clients, batches of \S+ entries on average raise the throughput/);
  });

  it('gains nothing if the leader has time to spare', () => {
    expect(measure('batching', 1, at(50), { latencyMs: 20 }).answer).toMatch(
      /batches of .* do not clearly change the throughput/,
    );
  });

  it('lowers the throughput if entries wait for slow disks', () => {
    expect(measure('batching', 1, at(50), { syncMs: 50 }).answer).toContain('lower the throughput');
  });

  it('forms no batch for one client, whose write takes two round trips and a sync', () => {
    const { loads, answer } = measure('batching', 1, at(1), { syncMs: 5 });
    expectNear(loads[0]?.p50Ms, 2 * ROUND_TRIP + 5);
    expect(answer).toContain('this load does not show what batches do');
  });
});
