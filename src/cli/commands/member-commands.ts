import { setTimeout as delay } from 'node:timers/promises';
import type { Command } from 'commander';
import * as v from 'valibot';
import type { HttpClient, HttpRequest } from '../../adapter/server/net/http-client.ts';
import { type AddCommand, EXIT, printResult, type Terminal } from '../terminal/terminal.ts';
import {
  addConnectionOptions,
  CommandError,
  type ConnectionFlags,
  fetchMembers,
  type Member,
  type Members,
  membersSchema,
  parseBody,
  requireSuccess,
  undefinedIfFailed,
  withClient,
  withMember,
} from '../client/connection.ts';
import { countOf } from '../../core/base/text.ts';
import { fetchMemberStatus, stateOf, STATUS_TIMEOUT_MS } from '../client/member-status.ts';
import { addMember } from '../client/add-member.ts';
import { formatTable } from '../../core/base/table.ts';
import { splitList } from '../terminal/shell-words.ts';
import { expandNodeNumber } from '../option-parsers.ts';

interface ChangeFlags extends ConnectionFlags {
  readonly force?: true;
}

interface AddFlags extends ChangeFlags {
  readonly learner?: true;
  readonly address?: string;
}
const membersJson =
  '{"term":3,"leader":"n1","members":[…],…}. Each member is {"node":"n1","role":"voter","address":"…"}. Roles are voter, learner, joining and leaving.';
const addHelp = `
If whitewater cluster runs the nodes, it also starts the new one. Otherwise start it first with whitewater serve --join; it
then tells the others its address. A new voter receives the log first. Until it has caught up, member list shows it as joining,
and it does not count toward a majority. With --force it votes at once, so it must be connected.
`;
const replaceHelp = `
Use it for a member whose disk was lost, emptied or restored from a copy. Start the node with an empty data folder. It receives
the log again, and gets its vote back once it has caught up. The others serve clients meanwhile.
`;
/** Help on `--force`, for every command that changes the members. */
const forceHelp = `
A change is refused if the voters that answer would not be a majority after it. --force makes it anyway. The cluster then accepts
no write and no other change until a majority answers, so you cannot undo the change.
`;
const removeHelp = `
The process of the node keeps running. Stop it after the removal.
`;

/** `whitewater member`: lists and changes the members. */
export const addMemberCommands: AddCommand = (program, terminal, exit) => {
  const run = async (flags: ConnectionFlags, use: (client: HttpClient) => Promise<void>): Promise<void> => {
    exit(await withClient(flags, terminal, use));
  };
  const change = (flags: ConnectionFlags, request: HttpRequest, message: string): Promise<void> =>
    run(flags, async (client) => {
      const { body } = await requireSuccess(client, request);
      printResult(terminal, flags, parseBody(v.unknown(), body), `${message}\n`);
    });

  const group = program.command('member').description('List and change the members of a cluster');
  const addChange = (command: Command, notes = ''): Command =>
    addConnectionOptions(
      command.option('--force', 'change the members even if no majority answers afterwards'),
      membersJson,
      `${notes}${forceHelp}`,
    );
  const list = group.command('list').description('List the members');
  addConnectionOptions(list, membersJson).action((flags: ConnectionFlags) =>
    run(flags, async (client) => {
      const members = await fetchMembers(client);
      const rows = members.members.map(({ node, role, addresses }) => [
        node,
        node === members.leader ? `${role}, leader` : role,
        addresses.join(' '),
      ]);
      printResult(terminal, flags, members, formatTable([['node', 'role', 'address'], ...rows]));
    }),
  );
  const add = group
    .command('add')
    .argument('<node>', 'name or number of the node', expandNodeNumber)
    .description('Add a node')
    .option('--learner', 'add it without a vote')
    .option('--address <addresses>', 'its addresses, separated by commas, if it does not announce them itself');
  addChange(add, addHelp).action((node: string, flags: AddFlags) =>
    run(flags, async (client) => {
      const addresses = flags.address === undefined ? undefined : splitList(flags.address);
      const voter = flags.learner !== true;
      const added = await addMember(client, { node, voter, addresses, force: flags.force === true });
      if (added.wasStarted) terminal.note(`Started ${node}.\n`);
      if (!added.hasAddress) {
        printResult(terminal, flags, added.members, `${node} is being added.\n`);
        terminal.note(`The address of ${node} is not known yet. Start it with whitewater serve --join.\n`);
      } else await printJoined(client, flags, terminal, node, v.parse(membersSchema, added.members));
    }),
  );
  const replace = group
    .command('replace')
    .argument('<node>', 'name or number of the node', expandNodeNumber)
    .description('Re-admit a node with its new disk');
  addChange(replace, replaceHelp).action((node: string, flags: ChangeFlags) =>
    run(flags, async (client) => {
      const { body } = await requireSuccess(client, { method: 'POST', path: memberPath(node, flags, '/replace') });
      await printJoined(client, flags, terminal, node, parseBody(membersSchema, body));
    }),
  );
  const remove = group
    .command('remove')
    .argument('<node>', 'name or number of the node', expandNodeNumber)
    .description('Remove a node');
  addChange(remove, removeHelp).action((node: string, flags: ChangeFlags) =>
    change(flags, { method: 'DELETE', path: memberPath(node, flags) }, `${node} is being removed.`),
  );
  for (const [name, role, description] of [
    ['promote', 'voter', 'Make a learner a voter'],
    ['demote', 'learner', 'Make a voter a learner'],
  ] as const) {
    addChange(
      group.command(name).argument('<node>', 'name or number of the node', expandNodeNumber).description(description),
    ).action((node: string, flags: ChangeFlags) => {
      const request = { method: 'PATCH', path: memberPath(node, flags), body: JSON.stringify({ role }) };
      return change(flags, request, `${node} is becoming a ${role}.`);
    });
  }
};

