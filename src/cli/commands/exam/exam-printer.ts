import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { detectFormat } from '../../../core/check/file-format.ts';
import type { Check } from '../../../exam/core/checks.ts';
import type { ExamEvent, Outcome } from '../../../exam/core/exam.ts';
import type { ExamFailure } from '../../../exam/core/report/failure.ts';
import { type Cause, groupByCause } from '../../../exam/core/report/causes.ts';
import { conclude, type Conclusion } from '../../../exam/core/report/conclusion.ts';
import { examRules } from '../../../exam/core/rules/exam-rules.ts';
import { describeCauses } from './cause-text.ts';
import {
  type CheckResult,
  describeFewerStages,
  describeGap,
  describePartial,
  describeStage,
  describeTotals,
  runCountIn,
} from './exam-text.ts';
import { describeFolderError } from '../../../adapter/server/system/system-errors.ts';
import { writeOutput } from '../../files/output-files.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';

export interface PrinterFlags extends OutputOptions {
  readonly seed: number;
  readonly runs: number;
  /** The folder for the runs that fail. */
  readonly out: string;
  readonly mapping?: string;
  readonly only?: string;
}

/** The fields of an outcome in `--json`. A check with a warning has passed. */
function fieldsOf(outcome: Outcome): object {
  const { type, ...details } = outcome;
  const fields = { outcome: type === 'warned' ? 'passed' : type, ...details };
  if (!('rule' in outcome)) return fields;
  const { rule, clues, failure } = outcome;
  const hidden = { failure: undefined, timeline: undefined, run: undefined };
  return { ...fields, kind: examRules[rule].kind, place: clues?.place, ...failure, ...hidden };
}

/** The files that a program reads are unknown, so only timelines are replaced. */
const TIMELINE = { what: 'a timeline', matches: (start: string) => start === '' || detectFormat(start) === 'timeline' };

const exitCodes: Readonly<Record<Conclusion['type'], number>> = {
  failed: EXIT.no,
  partial: EXIT.unknown,
  open: EXIT.unknown,
  passed: EXIT.ok,
};

/** Prints each stage when it ends, and then the causes of the failures. It saves their runs. */
export class ExamPrinter {
  readonly #chosen: readonly Check[];
  readonly #flags: PrinterFlags;
  readonly #terminal: Terminal;
  readonly #results: CheckResult[] = [];
  readonly #otherWarnings: (readonly [id: string, outcome: Outcome])[] = [];
  readonly #files = new Map<string, string>();
  /** The stages that have results, but no line yet. */
  readonly #openStages = new Set<Check['stage']>();
  #survey: Extract<ExamEvent, { readonly type: 'surveyed' }> | undefined;
  #refusal: Extract<ExamEvent, { readonly type: 'refused' }> | undefined;

  constructor(chosen: readonly Check[], flags: PrinterFlags, terminal: Terminal) {
    this.#chosen = chosen;
    this.#flags = flags;
    this.#terminal = terminal;
    terminal.progress('Starting the program…');
  }

  print(event: ExamEvent): void {
    if (event.type === 'surveyed') {
      // After a hang, a new thread surveys the program again.
      const notes = this.#survey === undefined ? (event.notes ?? []) : [];
      if (notes.length > 0) this.#printText(`${notes.join('\n')}\n\n`);
      this.#survey ??= event;
      return;
    }
    if (event.type === 'refused') {
      this.#refusal = event;
      return;
    }
    const check = this.#chosen.find(({ id }) => id === event.id);
    if (check === undefined) return;
    if (event.type === 'result') return this.#printResult(check, event);
    const run = event.run === undefined ? '' : `, run ${event.run} of ${this.#flags.runs}`;
    this.#terminal.progress(`${this.#results.length + 1} of ${this.#chosen.length}: ${check.title}${run}…`);
  }

