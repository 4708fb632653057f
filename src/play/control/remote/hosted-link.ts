import * as v from 'valibot';
import { LOCAL_PAGE_HOST, machineIpOf, mayDial } from '../../../adapter/protocol/hosted/address-scope.ts';
import { formatInvitation, type Invitation, JOINS_ONLY } from '../../../adapter/protocol/hosted/invitation.ts';
import {
  describeLoss,
  type MachineConnection,
  type MachineConnectionOptions,
  MachineError,
} from '../../../adapter/protocol/hosted/machine-connection.ts';
import { MachineMesh } from '../../../adapter/protocol/hosted/machine-mesh.ts';
import {
  admittedTabSchema,
  type MachineRequest,
  type MachineState,
  startedOverSchema,
} from '../../../adapter/protocol/hosted/machine-protocol.ts';
import {
  cleanName,
  findMachineOf,
  hasLeft,
  HOST_ID,
  listMachines,
  mergeRosters,
  type Place,
  type Roster,
} from '../../../adapter/protocol/hosted/roster.ts';
import type { OpenSocket } from '../../../adapter/protocol/page-socket.ts';
import { hostedSettingsWith } from '../../../core/driver/hosted-config.ts';
import { defaultRun } from '../../../core/driver/real-node-config.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import type { Action, processVerbs } from '../../../core/run/action.ts';
import { ClusterError } from '../cluster-error.ts';
import type { Device, HostedStatus } from '../hosted-cluster.ts';
import { addHostAdvice } from './host-advice.ts';
import { isSigned } from './page-signatures.ts';
import type { ClusterIntroduction } from './remote-nodes.ts';
import type { CommandTag } from '../../../core/timeline/events/command-tag.ts';

export interface HostedAccess extends Invitation {
  readonly hostSecret?: string | undefined;
}

/** The node of a tab, and the key with which it returns. */
export type Seat = v.InferOutput<typeof admittedTabSchema>;

const NO_HOST = 'The host is unreachable, and only the host can do that.';

/**
 * A page's connections to the parent processes of a hosted cluster. They know the devices, and start and stop the nodes.
 *
 * The page trusts the first state, because that machine has also served its code. That state has the host's key, so all later addresses
 * need a signature. A machine counts as the one that it claims to be only at its signed address, and speaks only for its own nodes. So no
 * guest can take the place of the host, or lead the page away from it.
 *
 * The host's local page reaches the host through loopback, wherever the host moves, so it learns each new address without a guest.
 * It takes the scope of its dialling from the host's signed address, because the scope of loopback would exclude every node.
 */
export class HostedLink {
  /** Called after each change of the roster, and with the processes of each machine. */
  onState: (state: MachineState) => void = () => undefined;
  /** Called before `onState` when the page stops being alone. */
  onRejoin: () => void = () => undefined;
  readonly #access: HostedAccess;
  readonly #mesh: MachineMesh;
  #known: { readonly cluster: string; readonly roster: Roster } | undefined;
  #status: HostedStatus | undefined;
  #hasEnded = false;
  /** The addresses at which the last attempt has met another version of Whitewater. */
  readonly #otherVersions = new Set<string>();
  #isAlone = false;
  /** Where the machine that has served the page was then. For the host's local page, where the host is now. */
  #origin: Place | undefined;
  #isLocalPage = false;

