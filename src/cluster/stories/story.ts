import * as v from 'valibot';
import { isRecord } from '../../base/guards.ts';
import { byteCount, capitalize, listed, shown } from '../../base/text.ts';
import { defaultRunConfig, type RunConfig } from '../../timeline/run/run.ts';
import { configFields, configSchema, nodeName, seed } from '../../timeline/run/run-schema.ts';
import { nodeIds } from '../../timeline/run/world.ts';
import { describeIssues } from '../../yaml/field-faults.ts';
import { type Keys, listFaults, readYaml, type TextLine, type YamlFile } from '../../yaml/yaml-file.ts';
import { ClusterError } from '../cluster-control.ts';
import { findScriptFaults, type Script, type StoryFault } from './script-faults.ts';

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
export interface StoryStep extends Script {
  readonly say: string;
  readonly ask?: Question;
}

/** A guided story, as docs/playground/stories.md describes its file. */
export interface Story {
  readonly title: string;
  readonly summary: string;
  readonly seed: number;
  readonly config: RunConfig;
  /** Lines that are played before the first step is shown. */
  readonly start: readonly TextLine[];
  readonly steps: readonly StoryStep[];
}

/** A larger file is no story. */
export const MAX_STORY_BYTES = 1_048_576;
export const STORY_TOO_LARGE = `The story is larger than the limit of ${byteCount(MAX_STORY_BYTES)}.`;

const MAX_STEPS = 30;
const MAX_ITEMS = 20;
const MAX_TEXT = 1_000;

// Messages are predicates: an error consists of the field, the message and the invalid value.
const object = 'must be an object';
const notTooLong = v.maxLength<string, number, string>(MAX_TEXT, 'must have at most 1,000 characters');
const text = v.pipe(v.string('must be a text'), v.trim(), v.nonEmpty('must have a text'), notTooLong);
const texts = v.pipe(v.array(text, 'must be a list'), v.maxLength(MAX_ITEMS, `must have at most ${MAX_ITEMS} items`));
const oneOrMoreTexts = v.pipe(v.unknown(), v.transform(asList), texts);
const lines = v.pipe(v.string('must be a text with one command a line'), notTooLong);

const questionSchema = v.pipe(
  v.strictObject({ question: text, choices: v.exactOptional(texts), answer: oneOrMoreTexts, because: text }, object),
  v.forward(
    v.check(
      (question) => question.answer.length > 0 && findWrongAnswer(question) === undefined,
      ({ input }) => {
        const choices = input.choices && `one of the choices ${listed(input.choices.map(shown), 'or')}`;
        const wrong = findWrongAnswer(input);
        const found = wrong === undefined ? 'is empty' : `has ${shown(wrong)}`;
        return `must have ${choices ?? 'a node such as n1 if there are no choices'}, but ${found}`;
      },
    ),
    ['answer'],
  ),
);

const stepSchema = v.strictObject(
  { say: text, ask: v.exactOptional(questionSchema), do: v.optional(lines), check: v.optional(oneOrMoreTexts) },
  object,
);

const settingsSchema = v.pipe(
  v.unknown(),
  v.transform((given) => (isRecord(given) && !Array.isArray(given) ? { ...defaultRunConfig, ...given } : given)),
  configSchema,
);

const storySchema = v.strictObject(
  {
    title: text,
    summary: text,
    seed,
    config: v.optional(settingsSchema, {}),
    start: v.optional(lines),
    steps: v.pipe(
      v.array(stepSchema, 'must be a list'),
      v.minLength(1, 'must have at least one step'),
      v.maxLength(MAX_STEPS, ({ received }) => `must have at most ${MAX_STEPS} steps, but has ${received}`),
    ),
  },
  object,
);

function asList(given: unknown): unknown {
  return typeof given === 'string' ? [given] : given;
}

function findWrongAnswer({ choices, answer }: Question): string | undefined {
  return answer.find((one) => !(choices?.includes(one) ?? v.is(nodeName, one)));
}

/** Reads a story from YAML, or finds all its faults. */
export function readStory(yaml: string): Story | { readonly faults: readonly StoryFault[] } {
  if (yaml.length > MAX_STORY_BYTES) return { faults: [{ line: 1, message: STORY_TOO_LARGE }] };
  const file = readYaml(yaml, ([field]) => field !== 'seed' && field !== 'config');
  if ('faults' in file) {
    return { faults: file.faults.map(({ line, message }) => ({ line, message: capitalize(message) })) };
  }
  const read = v.safeParse(storySchema, file.value ?? {});
  const fieldFaults = describeIssues(storySchema, read.issues ?? [], {
    whole: 'The story',
    // The line says which step it is.
    countHiddenKeys: (keys) => (keys[0] === 'steps' && keys.length > 2 ? 2 : 0),
  });
  const start = readLines(file, ['start']);
  const scripts = readScripts(file);
  const nodes = valueAt(file, ['config', 'nodes']) ?? defaultRunConfig.nodes;
  // A fault of the config can be a misspelt `nodes`.
  const areNodesKnown = fieldFaults.every(({ keys, meant }) => keys[0] !== 'config' && meant !== 'config');
  const ids = areNodesKnown && v.is(configFields.nodes, nodes) ? nodeIds(Number(nodes)) : undefined;
  const faults = [
    ...fieldFaults.map(({ keys, isKey = false, message }) => ({ line: file.positionOf(keys, isKey).line, message })),
    ...findScriptFaults([{ do: start, check: [] }, ...scripts], ids),
  ];
  if (!read.success || faults.length > 0) return { faults };
  const steps = read.output.steps.map((step, at) => ({ ...step, ...(scripts[at] ?? { do: [], check: [] }) }));
  return { ...read.output, start, steps };
}

/** As {@link readStory}, but throws a {@link ClusterError} that lists the faults. */
export function parseStory(yaml: string): Story {
  const story = readStory(yaml);
  if ('faults' in story) throw new ClusterError(describeStoryFaults(story.faults));
  return story;
}

export function describeStoryFaults(faults: readonly StoryFault[]): string {
  return listFaults(faults, ({ line, message }) => `Line ${line}: ${message}`);
}

/** Reads the file and not the output of the schema, so that a fault of a field hides no fault of a command. */
function readScripts(file: YamlFile): readonly Script[] {
  const steps = valueAt(file, ['steps']);
  return (Array.isArray(steps) ? steps.slice(0, MAX_STEPS) : []).map((_, at) => {
    const keys = ['steps', at, 'check'];
    const given = asList(valueAt(file, keys));
    const conditions: readonly unknown[] = Array.isArray(given) ? given.slice(0, MAX_ITEMS) : [];
    const check = conditions.flatMap((condition, item) => {
      const read = v.safeParse(text, condition);
      return read.success ? [{ text: read.output, line: file.positionOf([...keys, item], false).line }] : [];
    });
    return { do: readLines(file, ['steps', at, 'do']), check };
  });
}

function readLines(file: YamlFile, keys: Keys): readonly TextLine[] {
  const block = valueAt(file, keys);
  return v.is(lines, block) ? file.linesOf(keys, block) : [];
}

function valueAt(file: YamlFile, keys: Keys): unknown {
  return keys.reduce((value, key) => (isRecord(value) ? value[String(key)] : undefined), file.value);
}
