// bin/whitewater.mjs without its checks of the build, which read the times of a thousand files at each start.
import { readFileSync } from 'node:fs';

const manifest = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
const { version } = /** @type {{ version: string }} */ (JSON.parse(manifest));
const { main } = /** @type {{ main: (version: string) => Promise<void> }} */ (
  await import(new URL('../../dist-node/whitewater.mjs', import.meta.url).href)
);
await main(version);
