// Reads the JSON report of vitest.
import { readFile } from 'node:fs/promises';
import { relative } from 'node:path';
import { root } from '../root.mjs';

interface TestReport {
  title: string;
  status: string;
  tags: string[];
}

export interface FileReport {
  name: string;
  status: string;
  startTime?: number;
  endTime?: number;
  assertionResults: TestReport[];
}

export interface Counts {
  passed: number;
  failed: number;
  skipped?: number;
}

export type TimedCounts = Counts & { name: string; tookMs: number };

const SLOWEST_SHOWN = 5;

/** @returns no files if vitest has written no report */
export async function readReport(path: string): Promise<readonly FileReport[]> {
  const text = await readFile(path, 'utf8').catch(() => undefined);
  return text === undefined ? [] : (JSON.parse(text) as { testResults: FileReport[] }).testResults;
}

/**
 * A file that cannot be loaded counts as one failure.
 *
 * @param tiers a test with the tag `slow` counts only if they include its tier
 */
export function countTests(files: readonly FileReport[], tiers: readonly string[]): Counts {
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

/** Returns the last line of a run of tests or checks. `.ci/run` adds up these lines. */
export function formatSum(parts: readonly Counts[]): string {
  const sumOf = (key: keyof Counts) => parts.reduce((sum, part) => sum + (part[key] ?? 0), 0);
  const skipped = sumOf('skipped') > 0 ? `, ${sumOf('skipped')} skipped` : '';
  return `${sumOf('passed')} passed, ${sumOf('failed')} failed${skipped}`;
}

const formatSeconds = (ms: number) => `${(ms / 1_000).toFixed(0).padStart(5)} s`;

export function formatTimes(parts: readonly TimedCounts[]): string {
  const rows = parts.map(
    ({ name, tookMs, failed }) => `${formatSeconds(tookMs)}  ${name}${failed > 0 ? ' FAILED' : ''}`,
  );
  return [...rows, `${formatSeconds(parts.reduce((sum, { tookMs }) => sum + tookMs, 0))}  in all`].join('\n');
}

export function printSlowest(files: readonly FileReport[]): void {
  const timed = files.map(({ name, startTime = 0, endTime = 0 }) => ({ name, tookMs: endTime - startTime }));
  console.log('The slowest files:');
  for (const { name, tookMs } of timed.sort((one, other) => other.tookMs - one.tookMs).slice(0, SLOWEST_SHOWN)) {
    console.log(`${formatSeconds(tookMs)}  ${relative(root, name)}`);
  }
}
