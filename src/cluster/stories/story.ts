import * as v from 'valibot';
import { parse } from 'yaml';
import { defaultRunConfig, type Run, type RunConfig } from '../../timeline/run/run.ts';
import { configSchema, nodeName, seed } from '../../timeline/run/run-schema.ts';
import { ClusterError } from '../cluster-control.ts';
import { ScenarioPlayer } from './scenario-player.ts';
import { errorMessage } from '../../base/errors.ts';

/** A question that a person answers before the step is played. */
export interface Question {
  readonly question: string;
  /** Left out: a person clicks a node of the ring. */
  readonly choices?: readonly string[];
  /** The right choices or nodes. */
  readonly answer: readonly string[];
  /** Why, in one or two sentences. */
  readonly because: string;
}

/** A part of a story: what the page says, and what then happens. */
export interface StoryStep {
  readonly say: string;
  readonly ask?: Question;
  /** Lines of the scenario language, see `ScenarioPlayer`. */
  readonly do: readonly string[];
  /** Conditions that are true after the step. They protect the words of the next one. */
  readonly check: readonly string[];
}

/** A guided story, as docs/playground/stories.md describes its file. */
export interface Story {
  readonly title: string;
  readonly summary: string;
  readonly seed: number;
  readonly config: RunConfig;
  /** Lines that are played before the first step is shown. */
  readonly start: readonly string[];
  readonly steps: readonly StoryStep[];
}

/** A story with its run. `pausesUs` has the moment at which each step begins, and the end of the last one. Virtual microseconds. */
export interface PlayedStory {
  readonly run: Run;
  readonly pausesUs: readonly number[];
}

const MAX_STEPS = 30;
const MAX_TEXT = 1_000;

const text = v.pipe(v.string(), v.trim(), v.nonEmpty(), v.maxLength(MAX_TEXT));
const texts = v.pipe(v.array(text), v.maxLength(20));
const lines = v.pipe(
  v.string(),
  v.maxLength(MAX_TEXT),
  v.transform((block) =>
    block
      .split('\n')
      .map((line) => line.trim())
      .filter((line) => line !== ''),
  ),
);
const answers = v.pipe(
  v.union([text, texts]),
  v.transform((given) => (typeof given === 'string' ? [given] : given)),
);

const stepSchema = v.strictObject({
  say: text,
  ask: v.optional(
    v.pipe(
      v.strictObject({ question: text, choices: v.optional(texts), answer: answers, because: text }),
      v.check(
        ({ choices, answer }) =>
          answer.length > 0 && answer.every((one) => choices?.includes(one) ?? v.is(nodeName, one)),
        'needs an answer that is one of its choices, or without choices a node such as n1',
      ),
    ),
  ),
  do: v.optional(lines, ''),
  check: v.optional(texts, []),
});

const storySchema = v.strictObject({
  title: text,
  summary: text,
  seed,
  config: v.optional(v.record(v.string(), v.unknown()), {}),
  start: v.optional(lines, ''),
  steps: v.pipe(v.array(stepSchema), v.minLength(1), v.maxLength(MAX_STEPS)),
});

/** Reads a story from YAML. Throws a {@link ClusterError} that names the first mistake. */
export function parseStory(yaml: string): Story {
  let value: unknown;
  try {
    value = parse(yaml, { maxAliasCount: 0 });
  } catch (error) {
    throw new ClusterError(`This is no YAML: ${errorMessage(error).split('\n')[0]}`);
  }
  const read = v.safeParse(storySchema, value);
  if (!read.success) throw new ClusterError(faultOf(read.issues[0]));
  const config = v.safeParse(configSchema, { ...defaultRunConfig, ...read.output.config });
  if (!config.success) throw new ClusterError(`config.${faultOf(config.issues[0])}`);
  const steps = read.output.steps.map(({ ask, ...step }): StoryStep => {
    if (ask === undefined) return step;
    const { choices, ...question } = ask;
    return { ...step, ask: choices === undefined ? question : { ...question, choices } };
  });
  return { ...read.output, config: config.output, steps };
}

function faultOf(issue: v.BaseIssue<unknown>): string {
  const path = v.getDotPath(issue);
  return path === null ? `The story ${issue.message}.` : `${path}: ${issue.message}.`;
}

/**
 * Computes the run of a story in the simulator, and checks its conditions. Throws a {@link ClusterError} with the line that is
 * invalid, if its condition never becomes true, or if a claim is false.
 */
export function playStory({ title, seed: first, config, start, steps }: Story): PlayedStory {
  const player = new ScenarioPlayer({ seed: first, config });
  const attempt = (line: string, work: () => void): void => {
    try {
      work();
    } catch (error) {
      throw new ClusterError(`“${title}”, “${line}”: ${errorMessage(error)}`);
    }
  };
  for (const line of start) attempt(line, () => player.step(line));
  const pausesUs = [player.pause()];
  for (const step of steps) {
    for (const line of step.do) attempt(line, () => player.step(line));
    for (const condition of step.check) {
      attempt(condition, () => {
        if (!player.holds(condition)) throw new Error('this is not true after the step');
      });
    }
    pausesUs.push(player.pause());
  }
  return { run: player.outcome().run, pausesUs };
}

/** The YAML of the built-in stories by file name, in the order of the list. */
export const storyFiles: Readonly<Record<string, string>> = import.meta.glob<string>('./library/*.yaml', {
  query: '?raw',
  import: 'default',
  eager: true,
});
