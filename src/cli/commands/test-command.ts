import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { decodeText } from '../../base/decode-text.ts';
import { errorMessage } from '../../base/errors.ts';
import { jsonFault } from '../../base/json-fault.ts';
import { shown } from '../../base/text.ts';
import { type Check, checks } from '../../exam/checks.ts';
import type { ExamEvent, Outcome } from '../../exam/exam.ts';
import { type Mapping, parseMapping } from '../../exam/program/dialect.ts';
import type { ExamFailure } from '../../exam/report/failure.ts';
import { stages } from '../../exam/subject.ts';
import { describeReadError } from '../../server/system/system-errors.ts';
import { MAX_SEED } from '../../timeline/run/run.ts';
import { runExam } from '../../tools/exam/run-exam.ts';
import { describeResult, describeTotals } from '../exam-text.ts';
import { helpText } from '../help-text.ts';
import { parsePositiveInteger } from '../option-parsers.ts';
import { onStopSignal } from '../signals.ts';
import { type AddCommand, EXIT, printResult, reportError, type Terminal } from '../terminal.ts';

interface TestFlags {
  readonly json?: true;
  readonly list?: true;
  readonly seed: number;
  readonly only?: string;
  readonly runs: number;
  readonly mapping?: string;
  readonly out: string;
  readonly stepTimeout: number;
}

/** Leaves a minute for the aimed scenarios of a slow program, which always run. */
const BUDGET_MS = 180_000;

const help = `
The exam runs your Raft on a simulated network. Aimed scenarios come first, in four stages, and then random faults. A failure names the
rule of the paper that it breaks, and comes with the shortest run that shows it. See docs/playground/exam.md.

Examples:
  whitewater test raft.ts                  a class in TypeScript or JavaScript
  whitewater test -- python3 raft.py       any program that speaks the protocol as JSON lines
  whitewater test raft.ts --only crashes   one stage

Output with --json, one line for each scenario, and then the totals:
  {"type":"result","id":…,"stage":…,"title":…,"outcome":"passed"}      or "not-reached", "not-begun" with a "reason"
  {"type":"result",…,"outcome":"failed","rule":…,"what":…}             the first of a rule also has "steps", "prints" and "file"
  {"type":"totals","passed":…,"failed":…,"notReached":…,"notBegun":…,"notRun":…}
  {"error":"…"}                                                        the program could not be examined

Exit codes:
  0  at least one stage was examined, and all rules hold
  1  a rule is broken, the cluster stalls, or the program fails or hangs after its start
  2  the program does not build or start, or an option is invalid
  3  nothing could be examined, the program is not deterministic, or the exam was stopped`;

/** `whitewater test`: examines another implementation of Raft. */
export const addTestCommand: AddCommand = (program, terminal, exit) => {
  program
    .command('test')
    .description('Examine your own Raft, and name the rule that it breaks')
    .argument('[program...]', 'a file in TypeScript or JavaScript, or after -- a command')
    .option('--only <names>', 'stages or scenarios to run, with commas between them')
    .option('--list', 'print the names of the stages and scenarios')
    .addOption(
      new Option('--seed <number>', 'seed of the timeouts and the random faults').argParser(parseSeed).default(1),
    )
    .option('--runs <count>', 'number of runs with random faults', parsePositiveInteger, 200)
    .option('--mapping <file>', 'JSON file with your names of fields and messages')
    .option('--out <folder>', 'folder for the runs that fail', 'whitewater-failures')
    .option('--step-timeout <ms>', 'real time for one step; a start gets 12 times as much', parsePositiveInteger, 5_000)
    .option('--json', 'print JSON')
    .addHelpText('after', helpText(help))
    .action(async (words: string[], flags: TestFlags) => exit(await test(words, flags, terminal)));
};

function parseSeed(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= MAX_SEED) return Number(text);
  throw new InvalidArgumentError(`It must be a whole number from 0 to ${MAX_SEED}.`);
}

async function test(words: readonly string[], flags: TestFlags, terminal: Terminal): Promise<number> {
  if (flags.list === true) {
    for (const { id, stage, title } of checks) {
      printResult(terminal, flags, { id, stage, title }, `${stage.padEnd(13)}${id.padEnd(34)}${title}\n`);
    }
    return EXIT.ok;
  }
  const refuse = (message: string): number => reportError(terminal, flags, message, EXIT.invalid);
  const [first] = words;
  if (first === undefined) return refuse('Name your program: whitewater test raft.ts, or whitewater test -- COMMAND.');
  const names = flags.only?.split(',').map((name) => name.trim());
  const unknown = names?.find((name) => !checks.some(({ id, stage }) => name === id || name === stage));
  if (unknown !== undefined) {
    return refuse(`There is no stage or scenario ${shown(unknown)}. --list prints their names.`);
  }
  const mapping = flags.mapping === undefined ? {} : readMapping(flags.mapping);
  if ('error' in mapping) return refuse(mapping.error);
  const chosen = checks.filter(({ id, stage }) => names?.some((name) => name === id || name === stage) ?? true);
  const isScript = words.length === 1 && /\.[cm]?[jt]s$/.test(first) && !process.argv.includes('--');
  const printer = new ExamPrinter(chosen, flags, terminal);
  const { signal } = onStopSignal();
  await runExam({
    program: isScript ? { script: first } : { command: words },
    options: {
      seed: flags.seed,
      mapping,
      checks: chosen.map(({ id }) => id),
      randomRuns: flags.runs,
      budgetMs: BUDGET_MS,
      explained: [],
    },
    stepMs: flags.stepTimeout,
    thread: new URL('./exam-thread.mjs', import.meta.url),
    signal,
    onEvent: (event) => printer.print(event),
  });
  return printer.finish(signal.aborted);
}

