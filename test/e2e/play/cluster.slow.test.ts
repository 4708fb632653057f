import type { Page } from 'playwright-core';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { NodeId } from '../../../src/core/raft/types.ts';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { isNoise } from '../../../src/core/timeline/view/step.ts';
import { getEvents, getRun, getStatus, playUntil, stopClock } from '../support/playground.ts';
import { openWorkers } from '../workers/open-workers.ts';

const followersOf = (leader: NodeId): NodeId[] => ['n1', 'n2', 'n3', 'n4', 'n5'].filter((node) => node !== leader);

describe('Five nodes in the browser', () => {
  let page: Page;
  let leader: NodeId;
  beforeAll(async () => {
    ({ page } = await openWorkers());
  });
  beforeEach(async () => {
    await page.evaluate(() => whitewater.reset({ nodes: 5, seed: 11 }));
    await stopClock(page);
    const now = await playUntil(page, (state) => state.leader !== undefined, 'a node leads');
    leader = now.leader ?? '';
  });

  /** Sends a write and plays until its outcome is known, in steps that double. */
  function write(key: string, value: string) {
    return page.evaluate(
      async ([name, text]) => {
        const outcome = whitewater.set(name, text);
        for (let stepMs = 50; stepMs <= 3_200; stepMs *= 2) {
          await whitewater.advanceTo((await whitewater.status()).clock.nowUs / 1_000 + stepMs);
          const known = await Promise.race([outcome, new Promise<undefined>((resolve) => setTimeout(resolve))]);
          if (known !== undefined) return known;
        }
        throw new Error(`${name}=${text} has no outcome.`);
      },
      [key, value] as const,
    );
  }

  it('elect one leader, which the others follow in the same term, and apply a write on every node', async () => {
    const now = await playUntil(
      page,
      ({ nodes }) => nodes.every((node) => node.leader === leader),
      'all nodes follow the leader',
    );
    expect(now.nodes.filter((node) => node.role === 'leader').map(({ id }) => id)).toEqual([leader]);
    expect(new Set(now.nodes.map(({ term }) => term)).size).toBe(1);

    expect(await write('x', '5')).toMatchObject({ type: 'committed', result: { type: 'ok', value: '5' } });
    await playUntil(page, ({ nodes }) => nodes.every((node) => node.store['x'] === '5'), 'all nodes store x=5');
  });

  it('elect another leader when the leader is killed, keep all committed entries, and accept the old leader as a follower', async () => {
    await write('x', '5');
    await page.evaluate((node) => whitewater.kill(node), leader);
    const after = await playUntil(
      page,
      (now) => now.leader !== undefined && now.leader !== leader,
      'another node leads',
    );
    expect(after.nodes.find(({ id }) => id === leader)).toMatchObject({ status: 'down' });
    expect(await write('y', '6')).toMatchObject({ type: 'committed' });
    await page.evaluate((node) => whitewater.revive(node), leader);
    const back = await playUntil(
      page,
      ({ nodes }) => nodes.every((node) => node.store['x'] === '5' && node.store['y'] === '6'),
      'all nodes store x and y',
    );
    expect(back.nodes.find(({ id }) => id === leader)).toMatchObject({ status: 'up', role: 'follower' });
  });

  it('commit only in the majority partition, and overwrite the uncommitted entries of the minority after it heals', async () => {
    await write('x', 'before');
    const [companion = '', ...majority] = followersOf(leader);
    await page.evaluate((groups) => whitewater.split(groups), [[leader, companion], majority]);
    // The client asks the old leader first, which appends the write but cannot commit it.
    const before = (await getStatus(page)).nodes.find(({ id }) => id === leader);
    const lost = page.evaluate(() => whitewater.set('x', 'minority'));
    const cut = await playUntil(
      page,
      ({ nodes }) => nodes.some(({ id, lastLogIndex }) => id === leader && lastLogIndex > (before?.lastLogIndex ?? 0)),
      'the old leader appends the write',
    );
    expect(cut.nodes.find(({ id }) => id === leader)).toMatchObject({
      role: 'leader',
      commitIndex: before?.commitIndex,
    });
    const split = await playUntil(
      page,
      (now) => now.leader !== undefined && now.leader !== leader,
      'the majority elects a leader',
    );
    expect(majority).toContain(split.leader);
    const old = split.nodes.find(({ id }) => id === leader);
    expect(old?.commitIndex).toBeLessThan(old?.lastLogIndex ?? 0);
    await page.evaluate(() => whitewater.heal());
    await playUntil(
      page,
      ({ nodes }) => nodes.every((node) => node.store['x'] === 'minority'),
      'all nodes store the same value',
    );
    // The retry reached the new leader. The old leader removed its entry of the old term.
    expect(await lost).toMatchObject({ type: 'committed' });
    const truncated = (await getEvents(page)).filter(({ event }) => event.type === 'entries-truncated');
    expect(truncated.map(({ actor }) => actor)).toContain(leader);
  });

  it('lose no committed write when a minority is killed and then the leader too', async () => {
    await write('x', '5');
    const [first = '', second = ''] = followersOf(leader);
    await page.evaluate((node) => whitewater.kill(node), first);
    await page.evaluate((node) => whitewater.kill(node), second);
    expect(await write('y', '6')).toMatchObject({ type: 'committed' });
    await page.evaluate((node) => whitewater.kill(node), leader);
    const outcome = await write('z', '7');
    expect(outcome.type).not.toBe('committed');
    for (const node of [first, second]) await page.evaluate((id) => whitewater.revive(id), node);
    await playUntil(
      page,
      ({ nodes }) => nodes.filter((node) => node.store['x'] === '5' && node.store['y'] === '6').length >= 3,
      'three nodes store the committed values',
    );
  });

  it('report a write as unknown if a leader accepted it, and as failed if no node did', async () => {
    for (const node of followersOf(leader).slice(0, 3)) await page.evaluate((id) => whitewater.kill(id), node);
    // The leader appends the write and cannot commit it, so it may still be applied later.
    expect(await write('x', '1')).toMatchObject({ type: 'unknown' });
    await page.evaluate(() => whitewater.reset({ nodes: 3, seed: 5 }));
    await page.evaluate(() => whitewater.split([['n1'], ['n2'], ['n3']]));
    // No node leads and each refuses the write, so it will never be applied.
    expect(await write('x', '2')).toMatchObject({ type: 'failed' });
  });

  it('undo a kill and a cut with the inverse action, and a forced timeout by a return to the earlier time', async () => {
    const [follower = ''] = followersOf(leader);
    await page.evaluate((node) => whitewater.kill(node), follower);
    await page.evaluate(() => whitewater.undo());
    expect((await getStatus(page)).nodes.every((node) => node.status === 'up')).toBe(true);
    await page.evaluate((node) => whitewater.isolate(node), follower);
    await page.evaluate(() => whitewater.undo());
    expect((await getStatus(page)).cuts).toEqual([]);
    const before = await getStatus(page);
    await page.evaluate((node) => whitewater.timeOutNow(node), follower);
    await playUntil(page, ({ term }) => term > before.term, 'a new term begins');
    expect(await page.evaluate(() => whitewater.undo())).toEqual({ type: 'time-out-now', node: follower });
    const after = await getStatus(page);
    expect(after.clock.nowUs).toBe(before.clock.nowUs);
    expect(after.nodes).toEqual(before.nodes);
  });

  it('stop while paused, and play one event per step', async () => {
    const before = await getStatus(page);
    const events = await page.evaluate(() => whitewater.step());
    expect(events.length).toBeGreaterThan(0);
    expect(new Set(events.map(({ atUs }) => atUs)).size).toBe(1);
    const after = await getStatus(page);
    expect(after.clock.nowUs).toBe((events[0]?.atUs ?? 0) + 1);
    expect(after.clock.nowUs).toBeGreaterThan(before.clock.nowUs);
    expect(after.clock.playing).toBe(false);
    // Each step plays one event, even if several have the same time.
    let length = (await getEvents(page)).length;
    for (let steps = 0; steps < 12; steps += 1) {
      const next = await page.evaluate(() => whitewater.step());
      expect(next.filter(({ event }) => !isNoise(event, undefined)).length).toBeLessThanOrEqual(1);
      length += next.length;
      expect(await getEvents(page)).toHaveLength(length);
    }
    await page.evaluate((now) => whitewater.advanceTo(now), 0);
    expect(playRun(await getRun(page))).toHaveLength((await getEvents(page)).length);
  });

  it('elect a leader and commit also as a cluster of one, three or nine', async () => {
    for (const nodes of [1, 3, 9]) {
      await page.evaluate((count) => whitewater.reset({ nodes: count, seed: 2 }), nodes);
      await playUntil(page, (now) => now.leader !== undefined, `${nodes} nodes elect a leader`);
      expect(await write('x', String(nodes))).toMatchObject({ type: 'committed' });
      await playUntil(
        page,
        (now) => now.nodes.every((node) => node.store['x'] === String(nodes)),
        `${nodes} nodes store x`,
      );
    }
  });
});
