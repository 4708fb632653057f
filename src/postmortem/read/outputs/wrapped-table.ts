import { decodeText } from '../../../base/decode-text.ts';
import type { EvidenceFile } from '../../model/evidence.ts';

const START_BYTES = 64 * 1024;
/** The heading of a table of etcdctl, without the bar at its end. */
const OPEN_HEADING = /^[ \t]*\| +(?:ENDPOINT|ID +\| +STATUS) +\|(?!.*\|[ \t]*$)/m;

/** For files in which nothing was understood. Names the cause if it is a table that was too wide for its terminal. */
export function describeWrappedTable(files: readonly EvidenceFile[]): string | undefined {
  const wrapped = files.find((file) =>
    OPEN_HEADING.test(decodeText(file.read(0, Math.min(file.sizeBytes, START_BYTES))).text),
  );
  if (wrapped === undefined) return undefined;
  return `${wrapped.path} has a table whose rows are wrapped or cut off, so print it again in a wider terminal or into a file.`;
}
