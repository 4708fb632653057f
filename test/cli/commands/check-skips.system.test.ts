import { describe, expect, it } from 'vitest';
import { leaseRun, MISSED, oldRead, SKIPPED, type Step, takeover, twoLeases } from '../../core/check/two-leases.ts';
import { runInProcess } from '../run-in-process.ts';

const run = (args: readonly string[], ...steps: readonly Step[]) =>
  runInProcess(args, JSON.stringify(leaseRun(6_600, ...steps)));

async function checksLine(options: readonly string[], ...steps: readonly Step[]): Promise<string | undefined> {
  const { out } = await run(['export', '-', '--format', 'markdown', ...options], ...steps);
  return /^- \*\*Checks:\*\* (.*)$/m.exec(out)?.[1];
}

describe('The report of a run in which a slow clock causes two leases', () => {
  it('says when and why leases were not checked, and that only the other invariants held', async () => {
    expect(await checksLine([], ...twoLeases)).toBe(
      `“Leases are exclusive” was not checked ${SKIPPED} The 12 other invariants held, and the clients’ answers are linearizable.`,
    );
  });

  it('says that all invariants held without the drift, and in the time before it', async () => {
    expect(await checksLine([], ...takeover)).toMatch(/^All 13 invariants held/);
    expect(await checksLine(['--to', '3200'], ...twoLeases)).toMatch(/^All 13 invariants held/);
  });

  it('names the write that a read of the old leader missed', async () => {
    expect(await checksLine([], ...twoLeases, oldRead)).toContain(
      `explains this answer. ${MISSED} “Leases are exclusive” was not checked ${SKIPPED}`,
    );
  });
});

describe('whitewater check of that run', () => {
  it('exits with 0, and lists the skipped invariant', async () => {
    const { code, out } = await run(['check', '-'], ...twoLeases);
    expect(code).toBe(0);
    expect(out).toMatch(/^No violation was found, but some checks were skipped\. /);
    expect(out).toContain(`\nSkipped:\n  Leases are exclusive. Not checked ${SKIPPED}\nChecked:\n`);
  });

  it('has the field "skipped" only with the drift, and counts only the two commits before it', async () => {
    expect(JSON.parse((await run(['check', '-', '--json'], ...twoLeases)).out)).toMatchObject({
      valid: true,
      invariants: { 'lease-exclusivity': 2 },
      skipped: { 'lease-exclusivity': `Not checked ${SKIPPED}` },
    });
    expect(JSON.parse((await run(['check', '-', '--json'], ...takeover)).out)).not.toHaveProperty('skipped');
  });

  it('exits with 1 after the read, and names the missed write', async () => {
    const { code, out } = await run(['check', '-'], ...twoLeases, oldRead);
    expect(code).toBe(1);
    expect(out).toContain(`are not linearizable. ${MISSED}\nSkipped:\n`);
  });
});
