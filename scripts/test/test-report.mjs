// Reads the JSON report of vitest.
import { readFile } from 'node:fs/promises';
import { relative } from 'node:path';
import { root } from '../root.mjs';

/**
 * @typedef {{ title: string, status: string, tags: string[] }} TestReport
 * @typedef {{ name: string, status: string, startTime?: number, endTime?: number, assertionResults: TestReport[] }} FileReport
 * @typedef {{ passed: number, failed: number, skipped?: number }} Counts
 * @typedef {Counts & { name: string, tookMs: number }} TimedCounts
 */

const SLOWEST_SHOWN = 5;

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

/** @param {number} ms */
const formatSeconds = (ms) => `${(ms / 1_000).toFixed(0).padStart(5)} s`;

/** @param {readonly TimedCounts[]} parts */
export function formatTimes(parts) {
  const rows = parts.map(
    ({ name, tookMs, failed }) => `${formatSeconds(tookMs)}  ${name}${failed > 0 ? ' FAILED' : ''}`,
  );
  return [...rows, `${formatSeconds(parts.reduce((sum, { tookMs }) => sum + tookMs, 0))}  in all`].join('\n');
}

/** @param {readonly FileReport[]} files */
export function printSlowest(files) {
  const timed = files.map(({ name, startTime = 0, endTime = 0 }) => ({ name, tookMs: endTime - startTime }));
  console.log('The slowest files:');
  for (const { name, tookMs } of timed.sort((one, other) => other.tookMs - one.tookMs).slice(0, SLOWEST_SHOWN)) {
    console.log(`${formatSeconds(tookMs)}  ${relative(root, name)}`);
  }
}
