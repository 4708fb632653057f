// `npm run bench -- [name] [--json] [--against COMMIT]`: runs bench/<name>.bench.ts, or all of them, each in its own process.
import { readdir } from 'node:fs/promises';
import { parseArgs } from 'node:util';
import { benchAgainst, BenchError, findCommit } from './bench-against.ts';
import { benchSuffix, bundleBench, removeBundles, runBench, type Figure } from './bench-run.ts';
import { ensureInstalled } from '../install/install.ts';
import { root } from '../root.mjs';
import { isStopping, onStop } from '../programs/stop.ts';

function formatNumber(value: number) {
  if (!Number.isFinite(value)) return '-';
  const digits = Math.abs(value) >= 100 ? 0 : 3;
  return value.toLocaleString('en-US', { maximumFractionDigits: digits, minimumFractionDigits: digits });
}

/** Prints a table. Each row has a name, numbers and a unit. */
function printTable(title: string, rows: readonly (readonly string[])[]) {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  console.log(`\n${title}`);
  for (const row of rows) {
    const cells = row.map((text, column) =>
      column === 0 ? text.padEnd(widths[0] ?? 0) : text.padStart(widths[column] ?? 0),
    );
    console.log(`  ${cells.slice(0, -1).join('  ')} ${row.at(-1)}`.trimEnd());
  }
}

/** A row for each figure, or for each case if the figures name columns. */
function rowsOf(figures: readonly Figure[]) {
  const columns = [...new Set(figures.flatMap(({ column }) => column ?? []))];
  if (columns.length === 0) return figures.map(({ case: title, value, unit }) => [title, formatNumber(value), unit]);
  const rows = [...new Set(figures.map((figure) => figure.case))].map((title) => {
    const cells = columns.map((column) => figures.find((one) => one.case === title && one.column === column));
    return [title, ...cells.map((cell) => formatNumber(cell?.value ?? Number.NaN)), cells[0]?.unit ?? ''];
  });
  return [['', ...columns, ''], ...rows];
}

async function benchCurrent(names: readonly string[], asJson: boolean) {
  for (const name of names) {
    const figures: Figure[] = [];
    const ok = await runBench(name, await bundleBench(name), (figure) => {
      figures.push(figure);
      if (asJson) console.log(JSON.stringify(figure));
    });
    if (!asJson) printTable(name, rowsOf(figures));
    if (isStopping()) return;
    if (ok) continue;
    console.error(`The benchmark ${name} failed. See the output above.`);
    process.exitCode = 1;
  }
}

async function compareWith(commit: string, names: readonly string[], asJson: boolean) {
  await benchAgainst(await findCommit(commit, names), names, (name, comparisons) => {
    if (asJson) {
      for (const comparison of comparisons) console.log(JSON.stringify({ bench: name, ...comparison }));
      return;
    }
    const rows = comparisons.map(({ case: title, before, after, ratio, unit }) => [
      title,
      ...[before, after, ratio].map(formatNumber),
      unit,
    ]);
    printTable(name, [['', commit, 'now', 'ratio', ''], ...rows]);
  });
}

async function run() {
  const { values, positionals } = parseArgs({
    options: { json: { type: 'boolean', default: false }, against: { type: 'string' } },
    allowPositionals: true,
  });
  const present = (await readdir(`${root}bench`))
    .filter((file) => file.endsWith(benchSuffix))
    .map((file) => file.slice(0, -benchSuffix.length))
    .sort();
  const unknown = positionals.filter((name) => !present.includes(name));
  if (unknown.length > 0) {
    throw new BenchError(`There is no benchmark ${unknown.join(', ')}. Available: ${present.join(', ')}.`);
  }
  await ensureInstalled();
  const names = positionals.length > 0 ? positionals : present;
  if (values.against === undefined) await benchCurrent(names, values.json);
  else await compareWith(values.against, names, values.json);
}

async function main() {
  try {
    await run();
  } catch (error) {
    // A stopped benchmark has not failed.
    if (isStopping()) return;
    if (!(error instanceof BenchError)) throw error;
    console.error(error.message);
    process.exitCode = 1;
  } finally {
    await removeBundles();
  }
}

const ended = main();
onStop(() => ended);
await ended;
