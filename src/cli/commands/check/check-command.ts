import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { Option } from 'commander';
import {
  FAIL_MEANINGS,
  type FailMeaning,
  type ModelName,
  MODELS,
  type ReadHistory,
} from '../../../core/check/history/build-history.ts';
import { historyPage, printOperation, printValue } from '../../../core/check/history/history-page.ts';
import { readHistory } from '../../../core/check/history/read-history.ts';
import {
  checkHistory,
  DEFAULT_SEARCH_LIMITS,
  groupByKey,
  LinearizabilityChecker,
  type LinearizabilityVerdict,
} from '../../../core/check/linearizability/linearizability-checker.ts';
import { explain, type Explanation, guessInitialValue } from '../../../core/check/linearizability/explain.ts';
import type { HistoryOperation } from '../../../core/check/linearizability/compiled-history.ts';
import type { SearchLimits } from '../../../core/check/linearizability/search.ts';
import { remarkOf } from '../../../core/check/left-out-lines.ts';
import { isHistoryPage } from '../../../core/check/own-files.ts';
import { linesOf, type ReadOptions } from '../../../core/check/traces/trace.ts';
import { readInput, readInputBytes, type Recording, recordingOf, timeUnitOption } from '../../files/recording.ts';
import {
  type AddCommand,
  EXIT,
  type OutputOptions,
  printResult,
  reportError,
  type Terminal,
} from '../../terminal/terminal.ts';
import { invariantCatalog } from '../../../core/check/invariants/invariant-catalog.ts';
import { InvariantChecker } from '../../../core/check/invariants/invariant-checker.ts';
import { RealInvariantChecker } from '../../../core/check/invariants/real-invariant-checker.ts';
import { withMissedWrite } from '../../../core/check/linearizability/missed-write-words.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import { PARTIAL_HISTORY } from '../../../core/timeline/export/history.ts';
import { isStaleRead } from '../../../core/timeline/requests/stale-reads.ts';
import { hasAllRequests } from '../../../core/timeline/export/provenance.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { describeRecordedFailure, type RecordedFailure } from '../../../core/timeline/describe/recorded-failure.ts';
import { countOf, milliseconds, pluralize } from '../../../core/base/text.ts';
import { writeOutput } from '../../files/output-files.ts';
import { helpText } from '../../help/help-text.ts';
import { parsePositiveInteger } from '../../option-parsers.ts';
import { describeOtherShells, quoteWord } from '../../terminal/shell-words.ts';
import { looksLikeLink } from './list-cells.ts';
import { listSkippedChecks } from './skipped-checks.ts';
import { explainRefusal } from '../../files/right-command.ts';

interface CheckFlags extends ReadOptions {
  readonly model?: ModelName;
  readonly initial?: string;
  readonly fail: FailMeaning;
  readonly json?: true;
  /** A path, true for the default path, or false for no drawing. */
  readonly html: string | boolean;
  readonly limit: number;
}

const help = `
The file can be a run, a timeline, a Raft trace (docs/reference/trace-format.md) or a ShiViz log. The command then checks every invariant for
which the events suffice, and whether the requests of the clients are linearizable.
A run is played again. If that will take more than a minute, a note on standard error says how long.

A story (docs/learn/stories.md) is played in the simulator. The command checks each of its conditions.
A challenge (docs/learn/challenges.md) is a story with a goal. The command plays its solution, which must reach the goal.
With links after it, the command marks homework. It plays the moves of each link on your challenge, and prints one row for each. It fetches nothing.

The file can also be a history of clients, in one of the formats that Jepsen writes:
  INFO  jepsen.util - 3<TAB>:invoke<TAB>:write<TAB>4      a log; lines of other loggers are left out
  {:process 3, :type :invoke, :f :put, :key "0", :value "x"}      EDN maps, one after another or in one list
  [3 :invoke :write 4]      EDN vectors, one per line or in one list; a reason may follow the value
Each operation starts with :invoke and ends with :ok, :fail or :info. An operation that ends with :info, or not at all, may take
effect at any later time, or never. Functions are :read :write :cas (register), and :get :put :append :delete :cas (kv). The
key is in :key, or first in every value, as [key value]. Each key is checked separately.

The meaning of :fail differs between systems:
  no-effect  The operation had no effect and returned nothing. This is Jepsen's meaning. It accepts every history that is linearizable with one of the other meanings.
  mismatch   As no-effect, but a failed :cas found a different value than it expected (Jepsen's etcd histories, as Porcupine reads them). If that is true, this meaning reveals more violations.
  unknown    The operation may have taken effect.

Keys are absent at first. That is nil in a register, and nil or "" in a kv.

Output with --json, one line:
  {"valid":true,"invariants":{…}}                           no violation, and how often each invariant was checked
  {"valid":true,"isPartial":true,…}                         the same, of a timeline that covers only a part of its run
  {"valid":true,"skipped":{…},…}                            the same, and when and why each of these checks was skipped
  {"valid":false,"violated":…,"description":…}
  {"valid":false,"violated":"exam","rule":…,…}              of a timeline that whitewater test saved
  {"linearizable":true}                                     of a history
  {"linearizable":false,"key":…,"culprit":…,"stretch":…}    the operation that fits nowhere, and the smallest part that is not linearizable
  {"linearizable":"unknown",…}                              the search reached --limit, or the history is partial
  {"valid":true,"steps":…,"checks":…}                       of a story
  {"valid":false,"violated":"story","failures":[…]}         each with its step, line, text and what was found
  {"valid":true,"moves":…,"par":…,"atUs":…,"damage":…}      of a challenge
  {"valid":false,"violated":"challenge","failures":[…]}     each with its line, text and what was found
  {"valid":…,"solved":…,"par":…,"rows":[…]}                 of links, each with its source, name, result and moves
  {"error":"…"}                                             the command failed
A result also has "note" if lines of the file were left out, or if something was assumed.

Exit codes:
  0  linearizable, no violation, the story holds, or the solution or every link reaches the goal
  1  not linearizable, a violation, a claim of the story fails, the solution is missing or misses the goal, or a link is unsolved or unreadable
  2  invalid file or option
  3  unknown, because the search of a key reached --limit, an exported history can lack requests, or a link is too long to replay`;

