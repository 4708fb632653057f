import { isIP } from 'node:net';
import { type Command, InvalidArgumentError } from 'commander';
import * as v from 'valibot';
import { HOSTED_TIMEOUT_LIMITS_MS } from '../../../core/driver/hosted-config.ts';
import {
  cleanName,
  hostedTimeoutSchema,
  MAX_HOSTED_NODES,
  MAX_NAME_LENGTH,
} from '../../../adapter/protocol/hosted/roster.ts';
import { DEFAULT_PORT } from '../../../adapter/supervisor/local-defaults.ts';
import { MAX_PORT, parseHostPort } from '../../../adapter/server/config/addresses.ts';
import { helpText } from '../../help/help-text.ts';
import { parseTimeoutRange, parseUpTo } from '../../option-parsers.ts';
import type { LeaveFlags } from './run-leave.ts';
import type { HostFlags, JoinFlags } from './run-machine.ts';
import type { AddCommand } from '../../terminal/terminal.ts';

const ports = 'The page is at --port. The nodes listen 100 above it, so a firewall must allow both.';

const hostHelp = `
It prints an invitation as a link, as a QR code and as a line for whitewater join. Phones and browsers need only the link. On any page you can kill, revive and partition the nodes.

The cluster is for experiments. Anyone with the invitation can write to, join and break it, and its traffic is not encrypted.

${ports} The next start continues the same cluster, with the same secret. To get a new one, add --new, or choose Start over on your page.

Your own page is also served at 127.0.0.1 (localPage), so that Runs keeps your lessons when this machine gets a new address. The first start chooses that port, 200 above --port, and later starts keep it.

A cluster keeps the --election-timeout and --no-check-quorum of its first start, on all machines and tabs. To change them, add --new.

Output with --json, one line per event:
  {"type":"hosting","invitation":"…","page":"…","localPage":"…",
   "nodes":[…],"folder":"…"}    page, localPage: the host's own
  {"type":"joined","node":"n2","name":"…","role":"voter"}
  {"type":"moved","address":"…","page":"…","nodes":[…]}    hosting follows again
  {"error":"…"}

Exit codes:
  0  stopped by Ctrl-C
  2  invalid option, address, folder or port`;

const joinHelp = `
Put the invitation in quotes. It may have other text around it. With - it is read from standard input, so that other users of this machine cannot see it.

The node catches up and becomes a voter. The same command later brings back the same node, also from a new address and without the host. ${ports}

Output with --json: {"type":"joined","node":"n2","name":"…","isNew":true, "url":"…","page":"…","folder":"…", "isOldCluster":false,"hasLostData":false}. At each new address: {"type":"moved","address":"…","page":"…","nodes":[…]}. On failure: {"error":"…"}.

Exit codes:
  0  stopped by Ctrl-C or by whitewater leave
  1  the host has refused: an old invitation, another version, a full cluster, or it cannot reach this machine
  2  invalid invitation, option, address, folder or port
  5  the host does not answer`;

const leaveHelp = `
Ctrl-C only stops a node, and the cluster still counts it as a voter. This command removes it, and keeps its folder. It ends a running whitewater join, or else starts the node for a moment.

Leaving needs a majority. Without one, the command says who must return. It leaves the cluster that this machine used last. The host cannot leave.

Output with --json: {"type":"left","node":"n2","folder":"…"}. On failure: {"error":"…"}.

Exit codes:
  0  the node has left, now or earlier
  1  refused: this machine is the host, or its node is the last voter
  2  invalid option, or the folder has no node, or several
  3  the outcome is unknown
  5  no majority`;

/** `whitewater host`, `join` and `leave`: a cluster between machines. */
export const addMachineCommands: AddCommand = (program, terminal, exit, version) => {
  const host = program
    .command('host')
    .description('Start a cluster for experiments that other machines and phones can join')
    .option('--nodes <count>', 'number of nodes on this machine (default: 1)', parseUpTo(MAX_HOSTED_NODES))
    .option('--new', 'start a new cluster, and keep the folder of the old one')
    .option('--election-timeout <min-max>', 'election timeout in milliseconds (default: 500-1000)', parseHostedTimeout)
    .option('--no-check-quorum', 'let a leader keep its role without a majority')
    .option('--no-open', 'do not open the browser; implies --show-secret')
    .option('--show-secret', 'print the links to your own page, with its secret');
  addMachineOptions(host, hostHelp).action(async (flags: HostFlags) => {
    const { runHost } = await import('./run-machine.ts');
    exit(await runHost(flags, version, terminal));
  });
  const join = program
    .command('join <invitation...>')
    .description('Add a node on this machine to the cluster of a host');
  addMachineOptions(join, joinHelp).action(async (invitation: readonly string[], flags: JoinFlags) => {
    const { runJoin } = await import('./run-machine.ts');
    exit(await runJoin(invitation, flags, version, terminal));
  });
  program
    .command('leave')
    .description('Remove the node of this machine from the cluster that it has joined')
    .option('--data <folder>', 'the --data of whitewater join, or the folder that it has printed')
    .option('--json', 'print the result as JSON')
    .addHelpText('after', helpText(leaveHelp))
    .action(async (flags: LeaveFlags) => {
      const { runLeave } = await import('./run-leave.ts');
      exit(await runLeave(flags, terminal));
    });
};

function addMachineOptions(command: Command, help: string): Command {
  return command
    .option('--name <text>', 'name of this machine on the stage (default: its host name)', parseName)
    .option('--address <ip>', 'IP address of this machine (default: the one in the local network)', parseOwnAddress)
    .option(
      '--port <port>',
      `port of the page (default: as before, or the first free one from ${DEFAULT_PORT})`,
      parseUpTo(MAX_PORT),
    )
    .option('--data <folder>', 'data folder (default: whitewater/machines in ~/.local/state)')
    .option('--json', 'print events as JSON')
    .addHelpText('after', helpText(help));
}

function parseHostedTimeout(text: string): HostFlags['electionTimeout'] {
  const range = parseTimeoutRange(Infinity)(text);
  if (v.is(hostedTimeoutSchema, range)) return range;
  const { min, max } = HOSTED_TIMEOUT_LIMITS_MS;
  throw new InvalidArgumentError(`It must be a range within ${min}-${max}.`);
}

function parseName(text: string): string {
  const name = cleanName(text);
  if (name !== '' && name === text.trim()) return name;
  throw new InvalidArgumentError(`It must have 1 to ${MAX_NAME_LENGTH} printable characters.`);
}

function parseOwnAddress(text: string): string {
  const bare = text.replace(/^\[(.*)\]$/, '$1');
  const host = isIP(bare) === 0 ? undefined : parseHostPort(isIP(bare) === 6 ? `[${bare}]:1` : `${bare}:1`)?.host;
  if (host !== undefined && host !== '0.0.0.0' && host !== '::') return host;
  throw new InvalidArgumentError('It must be one IP address of this machine, such as 192.168.1.20.');
}
