import { findOnPath } from '../../../scripts/programs/find-program.mjs';
import { reservePorts } from '../free-ports.ts';
import { createHome, startBrowser } from './browser-process.ts';
import { asJson, type Driver, type Viewport } from './driver.ts';

export function hasWebKit(): boolean {
  return ['WebKitWebDriver', 'xvfb-run', 'xauth', 'dbus-run-session'].every((name) => findOnPath(name) !== undefined);
}

/** Drives WebKitGTK on a virtual screen, by WebDriver. The size includes its toolbar, which needs a width of about 450. */
export async function launchWebKit(size: Viewport): Promise<Driver> {
  const port = await reservePorts(1);
  const args = ['-a', '-s', '-screen 0 1500x1000x24', 'dbus-run-session', 'WebKitWebDriver', `--port=${port}`];
  const env = { GDK_BACKEND: 'x11', WEBKIT_DISABLE_COMPOSITING_MODE: '1', WEBKIT_SKIA_ENABLE_CPU_RENDERING: '1' };
  const { waitFor, stop } = startBrowser('xvfb-run', args, createHome(), env);
  const post = async (path: string, body: object): Promise<unknown> => {
    const response = await fetch(`http://127.0.0.1:${port}/${path}`, { method: 'POST', body: JSON.stringify(body) });
    const { value } = (await response.json()) as { value: unknown };
    if (!response.ok) throw new Error(`${path} failed: ${JSON.stringify(value)}`);
    return value;
  };
  try {
    await waitFor(() => fetch(`http://127.0.0.1:${port}/status`));
    const capabilities = { alwaysMatch: { timeouts: { script: 180_000 } } };
    const { sessionId } = (await post('session', { capabilities })) as { sessionId: string };
    const send = (command: string, body = {}): Promise<unknown> => post(`session/${sessionId}/${command}`, body);
    await send('window/rect', size);
    return {
      open: (url) => send('url', { url }),
      reload: () => send('refresh'),
      async evaluate(expression) {
        const json = await send('execute/sync', { script: `return ${asJson(expression)}`, args: [] });
        return JSON.parse(json as string) as unknown;
      },
      perform: (source) => send('actions', { actions: [source] }),
      close: stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}
