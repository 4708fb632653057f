import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { TWO_VOTERS } from '../../../adapter/protocol/hosted/attendance.ts';
import { formatInvitation, TRUST_WARNING } from '../../../adapter/protocol/hosted/invitation.ts';
import { cleanName, findGuest, type Roster } from '../../../adapter/protocol/hosted/roster.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { GuestMachine, type Joined } from '../../../adapter/hosted/guest.ts';
import { Host } from '../../../adapter/hosted/host.ts';
import { answerLeave } from '../../../adapter/hosted/leave.ts';
import { MachineStartError } from '../../../adapter/hosted/machine-folder.ts';
import type { Machine, MachineNews } from '../../../adapter/hosted/machine.ts';
import { MembersClient } from '../../../adapter/hosted/members-client.ts';
import { watchStandings } from '../../../adapter/hosted/node-standing.ts';
import { chooseNetwork, listNetworks } from '../../../adapter/hosted/own-address.ts';
import { codeOf, describeFolderError } from '../../../adapter/server/system/system-errors.ts';
import {
  describeBusyPort,
  describeHostPage,
  formatHostLinks,
  type HostPage,
  type HostPageFlags,
  openHostPage,
} from './host-page.ts';
import { LocalTokens } from '../../../adapter/server/system/local-tokens.ts';
import { describeArrival, describeElections, describeMachineNews, describeStanding } from './machine-news.ts';
import { describeDepartures, tellAttendance } from './member-news.ts';
import { drawQrCode } from '../../terminal/qr-code.ts';
import { readInvitation } from './read-invitation.ts';
import { defaultData, describeKeptSeat } from './run-leave.ts';
import { onStopSignal } from '../../terminal/signals.ts';
import { EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { isNpmRun, spellCommand } from '../../../adapter/hosted/command-form.ts';

interface MachineFlags extends OutputOptions {
  readonly name?: string;
  readonly address?: string;
  readonly port?: number;
  readonly data?: string;
}

export interface HostFlags extends MachineFlags, HostPageFlags {
  readonly nodes?: number;
  readonly new?: boolean;
  readonly electionTimeout?: { readonly min: number; readonly max: number };
  /** False with `--no-check-quorum`. */
  readonly checkQuorum: boolean;
}

export type JoinFlags = MachineFlags;

/** `whitewater host`. Resolves to the exit code. */
export async function runHost(flags: HostFlags, release: string, terminal: Terminal): Promise<number> {
  const chosen = flags.address === undefined ? chooseNetwork(listNetworks()) : { host: flags.address };
  if ('error' in chosen) return reportError(terminal, flags, chosen.error, EXIT.invalid);
  if (chosen.note !== undefined) terminal.note(`${chosen.note}\n`);
  const session = new MachineRun(flags, terminal);
  const pageOf = ({ place, secret, hostSecret }: Machine): HostPage => ({
    invitation: { address: place?.address ?? '', secret },
    local: host.localPage,
    hostSecret,
  });
  let isFirstCluster = true;
  const host: Host = new Host({
    ...session.options,
    name: flags.name,
    defaultName: nameThisMachine(),
    isNew: flags.new === true,
    host: chosen.host,
    nodes: flags.nodes,
    elections: { electionTimeoutMs: flags.electionTimeout, checkQuorum: flags.checkQuorum ? undefined : false },
    release,
    onMoved: async (machine, folder) => {
      await session.tellMove(machine);
      printInvitation(terminal, flags, machine, pageOf(machine), folder);
    },
    onRoster: (roster, before) => {
      printArrivals(terminal, flags, roster, before);
      for (const text of describeDepartures(roster, before)) session.options.onNote(text);
    },
    onStarted: async (machine, folder, isContinued) => {
      // A script can run the next command as soon as it reads the invitation.
      await session.saveToken(machine);
      printInvitation(terminal, flags, machine, pageOf(machine), folder);
      if (isFirstCluster) {
        isFirstCluster = false;
        const busyPort = describeBusyPort(host.localPage);
        if (busyPort !== undefined) session.options.onNote(busyPort);
        openHostPage(flags, pageOf(machine), () => host.codes.create());
      }
      session.tellStandings(machine);
      tellAttendance(machine, isContinued, session.options.onNote);
    },
  });
  return session.run(
    () => host.start(),
    () => host.stop(),
  );
}

/** `whitewater join`. Resolves to the exit code. */
export async function runJoin(
  words: readonly string[],
  flags: JoinFlags,
  release: string,
  terminal: Terminal,
): Promise<number> {
  const invitation = await readInvitation(words, terminal);
  if ('error' in invitation) return reportError(terminal, flags, invitation.error, EXIT.invalid);
  const session = new MachineRun(flags, terminal);
  const guest = new GuestMachine({
    ...session.options,
    invitation,
    isDefaultData: flags.data === undefined,
    name: flags.name,
    defaultName: nameThisMachine(),
    host: flags.address,
    onMoved: (machine) => session.tellMove(machine),
    release,
    handleLeave: async (machine, key, caller) => {
      const removal = await answerLeave(machine, key, caller);
      // The answer has to reach the caller first.
      if (removal.type === 'removed') {
        if (caller.signal.aborted) session.end();
        else caller.signal.addEventListener('abort', () => session.end());
      }
      return removal;
    },
  });
  let joined: Joined | undefined;
  const start = async (): Promise<void> => {
    terminal.progress(`Joining the cluster at ${invitation.address} …`);
    joined = await guest.start();
    const { machine } = joined;
    await session.saveToken(machine);
    printJoined(terminal, flags, joined);
    session.tellStandings(machine);
    await warnOfTwoVoters(new MembersClient(machine), terminal);
  };
  return session.run(start, async () => {
    await guest.stop();
    if (joined !== undefined) terminal.note(await describeKeptSeat({ ...joined, saved: joined.machine.saved }));
  });
}

/** The parts that both commands share, from the start to Ctrl-C. */
class MachineRun {
  readonly options;
  readonly #flags: MachineFlags;
  readonly #terminal: Terminal;
  readonly #signals = onStopSignal();
  readonly #tokens = new LocalTokens();

  constructor(flags: MachineFlags, terminal: Terminal) {
    this.#flags = flags;
    this.#terminal = terminal;
    this.options = {
      data: flags.data === undefined ? defaultData() : resolve(flags.data),
      port: flags.port,
      fixed: { host: flags.address !== undefined, port: flags.port !== undefined },
      onNews: (news: MachineNews, { hostSecret }: Machine): void =>
        terminal.note(`${describeMachineNews(news, hostSecret !== undefined)}\n`),
      program: process.argv[1] ?? '',
      onNote: (note: string): void => terminal.note(`${note}\n`),
    };
  }

  async run(start: () => Promise<void>, stop: () => Promise<void>): Promise<number> {
    const { stopped } = this.#signals;
    try {
      await Promise.race([stopped, start()]);
      await stopped;
      return EXIT.ok;
    } catch (error) {
      if (error instanceof MachineStartError) {
        const codes = { invalid: EXIT.invalid, refused: EXIT.no, unreachable: EXIT.unavailable };
        return reportError(this.#terminal, this.#flags, error.message, codes[error.kind]);
      }
      if (codeOf(error) === undefined) throw error;
      return reportError(this.#terminal, this.#flags, describeFolderError(this.options.data, error), EXIT.invalid);
    } finally {
      await stop();
      await this.#tokens.clear();
    }
  }

  tellStandings(machine: Machine): void {
    watchStandings(machine, (change) =>
      this.options.onNote(describeStanding(change, machine.hostSecret !== undefined)),
    );
  }

  async tellMove(machine: Machine): Promise<void> {
    await this.saveToken(machine);
    const { address = '', nodes: own = [] } = machine.place ?? {};
    const page = formatInvitation({ address, secret: machine.secret });
    const nodes = own.map((node) => ({ node: node.id, url: `http://${node.address}` }));
    const next =
      machine.hostSecret === undefined ? `The page on this machine: ${page}` : 'New devices need the new invitation.';
    const text = `This machine has moved to its new address ${address}.\n${next}\n`;
    printResult(this.#terminal, this.#flags, { type: 'moved', address, page, nodes }, text);
  }

  /** Ends the command as Ctrl-C does. */
  end(): void {
    this.#signals.stop();
  }

  /** Lets the other commands of this user find the cluster. */
  async saveToken({ place, secret }: Machine): Promise<void> {
    try {
      await this.#tokens.saveHosted(`http://${place?.address ?? ''}`, secret);
    } catch (error) {
      this.#terminal.note(
        `Other commands need --url INVITATION, because the secret could not be saved: ${errorMessage(error)}\n`,
      );
    }
  }
}

function printInvitation(
  terminal: Terminal,
  flags: HostFlags,
  { place, roster }: Machine,
  hostPage: HostPage,
  folder: string,
): void {
  const invitation = formatInvitation(hostPage.invitation);
  const lines = [
    'Join from a phone or a browser on this network:',
    drawQrCode(invitation, terminal),
    `  ${invitation}`,
    '',
    `Or from a terminal on another machine${isNpmRun() ? ', in its clone of Whitewater' : ''}:`,
    `  ${spellCommand('join', `"${invitation}"`)}`,
    '',
    TRUST_WARNING,
    '',
    describeHostPage(flags, hostPage),
    ...describeElections(roster.elections),
    `Data: ${folder}. Press Ctrl-C to stop.`,
  ];
  const nodes = place?.nodes.map(({ id, address }) => ({ node: id, url: `http://${address}` }));
  const fact = { type: 'hosting', invitation, ...formatHostLinks(hostPage), nodes, folder };
  printResult(terminal, flags, fact, `${lines.join('\n')}\n`);
}

function printJoined(terminal: Terminal, flags: OutputOptions, joined: Joined): void {
  const { machine, folder, isNew, isOldCluster, standing } = joined;
  const { id: node = '', name = '', address = '', nodes: [own] = [] } = machine.place ?? {};
  const page = formatInvitation({ address, secret: machine.secret });
  const lines = [
    describeArrival(joined, name, node),
    `The page on this machine: ${page}`,
    TRUST_WARNING,
    `Data: ${folder}. Press Ctrl-C to stop. The same command brings ${node} back.`,
  ];
  const url = `http://${own?.address ?? address}`;
  const fact = {
    type: 'joined',
    node,
    name,
    isNew,
    url,
    page,
    folder,
    isOldCluster,
    hasLostData: standing === 'empty',
  };
  printResult(terminal, flags, fact, `${lines.join('\n')}\n`);
}

function printArrivals(terminal: Terminal, flags: OutputOptions, { list }: Roster, before: Roster): void {
  const arrived = list.guests.filter(
    ({ id, state }) => state === 'member' && findGuest(before.list, id)?.state !== 'member',
  );
  for (const { id: node, name, publicKey } of arrived) {
    const role = publicKey === undefined ? 'learner' : 'voter';
    printResult(terminal, flags, { type: 'joined', node, name, role }, `${name} has joined as ${node}, a ${role}.\n`);
  }
}

async function warnOfTwoVoters(client: MembersClient, terminal: Terminal): Promise<void> {
  const roles = [...((await client.read())?.roles.values() ?? [])];
  if (roles.filter((role) => role === 'voter').length === 2 && !roles.includes('joining')) {
    terminal.note(`${TWO_VOTERS}\n`);
  }
}

function nameThisMachine(): string {
  return cleanName(hostname().split('.')[0] ?? '') || 'machine';
}