/** `whitewater check FILE`: checks the invariants of a trace, or whether a history is linearizable. */
export const addCheckCommand: AddCommand = (program, terminal, exit) => {
  const { maxConfigurations } = DEFAULT_SEARCH_LIMITS;
  program
    .command('check')
    .description('Check the invariants of a trace, or whether a history is linearizable, and show what is wrong')
    .argument(
      '<file>',
      'run, timeline, trace, story, challenge, or history in Jepsen’s log or EDN format; - for standard input',
    )
    .argument('[links...]', 'after a challenge: students’ links, or text or CSV files of links')
    .addOption(new Option('--model <name>', 'data type (default: inferred from the functions)').choices(MODELS))
    .option('--initial <value>', 'initial value of every key, in EDN: 0, "text", nil; a bare word is text')
    .addOption(new Option('--fail <meaning>', 'meaning of :fail').choices(FAIL_MEANINGS).default('no-effect'))
    .addOption(timeUnitOption())
    .option('--json', 'print JSON')
    .addOption(new Option('--html <path>', 'file for a drawing of the violation').default(true, '<file>.html, here'))
    .option('--no-html', 'draw nothing')
    .option('--limit <configurations>', 'search limit per key', parsePositiveInteger, maxConfigurations)
    .addHelpText('after', helpText(help))
    .action(async (file: string, links: readonly string[], flags: CheckFlags) => {
      if (links.length > 0 || (looksLikeLink(file) && !existsSync(file))) {
        const { checkHomework } = await import('./check-homework.ts');
        noteNoDrawing(flags, terminal);
        exit(await checkHomework(file, links, flags, terminal));
      } else exit(await check(file, flags, terminal));
    });
};

const UNKNOWN_FORMAT =
  'This is neither a run, a timeline, a Raft trace, a ShiViz log, a history of clients nor a story. For logs and data folders of servers, use whitewater open.';

function noteNoDrawing({ html }: CheckFlags, terminal: Terminal, advice = ''): void {
  if (typeof html !== 'string') return;
  terminal.note(`Note: ${html} is not written, because this command draws only histories of clients.${advice}\n`);
}

async function check(file: string, flags: CheckFlags, terminal: Terminal): Promise<number> {
  const bytes = await readInputBytes(file, terminal);
  const read = readInput(bytes, flags);
  const refuse = async (error: string): Promise<number> =>
    reportError(terminal, flags, await explainRefusal({ command: 'check', file, error }, bytes, read), EXIT.invalid);
  switch (read.type) {
    case 'run':
    case 'trace':
      noteNoDrawing(flags, terminal, ' For a report, use whitewater export.');
      return checkRecording(recordingOf(read, terminal), flags, terminal);
    case 'history':
      return checkHistoryFile(file, read.text, flags, terminal, refuse);
    case 'story': {
      noteNoDrawing(flags, terminal);
      const { isChallengeFile } = await import('../../../learn/challenges/challenge.ts');
      const { checkChallenge } = await import('./check-challenge.ts');
      const { checkStory } = await import('./check-story.ts');
      return (isChallengeFile(read.text) ? checkChallenge : checkStory)(read.text, flags, terminal);
    }
    case 'unknown':
      return refuse(UNKNOWN_FORMAT);
    case 'error':
      return refuse(read.error);
  }
}

