import { copyFile, mkdtemp, readFile, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { benchSuffix, bundleBench, runBench, type Figure } from './bench-run.ts';
import { installPackages } from '../install/install.ts';
import { root } from '../root.mjs';
import { type ProgramResult, runProgram } from '../programs/run-program.ts';

/** How often each side runs a benchmark. Each turn of `start` installs and builds everything. */
const countTurns = (name: string) => (name === 'start' ? 3 : 5);

/**
 * Benchmarks that drive only the built site. Both sides run the present file, so that an older commit has figures for new cases.
 * Other benchmarks import source files, so each side runs its own.
 */
const siteBenchmarks = ['build', 'export', 'page', 'start'];

/** Benchmarks whose present file also runs with the sources of the commit, so that both sides have the same cases. */
const portableBenchmarks = ['exam', 'sim'];

interface Comparison {
  case: string;
  unit: string;
  before: number;
  after: number;
  ratio: number;
}

type Git = (args: readonly string[]) => Promise<ProgramResult>;

const runGit: Git = (args) => runProgram('git', args, { capture: true });

/** An expected failure. Its message is shown without a stack trace. */
export class BenchError extends Error {}

/**
 * Finds the commit and checks that it has the benchmarks that it runs itself.
 *
 * @param commit a branch, a tag or a hash
 * @returns the full hash
 */
export async function findCommit(commit: string, names: readonly string[], git: Git = runGit): Promise<string> {
  const repository = await git(['rev-parse', '--git-dir']);
  if (!repository.ok) throw new BenchError(`--against needs git and a git clone. ${repository.output.trim()}`);
  const found = await git(['rev-parse', '--verify', '--quiet', `${commit}^{commit}`]);
  if (!found.ok) throw new BenchError(`This clone has no commit ${commit}: see git log, or run git fetch.`);
  const hash = found.output.trim();
  const { output } = await git(['ls-tree', '--name-only', hash, 'bench/']);
  const present = output
    .split('\n')
    .filter((path) => path.endsWith(benchSuffix))
    .map((path) => path.slice('bench/'.length, -benchSuffix.length));
  const missing = names.filter((name) => !siteBenchmarks.includes(name) && !present.includes(name));
  if (missing.length > 0) {
    throw new BenchError(`Commit ${commit} has no benchmark ${missing.join(', ')}; it has: ${present.join(', ')}.`);
  }
  return hash;
}

/** Runs each benchmark alternately on the commit and on the current files, and passes the medians of each case to `onCompared`. */
export async function benchAgainst(
  hash: string,
  names: readonly string[],
  onCompared: (name: string, comparisons: readonly Comparison[]) => void,
): Promise<void> {
  const checkout = `${await mkdtemp(join(tmpdir(), 'whitewater-bench-'))}/`;
  try {
    const added = await runGit(['worktree', 'add', '--detach', checkout, hash]);
    if (!added.ok) throw new BenchError(`git could not check out ${hash}: ${added.output.trim()}`);
    await providePackages(checkout);
    for (const name of names) onCompared(name, await compareBench(name, checkout));
  } finally {
    await rm(checkout, { recursive: true, force: true, maxRetries: 3 });
    await runGit(['worktree', 'prune']);
  }
}

/** Provides the packages of the checkout. Uses the installed ones if both have the same lock file. */
async function providePackages(checkout: string) {
  const [wanted, installed] = await Promise.all(
    [checkout, root].map((folder) => readFile(`${folder}package-lock.json`, 'utf8').catch(() => undefined)),
  );
  if (wanted === installed) await symlink(`${root}node_modules`, `${checkout}node_modules`, 'junction');
  else if (!(await installPackages(checkout)).ok) {
    throw new BenchError('The packages of the commit could not be installed.');
  }
}

/** Bundles a benchmark with the sources of the commit. Uses the commit's own file if the present one does not fit them. */
async function bundleForCommit(name: string, checkout: string) {
  if (!portableBenchmarks.includes(name)) return bundleBench(name, checkout);
  const path = `bench/${name}${benchSuffix}`;
  await copyFile(root + path, checkout + path);
  try {
    return await bundleBench(name, checkout);
  } catch {
    console.error(`The present ${path} does not fit the sources of the commit, which runs its own version.`);
    await runGit(['-C', checkout, 'checkout', '--', path]);
    return bundleBench(name, checkout);
  }
}

/** Runs one benchmark alternately on both sides. */
async function compareBench(name: string, checkout: string): Promise<readonly Comparison[]> {
  const module = await bundleBench(name, root);
  const sides = [
    {
      title: 'the commit',
      folder: checkout,
      module: siteBenchmarks.includes(name) ? module : await bundleForCommit(name, checkout),
      figures: [] as Figure[],
    },
    {
      title: 'the current files',
      folder: root,
      module,
      figures: [] as Figure[],
    },
  ];
  const turns = countTurns(name);
  for (let turn = 1; turn <= turns; turn++) {
    for (const { title, folder, module, figures } of sides) {
      console.error(`${name}, turn ${turn} of ${turns}: ${title}`);
      const ok = await runBench(name, module, (figure) => figures.push(figure), folder);
      if (!ok) throw new BenchError(`The benchmark ${name} failed (${title}). See the output above.`);
    }
  }
  const [before, after] = sides;
  return compareFigures(before?.figures ?? [], after?.figures ?? []);
}

/**
 * Compares the medians of each case. The median is NaN if a side never reported the case.
 *
 * @param before the figures of all turns of the commit
 */
export function compareFigures(before: readonly Figure[], after: readonly Figure[]): readonly Comparison[] {
  const nameOf = ({ case: row, column }: Figure) => (column === undefined ? row : `${row}: ${column}`);
  const keyOf = (figure: Figure) => `${nameOf(figure)}\n${figure.unit}`;
  const cases = new Map([...before, ...after].map((figure) => [keyOf(figure), figure]));
  return [...cases].map(([key, figure]) => {
    const medianOf = (side: readonly Figure[]) =>
      median(side.filter((one) => keyOf(one) === key).map(({ value }) => value));
    const medians = { before: medianOf(before), after: medianOf(after) };
    return { case: nameOf(figure), unit: figure.unit, ...medians, ratio: medians.after / medians.before };
  });
}

function median(values: readonly number[]) {
  const sorted = values.toSorted((one, other) => one - other);
  const [lower = Number.NaN, upper = Number.NaN] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]];
  return (lower + upper) / 2;
}
