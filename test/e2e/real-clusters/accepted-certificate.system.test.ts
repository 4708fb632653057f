// Chromium caches no response that came with a certificate error.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { RunningCommand } from '../../cli/run-whitewater.ts';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { goToPlace, openShare, saveShared, waitForAllParts } from '../support/playground.ts';
import { openCalmPage, waitForStatus } from './calm-page.ts';

const ELECTED =
  '{"level":"info","ts":"2026-01-02T03:04:02.000Z","logger":"raft","msg":"7c3e91b04fd2a856 became leader at term 2"}\n';

/** A cluster of one node with TLS. `init` leaves TLS out for loopback addresses, so the node moves here afterwards. */
async function startNode(): Promise<{ address: string; node: RunningCommand }> {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-accepted-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  expect((await new RunningCommand(['init', '192.0.2.1'], {}, '', folder).ended).code).toBe(0);
  const host = `127.0.0.1:${await reservePorts(1)}`;
  const config = await readFile(join(folder, 'cluster.yml'), 'utf8');
  await writeFile(join(folder, 'cluster.yml'), config.replaceAll('192.0.2.1:4101', host));
  const node = new RunningCommand(['serve'], {}, '', folder);
  onTestFinished(async () => void (await node.end()));
  await eventually('the node listens', () => node.out.includes(`https://${host}`) || undefined);
  return { address: `https://${host}/#token=${/^token: '(\w+)'/m.exec(config)?.[1]}`, node };
}

async function explainLog(page: Page): Promise<void> {
  await goToPlace(page, 'Inspect');
  await page.getByRole('textbox', { name: 'Paste a log' }).fill(ELECTED);
  await page.getByRole('heading', { name: /7c3e91b0/ }).waitFor();
}

it('behind an accepted certificate, Play, Learn and Inspect work after the node of the page has stopped', async () => {
  const { address, node } = await startNode();
  const { page, pageErrors } = await openCalmPage({ path: address, acceptsCertificates: true });
  await waitForAllParts(page);
  await node.end('SIGKILL');
  const failed: string[] = [];
  page.on('requestfailed', (request) => void failed.push(request.url()));

  for (const name of ['Node', 'Checks']) {
    await page.getByRole('tab', { name }).click();
    await page.getByRole('tabpanel', { name }).locator('.panel').first().waitFor();
  }
  const picture = await openShare(page, 'Picture');
  await picture.getByRole('radio', { name: 'SVG' }).click();
  expect((await saveShared(picture)).includes('data:font/woff2')).toBe(true);

  // The simulated nodes, the reader of logs and the reader of files are workers.
  await page.getByRole('button', { name: 'Detach' }).click();
  await waitForStatus(page, 'a simulated node leads', ({ clock, leader }) => !clock.real && leader !== undefined);
  await explainLog(page);
  await page.getByRole('button', { name: 'Start over' }).click();
  await page.getByRole('button', { name: 'A leader fails' }).click();
  await page.getByText('leader-fails.raft.ndjson').first().waitFor();
  await goToPlace(page, 'Learn');
  await page.locator('.ladder').getByRole('listitem').first().click();
  await page.locator('.challenge').waitFor();

  expect(failed.filter((url) => /\/(?:assets|samples)\//.test(url))).toEqual([]);
  expect(await page.locator('.load-failure').count()).toBe(0);
  expect(pageErrors).toEqual([]);
});

it('the page asks again for a file that did not arrive', async () => {
  const { address, node } = await startNode();
  const { page } = await openCalmPage({ path: 'about:blank', acceptsCertificates: true });
  await page.route(/evidence-worker/, (route) => route.abort(), { times: 1 });
  await page.route(/inspect-page.*\.js/, (route) => route.fulfill({ status: 502 }), { times: 1 });
  await page.goto(address);
  await waitForAllParts(page);
  await node.end('SIGKILL');
  await explainLog(page);
  expect(await page.locator('.load-failure').count()).toBe(0);
});
