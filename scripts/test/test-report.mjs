// Reads the JSON report of vitest.
import { readFile } from 'node:fs/promises';
import { relative } from 'node:path';
import { root } from '../root.mjs';

/**
 * @typedef {{ title: string, status: string, tags: string[], duration?: number }} TestReport
 * @typedef {{ name: string, status: string, assertionResults: TestReport[] }} FileReport
 * @typedef {{ passed: number, failed: number, skipped?: number }} Counts
 */

const SLOWEST_SHOWN = 10;

/**
 * @param {string} path
 * @returns {Promise<readonly FileReport[]>} no files if vitest has written no report
 */
export async function readReport(path) {
  const text = await readFile(path, 'utf8').catch(() => undefined);
  return text === undefined ? [] : /** @type {{ testResults: FileReport[] }} */ (JSON.parse(text)).testResults;
}

/**
 * A file that cannot be loaded counts as one failure.
 *
 * @param {readonly FileReport[]} files
 * @param {readonly string[]} tiers a test with the tag `slow` counts only if they include its tier
 * @returns {Counts}
 */
export function countTests(files, tiers) {
  const counts = { passed: 0, failed: 0, skipped: 0 };
  for (const file of files) {
    let failedHere = 0;
    for (const { status, tags } of file.assertionResults) {
      if (status === 'passed') counts.passed += 1;
      else if (status === 'failed') failedHere += 1;
      else if (tiers.includes('slow') || !tags.includes('slow')) counts.skipped += 1;
    }
    counts.failed += file.status === 'failed' ? Math.max(1, failedHere) : failedHere;
  }
  return counts;
}

/**
 * Returns the last line of a run of tests or checks. `.ci/run` adds up these lines.
 *
 * @param {readonly Counts[]} parts
 */
export function formatSum(parts) {
  const sumOf = (/** @type {keyof Counts} */ key) => parts.reduce((sum, part) => sum + (part[key] ?? 0), 0);
  const skipped = sumOf('skipped') > 0 ? `, ${sumOf('skipped')} skipped` : '';
  return `${sumOf('passed')} passed, ${sumOf('failed')} failed${skipped}`;
}

/** @param {readonly FileReport[]} files */
export function printSlowest(files) {
  const tests = files.flatMap(({ name, assertionResults }) =>
    assertionResults.map(({ title, duration = 0 }) => ({ file: relative(root, name), title, duration })),
  );
  console.log('The slowest tests:');
  for (const { file, title, duration } of tests
    .sort((one, other) => other.duration - one.duration)
    .slice(0, SLOWEST_SHOWN)) {
    console.log(`${(duration / 1000).toFixed(0).padStart(5)} s  ${file}: ${title}`);
  }
}
