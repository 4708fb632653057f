import * as v from 'valibot';
import { examEventSchema, outcomeSchema } from './event-schema.ts';

// The WebSocket between `whitewater test --watch` and its page. Each message is JSON. No request names a command, a file or an option.

export const WATCH_PATH = '/watch';

/** The code with which the command closes a socket whose first message lacks the token. */
export const WRONG_TOKEN_CODE = 4401;
/** The code with which it closes the oldest socket if there are too many. */
export const TOO_MANY_PAGES_CODE = 4429;

const text = v.string();
/** The page numbers its calls, and the programs that it opens. */
const serial = v.pipe(v.number(), v.safeInteger());
const node = v.pipe(text, v.maxLength(100));
const prints = v.array(text);

export const watchRequestSchema = v.variant('type', [
  v.strictObject({ type: v.literal('hello'), token: text }),
  v.strictObject({ type: v.literal('run-again') }),
  v.strictObject({ type: v.literal('explain'), call: serial, id: text }),
  v.strictObject({
    type: v.literal('step'),
    call: serial,
    program: serial,
    node,
    line: v.pipe(text, v.regex(/^[^\r\n]+$/)),
  }),
  v.strictObject({ type: v.literal('build'), call: serial }),
  v.strictObject({ type: v.literal('stop'), program: serial, node }),
  v.strictObject({ type: v.literal('dispose'), program: serial }),
]);

export type WatchRequest = v.InferOutput<typeof watchRequestSchema>;

const updateSchema = v.union([
  v.object({ type: v.literal('started'), checks: v.pipe(v.array(text), v.readonly()) }),
  v.object({ type: v.literal('ended') }),
  v.object({ type: v.literal('broken'), message: text }),
  examEventSchema,
]);

export type WatchUpdate = v.InferOutput<typeof updateSchema>;

export const watchMessageSchema = v.variant('type', [
  v.object({ type: v.literal('welcome'), name: text, kind: text, hasBinary: v.boolean() }),
  /** The fields of a `GoBinary`. `wasm` is in Base64. */
  v.object({ type: v.literal('built'), call: serial, wasm: text, support: text, files: v.record(text, text) }),
  v.object({ type: v.literal('update'), update: updateSchema }),
  v.object({ type: v.literal('explained'), call: serial, outcome: outcomeSchema }),
  v.object({ type: v.literal('stepped'), call: serial, answer: text, prints: v.pipe(prints, v.readonly()) }),
  v.object({
    type: v.literal('rejected'),
    call: serial,
    message: text,
    /** For a step, the fields of its `ProgramError`. */
    kind: v.exactOptional(v.picklist(['program-fails', 'program-hangs', 'program-floods', 'answers-nonsense'])),
    prints: v.exactOptional(v.pipe(prints, v.readonly())),
  }),
]);

export type WatchMessage = v.InferOutput<typeof watchMessageSchema>;

/** Returns undefined unless the text is JSON that fits the schema. */
export function parseWatchJson<T>(schema: v.GenericSchema<unknown, T>, json: unknown): T | undefined {
  const parsed = v.safeParse(v.pipe(text, v.parseJson(), schema), json);
  return parsed.success ? parsed.output : undefined;
}

/** The updates of the present exam that a new listener needs, after one more. */
export function withUpdate(updates: readonly WatchUpdate[], update: WatchUpdate): readonly WatchUpdate[] {
  return update.type === 'started' ? [update] : [...updates.filter(({ type }) => type !== 'running'), update];
}
