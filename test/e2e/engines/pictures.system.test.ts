import { expect, it } from 'vitest';
import { describeInEngines } from './engines.ts';

/** Counts the dark pixels in the corner of the preview that has only the headline, once the page has painted it. */
const measureHeadline = `(async () => {
  for (let frame = 0; frame < 5; frame += 1) await new Promise(requestAnimationFrame);
  const context = Object.assign(document.createElement('canvas'), { width: 880, height: 572 }).getContext('2d');
  context.fillStyle = 'white';
  context.fillRect(0, 0, 880, 572);
  context.drawImage(document.querySelector('.picture-preview canvas'), 0, 0, 880, 572);
  return context.getImageData(20, 20, 160, 60).data.filter((value, at) => at % 4 === 0 && value < 100).length;
})()`;

describeInEngines((open) => {
  it('the first preview of a picture after a load has its text', async () => {
    const tab = await open();
    await tab.script('await whitewater.pause();');
    await tab.pressButton('Share and export');
    // WebKit loses the text of an SVG image only at times, so the preview must be a canvas.
    await tab.poll(`document.querySelector('.picture-preview canvas') !== null`).toBe(true);
    expect(await tab.evaluate(measureHeadline)).toBeGreaterThan(200);
    await tab.expectNoErrors();
  });
});
