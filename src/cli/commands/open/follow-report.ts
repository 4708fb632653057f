import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '../../../core/base/errors.ts';
import { findFiles, openFiles } from './evidence-files.ts';
import { onStopSignal } from '../../terminal/signals.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { answerOf } from '../../../inspect/report/describe-diagnosis.ts';
import { describeEvidence, nameOfGroup } from '../../../inspect/report/describe-report.ts';
import { explain } from '../../../inspect/report/explain.ts';
import { describeLeftOut, leftOutField } from '../../../inspect/model/left-out.ts';
import { redact } from '../../../inspect/report/redact.ts';
import { readEvidence, type Report } from '../../../inspect/report/report.ts';
import { summaryOf } from '../../../inspect/report/summary.ts';
import { ReportServer } from './report-server.ts';

/** The options of `whitewater open` that apply with `--follow` too. */
export interface ReportOptions extends OutputOptions {
  readonly redact?: boolean;
  readonly group?: string;
}

type FoundFiles = Awaited<ReturnType<typeof findFiles>>;

/** What the files say at one moment. */
interface Reading {
  /** The report as the terminal shows it, or why there is none. */
  readonly text: string;
  readonly report?: Report;
  /** The name that the report has for the Raft group of `--group`. */
  readonly groupName?: string | undefined;
}

const LEAST_PAUSE_MS = 1_000;
/** Large files are read less often, so that this takes at most a tenth of a processor from the servers on the machine. */
const PAUSE_FACTOR = 9;

/**
 * `whitewater open --follow`: prints each new report and shows it on a page, until a signal comes. It reads all files again when one has
 * changed, so it does not matter how logs are rotated or truncated.
 */
export async function followFiles(
  paths: readonly string[],
  options: ReportOptions,
  terminal: Terminal,
): Promise<number> {
  const { signal } = onStopSignal();
  try {
    await findFiles(paths);
  } catch (error) {
    return reportError(terminal, options, errorMessage(error), EXIT.invalid);
  }
  const server = await ReportServer.listen();
  printResult(terminal, options, { type: 'listening', page: server.page }, `${server.page}\n`);
  terminal.note(
    'The page shows the report and the ring. It contains a token, so do not share it. Press Ctrl-C to stop.\n',
  );
  let shownText = '';
  for await (const found of pollFiles(paths, signal)) {
    const reading = await readReport(found, options);
    if (reading.text === shownText) continue;
    shownText = reading.text;
    printReport(reading, options, terminal);
    if (reading.report !== undefined) server.show(explain(reading.report), reading.groupName);
  }
  server.close();
  return EXIT.ok;
}

/** Yields the files at first, and again whenever they have changed. The pause grows with the time that the caller takes for them. */
async function* pollFiles(paths: readonly string[], signal: AbortSignal): AsyncGenerator<FoundFiles, void, void> {
  let previous: FoundFiles | undefined;
  while (!signal.aborted) {
    const startedMs = performance.now();
    // A log can be missing for a moment while it is rotated.
    const found = await findFiles(paths).catch(() => []);
    if (!isDeepStrictEqual(found, previous)) yield found;
    previous = found;
    const pauseMs = Math.max(LEAST_PAUSE_MS, PAUSE_FACTOR * (performance.now() - startedMs));
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}

async function readReport(found: FoundFiles, options: ReportOptions): Promise<Reading> {
  const isRedacted = options.redact === true;
  const { files, unopened } = await openFiles(found);
  const original = readEvidence(files, undefined, unopened);
  if (original === undefined) {
    const leftOut = isRedacted ? [] : describeLeftOut(unopened);
    return { text: ['The files tell nothing about Raft yet.', ...leftOut].join('\n') };
  }
  const report = isRedacted ? redact(original) : original;
  // `--group` has the true name, and the page needs the pseudonym. Redaction keeps the order of the groups.
  const group = report.groups[original.groups.findIndex((one) => one.group === options.group)];
  return { text: describeEvidence(report), report, groupName: group && nameOfGroup(group) };
}

function printReport({ text, report }: Reading, options: ReportOptions, terminal: Terminal): void {
  const result = {
    type: 'report',
    summary: report && summaryOf(report),
    diagnosis: report && answerOf(report),
    ...leftOutField(report?.leftOut ?? []),
  };
  printResult(terminal, options, result, `\n${new Date().toLocaleTimeString()}\n${text}\n`);
}
