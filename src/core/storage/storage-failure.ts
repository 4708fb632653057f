import { StorageError } from '../driver/ports.ts';
import type { NodeId } from '../raft/types.ts';
import { fullBrowserMessage, fullMessage } from '../driver/simulated/disk-faults.ts';

/** The operation that failed. */
export type DiskTask = 'open' | 'read' | 'write' | 'close' | 'delete';

/** The causes of an error that are examined. */
const MAX_CAUSES = 16;

const OVER_QUOTA = new Set(['QuotaExceededError']);
const FULL = new Set(['ENOSPC', 'EDQUOT']);
const BLOCKED = new Set(['LEVEL_LOCKED', 'SecurityError', 'NotAllowedError', 'EACCES', 'EPERM', 'EROFS']);
const CORRUPT = new Set(['LEVEL_CORRUPTION', 'NotReadableError', 'DataError']);
const CLOSED = new Set(['InvalidStateError']);
const FOREIGN = new Set(['VersionError']);
/** LevelDB's message for a table that was cut short. */
const CUT_TABLE = /\.(?:ldb|sst): Invalid argument/;
/** LevelDB gives no code for a full disk, only the system's words. The last two are those of an English Windows. */
const FULL_WORDS = /no space left|disk quota|quota.*exceeded|not enough space on the disk|the disk is full/i;
/** LevelDB's own words on Windows. The reason that follows them is in the language of the system. */
const FAILED_RENAME = /^IO error: RenameFile /;
const FAILED_APPEND = /Append: cannot write/;
const WRITING_CALLS = new Set(['write', 'fsync', 'fdatasync', 'rename']);

/**
 * Converts an error of IndexedDB or LevelDB. They wrap errors in each other, and identify them by name, by code or only by message,
 * so all causes are examined.
 */
export function toStorageError(node: NodeId, task: DiskTask, error: unknown): StorageError {
  if (error instanceof StorageError) return error;
  const causes = causesOf(error);
  const messages = causes.map(({ message }) => message).filter((message) => message !== '');
  const reason = messages.at(-1) ?? (typeof error === 'string' ? error : 'unknown reason');
  const has = (names: ReadonlySet<string>): boolean =>
    causes.some(({ name, code }) => names.has(name) || names.has(code));
  const options = { cause: error };
  if (has(OVER_QUOTA)) return new StorageError('full', fullBrowserMessage(node), options);
  if (has(FULL) || messages.some((text) => FULL_WORDS.test(text))) {
    return new StorageError('full', fullMessage(node), options);
  }
  if (isFailedLevelRename(error)) {
    const message = `${node}'s disk could not ${task}: another program keeps its file CURRENT open, or that is write-protected (${reason}).`;
    const advice = `Exclude the folder from virus scanners and indexers, and start ${node} again.`;
    return new StorageError('failed', message, { ...options, advice });
  }
  if (has(BLOCKED)) {
    const cause = `another process or tab uses it, or access is denied (${reason})`;
    return new StorageError('blocked', `${node}'s disk is unavailable: ${cause}.`, {
      ...options,
      advice: `Free it, and start ${node} again.`,
    });
  }
  if (has(CORRUPT) || messages.some((text) => CUT_TABLE.test(text))) {
    return corruptError(node, `it cannot be read (${reason})`, options);
  }
  if (has(FOREIGN)) {
    const message = `${node}'s disk was written by a newer version of Whitewater.`;
    return new StorageError('foreign', message, { ...options, advice: `Update Whitewater, and start ${node} again.` });
  }
  const problem = has(CLOSED)
    ? "the browser has closed it, as it does when the site's data is cleared. Reload the page"
    : reason.replace(/\.$/, '');
  return new StorageError('failed', `${node}'s disk could not ${task}: ${problem}.`, options);
}

/** Returns true if LevelDB could not replace its file CURRENT on Windows. It reports no other rename. */
export function isFailedLevelRename(error: unknown): boolean {
  return causesOf(error).some(({ message }) => FAILED_RENAME.test(message));
}

/** Returns the system's words if it has refused to write. Such an error says nothing about the data that is on the disk. */
export function findFailedWrite(error: unknown): string | undefined {
  return causesOf(error)
    .toReversed()
    .find(
      ({ code, syscall, message }) =>
        FULL.has(code) ||
        WRITING_CALLS.has(syscall) ||
        [FULL_WORDS, FAILED_RENAME, FAILED_APPEND].some((words) => words.test(message)),
    )?.message;
}

/** The error for a corrupt disk. `problem` is a clause without a full stop. */
export function corruptError(node: NodeId, problem: string, options: ErrorOptions = {}): StorageError {
  const advice = `${node} stays down, because it may have forgotten a vote or an entry. Replace it with a new node, or start a new cluster.`;
  return new StorageError('corrupt', `${node}'s disk is corrupt: ${problem}.`, { ...options, advice });
}

interface Cause {
  readonly name: string;
  readonly code: string;
  readonly syscall: string;
  readonly message: string;
}

/** The error and its causes, outermost first. */
function causesOf(error: unknown): readonly Cause[] {
  const causes: Cause[] = [];
  let current = error;
  while (typeof current === 'object' && current !== null && causes.length < MAX_CAUSES) {
    causes.push({
      name: textOf(current, 'name'),
      code: textOf(current, 'code'),
      syscall: textOf(current, 'syscall'),
      // Windows ends its messages with a line break.
      message: textOf(current, 'message').trimEnd(),
    });
    current = 'cause' in current ? current.cause : undefined;
  }
  return causes;
}

function textOf(error: object, property: string): string {
  const value: unknown = Reflect.get(error, property);
  return typeof value === 'string' ? value : '';
}
