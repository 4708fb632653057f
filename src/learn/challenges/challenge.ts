import * as v from 'valibot';
import { listed, oneLine } from '../../core/base/text.ts';
import { readYaml, type TextLine, type YamlFile } from '../../core/yaml/yaml-file.ts';
import { ClusterError } from '../../play/control/cluster-error.ts';
import type { Condition } from '../conditions/condition.ts';
import { describeCondition } from '../conditions/describe-condition.ts';
import { parseCondition } from '../conditions/parse-condition.ts';
import { parseScenarioCommand, parseScenarioLine } from '../stories/scenario-line.ts';
import { findScriptErrors, type StoryError } from '../stories/script-errors.ts';
import {
  lines,
  MAX_STORY_BYTES,
  oneOrMore,
  readItems,
  readLines,
  readStoryFile,
  sharedFields,
  text,
  valueAt,
} from '../stories/story-file.ts';
import {
  describeStoryErrors,
  oneOf,
  readWrittenSteps,
  resolveSteps,
  stepsSchema,
  type Story,
} from '../stories/story.ts';
import { type GoalPart, parseGoalPart } from './goal.ts';
import { BY_HAND, moveNames } from './moves.ts';
import { mustHave } from '../../core/base/must-have.ts';

/** A story with a goal, as docs/learn/challenges.md describes its file. `summary` is the task. */
export interface Challenge extends Story {
  /** The texts of the steps, which are played before a person takes over. */
  readonly intro: readonly string[];
  readonly goal: readonly (GoalPart & TextLine)[];
  /** Conditions that must stay true. */
  readonly keep: readonly GoalPart[];
  readonly allowedMoves: readonly string[];
  /** The constraints, as sentences. */
  readonly limits: readonly string[];
  /** Empty if the file has none. */
  readonly solution: readonly TextLine[];
  /** The moves of a good solution. Undefined if the file has neither a par nor a solution. */
  readonly par: number | undefined;
  readonly hint?: string;
}

const conditions = v.pipe(
  v.custom((given) => typeof given === 'string' || Array.isArray(given), 'must be a condition or a list of them'),
  oneOrMore(text),
);
const whole = 'must be a whole number from 0';
const moves = v.optional(oneOrMore(oneOf(moveNames)));

const challengeSchema = v.strictObject(
  {
    ...sharedFields,
    steps: v.optional(stepsSchema, []),
    goal: v.pipe(conditions, v.minLength(1, mustHave('at least one condition'))),
    keep: v.optional(conditions),
    allow: moves,
    forbid: moves,
    par: v.optional(v.pipe(v.number(whole), v.safeInteger(whole), v.minValue(0, whole))),
    hint: v.exactOptional(text),
    solution: v.nullish(v.lazy((given) => (Array.isArray(given) ? oneOrMore(text) : lines))),
  },
  'must be an object',
);

/** Returns true if a story file has a goal or a solution. A file with invalid YAML has the same errors as a story. */
export function isChallengeFile(yaml: string): boolean {
  if (yaml.length > MAX_STORY_BYTES) return false;
  const file = readYaml(yaml, () => true);
  return !('errors' in file) && ['goal', 'solution'].some((field) => valueAt(file, [field]) !== undefined);
}

