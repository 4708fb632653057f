import {
  addConnectionOptions,
  CommandError,
  type ConnectionFlags,
  requireSuccess,
  withClient,
} from '../client/connection.ts';
import { type AddCommand, EXIT, type Terminal } from '../terminal/terminal.ts';
import { BackupReader } from '../../adapter/server/disk/backup-file.ts';
import type { HttpClient } from '../../adapter/server/net/http-client.ts';
import { writeOutput } from '../files/output-files.ts';

/** etcd accepts at most 128 operations in a transaction, and requests of up to 1.5 MiB. A single value always fits. */
const MAX_OPERATIONS = 128;
const MAX_BYTES = 1_000_000;

const help = `
Each line is a transaction for the JSON gateway of etcd, with up to ${MAX_OPERATIONS} keys. All lines together have the keys of one moment, with every
write that was acknowledged before the command started. docs/operating/outgrow.md shows how to send them.
`;

/** `whitewater export-keys`: prints all keys for etcd. */
export const addExportKeysCommand: AddCommand = (program, terminal, exit) => {
  const command = program
    .command('export-keys')
    .description('Print all keys of a running cluster for etcd')
    .option('-o, --output <file>', 'new file to write (default: standard output)');
  addConnectionOptions(command, 'always, see above.', help).action(
    async (flags: ConnectionFlags & { readonly output?: string }) => {
      exit(await withClient(flags, terminal, (client) => exportKeys(client, flags.output, terminal)));
    },
  );
};

async function exportKeys(client: HttpClient, path: string | undefined, terminal: Terminal): Promise<void> {
  const reader = new BackupReader();
  const onBody = async (body: AsyncIterable<Buffer>): Promise<void> => {
    for await (const chunk of body) {
      const problem = reader.add(chunk);
      if (problem !== undefined) throw incomplete(problem);
    }
  };
  await requireSuccess(client, { method: 'GET', path: '/backup', onBody });
  const result = reader.finish();
  if ('error' in result) throw incomplete(result.error);
  const { keys, values } = result.store;
  const pairs = keys.map((key, place) => [key, values[place] ?? ''] as const);
  const lines = transactionsFor(pairs);
  if (path === undefined) for (const line of lines) terminal.out(line);
  else {
    const problem = writeOutput({ path, inputs: [], replaces: 'nothing' }, lines);
    if (problem !== undefined) throw new CommandError(problem, EXIT.invalid);
  }
}

function incomplete(problem: string): CommandError {
  return new CommandError(`No keys were exported, because ${problem}. Try again.`, EXIT.unavailable);
}

/** Yields the bodies of requests to `/v3/kv/txn` that put all keys, each as a line. */
function* transactionsFor(keys: Iterable<readonly [key: string, value: string]>): Generator<string, void, void> {
  let operations: string[] = [];
  let bytes = 0;
  const take = (): string => {
    const body = `{"success":[${operations.join(',')}]}\n`;
    operations = [];
    bytes = 0;
    return body;
  };
  for (const [key, value] of keys) {
    const [encodedKey, encodedValue] = [key, value].map((text) => Buffer.from(text).toString('base64'));
    const operation = JSON.stringify({ request_put: { key: encodedKey, value: encodedValue } });
    if (operations.length === MAX_OPERATIONS || (bytes > 0 && bytes + operation.length > MAX_BYTES)) yield take();
    operations.push(operation);
    bytes += operation.length;
  }
  if (operations.length > 0) yield take();
}
