import { capitalize, listed, pluralize } from '../../../base/text.ts';
import { type Check, checks as allChecks } from '../../../exam/core/checks.ts';
import type { Outcome } from '../../../exam/core/exam.ts';
import { groupByCause } from '../../../exam/core/report/causes.ts';
import { conclude, describeShortfall, type Status, statusOf } from '../../../exam/core/report/conclusion.ts';
import type { Slip } from '../../../exam/core/rules/clues.ts';
import { type ExamRuleId, examRules } from '../../../exam/core/rules/exam-rules.ts';
import { type Stage, stages } from '../../../exam/core/subject.ts';
import type { ExamState } from './exam-state.ts';

/** The words above the picture. */
export interface Verdict {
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
const beginnings: Readonly<Record<Stage, string>> = {
  elections: 'When the timer of a follower ends, it starts an election and sends RequestVote to each peer.',
  replication: 'The leader appends each write to its log, and sends it with AppendEntries.',
  crashes: 'A node saves its term, its vote and its log before it answers, and reads them when it starts.',
  snapshots:
    'A node saves the snapshot of its service and discards the log up to there. A follower that is too far behind gets the snapshot.',
  random: '',
};

const RANDOM_HINT = 'All rules hold under random crashes, partitions, and lost, late and repeated messages.';

const slipCauses: Readonly<Record<Slip, string>> = {
  'undefined-name': 'A name is misspelled, or a field or method lacks "this." before it.',
  'not-a-function': 'A method is misspelled, or is not written yet.',
  'endless-loop': 'Nothing in the loop changes its condition.',
};

const openWords = {
  'not-begun': ['Not begun', ''],
  'not-reached': ['Not reached', ' So this proves nothing.'],
  'not-applicable': ['Does not apply', ' This scenario is left out of the count.'],
  'not-judged': ['Not judged', ''],
} as const;

/** The line of the editor's file that a verdict blames. */
export function lineOf({ place = '' }: Verdict): number | undefined {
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
function describeRandomFaults(outcome: Outcome | undefined): string {
  const runs = describeRuns(outcome);
  if (outcome === undefined || runs === undefined) return '';
  return 'plannedRuns' in outcome
    ? ` and under random faults. The exam completed ${runs}`
    : ` and in ${runs} with random faults`;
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
export function verdictOf(exam: ExamState, focus: Check | undefined, outcome: Outcome | undefined): Verdict {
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
      return { ...about, kind: 'passed', title: `Passed: ${focus.title}` };
    case 'not-begun':
    case 'not-reached': {
      const [label, meaning] = openWords[outcome.why ?? outcome.type];
      return { ...about, kind: 'open', title: `${label}: ${focus.title}`, remark: outcome.reason + meaning };
    }
    case 'warned':
    case 'failed': {
      const { rule, source, cause } = examRules[outcome.rule];
      const { title = outcome.what.replace(/\.$/, ''), details, slip, place, stack } = outcome.clues ?? {};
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
          `${outcome.type === 'warned' ? 'This does not fail the exam. ' : ''}The usual cause: ${slip === undefined ? cause : slipCauses[slip]} ${outcome.attempts ?? ''}`.trimEnd(),
        pictured: focus.id,
      };
    }
  }
}

/** No check has failed so far. */
function summarize(exam: ExamState): Verdict {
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
  const remark = unreached > 0 && {
    remark: `${pluralize(unreached, 'scenario was', 'scenarios were')} not reached, which proves nothing.`,
  };
  if (type === 'partial') {
    return {
      kind: 'open',
      title: 'The exam is partial',
      text: shortfalls.map((one) => (one.type === 'gap' && gap ? gap.reason : describeShortfall(one))).join(' '),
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
      text: `${missing.reason} ${beginnings[next.stage]}`,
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
  const title = `Your Raft passes ${checks.length === allChecks.length ? 'the exam' : 'this part of the exam'}`;
  const scenarios = pluralize(passed.filter(({ scenario }) => scenario !== undefined).length, 'scenario');
  return {
    kind: 'complete',
    title: warnings === 0 ? title : `${title}, with ${pluralize(warnings, 'warning')}`,
    text: `${warnings === 0 ? 'All rules hold' : 'Nothing is unsafe or stuck'} in ${scenarios}${describeRandomFaults(outcomes.get('random-faults'))}.${describeLeftOut(having('not-applicable').length)}`,
    pictured,
    ...remark,
  };
}
