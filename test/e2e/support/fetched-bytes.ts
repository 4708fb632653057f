import type { Page } from 'playwright-core';

/**
 * Opens the page of a real cluster, and waits until it has preloaded its parts. The result counts the bytes of all HTTP responses so
 * far, as they were on the wire and with their headers. A file from the cache counts nothing.
 */
export async function openAndCountBytes(page: Page, address: string): Promise<() => number> {
  const session = await page.context().newCDPSession(page);
  let bytes = 0;
  session.on('Network.loadingFinished', ({ encodedDataLength }) => {
    bytes += encodedDataLength;
  });
  await session.send('Network.enable');
  await page.addInitScript('performance.setResourceTimingBufferSize(5_000)');
  const [list] = await Promise.all([page.waitForResponse(/parts\.json$/), page.goto(address)]);
  // The browser's tools do not get a body that the page reads as a blob.
  const paths = (await (await page.request.get(list.url())).json()) as readonly string[];
  const parts = paths.map((path) => new URL(path, address).href);
  await page.waitForFunction((names) => names.every((name) => performance.getEntriesByName(name).length > 0), parts, {
    polling: 200,
  });
  return () => bytes;
}
