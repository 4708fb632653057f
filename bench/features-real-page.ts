import assert from 'node:assert/strict';
import { TOKEN, withCluster } from './adapter-cluster.ts';
import type { Inputs, TimeFeature } from './features-inputs.ts';
import { exportReport } from './features-page.ts';
import { openPage, waitUntilDrawn } from './page-probe.ts';
import { withBuiltSite } from './page-site.ts';

const WRITES = 200;
const WRITES_AT_ONCE = 10;

/** Times the page of a real cluster, whose recording has its own writes. It reloads right after the last one. */
export function timeRealPage({ scale }: Inputs, time: TimeFeature): Promise<void> {
  return withBuiltSite((browser) =>
    withCluster(3, async ({ urls }) => {
      const { page } = await openPage(browser, `${urls.get('n1')}/#token=${TOKEN}`);
      const isAttached = async (): Promise<boolean> =>
        'whitewater' in globalThis && (await whitewater.status()).leader !== undefined;
      const waitUntilAttached = async (): Promise<void> => {
        while (!(await page.evaluate(isAttached))) await waitUntilDrawn(page);
      };
      await waitUntilAttached();
      for (let first = 0; first < WRITES * scale; first += WRITES_AT_ONCE) {
        const keys = Array.from({ length: WRITES_AT_ONCE }, (_, place) => `key-${first + place}`);
        await page.evaluate((written) => Promise.all(written.map((key) => whitewater.set(key, '1'))), keys);
      }
      await time(`page: reload a real cluster after ${WRITES} writes`, async () => {
        await page.reload();
        await waitUntilAttached();
        await waitUntilDrawn(page);
      });
      await time('page: export its recording as Report HTML', () => exportReport(page));
      const countRequests = async (): Promise<number> =>
        (await whitewater.events()).filter(({ event }) => event.type === 'request-submitted').length;
      assert.equal(await page.evaluate(countRequests), WRITES * scale);
    }),
  );
}
