import type { Page } from 'playwright-core';
import { PICTURE } from '../build/link-preview.ts';

const style = `
.embed { grid-template: minmax(0, 1fr) / 420px minmax(0, 1fr); }
.embed-foot, .embed .caption .button, .wave { display: none; }
.embed-parts { grid-area: 1 / 2; padding: 16px 12px 8px; background: var(--stage); }
.embed .stage-area { background: none; }
.title { grid-area: 1 / 1; display: grid; align-content: center; gap: 20px; padding: 0 32px 24px 52px; }
.title svg { width: 72px; height: 72px; color: var(--accent); }
.title strong { font-size: 58px; line-height: 1; letter-spacing: -0.035em; }
.title p { color: var(--ink-soft); font-size: 30px; line-height: 1.25; letter-spacing: -0.015em; }
`;

/**
 * Draws the picture that chat tools show for a link: the name, one sentence, and the stage in a partition.
 *
 * @returns a PNG
 */
export async function drawPreview(page: Page, siteUrl: string): Promise<Uint8Array> {
  await page.setViewportSize({ width: PICTURE.width, height: PICTURE.height });
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.goto(`${siteUrl}?embed=ring`);
  await page.locator('.stage').waitFor();
  await page.addStyleTag({ content: style });
  await page.evaluate(async () => {
    const title = document.createElement('div');
    title.className = 'title';
    title.innerHTML = `${document.querySelector('.embed-link svg')?.outerHTML}<strong>Whitewater</strong><p>A live Raft cluster in your browser.<br>Try to break it.</p>`;
    document.querySelector('.embed')?.prepend(title);

    await whitewater.reset({ nodes: 5, seed: 77 });
    await whitewater.pause();
    await whitewater.advanceTo(700);
    const { leader = '', nodes } = await whitewater.status();
    const [follower = '', ...majority] = nodes.map(({ id }) => id).filter((id) => id !== leader);
    await whitewater.split([[leader, follower], majority]);
    await whitewater.advanceTo(1_500);
  });
  await page.getByRole('heading', { name: /^Two leaders/ }).waitFor();
  await page.locator('.caption', { hasText: /still/ }).waitFor();
  return page.screenshot({ animations: 'disabled' });
}
