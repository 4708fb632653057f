import { errorMessage, isError } from '../../../core/base/errors.ts';

export function isQuotaError(error: unknown): boolean {
  return isError(error) && error.name === 'QuotaExceededError';
}

/** A sentence that says why the browser's storage has failed. */
export function describeStorageFailure(error: unknown): string {
  if (isQuotaError(error)) return 'The browser’s storage is full.';
  return `The browser’s storage has failed: ${errorMessage(error).replace(/\.$/, '')}.`;
}

/** A further sentence for a full storage, with a space before it. Empty for any other failure. */
export function describeRoom(error: unknown): string {
  return isQuotaError(error) ? ' To make room, delete entries of Runs.' : '';
}
