// Fails if code or CSS for browsers uses a feature that a supported browser lacks, according to MDN's data.
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isOptional } from './optional.ts';
import { findSourceGaps } from './sources.ts';
import { findStyleGaps, lowerStyle } from './styles.ts';
import { findLacking } from './support.ts';
import { root } from '../root.mjs';

/** The last three also write reports that only the command saves. */
const files = [
  'src/ui',
  'workers',
  'src/core/check',
  'src/inspect',
  'src/core/regions',
  'src/core/run',
  'src/core/run-input',
  'src/core/timeline',
].flatMap((folder) =>
  readdirSync(root + folder, { recursive: true, encoding: 'utf8' }).map((name) => join(root, folder, name)),
);
const nodeOnly = join(root, 'src/inspect/etcd');

const gaps: { path: string; line?: number; id: string }[] = findSourceGaps(
  files.filter((path) => /\.tsx?$/.test(path) && !path.startsWith(nodeOnly)),
);
for (const path of files.filter((name) => name.endsWith('.css'))) {
  gaps.push(...findStyleGaps(lowerStyle(path, readFileSync(path, 'utf8'))).map((id) => ({ path, id })));
}

const problems = gaps.flatMap(({ path, line, id }) => {
  const file = relative(root, path).replaceAll('\\', '/');
  if (isOptional(id, file)) return [];
  return `${file}${line === undefined ? '' : `:${line}`}: ${id} is missing in ${findLacking(id).join(', ')}.`;
});
if (problems.length > 0) {
  console.log(`${problems.join('\n')}\nIf the page works without a feature, list it in scripts/browsers/optional.ts.`);
  process.exitCode = 1;
}
