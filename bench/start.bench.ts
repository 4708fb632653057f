import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import * as v from 'valibot';
import { findFreePorts } from '../src/adapter/server/net/free-ports.ts';
import { openAndCountBytes } from '../test/e2e/support/fetched-bytes.ts';
import { launchChromium } from './page-site.ts';
import type { Report } from './report.ts';

/** Measures the first start of a clone of the last commit, and what a phone fetches from the `whitewater host` of that clone. */
export async function run(report: Report): Promise<void> {
  const clone = await mkdtemp(join(tmpdir(), 'whitewater-bench-'));
  try {
    await promisify(execFile)('git', ['clone', '--quiet', process.cwd(), clone]);
    const port = await findFreePorts(1);
    const startedMs = performance.now();
    // The script of `npm start`. A signal to npm would not reach it on every system.
    await whileRunning(clone, ['scripts/start.mjs', `--port=${port}`], `:${port}/`, async () => {
      const page = await (await fetch(`http://127.0.0.1:${port}/`)).text();
      if (!page.includes('<script')) throw new Error(`npm start serves no playground, but: ${page}`);
      report('from a fresh clone to the served page', (performance.now() - startedMs) / 1_000, 's');
    });
    const options = ['--json', '--no-open', '--address=127.0.0.1', `--port=${await findFreePorts(1)}`];
    await whileRunning(clone, ['bin/whitewater.mjs', 'host', ...options], '"invitation"', async (line) => {
      const { invitation } = v.parse(v.object({ invitation: v.string() }), JSON.parse(line));
      report('fetched by a phone that joins', await countPhoneBytes(invitation), 'bytes');
    });
  } finally {
    await rm(clone, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Starts a script, calls `measure` with its first line that contains `mark`, and stops it. */
async function whileRunning(
  cwd: string,
  args: readonly string[],
  mark: string,
  measure: (line: string) => Promise<void>,
): Promise<void> {
  const env = { ...process.env, XDG_STATE_HOME: join(cwd, '.state') };
  const child = spawn(process.execPath, args, { cwd, env, stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  try {
    for await (const line of createInterface(child.stdout)) {
      if (!line.includes(mark)) continue;
      await measure(line);
      return;
    }
    throw new Error(`${args.join(' ')} has ended before it served a page.`);
  } finally {
    child.kill('SIGINT');
    await exited;
  }
}

async function countPhoneBytes(invitation: string): Promise<number> {
  const browser = await launchChromium();
  try {
    const page = await browser.newPage({ viewport: { width: 390, height: 664 } });
    page.setDefaultTimeout(180_000);
    const countBytes = await openAndCountBytes(page, invitation);
    await page.getByRole('button', { name: 'Join as a node' }).click();
    await page.getByRole('tab', { name: 'My node' }).waitFor();
    return countBytes();
  } finally {
    await browser.close();
  }
}
