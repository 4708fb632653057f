import { setTimeout as delay } from 'node:timers/promises';
import {
  findGuest,
  type Guest,
  type GuestList,
  hasLeft,
  isMember,
  MAX_GUESTS,
  type Place,
} from '../protocol/hosted/roster.ts';
import { MACHINE_PATH } from '../protocol/hosted/machine-protocol.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { parseHostPort } from '../server/config/addresses.ts';
import { matchesToken } from '../server/config/token.ts';
import { mayDial } from '../protocol/hosted/address-scope.ts';
import { HttpClient, NoResponseError } from '../server/net/http-client.ts';
import { deriveTabKey } from '../server/node/tab-key.ts';
import { numberOf } from '../../core/run/world.ts';
import { changeGuest, changeList } from './guest-list.ts';
import type { Machine } from './machine.ts';
import { MembersClient } from './members-client.ts';
import type { Seating } from './seating.ts';
import { isSigned } from './signatures.ts';
import { describeSettings } from './network-settings.ts';
import { allowForElections } from '../../core/driver/hosted-config.ts';

const POLL_MS = 50;
const SWEEP_MS = 500;
/** A join fails after so long without a leader that accepts it. Time in the queue behind other joins does not count. */
const MAX_REFUSED_MS = 6_000;
const MAX_JOIN_MS = 60_000;
const REACH_TIMEOUT_MS = 5_000;

const CLOSED = 'The host has stopped further joins.';

type Device = Pick<Guest, 'name' | 'publicKey'>;

/**
 * The host's part: it gives each new device an id, makes its node a member, and removes what a failed join has left.
 * Only the host gives out ids, so that no two devices get the same one.
 */
export class JoinHandler {
  readonly #machine: Machine;
  readonly #members: MembersClient;
  readonly #seating: Seating;
  readonly #ownHost: string;
  readonly #release: string;
  /** The guests whose joins go on, each while its function returns true. */
  readonly #joins = new Map<NodeId, () => boolean>();
  readonly #stopped = new AbortController();

  /** `release` names the version of this program. */
  constructor(machine: Machine, seating: Seating, ownHost: string, release: string) {
    this.#machine = machine;
    this.#members = new MembersClient(machine);
    this.#seating = seating;
    this.#ownHost = ownHost;
    this.#release = release;
    void this.#keepSweeping();
  }

