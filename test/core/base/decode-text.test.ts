import { expect, it } from 'vitest';
import { decodeText } from '../../../src/core/base/decode-text.ts';

const text = 'één\n𝄞 two\n';
const utf16 = Buffer.from(`\uFEFF${text}`, 'utf16le');

it.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a mark', Buffer.from(`\uFEFF${text}`)],
  ['UTF-16 LE', utf16],
  ['UTF-16 BE', Buffer.from(utf16).swap16()],
  ['CRLF', Buffer.from(text.replaceAll('\n', '\r\n'))],
  ['CR', Buffer.from(text.replaceAll('\n', '\r'))],
  ['leading NUL bytes', Buffer.from(`\0\0\0${text}`)],
])('a file with %s gives the same text', (_, bytes) => {
  expect(decodeText(bytes)).toEqual({ text, invalidLine: undefined });
});

it('the first line with bytes that are no text is named', () => {
  expect(decodeText(Buffer.from('a\r\nb\xff\r\n', 'latin1'))).toEqual({ text: 'a\nb\uFFFD\n', invalidLine: 2 });
});
