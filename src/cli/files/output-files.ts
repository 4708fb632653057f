import { type BigIntStats, closeSync, fstatSync, openSync, readSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { decodeLeniently } from '../../core/base/decode-text.ts';
import { makeFolder } from '../../adapter/server/system/durable-writes.ts';
import { describeFolderError, describeWriteError, isSystemError } from '../../adapter/server/system/system-errors.ts';
import { type Content, createWhole, isWindowsDeviceName, replaceWhole } from './write-whole.ts';

// The rule for the files that commands write (docs/reference/commands.md, "Output files"). Files are compared by device and inode,
// because links and file systems that ignore case give one file many paths. Each function returns a sentence if it refuses or fails.

/** A format that a command writes and never takes as input. Such a file is replaced even in a folder that the command reads. */
interface OwnFormat {
  /** Continues "It is not …". */
  readonly what: string;
  readonly matches: (start: string) => boolean;
}

export interface OutputFile {
  readonly path: string;
  /** The files that the command reads. `-` is standard input, which a shell can connect to a file. */
  readonly inputs: readonly string[];
  /** Left out: any file that is no input. */
  readonly replaces?: 'nothing' | OwnFormat;
  /** The option that names the file, for the advice in a refusal. */
  readonly option?: string;
}

/** The first line of a trace can hold a whole log. */
const MAX_START_BYTES = 16 * 1024 * 1024;

/** Says why the file must not be written. Changes nothing. */
export function findRefusal(output: OutputFile): string | undefined {
  const { path, inputs, replaces, option } = output;
  if (isWindowsDeviceName(path) && replaces === 'nothing') return describeExisting(output);
  const found = findFile(path);
  if (found === undefined) return undefined;
  if (replaces === 'nothing') return describeExisting(output);
  if (found.isDirectory()) return `Cannot write ${path}: it is a folder.`;
  // A pipe or a device such as /dev/stdout has no content to lose.
  if (!found.isFile()) return undefined;
  try {
    const isOwn = replaces?.matches(readStart(path, Number(found.size))) === true;
    // An empty file can also be a log that a server has just begun.
    if (isOwn && found.size > 0n) return undefined;
    if (inputs.some((input) => isSameFile(input, path, found))) {
      return `${path} is an input of this command, so it is not replaced. Choose a new name.`;
    }
    if (replaces === undefined || isOwn) return undefined;
    const advice = option === undefined ? 'Choose a new name' : `Name another file with ${option}`;
    return `${path} exists already, and is not ${replaces.what}. ${advice}.`;
  } catch (error) {
    return describeWriteError(path, error);
  }
}

export function describeExisting({ path, option }: OutputFile): string {
  return option === undefined
    ? `${path} exists already. Choose a new name.`
    : `${path} exists already, so name another file with ${option}.`;
}

/** Writes a file, and makes it private unless another user owns it or a shell has opened it. A failure leaves the earlier file. */
export function writeOutput(output: OutputFile, content: Content): string | undefined {
  const refusal = findRefusal(output);
  if (refusal !== undefined) return refusal;
  const { path, replaces } = output;
  try {
    if (replaces === 'nothing') createWhole(path, content);
    else replaceWhole(path, content);
    return undefined;
  } catch (error) {
    return isSystemError(error, 'EEXIST') ? describeExisting(output) : describeWriteError(path, error);
  }
}

/** Creates the folder, and writes the texts by file name. */
export async function writeOutputFolder(
  folder: string,
  files: Readonly<Record<string, Content>>,
  inputs: readonly string[],
): Promise<string | undefined> {
  if (isWindowsDeviceName(folder)) return `Cannot use ${folder} as a folder: it is a device.`;
  try {
    await makeFolder(folder);
  } catch (error) {
    return describeFolderError(folder, error);
  }
  for (const [name, content] of Object.entries(files)) {
    const problem = writeOutput({ path: join(folder, name), inputs }, content);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** If the path cannot be reached, the attempt to write it says why. */
function findFile(path: string): BigIntStats | undefined {
  return attempt(() => statSync(path, { bigint: true }));
}

function isSameFile(input: string, path: string, { dev, ino }: BigIntStats): boolean {
  const other = input === '-' ? attempt(() => fstatSync(0, { bigint: true })) : findFile(input);
  if (other?.dev !== dev || other.ino !== ino) return false;
  // Some network drives give all files the inode 0.
  return ino !== 0n || input === '-' || realpathSync.native(input) === realpathSync.native(path);
}

function readStart(path: string, sizeBytes: number): string {
  const bytes = Buffer.alloc(Math.min(sizeBytes, MAX_START_BYTES));
  const descriptor = openSync(path, 'r');
  try {
    return decodeLeniently(bytes.subarray(0, readSync(descriptor, bytes)));
  } finally {
    closeSync(descriptor);
  }
}

function attempt<Result>(call: () => Result): Result | undefined {
  try {
    return call();
  } catch {
    return undefined;
  }
}
