import { findRefusal, writeOutput } from '../../files/output-files.ts';
import { EXIT, reportError, type Terminal } from '../../terminal/terminal.ts';

interface TableFlags {
  readonly csv?: true;
  readonly json?: true;
  readonly roundTrips?: string;
}

/** Writes the table that `measure` prints to a file. A measurement can take minutes, so a table that cannot be written is printed. */
export async function saveTable<Flags extends TableFlags>(
  path: string,
  flags: Flags,
  terminal: Terminal,
  measure: (flags: Flags, terminal: Terminal) => Promise<number>,
): Promise<number> {
  const output = { path, inputs: flags.roundTrips === undefined ? [] : [flags.roundTrips] };
  const refusal = findRefusal(output);
  if (refusal !== undefined) return reportError(terminal, flags, refusal, EXIT.invalid);
  const printed: string[] = [];
  const format = (flags.csv ?? flags.json) === undefined ? inferFormat(path) : {};
  const code = await measure({ ...flags, ...format }, { ...terminal, out: (text) => void printed.push(text) });
  if (code !== EXIT.ok) {
    if (flags.json === true) terminal.out(printed.join(''));
    return code;
  }
  const problem = writeOutput(output, printed);
  if (problem !== undefined) {
    terminal.out(printed.join(''));
    return reportError(terminal, flags, problem, EXIT.invalid);
  }
  terminal.note(`The table is saved as ${path}.\n`);
  return EXIT.ok;
}

function inferFormat(path: string): TableFlags {
  if (/\.csv$/i.test(path)) return { csv: true };
  return /\.(?:json|jsonl|ndjson)$/i.test(path) ? { json: true } : {};
}