function memberPath(node: string, { force }: ChangeFlags, action = ''): string {
  return `/members/${encodeURIComponent(node)}${action}${force === true ? '?force=true' : ''}`;
}

/** How long a new member may be without a connection before the command ends without it, in milliseconds. */
const MAX_DISCONNECTED_MS = 10_000;
const POLL_MS = 100;

/** Waits until a new member has caught up, shows its progress, and prints the result. `accepted` is the leader's answer to the change. */
async function printJoined(
  client: HttpClient,
  flags: ConnectionFlags,
  terminal: Terminal,
  node: string,
  accepted: Members,
): Promise<void> {
  let lastConnectedMs = performance.now();
  let members = accepted;
  for (;;) {
    const latest = (await fetchMembersFromLeader(flags, members)) ?? (await undefinedIfFailed(fetchMembers(client)));
    if (latest === undefined) {
      throw new CommandError(
        `The leader accepted the change, but no node reports the progress of ${node}.`,
        EXIT.unknown,
      );
    }
    members = latest;
    const member = members.members.find((one) => one.node === node);
    if (member === undefined) throw new CommandError(`${node} was removed meanwhile.`, EXIT.no);
    const leader = findLeader(members);
    const state = leader && stateOf(await fetchMemberStatus(flags, leader));
    const peer = state?.peers.find(({ id }) => id === node);
    if (peer?.connected === true) lastConnectedMs = performance.now();
    const isJoining = member.role === 'joining';
    if (!isJoining || performance.now() > lastConnectedMs + MAX_DISCONNECTED_MS) {
      terminal.progress('');
      const problem =
        state === undefined ? `The leader does not report the progress of ${node}` : `${node} does not answer`;
      const later = `${problem}. It becomes a voter once it runs and has caught up.`;
      printResult(terminal, flags, members, `${isJoining ? later : `${node} is a ${member.role} now.`}\n`);
      return;
    }
    terminal.progress(`${node} has ${countOf(peer?.matchIndex ?? 0)} of ${countOf(state?.lastIndex ?? 0)} entries …`);
    await delay(POLL_MS);
  }
}

function findLeader({ members, leader }: Members): Member | undefined {
  return members.find(({ node }) => node === leader);
}

/** A follower may not have the latest change yet. Returns undefined if the leader is unknown or does not answer. */
async function fetchMembersFromLeader(flags: ConnectionFlags, known: Members): Promise<Members | undefined> {
  const leader = findLeader(known);
  return leader && undefinedIfFailed(withMember(flags, leader, fetchMembers, STATUS_TIMEOUT_MS));
}
