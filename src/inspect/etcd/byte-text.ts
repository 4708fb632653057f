import { isUtf8 } from 'node:buffer';

const escapeByte = (character: string): string => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;

/** Shows a value of etcd, which is bytes. If it is not UTF-8, each byte that is no printable ASCII looks like `\xff`. */
export function formatValue(bytes: Buffer): string {
  return isUtf8(bytes) ? bytes.toString() : bytes.toString('latin1').replace(/[^ -[\]-~]/g, escapeByte);
}

/** Shows a key like a value. Different keys get different texts, so a key that itself has the text `\xff` is escaped too. */
export function formatKey(bytes: Buffer): string {
  const text = formatValue(bytes);
  return isUtf8(bytes) && /\\x(?:[89a-f][\da-f]|5c)/.test(text) ? text.replaceAll('\\', escapeByte) : text;
}
