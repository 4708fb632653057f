import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../core/base/errors.ts';
import { findFiles, openFiles } from './evidence-files.ts';
import { onStopSignal } from '../../terminal/signals.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { answerOf } from '../../../inspect/report/describe-diagnosis.ts';
import { describeEvidence, nameOfGroup } from '../../../inspect/report/describe-report.ts';
import { explain } from '../../../inspect/report/explain.ts';
import { describeLeftOut, leftOutField } from '../../../inspect/model/left-out.ts';
import { redact } from '../../../inspect/report/redact.ts';
import { readEvidence } from '../../../inspect/report/report.ts';
import { summaryOf } from '../../../inspect/report/summary.ts';
import { ReportServer } from './report-server.ts';

/** The options of `whitewater open` that apply with `--follow` too. */
export interface ReportOptions extends OutputOptions {
  readonly redact?: boolean;
  readonly group?: string;
}

const LEAST_PAUSE_MS = 1_000;
/** Large files are read less often, so that this takes at most a tenth of a processor from the servers on the machine. */
const PAUSE_FACTOR = 9;

/**
 * Reads all files again when one has changed, until a signal comes. So it does not matter how logs are rotated or truncated. Prints each
 * new report, and shows it on a page.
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
  let [known, shown] = ['', ''];
  while (!signal.aborted) {
    const startedMs = performance.now();
    // A log can be missing for a moment while it is rotated.
    const found = await findFiles(paths).catch(() => []);
    const state = JSON.stringify(found);
    if (state !== known) {
      const { files, unopened } = await openFiles(found);
      const read = readEvidence(files, undefined, unopened);
      const report = read !== undefined && options.redact === true ? redact(read) : read;
      const nothing = [
        'The files tell nothing about Raft yet.',
        ...(options.redact === true ? [] : describeLeftOut(unopened)),
      ];
      const text = report === undefined ? nothing.join('\n') : describeEvidence(report);
      if (text !== shown) {
        const summary = report === undefined ? undefined : summaryOf(report);
        const result = {
          type: 'report',
          summary,
          diagnosis: report && answerOf(report),
          ...leftOutField(report?.leftOut ?? []),
        };
        printResult(terminal, options, result, `\n${new Date().toLocaleTimeString()}\n${text}\n`);
        if (report !== undefined) {
          // It can have a pseudonym.
          const drawn = report.groups[read?.groups.findIndex(({ group }) => group === options.group) ?? -1];
          server.show(explain(report), drawn && nameOfGroup(drawn));
        }
      }
      [known, shown] = [state, text];
    }
    const pauseMs = Math.max(LEAST_PAUSE_MS, PAUSE_FACTOR * (performance.now() - startedMs));
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
  }
  server.close();
  return EXIT.ok;
}
