import { capitalize, listed, pluralize } from '../../../core/base/text.ts';
import { type Check, checks as allChecks } from '../../../exam/core/checks.ts';
import type { Outcome } from '../../../exam/core/exam.ts';
import { groupByCause } from '../../../exam/core/report/causes.ts';
import { conclude, describeShortfall, type Status, statusOf } from '../../../exam/core/report/conclusion.ts';
import { type ExamRuleId, examRules } from '../../../exam/core/rules/exam-rules.ts';
import { explainMissingRuns, type RunCount } from '../../../exam/core/run-count.ts';
import { usualCauseOf } from '../../../exam/core/rules/usual-cause.ts';
import { type Stage, stages } from '../../../exam/core/subject.ts';
import { type ExamState, isInOvertime, runCountOf } from './exam-state.ts';

/** The words above the picture. */
export interface BuildVerdict {
  readonly kind: 'failed' | 'warned' | 'passed' | 'complete' | 'open' | 'waiting';
  readonly title: string;
  readonly text: string;
  /** The place of the rule in the paper. */
  readonly source?: string;
  readonly remark?: string;
  /** The rule that is broken. */
  readonly rule?: ExamRuleId;
  /** The file and the line that the exam blames: `raft.ts:12`. */
  readonly place?: string | undefined;
  /** The calls that led to a panic, the innermost first. */
  readonly stack?: readonly string[] | undefined;
  /** The check whose run is shown below. */
  readonly pictured?: string | undefined;
}

/** The first move in each stage. */
const beginnings: Readonly<Record<Exclude<Stage, 'random'>, string>> = {
  elections: 'when the timer of a follower ends, start an election and send RequestVote to each peer.',
  replication: 'as the leader, append each write to the log, and send it with AppendEntries.',
  crashes: 'save the term, the vote and the log before each answer, and read them at the start.',
  snapshots:
    'save the snapshot of the service, and discard the log up to there. Send the snapshot to a follower that is too far behind.',
};

const RANDOM_HINT = 'All rules hold under random crashes, partitions, and lost, late and repeated messages.';

const openWords = {
  'not-begun': ['Not begun', ''],
  'not-reached': ['Not reached', ' So this proves nothing.'],
  'not-applicable': ['Does not apply', ' This scenario is left out of the count.'],
  'not-judged': ['Not judged', ''],
} as const;

/** The line of the editor's file that a verdict blames. */
export function lineOf({ place = '' }: BuildVerdict): number | undefined {
  const [file, line] = place.split(':');
  return file === 'raft.ts' && line !== undefined ? Number(line) : undefined;
}

/** "200 runs", or "43 of 200 runs" if fewer were completed. Undefined unless they have passed. */
export function describeRuns(outcome: Outcome | undefined): string | undefined {
  if (outcome?.type !== 'passed' && outcome?.type !== 'warned') return undefined;
  const { runs = 1, plannedRuns } = outcome;
  return plannedRuns === undefined ? pluralize(runs, 'run') : `${runs} of ${pluralize(plannedRuns, 'run')}`;
}

/** “All rules hold in 43 of 200 runs” would read as if the other runs had failed. */
function describeRandomFaults({ runs }: RunCount): string {
  return runs === undefined ? '' : ` and in ${pluralize(runs, 'run')} with random faults`;
}

/** The words stay the same while the runs go on, because a screen reader reads each change. */
function describeMissingRuns(exam: ExamState): readonly string[] {
  const count = runCountOf(exam);
  const reasons = explainMissingRuns(count);
  if (count.outOfTime === undefined || !exam.isEnded) return reasons;
  const rest = isInOvertime(exam)
    ? 'The exam plays the rest now, until you edit the code.'
    : 'To play all runs, start whitewater test with --all-runs.';
  return [...reasons, rest];
}

function remarkOf(sentences: readonly string[]): Pick<BuildVerdict, 'remark'> {
  return sentences.length === 0 ? {} : { remark: sentences.join(' ') };
}

function describeLeftOut(count: number): string {
  return count === 0
    ? ''
    : ` ${pluralize(count, 'other scenario does', 'other scenarios do')} not apply to this program.`;
}

/** The rule at which a check aims. */
export function hintOf({ scenario }: Check): { readonly text: string; readonly source?: string } {
  if (scenario === undefined) return { text: RANDOM_HINT };
  const { rule, source } = examRules[scenario.aim];
  return { text: rule, source };
}