function readMapping(path: string): Mapping | { readonly error: string } {
  let text: string | undefined;
  try {
    ({ text } = decodeText(readFileSync(path)));
    const mapping = parseMapping(JSON.parse(text));
    return 'error' in mapping ? { error: `${path}: ${mapping.error}` } : mapping;
  } catch (error) {
    return {
      error:
        text === undefined
          ? describeReadError(path, error)
          : `${path}: Line ${jsonFault(text).line} is not valid JSON.`,
    };
  }
}

/** The reason if the whole stage is not begun. Single scenarios of a later stage can lack only the writes. */
function missingStageIn({ stage }: Check, outcome: Outcome): string | undefined {
  if (outcome.type !== 'not-begun') return undefined;
  return stage === 'replication' || outcome.reason !== stages.replication.missing ? outcome.reason : undefined;
}

/** Prints results as they come, and saves the failures. */
class ExamPrinter {
  readonly #chosen: readonly Check[];
  readonly #flags: TestFlags;
  readonly #terminal: Terminal;
  readonly #outcomes: Outcome[] = [];
  #stage: Check['stage'] | undefined;
  #refusal: Extract<ExamEvent, { readonly type: 'refused' }> | undefined;

  constructor(chosen: readonly Check[], flags: TestFlags, terminal: Terminal) {
    this.#chosen = chosen;
    this.#flags = flags;
    this.#terminal = terminal;
    terminal.progress('Starting the program…');
  }

  print(event: ExamEvent): void {
    if (event.type === 'surveyed') return;
    if (event.type === 'refused') {
      this.#refusal = event;
      return;
    }
    const check = this.#chosen.find(({ id }) => id === event.id);
    if (check === undefined) return;
    if (event.type === 'result') return this.#printResult(check, event.outcome);
    const run = event.run === undefined ? '' : `, run ${event.run} of ${this.#flags.runs}`;
    this.#terminal.progress(`${this.#outcomes.length + 1} of ${this.#chosen.length}: ${check.title}${run}…`);
  }

  /** Returns the exit code. */
  finish(wasStopped: boolean): number {
    const count = (type: Outcome['type']): number => this.#outcomes.filter((outcome) => outcome.type === type).length;
    if (this.#refusal !== undefined) {
      const code = this.#refusal.reason === 'does-not-start' ? EXIT.invalid : EXIT.unknown;
      return reportError(this.#terminal, this.#flags, this.#refusal.message, count('failed') > 0 ? EXIT.no : code);
    }
    const notRun = this.#chosen.length - this.#outcomes.length;
    const totals = {
      passed: count('passed'),
      failed: count('failed'),
      notReached: count('not-reached'),
      notBegun: count('not-begun'),
      notRun,
    };
    printResult(this.#terminal, this.#flags, { type: 'totals', ...totals }, describeTotals(this.#outcomes, notRun));
    if (totals.failed > 0) return EXIT.no;
    return totals.passed > 0 && !wasStopped ? EXIT.ok : EXIT.unknown;
  }

  #printResult(check: Check, outcome: Outcome): void {
    const { id, stage, title } = check;
    const failure = outcome.type === 'failed' ? outcome.failure : undefined;
    const file = failure && this.#save(id, failure);
    const isFirst = this.#stage !== stage;
    // A stage that is not begun takes one line.
    const reason = missingStageIn(check, outcome);
    const stageLine = isFirst ? `  not begun   ${reason}\n` : '';
    const line = reason === undefined ? describeResult(check, outcome, file) : stageLine;
    const { type, ...details } =
      outcome.type === 'failed' ? { type: outcome.type, rule: outcome.rule, what: outcome.what } : outcome;
    const value = {
      type: 'result',
      id,
      stage,
      title,
      outcome: type,
      ...details,
      ...failure,
      timeline: undefined,
      run: undefined,
      file,
    };
    printResult(this.#terminal, this.#flags, value, `${isFirst ? `${stages[stage].title}\n` : ''}${line}`);
    this.#outcomes.push(outcome);
    this.#stage = stage;
  }

  /** Returns the path, or undefined if it cannot be written. */
  #save(id: string, { timeline }: ExamFailure): string | undefined {
    const path = join(this.#flags.out, `${id}.ndjson`);
    try {
      mkdirSync(this.#flags.out, { recursive: true });
      writeFileSync(path, timeline);
      return path;
    } catch (error) {
      this.#terminal.note(`Cannot write the run to ${path}: ${errorMessage(error)}\n`);
      return undefined;
    }
  }
}