/** Reads a challenge from YAML, or finds all its errors. */
export function readChallenge(yaml: string): Challenge | { readonly errors: readonly StoryError[] } {
  const read = readStoryFile(yaml, challengeSchema, 'The challenge', ['par']);
  if (!('file' in read)) return read;
  const { file, world } = read;
  const start = readLines(file, ['start']);
  const written = readWrittenSteps(file);
  const solution = (Array.isArray(valueAt(file, ['solution'])) ? readItems : readLines)(file, ['solution']);
  const goal = readConditions(file, 'goal');
  const keep = readConditions(file, 'keep');
  const scripts = [
    { do: start, check: [] },
    ...written.map(({ parts }) => parts),
    { do: solution.filter((line) => findAwaitedGoal(line.text) === undefined), check: [] },
  ];
  const errors = [...[read, goal, keep, ...written].flatMap((one) => one.errors), ...findScriptErrors(scripts, world)];
  if (read.fields === undefined || errors.length > 0) return { errors };
  const { allow, forbid = [], ...fields } = read.fields;
  const named = allow ?? moveNames.filter((name) => name !== BY_HAND);
  const startsByHand = [...start, ...written.flatMap(({ parts }) => parts.do)].some(switchesToHand);
  const allowedMoves = (startsByHand && !named.includes(BY_HAND) ? [...named, BY_HAND] : named).filter(
    (name) => !forbid.includes(name),
  );
  const limits = keep.parts.map(({ condition }) => `At all times, ${describeCondition(condition)}.`);
  if (allow !== undefined) limits.unshift(`Allowed moves: ${listed(allowedMoves) || 'none'}.`);
  else if (forbid.length > 0) limits.unshift(`Forbidden moves: ${listed(forbid)}.`);
  return {
    ...fields,
    ...read.fromLogs,
    start,
    steps: resolveSteps(fields.steps, written),
    intro: fields.steps.flatMap(({ say, ask }) => (ask ? [say, `${ask.question} ${ask.because}`] : [say])),
    goal: goal.parts,
    keep: keep.parts,
    allowedMoves,
    limits,
    solution,
    par: fields.par ?? (solution.length === 0 ? undefined : solution.filter(isMove).length),
  };
}

/** As {@link readChallenge}, but throws a {@link ClusterError} that lists the errors. */
export function parseChallenge(yaml: string): Challenge {
  const challenge = readChallenge(yaml);
  if ('errors' in challenge) throw new ClusterError(describeStoryErrors(challenge.errors));
  return challenge;
}

/**
 * In a solution, the judge awaits these in steps of 50 ms, as it does `then` and `for`. Any other `until` ends at the first moment
 * at which it is true. The run of a stored solution depends on the difference.
 */
const awaitedByJudge: ReadonlySet<Condition['type']> = new Set([
  'leaders',
  'leaders-in-one-term',
  'leaders-disagree',
  'leader-changes',
  'term-reached',
  'all-up',
  'at-least-stopped',
  'at-most-stopped',
  'at-most-cut',
  'incident',
]);

/** Returns the goal of a line of a solution, if the judge awaits it: `until two leaders`, `until no leader for 100ms`. */
export function findAwaitedGoal(written: string): GoalPart | undefined {
  const line = parseScenarioLine(written);
  if ('error' in line || line.type !== 'until') return undefined;
  const condition = parseCondition(line.condition);
  if ('type' in condition && !awaitedByJudge.has(condition.type)) return undefined;
  const part = parseGoalPart(line.condition);
  return 'error' in part ? undefined : part;
}

function switchesToHand(written: TextLine): boolean {
  const line = parseScenarioLine(written.text);
  const meant = 'command' in line ? parseScenarioCommand(line.command, []) : line;
  return 'action' in meant && meant.action.type === 'set-by-hand' && meant.action.isOn;
}

function isMove(written: TextLine): boolean {
  const line = parseScenarioLine(written.text);
  return 'type' in line && !['wait', 'advance', 'until', 'show'].includes(line.type);
}

function readConditionLines(file: YamlFile, field: 'goal' | 'keep'): readonly TextLine[] {
  return readLines(file, [field], (line) => !('error' in parseGoalPart(line)));
}

/** Returns the value of `goal` or `keep` without the comments among its lines. Undefined if it has only comments. */
export function readBareConditions(file: YamlFile, field: 'goal' | 'keep'): unknown {
  const value = valueAt(file, [field]);
  if (!v.is(text, value)) return value;
  return (
    readConditionLines(file, field)
      .map((line) => line.text)
      .join('\n') || undefined
  );
}

function readConditions(
  file: YamlFile,
  field: 'goal' | 'keep',
): { readonly parts: Challenge['goal']; readonly errors: readonly StoryError[] } {
  const parts: (GoalPart & TextLine)[] = [];
  const errors: StoryError[] = [];
  const items = Array.isArray(valueAt(file, [field])) ? readItems(file, [field]) : readConditionLines(file, field);
  for (const item of items) {
    const part = parseGoalPart(item.text);
    if ('error' in part) errors.push({ line: item.line, message: part.error });
    else if (field === 'keep' && (part.isNextStage || part.forUs > 0)) {
      errors.push({ line: item.line, message: `keep takes neither then nor for, but has “${oneLine(item.text)}”.` });
    } else parts.push({ ...item, ...part });
  }
  return { parts, errors };
}
