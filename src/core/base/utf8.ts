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

/** Returns true if the text has at most that many bytes in UTF-8. */
export function fits(text: string, maxBytes: number): boolean {
  return text.length * MAX_BYTES_PER_UNIT <= maxBytes || (text.length <= maxBytes && utf8Length(text) <= maxBytes);
}
