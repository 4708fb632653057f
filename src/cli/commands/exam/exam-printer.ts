import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '../../../base/errors.ts';
import type { Check } from '../../../exam/core/checks.ts';
import type { ExamEvent, Outcome } from '../../../exam/core/exam.ts';
import type { ExamFailure } from '../../../exam/core/report/failure.ts';
import { stages } from '../../../exam/core/subject.ts';
import { describeResult, describeTotals } from './exam-text.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../../terminal.ts';

export interface PrinterFlags extends OutputOptions {
  readonly runs: number;
  /** The folder for the runs that fail. */
  readonly out: string;
  readonly mapping?: string;
}

/** The reason if the whole stage is not begun. Single scenarios of a later stage can lack only the writes. */
function missingStageIn({ stage }: Check, outcome: Outcome): string | undefined {
  if (outcome.type !== 'not-begun') return undefined;
  return stage === 'replication' || outcome.reason !== stages.replication.missing ? outcome.reason : undefined;
}

/** Prints results as they come, and saves the failures. */
export class ExamPrinter {
  readonly #chosen: readonly Check[];
  readonly #flags: PrinterFlags;
  readonly #terminal: Terminal;
  readonly #outcomes: Outcome[] = [];
  #stage: Check['stage'] | undefined;
  #refusal: Extract<ExamEvent, { readonly type: 'refused' }> | undefined;

  constructor(chosen: readonly Check[], flags: PrinterFlags, terminal: Terminal) {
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
    const line = reason === undefined ? describeResult(check, outcome, file, this.#flags.mapping) : stageLine;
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
