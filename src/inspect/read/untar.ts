import { createTarDecoder, type TarHeader } from 'modern-tar';

interface TarEntry {
  readonly header: TarHeader;
  /** Views of the archive's parts. */
  readonly content: readonly Uint8Array[];
}

/**
 * Lists the entries of a tar without copying their content, which the library's `unpackTar` would. Damage makes it reject if
 * `isStrict`. Otherwise the last entry ends where the archive is cut off.
 */
export async function untar(parts: readonly Uint8Array[], isStrict: boolean): Promise<readonly TarEntry[]> {
  const { readable, writable } = createTarDecoder({ strict: isStrict });
  const [entries] = await Promise.all([
    readAll(readable, async ({ header, body }) => ({ header, content: await readAll(body, (part) => part) })),
    writeAll(writable.getWriter(), parts),
  ]);
  return entries;
}

async function writeAll(writer: WritableStreamDefaultWriter<Uint8Array>, parts: readonly Uint8Array[]): Promise<void> {
  for (const part of parts) await writer.write(part);
  // At the end, the decoder drops what it still holds of an incomplete entry. The reader waits only for promises, so it has taken
  // everything before a timer fires.
  await new Promise((resolve) => setTimeout(resolve));
  await writer.close();
}

/** Safari cannot iterate over a stream. */
async function readAll<Item, Result>(
  stream: ReadableStream<Item>,
  take: (item: Item) => Result | Promise<Result>,
): Promise<readonly Result[]> {
  const reader = stream.getReader();
  const results: Result[] = [];
  for (let next = await reader.read(); !next.done; next = await reader.read()) results.push(await take(next.value));
  return results;
}
