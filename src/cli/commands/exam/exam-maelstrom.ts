import type { Check } from '../../../exam/core/checks.ts';
import type { ExamOptions } from '../../../exam/core/exam.ts';
import { examineMaelstrom } from '../../../exam/core/maelstrom/examine.ts';
import { ProcessHost } from '../../../exam/node/maelstrom/process-host.ts';
import { ExamPrinter, type PrinterFlags } from './exam-printer.ts';
import { onStopSignal } from '../../terminal/signals.ts';
import { EXIT, reportError, type Terminal } from '../../terminal/terminal.ts';

export interface MaelstromFlags extends PrinterFlags {
  readonly maelstrom?: true;
  readonly restarts?: true;
}

const NO_CRASHES = 'The crashes stage is left out, because nodes are restarted only with --restarts.';

/** `whitewater test --maelstrom`. Returns the exit code, and leaves no process behind. */
export async function examineMaelstromNode(
  command: readonly string[],
  chosen: readonly Check[],
  options: ExamOptions,
  flags: MaelstromFlags,
  terminal: Terminal,
): Promise<number> {
  if (flags.restarts === true && !command.some((word) => word.includes('{data}'))) {
    const message =
      '--restarts needs {data} in the command, so that each node has its own folder: ./node --data {data}';
    return reportError(terminal, flags, message, EXIT.invalid);
  }
  const printer = new ExamPrinter(chosen, flags, terminal);
  const shouldMentionCrashes = flags.restarts !== true && flags.only === undefined;
  const host = new ProcessHost(command);
  const close = (): void => host.close();
  const { signal, stopped } = onStopSignal();
  process.on('exit', close);
  try {
    const exam = examineMaelstrom(host, { ...options, canRestart: flags.restarts === true }, (event) =>
      printer.print(
        event.type === 'surveyed' && shouldMentionCrashes
          ? { ...event, notes: [...(event.notes ?? []), NO_CRASHES] }
          : event,
      ),
    );
    await Promise.race([exam, stopped]);
  } finally {
    close();
    process.off('exit', close);
  }
  return printer.finish(signal.aborted);
}
