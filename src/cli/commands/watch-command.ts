import { setTimeout as sleep } from 'node:timers/promises';
import * as v from 'valibot';
import type { NodeId } from '../../core/raft/types.ts';
import type { AddCommand, Terminal } from '../terminal/terminal.ts';
import { type HttpClient, NoResponseError } from '../../adapter/server/net/http-client.ts';
import { droppedSchema } from './dump/dump-command.ts';
import {
  addConnectionOptions,
  type ConnectionFlags,
  fetchMembers,
  type Member,
  memberUrls,
  parseBody,
  undefinedIfFailed,
  withClient,
} from '../client/connection.ts';
import { onStopSignal } from '../terminal/signals.ts';
import { escapeControls } from '../../core/base/escape-controls.ts';

interface WatchFlags extends ConnectionFlags {
  readonly all?: true;
  readonly recent?: true;
}

/** Delay before the next attempt to reach a node, milliseconds. */
const RETRY_MS = 500;
/** Attempts to learn the addresses of new members. Members that run in a browser have none. */
const MAX_ADDRESS_ATTEMPTS = 20;

const lineSchema = v.object({
  atUs: v.number(),
  type: v.string(),
  text: v.string(),
  section: v.optional(v.string()),
});

const help = `
Runs until Ctrl-C and then exits with code 0. Reconnects to nodes that were down, and includes nodes that are added later.
`;
const json =
  'one line per event, {"atUs":…,"node":"n1","type":"…","kind":"…","text":"…"}, some with "reason" and "section". atUs is in microseconds since 1970. {"dropped":5} stands for events that were left out.';

/** `whitewater watch`: prints the events of all members. */
export const addWatchCommand: AddCommand = (program, terminal, exit) => {
  const command = program
    .command('watch')
    .description('Print the events of all nodes as they happen')
    .option('--all', 'include heartbeats and timers')
    .option('--recent', 'start with recent events');
  addConnectionOptions(command, json, help).action(async (flags: WatchFlags) => {
    exit(await withClient(flags, terminal, (client) => watch(client, flags, terminal)));
  });
};

async function watch(client: HttpClient, flags: WatchFlags, terminal: Terminal): Promise<void> {
  const { stopped, signal, stop } = onStopSignal();
  const stops = new Map<NodeId, () => void>();
  // An unexpected error in any of the loops below ends the command.
  const { promise: failed, reject: fail } = Promise.withResolvers<never>();
  const waitForRetry = (): Promise<void> => Promise.race([stopped, sleep(RETRY_MS)]);

  const followMember = async (member: Member): Promise<void> => {
    const urls = memberUrls(flags, member);
    const quiet = flags.all === true ? '' : '&quiet';
    let recent = flags.recent === true ? '&recent' : '';
    const onLine = (line: string): void => {
      if (printEvent(line, flags, terminal)) followNewMembers().catch(fail);
    };
    for (let attempt = 0; !signal.aborted; attempt++) {
      const url = urls[attempt % urls.length] ?? '';
      const stream = client.follow(url, `/events?words${quiet}${recent}`, onLine);
      stops.set(member.node, () => stream.stop());
      recent = '';
      await stream.ended.catch((error: unknown) => {
        if (!(error instanceof NoResponseError)) throw error;
      });
      await waitForRetry();
    }
  };
  const followAll = (members: readonly Member[]): void => {
    for (const member of members) {
      if (stops.has(member.node) || member.addresses.length === 0) continue;
      stops.set(member.node, () => undefined);
      followMember(member).catch(fail);
    }
  };
  /** Retries, because the address of a new member reaches the other nodes only after a while. */
  const followNewMembers = async (): Promise<void> => {
    for (let attempt = 0; attempt < MAX_ADDRESS_ATTEMPTS && !signal.aborted; attempt++) {
      const found = await undefinedIfFailed(fetchMembers(client));
      followAll(found?.members ?? []);
      if (found?.members.every(({ addresses }) => addresses.length > 0) === true) return;
      await waitForRetry();
    }
  };

  followAll((await fetchMembers(client)).members);
  followNewMembers().catch(fail);
  try {
    await Promise.race([stopped, failed]);
  } finally {
    stop();
    for (const stopMember of stops.values()) stopMember();
  }
}

/** Prints one line of an event stream. Returns true if the event is a change of the membership. */
function printEvent(line: string, { json: isJson }: WatchFlags, terminal: Terminal): boolean {
  const event = parseBody(v.union([lineSchema, droppedSchema]), line);
  if (isJson === true) terminal.out(`${line}\n`);
  if ('dropped' in event) {
    if (isJson !== true) terminal.note(`${event.dropped} events were left out because they came too fast.\n`);
    return false;
  }
  if (isJson !== true) {
    const time = new Date(event.atUs / 1_000).toISOString().slice(11, 23);
    const section = event.section === undefined ? '' : terminal.dim(` (${event.section})`);
    terminal.out(`${terminal.dim(time)} ${escapeControls(event.text)}${section}\n`);
  }
  return event.type === 'configuration-changed';
}
