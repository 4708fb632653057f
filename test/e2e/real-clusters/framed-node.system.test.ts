import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { type RunningServer, startServer } from '../../adapter/server/api/running-server.ts';
import { openPage } from '../support/browser.ts';
import { fetchAsUser } from '../../adapter/server/api/as-user.ts';

/** The frame shows the browser's error page, whose source has many ordinary words. */
const VALUE = 'stored-7f3a9c';

let node: RunningServer;
beforeAll(async () => {
  node = await startServer();
});
afterAll(() => node.close());

it('another website can neither frame a value of a node, nor learn whether its key exists', async () => {
  await fetchAsUser(`${node.url}/kv/stored`, { method: 'PUT', body: VALUE });
  expect(await (await fetchAsUser(`${node.url}/kv/stored`)).text()).toBe(VALUE);
  const site = createServer((_request, response) => {
    response.setHeader('content-type', 'text/html').end(`<iframe name="value" src="${node.url}/kv/stored"></iframe>`);
  });
  await once(site.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => site.close().closeAllConnections());
  const { page } = await openPage({ path: `http://127.0.0.1:${(site.address() as AddressInfo).port}/` });
  const embed = (key: string): Promise<string> =>
    page.evaluate(
      (data) =>
        new Promise<string>((resolve) => {
          const object = Object.assign(document.createElement('object'), { data });
          for (const type of ['load', 'error']) object.addEventListener(type, () => resolve(type));
          document.body.append(object);
        }),
      `${node.url}/kv/${key}`,
    );
  expect.soft(await embed('stored')).toBe(await embed('absent'));
  expect(await page.frame('value')?.content()).not.toContain(VALUE);
});
