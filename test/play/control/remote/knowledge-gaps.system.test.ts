import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { RealInvariantChecker } from '../../../../src/core/check/invariants/real-invariant-checker.ts';
import type { ClusterControl } from '../../../../src/play/control/cluster-control.ts';
import type { ClusterUpdate } from '../../../../src/play/control/cluster-update.ts';
import { describeOnScreen } from '../../../../src/play/narration/names/event-words.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import type { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { explainPlace } from '../../../../src/ui/views/logs/log-details.tsx';
import { AttachedNodes } from '../../../adapter/server/api/attached-nodes.ts';
import { eventually, eventuallyStatus } from '../../../support/eventually.ts';
import { createMemoryMembers } from '../../../support/memory-members.ts';
import { MemoryRecordings } from './recording/memory-recordings.ts';

const ids = ['n1', 'n2', 'n3'];
let cluster: AttachedNodes;

beforeEach(async () => {
  cluster = new AttachedNodes(ids, { token: 'the token of both clusters', isSupervised: false });
  await cluster.startAll();
});
afterEach(() => cluster.end());

function listen(page: ClusterControl) {
  const timelines: Timeline[] = [];
  const notices: Extract<ClusterUpdate, { type: 'notice' }>[] = [];
  page.subscribe((update) => {
    if (update.type === 'started') timelines.push(update.timeline);
    if (update.type === 'notice') notices.push(update);
  });
  return { timelines, notices };
}

async function wipe(nodes: readonly NodeId[]): Promise<void> {
  for (const id of nodes) {
    await cluster.stop(id);
    await rm(join(cluster.nodes.folder, id), { recursive: true });
  }
}

function waitForLine(page: ClusterControl, line: string): Promise<readonly string[]> {
  return eventually(line, async () => {
    const lines = (await page.events()).map((event) => describeOnScreen(event, { isFile: false, isReal: true }).text);
    return lines.some((one) => one.includes(line)) ? lines : undefined;
  });
}

it('a replaced cluster starts a new timeline, also if the page meets its nodes before they have created it', async () => {
  const page = await cluster.attach('n1', undefined, { members: createMemoryMembers() });
  const { timelines, notices } = listen(page);
  await page.set('x', 'old');
  const member = await page.join(false);
  await wipe(ids);
  await waitForLine(page, 'n1 becomes unreachable');
  await cluster.start('n1', ['n1', 'n4']);
  await waitForLine(page, 'n1 answers again');
  await cluster.start('n4', ['n1', 'n4']);
  cluster.nodes.nodes.get('n1')?.setAddresses('n4', [cluster.nodes.ports.get('n4')?.address ?? '']);
  const notice = await eventually('the notice', () => notices.find(({ formerTimeline }) => formerTimeline));
  expect(notice.message).toContain(`a new timeline starts. ${member} in this tab has stopped`);
  expect(notice.formerTimeline).toBe(timelines[0]);
  expect(await page.set('y', 'new')).toMatchObject({ type: 'committed' });
  await eventually('the write is shown', () => timelines[1]?.view.nodes['n1']?.store.get('y'));
  expect(timelines.map((timeline) => JSON.stringify(timeline.slice()).includes('"old"'))).toEqual([true, false]);
  for (const timeline of timelines) {
    const checker = new RealInvariantChecker(timeline.config, 0);
    for (const event of timeline.slice()) checker.see(event);
    expect(checker.violation).toBeUndefined();
  }
});

it('the timeline goes on after each return, and is left to Runs when another cluster replaces its own', async () => {
  const browser = new MemoryRecordings();
  const attach = () => cluster.attach('n1', undefined, { recordings: browser.openPage() });
  for (const key of ['a', 'b', 'c']) {
    const earlier = await attach();
    await earlier.set(key, '1');
    await earlier.dispose();
    await eventually('it is stored', async () => {
      const [id = ''] = browser.stored.keys();
      return (await browser.openPage().isClaimed(id)) ? undefined : true;
    });
  }
  const page = await attach();
  const { timelines, notices } = listen(page);
  expect(timelines[0]?.view.requests.map(({ operation }) => operation.key).join()).toBe('a,b,c');
  await wipe(ids);
  await cluster.startAll();
  const notice = await eventually('the notice', () => notices.find(({ message }) => message.includes('has replaced')));
  expect(notice.message).toContain('Runs has the old timeline.');
  expect(notice.formerTimeline).toBeUndefined();
});

it('an open write does not reach the cluster that replaces its own, and a later listener gets the notice', async () => {
  const page = await cluster.attach();
  await wipe(ids);
  const outcome = page.set('x', 'old').catch(String);
  await Promise.all(ids.map((id) => cluster.start(id)));
  expect(await outcome).toContain('so the outcome is unknown');
  expect(JSON.stringify(await page.get('x'))).not.toContain('"old"');
  expect(listen(page).notices[0]?.message).toContain('The outcome of your open requests is unknown.');
});

it('a restart of all nodes continues the timeline, and its events are not told as commands', async () => {
  const page = await cluster.attach();
  const { timelines, notices } = listen(page);
  await page.set('x', '1');
  for (const id of ids) await cluster.stop(id);
  for (const id of ids) await waitForLine(page, `${id} becomes unreachable`);
  for (const id of ids) await cluster.start(id);
  await page.set('x', '2');
  expect((await waitForLine(page, 'n1 answers again')).join()).not.toMatch(/revive/i);
  expect([timelines.length, notices]).toEqual([1, []]);
});

it('faults from before the page attached are its initial state', async () => {
  await (await cluster.attach()).cut([{ from: 'n2', to: 'n3' }]);
  await cluster.stop('n3');
  const page = await cluster.attach();
  await waitForLine(page, 'n3 is unreachable when the page attaches');
  await waitForLine(page, 'Before the page reached n2: cut');
  await page.cut([{ from: 'n1', to: 'n3' }]);
  await waitForLine(page, 'You cut');
});

it('entries that a state report leaves out are not in a snapshot', async () => {
  const writer = await cluster.attach();
  for (let round = 0; round < 21; round += 1) {
    await Promise.all(Array.from({ length: 50 }, () => writer.set('x', '1')));
  }
  await eventuallyStatus(writer, 'all have the entries', ({ nodes }) => nodes.every((one) => one.lastLogIndex > 1_050));
  const page = await cluster.attach();
  const { nodes } = await eventuallyStatus(page, 'n1 has reported', (now) => (now.nodes[0]?.lastLogIndex ?? 0) > 0);
  const lines = listen(page).timelines.map(({ view }) => explainPlace(view, 'n1', 5)[0]);
  expect(lines).toEqual(['n1: entry 5 is not loaded']);
  expect(nodes[0]).toMatchObject({ logBaseIndex: 0, snapshotIndex: 0 });
});