/** `outcome` is that of `focus`, with its picture once that is known. */
export function verdictOf(exam: ExamState, focus: Check | undefined, outcome: Outcome | undefined): BuildVerdict {
  if (exam.refusal !== undefined) {
    const { title, message, place } = exam.refusal;
    return { kind: 'failed', title, text: message, place };
  }
  if (focus === undefined) return summarize(exam);
  const about = { ...hintOf(focus), pictured: focus.id };
  switch (outcome?.type) {
    case undefined:
      return {
        ...about,
        kind: 'open',
        title: focus.title,
        remark: exam.isEnded ? 'The exam has ended before it.' : 'It has not run yet.',
      };
    case 'passed':
      return {
        ...about,
        kind: 'passed',
        title: `Passed: ${focus.title}`,
        ...(focus.stage === 'random' && remarkOf(describeMissingRuns(exam))),
      };
    case 'not-begun':
    case 'not-reached': {
      const [label, meaning] = openWords[outcome.why ?? outcome.type];
      return { ...about, kind: 'open', title: `${label}: ${focus.title}`, remark: outcome.reason + meaning };
    }
    case 'warned':
    case 'failed': {
      const { rule, source } = examRules[outcome.rule];
      const { title = outcome.what.replace(/\.$/, ''), details, place, stack } = outcome.clues ?? {};
      if (outcome.rule === 'program-fails' && details !== undefined) {
        // The cause is known, so the usual one would mislead.
        return { kind: outcome.type, rule: outcome.rule, place, title, text: details, pictured: focus.id };
      }
      return {
        kind: outcome.type,
        rule: outcome.rule,
        place,
        title,
        stack,
        text: [details, rule].filter((part) => part !== undefined).join(' '),
        source,
        remark:
          `${outcome.type === 'warned' ? 'This does not fail the exam. ' : ''}The usual cause: ${usualCauseOf(outcome)} ${outcome.attempts ?? ''}`.trimEnd(),
        pictured: focus.id,
      };
    }
  }
}

/** No check has failed so far. */
function summarize(exam: ExamState): BuildVerdict {
  const { checks, outcomes, isEnded, gap } = exam;
  const { type, shortfalls } = conclude(exam);
  const having = (status: Status): readonly Check[] => checks.filter(({ id }) => statusOf(outcomes.get(id)) === status);
  const clean = having('passed');
  const passed = checks.filter((check) => clean.includes(check) || outcomes.get(check.id)?.type === 'warned');
  const pictured = (clean.find(({ id }) => id === 'commits-a-write') ?? clean[0] ?? checks[0])?.id;
  const areAimedDone = checks.every(({ id, scenario }) => scenario === undefined || outcomes.has(id));
  if (!isEnded && (!areAimedDone || passed.length === 0)) {
    const title =
      passed.length === 0
        ? 'The exam is running'
        : `${pluralize(passed.length, 'scenario passes', 'scenarios pass')} so far`;
    return { kind: 'waiting', title, text: '' };
  }
  const unreached = having('not-reached').length;
  const remark = remarkOf([
    ...(unreached > 0
      ? [`${pluralize(unreached, 'scenario was', 'scenarios were')} not reached, which proves nothing.`]
      : []),
    ...describeMissingRuns(exam),
  ]);
  // A beginner always has some stages left, so those get the next step instead of a warning.
  const obstacles = shortfalls.filter((one) => one.type !== 'not-begun');
  if (type === 'partial' && obstacles.length > 0) {
    return {
      kind: 'open',
      title: 'The exam is partial',
      text: obstacles.map((one) => (one.type === 'gap' && gap ? gap.reason : describeShortfall(one))).join(' '),
      remark: `Nothing fails${isEnded ? '' : ' so far'}, but that is not a pass. Choose a scenario to see its result.`,
      pictured,
    };
  }
  const [next] = having('not-begun');
  const missing = next && outcomes.get(next.id);
  if (next !== undefined && missing?.type === 'not-begun') {
    const done = [...new Set(passed.map(({ stage }) => stage))].filter(
      (stage) => stage !== 'random' && !having('not-begun').some((check) => check.stage === stage),
    );
    const title =
      done.length === 0 ? `Begin with ${next.stage}` : `${capitalize(listed(done))} pass. Next: ${next.stage}`;
    return {
      kind: done.length === 0 ? 'open' : 'passed',
      title,
      text: `${missing.reason} To do: ${beginnings[next.stage === 'random' ? 'elections' : next.stage]}`,
      pictured,
      ...remark,
    };
  }
  if (!isEnded) {
    return {
      kind: 'passed',
      title: 'No scenario fails',
      text: `${stages.random.title} are still running.`,
      pictured,
      ...remark,
    };
  }
  if (type !== 'passed') return { kind: 'open', title: 'Nothing could be examined', text: '', pictured, ...remark };
  const warnings = groupByCause(outcomes).length;
  const count = runCountOf(exam);
  const title = `Your Raft passes ${checks.length === allChecks.length ? 'the exam' : 'this part of the exam'}${count.outOfTime ? ' so far' : ''}`;
  const scenarios = pluralize(passed.filter(({ scenario }) => scenario !== undefined).length, 'scenario');
  return {
    kind: 'complete',
    title: warnings === 0 ? title : `${title}, with ${pluralize(warnings, 'warning')}`,
    text: `${warnings === 0 ? 'All rules hold' : 'Nothing is unsafe or stuck'} in ${scenarios}${describeRandomFaults(count)}.${describeLeftOut(having('not-applicable').length)}`,
    pictured,
    ...remark,
  };
}
