import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import * as v from 'valibot';
import { findFreePorts } from '../src/server/net/free-ports.ts';
import { attachPage } from '../test/support/hosted-page.ts';
import { median, type Report } from './report.ts';

const JOINS = 4;
const JOIN_LIMIT_MS = 3_000;
const PAGES = 20;
const WATCH_MS = 20_000;

/** Measures `whitewater join` on loopback, and whether watching pages disturb the cluster. All of them share this machine. */
export async function run(report: Report): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-bench-'));
  const children: ChildProcess[] = [];
  const start = async (...args: readonly string[]): Promise<{ readonly invitation?: string }> => {
    const place = ['--json', '--address=127.0.0.1', `--port=${await findFreePorts(1)}`];
    const env = { ...process.env, XDG_STATE_HOME: folder };
    const child = spawn(process.execPath, ['bin/whitewater.mjs', ...args, ...place], {
      env,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    children.push(child);
    const [line] = v.parse(v.tuple([v.string()]), await once(createInterface(child.stdout), 'line'));
    if (line.startsWith('{"error"')) throw new Error(line);
    return v.parse(v.object({ invitation: v.exactOptional(v.string()) }), JSON.parse(line));
  };
  try {
    const { invitation = '' } = await start('host', '--no-open');
    const timesMs: number[] = [];
    for (let count = 0; count < JOINS; count += 1) {
      const startedMs = performance.now();
      await start('join', invitation);
      timesMs.push(performance.now() - startedMs);
    }
    report(`from the command to a voting node, median of ${JOINS}`, median(timesMs), 'ms');
    report('that time / limit (3 s)', median(timesMs) / JOIN_LIMIT_MS, 'ratio');
    report(
      `elections while ${PAGES} pages open and watch ${JOINS + 1} nodes`,
      await countElections(invitation),
      'elections',
    );
  } finally {
    const running = children.filter((child) => child.kill('SIGINT'));
    await Promise.all(running.map((child) => once(child, 'close')));
    await rm(folder, { recursive: true, force: true });
  }
}

/** The pages run their real connections and timelines in this process, but draw nothing: in a room, each has a device of its own. */
async function countElections(invitation: string): Promise<number> {
  const [origin, secret] = invitation.split('#join=');
  const headers = { authorization: `Bearer ${secret}` };
  const readTerm = async (): Promise<number> =>
    v.parse(v.object({ term: v.number() }), await (await fetch(`${origin}status`, { headers })).json()).term;
  const before = await readTerm();
  const pages = await Promise.all(Array.from({ length: PAGES }, () => attachPage(invitation)));
  for (const untilMs = performance.now() + WATCH_MS; performance.now() < untilMs;) {
    await delay(500);
    await fetch(`${origin}kv/x`, { method: 'PUT', headers, body: String(performance.now()) });
  }
  await Promise.all(pages.map((page) => page.dispose()));
  return (await readTerm()) - before;
}