  private constructor(access: HostedAccess, openSocket: OpenSocket, probe: MachineConnectionOptions['probe']) {
    this.#access = access;
    this.#mesh = new MachineMesh({
      secret: access.secret,
      hostSecretFor: (address) => (address === this.#toDialled(this.#hostAddress) ? access.hostSecret : undefined),
      isPage: true,
      probe,
      openSocket,
      onState: (state) => this.#takeState(state),
      onLost: (loss, address) => {
        this.#hasEnded ||= loss === 'secret' && address === this.#toDialled(this.#hostAddress);
        if (loss === 'version') this.#otherVersions.add(address);
        else this.#otherVersions.delete(address);
        this.#isAlone ||= this.#known !== undefined && this.#countReached() < 2;
        this.#status = undefined;
      },
    });
    this.#mesh.setAddresses([access.address]);
  }

  /** Rejects with a {@link ClusterError} if the machine at that address does not accept the secret. */
  static async connect(
    access: HostedAccess,
    openSocket: OpenSocket,
    probe?: MachineConnectionOptions['probe'],
  ): Promise<HostedLink> {
    const link = new HostedLink(access, openSocket, probe);
    const first = (await link.#mesh.connections[0]?.first) ?? 'unreachable';
    if (typeof first !== 'string') return link;
    link.close();
    const reason = describeLoss(first, access.address);
    throw new ClusterError(first === 'secret' ? addHostAdvice(reason, access.address) : reason);
  }

  get roster(): Roster {
    return this.#connected.roster;
  }

  /** The page has lost a machine, and reaches at most one. That can be its own laptop, without a network. */
  get isAlone(): boolean {
    return this.#isAlone;
  }

  /** The page knows the cluster even while all its nodes are down. */
  get introduction(): ClusterIntroduction {
    const config = { ...defaultRun, ...hostedSettingsWith(this.roster.elections), nodes: 1 };
    return { cluster: this.#connected.cluster, config, unsupported: { starts: JOINS_ONLY } };
  }

  /** The latest states of the reachable machines. */
  get states(): readonly MachineState[] {
    return this.roster.places.flatMap(({ id, nodes }) => {
      const state = this.#find(id)?.state;
      if (state === undefined) return [];
      return { ...state, processes: state.processes.filter(({ node }) => nodes.some((own) => own.id === node)) };
    });
  }

  /** The nodes of machines to which this page may connect. */
  get dialledNodes(): Place['nodes'] {
    return listMachines(this.roster).flatMap(({ nodes }) => nodes.filter(({ address }) => this.#mayDial(address)));
  }

  /** The same object until something changes. */
  get status(): HostedStatus {
    this.#status ??= this.#describe();
    return this.#status;
  }

  /** Returns false if no machine runs the node. Rejects with a {@link ClusterError}. */
  async control(
    { type: verb, node }: Extract<Action, { readonly type: (typeof processVerbs)[number] }>,
    command?: CommandTag,
  ): Promise<boolean> {
    const owner = findMachineOf(this.roster, node);
    if (owner === undefined) return false;
    const unreachable = `${owner.name} is unreachable, so ${node} cannot be changed from here. Check its network, and that whitewater still runs there.`;
    await ask(await this.#reach(owner.id), { type: 'control', verb, node, command }, unreachable);
    return true;
  }

  async admitTab(name: string): Promise<Seat> {
    return v.parse(admittedTabSchema, await this.#askHost({ type: 'admit-tab', name }));
  }

  async enrolTab(seat: Seat): Promise<void> {
    await this.#askHost({ type: 'enrol-tab', ...seat });
  }

  /** All machines are told, because they may not reach each other. */
  async setSlowMotion(isOn: boolean): Promise<void> {
    const roster = { ...this.roster, slowMotion: { isOn, version: this.roster.slowMotion.version + 1 } };
    const asked = this.#mesh.connections.map((connection) => ask(connection, { type: 'sync', roster }, ''));
    await Promise.any(asked).catch(() => {
      throw new ClusterError('This page reaches no machine of the cluster.');
    });
  }

  async setClosed(isClosed: boolean): Promise<void> {
    await this.#askHost({ type: 'close-joins', isClosed });
  }

  async removeAbsent(nodes: readonly NodeId[]): Promise<void> {
    await this.#askHost({ type: 'remove-absent', nodes: [...nodes] });
  }

  /** Resolves to the access to the new cluster. */
  async startOver(): Promise<HostedAccess> {
    return { address: this.#hostAddress, ...v.parse(startedOverSchema, await this.#askHost({ type: 'start-over' })) };
  }

  close(): void {
    this.#mesh.close();
  }

  get #connected(): { readonly cluster: string; readonly roster: Roster } {
    if (this.#known === undefined) throw new ClusterError('No machine has introduced its cluster yet.');
    return this.#known;
  }

  get #hostAddress(): string {
    return this.#known?.roster.places.find(({ id }) => id === HOST_ID)?.address ?? this.#access.address;
  }

  #countReached(): number {
    return listMachines(this.roster).filter(({ id }) => this.#find(id) !== undefined).length;
  }

  async #askHost(request: MachineRequest): Promise<unknown> {
    return ask(await this.#reach(HOST_ID), request, NO_HOST);
  }

  #mayDial(address: string): boolean {
    return mayDial(machineIpOf(this.#origin?.address ?? this.#access.address) ?? '', address);
  }

  /** The page may know its first machine by another name, such as localhost. */
  #toDialled(address: string): string {
    return address === this.#origin?.address ? this.#access.address : address;
  }

  /** Undefined while that machine is unreachable. */
  #find(machine: NodeId): MachineConnection | undefined {
    const connection = this.#findDialled(machine);
    return connection?.state?.machine === machine ? connection : undefined;
  }

  /** A machine is not unreachable before the first attempt to connect has ended. */
  async #reach(machine: NodeId): Promise<MachineConnection | undefined> {
    await this.#findDialled(machine)?.first;
    return this.#find(machine);
  }

  #findDialled(machine: NodeId): MachineConnection | undefined {
    const signed = this.#toDialled(this.roster.places.find(({ id }) => id === machine)?.address ?? '');
    return this.#mesh.connections.find(({ address }) => address === signed);
  }

  #takeState(state: MachineState): void {
    if (this.#known === undefined) {
      const { address } = this.#access;
      this.#origin = state.roster.places.find(({ id }) => id === state.machine);
      this.#isLocalPage =
        state.machine === HOST_ID && address !== this.#origin?.address && machineIpOf(address) === LOCAL_PAGE_HOST;
    }
    const known = this.#known ?? state;
    const merged = mergeRosters(known.roster, state.roster, isSigned);
    // The members have no signature. A page cannot check them against a log, but the host does.
    const ofHost = this.#known && this.#find(HOST_ID)?.state?.roster.members;
    const roster = { ...merged, members: ofHost ?? merged.members };
    this.#known = { cluster: known.cluster, roster };
    if (this.#isLocalPage) this.#origin = roster.places.find(({ id }) => id === HOST_ID);
    this.#status = undefined;
    // The host can start over also when a guest has removed its nodes.
    const addresses = [this.#hostAddress, ...listMachines(roster).map(({ address }) => address)];
    this.#mesh.setAddresses(addresses.filter((one) => this.#mayDial(one)).map((one) => this.#toDialled(one)));
    if (this.#isAlone && this.#countReached() >= Math.min(2, listMachines(roster).length)) {
      this.#isAlone = false;
      this.onRejoin();
    }
    this.onState(this.states.find(({ machine }) => machine === state.machine) ?? { ...state, processes: [] });
  }

  #describe(): HostedStatus {
    const { roster } = this;
    const devices: Record<NodeId, Device> = {};
    for (const { id, name, publicKey } of roster.list.guests) {
      if (publicKey === undefined && !hasLeft(roster, id)) devices[id] = { name: cleanName(name) || id, kind: 'tab' };
    }
    for (const { id, name, nodes } of listMachines(roster)) {
      for (const node of nodes) {
        devices[node.id] = {
          name: cleanName(name) || id,
          kind: 'machine',
          machineId: id,
          isReachable: this.#find(id) !== undefined,
        };
      }
    }
    const host = this.#find(HOST_ID);
    return {
      devices,
      invitation: formatInvitation({ address: this.#hostAddress, secret: this.#access.secret }),
      isHost: host?.isHost === true,
      isHostReachable: host !== undefined,
      hasEnded: this.#hasEnded && host === undefined,
      hasOtherVersion: this.#mesh.connections.some(
        ({ address, state }) => state === undefined && this.#otherVersions.has(address),
      ),
      isClosed: roster.list.isClosed,
      isSlowMotion: roster.slowMotion.isOn,
      attendance: host?.state?.attendance,
      isNpmRun: host?.state?.isNpmRun,
      full: host?.state?.full,
      pages: Math.max(1, ...this.states.map(({ pages }) => pages)),
    };
  }
}

/** Whether a machine has refused the request. After any other failure it may have carried it out. */
export function isRefusal(error: unknown): boolean {
  return error instanceof ClusterError && error.cause instanceof MachineError && error.cause.isRefusal;
}

async function ask(
  connection: MachineConnection | undefined,
  request: MachineRequest,
  unreachable: string,
): Promise<unknown> {
  if (connection === undefined) throw new ClusterError(unreachable);
  try {
    return await connection.request(request);
  } catch (error) {
    throw error instanceof MachineError ? new ClusterError(error.message, { cause: error }) : error;
  }
}
