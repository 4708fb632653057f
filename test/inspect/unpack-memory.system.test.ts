import { execFileSync } from 'node:child_process';
import { gzipSync } from 'node:zlib';
import { packTar } from 'modern-tar';
import { expect, it } from 'vitest';

const CONTENT_BYTES = 128 * 1024 * 1024;
const urlOf = (path: string): string => JSON.stringify(new URL(`../../src/inspect/${path}`, import.meta.url).href);

/** Unpacks its input, and prints by how much that raises the peak of its memory. */
const program = `import { buffer } from 'node:stream/consumers';
  import { memoryFile } from ${urlOf('model/evidence.ts')};
  import { unpack } from ${urlOf('read/unpack.ts')};
  const packed = new Uint8Array(await buffer(process.stdin));
  const before = process.memoryUsage.rss();
  const files = await unpack(memoryFile('logs.tar.gz', packed), () => undefined);
  const sizes = files.map((file) => file.sizeBytes);
  console.log(JSON.stringify({ sizes, grownBytes: process.resourceUsage().maxRSS * 1024 - before }));`;

/** On Linux, the peak of a new process starts at the size of its parent. So a small process starts the program. */
const starter = `require('node:child_process').execFileSync(
  process.execPath, ['--input-type=module', '-e', ${JSON.stringify(program)}], { stdio: 'inherit' });`;

it.each([
  ['whole', undefined, CONTENT_BYTES],
  ['cut off', 512 + CONTENT_BYTES - 1_000, CONTENT_BYTES - 1_000],
])('a tar in gzip that is %s is in memory only once', async (_name, end, sizeBytes) => {
  const body = Buffer.alloc(CONTENT_BYTES, 'a line of a log\n');
  const tar = await packTar([{ header: { name: 'n1.log', size: body.length }, body }]);
  const input = gzipSync(tar.subarray(0, end), { level: 1 });
  const output = execFileSync(process.execPath, ['-e', starter], { input, encoding: 'utf8' });
  const { sizes, grownBytes } = JSON.parse(output) as { readonly sizes: unknown; readonly grownBytes: number };
  expect(sizes).toEqual([sizeBytes]);
  expect(grownBytes / CONTENT_BYTES).toBeLessThan(2);
});
