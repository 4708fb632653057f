import { utf8Length } from '../base/utf8.ts';
import { parseCommand } from './parse-command.ts';

/**
 * The approximate memory of a text: two bytes a character unless all are ASCII. It decides which sessions the store keeps, so another
 * formula would change the meaning of existing logs.
 */
export function storedBytes(text: string): number {
  const bytes = utf8Length(text);
  return bytes === text.length ? bytes : Math.max(bytes, 2 * text.length);
}

/** V8 keeps texts in pages of this size, and never splits one. So long texts can leave much of a page unused. */
const PAGE_BYTES = 262_144;
const USABLE_PAGE_BYTES = 256_000;

/** Like {@link storedBytes}, but a long text counts as its share of a page. Only for limits that no replica has to agree on. */
export function heapBytes(text: string): number {
  const bytes = storedBytes(text);
  const textsPerPage = Math.floor(USABLE_PAGE_BYTES / bytes);
  return textsPerPage > 0 && textsPerPage < 16 ? Math.ceil(PAGE_BYTES / textsPerPage) : bytes;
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
