import { on, once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WebSocket } from 'ws';
import { findFirefox } from '../../../scripts/programs/other-browsers.ts';
import { createHome, startBrowser } from './browser-process.ts';
import { asJson, type DrivenBrowser, type Driver, limitTime, type Viewport } from './driver.ts';

type Evaluated = { result: { value: string } } | { exceptionDetails: { text: string } };

type Send = (method: string, params: object) => Promise<unknown>;

/** Drives Firefox without a window, by WebDriver BiDi. */
export async function launchFirefox(): Promise<DrivenBrowser> {
  const home = createHome();
  const preferences = Object.entries({
    'browser.download.folderList': 2,
    'browser.download.dir': home,
    'browser.download.alwaysOpenPanel': false,
    // Firefox would contact its maker's services.
    'network.dns.disabled': true,
  });
  const lines = preferences.map(([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});`);
  writeFileSync(join(home, 'user.js'), lines.join('\n'));
  const args = ['--headless', '--no-remote', '--profile', home, '--remote-debugging-port', '0'];
  const { waitFor, stop } = startBrowser(findFirefox() ?? 'firefox', args, home);
  try {
    const address = await waitFor(async (output) => new URL('/session', /BiDi listening on (\S+)\s/.exec(output)?.[1]));
    const sendUnlimited = await limitTime('the connection', connect(address));
    const send: Send = (method, params) => limitTime(method, sendUnlimited(method, params));
    await send('session.new', { capabilities: {} });
    return { openTab: (viewport) => openTab(send, viewport), close: stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function openTab(send: Send, viewport: Viewport): Promise<Driver> {
  const { context } = (await send('browsingContext.create', { type: 'window' })) as { context: string };
  await send('browsingContext.setViewport', { context, viewport });
  return {
    open: (url) => send('browsingContext.navigate', { context, url, wait: 'interactive' }),
    reload: () => send('browsingContext.reload', { context, wait: 'interactive' }),
    async evaluate(expression) {
      const params = { expression: asJson(expression), target: { context }, awaitPromise: true };
      const reply = (await send('script.evaluate', params)) as Evaluated;
      if ('exceptionDetails' in reply) throw new Error(reply.exceptionDetails.text);
      return JSON.parse(reply.result.value) as unknown;
    },
    perform: (source) => send('input.performActions', { context, actions: [source] }),
  };
}

async function connect(address: URL): Promise<Send> {
  const socket = new WebSocket(address);
  await once(socket, 'open');
  let count = 0;
  return async (method, params) => {
    const id = ++count;
    if (socket.readyState === WebSocket.OPEN) {
      socket.send(JSON.stringify({ id, method, params }));
      for await (const [data] of on(socket, 'message', { close: ['close'] }) as AsyncIterable<[Buffer]>) {
        const reply = JSON.parse(data.toString()) as { id?: number; type: string; message?: string; result?: unknown };
        if (reply.id !== id) continue;
        if (reply.type === 'success') return reply.result;
        throw new Error(`${method} failed: ${reply.message}`);
      }
    }
    throw new Error('Firefox has ended.');
  };
}
