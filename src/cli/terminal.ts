import { rmSync } from 'node:fs';
import { constants } from 'node:os';
import { type AddHelpTextContext, type Command, InvalidArgumentError } from 'commander';

/** Input and output of a command. */
export interface Terminal {
  /** Writes results to standard output. */
  readonly out: (text: string) => void;
  /** Writes errors and notes to standard error. */
  readonly note: (text: string) => void;
  /** Dims text on terminals that show colours. */
  readonly dim: (text: string) => string;
  /** Shows progress in one line that the next output replaces. Does nothing if standard error is not a terminal. */
  readonly progress: (text: string) => void;
  /** Reads standard input to its end, or until it has read more than `maxBytes`. */
  readonly readInput: (maxBytes: number) => Promise<Uint8Array>;
}

/** The exit codes of all commands. */
export const EXIT = {
  ok: 0,
  /** The answer is no: the key is absent, the change was refused, the history is not linearizable. */
  no: 1,
  /** An option, file or input is invalid. */
  invalid: 2,
  /** The outcome is unknown: no answer in time, or a limit was reached. */
  unknown: 3,
  /** The node stopped itself because its disk failed or its state is corrupt. */
  stopped: 4,
  /** No node accepted the request, so it was not executed. */
  unavailable: 5,
} as const;

/** Adds a command to the program. The command passes its exit code to `exit`. */
export type AddCommand = (program: Command, terminal: Terminal, exit: (code: number) => void, version: string) => void;

/** They mark dim text until it is cleaned. They are random, so that no stored text contains them. */
const [dimStart, dimEnd] = [crypto.randomUUID(), crypto.randomUUID()];

/** Marks text that {@link cleanForTerminal} dims. */
export function dimText(text: string): string {
  return dimStart + text + dimEnd;
}

/** Replaces control characters with escape sequences such as \n, so that text stays on its line. */
export function escapeControls(text: string): string {
  return text.replace(/\p{Cc}/gu, escapeCharacter);
}

/** Replaces what could control a terminal, such as stored escape codes. Keeps line ends and tabs. */
export function cleanForTerminal(text: string): string {
  return text
    .replace(/[^\P{Cc}\n\t]/gu, escapeCharacter)
    .replaceAll(dimStart, '\u001b[2m')
    .replaceAll(dimEnd, '\u001b[22m');
}

function escapeCharacter(character: string): string {
  const escaped = JSON.stringify(character).slice(1, -1);
  return escaped === character ? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}` : escaped;
}

const DEFAULT_COLUMNS = 80;
/** Longer lines are hard to read. */
const MAX_COLUMNS = 120;

/** Help text that follows the options of a command, wrapped to the width of the terminal. */
export function helpText(text: string): (context: AddHelpTextContext) => string {
  return ({ command }) => {
    const columns = command.configureOutput().getOutHelpWidth?.() ?? DEFAULT_COLUMNS;
    return wrapText(text, Math.min(columns, MAX_COLUMNS));
  };
}

/** Wraps paragraphs at `width`. Keeps empty lines and lines that start with a space. */
export function wrapText(text: string, width: number): string {
  const lines: string[] = [];
  let isParagraph = false;
  for (const line of text.split('\n')) {
    if (line === '' || line.startsWith(' ')) {
      lines.push(line);
      isParagraph = false;
      continue;
    }
    for (const word of line.split(' ')) {
      const last = lines.at(-1) ?? '';
      if (isParagraph && last.length + 1 + word.length <= width) lines[lines.length - 1] = `${last} ${word}`;
      else lines.push(word);
      isParagraph = true;
    }
  }
  return lines.join('\n');
}

/** Aligns the cells of each column. */
export function formatTable(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => (row[column] ?? '').length)));
  const formatRow = (row: readonly string[]): string =>
    row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('  ');
  return rows.map((row) => `${formatRow(row).trimEnd()}\n`).join('');
}

/** The option that all commands have. */
export interface OutputOptions {
  readonly json?: true | undefined;
}

/** Prints `text`, or with `--json` the value as one line of JSON. */
export function printResult(terminal: Terminal, { json }: OutputOptions, value: unknown, text: string): void {
  terminal.out(json === true ? `${JSON.stringify(value)}\n` : text);
}

/** Prints an error message, with `--json` also as `{"error"}`. Returns `code`. */
export function reportError(terminal: Terminal, { json }: OutputOptions, message: string, code: number): number {
  terminal.note(`${message}\n`);
  if (json === true) terminal.out(`${JSON.stringify({ error: message })}\n`);
  return code;
}

/** Parses the argument of an option. */
export function parsePositiveInteger(text: string): number {
  const number = Number(text);
  if (/^\d+$/.test(text) && Number.isSafeInteger(number) && number > 0) return number;
  throw new InvalidArgumentError('It must be a whole number above 0.');
}

const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Runs work that writes to `draft`. If a signal ends the process meanwhile, deletes that and prints the message. */
export async function withDraft<T>(
  terminal: Terminal,
  draft: string,
  message: string,
  run: () => Promise<T>,
): Promise<T> {
  const onSignal = (signal: NodeJS.Signals): void => {
    rmSync(draft, { recursive: true, force: true });
    terminal.note(`${message}\n`);
    process.exit(128 + constants.signals[signal]);
  };
  for (const signal of stopSignals) process.once(signal, onSignal);
  try {
    return await run();
  } finally {
    for (const signal of stopSignals) process.off(signal, onSignal);
  }
}

/** npm forwards a signal that the whole process group has received, so one Ctrl-C arrives twice within this time. */
const REPEATED_SIGNAL_MS = 500;

/**
 * Listens for Ctrl-C, SIGTERM and SIGHUP. At the first signal or when `stop` is called, `stopped` resolves and `signal` aborts. A second
 * signal after {@link REPEATED_SIGNAL_MS} ends the process at once, with exit code 130 for Ctrl-C, after it has called `beforeExit`.
 */
export function onStopSignal(beforeExit?: (name: NodeJS.Signals) => void): {
  readonly stopped: Promise<void>;
  readonly signal: AbortSignal;
  readonly stop: () => void;
} {
  const controller = new AbortController();
  const { signal } = controller;
  const stopped = new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
  const stop = (): void => controller.abort();
  // The listeners stay, because a signal without a listener ends the process.
  for (const name of stopSignals) {
    let firstMs: number | undefined;
    process.on(name, () => {
      firstMs ??= performance.now();
      if (performance.now() - firstMs < REPEATED_SIGNAL_MS) return stop();
      beforeExit?.(name);
      process.exit(128 + constants.signals[name]);
    });
  }
  return { stopped, signal, stop };
}
