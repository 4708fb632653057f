// `npm run picture`: draws all pictures from the built page, and writes the output of their commands into the guides.
// `npm run picture -- lab outputs` makes only the named ones.
import { writeFile } from 'node:fs/promises';
import { parse } from 'node:path';
import { chromium } from 'playwright-core';
import { preview } from 'vite';
import { buildSite } from '../build/build-site.ts';
import { checkSite } from '../build/check-site.mjs';
import { ensureChromium, NO_BROWSER } from '../programs/chromium.ts';
import { ensureInstalled } from '../install/install.ts';
import { drawFailover } from './picture-failover.ts';
import { guidePictures } from './picture-guides.ts';
import { drawPreview } from './picture-preview.ts';
import { root } from '../root.mjs';
import { runInstalled } from '../programs/run-program.ts';

const pictures = { 'public/preview.png': drawPreview, 'docs/failover.png': drawFailover, ...guidePictures };
const names = [...Object.keys(pictures).map((file) => parse(file).name), 'outputs'];
const chosen = process.argv.length > 2 ? process.argv.slice(2) : names;
const unknown = chosen.find((name) => !names.includes(name));
if (unknown !== undefined) {
  console.error(`There is no picture "${unknown}". Choose from: ${names.join(', ')}.`);
  process.exit(2);
}

await ensureInstalled();
if ((await checkSite()) !== 'fresh') {
  const failure = await buildSite();
  if (failure !== undefined) {
    console.error(failure.message);
    process.exit(1);
  }
}
const site = await preview({ root, logLevel: 'error', preview: { host: '127.0.0.1', port: 0 } });
// Letters that are fitted to the pixels of one screen look wrong when the picture is scaled.
const args = ['--no-sandbox', '--disable-lcd-text', '--font-render-hinting=none'];
const executablePath = await ensureChromium();
if (executablePath === undefined) throw new Error(NO_BROWSER);
const browser = await chromium.launch({ executablePath, args });
try {
  for (const [file, draw] of Object.entries(pictures)) {
    if (!chosen.includes(parse(file).name)) continue;
    const page = await browser.newPage({ deviceScaleFactor: file in guidePictures ? 1.25 : 1 });
    page.setDefaultTimeout(180_000);
    const picture = await draw(page, site.resolvedUrls?.local[0] ?? '');
    await page.close();
    await writeFile(root + file, picture);
    console.log(`${file}: ${Math.round(picture.byteLength / 1024)} KiB`);
  }
} finally {
  await browser.close();
  await site.close();
}
if (chosen.includes('outputs')) {
  const { ok } = await runInstalled('vitest/vitest.mjs', ['run', 'test/guides', '--update']);
  if (!ok) process.exitCode = 1;
}
