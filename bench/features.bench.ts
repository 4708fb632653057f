import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readChosenCases } from './chosen-cases.ts';
import { timeCommands } from './features-command.ts';
import { writeInputs, type Inputs, type TimeFeature } from './features-inputs.ts';
import { timeCompare } from './features-compare.ts';
import { timeRealPage } from './features-real-page.ts';
import { timeStalls } from './features-stalls.ts';
import { timePage } from './features-page.ts';
import { timeStore } from './features-store.ts';
import type { Report } from './report.ts';

/** A wait of a second keeps a person's train of thought, and one of ten seconds their attention. */
const sizes = [
  { column: 'usual, s', scale: 1, limitSeconds: 1 },
  { column: 'ten times, s', scale: 10, limitSeconds: 10 },
];

const parts: Readonly<Record<string, (inputs: Inputs, time: TimeFeature) => Promise<void>>> = {
  command: timeCommands,
  page: timePage,
  stalls: timeStalls,
  compare: timeCompare,
  'real-page': timeRealPage,
  store: timeStore,
};

/**
 * Times each feature through each interface that has it, once with a usual input and once with one ten times as large.
 * The last column is the larger share of the two limits. FEATURES_CASES chooses parts, such as `command,page`.
 */
export async function run(report: Report): Promise<void> {
  const chosen = readChosenCases('FEATURES_CASES', Object.keys(parts));
  const worstShares = new Map<string, number>();
  for (const { column, scale, limitSeconds } of sizes) {
    const time: TimeFeature = async (feature, work) => {
      const startMs = performance.now();
      await work();
      const seconds = (performance.now() - startMs) / 1_000;
      worstShares.set(feature, Math.max(worstShares.get(feature) ?? 0, seconds / limitSeconds));
      report(feature, seconds, '', column);
    };
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-features-'));
    try {
      const inputs = await writeInputs(folder, scale);
      for (const name of chosen) await parts[name]?.(inputs, time);
    } finally {
      await rm(folder, { recursive: true });
    }
  }
  for (const [feature, share] of worstShares) report(feature, share, '', 'ratio to the limit');
}
