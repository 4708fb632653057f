import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/cluster-control.ts';
import { chooseForNode, getStatus, openPlayground, playUntil, runCommand } from './playground.ts';

/** The steps of the first tour in the README, by heading, as a visitor does them. */
const steps: Readonly<Record<string, (page: Page) => Promise<void>>> = {
  'Watch the first election.': async (page) => {
    await playUntil(page, ({ leader }) => leader !== undefined, 'a node leads');
  },
  'Write a key.': async (page) => {
    await runCommand(page, 'x=5');
    await playUntil(page, storesOn(5, 'x', '5'), 'all nodes store x');
  },
  'Kill the leader.': async (page) => {
    const { leader, term } = await getStatus(page);
    await chooseForNode(page, leader, 'Kill');
    await playUntil(page, (now) => now.leader !== undefined && now.term > term, 'another node leads');
    expect(storesOn(4, 'x', '5')(await getStatus(page))).toBe(true);
  },
  'Revive the killed node.': async (page) => {
    const killed = (await getStatus(page)).nodes.find((node) => node.status === 'down')?.id;
    await chooseForNode(page, killed, 'Revive');
    await playUntil(page, storesOn(5, 'x', '5'), 'the revived node has caught up');
  },
  'Split the network.': async (page) => {
    await runCommand(page, 'split 1 2 | 3 4 5');
    await runCommand(page, 'x=6');
    const isSplit = (now: ClusterStatus): boolean =>
      now.nodes.every(({ id, store }) => store['x'] === (id === 'n1' || id === 'n2' ? '5' : '6'));
    await playUntil(page, isSplit, 'only the side with three nodes stores the new value', 10_000);
  },
  'Heal the links.': async (page) => {
    await page.getByRole('button', { name: 'Heal', exact: true }).click();
    await playUntil(page, storesOn(5, 'x', '6'), 'all nodes store the new value');
  },
  'Go back in time.': async (page) => {
    await page.getByRole('slider', { name: 'Moment shown' }).press('Home');
    await page.getByRole('button', { name: 'Back to live' }).first().click();
    const moment = page.getByRole('slider', { name: 'Moment shown' });
    await expect.poll(() => moment.getAttribute('aria-valuetext')).toBe('live');
  },
  'Reload the page.': async (page) => {
    await page.reload();
    await page.waitForFunction(() => 'whitewater' in globalThis);
    await playUntil(page, storesOn(5, 'x', '6'), 'all nodes have their keys again', 10_000);
  },
};

describe('The first tour in the README', () => {
  it('has only steps that work', async () => {
    const tour = /## First tour\n(.*?)\n## /s.exec(readFileSync('README.md', 'utf8'))?.[1] ?? '';
    expect([...tour.matchAll(/^\d+\. \*\*(.*?)\*\*/gm)].map(([, heading]) => heading)).toEqual(Object.keys(steps));
    const { page, pageErrors } = await openPlayground();
    for (const step of Object.values(steps)) await step(page);
    expect(pageErrors).toEqual([]);
  });
});

const storesOn =
  (count: number, key: string, value: string) =>
  ({ nodes }: ClusterStatus): boolean =>
    nodes.filter(({ status: state, store }) => state === 'up' && store[key] === value).length === count;
