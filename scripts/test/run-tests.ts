// The steps that test.ts and soak.ts share.
import { mkdir, rm } from 'node:fs/promises';
import { buildSite } from '../build/build-site.ts';
import { checkSite } from '../build/check-site.mjs';
import { ensureInstalled } from '../install/install.ts';
import { runWithSetUpLock } from '../install/set-up-lock.ts';
import { ensureChromium, NO_BROWSER } from '../programs/chromium.ts';
import { ensureEtcd } from '../programs/etcd.ts';
import { ensureFaketime } from '../programs/faketime.ts';
import { runInstalled, runProgram } from '../programs/run-program.ts';
import { root } from '../root.mjs';
import { makeTestHome } from './test-home.ts';
import { countTests, readReport, type Counts, type FileReport } from './test-report.ts';

/** One broken selector must not make each test of a part wait until its time limit. */
const MAX_FAILURES = 20;

const once = (ok: boolean) => (ok ? { passed: 1, failed: 0 } : { passed: 0, failed: 1 });

/**
 * Provides the packages and programs that these tiers need. Exits if a required browser is missing.
 *
 * @returns the path of the browser
 */
export async function prepareTests(tiers: readonly string[], isBrowserRequired: boolean): Promise<string | undefined> {
  await ensureInstalled();
  const chromium = await ensureChromium();
  if (chromium === undefined && isBrowserRequired) {
    console.error(NO_BROWSER);
    process.exit(1);
  }
  if (tiers.includes('system')) await ensureEtcd();
  if (tiers.includes('slow')) {
    await ensureEtcd('etcdctl');
    await ensureFaketime();
  }
  await mkdir(`${root}test-results`, { recursive: true });
  return chromium;
}

export async function ensureSite(): Promise<Counts> {
  const nothing = { passed: 0, failed: 0 };
  // Tests call this in parallel, and need not wait for each other.
  if ((await checkSite()) === 'fresh') return nothing;
  return runWithSetUpLock(async () => {
    if ((await checkSite()) === 'fresh') return nothing;
    const failure = await buildSite();
    if (failure !== undefined) console.log(failure.message);
    return once(failure === undefined);
  });
}

/**
 * Runs vitest and counts the tests from its report. A runner that crashes is a failure too.
 *
 * @param options `name` is that of the report in test-results. With `isQuiet`, only a failed run prints its output.
 */
export async function runVitest({
  name,
  tiers,
  args,
  env,
  isQuiet = false,
}: {
  name: string;
  tiers: readonly string[];
  args: readonly string[];
  env: NodeJS.ProcessEnv;
  isQuiet?: boolean;
}): Promise<Counts & { files: readonly FileReport[] }> {
  const report = `test-results/${name}.json`;
  await rm(root + report, { force: true });
  const reporters = ['./scripts/test/test-progress.ts', 'minimal', 'json'].map((one) => `--reporter=${one}`);
  const tags = tiers.includes('slow') ? [] : ['--tags-filter=!slow'];
  const { ok, output } = await runInstalled(
    'vitest/vitest.mjs',
    ['run', ...args, ...tags, ...reporters, `--bail=${MAX_FAILURES}`, `--outputFile.json=${report}`],
    { env: { ...process.env, ...makeTestHome(), ...env }, capture: isQuiet },
  );
  if (!ok) console.log(output.trimEnd());
  const files = await readReport(root + report);
  const counts = { ...countTests(files, tiers), files };
  if (counts.failed >= MAX_FAILURES) console.log(`No further tests were started after ${MAX_FAILURES} failures.`);
  if (ok || counts.failed > 0) return counts;
  console.log('vitest failed outside of a test: see above.');
  return { ...counts, failed: 1 };
}

export async function runFuzzer({ from, count }: { from: number; count: number }): Promise<Counts> {
  const args = ['--from', String(from), '--seeds', String(count)];
  console.log(`npm run fuzz "--" ${args.join(' ')}`);
  const { ok, output } = await runProgram(process.execPath, ['scripts/test/fuzz.mjs', ...args], { capture: true });
  console.log(ok ? (/^.* events checked\.$/m.exec(output)?.[0] ?? '') : output.trimEnd());
  return once(ok);
}
