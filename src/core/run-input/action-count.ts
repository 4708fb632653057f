import { countOf } from '../base/text.ts';
import { MAX_ACTIONS_IN_ALL } from '../run/run.ts';

export const TOO_MANY_ACTIONS = `actions must have at most ${countOf(MAX_ACTIONS_IN_ALL)} actions.`;

/**
 * Counts the actions in the JSON of a run, up to the limit. The schema has the same limit, but it needs the parsed value. A file of
 * the allowed size can hold 20 million objects, for which `JSON.parse` takes gigabytes.
 */
export function hasTooManyActions(json: string): boolean {
  // Within a string, the quotes would be escaped.
  const list = /"actions"\s*:\s*\[/.exec(json);
  if (list === null) return false;
  let count = 1;
  let depth = 0;
  let isInString = false;
  for (let at = list.index + list[0].length; at < json.length && depth >= 0 && count <= MAX_ACTIONS_IN_ALL; at++) {
    const character = json[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += character === '\\' ? 1 : 0;
    else if (character === '{' || character === '[') depth += 1;
    else if (character === '}' || character === ']') depth -= 1;
    else if (character === ',' && depth === 0) count += 1;
  }
  return count > MAX_ACTIONS_IN_ALL;
}
