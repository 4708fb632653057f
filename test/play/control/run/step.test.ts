import { describe, expect, it } from 'vitest';
import type { ClusterControl } from '../../../../src/play/control/cluster-control.ts';
import { createSimulatedCluster } from '../../../support/simulated-cluster.ts';
import { playRun } from '../../../../src/core/sim/simulator.ts';
import { isNoise } from '../../../../src/core/timeline/view/step.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { fold, initialView } from '../../../../src/core/timeline/view/fold.ts';

const listed = ({ event }: TimelineEvent): boolean => !isNoise(event, undefined);

/** Steps until that many events are listed. Returns the events of each step. */
async function stepThrough(cluster: ClusterControl, wanted: number): Promise<(readonly TimelineEvent[])[]> {
  const steps: (readonly TimelineEvent[])[] = [];
  for (let seen = 0; seen < wanted;) {
    if (steps.length > 1_000) throw new Error(`Only ${seen} events were listed.`);
    const events = await cluster.step();
    steps.push(events);
    seen += events.filter(listed).length;
  }
  return steps;
}

/** A cluster that has shown only some of the events at the time of its first election. */
async function midMoment(): Promise<ClusterControl> {
  const cluster = createSimulatedCluster({ seed: 77 });
  await cluster.advanceTo(186);
  await stepThrough(cluster, 4);
  const { clock } = await cluster.status();
  const shown = await cluster.events();
  if (playRun({ ...(await cluster.run()), untilUs: clock.nowUs }).length <= shown.length) {
    throw new Error('All events of this time are shown.');
  }
  return cluster;
}

describe('Stepping', () => {
  it('shows one listed event at a time, and every event', async () => {
    const cluster = createSimulatedCluster({ seed: 77 });
    await cluster.advanceTo(100);
    const before = await cluster.events();
    const steps = await stepThrough(cluster, 60);
    for (const step of steps) expect(step.filter(listed).length).toBeLessThanOrEqual(1);
    await cluster.advanceTo(0);
    const whole = playRun(await cluster.run());
    expect(whole.slice(0, before.length + steps.flat().length)).toEqual([...before, ...steps.flat()]);
    expect(await cluster.events()).toEqual(whole);
  });

  it('ends the status and the events at the shown step', async () => {
    const cluster = await midMoment();
    const events = await cluster.events();
    const view = events.reduce((now, event) => fold(now, [event]), initialView((await cluster.run()).config));
    const { nodes } = await cluster.status();
    for (const { id, role, term, lastLogIndex } of nodes) {
      expect({ role, term, lastLogIndex }).toEqual({
        role: view.nodes[id]?.role,
        term: view.nodes[id]?.term,
        lastLogIndex: view.nodes[id]?.log.size,
      });
    }
  });

  it('shows all events of one time before time advances', async () => {
    const cluster = await midMoment();
    const { nowUs } = (await cluster.status()).clock;
    const [next] = await cluster.step();
    expect(next?.atUs).toBe(nowUs - 1);
    expect((await cluster.status()).clock.nowUs).toBe(nowUs);
  });

  it.each<[string, (cluster: ClusterControl) => Promise<unknown>]>([
    ['an action', (cluster) => cluster.kill('n2')],
    ['a request', async (cluster) => void cluster.set('x', '1').catch(() => undefined)],
    ['play', (cluster) => cluster.play()],
    ['advanceTo', (cluster) => cluster.advanceTo(0)],
  ])('%s first shows the remaining events of that time', async (_name, act) => {
    const cluster = await midMoment();
    await act(cluster);
    expect(await cluster.events()).toEqual(playRun(await cluster.run()));
  });

  it('validates actions against all events, also those that are not shown yet', async () => {
    const cluster = createSimulatedCluster({ seed: 77 });
    await cluster.advanceTo(186);
    const becomesLeader = ({ event }: TimelineEvent): boolean => event.type === 'became-leader';
    // A vote is received and counted. The node has become the leader with it, but that event is not shown yet.
    await cluster.step();
    expect((await cluster.step()).map(({ event }) => event.type)).toEqual(['vote-counted']);
    expect((await cluster.events()).some(becomesLeader)).toBe(false);
    await expect(cluster.timeOutNow('n5')).rejects.toThrow('n5 is the leader, and a leader has no election timer.');
  });

  it('sends listeners exactly the shown events', async () => {
    const cluster = await midMoment();
    const received: TimelineEvent[] = [];
    cluster.subscribe((update) => {
      if (update.type === 'events') received.push(...update.events);
    });
    const shown = [...(await cluster.step()), ...(await cluster.step())];
    expect(received).toEqual(shown);
  });

  it('shows the actions of a replay one by one', async () => {
    const recorded = createSimulatedCluster({ seed: 5 });
    await recorded.advanceTo(50);
    await recorded.kill('n1');
    await recorded.cut([{ from: 'n2', to: 'n3' }]);
    const run = await recorded.run();
    const cluster = createSimulatedCluster();
    await cluster.load(run);
    const steps = await stepThrough(cluster, 2);
    const actions = steps.flat().filter(({ event }) => event.type === 'action');
    expect(actions.map(({ event }) => 'action' in event && event.action.type)).toEqual(['kill', 'cut']);
    expect((await cluster.status()).cuts).toEqual(['n2>n3']);
  });

  it('returns no events if none will ever happen', async () => {
    const cluster = createSimulatedCluster({ seed: 5 });
    await cluster.advanceTo(1);
    for (const node of ['n1', 'n2', 'n3', 'n4', 'n5']) await cluster.kill(node);
    expect(await cluster.step()).toEqual([]);
  });
});
