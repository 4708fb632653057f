import * as v from 'valibot';
import { packText, unpackText } from '../../../core/run-input/packed-text.ts';
import { checkRun, type ReadRun } from '../../../core/run-input/run-file.ts';
import type { Run } from '../../../core/run/run.ts';
import { countOf } from '../../../core/base/text.ts';
import { TooLargeError } from '../../../core/base/too-large.ts';

/**
 * The longest link that is created, in characters. Every program should take addresses of 8,000 bytes (RFC 9110, section 4.1), and
 * Slack, Teams and GitHub take messages of that length. The rest is room for the address of the page.
 */
export const MAX_LINK_LENGTH = 7_800;
/** The longest link that is read, in characters. It is above the longest link of any version, which has 16,384. */
export const MAX_READ_LENGTH = 65_536;
/** The largest run or story that a link can hold, in bytes. A few bytes can inflate to very many. */
export const MAX_LINKED_BYTES = 2 * 1024 * 1024;

const PREFIX = 'run=';
export const STORY_PREFIX = 'story=';
const VERSION = '2';

/** The name of a run, and the moment and panels that a link opens. */
export interface Shown {
  /** The name of the run or branch. */
  readonly name?: string | undefined;
  /** The file of the challenge that the run is an attempt at. */
  readonly challenge?: string | undefined;
  /** The moment shown. Left out: the run plays from its start. */
  readonly moment?: Moment | undefined;
  /** The ids of the panels whose tabs are open, the last chosen one first. */
  readonly panels?: readonly string[] | undefined;
  /** The id of the panel that fills the page. */
  readonly maximized?: string | undefined;
  /** Left out: the map if the run has regions. */
  readonly stage?: 'ring' | 'map' | undefined;
}

/** The moment after an event. Several events can have the same time, and `back` is the number of those that follow it. */
interface Moment {
  readonly atUs: number;
  readonly back?: number | undefined;
}

export type LinkedRun = ReadRun & Shown;

const panelId = v.pipe(v.string(), v.maxLength(40));
const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const shownSchema = v.object({
  name: v.optional(v.pipe(v.string(), v.maxLength(200))),
  challenge: v.optional(v.string()),
  moment: v.optional(v.object({ atUs: count, back: v.optional(count) })),
  panels: v.optional(v.pipe(v.array(panelId), v.maxLength(20))),
  maximized: v.optional(panelId),
  stage: v.optional(v.picklist(['ring', 'map'])),
});

/**
 * Encodes a run for the part of an address after its `#`: JSON in the zlib format, whose checksum finds links that were changed, in
 * base64url. The version comes last, so that a missing end is noticed. Returns undefined if the link would be longer than
 * {@link MAX_LINK_LENGTH}, or hold more than {@link MAX_LINKED_BYTES}.
 */
export function encodeLink(run: Run, shown: Shown = {}): string | undefined {
  return encode(PREFIX, JSON.stringify({ ...shown, run }));
}

/** Encodes the file of a story in the same way. */
export function encodeStory(yaml: string): string | undefined {
  return encode(STORY_PREFIX, yaml);
}

function encode(prefix: string, content: string): string | undefined {
  if (new TextEncoder().encode(content).length > MAX_LINKED_BYTES) return undefined;
  const link = `${prefix}${packText(content, 'link')}.${VERSION}`;
  return link.length > MAX_LINK_LENGTH ? undefined : link;
}

/** Why a link cannot be read. */
interface LinkError {
  readonly error: string;
  /** The link can be whole, but its content is past the limit. */
  readonly isTooLarge?: true;
}

type Content = 'run' | 'story';

const describeDamage = (content: Content): LinkError => ({
  error: `The link has no readable ${content}: it was cut off or changed.`,
});

const describeLength = (content: Content): LinkError => ({
  error: `The link is too long: a link with a ${content} has at most ${countOf(MAX_READ_LENGTH)} characters.`,
});

/** Decodes the story in the `hash` of an address. */
export function decodeStory(hash: string): string | LinkError {
  const text = hash.replace(/^#/, '');
  if (!text.startsWith(STORY_PREFIX)) return describeDamage('story');
  if (text.length > MAX_READ_LENGTH) return describeLength('story');
  return inflate(text.slice(STORY_PREFIX.length).split('.')[0] ?? '', 'zlib', 'story');
}

/**
 * Decodes the run in the `hash` of an address, with or without its `#`. Returns undefined if there is none. `error` says why the
 * run cannot be read.
 */
export function decodeLink(hash: string): LinkedRun | LinkError | undefined {
  const text = hash.replace(/^#/, '');
  if (!text.startsWith(PREFIX)) return undefined;
  if (text.length > MAX_READ_LENGTH) return describeLength('run');
  const [data = '', version = '1', rest = ''] = text.slice(PREFIX.length).split('.');
  if (rest === '' && /^\d+$/.test(version) && Number(version) > Number(VERSION)) {
    return { error: 'The link is from a newer version of Whitewater: open it there.' };
  }
  const json = inflate(data, version === '1' ? 'raw' : 'zlib', 'run');
  if (typeof json !== 'string') return json;
  const value = parseJson(json);
  if (value === undefined) return describeDamage('run');
  const read = version === '1' ? checkRun(value) : readLinked(value);
  return 'error' in read ? { error: `The run in the link: ${read.error}` } : read;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function readLinked(value: unknown): LinkedRun | { readonly error: string } {
  const whole = v.safeParse(v.object({ run: v.optional(v.unknown()) }), value);
  const checked = checkRun(whole.success ? whole.output.run : undefined);
  if ('error' in checked) return checked;
  // Someone can have written the link by hand: a run is worth opening without its moment.
  const shown = v.safeParse(shownSchema, value);
  return shown.success ? { ...checked, ...shown.output } : checked;
}

function inflate(data: string, format: 'zlib' | 'raw', content: Content): string | LinkError {
  try {
    return unpackText(data, format, MAX_LINKED_BYTES);
  } catch (error) {
    if (!(error instanceof TooLargeError)) return describeDamage(content);
    return { error: `The ${content} in the link ${error.message}, so send it as a file.`, isTooLarge: true };
  }
}
