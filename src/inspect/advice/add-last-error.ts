import type { Diagnosis } from '../diagnosis/logs/diagnose.ts';
import { quoteLine } from '../model/quote-line.ts';
import { fetchLog, follow } from '../diagnosis/outputs/verdict.ts';
import { settingOf } from '../facts/setting.ts';
import { type Finding, type GroupAnswer, keyOf, type Quote } from '../model/answer.ts';
import { planOf } from '../model/describe-steps.ts';
import type { LogFile, SystemReader } from '../model/evidence.ts';
import { type Phrase, say } from '../model/phrase.ts';
import { look, type Step } from '../model/step.ts';
import { isError } from '../read/logs/alarms.ts';
import { PAGE_WALK } from '../systems/bolt-damage.ts';

const GO_FRAME = /\.(?:go|s):\d+(?: \+0x| fp=0x)/;
/** A service manager adds a few lines after a stack trace. */
const LINES_AFTER_STACK = 10;
/** Also a panic that a handler has caught. */
const PANIC = /Observed a panic|\bpanic(?::| serving )|fatal error: /;
/** A line can tell of an error at any level, or without one. */
const BAD_NEWS = /\b(?:err|warn|fail|unable|cannot|could not|denied|refused|timed out)|exception/i;
const MAX_QUOTES = 4;

const isSilent = ({ health, state, cause, steps }: GroupAnswer<Phrase>): boolean =>
  health === 'unknown' &&
  ['unknown', 'started'].includes(state.id) &&
  cause === undefined &&
  state.lines.length + steps.length === 0;

/** If no rule has anything to say about the logs of a known program, the answer is their last error and what to fetch next. */
export function addLastError(diagnosis: Diagnosis, system: SystemReader, logs: readonly LogFile[]): Diagnosis {
  if (logs.length === 0 || !diagnosis.groups.every(isSilent)) return diagnosis;
  const [before] = diagnosis.groups;
  const traces = logs.filter(({ lines }) => lines.slice(-LINES_AFTER_STACK).some(({ text }) => GO_FRAME.test(text)));
  const { state, cause, steps } =
    traces.length > 0 ? explainTrace(system, traces) : explainErrors(system, logs, diagnosis);
  const answer: GroupAnswer<Phrase> = {
    group: before?.group,
    health: 'unknown',
    headline: state === before?.state ? before.headline : state.text,
    state,
    cause,
    steps: planOf(steps),
    avoid: undefined,
    missing: say`More of the log, from before the trouble to its end.`,
    others: before?.others ?? [],
  };
  const quoted = new Set([...state.lines, ...(cause?.lines ?? [])].map(keyOf));
  const warnings = diagnosis.warnings.filter((line) => line.count > 1 || !quoted.has(keyOf(line)));
  return { ...diagnosis, groups: [answer], warnings };
}

interface Explanation {
  readonly state: Finding<Phrase>;
  readonly cause?: Finding<Phrase>;
  readonly steps: readonly Step<Phrase>[];
}

function quoteLast(logs: readonly LogFile[], fits: (text: string) => boolean): readonly Quote[] {
  return logs
    .flatMap(({ path, lines }) => {
      const last = lines.toReversed().find(({ text }) => fits(text));
      return last === undefined ? [] : [quoteLine(path, last)];
    })
    .slice(0, MAX_QUOTES);
}

function explainErrors(
  system: SystemReader,
  logs: readonly LogFile[],
  { groups: [before], warnings, fatalLines }: Diagnosis,
): Explanation {
  const context = { system, setting: settingOf(system.guide ?? {}, logs) };
  // Only the services of these systems have the same names everywhere.
  const fetch = ['etcd', 'hashicorp'].includes(system.name)
    ? fetchLog(say`each server`, context)
    : look(say`Fetch the log of each server since its last start, and add it to this input.`);
  const steps = [fetch, ...follow(system.guide?.askMembers, context)];
  const lines = quoteLast(logs, isError);
  if (lines.length === 0) {
    const isQuiet =
      warnings.length + fatalLines.length === 0 && quoteLast(logs, (text) => BAD_NEWS.test(text)).length === 0;
    const shown = isQuiet
      ? say`no error`
      : warnings.length > 0
        ? say`a warning that no rule explains`
        : say`no known cause`;
    const text = say`The lines show ${shown}, and do not tell whether there is a leader.`;
    return { state: before?.state ?? { id: 'unknown', basis: 'seen', text, lines }, steps };
  }
  const last = lines.length === 1 ? say`Their last error is quoted` : say`Their last errors are quoted`;
  const text = say`The lines show no known cause, and do not tell whether there is a leader. ${last} below.`;
  return { state: { id: before?.state.id ?? 'unknown', basis: 'seen', text, lines }, steps };
}

/** The longest time that printing a stack trace takes. */
const TRACE_MS = 60_000;

/** Leaves out the earlier lines, because the process has survived a panic among them. */
function aroundLastTrace(log: LogFile): LogFile {
  const lastFrame = log.lines.map(({ text }) => GO_FRAME.test(text)).lastIndexOf(true);
  const times = log.lines.slice(0, lastFrame + 1).map(({ time }) => time?.ms ?? Number.NaN);
  const endMs = times.filter(Number.isFinite).at(-1) ?? Number.NaN;
  return { ...log, lines: log.lines.slice(times.map((ms) => endMs - ms > TRACE_MS).lastIndexOf(true) + 1) };
}

function explainTrace(system: SystemReader, logs: readonly LogFile[]): Explanation {
  const state: Finding<Phrase> = {
    id: 'stack-trace',
    basis: 'seen',
    text: say`The log ends with a stack trace, so the process has probably crashed.`,
    lines: quoteLast(logs, (text) => GO_FRAME.test(text)),
  };
  const fetch = look(
    say`Fetch the log from before the stack trace, and add it to this input. The reason follows "panic:" or "fatal error:", and can be thousands of lines earlier.`,
  );
  const lines = quoteLast(logs, (text) => PAGE_WALK.test(text));
  const reasons = quoteLast(logs.map(aroundLastTrace), (text) => PANIC.test(text));
  if (lines.length === 0 && reasons.length > 0) {
    return {
      state,
      cause: {
        id: 'panic',
        basis: 'seen',
        text: say`The process had a panic, and this line has its reason.`,
        lines: reasons,
      },
      steps: [
        look(say`Check whether the process still runs, and look for that reason in the bug reports of your version.`),
      ],
    };
  }
  if (lines.length === 0) return { state, steps: [fetch] };
  const text = say`bbolt was checking the pages of its database. A crash there usually means that the file is cut short or damaged.`;
  return {
    state,
    cause: { id: 'crash-in-page-check', basis: 'inferred', text, lines },
    steps: [
      fetch,
      look(say`Repair the data only if that reason is a fault, SIGBUS or a bad page. A lack of memory is no damage.`),
      ...follow(system.guide?.damagedData, { system, setting: settingOf(system.guide ?? {}, logs) }),
    ],
  };
}
