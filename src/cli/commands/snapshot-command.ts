import * as v from 'valibot';
import {
  addConnectionOptions,
  type ConnectionFlags,
  parseBody,
  requireAnswer,
  requireSuccess,
  snapshotRequest,
  withClient,
} from '../client/connection.ts';
import { type AddCommand, printResult, type Terminal } from '../terminal/terminal.ts';
import type { HttpClient } from '../../adapter/server/net/http-client.ts';

const snapshotJson = '{"node":"n1","index":7}, with the last log index in the snapshot.';

/** `whitewater snapshot`. */
export const addSnapshotCommand: AddCommand = (program, terminal, exit) => {
  const command = program.command('snapshot').description('Make the node at --url take a snapshot and compact its log');
  addConnectionOptions(command, snapshotJson).action(async (flags: ConnectionFlags) => {
    exit(await withClient(flags, terminal, (client) => takeSnapshot(client, flags, terminal)));
  });
};

async function takeSnapshot(client: HttpClient, flags: ConnectionFlags, terminal: Terminal): Promise<void> {
  await requireAnswer(client);
  terminal.progress('Waiting for the snapshot …');
  const response = await requireSuccess(client, snapshotRequest).finally(() => terminal.progress(''));
  const taken = parseBody(v.object({ node: v.string(), index: v.number() }), response.body);
  printResult(terminal, flags, taken, `${taken.node} took a snapshot up to index ${taken.index}.\n`);
}
