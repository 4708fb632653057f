import { existsSync } from 'node:fs';
import { decodeText, NOT_TEXT } from '../../../core/base/decode-text.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { oneLine } from '../../../core/base/text.ts';
import { isChallengeFile } from '../../../learn/challenges/challenge.ts';
import { markLink, markUnreadable } from '../../../learn/challenges/mark-link.ts';
import { readTask, type Task } from '../../../learn/challenges/play-challenge.ts';
import { expandPatterns } from '../../files/file-patterns.ts';
import { readInputBytes } from '../../files/recording.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { wrap } from '../../terminal/wrap.ts';
import { type LinkList, type ListedLink, readLinkList, type SkippedLine } from './link-list.ts';
import { looksLikeLink } from './list-cells.ts';
import { formatMarks, type MarkedRow } from './mark-table.ts';

/** The most characters of a text from a student. */
const MAX_TEXT = 500;

const NO_LINK = 'There is no link with #run= here.';

interface Submission extends Omit<ListedLink, 'line'> {
  /** `link 2` or `links.csv:7`. */
  readonly source: string;
  /** Why the file of links cannot be read. */
  readonly error?: string;
  /** The notes on the whole list that the link is from. */
  readonly listNotes?: readonly string[];
}

/** Marks links, and files of links, against the challenge in `file`. Returns the exit code. */
export async function checkHomework(
  file: string,
  given: readonly string[],
  options: OutputOptions,
  terminal: Terminal,
): Promise<number> {
  const task = await readTaskFile(file, terminal);
  if ('error' in task) return reportError(terminal, options, task.error, EXIT.invalid);
  const submissions = await readSubmissions(given, terminal);
  const rows: MarkedRow[] = [];
  for (const { source, name, hash, error, note, cells, column } of submissions) {
    terminal.progress(`Marking ${rows.length + 1} of ${submissions.length} …`);
    const mark = hash === undefined ? markUnreadable(error ?? NO_LINK) : markLink(task, hash);
    const notes = note === undefined ? mark.notes : [...mark.notes, note];
    rows.push({
      source: clean(source),
      name: clean(name),
      ...mark,
      description: clean(mark.description),
      notes,
      cells,
      column,
    });
  }
  terminal.progress('');
  const { par } = task.challenge;
  const solved = rows.filter(({ result }) => result === 'solved').length;
  const valid = solved === rows.length;
  const hasUnreadFile = submissions.some(({ error }) => error !== undefined);
  // Such a file has one row, whatever the number of its students is.
  const summary = hasUnreadFile
    ? ''
    : `Solved: ${solved} of ${rows.length}.${par === undefined ? '' : ` Par is ${par}.`}\n`;
  const listNotes = [...new Set(submissions.flatMap(({ listNotes: notes = [] }) => notes))];
  const value = { valid, solved, par, rows: rows.map(toJson), ...(listNotes.length > 0 && { notes: listNotes }) };
  printResult(terminal, options, value, formatMarks(rows, terminal.columns) + summary);
  for (const note of listNotes) printNote(note, terminal);
  if (hasUnreadFile) return EXIT.invalid;
  if (valid) return EXIT.ok;
  return rows.every(({ result }) => result === 'solved' || result === 'unknown') ? EXIT.unknown : EXIT.no;
}

function toJson({ cells, column, ...row }: MarkedRow): object {
  const whole = (text: string): string => oneLine(text, Infinity);
  return {
    ...row,
    ...(column !== undefined && { column: whole(column) }),
    ...(cells && { cells: cells.map(({ title, text }) => ({ title: whole(title), text: whole(text) })) }),
  };
}

/** A student's text must neither control the terminal nor add a row. */
function clean(text: string): string {
  return oneLine(text, MAX_TEXT);
}

async function readTaskFile(file: string, terminal: Terminal): Promise<Task | { readonly error: string }> {
  const usage = 'To mark links, name the challenge’s file first: whitewater check task.yaml LINK…';
  if (looksLikeLink(file) && !existsSync(file)) return { error: usage };
  const bytes = await readInputBytes(file, terminal);
  if ('error' in bytes) return bytes;
  const text = decodeText(bytes);
  if (text === undefined) return { error: `${file} ${NOT_TEXT}.` };
  if (!/^goal\s*:/m.test(text) && !isChallengeFile(text)) {
    return { error: `${file} is not a challenge, so it takes no further arguments. ${usage}` };
  }
  try {
    return readTask(text);
  } catch (error) {
    return { error: errorMessage(error) };
  }
}

async function readSubmissions(given: readonly string[], terminal: Terminal): Promise<readonly Submission[]> {
  const submissions: Submission[] = [];
  for (const [at, argument] of given.entries()) {
    if (looksLikeLink(argument) && !existsSync(argument)) {
      const list = readLinkList(argument);
      const { links, skipped, error } = list;
      const source = `link ${at + 1}`;
      if (error !== undefined) submissions.push({ source, name: '', hash: undefined, error });
      noteSkipped(source, skipped, terminal);
      // An argument always gets a row, so that it cannot pass without being marked.
      const rows = links.length > 0 ? links : skipped.slice(0, 1);
      for (const link of rows) submissions.push({ ...link, source, listNotes: listNotesOf(source, list) });
    } else {
      for (const path of await expandPatterns([argument])) submissions.push(...(await readListFile(path, terminal)));
    }
  }
  return submissions;
}

async function readListFile(path: string, terminal: Terminal): Promise<readonly Submission[]> {
  const source = path === '-' ? 'input' : path;
  const fail = (error: string): Submission[] => [{ source, name: '', hash: undefined, error }];
  const bytes = await readInputBytes(path, terminal);
  if ('error' in bytes) return fail(bytes.error);
  const text = decodeText(bytes);
  if (text === undefined || text.includes('\0')) return fail('This file is not UTF-8 text: save it as CSV in UTF-8.');
  const list = readLinkList(text);
  const { links, skipped, error } = list;
  if (error !== undefined) return fail(error);
  if (links.length === 0) return fail('The file has no links.');
  noteSkipped(source, skipped, terminal);
  const listNotes = listNotesOf(source, list);
  return links.map((link) => ({ ...link, source: `${source}:${link.line}`, listNotes }));
}

function listNotesOf(source: string, { note, columnNotes = [] }: LinkList): readonly string[] {
  return [note ?? [], columnNotes].flat().map((one) => `${clean(source)}: ${one}`);
}

function noteSkipped(source: string, skipped: readonly SkippedLine[], terminal: Terminal): void {
  for (const { kind, line, name } of skipped) {
    const what =
      kind === 'heading'
        ? `is read as a heading: ${clean(name) || 'the link of the task'}`
        : 'looks like a piece of a link whose start is missing, so it gets no row.';
    printNote(`${clean(source)}:${line} ${what}`, terminal);
  }
}

function printNote(text: string, { note, columns }: Terminal): void {
  note(`${wrap(`Note: ${text}`.split(' '), columns).join('\n')}\n`);
}
