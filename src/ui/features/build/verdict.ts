import { capitalize, listed, pluralize } from '../../../base/text.ts';
import { type Check, checks as allChecks } from '../../../exam/core/checks.ts';
import type { Outcome } from '../../../exam/core/exam.ts';
import type { Slip } from '../../../exam/core/rules/clues.ts';
import { examRules } from '../../../exam/core/rules/exam-rules.ts';
import { type Stage, stages } from '../../../exam/core/subject.ts';
import type { ExamState } from './exam-state.ts';

/** The words above the picture. */
export interface Verdict {
  readonly kind: 'failed' | 'passed' | 'complete' | 'open' | 'waiting';
  readonly title: string;
  readonly text: string;
  /** The place of the rule in the paper. */
  readonly source?: string;
  readonly remark?: string;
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

/** The rule at which a check aims. */
export function hintOf({ scenario }: Check): { readonly text: string; readonly source?: string } {
  if (scenario === undefined) return { text: RANDOM_HINT };
  const { rule, source } = examRules[scenario.aim];
  return { text: rule, source };
}

/** `outcome` is that of `focus`, with its picture once that is known. */
export function verdictOf(exam: ExamState, focus: Check | undefined, outcome: Outcome | undefined): Verdict {
  if (exam.refusal !== undefined) return { kind: 'failed', title: exam.refusal.title, text: exam.refusal.message };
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
      return { ...about, kind: 'open', title: `Not begun: ${focus.title}`, remark: outcome.reason };
    case 'not-reached':
      return {
        ...about,
        kind: 'open',
        title: `Not reached: ${focus.title}`,
        remark: `${outcome.reason} So this proves nothing.`,
      };
    case 'failed': {
      const { rule, source, cause } = examRules[outcome.rule];
      const { title = outcome.what.replace(/\.$/, ''), details, slip } = outcome.clues ?? {};
      return {
        kind: 'failed',
        title,
        text: details === undefined ? rule : `${details} ${rule}`,
        source,
        remark: `The usual cause: ${slip === undefined ? cause : slipCauses[slip]}`,
        pictured: focus.id,
      };
    }
  }
}

/** No check has failed so far. */
function summarize({ checks, outcomes, isEnded }: ExamState): Verdict {
  const having = (type: Outcome['type']): readonly Check[] =>
    checks.filter(({ id }) => outcomes.get(id)?.type === type);
  const passed = having('passed');
  const pictured = (passed.find(({ id }) => id === 'commits-a-write') ?? passed[0] ?? checks[0])?.id;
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
  if (passed.length === 0) return { kind: 'open', title: 'Nothing could be examined', text: '', pictured, ...remark };
  const random = outcomes.get('random-faults');
  const runs = random?.type === 'passed' ? ` and in ${pluralize(random.runs ?? 1, 'run')} with random faults` : '';
  const scenarios = pluralize(passed.filter(({ scenario }) => scenario !== undefined).length, 'scenario');
  return {
    kind: 'complete',
    title: checks.length === allChecks.length ? 'Your Raft passes the exam' : 'Your Raft passes this part of the exam',
    text: `All rules hold in ${scenarios}${runs}.`,
    pictured,
    ...remark,
  };
}