  get #list(): GuestList {
    return this.#machine.roster.list;
  }

  async admitMachine(name: string, publicKey: string, release: string, signal: AbortSignal): Promise<unknown> {
    this.#requireRelease(release);
    const node = await this.#admit({ name, publicKey }, signal);
    return { node, peerSecret: this.#machine.saved.peerSecret, roster: this.#machine.roster };
  }

  async admitTab(name: string, signal: AbortSignal): Promise<unknown> {
    const node = await this.#admit({ name }, signal);
    return { node, key: deriveTabKey(this.#machine.saved.peerSecret, node) };
  }

  /** Also serves a machine that returns. It stays as it is while it is a member. */
  async enrol(place: Place, release: string, signal: AbortSignal): Promise<void> {
    this.#requireRelease(release);
    const { id, nodes } = place;
    const guest = findGuest(this.#list, id);
    const [node] = nodes;
    if (guest === undefined || !isSigned(place, guest.publicKey) || node?.id !== id || nodes.length > 1) {
      throw new Error(`The host does not know this machine as ${id}. Use another --data to join as a new node.`);
    }
    this.#machine.merge({ ...this.#machine.roster, places: [place] });
    const hasSeat = guest.state !== 'joining' && !hasLeft(this.#machine.roster, id);
    if (hasSeat && (await this.#members.read())?.roles.has(id) !== false) return;
    if (guest.state !== 'joining') await this.#readmit(id, signal);
    await this.#join(id, 'voter', signal, () => this.#requireReachable(place, node.address));
  }

  async enrolTab(node: NodeId, key: string, signal: AbortSignal): Promise<void> {
    const guest = findGuest(this.#list, node);
    const isTab = guest !== undefined && guest.publicKey === undefined;
    if (!isTab || !matchesToken(key, deriveTabKey(this.#machine.saved.peerSecret, node))) {
      throw new Error(`The host does not know this tab as ${node}.`);
    }
    if (guest.state !== 'joining') await this.#readmit(node, signal);
    await this.#join(node, 'learner', signal, () => Promise.resolve());
  }

  async setClosed(isClosed: boolean): Promise<void> {
    await changeList(this.#machine, { isClosed });
  }

  stop(): void {
    this.#stopped.abort();
  }

  #requireRelease(release: string): void {
    if (release !== this.#release) {
      throw new Error(
        `The host runs Whitewater ${this.#release}, and this machine another version, so install the same one on both.`,
      );
    }
  }

  #admit(device: Device, signal: AbortSignal): Promise<NodeId> {
    const check = (): void => {
      this.#requireOpen(signal);
      if (this.#list.guests.length >= MAX_GUESTS) {
        throw new Error(`${MAX_GUESTS} devices have joined this cluster, so the host has to start over.`);
      }
    };
    return this.#seating.seat({ check, sitDown: () => this.#addGuest(device, signal) });
  }

  async #addGuest(device: Device, signal: AbortSignal): Promise<NodeId> {
    const { guests } = this.#list;
    const id = `n${1 + Math.max(...[...this.#machine.saved.nodes, ...guests.map((guest) => guest.id)].map(numberOf))}`;
    this.#beginJoin(id, signal);
    // Saved before the answer, so that no id is given twice.
    await changeList(this.#machine, { guests: [...guests, { id, ...device, state: 'joining' }] });
    return id;
  }

  #readmit(id: NodeId, signal: AbortSignal): Promise<void> {
    const sitDown = (): Promise<void> => {
      this.#beginJoin(id, signal);
      return this.#setState(id, 'joining');
    };
    return this.#seating.seat({ id, check: () => this.#requireOpen(signal), sitDown });
  }

  #requireOpen(signal: AbortSignal): void {
    if (this.#list.isClosed || this.#stopped.signal.aborted) throw new Error(CLOSED);
    // No tab loses its seat to a device that has gone while it waited.
    signal.throwIfAborted();
  }

  /** Pages need its parent, and peers its node. */
  async #requireReachable(place: Place, address: string): Promise<void> {
    const untilMs = performance.now() + REACH_TIMEOUT_MS;
    const client = new HttpClient({ urls: [`http://${address}`], timeoutMs: REACH_TIMEOUT_MS, keepAlive: false });
    const readFailure = (error: unknown): 'slow' | undefined =>
      error instanceof NoResponseError && !error.wasNeverSent && performance.now() > untilMs - POLL_MS
        ? 'slow'
        : undefined;
    const answer = mayDial(this.#ownHost, address)
      ? await client.send({ method: 'GET', path: '/health', isPublic: true }).then(({ status }) => status, readFailure)
      : undefined;
    client.close();
    const hasParent = (): boolean => this.#machine.mesh.find(place.id) !== undefined;
    while (!hasParent() && performance.now() < untilMs) await delay(POLL_MS);
    if (answer === 200 && hasParent()) return;
    const [parent, node] = [place.address, address].map(parseHostPort);
    if (answer === 'slow' || (answer === 200 && (await acceptsConnection(this.#ownHost, place.address)))) {
      throw new Error(
        `The host connects to this machine at ${parent?.host}, but it answers too slowly: not within ${REACH_TIMEOUT_MS / 1_000} s. Close busy programs or move closer to the Wi-Fi, and join again.`,
      );
    }
    throw new Error(
      `The host cannot reach this machine at ${parent?.host}: a firewall blocks port ${parent?.port} or ${node?.port}, or the address is in another network. ${describeSettings('guest')}`,
    );
  }

  /** Returns a function that tells whether the join may go on: its caller is connected, and its time is not up. */
  #beginJoin(id: NodeId, signal: AbortSignal): () => boolean {
    const untilMs = performance.now() + MAX_JOIN_MS;
    const goesOn = (): boolean => !signal.aborted && !this.#stopped.signal.aborted && performance.now() < untilMs;
    this.#joins.set(id, goesOn);
    return goesOn;
  }

  async #join(id: NodeId, role: 'voter' | 'learner', signal: AbortSignal, check: () => Promise<void>): Promise<void> {
    const goesOn = this.#beginJoin(id, signal);
    try {
      await this.#setState(id, 'joining');
      await check();
      await this.#addMember(id, role, goesOn);
      await this.#setState(id, 'member');
    } finally {
      if (this.#joins.get(id) === goesOn) this.#joins.delete(id);
    }
  }

  async #addMember(id: NodeId, role: 'voter' | 'learner', goesOn: () => boolean): Promise<void> {
    let progressMs = performance.now();
    while (goesOn()) {
      const members = await this.#members.read();
      const present = members?.roles.get(id);
      if (present === role || present === 'voter') {
        // Otherwise the roster would say for a moment that the new member has left.
        await this.#machine.members.refresh();
        if (isMember(this.#machine.roster, id) === true) return;
      }
      const refusal = present === undefined ? await this.#members.add(id, role) : undefined;
      if (members?.hasLeader === true && refusal?.isBusy !== false) progressMs = performance.now();
      if (performance.now() - progressMs > allowForElections(MAX_REFUSED_MS, this.#machine.roster.elections)) {
        const noLeader =
          'The cluster has no leader that could add a node, so a majority of its voters must return first.';
        throw new Error(members?.hasLeader === true && refusal !== undefined ? refusal.detail : noLeader);
      }
      await delay(POLL_MS);
    }
    throw new Error(`${id} has not caught up with the cluster within ${MAX_JOIN_MS / 1_000} s.`);
  }

  async #keepSweeping(): Promise<void> {
    const { signal } = this.#stopped;
    while (!signal.aborted) {
      for (const { id, state } of this.#list.guests) {
        // A folder that cannot be written is reported elsewhere.
        if (state === 'joining' && !this.#isJoining(id)) await this.#settle(id).catch(() => undefined);
      }
      await delay(SWEEP_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  #isJoining(id: NodeId): boolean {
    return this.#joins.get(id)?.() === true;
  }

  /** A node that has got its vote stays, because the cluster may need it for a majority. */
  async #settle(id: NodeId): Promise<void> {
    const members = await this.#members.read();
    if (members === undefined || this.#isJoining(id)) return;
    const role = members.roles.get(id);
    // Without a leader this can be wrong. The configuration then overrules it.
    if (role === undefined) await this.#setState(id, 'left');
    else if (role === 'voter' && isMember(this.#machine.roster, id) === true) await this.#setState(id, 'member');
    else if (role !== 'voter' && members.hasLeader) await this.#members.remove(id);
  }

  async #setState(id: NodeId, state: Guest['state']): Promise<void> {
    if (findGuest(this.#list, id)?.state === state) return;
    await changeGuest(this.#machine, id, { state, isUnseated: undefined });
  }
}

/** A busy machine accepts a connection at once, because its operating system does that. A firewall does not. */
async function acceptsConnection(ownHost: string, address: string): Promise<boolean> {
  if (!mayDial(ownHost, address)) return false;
  const client = new HttpClient({ urls: [`http://${address}`], timeoutMs: REACH_TIMEOUT_MS, keepAlive: false });
  return client
    .send({ method: 'HEAD', path: MACHINE_PATH, isPublic: true })
    .then(
      ({ status }) => status === 204,
      (error: unknown) => error instanceof NoResponseError && !error.wasNeverSent,
    )
    .finally(() => client.close());
}
