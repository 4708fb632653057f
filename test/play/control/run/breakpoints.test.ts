import { describe, expect, it } from 'vitest';
import type { ClusterControl } from '../../../../src/play/control/cluster-control.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { playRun } from '../../../../src/core/sim/simulator.ts';
import { MemoryJournal } from '../../../support/memory-journal.ts';
import { createSimulatedCluster } from '../../../support/simulated-cluster.ts';
import { openPage } from '../../../support/simulated-page.ts';

async function lastEvent(cluster: ClusterControl): Promise<TimelineEvent | undefined> {
  return (await cluster.events()).at(-1);
}

describe('A breakpoint', () => {
  it('stops the clock at its event: nothing happens after it', async () => {
    const cluster = createSimulatedCluster({ seed: 77 });
    await cluster.setBreakpoints([{ event: 'became-leader' }]);
    await cluster.advanceTo(2_000);
    const last = await lastEvent(cluster);
    expect(last?.event.type).toBe('became-leader');
    const { clock, leader } = await cluster.status();
    expect(clock.playing).toBe(false);
    expect(clock.nowUs).toBe((last?.atUs ?? 0) + 1);
    expect(leader).toBe(last?.actor);
    await cluster.dispose();
  });

  it('stops again at a later event of the same moment', async () => {
    const cluster = createSimulatedCluster({ seed: 77 });
    await cluster.setBreakpoints([{ event: 'became-leader' }, { event: 'entries-appended', index: 1 }]);
    await cluster.advanceTo(2_000);
    const elected = await lastEvent(cluster);
    await cluster.play();
    const appended = await lastEvent(cluster);
    expect([elected?.event.type, appended?.event.type]).toEqual(['became-leader', 'entries-appended']);
    expect(appended?.atUs).toBe(elected?.atUs);
    expect((await cluster.status()).clock.playing).toBe(false);
    await cluster.dispose();
  });

  it('does not change the run, and does not stop an undo', async () => {
    const cluster = createSimulatedCluster({ seed: 77 });
    await cluster.setBreakpoints([{ event: 'vote-cast', actor: 'n3' }]);
    await cluster.advanceTo(2_000);
    expect(await lastEvent(cluster)).toMatchObject({ actor: 'n3', event: { type: 'vote-cast' } });
    await cluster.advanceTo(2_000);
    await cluster.restart('n1');
    await cluster.undo();
    const { clock } = await cluster.status();
    expect(clock.nowUs).toBe(2_000_000);
    expect(clock.breakpoints).toHaveLength(1);
    expect(await cluster.events()).toEqual(playRun(await cluster.run()));
    await cluster.dispose();
  });
});

it('the clock pauses at a moment, although a subscriber chooses the next one when it sees that moment', async () => {
  const { cluster, frame } = await openPage(new MemoryJournal());
  await cluster.speed(1);
  // By then there is a leader, so that each frame has events.
  await cluster.pauseAt(1_000);
  cluster.subscribe((update) => {
    if (update.type !== 'notice' && update.clock.nowUs >= 1_000_000) void cluster.pauseAt(1_200);
  });
  for (const pauseUs of [1_000_000, 1_200_000]) {
    await cluster.play();
    for (let count = 0; count < 30; count += 1) await frame(50);
    expect((await cluster.status()).clock).toMatchObject({ nowUs: pauseUs, playing: false });
  }
});
