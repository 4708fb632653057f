import { readFile } from 'node:fs/promises';
import { afterEach, describe, expect, inject, it } from 'vitest';
import { decodeLink, encodeLink } from '../../src/cluster/run/run-link.ts';
import { defaultRunConfig } from '../../src/timeline/run.ts';
import { secondsOf } from '../../src/timeline/words.ts';
import { type OpenedPage, openPage } from './browser.ts';
import { getRun, openPlayground, playUntil, stopClock, waitForStatus, writeKey } from './playground.ts';

const wide = { width: 1440, height: 900 };

const pages: OpenedPage[] = [];
afterEach(() => {
  for (const { consoleErrors, pageErrors } of pages.splice(0)) expect([...consoleErrors, ...pageErrors]).toEqual([]);
});

async function open<Page extends OpenedPage>(opening: Promise<Page>): Promise<Page> {
  const opened = await opening;
  pages.push(opened);
  return opened;
}

describe('A copied link', () => {
  it('opens at the moment shown with the same panel, beside the cluster of the visitor', async () => {
    const { page, context } = await open(openPlayground({ viewport: wide }));
    await context.grantPermissions(['clipboard-read', 'clipboard-write']);
    await stopClock(page);
    await playUntil(page, ({ leader }) => leader !== undefined, 'there is a leader');
    await writeKey(page, 'x', '5');
    for (let step = 0; step < 12; step += 1) await page.getByRole('button', { name: 'Step back one event' }).click();
    await page.getByRole('tab', { name: 'Invariants' }).click();
    await page.getByRole('button', { name: 'File', exact: true }).click();
    await page.getByRole('menuitem', { name: /^Copy link/ }).click();
    await page.getByText(/^Link copied/).waitFor();
    const link = await page.evaluate(() => navigator.clipboard.readText());
    const moment = await page.locator('.clock-time').textContent();
    const ring = await page.locator('.stage-drawing').textContent();

    const visitor = await open(openPlayground({ viewport: wide }));
    await visitor.page.evaluate(() => whitewater.reset({ seed: 4_711 }));
    await stopClock(visitor.page);
    await playUntil(visitor.page, ({ leader }) => leader !== undefined, 'there is a leader');
    await writeKey(visitor.page, 'mine', 'kept');
    await visitor.page.close();

    const { page: shared } = await open(openPage({ context: visitor.context, path: link }));
    await shared.getByText('past state', { exact: true }).waitFor();
    await expect.poll(() => shared.locator('.clock-time').textContent()).toBe(moment);
    expect(await shared.locator('.stage-drawing').textContent()).toBe(ring);
    expect(await shared.getByRole('tab', { name: 'Invariants' }).getAttribute('aria-selected')).toBe('true');
    expect((await getRun(shared)).actions).toEqual((await getRun(page)).actions);

    // A reload keeps the run that was opened.
    await shared.reload();
    await shared.getByText('Another run').waitFor();
    await shared.getByRole('button', { name: 'Play', exact: true }).click();
    await waitForStatus(shared, 'x is restored', ({ nodes }) => nodes.some(({ store }) => store['x'] === '5'));

    // The visitor's changes to it are saved too.
    await shared.evaluate(() => whitewater.kill('n1'));
    await shared.getByRole('button', { name: 'Back to my cluster' }).click();
    await shared.getByText(/are saved under Runs/).waitFor();
    await waitForStatus(shared, 'the own cluster is restored', ({ seed, nodes }) =>
      nodes.some(({ store }) => seed === 4_711 && store['mine'] === 'kept'),
    );
    await expect.poll(() => shared.getByText(/is a power failure/).count()).toBeGreaterThan(0);
  });

  it('loses no change of its visitor when another link replaces it', async () => {
    const run = { format: 'whitewater-run', version: 2, seed: 7, config: defaultRunConfig, actions: [] } as const;
    const link = `#${await encodeLink({ ...run, untilUs: 500_000 }, { moment: { atUs: 500_000 } })}`;
    const { page } = await open(openPlayground({ path: link, viewport: wide }));
    await waitForStatus(page, 'the run is at its end', ({ clock }) => clock.nowUs >= 500_000);
    await page.evaluate(() => whitewater.kill('n2'));
    await page.evaluate((hash) => {
      location.hash = hash;
    }, link);
    await waitForStatus(page, 'the second link is open', ({ nodes }) => nodes.every(({ status }) => status === 'up'));
    await page.getByRole('tab', { name: 'Runs' }).click();
    const changed = page
      .getByRole('region', { name: 'Saved runs' })
      .getByRole('listitem')
      .filter({ hasText: ' 1 action ' });
    await changed.getByRole('button', { name: 'Open' }).waitFor();
  });

  it('that is damaged changes nothing, and the page says so in one sentence', async () => {
    const { page } = await open(openPlayground({ path: '#run=eJwrSS0uAQAEXQHB.2' }));
    await page.getByText('The link has no readable run: it was cut off or changed.').waitFor();
    expect(await page.getByRole('button', { name: 'Back to my cluster' }).count()).toBe(0);
    expect(new URL(page.url()).hash).toBe('');
  });
});

describe('An embedded playground', () => {
  it('runs beside others as the docs describe, stores nothing, and opens the same moment in the playground', async () => {
    const docs = await readFile(new URL('../../docs/sharing.md', import.meta.url), 'utf8');
    const [example = ''] = /<iframe.*<\/iframe>/.exec(docs) ?? [];
    const frame = example.replace('http://localhost:5173/', inject('siteUrl'));
    const { page, context } = await open(openPage({ path: 'about:blank' }));
    const blog = `${inject('siteUrl')}blog.html`;
    await page.route(blog, (route) =>
      route.fulfill({ contentType: 'text/html', body: `<body>${frame}${frame}</body>` }),
    );
    await page.goto(blog);
    const [first, second] = [0, 1].map((place) => page.locator('iframe').nth(place).contentFrame());
    if (first === undefined || second === undefined) throw new Error('There are no frames.');
    for (const one of [first, second]) {
      await one.getByText(/^Leader n\d/).waitFor();
      await one.getByRole('grid', { name: /^Logs/ }).waitFor();
    }
    await first.getByRole('button', { name: 'Pause' }).click();
    await second.getByRole('button', { name: 'Pause' }).waitFor();
    expect(await page.evaluate(async () => [await indexedDB.databases(), localStorage.length])).toEqual([[], 0]);

    const link = first.getByRole('link', { name: 'Open in Whitewater' });
    const linkedMoment = async (): Promise<string | undefined> => {
      const { hash } = new URL((await link.getAttribute('href')) ?? '', inject('siteUrl'));
      const linked = await decodeLink(hash);
      return linked !== undefined && 'moment' in linked ? secondsOf(linked.moment?.atUs ?? 0) : undefined;
    };
    // The clock plays its last frame to the end, and the link is made again after that.
    await first.getByRole('button', { name: 'Play', exact: true }).waitFor();
    const shownMoment = () => first.locator('.clock-time').textContent();
    await expect.poll(async () => (await linkedMoment()) === (await shownMoment())).toBe(true);
    const moment = await shownMoment();
    const opening = context.waitForEvent('page');
    await link.click();
    const playground = await opening;
    await playground.getByRole('button', { name: 'Back to my cluster' }).waitFor();
    await expect.poll(() => playground.locator('.clock-time').textContent()).toBe(moment);
  });
});
