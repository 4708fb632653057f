import { isIP } from 'node:net';
import { join } from 'node:path';
import * as v from 'valibot';
import type { Invitation } from '../protocol/hosted/invitation.ts';
import {
  describeLoss,
  MachineConnection,
  MachineError,
  type MachineLoss,
} from '../protocol/hosted/machine-connection.ts';
import { admittedMachineSchema, type MachineRequest } from '../protocol/hosted/machine-protocol.ts';
import { findGuest, hasLeft, HOST_ID, listMachines, type Place } from '../protocol/hosted/roster.ts';
import { parseHostPort } from '../server/config/addresses.ts';
import { mayDial, scopeOf } from '../protocol/hosted/address-scope.ts';
import { DEFAULT_PORT } from '../supervisor/local-defaults.ts';
import { MachineFolder, MachineStartError, nameCluster, readMachine, type SavedMachine } from './machine-folder.ts';
import { MachineServer } from './machine-server.ts';
import { type CommandOptions, Machine, type MachineOptions, openMachineSocket } from './machine.ts';
import { describeSettings } from './network-settings.ts';
import { findStanding, type Standing } from './node-standing.ts';
import { chooseNetwork, describePublic, findSourceAddress, listNetworks } from './own-address.ts';
import { needsPidLock } from './pid-lock.ts';
import { createMachineKey } from './signatures.ts';

/** So many nodes of one cluster can join from one machine without `--data`. */
const MAX_DEFAULT_FOLDERS = 25;

export interface GuestOptions
  extends CommandOptions, Pick<MachineOptions, 'program' | 'onNote' | 'onRoster' | 'handleLeave'> {
  readonly invitation: Invitation;
  readonly data: string;
  /** If true, a second command with the same invitation gets the next folder, and so another node. */
  readonly isDefaultData: boolean;
  /** Undefined: as before, or `defaultName`. */
  readonly name: string | undefined;
  readonly defaultName: string;
  readonly host: string | undefined;
  readonly port: number | undefined;
  readonly release: string;
}

export interface Joined {
  readonly machine: Machine;
  readonly folder: string;
  /** False if the node was a member before. */
  readonly isNew: boolean;
  /** The host has started over, and the node is with the machines that have gone on without it. */
  readonly isOldCluster: boolean;
  readonly standing: Standing | undefined;
}

/** The machine of `whitewater join`. */
export class GuestMachine {
  readonly #options: GuestOptions;
  #folder: MachineFolder | undefined;
  #server: MachineServer | undefined;
  #hostConnection: MachineConnection | undefined;
  #machine: Machine | undefined;
  /** It never rejects. */
  #starting: Promise<unknown> | undefined;
  #isStopped = false;

  constructor(options: GuestOptions) {
    this.#options = options;
  }

  /** Resolves when a new node votes, or when an earlier one runs again. Rejects with a {@link MachineStartError}. */
  start(): Promise<Joined> {
    const started = this.#start();
    this.#starting = started.catch(() => undefined);
    return started;
  }