/** Prints the verdict, as text or as JSON. */
type Report = (value: object, text: string) => void;

/** Prints the remark of the file's reader at once, and adds it to the verdict in JSON. */
function startReport(remark: string | undefined, options: OutputOptions, terminal: Terminal): Report {
  if (remark !== undefined) terminal.note(`Note: ${remark}\n`);
  return (value, text) => printResult(terminal, options, 'note' in value ? value : { ...value, note: remark }, text);
}

function checkHistoryFile(
  file: string,
  text: string,
  flags: CheckFlags,
  terminal: Terminal,
  refuse: (error: string) => Promise<number>,
): number | Promise<number> {
  const { model, initial, fail } = flags;
  const read = readHistory(text, { model, initial, fail });
  if ('error' in read) return refuse(read.error);
  const { history, remark } = read;
  const report = startReport(remark, flags, terminal);
  const limits = searchLimits(flags);
  terminal.progress(`Checking ${describeExtent(history)} …`);
  const verdict = checkHistory(history.operations, { initial: history.initial, limits });
  terminal.progress('');
  switch (verdict.type) {
    case 'linearizable':
      report({ linearizable: true }, `Linearizable: ${describeExtent(history)}.\n`);
      noteOtherMeaning(text, history, flags, terminal);
      return EXIT.ok;
    case 'unknown':
      reportUnknown(verdict, flags, report);
      return EXIT.unknown;
    case 'not-linearizable':
      if (isPartialHistory(text)) return reportPartialHistory(verdict.key, report);
      reportViolation(file, history, verdict.key, flags, terminal, report);
      return EXIT.no;
  }
}

function searchLimits({ limit }: CheckFlags): SearchLimits {
  // Memory grows with the number of configurations. Each needs about twenty words in a large history.
  const factor = Math.max(1, limit / DEFAULT_SEARCH_LIMITS.maxConfigurations);
  return {
    maxConfigurations: limit,
    maxCacheWords: Math.min(2 ** 30, Math.floor(DEFAULT_SEARCH_LIMITS.maxCacheWords * factor)),
    maxStates: Math.min(2 ** 25, Math.floor(DEFAULT_SEARCH_LIMITS.maxStates * factor)),
  };
}

function describeExtent({ operations }: ReadHistory): string {
  const clients = new Set(operations.map(({ client }) => client)).size;
  const keys = groupByKey(operations).size;
  const on = keys > 1 ? ` on ${pluralize(keys, 'key')}` : '';
  return `${pluralize(operations.length, 'operation')} of ${pluralize(clients, 'client')}${on}`;
}

/** Prints a note if the history is not linearizable with `--fail mismatch`. */
function noteOtherMeaning(text: string, history: ReadHistory, flags: CheckFlags, terminal: Terminal): void {
  if (flags.fail !== 'no-effect' || history.failedSwaps === 0) return;
  const read = readHistory(text, { model: flags.model, initial: flags.initial, fail: 'mismatch' });
  if ('error' in read) return;
  const { operations, initial } = read.history;
  if (checkHistory(operations, { initial, limits: searchLimits(flags) }).type !== 'not-linearizable') return;
  terminal.note(
    `Note: ${history.failedSwaps} :cas failed. If each of them found a different value than it expected (--fail mismatch), the history is not linearizable.\n`,
  );
}

function reportUnknown(
  { key }: Extract<LinearizabilityVerdict, { type: 'unknown' }>,
  flags: CheckFlags,
  report: Report,
): void {
  const where = key === '' ? '' : ` of key ${key}`;
  const reason = `the search${where} reached its limit of ${flags.limit} configurations, or the memory limit for them`;
  const text = `Unknown: ${reason}. Try again with a higher --limit.\n`;
  report({ linearizable: 'unknown', key, reason }, text);
}

function isPartialHistory(text: string): boolean {
  for (const { line } of linesOf(text)) if (line === PARTIAL_HISTORY) return true;
  return false;
}

function reportPartialHistory(key: string, report: Report): number {
  const where = key === '' ? '' : ` on key ${key}`;
  const reason = `no order explains the requests${where}, but the file can lack earlier requests or those of other clients`;
  const advice = `If it has all requests, delete its line "${PARTIAL_HISTORY}".`;
  report({ linearizable: 'unknown', key, reason }, `Unknown: ${reason}. ${advice}\n`);
  return EXIT.unknown;
}

