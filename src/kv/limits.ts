import { type KvCommand, MAX_KEY_BYTES, MAX_VALUE_BYTES, type OpenSession, type Operation } from './command.ts';

/**
 * The number of client sessions that the store keeps, however long they are unused, if they are small. `Sessions` decides when it removes one of
 * more.
 */
export const MAX_SESSIONS = 1_000;

/** The store refuses commands this far ahead of the client's first unanswered one, to limit a session's results. */
export const SESSION_WINDOW = 1_024;

/** The maximum size of a client's name in bytes (UTF-8). */
export const MAX_CLIENT_BYTES = 64;

/** The maximum size of a UTF-16 code unit in UTF-8. It makes counting unnecessary for most texts. */
const MAX_BYTES_PER_UNIT = 3;

/** Node.js has a class that counts the bytes of long texts much faster. */
const nodeBuffer: unknown = Reflect.get(globalThis, 'Buffer');
const countBytes = canCountBytes(nodeBuffer) ? (text: string): number => nodeBuffer.byteLength(text) : undefined;

function canCountBytes(value: unknown): value is { byteLength(text: string): number } {
  return typeof value === 'function' && 'byteLength' in value;
}

/** From this length on, the call costs less than the loop. */
const MIN_NATIVE_LENGTH = 24;

/** The size of the text in UTF-8. A lone surrogate counts as the replacement character, which an encoder would write. */
export function utf8Length(text: string): number {
  if (text.length >= MIN_NATIVE_LENGTH && countBytes !== undefined) return countBytes(text);
  let bytes = text.length;
  for (let position = 0; position < text.length; position++) {
    if (text.charCodeAt(position) < 0x80) continue;
    const codePoint = text.codePointAt(position) ?? 0;
    bytes += codePoint < 0x800 ? 1 : 2;
    // A surrogate pair has two units in UTF-16 and four bytes in UTF-8.
    if (codePoint > 0xffff) position += 1;
  }
  return bytes;
}

/**
 * The approximate memory of a text: two bytes a character unless all are ASCII. It decides which sessions the store keeps, so another
 * formula would change the meaning of existing logs.
 */
export function storedBytes(text: string): number {
  const bytes = utf8Length(text);
  return bytes === text.length ? bytes : Math.max(bytes, 2 * text.length);
}

/** V8 keeps texts in pages of this size, and never splits one. So a text of 130 KB takes a whole page (Node.js 20.20). */
const PAGE_BYTES = 262_144;
const USABLE_PAGE_BYTES = 256_000;

/** Like {@link storedBytes}, but a long text counts as its share of a page. Only for limits that no replica has to agree on. */
export function heapBytes(text: string): number {
  const bytes = storedBytes(text);
  const textsPerPage = Math.floor(USABLE_PAGE_BYTES / bytes);
  return textsPerPage > 0 && textsPerPage < 16 ? Math.ceil(PAGE_BYTES / textsPerPage) : bytes;
}

/** Returns true if the text has at most that many bytes in UTF-8. */
export function fits(text: string, maxBytes: number): boolean {
  return text.length * MAX_BYTES_PER_UNIT <= maxBytes || (text.length <= maxBytes && utf8Length(text) <= maxBytes);
}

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

/** Returns the value itself if it is a command, without a check of its sizes. It never throws. */
export function parseCommand(value: unknown): KvCommand | undefined {
  return isCommand(value) ? value : undefined;
}

/** Returns the value itself if it opens a session. It never throws. */
export function parseOpenSession(value: unknown): OpenSession | undefined {
  return isOpenSession(value) ? value : undefined;
}

function isOpenSession(value: unknown): value is OpenSession {
  if (!isRecord(value) || value['type'] !== 'open-session') return false;
  return isClientName(value['client']) && isOptionalTime(value['atUs']);
}

function isCommand(value: unknown): value is KvCommand {
  if (!isRecord(value)) return false;
  const { client, sequence, firstUnanswered, operation, session, atUs } = value;
  if (!isClientName(client) || !isOptionalTime(atUs) || !(session === undefined || isSequence(session))) return false;
  return isSequence(sequence) && isSequence(firstUnanswered) && firstUnanswered <= sequence && isOperation(operation);
}

function isOperation(value: unknown): value is Operation {
  if (!isRecord(value) || typeof value['key'] !== 'string') return false;
  switch (value['type']) {
    case 'get':
    case 'delete':
      return true;
    case 'set':
    case 'append':
      return typeof value['value'] === 'string';
    case 'compare-and-set':
      return (
        typeof value['value'] === 'string' && (value['expected'] === undefined || typeof value['expected'] === 'string')
      );
    default:
      return false;
  }
}

function isClientName(value: unknown): value is string {
  return typeof value === 'string' && value !== '' && fits(value, MAX_CLIENT_BYTES);
}

function isOptionalTime(value: unknown): boolean {
  return value === undefined || isCount(value);
}

function isSequence(value: unknown): value is number {
  return isCount(value) && value >= 1;
}

export function isCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

/** The size of a command without its texts: two numbers and the type of the operation. */
const COMMAND_OVERHEAD_BYTES = 24;

/** The size of a command towards limits, the same on every node. Unknown commands have no texts. */
export function commandBytes(value: unknown, measure = utf8Length): number {
  const command = parseCommand(value);
  if (command === undefined) return COMMAND_OVERHEAD_BYTES;
  const { client, operation } = command;
  const written = 'value' in operation ? measure(operation.value) : 0;
  const expected = 'expected' in operation && operation.expected !== undefined ? measure(operation.expected) : 0;
  return COMMAND_OVERHEAD_BYTES + utf8Length(client) + utf8Length(operation.key) + written + expected;
}
