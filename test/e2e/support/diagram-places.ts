import type { Page } from 'playwright-core';

interface Point {
  readonly x: number;
  readonly y: number;
}

/** Places in the window. */
interface DiagramPlaces {
  readonly x: (atUs: number) => number;
  readonly labelY: number;
  readonly laneY: (node: string) => number;
}

/** The middle of the playhead's knob in the window, once the diagram has drawn the present state. */
export async function findKnob(page: Page): Promise<Point> {
  const knob = page.locator('.diagram').getByRole('slider', { name: 'Moment shown' });
  await knob.scrollIntoViewIfNeeded();
  await page.evaluate(async () => {
    for (let frames = 0; frames < 3; frames += 1) await new Promise(requestAnimationFrame);
  });
  const box = await knob.boundingBox();
  if (box === null) throw new Error('The diagram is not on the screen.');
  return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
}

/** Measures the diagram of a paused cluster by its playhead. Returns where a moment, the labels and the lanes of a summary are. */
export async function measureDiagram(page: Page): Promise<DiagramPlaces> {
  const knob = page.locator('.diagram').getByRole('slider', { name: 'Moment shown' });
  await knob.press('0');
  await knob.press('Home');
  const start = await findKnob(page);
  await knob.press('End');
  await knob.blur();
  const end = await findKnob(page);
  const { clock, nodes } = await page.evaluate(() => whitewater.status());
  const line = await page.locator('.diagram-panel .playhead').boundingBox();
  // The last 6 pixels are for the rate of commits.
  const lanePx = ((line?.height ?? 0) - 6) / nodes.length;
  return {
    x: (atUs: number): number => start.x + (atUs / clock.nowUs) * (end.x - start.x),
    labelY: start.y - 13,
    laneY: (node: string): number => (line?.y ?? 0) + (nodes.findIndex(({ id }) => id === node) + 0.5) * lanePx,
  };
}
