import { dirname } from 'node:path';
import { getSystemErrorMap } from 'node:util';
import { NotTextError } from '../../../core/base/decode-text.ts';
import { errorMessage, isError } from '../../../core/base/errors.ts';
import { TooLargeError } from '../../../core/base/too-large.ts';
import { StorageError } from '../../../core/driver/ports.ts';

/** A file system cannot sync folders at all. It keeps the fields of the system's error, so it counts as one. */
export class FolderSyncError extends StorageError {
  readonly syscall = 'fsync';
  readonly code: string;

  constructor(path: string, code: string) {
    super('failed', `The file system of ${path} cannot sync folders, so a power failure could lose data there.`, {
      advice: 'Use a folder on a local disk, not one that is shared over a network or with a virtual machine.',
    });
    this.code = code;
  }
}

/** Returns true for errors of the operating system, or only for those with that code. */
export function isSystemError(error: unknown, code = codeOf(error)): boolean {
  return code !== undefined && codeOf(error) === code;
}

export function isMissingFile(error: unknown): boolean {
  return codeOf(error) === 'ENOENT';
}

export function codeOf(error: unknown): string | undefined {
  const code = isError(error) && 'code' in error ? error.code : undefined;
  return typeof code === 'string' ? code : undefined;
}

/** Windows gives the same codes for a file that another program has open, and for a missing permission. */
export function isBlockedRename(error: unknown): error is Error & { readonly dest: unknown } {
  const isRename = isError(error) && 'syscall' in error && error.syscall === 'rename' && 'dest' in error;
  return process.platform === 'win32' && isRename && ['EPERM', 'EACCES', 'EBUSY'].includes(codeOf(error) ?? '');
}

export function describeReadError(path: string, error: unknown): string {
  if (error instanceof TooLargeError || error instanceof NotTextError) return `${path} ${error.message}.`;
  switch (codeOf(error)) {
    case 'ENOENT':
    case 'ENOTDIR':
      return `There is no file ${path}.`;
    case 'EISDIR':
      return `${path} is a folder, not a file.`;
    case 'EACCES':
    case 'EPERM':
      return `No permission to read ${path}.`;
    default:
      return `Cannot read ${path}: ${errorMessage(error)}.`;
  }
}

export function describeWriteError(path: string, error: unknown): string {
  const hasNoFolder = isMissingFile(error) || isSystemError(error, 'ENOTDIR');
  return `Cannot write ${path}: ${hasNoFolder ? `there is no folder ${dirname(path)}` : reasonOf(error)}.`;
}

/** The system's words, such as "permission denied", without the code and the name of the call. */
function reasonOf(error: unknown): string {
  return (
    getSystemErrorMap()
      .values()
      .find(([code]) => code === codeOf(error))?.[1] ?? errorMessage(error)
  );
}

export function describeFolderError(path: string, error: unknown): string {
  if (error instanceof FolderSyncError) return error.message;
  if (isBlockedRename(error)) {
    return `Cannot write ${String(error.dest)}: another program keeps it open, or it is write-protected.`;
  }
  switch (codeOf(error)) {
    case 'ENOENT':
      return `Cannot create the folder ${path}.`;
    case 'EEXIST':
    case 'ENOTDIR':
      return `Cannot create the folder ${path} because a file is in the way.`;
    case 'EACCES':
    case 'EPERM':
      return `No permission to write to the folder ${path}.`;
    case 'EROFS':
      return `The folder ${path} is on a read-only disk.`;
    case 'ENOSPC':
    case 'EDQUOT':
      return `The disk of the folder ${path} is full.`;
    default:
      return `Cannot write to the folder ${path}: ${reasonOf(error)}.`;
  }
}
