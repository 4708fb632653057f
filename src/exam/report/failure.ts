import type { NodeId } from '../../raft/types.ts';
import type { Run } from '../../timeline/run/run.ts';
import type { ExamPlay } from '../exam-play.ts';
import { type ExamRuleId, examRules, type Finding } from '../rules/exam-rules.ts';
import type { Subject } from '../subject.ts';
import { type Picture, pictureOf } from './picture.ts';

/** A broken rule, explained with the shortest run that was found. */
export interface ExamFailure extends Picture {
  readonly rule: ExamRuleId;
  readonly node: NodeId;
  /** What happened. */
  readonly what: string;
  /** The place in the paper. */
  readonly source: string;
  /** The rule of the paper, as a sentence. */
  readonly requirement: string;
  readonly cause: string;
  readonly seed: number;
  readonly nodes: number;
}

export function describeFailure(subject: Subject, run: Run, play: ExamPlay, finding: Finding): ExamFailure {
  const { rule, node, what } = finding;
  const { source, rule: requirement, cause } = examRules[rule];
  const picture = pictureOf(subject, run, play, finding);
  return { rule, node, what, source, requirement, cause, seed: run.seed, nodes: run.config.nodes, ...picture };
}
