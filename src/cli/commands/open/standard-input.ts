import { randomUUID } from 'node:crypto';
import { openSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { errorMessage } from '../../../core/base/errors.ts';

/**
 * Copies standard input to a temporary file, because a pipe can be read only once and can hold more than the memory. Resolves to its
 * descriptor, which stays open until the process ends.
 */
export async function spoolStandardInput(): Promise<number> {
  try {
    const path = join(tmpdir(), `whitewater-${randomUUID()}`);
    const descriptor = openSync(path, 'wx+', 0o600);
    // A file without a name leaves nothing behind, however the process ends.
    unlinkSync(path);
    for await (const chunk of process.stdin as AsyncIterable<Buffer>) writeFileSync(descriptor, chunk);
    return descriptor;
  } catch (error) {
    throw new Error(`Standard input cannot be copied to ${tmpdir()}: ${errorMessage(error)}.`, { cause: error });
  }
}