const OWN_DRAWING = { what: 'a drawing of whitewater check', matches: isHistoryPage };

function reportViolation(
  file: string,
  history: ReadHistory,
  key: string,
  flags: CheckFlags,
  terminal: Terminal,
  report: Report,
): void {
  const operations = groupByKey(history.operations).get(key) ?? [];
  const explanation = explain(operations, history.initial);
  const title = file === '-' ? 'history' : basename(file);
  let drawing: string | undefined;
  if (explanation !== undefined && flags.html !== false) {
    const path = flags.html === true ? `${title}.html` : flags.html;
    const placeOf = (moment: number): string => `line ${history.lines[moment] ?? 0}`;
    const problem = writeOutput(
      { path, inputs: [file], replaces: OWN_DRAWING, option: '--html' },
      historyPage({ title, key, operations, explanation, placeOf }),
    );
    if (problem === undefined) drawing = path;
    else terminal.note(`The drawing is not saved. ${problem}\n`);
  }
  const violation = { history, key, explanation, drawing };
  report(violationJson(violation), violationText(violation));
  if (explanation !== undefined && flags.initial === undefined) {
    suggestInitial(history, operations, explanation.culprit, terminal);
  }
}

/** Suggests `--initial` if a client saw a value that no client had written. The verdict stays as it is. */
function suggestInitial(
  history: ReadHistory,
  operations: readonly HistoryOperation[],
  culprit: HistoryOperation,
  terminal: Terminal,
): void {
  const initial = guessInitialValue(operations, culprit);
  if (initial === undefined) return;
  const value = printValue(initial);
  const line = history.lines[culprit.returnedAt] ?? 0;
  terminal.note(
    `Note: no client had written ${value} when client ${culprit.client} saw it on line ${line}. If every key held ${value} at first, add --initial ${quoteWord(value)}.${describeOtherShells(value)}\n`,
  );
}

interface LinearizabilityViolation {
  readonly history: ReadHistory;
  readonly key: string;
  /** Undefined if the search for the culprit took too long. */
  readonly explanation: Explanation | undefined;
  /** The path of the drawing, if there is one. */
  readonly drawing: string | undefined;
}

function violationJson({ history, key, explanation, drawing }: LinearizabilityViolation): object {
  const operationJson = (operation: HistoryOperation): object => ({
    process: operation.client,
    operation: printOperation(operation),
    invokedOnLine: history.lines[operation.invokedAt],
    returnedOnLine: history.lines[operation.returnedAt],
  });
  return {
    linearizable: false,
    ...(key !== '' && { key }),
    ...(explanation && {
      culprit: operationJson(explanation.culprit),
      stretch: explanation.stretch.operations.map(operationJson),
    }),
    ...(drawing !== undefined && { html: drawing }),
  };
}

function violationText({ history, key, explanation, drawing }: LinearizabilityViolation): string {
  const where = key === '' ? '' : ` for key ${key}`;
  const verdict = `Not linearizable${where} (${describeExtent(history)}).\n`;
  if (explanation === undefined) return `${verdict}The search for the operation that fits nowhere took too long.\n`;
  const { culprit, stretch } = explanation;
  const line = (moment: number): number => history.lines[moment] ?? 0;
  const rows = stretch.operations.map((operation) => {
    const lines = `lines ${line(operation.invokedAt)}-${line(operation.returnedAt)}`;
    const mark = operation.returnedAt === culprit.returnedAt ? '>' : ' ';
    return `${mark} ${lines.padEnd(18)} client ${operation.client.padEnd(5)} ${printOperation(operation)}\n`;
  });
  const condition = stretch.needsInitial ? 'with the initial value' : 'with any earlier value';
  return [
    verdict,
    `The history is linearizable up to line ${line(culprit.returnedAt)}. There, ${printOperation(culprit)} of client ${culprit.client} fits nowhere.\n`,
    `The smallest part that is not linearizable ${condition} is lines ${line(stretch.from)} to ${line(stretch.to)}:\n`,
    ...rows,
    drawing === undefined ? '' : `Drawing: ${drawing}\n`,
  ].join('');
}

