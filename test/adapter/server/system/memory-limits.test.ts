import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { computeDataHeapBytes, containerWarning } from '../../../../src/adapter/server/system/memory-limits.ts';
import { byteCount } from '../../../../src/core/base/text.ts';

const GIGABYTE = 2 ** 30;

it('the memory limit of a container reduces the heap for data', () => {
  const mebibytes = [0, 4_096, 1_200].map((limit) => computeDataHeapBytes(1_128 * 2 ** 20, limit * 2 ** 20) / 2 ** 20);
  expect(mebibytes).toEqual([1_000, 1_000, 500]);
});

it('the heap for data leaves 32 MiB of the old generation to the program', () => {
  const options = ['--max-old-space-size=256', '--print', 'v8.getHeapStatistics().heap_size_limit.toString()'];
  const heapBytes = Number(execFileSync(process.execPath, options, { encoding: 'utf8' }));
  expect(computeDataHeapBytes(heapBytes) / 2 ** 20).toBeLessThanOrEqual(224);
});

it('a local cluster warns if its nodes have to share a small container', () => {
  expect([0, 1_024 * GIGABYTE].map((limitBytes) => containerWarning(3, limitBytes))).toEqual([undefined, undefined]);
  expect(containerWarning(3, 3 * 260 * 2 ** 20)).toContain(`a store of ${byteCount(10 * 2 ** 20)}.`);
});
