import { reservePorts } from '../free-ports.ts';
import { createHome, startBrowser } from './browser-process.ts';
import { asJson, COMMAND_MS, type DrivenBrowser, type Driver, limitTime, type Viewport } from './driver.ts';

/** Drives WebKitGTK on a virtual screen, by WebDriver. The size of a tab includes its toolbar, which needs a width of about 450. */
export async function launchWebKit(): Promise<DrivenBrowser> {
  const port = await reservePorts(1);
  const args = ['-a', '-s', '-screen 0 1500x1000x24', 'dbus-run-session', 'WebKitWebDriver', `--port=${port}`];
  const env = { GDK_BACKEND: 'x11', WEBKIT_DISABLE_COMPOSITING_MODE: '1', WEBKIT_SKIA_ENABLE_CPU_RENDERING: '1' };
  const { waitFor, stop } = startBrowser('xvfb-run', args, createHome(), env);
  const postUnlimited = async (path: string, body: object): Promise<unknown> => {
    const response = await fetch(`http://127.0.0.1:${port}/${path}`, { method: 'POST', body: JSON.stringify(body) });
    const { value } = (await response.json()) as { value: unknown };
    if (!response.ok) throw new Error(`${path} failed: ${JSON.stringify(value)}`);
    return value;
  };
  const post = (path: string, body = {}): Promise<unknown> => limitTime(path, postUnlimited(path, body));
  try {
    await waitFor(() => limitTime('status', fetch(`http://127.0.0.1:${port}/status`)));
    const capabilities = { alwaysMatch: { timeouts: { script: COMMAND_MS, pageLoad: COMMAND_MS } } };
    const { sessionId } = (await post('session', { capabilities })) as { sessionId: string };
    const session = `session/${sessionId}`;
    /** A session sends its commands to one window. */
    let current = '';
    const openTab = async (size: Viewport): Promise<Driver> => {
      const { handle } = (await post(`${session}/window/new`, { type: 'window' })) as { handle: string };
      const send = async (command: string, body = {}): Promise<unknown> => {
        if (current !== handle) await post(`${session}/window`, { handle });
        current = handle;
        return post(`${session}/${command}`, body);
      };
      await send('window/rect', size);
      return {
        open: (url) => send('url', { url }),
        reload: () => send('refresh'),
        async evaluate(expression) {
          const json = await send('execute/sync', { script: `return ${asJson(expression)}`, args: [] });
          return JSON.parse(json as string) as unknown;
        },
        perform: (source) => send('actions', { actions: [source] }),
      };
    };
    return { openTab, close: stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
