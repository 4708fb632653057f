import { chromium } from 'playwright-core';
import { expect, inject, it, onTestFinished } from 'vitest';
import { findChromium } from '../../../scripts/programs/chromium.ts';
import { startCluster } from '../../cli/run-whitewater.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { browserArgs } from '../support/browser.ts';
import { runCommand, stopClock, waitForScripting } from '../support/playground.ts';

it('a public site names the permission that it lacks to attach, and attaches once it has it', async ({ skip }) => {
  const site = new URL(inject('siteUrl'));
  const args = [...browserArgs, `--ip-address-space-overrides=127.0.0.1:${site.port}=public`];
  const browser = await chromium.launch({ executablePath: findChromium() ?? '', args });
  onTestFinished(() => browser.close());
  if (Number.parseInt(browser.version(), 10) < 147) skip('This browser needs no permission for WebSockets.');
  const { command, urls, token } = await startCluster(1);
  onTestFinished(async () => void (await command.end()));
  const [url = ''] = urls;
  const page = await browser.newPage({ reducedMotion: 'reduce' });
  await page.goto(site.href);
  await waitForScripting(page);
  await stopClock(page);
  const readText = (): Promise<string> => page.locator('body').innerText();

  await runCommand(page, `attach ${url} ${token}`);
  await expect.poll(readText).toContain('own page at');

  // An empty list denies all permissions.
  await page.context().grantPermissions([]);
  await runCommand(page, `attach ${url} ${token}`);
  await expect.poll(readText).toContain('The browser denies this site access');
  expect(await readText()).toContain(`own page at ${url}`);

  await page.context().grantPermissions(['local-network-access']);
  await runCommand(page, `attach 127.0.0.1:${await reservePorts(1)}`);
  await expect.poll(readText).toContain('nothing accepts the connection');
  await runCommand(page, `attach ${url} ${token}`);
  await expect.poll(readText).toContain('Real cluster at 127.0.0.1');
});
