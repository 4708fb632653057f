import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { sabotageCatalog } from '../src/core/raft/sabotage.ts';
import { type SabotageName, sabotageNames } from '../src/core/raft/rules.ts';
import { playChecked } from '../src/core/sim/fuzz/play-checked.ts';
import { type FailingSeed, playSeeds } from '../src/core/sim/fuzz/play-seeds.ts';
import type { Report } from './report.ts';

/** The first seed, and the number of seeds after which a sabotage counts as not caught. */
const FIRST_SEED = 1;
const MAX_SEEDS = 2_000;

/** How the fuzzer caught a sabotage. */
interface CaughtSabotage {
  readonly name: SabotageName;
  readonly seed: number | undefined;
  readonly by: string;
  readonly cpuSeconds: number;
}

/**
 * Measures how many seeds and how much processor time the fuzzer needs to catch each sabotage, on one thread. Writes
 * docs/play/sabotages.md.
 */
export function run(report: Report): void {
  const caught = sabotageNames.map((name) => {
    const one = measureCatch(name);
    report(`${name}: ${one.by}`, one.seed === undefined ? Infinity : one.seed - FIRST_SEED + 1, 'seeds');
    report(`${name}: processor time`, one.cpuSeconds, 's');
    return one;
  });
  writeFileSync(resolve('docs/play/sabotages.md'), formatPage(caught));
}

function measureCatch(name: SabotageName): CaughtSabotage {
  const before = process.cpuUsage();
  const found = findFirstFailure(name);
  const { user, system } = process.cpuUsage(before);
  const { kind, name: invariant } = found?.failure ?? { kind: undefined, name: '' };
  const by = kind === undefined ? 'not caught' : kind === 'invariant' ? invariant : kind;
  return { name, seed: found?.seed, by, cpuSeconds: (user + system) / 1_000_000 };
}

/** Returns the first seed that fails because of the sabotage. A run that also fails with the default rules does not count. */
function findFirstFailure(name: SabotageName): FailingSeed | undefined {
  for (let from = FIRST_SEED; from < FIRST_SEED + MAX_SEEDS;) {
    const { found } = playSeeds(from, FIRST_SEED + MAX_SEEDS - from, { sabotages: [name] });
    if (found === undefined) return undefined;
    const { sabotages: _wrong, ...config } = found.run.config;
    if (playChecked({ ...found.run, config }).failure === undefined) return found;
    from = found.seed + 1;
  }
  return undefined;
}

function formatPage(caught: readonly CaughtSabotage[]): string {
  const rows = caught.map(({ name, seed, by }) => {
    const { description, section, commonBug } = sabotageCatalog[name];
    return [
      `\`${name}\``,
      commonBug === undefined ? '' : String(commonBug),
      section,
      description,
      by,
      seed === undefined ? `none of ${MAX_SEEDS}` : String(seed),
    ];
  });
  return `${intro}\n${formatTable(['name', 'common bug', 'section', 'what is wrong', 'caught by', 'seed'], rows)}\n`;
}

/** Pads the cells like the formatter does. */
function formatTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((title, column) => Math.max(3, title.length, ...rows.map((row) => row[column]?.length ?? 0)));
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(' | ')} |`;
  return [line(head), line(widths.map((width) => '-'.repeat(width))), ...rows.map(line)].join('\n');
}

const intro = `# Sabotages

A sabotage is a rule that a run breaks on purpose. This page lists them, and what the fuzzer needed to find each one:
\`npm run fuzz "--" --sabotage NAME\`.

- **common bug**: the number in \`test/core/raft/common-bugs.test.ts\`, if other Raft implementations had this bug.
- **caught by**: the invariant that was violated. _linearizability_ means that no order of the requests explains what the clients saw.
  _progress_ means that the cluster did not recover in time after the faults ended. _error_ means that the code threw, or made an invalid write.
- **seed**: the first seed that fails. Seeds count from 1, so this is also the number of runs that were needed.

The fuzzer knows only which faults a sabotage needs (\`needs\` in \`src/core/raft/sabotage.ts\`), not which actions reveal it.
\`npm run bench -- sabotage\` writes this page.
`;
