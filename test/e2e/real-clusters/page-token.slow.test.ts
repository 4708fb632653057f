import { once } from 'node:events';
import { createServer, request as sendRequest } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { startCluster, type StartedCluster } from '../../cli/run-whitewater.ts';
import { getEvents, getRun, runCommand, saveExport } from '../support/playground.ts';
import { openCalmPage, waitForStatus } from './calm-page.ts';

let cluster: StartedCluster;
beforeAll(async () => {
  cluster = await startCluster(2);
});
afterAll(() => cluster.command.end());

async function waitUntilAttached(page: Page): Promise<void> {
  await waitForStatus(page, 'the page is connected to both nodes', ({ leader, clock }) => {
    const nodes = clock.real?.nodes ?? [];
    return leader !== undefined && nodes.length === 2 && nodes.every(({ isConnected }) => isConnected);
  });
}

describe('The token in the address of a page', () => {
  it('disappears at once, keeps working in that tab, and is in nothing that the page shows, sends or saves', async () => {
    const { token, urls, pages } = cluster;
    const { page, context, pageErrors } = await openCalmPage({ path: 'about:blank' });
    const requests: string[] = [];
    page.on('request', (request) => requests.push(request.url(), JSON.stringify(request.headers())));
    page.on('websocket', (socket) => {
      requests.push(socket.url());
      socket.on('framesent', ({ payload }) => requests.push(payload.toString()));
    });
    await page.goto(pages[0] ?? '');
    expect(page.url()).toBe(`${urls[0]}/`);
    await waitUntilAttached(page);
    await runCommand(page, 'x=5');
    await runCommand(page, 'attach 127.0.0.1:1');
    await page.getByText('No node of a cluster can be reached').first().waitFor();
    const saved = [
      await saveExport(page, 'html'),
      await saveExport(page, 'ndjson'),
      JSON.stringify([await getRun(page).catch(String), await getEvents(page)]),
    ];
    const { origins, cookies } = await context.storageState();
    const visible = [await page.content(), JSON.stringify([origins, cookies]), ...requests, ...saved];
    expect(visible.join('\n').length).toBeGreaterThan(10_000);
    for (const text of visible) expect(text.includes(token), text.slice(0, 200)).toBe(false);
    await page.reload();
    await waitUntilAttached(page);
    expect(pageErrors).toEqual([]);
  });

  it('is needed by another tab, which can get it from the form or from an address that is pasted into it', async () => {
    const { token, urls, pages } = cluster;
    const { page } = await openCalmPage({ path: `${urls[1]}/` });
    const form = page.getByRole('form', { name: 'This cluster requires a token.' });
    await form.locator('input[type=password]:focus').waitFor();
    expect(await page.getByRole('textbox').count()).toBe(1);
    expect(await form.getByRole('alert').textContent()).toBe('');
    await page.keyboard.type('wrong\n');
    await form.getByText('The token is wrong.').waitFor();
    // The wrong token is selected, so typing replaces it.
    await page.keyboard.type(`token: '${token}'\n`);
    await waitUntilAttached(page);
    await page.getByText('This cluster requires a token.').waitFor({ state: 'detached' });
    const { page: another } = await openCalmPage({ path: `${urls[1]}/` });
    await another.getByText('This cluster requires a token.').waitFor();
    // Does not load the page again, because only the part behind the # differs.
    await another.goto(pages[1] ?? '');
    await waitUntilAttached(another);
    await another.getByRole('region', { name: 'Real cluster' }).waitFor();
    expect(another.url()).toBe(`${urls[1]}/`);
  });

  it('is asked for again if it is wrong, and the form takes a whole link', async () => {
    const { page } = await openCalmPage({ path: `${cluster.urls[0]}/#token=old` });
    await page.getByText('The token is wrong.').waitFor();
    await page.getByRole('textbox').fill(cluster.pages[0] ?? '');
    await page.getByRole('button', { name: 'Attach' }).click();
    await waitUntilAttached(page);
    await page.reload();
    await waitUntilAttached(page);
  });

  it('is not needed for a simulated cluster', async () => {
    const { page } = await openCalmPage({ path: `${cluster.urls[0]}/` });
    await page.getByRole('button', { name: 'Use a simulated cluster' }).click();
    await waitForStatus(
      page,
      'the simulation runs',
      ({ clock, nodes }) => clock.real === undefined && nodes.length > 0,
    );
  });

  it('also works if the browser does not trust the address, as that of another machine without TLS', async () => {
    const { page, pageErrors } = await openCalmPage({
      path: (cluster.pages[0] ?? '').replace('127.0.0.1', 'node.example'),
    });
    expect(await page.evaluate(() => isSecureContext)).toBe(false);
    await waitForStatus(page, 'a node leads', ({ leader }) => leader !== undefined);
    expect(pageErrors).toEqual([]);
  });
});

/** Starts a reverse proxy that offers a node only under /raft. Returns its host and port. */
async function startProxy(nodeUrl: string): Promise<string> {
  const { hostname: host, port } = new URL(nodeUrl);
  const pathOf = (url = ''): string | undefined => /^\/raft(\/.*)$/.exec(url)?.[1];
  const proxy = createServer((request, response) => {
    const { url, method, headers } = request;
    const path = pathOf(url);
    if (path === undefined) return void response.writeHead(404).end();
    const forwarded = sendRequest({ host, port, path, method, headers }, (answer) => {
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
    });
    request.pipe(forwarded.on('error', () => response.destroy()));
  });
  proxy.on('upgrade', ({ url, headers }, socket) => {
    const path = pathOf(url);
    if (path === undefined) return void socket.end('HTTP/1.1 404 Not Found\r\n\r\n');
    const node = connect(Number(port), host).on('error', () => socket.destroy());
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
    node.write(`GET ${path} HTTP/1.1\r\n${lines.join('')}\r\n`);
    socket.on('error', () => node.destroy());
    socket.pipe(node).pipe(socket);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => proxy.close().closeAllConnections());
  return `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

describe('A page behind a proxy with a path prefix', () => {
  it('asks for the token, attaches under that path, and keeps its token', async () => {
    const proxy = await startProxy(cluster.urls[0] ?? '');
    const { page, pageErrors } = await openCalmPage({ path: `http://${proxy}/raft/` });
    await page.getByText('This cluster requires a token.').waitFor();
    await page.goto(`http://${proxy}/raft/#token=${cluster.token}`);
    await waitUntilAttached(page);
    await page.reload();
    await waitUntilAttached(page);
    expect(pageErrors).toEqual([]);
  });
});
