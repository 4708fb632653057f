import { startOf } from '../../../core/base/text.ts';
import type { PlaygroundActions, PlaygroundStore } from '../store.ts';
import { savedRunsOf } from './saved-runs.ts';

/** In UTF-16 code units, which take up to three bytes. Most file systems allow 255 bytes for a whole name. */
const MAX_FILE_PART = 60;

/** Resolves to the name that the person gave to the run shown. An export does not fail because the saved runs cannot be read. */
export async function readGivenName(store: PlaygroundStore, actions: PlaygroundActions): Promise<string | undefined> {
  const { list, presentId, continuedId } = savedRunsOf(store, actions);
  const id = presentId ?? continuedId;
  const saved = id === undefined ? undefined : await list.get(id).catch(() => undefined);
  return saved?.isRenamed === true ? saved.name : undefined;
}

/**
 * The start of the names of a run's files: `whitewater-With-pre-vote`, or else `whitewater-77`. Letters and digits are safe on every
 * system and in a shell, and the prefix rules out the names that Windows reserves, such as `NUL`.
 */
export function nameRunFiles(seed: number, givenName = ''): string {
  const words = givenName.normalize().match(/[\p{L}\p{N}][\p{L}\p{M}\p{N}]*/gu) ?? [];
  const part = startOf(words.join('-'), MAX_FILE_PART).replace(/-$/, '');
  return `whitewater-${part === '' ? seed : part}`;
}
