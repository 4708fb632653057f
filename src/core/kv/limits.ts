import { MAX_KEY_BYTES, MAX_VALUE_BYTES, type Operation } from './command.ts';
import { fits, utf8Length } from '../base/utf8.ts';

/**
 * The number of client sessions that the store keeps, however long they are unused, if they are small. `Sessions` decides when it removes one of
 * more.
 */
export const MAX_SESSIONS = 1_000;

/** The store refuses commands this far ahead of the client's first unanswered one, to limit a session's results. */
export const SESSION_WINDOW = 1_024;

/** The maximum size of a client's name in bytes (UTF-8). */
export const MAX_CLIENT_BYTES = 64;

/** Describes in one sentence which limit the operation exceeds. Undefined if it is valid. */
export function checkOperation(operation: Operation): string | undefined {
  const { key, type } = operation;
  if (key === '') return 'The key is empty; a key needs at least 1 byte.';
  const value = 'value' in operation ? operation.value : '';
  const expected = type === 'compare-and-set' ? (operation.expected ?? '') : '';
  return (
    checkText(key, 'key', 'key', MAX_KEY_BYTES) ??
    checkText(value, 'value', 'value', MAX_VALUE_BYTES) ??
    checkText(expected, 'expected value', 'value', MAX_VALUE_BYTES)
  );
}

function checkText(text: string, name: string, kind: string, maxBytes: number): string | undefined {
  if (!fits(text, maxBytes)) {
    return `The ${name} is ${utf8Length(text)} bytes long; a ${kind} may have at most ${maxBytes} bytes.`;
  }
  // A lone surrogate has no UTF-8 form. Disks and sockets would change it silently, and the replicas would differ.
  return text.isWellFormed()
    ? undefined
    : `The ${name} holds half a character (a lone surrogate), which cannot be stored.`;
}

/** How many requests of a client wait for an answer at a time, unless it has another limit. */
export const DEFAULT_MAX_IN_FLIGHT = 64;
