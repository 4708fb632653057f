import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { isByMachine } from '../../../core/run/action.ts';
import type { Run } from '../../../core/run/run.ts';

/** The digest of a run in which no person has done anything. */
export const NO_ACTIONS = '';

const DIGEST_BYTES = 16;

/** Equal for equal data, also if a schema or the browser's storage has changed the order of its fields. */
export function digestData(data: unknown): string {
  const json = JSON.stringify(data, (_, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
      : value,
  );
  return bytesToHex(sha256(utf8ToBytes(json)).subarray(0, DIGEST_BYTES));
}

/** Equal for two runs in which people did the same at the same moments. A reload or a failure of the machine does not change it. */
export function digestActions({ actions }: Run): string {
  const own = actions.filter(({ action }) => !isByMachine(action));
  return own.length === 0 ? NO_ACTIONS : digestData(own.map(({ atUs, action }) => [atUs, action]));
}
