import * as v from 'valibot';
import {
  addConnectionOptions,
  type ConnectionFlags,
  parseBody,
  requireSuccess,
  withClient,
} from '../client/connection.ts';
import { type AddCommand, printResult } from '../terminal/terminal.ts';
import type { HttpClient } from '../../adapter/server/net/http-client.ts';
import { expandNodeNumber } from '../option-parsers.ts';

/** `whitewater transfer`. */
export const addTransferCommand: AddCommand = (program, terminal, exit) => {
  const command = program
    .command('transfer')
    .argument('<node>', 'name or number of the node', expandNodeNumber)
    .description('Transfer leadership to a node');
  addConnectionOptions(command, '{"to":"n2"}.').action(async (node: string, flags: ConnectionFlags) => {
    const transfer = async (client: HttpClient): Promise<void> => {
      const request = { method: 'POST', path: '/transfer', body: JSON.stringify({ to: node }) };
      const { body } = await requireSuccess(client, request);
      printResult(terminal, flags, parseBody(v.unknown(), body), `Leadership is being transferred to ${node}.\n`);
    };
    exit(await withClient(flags, terminal, transfer));
  });
};
