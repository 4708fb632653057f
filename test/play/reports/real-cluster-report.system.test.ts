import { expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { exportTimeline } from '../../../src/play/reports/formats.ts';
import type { Timeline } from '../../../src/core/timeline/timeline.ts';
import type { View } from '../../../src/core/timeline/view/view.ts';
import { AttachedNodes, impatientConfig } from '../../adapter/server/api/attached-nodes.ts';
import { eventually } from '../../support/eventually.ts';
import { createMemoryMembers } from '../../support/memory-members.ts';

it('the report of a real cluster has one starting state, one episode for lost contact, and all writes', async () => {
  const ids = ['n1', 'n2', 'n3'];
  // An election on a busy machine would be an episode of its own.
  const config = { ...impatientConfig, electionTimeoutMs: { min: 50_000, max: 60_000 } };
  const cluster = new AttachedNodes(ids, {
    node: { config: { ...config, client: { ...config.client, deadlineMs: 60_000 } } },
  });
  onTestFinished(() => cluster.end());
  await cluster.startAll();
  const tab = await cluster.attach('n1', undefined, { members: createMemoryMembers() });
  await tab.timeOutNow('n1');
  await tab.set('x', '0');
  const closed = await tab.join(false);
  await tab.dispose();

  const sockets: WebSocket[] = [];
  let isOnline = true;
  const openSocket = (url: string): WebSocket => {
    if (!isOnline) throw new Error('Offline.');
    const socket = new WebSocket(url);
    sockets.push(socket);
    return socket;
  };
  const page = await cluster.attach('n1', undefined, { openSocket });
  const timeline = await new Promise<Timeline>((resolve) => {
    page.subscribe((update) => update.type === 'started' && resolve(update.timeline));
  });
  const until = (what: string, holds: (view: View) => boolean) =>
    eventually(what, () => holds(timeline.view) || undefined);
  await until('the tab is missed', ({ world }) => world.machines[closed]?.isUnreachable === true);
  isOnline = false;
  for (const socket of sockets) socket.terminate();
  await until('all are lost', ({ nodes }) => ids.every((id) => nodes[id]?.silence !== undefined));
  isOnline = true;
  await until('all have reported', ({ nodes }) => ids.every((id) => nodes[id]?.silence === undefined));
  await (await cluster.attach()).set('y', '1');
  await until('the write is applied', ({ nodes }) => nodes['n1']?.store.has('y') === true);
  for (const id of ['n2', 'n3']) await page.kill(id);
  await until('no quorum', ({ leadership }) => leadership.state === 'no-quorum');

  const pieces = exportTimeline(timeline, { format: 'markdown', seed: 0, provenance: { origin: 'real' } });
  const report = Array.from(pieces, ({ text }) => text).join('');
  expect(report).toContain('The page found n1 as the leader of term 1.');
  // On a busy machine the write comes late enough for an episode of its own.
  expect(
    report
      .match(/^## \d.*/gm)
      ?.filter((title) => !/^## \d. y=1/.test(title))
      .slice(0, 3),
  ).toEqual([
    '## 1. The recording begins',
    expect.stringMatching(/^## 2. The page loses contact with n., n. and n. for a time(;.* is committed)?$/),
    expect.stringContaining('killed'),
  ]);
  expect(report).toContain('# 2 nodes were killed, and the majority was lost');
  expect(report).toContain(`The page did not reach ${closed} when it attached.`);
  expect(report).toMatch(/Writes:\*\* (y=1|1 write) was committed\./);
  expect(report).not.toMatch(/revive/i);
});
