import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { byteCount, countOf, pluralize } from '../../core/base/text.ts';
import {
  addConnectionOptions,
  CommandError,
  type ConnectionFlags,
  requireSuccess,
  withClient,
} from '../client/connection.ts';
import { describeExisting, findRefusal, type OutputFile } from '../files/output-files.ts';
import { withDraft } from '../terminal/signals.ts';
import { type AddCommand, EXIT, printResult, type Terminal } from '../terminal/terminal.ts';
import { BackupReader } from '../../adapter/server/disk/backup-file.ts';
import type { HttpClient } from '../../adapter/server/net/http-client.ts';
import { linkNewFile, makeFolder, syncFolder } from '../../adapter/server/system/durable-writes.ts';
import { PRIVATE_FILE } from '../../adapter/server/system/permissions.ts';
import { describeFolderError, isSystemError } from '../../adapter/server/system/system-errors.ts';
import { chooseOutput } from '../option-aliases.ts';

const help = `
The backup has all keys at one moment, with every write that was acknowledged before the command started. Clients can keep writing.
The file gets its name when it is complete and checked. whitewater restore creates a new cluster from it.
`;
const json =
  '{"file":"…","node":"n1","index":7,"term":2,"keys":3,"bytes":512}, with the last log index that it contains.';

/** `whitewater backup`: saves all keys of a running cluster. */
export const addBackupCommand: AddCommand = (program, terminal, exit) => {
  const command = program
    .command('backup [file]')
    .usage('[options] <file>')
    .description('Save all keys of a running cluster to a new file')
    .option('-o, --output <file>', 'the same as the argument');
  addConnectionOptions(command, json, help).action(async (argument: string | undefined, flags: ConnectionFlags) => {
    const file = chooseOutput(command, argument);
    exit(await withClient(flags, terminal, (client) => backUp(client, file, flags, terminal)));
  });
};

async function backUp(client: HttpClient, file: string, flags: ConnectionFlags, terminal: Terminal): Promise<void> {
  const output: OutputFile = { path: file, inputs: [], replaces: 'nothing' };
  const refusal = findRefusal(output);
  if (refusal !== undefined) throw new CommandError(refusal, EXIT.invalid);
  // Another run may be writing a backup with the same name.
  const draft = `${file}.${randomBytes(4).toString('hex')}.incomplete`;
  try {
    await makeFolder(dirname(resolve(file)));
    const save = (): Promise<Download> => download(client, draft, terminal);
    const { header, keyCount, bytes } = await withDraft(terminal, draft, 'Interrupted. No backup was saved.', save);
    await linkNewFile(draft, file).catch((error: unknown) => {
      throw isSystemError(error, 'EEXIST') ? new CommandError(describeExisting(output), EXIT.invalid) : error;
    });
    await syncFolder(dirname(resolve(file)));
    const { node, index, term } = header;
    const size = `${pluralize(keyCount, 'key')}, ${byteCount(bytes)}`;
    const message = `Saved ${size}: the state of ${node} at index ${index}, term ${term}.\n`;
    printResult(terminal, flags, { file, node, index, term, keys: keyCount, bytes }, message);
  } catch (error) {
    if (!isSystemError(error)) throw error;
    throw new CommandError(describeFolderError(dirname(resolve(file)), error), EXIT.invalid);
  } finally {
    terminal.progress('');
    // On a path that cannot be reached, the removal would fail too, and hide the reason.
    if (existsSync(draft)) await rm(draft, { force: true });
  }
}

interface Download {
  readonly header: NonNullable<BackupReader['header']>;
  readonly keyCount: number;
  readonly bytes: number;
}

/** Writes a backup to a file that only its owner can read, and checks it. */
async function download(client: HttpClient, path: string, terminal: Terminal): Promise<Download> {
  const reader = new BackupReader({ shouldKeepKeys: false });
  let bytes = 0;
  const file = await open(path, 'wx', PRIVATE_FILE);
  try {
    const onBody = async (body: AsyncIterable<Buffer>): Promise<void> => {
      for await (const chunk of body) {
        const problem = reader.add(chunk);
        if (problem !== undefined) throw incomplete(problem);
        await file.writeFile(chunk);
        bytes += chunk.length;
        terminal.progress(`${countOf(reader.keyCount)} of ${pluralize(reader.keyTotal, 'key')} …`);
      }
    };
    await requireSuccess(client, { method: 'GET', path: '/backup', onBody });
    await file.sync();
  } finally {
    await file.close();
  }
  const result = reader.finish();
  if ('error' in result) throw incomplete(result.error);
  return { header: result.header, keyCount: reader.keyCount, bytes };
}

function incomplete(problem: string): CommandError {
  return new CommandError(`No backup was saved, because ${problem}. Try again.`, EXIT.unavailable);
}
