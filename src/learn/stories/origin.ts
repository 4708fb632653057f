import * as v from 'valibot';
import { mustHave } from '../../core/base/must-have.ts';
import { shown } from '../../core/base/text.ts';
import { atMost, text } from './story-file.ts';

/** The real case that a story retells. */
export interface StoryOrigin {
  /** The system for which the nodes stand in. */
  readonly system?: string;
  readonly year?: number;
  /** One line with links. {@link splitSource} finds them. */
  readonly source?: string;
}

/** A piece of a source. It is a link if it has an address. */
export interface SourcePart {
  readonly text: string;
  readonly address?: string;
}

// All three fields are shown on every step, so they must leave room for its text.
const MAX_SYSTEM = 40;
const MAX_SHOWN_SOURCE = 120;

/** `[label](address)` or a bare web address. Either address can have parentheses in pairs. */
const LINK = /\[([^[\]]+)\]\(((?:[^()]|\([^()]*\))*)\)|https?:\/\/(?:[.,;:!?]*(?:[^\s()<>.,;:!?]|\([^\s()]*\)))+/gi;
const WEB_ADDRESS = /^https?:\/\/[^\s/]\S*$/i;

const YEAR = 'must be a year such as 2020';

/** A value gets only its first error. */
const once = { abortPipeEarly: true };

export const originFields = {
  system: v.exactOptional(v.config(v.pipe(text, v.maxLength(MAX_SYSTEM, atMost(MAX_SYSTEM, 'characters'))), once)),
  year: v.exactOptional(v.pipe(v.string(YEAR), v.regex(/^[12]\d{3}$/, YEAR), v.transform(Number))),
  source: v.exactOptional(
    v.config(
      v.pipe(
        text,
        v.check(
          (source) => findSourceError(source) === undefined,
          (issue) => mustHave(findSourceError(issue.input) ?? '')(issue),
        ),
      ),
      once,
    ),
  ),
};

/** Divides a source into text and links. Only a web address becomes a link. */
export function splitSource(source: string): readonly SourcePart[] {
  const parts: SourcePart[] = [];
  let end = 0;
  for (const { index, written, label, address } of findLinks(source)) {
    if (!WEB_ADDRESS.test(address)) continue;
    parts.push({ text: source.slice(end, index) }, { text: label, address });
    end = index + written.length;
  }
  return [...parts, { text: source.slice(end) }].filter((part) => part.text !== '');
}

function findLinks(source: string) {
  return Array.from(source.matchAll(LINK), (match) => {
    const [written, label = written, address = written] = match;
    return { index: match.index, written, label, address };
  });
}

/** Continues the words "must have". */
function findSourceError(source: string): string | undefined {
  const wrong = findLinks(source).find(({ address }) => !WEB_ADDRESS.test(address));
  if (wrong !== undefined) return `only links to http:// or https:// addresses, but has ${shown(wrong.address)}`;
  const length = splitSource(source).reduce((sum, part) => sum + part.text.length, 0);
  return length > MAX_SHOWN_SOURCE ? `at most ${MAX_SHOWN_SOURCE} visible characters, but has ${length}` : undefined;
}
