import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { countTests, formatSum } from '../../scripts/test/test-report.ts';
import { findTestRun, listTestFiles, partOf, tierOf } from '../../scripts/test/test-tiers.ts';

const files = listTestFiles();

it.each([
  ['test/core/raft/commit.test.ts', 'quick'],
  ['test/adapter/server/system/locks.test.ts', 'quick'],
  ['test/ui/header.system.test.tsx', 'system'],
  ['test/e2e/play/map.slow.test.ts', 'slow'],
])('%s is in the tier %s', (path, tier) => {
  expect(tierOf(path)).toBe(tier);
});

it('no test file has a misspelt tier, which would make it a quick one', () => {
  expect(files.filter((path) => !/(?:^|\/)[a-z\d-]+(?:\.system|\.slow)?\.test\.tsx?$/.test(path))).toEqual([]);
});

it('every folder of src, and of its parts core, adapter and play, has quick tests', () => {
  const folders = ['', 'core/', 'adapter/', 'play/'].flatMap((parent) =>
    readdirSync(new URL(`../../src/${parent}`, import.meta.url), { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => parent + name),
  );
  const quick = files.filter((path) => tierOf(path) === 'quick');
  expect(folders.filter((folder) => !quick.some((path) => path.startsWith(`test/${folder}/`)))).toEqual([]);
});

it('the quick and the system run share no tier and no seed, and the full run has all tiers', () => {
  const [quick, system] = [findTestRun('quick'), findTestRun('system')];
  expect([...quick.tiers, ...system.tiers, 'slow']).toEqual(findTestRun('all').tiers);
  expect(system.fuzzSeeds.from).toBe(quick.fuzzSeeds.from + quick.fuzzSeeds.count);
});

it.each(['quick', 'system', 'all'])('each file of the run %s is in one of its parts', (name) => {
  const { tiers, parts } = findTestRun(name);
  const needed = new Set<string>(files.filter((path) => tiers.includes(tierOf(path))).map(partOf));
  expect(needed).toEqual(new Set(parts.filter((part) => part !== 'fuzz' && part !== 'checks')));
});

it('the sum counts a file that cannot be loaded as a failure, and a slow test of another tier not at all', () => {
  const test = (status: string, ...tags: string[]) => ({ title: status, status, tags });
  const report = [
    { name: 'a', status: 'passed', assertionResults: [test('passed'), test('skipped'), test('skipped', 'slow')] },
    { name: 'b', status: 'failed', assertionResults: [] },
    { name: 'c', status: 'failed', assertionResults: [test('failed'), test('failed')] },
  ];
  expect(formatSum([countTests(report, ['quick']), { passed: 1, failed: 0 }])).toBe('2 passed, 3 failed, 1 skipped');
  expect(countTests(report, ['quick', 'system', 'slow']).skipped).toBe(2);
  expect(formatSum([{ passed: 1, failed: 0 }])).toBe('1 passed, 0 failed');
});
