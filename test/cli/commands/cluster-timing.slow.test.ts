import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { RemoteCluster } from '../../../src/play/control/remote/remote-cluster.ts';
import { eventually } from '../../support/eventually.ts';
import { runWhitewater, startCluster } from '../run-whitewater.ts';
import { runClient } from '../run-in-process.ts';

test('cluster --lease sets the lease, and all views warn if a round trip outlasts it', { tags: ['slow'] }, async () => {
  const flags = ['--faults', '--election-timeout=3000-4000', '--lease=1500'];
  const { command, urls, token, authorized } = await startCluster(3, flags);
  onTestFinished(async () => void (await command.end()));
  const [url = ''] = urls;
  const page = await RemoteCluster.attach({
    address: url.replace('http', 'ws'),
    token,
    frames: (callback) => {
      const timer = setInterval(() => callback(performance.now()), 50);
      return () => clearInterval(timer);
    },
    openSocket: (address) => new WebSocket(address),
    nowUs: () => Math.floor((performance.timeOrigin + performance.now()) * 1_000),
    clientName: 'page',
  });
  onTestFinished(() => page.dispose());
  const links = [
    { from: 'n1', to: 'n3' },
    { from: 'n3', to: 'n1' },
  ];
  await eventually('the page slows the link', () =>
    page.act({ type: 'set-links', links, quality: { latency: { meanMs: 500, spreadMs: 0 } } }).then(
      () => true,
      () => undefined,
    ),
  );

  const warning = /On n1, if n2 fails, the lease ends before its renewal returns\. It lasts 1,500 ms/;
  await expect
    .poll(async (): Promise<unknown> => (await fetch(`${url}/status`, { headers: authorized })).json())
    .toHaveProperty('timingWarnings.0', expect.stringMatching(warning));
  await expect.poll(async () => (await runClient(['status', '--url', url])).out).toMatch(warning);
  await expect.poll(async () => (await page.status()).timingWarning).toMatch(/If n2 fails, the lease ends/);
});

test('cluster refuses a lease that no heartbeat can renew', { tags: ['slow'] }, async () => {
  expect(await runWhitewater(['cluster', '--election-timeout=1000-1500', '--lease=200'])).toMatchObject({
    code: 2,
    note: expect.stringContaining('--lease must be longer than the 200 ms between heartbeats') as unknown,
  });
});
