import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type RunningCommand, startCluster } from '../../cli/run-whitewater.ts';
import type { ClusterStatus } from '../../../src/play/control/status-types.ts';
import { findCenter, runCommand, waitForAllParts, writeUntilCommitted } from '../support/playground.ts';
import { settle } from '../support/screen-checks.ts';
import { openCalmPage, openCalmPlayground, waitForStatus } from './calm-page.ts';

let command: RunningCommand;
let urls: readonly string[];
let pages: readonly string[];
let token: string;

beforeAll(async () => {
  ({ command, urls, pages, token } = await startCluster(3, ['--faults']));
});
afterAll(() => command.end());

const agreesOnLeader = ({ leader, nodes }: ClusterStatus): boolean =>
  leader !== undefined && nodes.every((node) => node.leader === leader);

describe('A cluster of processes', () => {
  it('can be controlled from a page of one of its nodes, which shows the failover when the leader is killed', async () => {
    const { page, consoleErrors, pageErrors } = await openCalmPage({
      path: pages[1] ?? '',
      reducedMotion: 'no-preference',
    });
    await page.getByText('Real cluster at 127.0.0.1').waitFor();
    const { leader: first = '', clock } = await waitForStatus(page, 'all nodes follow one leader', agreesOnLeader);
    expect(clock.real?.nodes.map(({ isConnected }) => isConnected)).toEqual([true, true, true]);
    expect(page.workers()).toEqual([]);
    await runCommand(page, 'x=5');
    // The killed leader may be the node that serves the page, so the page must be complete before.
    await page.getByRole('tab', { name: 'Node' }).click();
    await page.locator('.decision-card').waitFor();
    await waitForAllParts(page);
    await waitForStatus(page, 'all nodes store x', ({ nodes }) => nodes.every(({ store }) => store['x'] === '5'));
    await page.locator(`.stage [data-node=${first}] circle`).first().click({ force: true });
    await page
      .getByRole('toolbar', { name: `Actions on ${first}` })
      .getByRole('button', { name: 'Kill' })
      .click();
    await page.getByText('only its disk is left').waitFor();
    expect(await page.locator('.node-variables').textContent()).toMatch(/^On diskcurrentTerm [1-9]/);
    await page.getByRole('tab', { name: 'Timeline' }).click();
    await waitForStatus(page, 'the old leader is down', ({ nodes }) =>
      nodes.some(({ id, status: is }) => id === first && is === 'down'),
    );
    const elected = await waitForStatus(
      page,
      'another node leads',
      ({ leader }) => leader !== undefined && leader !== first,
    );
    expect(elected.term).toBeGreaterThan(1);
    await writeUntilCommitted(page, '6');
    await page.evaluate((id) => whitewater.revive(id), first);
    await waitForStatus(page, 'the old leader has caught up', ({ nodes }) =>
      nodes.every(({ status: is, store }) => is === 'up' && store['x'] === '6'),
    );
    await page.evaluate(() => whitewater.split([['n1'], ['n2', 'n3']]));
    await waitForStatus(page, 'the cluster is split', ({ cuts }) => cuts.length === 4);
    await page.evaluate(() => whitewater.undo());
    await waitForStatus(page, 'the cluster is not split', ({ cuts }) => cuts.length === 0);
    expect(pageErrors).toEqual([]);
    // The browser logs each connection that it cannot open while a process is down.
    expect(consoleErrors.filter((text) => !text.includes('WebSocket connection to'))).toEqual([]);
  });

  it('moves a dropped node to the other side, which is one step of Undo', { tags: 'slow' }, async () => {
    const { page, pageErrors } = await openCalmPage({ path: pages[0] ?? '', reducedMotion: 'reduce' });
    await waitForStatus(page, 'all nodes follow one leader', agreesOnLeader);
    const awaitCuts = (...links: readonly string[]) =>
      waitForStatus(page, `the cuts are ${links.join()}`, ({ cuts }) => [...cuts].sort().join() === links.join());
    const drop = async (node: string, to: { x: number; y: number }, label: string): Promise<void> => {
      const from = await findCenter(page, node);
      await page.mouse.move(from.x, from.y);
      await page.mouse.down();
      await page.mouse.move(to.x, to.y, { steps: 2 });
      await page.locator('.gesture-label', { hasText: label }).waitFor();
      await page.mouse.up();
    };
    const n2 = await findCenter(page, 'n2');
    await drop('n2', { x: n2.x + 160, y: n2.y }, 'Isolate n2');
    await awaitCuts('n1>n2', 'n2>n1', 'n2>n3', 'n3>n2');
    await page.locator('.island').first().waitFor();
    await settle(page);
    await drop('n3', await findCenter(page, 'n2'), 'With n3: 2 of 3');
    await awaitCuts('n1>n2', 'n1>n3', 'n2>n1', 'n3>n1');
    await page.keyboard.press('Control+z');
    await awaitCuts('n1>n2', 'n2>n1', 'n2>n3', 'n3>n2');
    await page.getByRole('button', { name: 'Heal', exact: true }).click();
    await awaitCuts();
    expect(pageErrors).toEqual([]);
  });

  it(
    'can be attached to from another playground, whose own cluster pauses until it detaches',
    { tags: 'slow' },
    async () => {
      const { page, consoleErrors, pageErrors } = await openCalmPlayground();
      await page.waitForFunction(() => whitewater.status().then(({ leader }) => leader !== undefined));
      const workers = page.workers().length;
      await page.evaluate(() => whitewater.set('mine', '1'));
      await page.getByRole('link', { name: 'Inspect' }).click();
      const form = page.getByRole('region', { name: 'Attach to a real cluster' });
      await form.getByLabel('Address of any node').fill('127.0.0.1:1');
      await form.getByRole('button', { name: 'Attach' }).click();
      await form.getByText('No node of a cluster can be reached at ws://127.0.0.1:1').waitFor();
      await form.getByLabel('Address of any node').fill(urls[0] ?? '');
      await form.getByRole('button', { name: 'Attach' }).click();
      await form.getByText('This cluster requires a token.').waitFor();
      await form.getByLabel('Token, if the cluster needs one').fill(token);
      await form.getByRole('button', { name: 'Attach' }).click();
      await page.getByText('Real cluster at 127.0.0.1').waitFor();
      const now = await waitForStatus(page, 'all nodes follow one leader', agreesOnLeader);
      expect(now.nodes).toHaveLength(3);
      expect(page.workers()).toHaveLength(workers);
      await page.getByRole('button', { name: 'Faults' }).click();
      expect(await page.getByRole('menuitem', { name: /^Network/ }).getAttribute('aria-disabled')).toBeNull();
      await page.getByRole('menuitem', { name: /^Disks/ }).press('Enter');
      await page.getByText('The disks, clocks and speeds of real machines cannot be changed from here.').waitFor();
      await page.keyboard.press('Escape');
      await runCommand(page, 'pause');
      await page.getByText('view paused; the cluster keeps running').waitFor();
      await page.getByRole('button', { name: 'Back to my cluster' }).click();
      const own = await waitForStatus(
        page,
        'the page shows its own cluster',
        ({ clock, nodes }) => clock.real === undefined && nodes.length === 5 && clock.playing,
      );
      expect(own.nodes.some(({ store }) => store['mine'] === '1')).toBe(true);
      expect(page.workers()).toHaveLength(workers);
      expect(pageErrors).toEqual([]);
      expect(consoleErrors.filter((text) => !text.includes('WebSocket connection to'))).toEqual([]);
    },
  );
});
