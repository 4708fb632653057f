import * as v from 'valibot';
import type { Run } from '../../core/run/run.ts';
import { webStorage } from '../../play/control/browser/stored-names.ts';
import { digestActions, NO_ACTIONS } from '../../play/control/run/run-digest.ts';
import { decodeLink } from '../../play/control/run/run-link.ts';
import { QUESTION_RUN } from './runs/run-titles.ts';

const text = v.string();

const besideFields = {
  title: text,
  original: v.optional(text),
  savedId: v.optional(text),
  isFromLink: v.optional(v.boolean()),
};

const typedFields = {
  title: text,
  lead: text,
  lines: v.optional(v.array(v.object({ term: v.number(), text })), []),
  text,
  names: v.optional(v.array(text), []),
  untilUs: v.optional(v.number()),
};

const challengeFields = {
  yaml: text,
  origin: v.picklist(['own', 'solution', 'link']),
  // The run is checked when it is played.
  run: v.custom<Run>((run) => typeof run === 'object' && run !== null),
};

const viewSchema = v.variant('type', [
  v.object({
    type: v.literal('run'),
    ...besideFields,
    // The reload has ended the preparation.
    original: v.optional(text, NO_ACTIONS),
    typed: v.optional(v.object(typedFields)),
    question: v.optional(text),
    attemptId: v.optional(text),
  }),
  v.object({ type: v.literal('link'), ...besideFields, hash: text }),
  v.object({
    type: v.literal('challenge'),
    ...besideFields,
    ...challengeFields,
    savedAs: v.optional(v.picklist(['solved', 'unsolved'])),
    wasSolved: v.optional(v.boolean()),
    attemptId: v.optional(text),
  }),
]);

type StoredView = v.InferOutput<typeof viewSchema>;

function readJson<Value>(schema: v.GenericSchema<unknown, Value>, json: string): Value | undefined {
  const read = v.safeParse(v.pipe(text, v.parseJson(), schema), json);
  return read.success ? read.output : undefined;
}

/** Returns undefined for a damaged view. */
export function parseView(json: string): StoredView | undefined {
  return readJson(viewSchema, json);
}

/** Reads and removes the keys in which version 2.0.0 stored the parts of a view. */
export function takeViewOfVersion2(): StoredView {
  const parts = webStorage.oldView.map((part) => part.read());
  const [title = '', link = '', hash = '', challengeJson = '', typedJson = '', question] = parts;
  for (const part of webStorage.oldView) part.remove();
  const challenge = readJson(v.object(challengeFields), challengeJson);
  // That version saved no attempt, and no change to a run without a link. Both therefore count as changed.
  if (challenge !== undefined) {
    return { type: 'challenge', title, ...challenge, ...(challenge.origin === 'own' && { original: NO_ACTIONS }) };
  }
  if (hash !== '') return { type: 'link', title, hash };
  const linked = decodeLink(link);
  const { link: typedLink, ...typed } = readJson(v.object({ ...typedFields, link: text }), typedJson) ?? {};
  const savedId = webStorage.savedRun(webStorage.slot('link').read() ?? '').read();
  return {
    type: 'run',
    title,
    original: linked === undefined || 'error' in linked ? NO_ACTIONS : digestActions(linked.run),
    savedId: savedId === '' ? undefined : savedId,
    typed: typedLink === link && 'lead' in typed ? typed : undefined,
    question: title === QUESTION_RUN ? question : undefined,
  };
}
