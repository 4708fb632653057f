import { fileURLToPath } from 'node:url';
import { findFiles, openFiles } from '../../src/cli/commands/open/evidence-files.ts';
import { type EvidenceFile, memoryFile } from '../../src/inspect/model/evidence.ts';

export const fixtures = fileURLToPath(new URL('../fixtures/', import.meta.url));

/** Opens a folder of `test/fixtures` as `whitewater open` does, without the summary that the tests expect of it. */
export async function openSample(sample: string): Promise<readonly EvidenceFile[]> {
  const found = await findFiles([fixtures + sample]);
  const { files } = await openFiles(found.filter(({ name }) => !name.endsWith('/summary.json')));
  // The open segments of canonical/raft are 8 MB of zeros after a few entries.
  return files.map((file) => (/\/open-\d+$/.test(file.path) ? memoryFile(file.path, file.read(0, 2 ** 16)) : file));
}