/** Checks the invariants of a run or a trace, and the linearizability of its requests if none is missing. */
function checkRecording(recording: Recording, options: OutputOptions, terminal: Terminal): number {
  const { config, invariants, isPartial, names, format, remark, examFailure } = recording;
  const report = startReport(remark, options, terminal);
  const checker =
    recording.origin === 'real'
      ? new RealInvariantChecker(config, 0, invariants)
      : new InvariantChecker(config, { only: invariants, isPartial });
  const clients = new LinearizabilityChecker(undefined, (operation) => !isStaleRead(operation, config.reads));
  let events = 0;
  let crash = '';
  for (const part of recording.events) {
    for (const event of part) {
      events += 1;
      crash ||= describeCrash(event, recording);
      checker.see(event);
      if (examFailure !== undefined) continue;
      const { violation } = checker;
      if (violation !== undefined) {
        const { invariant, section, description } = violation;
        const { title } = invariantCatalog[invariant];
        const said = withNames(description, names);
        const value = { valid: false, violated: invariant, description: said, event: events - 1, atUs: event.atUs };
        const place = `event ${countOf(events)} of ${format}, ${milliseconds(event.atUs)} after the start`;
        report(value, `Violated: ${title} (${section}).\n${said}\nThis is ${place}.\n`);
        return EXIT.no;
      }
      if (hasAllRequests(recording)) clients.see(event);
    }
  }
  const counts = invariants.map((name) => [name, checker.checkCount(name)] as const).filter(([, count]) => count > 0);
  const extent = { events, invariants: Object.fromEntries(counts) };
  if (examFailure !== undefined) {
    const note = remarkOf(describeRecordedFailure(examFailure), remark).remark;
    return reportExamFailure(examFailure, (value, text) => report({ ...value, ...extent, note }, text));
  }
  const verdict = clients.verdict();
  const skips = listSkippedChecks(invariants, checker, clients).map((skip) => ({
    ...skip,
    text: withNames(skip.text, names),
  }));
  const skipped = skips.length > 0 && { skipped: Object.fromEntries(skips.map(({ name, text }) => [name, text])) };
  const skipLines =
    skips.length === 0 ? '' : `Skipped:\n${skips.map(({ title, text }) => `  ${title}. ${text}\n`).join('')}`;
  if (verdict.type === 'not-linearizable') {
    const culprit = clients.explain()?.culprit;
    const description = withMissedWrite(
      `The requests on the key ${JSON.stringify(verdict.key)} are not linearizable.`,
      culprit && clients.findMissedWrite(culprit),
    );
    report({ valid: false, violated: 'linearizability', description, ...skipped }, `${description}\n${skipLines}`);
    return EXIT.no;
  }
  const lines = counts.map(([name, count]) => `  ${invariantCatalog[name].title}: ${pluralize(count, 'check')}\n`);
  const checked = `${skipLines}${lines.length === 0 ? '' : `Checked:\n${lines.join('')}`}`;
  const isPartOfRun = isPartial && recording.origin !== 'program';
  const part = isPartOfRun ? 'The file lacks events of its run, so this verdict covers only a part of that run.\n' : '';
  const text = [
    skips.length === 0 ? 'No violation.' : 'No violation was found, but some checks were skipped.',
    ` This is ${format} with ${pluralize(events, 'event')}.\n${part}${crash}`,
    checked === '' ? 'None of its events is relevant to an invariant.\n' : checked,
  ].join('');
  report({ valid: true, ...extent, ...skipped, ...(isPartOfRun && { isPartial }) }, text);
  return EXIT.ok;
}

/** A crash violates no invariant, but the verdict must not hide that a simulated node stopped by itself. Empty for other events. */
function describeCrash({ atUs, event }: TimelineEvent, { origin }: Recording): string {
  if (origin !== 'simulator' || event.type !== 'action' || event.action.type !== 'crash') return '';
  return `${event.action.node} crashed ${milliseconds(atUs)} after the start: ${event.action.reason}\n`;
}

/** The exam stops at the first broken rule, and knows more rules than the invariants do. */
function reportExamFailure(failure: RecordedFailure, report: Report): number {
  const { rule, requirement, source, what, atUs, caveat } = failure;
  const value = { valid: false, violated: 'exam', rule, description: what, requirement, source, atUs, caveat };
  const place = `The exam found this ${milliseconds(atUs)} after the start.`;
  const lines = [`Violated: a rule of the exam (${source}).`, what, requirement, place, caveat];
  report(value, lines.map((line) => (line === undefined ? '' : `${line}\n`)).join(''));
  return EXIT.no;
}

/**
 * Replaces the ids n1, n2, ... by the names that the trace gives to them, whatever the words around them are. Keys and
 * values are quoted, and stay as they are.
 */
function withNames(text: string, names: Readonly<Record<NodeId, string>>): string {
  return text.replaceAll(/"[^"]*"|\bn\d+\b/g, (found) => names[found] ?? found);
}