  async #start(): Promise<Joined> {
    const { invitation, port, defaultName } = this.#options;
    const folder = await this.#lockFolder();
    this.#folder = folder;
    const found = await readMachine(folder.path);
    const place = findOwnPlace(found);
    const isNew =
      found === undefined ||
      findGuest(found.roster.list, found.id)?.state === 'joining' ||
      hasLeft(found.roster, found.id);
    const host = await this.#chooseHost();
    const server = await MachineServer.listen(
      { host, port: port ?? parseHostPort(place?.address ?? '')?.port ?? DEFAULT_PORT },
      port === undefined,
    );
    this.#server = server;
    this.#requireRunning();
    const connection = new MachineConnection({
      ...invitation,
      isPage: false,
      openSocket: openMachineSocket,
      onState: () => undefined,
    });
    this.#hostConnection = connection;
    // A member does not wait for the host, which may be gone for good.
    if (isNew) await this.#requireHost(connection);
    const name = this.#options.name ?? place?.name ?? defaultName;
    const saved = found ?? (await this.#askForId(connection, name));
    this.#requireRunning();
    const machine = new Machine({ ...this.#options, folder, saved, server, name, seed: invitation.address });
    this.#machine = machine;
    await machine.start();
    if (isNew) await this.#enrol(connection, machine);
    const isOldCluster = !isNew && (await this.#return(connection, machine)) === 'secret';
    connection.close();
    await machine.members.refresh();
    return { machine, folder: folder.path, isNew, isOldCluster, standing: findStanding(machine, saved.id) };
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#hostConnection?.close();
    await this.#machine?.stop();
    // A start in progress fails now, but may have opened more before.
    await this.#starting;
    this.#server?.close();
    await this.#folder?.close();
  }

  #requireRunning(): void {
    if (this.#isStopped) throw new MachineStartError('invalid', 'The join was interrupted.');
  }

  /** Of several nodes on this machine, it prefers the one that had the given name and port. */
  async #lockFolder(): Promise<MachineFolder> {
    const { data, invitation, isDefaultData, name, port, onNote } = this.#options;
    const first = join(data, `${nameCluster(invitation.secret)}-guest`);
    const paths = Array.from({ length: isDefaultData ? MAX_DEFAULT_FOLDERS : 1 }, (_, at) =>
      at === 0 ? first : `${first}-${at + 1}`,
    );
    const places = await Promise.all(paths.map(async (path) => findOwnPlace(await readMachine(path))));
    const rank = (path: string): number => {
      const place = places[paths.indexOf(path)];
      return place === undefined
        ? -1
        : Number(place.name === name) + Number(parseHostPort(place.address)?.port === port);
    };
    let refusal = '';
    for (const path of paths.toSorted((one, other) => rank(other) - rank(one))) {
      const folder = await MachineFolder.lock(path);
      if (typeof folder === 'string') refusal ||= folder;
      else {
        if (refusal !== '' && rank(path) < 0) {
          onNote('A node of this cluster runs on this machine already, so this command adds another one.');
          // That lock can be stale, and the refusal says how to get the node back.
          if (needsPidLock()) onNote(refusal);
        }
        return folder;
      }
    }
    throw new MachineStartError('invalid', refusal);
  }

  /** By default the address from which this machine reaches the host. */
  async #chooseHost(): Promise<string> {
    const { invitation, host: given } = this.#options;
    const target = parseHostPort(invitation.address)?.host ?? '';
    if (isIP(target) === 0) {
      throw new MachineStartError('invalid', `The invitation must have the host’s IP address, not the name ${target}.`);
    }
    const source = given ?? (await findSourceAddress(target));
    const chosen = source === undefined ? chooseNetwork(listNetworks()) : { host: source };
    if ('error' in chosen) throw new MachineStartError('unreachable', chosen.error);
    const { host } = chosen;
    if (given === undefined && scopeOf(host) === 'public') throw new MachineStartError('invalid', describePublic(host));
    if (mayDial(host, invitation.address)) return host;
    throw new MachineStartError(
      'invalid',
      `The host at ${target} is not in a local network of ${host}, so this machine does not connect to it.`,
    );
  }

  async #requireHost(connection: MachineConnection): Promise<void> {
    const first = await connection.first;
    if (first === 'unreachable') {
      throw new MachineStartError(first, `${describeLoss(first, connection.address)} ${describeSettings('host')}`);
    }
    if (typeof first === 'string') throw new MachineStartError('refused', describeLoss(first, connection.address));
    if (first.machine === HOST_ID) return;
    const host = listMachines(first.roster).find(({ id }) => id === HOST_ID);
    throw new MachineStartError(
      'refused',
      `Only the host admits nodes, so use its address ${host?.address ?? ''} in the invitation.`,
    );
  }

  async #askForId(connection: MachineConnection, name: string): Promise<SavedMachine> {
    const { invitation, release } = this.#options;
    const key = createMachineKey();
    const answer = v.safeParse(
      admittedMachineSchema,
      await ask(connection, { type: 'admit-machine', name, publicKey: key.publicKey, release }),
    );
    if (!answer.success) throw new MachineStartError('refused', describeLoss('version', connection.address));
    const { node, peerSecret, roster } = answer.output;
    return { version: 1, id: node, nodes: [node], secret: invitation.secret, peerSecret, key, roster };
  }

  async #enrol(connection: MachineConnection, machine: Machine): Promise<void> {
    const { place } = machine;
    if (place !== undefined) await ask(connection, { type: 'enrol', place, release: this.#options.release });
    if (connection.state !== undefined) machine.merge(connection.state.roster);
  }

  /** The host takes the node back if it was removed meanwhile. Returns why the node is without the host, if it is. */
  async #return(connection: MachineConnection, machine: Machine): Promise<MachineLoss | undefined> {
    const answers = machine.mesh.connections.map(({ first }) => first);
    const isAnswer = (first: Awaited<MachineConnection['first']>): boolean => typeof first !== 'string';
    const first = await connection.first;
    if (typeof first !== 'string') {
      // A member must stay, because the majority may need it.
      const ignoreLoss = (error: unknown): void => {
        if (!(error instanceof MachineStartError && error.kind === 'unreachable')) throw error;
      };
      if (first.machine === HOST_ID) await this.#enrol(connection, machine).catch(ignoreLoss);
      return undefined;
    }
    const { address } = connection;
    // The host has started over, but the other machines may have gone on without it.
    if (first !== 'unreachable' && !(await Promise.all(answers)).some(isAnswer)) {
      throw new MachineStartError('refused', describeLoss(first, address));
    }
    // The host has moved since the invitation, and another machine may have its old address.
    if (machine.mesh.find(HOST_ID) !== undefined) return undefined;
    this.#options.onNote(describeMissingHost(first, address));
    return first;
  }
}

function describeMissingHost(loss: MachineLoss, address: string): string {
  if (loss === 'version') return describeLoss(loss, address);
  return loss === 'secret'
    ? `The host at ${address} runs a new cluster, and this node is in the old one. To take part, press Ctrl-C and join with the new invitation.`
    : `The host at ${address} does not answer, so this node looks for the members that it remembers.`;
}

function findOwnPlace(saved: SavedMachine | undefined): Place | undefined {
  return saved?.roster.places.find(({ id }) => id === saved.id);
}

async function ask(connection: MachineConnection, request: MachineRequest): Promise<unknown> {
  try {
    return await connection.request(request);
  } catch (error) {
    if (error instanceof MachineError) {
      throw new MachineStartError(error.isRefusal ? 'refused' : 'unreachable', error.message);
    }
    throw error;
  }
}
