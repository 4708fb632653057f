import { expect, inject, it } from 'vitest';
import { describeInEngines, withoutTrust } from './engines.ts';
import { followLinkToPlay, goBack, goBackAndForward, leaveForManual } from './navigation.ts';
import type { Tab } from './tab.ts';

const START = 'await whitewater.reset({ nodes: 3, seed: 3 });';
const notices = `[...document.querySelectorAll('.notice')].map(({ innerText }) => innerText).join('\\n')`;
const slot = `sessionStorage.getItem('whitewater/slot')`;

/** Leaves the clock paused, so that an idle tab costs no processor time. */
async function write(tab: Tab, key: string): Promise<void> {
  const outcome = await tab.script(`
    await whitewater.pause();
    const outcome = whitewater.set('${key}', '1');
    await whitewater.advanceTo((await whitewater.status()).clock.nowUs / 1_000 + 1_500);
    return Promise.race([outcome, 'no outcome']);`);
  expect(outcome).toMatchObject({ type: 'committed' });
}

describeInEngines((open) => {
  it.each([
    ['with Web Locks', (url: string) => url],
    ['over plain HTTP', withoutTrust],
  ])('a tab that has come Back shares its cluster with no other, %s', async (_, spell) => {
    const site = spell(inject('siteUrl'));
    const first = await open(site);
    expect(await first.evaluate(`'locks' in navigator`)).toBe(spell !== withoutTrust);
    await first.script(START);
    await write(first, 'a');
    await leaveForManual(first);
    await goBack(first);
    await write(first, 'b');

    const second = await open(site);
    await write(second, 'c');
    // The page lists all databases some seconds after its start, while its request for the first slot still waits.
    await second.evaluate('void indexedDB.databases()');
    await second.script(`await whitewater.restart('n1');`);
    await write(first, 'd');
    for (const tab of [first, second]) {
      await tab.reload();
      await write(tab, 'z');
    }
    await first.expectKeys({ a: '1', b: '1', d: '1', z: '1' }, 3);
    await second.expectKeys({ c: '1', z: '1' });
    const third = await open(site);
    await third.status();
    expect(await third.evaluate(slot)).toBe('slot-3');
  });

  it('a second tab continues the cluster of a page that was left, and keeps it when that page returns', async () => {
    const first = await open();
    await first.script(START);
    await write(first, 'a');
    await leaveForManual(first);
    const second = await open();
    await write(second, 'b');
    const clock = `localStorage.getItem('whitewater/slot-1/nowUs')`;
    await second.reload();
    await second.status();
    const storedClock = await second.evaluate(clock);

    await goBack(first);
    await write(first, 'c');
    await first.expectKeys({ c: '1' });
    expect(await first.evaluate(clock)).toBe(storedClock);
    await second.reload();
    await write(second, 'd');
    await second.expectKeys({ a: '1', b: '1', d: '1' }, 3);
  });

  it('a page that is left while its nodes write returns by its address, by Forward and by Back', async () => {
    const tab = await open();
    await tab.script(`${START} await whitewater.setLoad({ clients: 10, intervalMs: 50, readShare: 0 });`);
    await write(tab, 'mine');
    const byAddress = () => leaveForManual(tab).then(() => followLinkToPlay(tab));
    const byBack = () => leaveForManual(tab).then(() => goBack(tab));
    // Chance decides whether a transaction is open at that moment, so there are several tries.
    for (const leaveAndReturn of [byAddress, byAddress, byAddress, () => goBackAndForward(tab), byBack]) {
      const commitIndex = 'whitewater.status().then(({ nodes }) => Math.min(...nodes.map((node) => node.commitIndex)))';
      await tab.script('await whitewater.speed(1); await whitewater.play();');
      await tab.poll(commitIndex).toBeGreaterThan(Number(await tab.evaluate(commitIndex)) + 20);
      await leaveAndReturn();
      // Without nodes, the page's words say what it waits for.
      await tab.poll(`document.querySelectorAll('.stage [data-node]').length || document.body.innerText`).toBe(3);
    }
    await tab.script('await whitewater.setLoad();');
    await write(tab, 'last');
    expect((await tab.status()).nodes.map(({ store }) => store['mine'])).toEqual(['1', '1', '1']);
    expect(await tab.evaluate(notices)).toBe('');
    await tab.expectNoErrors();
  });

  it('a restore that waits for a database offers a new cluster, and the run stays in Runs', async () => {
    const tab = await open();
    await tab.script(START);
    await write(tab, 'a');
    await leaveForManual(tab);
    const blocker = await open('manual/');
    // An upgrade waits for this connection, and each later request for that upgrade.
    await blocker.evaluate(`indexedDB.databases().then((all) => new Promise((resolve) => {
      const { name } = all.find(({ name }) => name.endsWith('/n2'));
      indexedDB.open(name).onsuccess = ({ target }) => {
        globalThis.kept = target.result;
        indexedDB.open(name, 99).onblocked = () => resolve();
      };
    }))`);
    await followLinkToPlay(tab);
    await tab.poll('document.body.innerText').toContain('The cluster has shown no progress for 15 seconds.');
    await tab.pressButton('Start a new cluster');
    await tab.poll(notices).toContain('Its run is saved under Runs.');
    await write(tab, 'b');
    await tab.expectKeys({ b: '1' });

    await tab.press('[role=tab]', /^Runs/);
    await tab.press('[aria-label="Saved runs"] button', /^Open/);
    await tab.expectKeys({ a: '1' }, 3);
  });

  it('a request to the storage that fails gets a notice with its reason', async () => {
    const tab = await open();
    await tab.script(`${START}
      IDBObjectStore.prototype.put = function (record) { return this.add(record, 'run'); };
      await whitewater.kill('n1');`);
    // The reason is the engine's own. Firefox has one for the request, and one for its transaction.
    await tab
      .poll(notices)
      .toMatch(/^The browser’s storage has failed: .*\b(key|constraint)\b.*\. A reload can lose this run/i);
  });
});
