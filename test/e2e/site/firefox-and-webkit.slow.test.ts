import { describe, expect, inject, it, onTestFinished, vi } from 'vitest';
import { Room } from '../../adapter/hosted/room.ts';
import { ENTER, typeKeys } from '../../support/browsers/driver.ts';
import { findFirefox, launchFirefox } from '../../support/browsers/firefox.ts';
import { hasWebKit, launchWebKit } from '../../support/browsers/webkit.ts';
import { WAIT_MS } from '../../support/eventually.ts';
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

/** The box of a node, unless it is gliding to another place. */
const measureRestingNode = (node: string) => `(async () => {
  const measure = () => JSON.stringify(document.querySelector('.stage [data-node=${node}] .node-hull').getBoundingClientRect());
  const before = measure();
  for (let frame = 0; frame < 5; frame += 1) await new Promise(requestAnimationFrame);
  return before === measure() ? JSON.parse(before) : undefined;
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

  it.skipIf(!isInstalled)('a curve, a carried node and a loop cut, and select no text', async () => {
    const { driver, visitor } = await open(inject('siteUrl'));
    await poll(visitor, 'globalThis.whitewater?.status().then(({ leader }) => leader !== undefined)').toBe(true);
    const mouse = (actions: readonly object[]) =>
      driver.perform({ type: 'pointer', id: 'mouse', parameters: { pointerType: 'mouse' }, actions });
    /** The path is relative to the node, in its widths. */
    const draw = async (node: string, path: readonly (readonly [number, number])[], label: string) => {
      const { x, y, width } = await vi.waitFor(
        async () => {
          const box = await visitor.evaluate(measureRestingNode(node));
          expect(box).not.toBeNull();
          return box as DOMRect;
        },
        { timeout: WAIT_MS },
      );
      const [first = {}, ...rest] = path.map(([dx, dy]) => ({
        type: 'pointerMove',
        x: Math.round(x + (dx + 0.5) * width),
        y: Math.round(y + (dy + 0.5) * width),
      }));
      await mouse([first, { type: 'pointerDown', button: 0 }, ...rest]);
      await poll(visitor, `document.querySelector('.gesture-label')?.textContent`).toBe(label);
      await mouse([{ type: 'pointerUp', button: 0 }]);
    };
    const sides = `document.querySelectorAll('.stage .island').length`;
    await draw(
      'n1',
      [
        [-1.4, -0.2],
        [-0.7, 0.5],
        [0, 1],
        [0.7, 0.5],
        [1.4, -0.2],
      ],
      'Cut off n1',
    );
    await poll(visitor, sides).toBe(2);
    await draw(
      'n2',
      [
        [0, 0],
        [2, 0],
        [4, 0],
        [6, 1],
      ],
      'Isolate n2',
    );
    await poll(visitor, sides).toBe(3);
    expect(await visitor.evaluate('String(getSelection())')).toBe('');
    await draw(
      'n3',
      Array.from({ length: 12 }, (_, step) => [0.8 * Math.cos(step / 2), 0.8 * Math.sin(step / 2)]),
      'Cut off n3',
    );
    await poll(visitor, sides).toBe(4);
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
