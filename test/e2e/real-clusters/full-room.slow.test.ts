import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { formatInvitation, type Invitation } from '../../../src/adapter/protocol/hosted/invitation.ts';
import { Host } from '../../../src/adapter/hosted/host.ts';
import type { Machine } from '../../../src/adapter/hosted/machine.ts';
import { builtProgram } from '../../cli/run-whitewater.ts';
import { Room } from '../../adapter/hosted/room.ts';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { openCalmPlayground, waitForStatus } from './calm-page.ts';
import { LightTab } from './light-tab.ts';

const PHONE = { width: 390, height: 664 };
/** While `isAsleep` is set, a page has no connections, as on a phone whose screen is locked. */
const SLEEP = `{
  const sockets = [];
  WebSocket = class extends WebSocket {
    constructor(url) {
      super(url);
      sockets.push(this);
      if (globalThis.isAsleep) this.close();
    }
  };
  globalThis.sleep = () => {
    globalThis.isAsleep = true;
    for (const socket of sockets) socket.close();
  };
}`;
/** The same for the worker of its node, whose sockets are open already. Each closes at its next ping or greeting. */
const SLEEP_IN_WORKER = `{
  const { send } = WebSocket.prototype;
  WebSocket.prototype.send = function (text) { isAsleep ? this.close() : send.call(this, text); };
  globalThis.isAsleep = true;
}`;

const room = new Room();
const notes: string[] = [];
const crowd: LightTab[] = [];
let invitation: Invitation;
let machine: Machine;
let [nowMs, targetMs] = [0, 0];
const host = new Host({
  data: join(room.folder, 'lectern'),
  host: '127.0.0.1',
  port: await reservePorts(1),
  nodes: 1,
  name: 'lectern',
  defaultName: 'lectern',
  isNew: false,
  program: builtProgram,
  pageFolder: join(import.meta.dirname, '../../../dist'),
  release: '',
  nowMs: () => nowMs,
  onNote: (text) => void notes.push(text),
  onStarted: async (started) => {
    machine = started;
    invitation = { address: machine.place?.address ?? '', secret: machine.secret };
    [room.invitation, room.hostPage] = [formatInvitation(invitation), formatInvitation(invitation, machine.hostSecret)];
    // In steps, because the host takes a jump for a sleep.
    machine.members.subscribe(() => {
      if (machine.members.missedTabs !== undefined) nowMs = Math.min(targetMs, nowMs + 30_000);
    });
  },
});

function closeCrowd(): void {
  for (const tab of crowd.splice(0)) tab.close();
}

const waitForAbsent = (count: number) =>
  eventually(`${count} tabs are absent`, () => machine.state().full?.absentTabs.length === count || undefined);
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

/** All ask at once. Resolves to the tabs that get no seat. */
async function joinCrowd(count: number): Promise<readonly LightTab[]> {
  while (crowd.length < count) {
    const tab = new LightTab(invitation);
    crowd.push(tab);
    await eventually('the tab is connected', () => tab.isConnected || undefined);
  }
  const answers = await Promise.all(crowd.map((tab, at) => tab.join(`Student ${at + 1}`).catch(String)));
  for (const answer of answers) expect(answer).toMatch(/^n\d+$|The cluster is full.* watch, write and inject faults/);
  return crowd.filter((_tab, at) => answers[at]?.includes('full') === true);
}

async function joinPhone(page: Page): Promise<void> {
  await press(page, 'Join as a node');
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  await page.getByText('You are a learner').waitFor();
}

afterAll(async () => {
  closeCrowd();
  await host.stop();
  await room.end();
});

it('thirty tabs join and close, and thirty others get seats or watch', async () => {
  await host.start();
  const closed = await openCalmPlayground({ path: room.invitation, viewport: PHONE });
  await joinPhone(closed.page);
  await closed.page.close();
  const asleep = await openCalmPlayground({ path: room.invitation, viewport: PHONE, initScript: SLEEP });
  await joinPhone(asleep.page);
  await asleep.page.evaluate('sleep()');
  const worker = asleep.page.workers().find((one) => /member-worker|^blob:/.test(one.url()));
  await worker?.evaluate(SLEEP_IN_WORKER);
  expect(await joinCrowd(28)).toHaveLength(6);
  closeCrowd();
  await waitForAbsent(24);

  const refused = await openCalmPlayground({ path: room.invitation, viewport: PHONE });
  await refused.page.getByText(/is full.* within 5 minutes.* watch, write and inject faults/).waitFor();
  await press(refused.page, 'Only watch');
  await refused.page.locator('.log-name').nth(24).waitFor({ state: 'attached' });
  await eventually('the write box is above the clock', async () => {
    const box = await refused.page.locator('.command-line').boundingBox();
    const clock = await refused.page.locator('.time').boundingBox();
    return (box !== null && clock !== null && box.y + box.height <= clock.y) || undefined;
  });
  await eventually(
    'a watcher writes',
    async () => (await refused.page.evaluate(() => whitewater.set('x', '1'))).type === 'committed' || undefined,
  );
  await refused.page.evaluate(() => whitewater.kill('n1'));
  expect(machine.state().processes).toMatchObject([{ node: 'n1', status: 'down' }]);
  await waitForStatus(
    refused.page,
    'n1 is down',
    ({ nodes }) => nodes.find(({ id }) => id === 'n1')?.status === 'down',
  );
  await refused.page.evaluate(() => whitewater.revive('n1'));
  await refused.page.close();

  targetMs += 300_000;
  await eventually(
    'five minutes have passed',
    () => (nowMs === targetMs && machine.state().full?.waitMinutes === 0) || undefined,
  );
  const watchers = await joinCrowd(30);
  expect(watchers).toHaveLength(6);
  expect(new Set(machine.roster.members?.learners)).toEqual(
    new Set(Array.from({ length: 24 }, (_, at) => `n${26 + at}`)),
  );
  await machine.members.refresh();
  await eventually('no tab is missed', () => machine.members.missedTabs?.length === 0 || undefined);
  expect(notes.filter((note) => note.includes('cluster is full'))).toHaveLength(2);
  closeCrowd();

  await worker?.evaluate('isAsleep = false');
  await asleep.page.evaluate('isAsleep = false');
  await asleep.page.getByText('The host removed its node n3').waitFor();
  await press(asleep.page, 'Only watch');
  await waitForStatus(asleep.page, 'it has no node', ({ clock }) => clock.real?.member === undefined);
  await asleep.page.close();

  // A week later.
  await host.stop();
  targetMs = 7 * 24 * 3_600_000;
  nowMs = targetMs;
  await host.start();
  await waitForAbsent(24);
  expect(notes.join('\n')).toMatch(/within 5 minutes.* remove 24 absent tabs/);
  const teacher = await openCalmPlayground({ path: room.hostPage });
  await press(teacher.page, 'Invite');
  await teacher.page.locator('.invite-panel').getByText('The cluster is full').waitFor();
  await press(teacher.page, 'Close the invitation');
  await press(teacher.page, 'Remove 24 absent tabs');
  await eventually('the seats are free', () => machine.roster.members?.learners.length === 0 || undefined);
  await teacher.page.close();

  const back = await openCalmPlayground({ context: closed.context, path: room.invitation });
  await back.page.getByText('The host removed its node n2').waitFor();
  await joinPhone(back.page);
  expect(machine.roster.members?.learners).toEqual(['n50']);
  expect([asleep, refused, teacher, back].flatMap(({ pageErrors }) => pageErrors)).toEqual([]);
});
