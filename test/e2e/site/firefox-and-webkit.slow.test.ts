import { describe, expect, inject, it, onTestFinished } from 'vitest';
import { Room } from '../../adapter/hosted/room.ts';
import { ENTER, typeKeys } from '../../support/browsers/driver.ts';
import { findFirefox, launchFirefox } from '../../support/browsers/firefox.ts';
import { hasWebKit, launchWebKit } from '../../support/browsers/webkit.ts';
import { expectNoErrors, visit } from '../support/driven-visitor.ts';
import { steps, type Visitor } from '../support/tour-steps.ts';

const LAPTOP = { width: 1366, height: 768 };
const PHONE = { width: 450, height: 760 };

/** WebKitGTK would ask for a folder, so the test takes the file from the link that saves it. */
const catchDownload = `(() => {
  const blobs = new Map();
  const create = URL.createObjectURL;
  URL.createObjectURL = (blob) => {
    const url = create(blob);
    blobs.set(url, blob);
    return url;
  };
  HTMLAnchorElement.prototype.click = function () {
    globalThis.saved = blobs.get(this.href).text();
  };
})()`;

const poll = (visitor: Visitor, expression: string) =>
  expect.poll(() => visitor.evaluate(expression), { interval: 250 });

describe.for([
  { name: 'Firefox', isInstalled: findFirefox() !== undefined, launch: launchFirefox },
  { name: 'WebKit', isInstalled: hasWebKit(), launch: launchWebKit },
])('In $name,', ({ isInstalled, launch }) => {
  async function open(url: string, viewport = LAPTOP) {
    const driver = await launch(viewport);
    onTestFinished(() => driver.close());
    return { driver, visitor: await visit(driver, url) };
  }

  it.skipIf(!isInstalled)('the first tour works, and its report has both writes', async () => {
    const { visitor } = await open(inject('siteUrl'));
    for (const step of Object.values(steps)) await step(visitor);
    await visitor.evaluate(catchDownload);
    await visitor.press('[role=radio]', /HTML/);
    await visitor.press('[role=dialog] button', /^Save/);
    await poll(visitor, 'globalThis.saved').toMatch(/^<!doctype html>/);
    const report = await visitor.evaluate('saved');
    for (const words of ['invariants held', 'x=5', 'x=7']) expect(report).toContain(words);
    await expectNoErrors(visitor);
  });

  it.skipIf(!isInstalled)('the palette copies a link', async () => {
    const { driver, visitor } = await open(inject('siteUrl'));
    await visitor.press('header button', /command|search/i);
    await visitor.press('[role=dialog] input', /^/);
    await typeKeys(driver, `copy link to this${ENTER}`);
    await poll(visitor, 'document.body.innerText').toContain('Link copied.');
    await expectNoErrors(visitor);
  });

  it.skipIf(!isInstalled)(
    'a phone joins without a secure context, stores a write, and is the same node after a reload',
    async () => {
      const room = new Room();
      onTestFinished(() => room.end());
      await room.host();
      // Browsers do not trust this spelling of the loopback address.
      const { visitor } = await open(room.invitation.replace('127.0.0.1', '[::ffff:127.0.0.1]'), PHONE);
      expect(await visitor.evaluate('isSecureContext')).toBe(false);
      await visitor.pressButton('Join as a node');
      await room.runUntilDone('lectern', 'put', 'x', '5');
      const ownNode = `globalThis.whitewater?.status().then(({ nodes, clock }) => nodes.find(({ id }) => id === clock.real?.member))`;
      await poll(visitor, ownNode).toMatchObject({ store: { x: '5' } });
      const { id } = (await visitor.evaluate(ownNode)) as { id: string };
      await poll(visitor, 'Object.keys(localStorage).join()').toContain('whitewater.seats.');
      await visitor.reload();
      await room.runUntilDone('lectern', 'put', 'y', '6');
      await poll(visitor, ownNode).toMatchObject({ id, store: { x: '5', y: '6' } });
      await expectNoErrors(visitor);
    },
  );

  it.skipIf(!isInstalled)('a phone opens the diagram after its host has stopped', async () => {
    const room = new Room();
    onTestFinished(() => room.end());
    await room.host();
    const { visitor } = await open(room.invitation, PHONE);
    await visitor.evaluate('performance.setResourceTimingBufferSize(5000)');
    await visitor.pressButton('Only watch');
    const missingParts = `fetch('lesson-parts.json').then((list) => list.json()).then((paths) =>
      paths.filter((path) => performance.getEntriesByName(new URL(path, location).href).length === 0))`;
    await poll(visitor, missingParts).toEqual([]);
    await room.stop('lectern');
    await visitor.pressButton('More panels');
    await visitor.press('[role=menuitem]', /^Diagram/);
    await poll(visitor, `document.querySelector('.diagram, .load-failure') !== null`).toBe(true);
    expect(await visitor.evaluate('document.body.innerText')).not.toContain('could not be loaded');
  });
});
