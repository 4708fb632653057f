// `npm run picture`: draws the animation in the README and the preview of shared links, from screenshots of the built page.
import './node-version.mjs';
import { writeFile } from 'node:fs/promises';
import { chromium } from 'playwright-core';
import { preview } from 'vite';
import { ensureChromium, NO_BROWSER } from './chromium.mjs';
import { ensureInstalled } from './install.mjs';
import { drawFailover } from './picture-failover.mjs';
import { drawPreview } from './picture-preview.mjs';
import { root } from './root.mjs';
import { runInstalled } from './run-program.mjs';

const pictures = { 'public/preview.png': drawPreview, 'docs/failover.png': drawFailover };

await ensureInstalled();
const { ok, output } = await runInstalled('vite/bin/vite.js', ['build'], { capture: true });
if (!ok) throw new Error(output);
const site = await preview({ root, logLevel: 'error', preview: { host: '127.0.0.1', port: 0 } });
// Letters that are fitted to the pixels of one screen look wrong when the picture is scaled.
const args = ['--no-sandbox', '--disable-lcd-text', '--font-render-hinting=none'];
const executablePath = await ensureChromium();
if (executablePath === undefined) throw new Error(NO_BROWSER);
const browser = await chromium.launch({ executablePath, args });
try {
  for (const [file, draw] of Object.entries(pictures)) {
    const page = await browser.newPage();
    const picture = await draw(page, site.resolvedUrls?.local[0] ?? '');
    await page.close();
    await writeFile(root + file, picture);
    console.log(`${file}: ${Math.round(picture.byteLength / 1024)} KiB`);
  }
} finally {
  await browser.close();
  await site.close();
}
