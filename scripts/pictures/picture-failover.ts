import type { Page, Locator } from 'playwright-core';
import UPNG from 'upng-js';

interface Point {
  x: number;
  y: number;
}

const size = { width: 1280, height: 768 };
const seed = 3;
const paletteSize = 256;
/** Virtual time between two frames, and how long each frame is shown: an eighth of real time. */
const stepMs = 7.5;
const frameMs = 60;
/** The page leaves its words for this long, in real milliseconds. */
const wordsMs = 250;

const style = `
/* A screenshot takes longer than its frame is shown, so the recorder advances the clock and the CSS animations itself. */
* { animation-play-state: paused !important; }
.clock-state { visibility: hidden; }
/* A palette has too few colours for the gradient. */
.stage-area { background: var(--stage); }
/* It would cover what the pointer is about to click. */
.tooltip { display: none; }
`;

/**
 * Draws the page while a write commits, a person kills the leader, and another node wins the election.
 *
 * @returns an animated PNG
 */
export async function drawFailover(page: Page, siteUrl: string): Promise<Uint8Array> {
  await openCluster(page, siteUrl);
  const { frames, takeFrame, play, movePointer } = createRecorder(page);
  const readLeader = () => page.evaluate(async () => (await whitewater.status()).leader);
  const first = await readLeader();

  await takeFrame(900);
  await page.evaluate(() => void whitewater.set('x', '5'));
  await play(150);
  await takeFrame(1_000);

  const node = page.locator(`.stage [data-node=${first}] .node-hull`);
  const onNode = await middleOf(node);
  const away = { x: onNode.x + 170, y: onNode.y + 60 };
  await movePointer(away, onNode);
  await page.mouse.click(onNode.x, onNode.y);
  const kill = page.getByRole('toolbar').getByRole('button', { name: 'Kill' });
  // The toolbar gets its place after it has opened.
  await kill.hover({ trial: true });
  const onKill = await middleOf(kill);
  await movePointer(onNode, onKill);
  await takeFrame(600);
  // A click on the button would also start the clock.
  await page.evaluate((id) => whitewater.kill(id ?? ''), first);
  await page.keyboard.press('Escape');
  await page.evaluate(() => document.activeElement instanceof SVGElement && document.activeElement.blur());
  await page.mouse.move(0, 0);
  await page.addStyleTag({ content: '.pointer { display: none; }' });
  await page.waitForTimeout(wordsMs);

  while ([first, undefined].includes(await readLeader())) await play(stepMs);
  await play(150);
  await takeFrame(3_500);

  const pixels = frames.map((frame) => frame.pixels);
  const delays = frames.map(({ shownMs }) => shownMs);
  return new Uint8Array(UPNG.encode(pixels, size.width, size.height, paletteSize, delays));
}

/** Opens a paused cluster that has a leader and one key. */
async function openCluster(page: Page, siteUrl: string) {
  await page.setViewportSize(size);
  await page.goto(siteUrl);
  await page.addStyleTag({ content: '.first-step, .first-step-hint { display: none !important; }' });
  await page.evaluate(async (seed) => {
    await whitewater.reset({ nodes: 5, seed });
    await whitewater.pause();
    await whitewater.advanceTo(450);
    // With it the client learns who leads.
    void whitewater.set('x', '1');
    await whitewater.advanceTo(700);
  }, seed);
  await page.locator('.diagram-panel canvas').first().waitFor();
  await page.getByRole('grid', { name: /^Logs/ }).waitFor();
  await page.mouse.move(0, 0);
  await page.screenshot({ animations: 'disabled' });
  await page.addStyleTag({ content: style });
  await showPointer(page);
}

/** Screenshots do not contain the mouse pointer, so the page draws one. */
async function showPointer(page: Page) {
  await page.evaluate(() => {
    const pointer = document.createElement('div');
    pointer.className = 'pointer';
    pointer.innerHTML =
      '<svg width="26" height="32" viewBox="0 0 13 16"><path d="M1 1v12l3-3 2 5 2-1-2-5h4z" fill="#111" stroke="#fff"/></svg>';
    pointer.style.cssText = 'position: fixed; z-index: 9999; pointer-events: none; left: -99px';
    document.body.append(pointer);
    addEventListener('mousemove', ({ clientX, clientY }) => {
      pointer.style.left = `${clientX}px`;
      pointer.style.top = `${clientY}px`;
    });
  });
}

async function middleOf(locator: Locator): Promise<Point> {
  const box = await locator.boundingBox();
  if (box === null) throw new Error(`The page does not show ${String(locator)}.`);
  return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
}

function createRecorder(page: Page) {
  const frames: { pixels: ArrayBuffer; shownMs: number }[] = [];

  const takeFrame = async (shownMs = frameMs) => {
    if (shownMs > frameMs) await page.waitForTimeout(wordsMs);
    await page.evaluate(async (passedMs) => {
      // The page draws a new state in the next animation frame.
      await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
      for (const animation of document.getAnimations()) {
        animation.currentTime = Number(animation.currentTime) + passedMs;
      }
    }, shownMs);
    const [pixels = new ArrayBuffer(0)] = UPNG.toRGBA8(UPNG.decode(await page.screenshot()));
    frames.push({ pixels, shownMs });
  };

  /** Plays for that much virtual time, with a frame after each step. */
  const play = async (virtualMs: number) => {
    for (let playedMs = 0; playedMs < virtualMs; playedMs += stepMs) {
      await page.evaluate(async (ms) => {
        const { clock } = await whitewater.status();
        await whitewater.advanceTo(clock.nowUs / 1_000 + ms);
      }, stepMs);
      await takeFrame();
    }
  };

  /** Moves the pointer, with a frame after each part of the way. */
  const movePointer = async (from: Point, to: Point) => {
    const parts = 8;
    for (let part = 1; part <= parts; part++) {
      // The pointer starts and stops slowly.
      const share = (1 - Math.cos((Math.PI * part) / parts)) / 2;
      await page.mouse.move(from.x + (to.x - from.x) * share, from.y + (to.y - from.y) * share);
      await takeFrame();
    }
  };

  return { frames, takeFrame, play, movePointer };
}