  /** Prints the text that waits for the end of the exam. */
  printCauses(): readonly Cause[] {
    const causes = groupByCause([
      ...this.#results.map(({ check, outcome }) => [check.id, outcome] as const),
      ...this.#otherWarnings,
    ]);
    for (const stage of this.#openStages) this.#printStage(stage);
    // A refusal says by itself why the other checks have not run.
    const { shortfalls } = this.#conclude(this.#refusal === undefined);
    if (shortfalls.length > 0) this.#printText(`\n${describePartial(shortfalls)}`);
    this.#printText(
      describeCauses(causes, { ...this.#flags, files: this.#files, isSingleCheck: this.#chosen.length === 1 }),
    );
    if (this.#survey?.gap !== undefined) this.#printText(describeGap(this.#survey.gap));
    return causes;
  }

  /** Prints the causes and the totals. Returns the exit code. */
  finish(wasStopped: boolean): number {
    const results = this.#results;
    const count = (type: Outcome['type']): number => results.filter(({ outcome }) => outcome.type === type).length;
    const { notes = [], gap } = this.#survey ?? {};
    const causes = this.printCauses();
    if (this.#refusal !== undefined) {
      const code = this.#refusal.reason === 'does-not-start' ? EXIT.invalid : EXIT.unknown;
      return reportError(this.#terminal, this.#flags, this.#refusal.message, count('failed') > 0 ? EXIT.no : code);
    }
    const notRun = this.#chosen.length - results.length;
    const { type, shortfalls } = this.#conclude(true);
    const totals = {
      ...(shortfalls.length > 0 && { partial: shortfalls }),
      passed: count('passed') + count('warned'),
      failed: count('failed'),
      notReached: count('not-reached'),
      notBegun: count('not-begun'),
      notRun,
      warnings: causes.filter(({ kind }) => kind === 'warning').length,
      ...(notes.length > 0 && { notes }),
      gap,
      outOfTime: runCountIn(results).outOfTime,
    };
    if (shortfalls.some((one) => one.type === 'not-begun')) {
      this.#printText(describeFewerStages(results, this.#flags.only));
    }
    printResult(
      this.#terminal,
      this.#flags,
      { type: 'totals', ...totals },
      describeTotals(results, notRun, totals.warnings, type === 'partial'),
    );
    return exitCodes[wasStopped && type === 'passed' ? 'open' : type];
  }

  #conclude(isEnded: boolean): Conclusion {
    const outcomes = new Map(this.#results.map(({ check, outcome }) => [check.id, outcome]));
    return conclude({ checks: this.#chosen, outcomes, gap: this.#survey?.gap, isEnded });
  }

  #printResult(check: Check, { outcome, otherWarnings }: Extract<ExamEvent, { readonly type: 'result' }>): void {
    const { id, stage, title } = check;
    for (const warning of otherWarnings ?? []) this.#otherWarnings.push([id, { type: 'warned', ...warning }]);
    const file = 'rule' in outcome ? outcome.failure && this.#save(id, outcome.failure) : undefined;
    if (file !== undefined) this.#files.set(id, file);
    if (this.#flags.json === true) {
      printResult(
        this.#terminal,
        this.#flags,
        { type: 'result', id, stage, title, ...fieldsOf(outcome), file, otherWarnings },
        '',
      );
    }
    this.#results.push({ check, outcome });
    this.#openStages.add(stage);
    if (this.#resultsOf(stage).length === this.#chosen.filter((one) => one.stage === stage).length) {
      this.#printStage(stage);
    }
  }

  #resultsOf(stage: Check['stage']): readonly CheckResult[] {
    return this.#results.filter(({ check }) => check.stage === stage);
  }

  #printStage(stage: Check['stage']): void {
    this.#openStages.delete(stage);
    this.#printText(describeStage(stage, this.#resultsOf(stage), this.#survey?.gap?.reason));
  }

  #printText(text: string): void {
    if (this.#flags.json !== true && text !== '') this.#terminal.out(text);
  }

  /** Returns the path, or undefined if it cannot be written. */
  #save(id: string, { timeline }: ExamFailure): string | undefined {
    const path = join(this.#flags.out, `${id}.ndjson`);
    let problem: string | undefined;
    try {
      mkdirSync(this.#flags.out, { recursive: true });
    } catch (error) {
      problem = describeFolderError(this.#flags.out, error);
    }
    problem ??= writeOutput({ path, inputs: [], replaces: TIMELINE }, timeline);
    if (problem === undefined) return path;
    this.#terminal.note(`The run is not saved. ${problem}\n`);
    return undefined;
  }
}
