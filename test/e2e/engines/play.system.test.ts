import { expect, it, vi } from 'vitest';
import { ENTER, moveMouse, typeKeys } from '../../support/browsers/driver.ts';
import { WAIT_MS } from '../../support/eventually.ts';
import { steps } from '../support/tour-steps.ts';
import { describeInEngines } from './engines.ts';

/** The box of a node, unless it is gliding to another place. */
const measureRestingNode = (node: string) => `(async () => {
  const measure = () => JSON.stringify(document.querySelector('.stage [data-node=${node}] .node-hull').getBoundingClientRect());
  const before = measure();
  for (let frame = 0; frame < 5; frame += 1) await new Promise(requestAnimationFrame);
  return before === measure() ? JSON.parse(before) : undefined;
})()`;

describeInEngines((open) => {
  it(
    'the first tour works, Undo and another write follow, and its report opens again',
    { timeout: 600_000 },
    async () => {
      const tab = await open();
      for (const step of Object.values(steps)) await step(tab);
      const report = await tab.saveReport();
      for (const words of ['<!doctype html>', 'invariants held', 'x=5', 'x=7']) expect(report).toContain(words);

      await tab.pressButton(/^Undo revive/i);
      await tab.poll(`document.querySelectorAll('.stage [data-node][data-status=down]').length`).toBe(1);
      await tab.command('y=1');
      await tab.expectKeys({ x: '7', y: '1' }, 4);

      await tab.openFile('tour.timeline.html', report);
      await tab.script('await whitewater.speed(20);');
      await tab.poll(`whitewater.run().then(({ actions }) => JSON.stringify(actions))`).not.toContain('"key":"y"');
      await tab.script('await whitewater.speed(20); await whitewater.play();');
      await tab.expectKeys({ x: '7' });
      await tab.expectNoErrors();
    },
  );

  it('a curve, a carried node and a loop cut, and select no text', async () => {
    const tab = await open();
    await tab.poll('globalThis.whitewater?.status().then(({ leader }) => leader !== undefined)').toBe(true);
    /** The path is relative to the node, in its widths. */
    const draw = async (node: string, path: readonly (readonly [number, number])[], label: string) => {
      const { x, y, width } = await vi.waitFor(
        async () => {
          const box = await tab.evaluate(measureRestingNode(node));
          expect(box).not.toBeNull();
          return box as DOMRect;
        },
        { timeout: WAIT_MS },
      );
      const moves = path.map(([dx, dy]) => ({
        type: 'pointerMove' as const,
        x: Math.round(x + (dx + 0.5) * width),
        y: Math.round(y + (dy + 0.5) * width),
      }));
      await moveMouse(tab.driver, [...moves.slice(0, 1), { type: 'pointerDown', button: 0 }, ...moves.slice(1)]);
      await tab.poll(`document.querySelector('.gesture-label')?.textContent`).toBe(label);
      await moveMouse(tab.driver, [{ type: 'pointerUp', button: 0 }]);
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
    await tab.poll(sides).toBe(2);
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
    await tab.poll(sides).toBe(3);
    expect(await tab.evaluate('String(getSelection())')).toBe('');
    await draw(
      'n3',
      Array.from({ length: 12 }, (_, step) => [0.8 * Math.cos(step / 2), 0.8 * Math.sin(step / 2)]),
      'Cut off n3',
    );
    await tab.poll(sides).toBe(4);
    await tab.expectNoErrors();
  });

  it('a line that is typed outside the box arrives whole, also after a step and the space bar', async () => {
    const tab = await open();
    await tab.poll('globalThis.whitewater?.status().then(({ leader }) => leader !== undefined)').toBe(true);
    await typeKeys(tab.driver, `.env=3${ENTER}`);
    await tab.poll('document.body.innerText').toContain('“.” is a shortcut');
    await typeKeys(tab.driver, `.env=3${ENTER}`);
    await tab.script('document.activeElement.blur();');
    await typeKeys(tab.driver, `$price=3${ENTER}`);
    await tab.script('document.activeElement.blur();');
    await typeKeys(tab.driver, `.. x=5${ENTER}`);
    await tab.script('await whitewater.speed(20);');
    await tab.expectKeys({ '.env': '3', $price: '3', x: '5' });
  });

  it('the palette copies a link', async () => {
    const tab = await open();
    await tab.press('header button', /command|search/i);
    await tab.press('[role=dialog] input', /^/);
    await typeKeys(tab.driver, `copy link to this${ENTER}`);
    await tab.poll('document.body.innerText').toContain('Link copied.');
    await tab.expectNoErrors();
  });
});
