import { on, once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WebSocket } from 'ws';
import { findOnPath, isExecutable } from '../../../scripts/programs/find-program.mjs';
import { createHome, startBrowser } from './browser-process.ts';
import { asJson, type Driver, type Viewport } from './driver.ts';

const usualPaths = [
  '/Applications/Firefox.app/Contents/MacOS/firefox',
  'C:\\Program Files\\Mozilla Firefox\\firefox.exe',
];

export function findFirefox(): string | undefined {
  return process.env['FIREFOX'] ?? findOnPath('firefox-esr') ?? findOnPath('firefox') ?? usualPaths.find(isExecutable);
}

type Evaluated = { result: { value: string } } | { exceptionDetails: { text: string } };

/** Drives Firefox without a window, by WebDriver BiDi. */
export async function launchFirefox(viewport: Viewport): Promise<Driver> {
  const home = createHome();
  const downloads = Object.entries({ folderList: 2, dir: home, alwaysOpenPanel: false });
  const preferences = downloads.map(
    ([name, value]) => `user_pref("browser.download.${name}", ${JSON.stringify(value)});`,
  );
  writeFileSync(join(home, 'user.js'), preferences.join('\n'));
  const args = ['--headless', '--no-remote', '--profile', home, '--remote-debugging-port', '0'];
  const { waitFor, stop } = startBrowser(findFirefox() ?? 'firefox', args, home);
  try {
    const address = await waitFor(async (output) => new URL('/session', /BiDi listening on (\S+)\s/.exec(output)?.[1]));
    const send = await connect(address);
    await send('session.new', { capabilities: {} });
    const { context } = (await send('browsingContext.create', { type: 'tab' })) as { context: string };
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
      close: stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function connect(address: URL): Promise<(method: string, params: object) => Promise<unknown>> {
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
