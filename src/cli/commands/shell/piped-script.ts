import { TextDecoder } from 'node:util';
import { detectEncoding } from '../../../core/base/decode-text.ts';

const UTF16_MARK_BYTES = 2;

/** Decodes UTF-8, or UTF-16 with a mark, as it arrives. The writer may wait for an answer before it sends the next line. */
export async function* decodeScript(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string, void, void> {
  let decoder: TextDecoder | undefined;
  let pending = Buffer.alloc(0);
  for await (const chunk of chunks) {
    pending = Buffer.concat([pending, chunk]);
    if (decoder === undefined && pending.length < UTF16_MARK_BYTES) continue;
    decoder ??= new TextDecoder(detectEncoding(pending).name);
    yield decoder.decode(pending, { stream: true });
    pending = Buffer.alloc(0);
  }
  yield (decoder ?? new TextDecoder()).decode(pending);
}

/** The `echo` of cmd keeps its quotes. No command of a script is a single quoted word, so they can go. */
export function withoutEchoQuotes(line: string): string {
  return line.replace(/^"([^"]+)"$/, '$1');
}
