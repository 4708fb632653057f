import { resolve } from 'node:path';
import { pluralize } from '../../../core/base/text.ts';
import type { Check } from '../../../exam/core/checks.ts';
import type { DiskProgram } from '../../../exam/node/disk-program.ts';
import { WatchServer } from '../../../exam/node/watch/watch-server.ts';
import { WatchedExam } from '../../../exam/node/watch/watched-exam.ts';
import { type ExamFlags, readExamOptions } from './exam-options.ts';
import { ExamPrinter, type PrinterFlags } from './exam-printer.ts';
import { openBrowser } from '../../page/open-browser.ts';
import { describeListenError, NO_PLAYGROUND } from '../../page/page-errors.ts';
import { onStopSignal } from '../../terminal/signals.ts';
import { EXIT, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';

export interface WatchFlags extends ExamFlags, PrinterFlags {
  readonly port?: number;
  /** False with `--no-open`. */
  readonly open: boolean;
}

/** `whitewater test --watch`: prints each exam and serves its page, until a signal comes. Returns the exit code. */
export async function watchExam(
  program: DiskProgram,
  chosen: readonly Check[],
  flags: WatchFlags,
  terminal: Terminal,
): Promise<number> {
  const mappings = flags.mapping === undefined ? [] : [resolve(flags.mapping)];
  const exam = new WatchedExam({
    program,
    checks: chosen.map(({ id }) => id),
    stepMs: flags.stepTimeout,
    readOptions: () => readExamOptions(chosen, flags),
    files: () => {
      const files = program.files(flags.out);
      return { ...files, sources: [...files.sources, ...mappings] };
    },
    onStart: (changed) => printResult(terminal, flags, { type: 'started', changed }, describeStart(program, changed)),
    onNote: (sentence) => terminal.note(`${sentence}\n`),
  });
  const server = new WatchServer(exam);
  const { port = 0 } = flags;
  try {
    await server.page.listen(port);
  } catch (error) {
    return reportError(terminal, flags, describeListenError(error, port, 'whitewater test --watch'), EXIT.invalid);
  }
  const { signal, stopped } = onStopSignal();
  const close = (): void => server.close();
  // Each exam, and each run for a picture, also ends its processes at an exit.
  process.setMaxListeners(0).on('exit', close);
  const page = server.page.address;
  printResult(terminal, flags, { type: 'listening', page }, `The exam is shown at ${page}\n`);
  if (!server.page.isBuilt) terminal.note(`${NO_PLAYGROUND}\n`);
  else if (flags.open && process.stdout.isTTY) openBrowser(page);
  printExams(exam, chosen, flags, terminal);
  await Promise.all([stopped.then(close), exam.watch(signal)]);
  terminal.progress('');
  return EXIT.ok;
}

function describeStart({ name }: DiskProgram, [first, ...others]: readonly string[]): string {
  if (first === undefined) return `\nExamining ${name}\n\n`;
  const subject = others.length === 0 ? `${first} has` : `${first} and ${pluralize(others.length, 'other file')} have`;
  return `\nExamining ${name} again, because ${subject} changed\n\n`;
}

function printExams(exam: WatchedExam, chosen: readonly Check[], flags: WatchFlags, terminal: Terminal): void {
  let printer: ExamPrinter | undefined;
  exam.subscribe((update) => {
    if (update.type === 'started') printer = new ExamPrinter(chosen, flags, terminal);
    else if (update.type === 'broken') {
      printer?.printCauses();
      reportError(terminal, flags, update.message, EXIT.unknown);
    } else if (update.type === 'ended') {
      printer?.finish(false);
      terminal.note('Waiting for a change. Press Ctrl-C to stop.\n');
    } else printer?.print(update);
  });
}
