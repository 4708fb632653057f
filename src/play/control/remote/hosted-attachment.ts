import { cleanName, findGuest, hasLeft, hasLostSeat } from '../../../adapter/protocol/hosted/roster.ts';
import type { MachineState } from '../../../adapter/protocol/hosted/machine-protocol.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { listed } from '../../../core/base/text.ts';
import { paceOf } from '../../../core/driver/hosted-config.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { isSameData } from '../../../core/run/world.ts';
import { ClusterError } from '../cluster-error.ts';
import { type HostedLink, isRefusal, type Seat } from './hosted-link.ts';
import type { RemoteMember } from './remote-member.ts';
import { DataLostError, NameTakenError } from './tab-member.ts';
import type { RemoteNodes } from './remote-nodes.ts';

/** The nodes notice within 4 s that an earlier page of a tab is gone. */
const RETURN_ATTEMPTS = 12;
const RETURN_INTERVAL_MS = 500;

/** Keeps the seats of this browser in one cluster, also while its tabs are closed. */
export interface SeatMemory {
  read(cluster: string): readonly Seat[];
  write(cluster: string, seats: readonly Seat[]): void;
}

interface HostedAttachmentOptions {
  readonly link: HostedLink;
  readonly nodes: RemoteNodes;
  /** Undefined if this page cannot run a node. */
  readonly member: RemoteMember | undefined;
  readonly seats: SeatMemory | undefined;
  /** The names of the devices in a timeline that the page continues. */
  readonly formerNames?: Readonly<Record<NodeId, string>> | undefined;
  readonly onProblem: (message: string) => void;
  /** These nodes of this browser can never run again. */
  readonly onDataLost: (nodes: readonly NodeId[]) => void;
}

/** Makes a page follow the roster of a hosted cluster, and gives its tab a seat there. */
export class HostedAttachment {
  /** It only grows, because the timeline also tells of nodes that have left. */
  readonly deviceNames: Record<NodeId, string>;
  /** The node that the host removed while this tab was absent, until the tab runs another one. */
  lostSeat: NodeId | undefined;
  /** The deletion of that node. It never rejects. */
  #deletion: Promise<void> | undefined;
  readonly #options: HostedAttachmentOptions;
  readonly #cluster: string;
  /** As the timeline has it. */
  #isSlowMotion: boolean;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isClosed = false;

  constructor(options: HostedAttachmentOptions) {
    const { link } = options;
    this.#options = options;
    this.deviceNames = { ...options.formerNames };
    this.#cluster = link.introduction.cluster;
    this.#isSlowMotion = isSameData(options.nodes.world?.newTiming, paceOf(true, link.introduction.config).timing);
    if (this.#isSlowMotion) options.member?.setSlowMotion(true);
    link.onRejoin = () => options.nodes.noteRejoin();
    link.onState = (state) => this.#follow(state);
    for (const state of link.states) this.#follow(state);
  }

  /**
   * Makes the node of this tab a learner. It starts one unless it has one already.
   *
   * The host can add the node although its answer never arrives. So the seat is stored before the request, and only a refusal deletes
   * the node. The refusal of a second attempt says nothing about the first, so then the roster must show that the node has left.
   */
  async join(member: RemoteMember, name: string): Promise<NodeId> {
    const { link } = this.#options;
    clearTimeout(this.#timer);
    await this.#deletion;
    const own = this.#seats.find(({ node }) => node === member.node);
    const seat = own ?? (await link.admitTab(cleanName(name) || 'Browser'));
    if (own === undefined) {
      await member.takeSeat(seat, false);
      this.#options.seats?.write(this.#cluster, [...this.#seats, seat]);
    }
    try {
      await link.enrolTab(seat);
    } catch (error) {
      if (!isRefusal(error)) {
        throw new ClusterError(`${errorMessage(error)} This tab keeps ${seat.node}, in case it is a member.`, {
          cause: error,
        });
      }
      if (own === undefined || hasLeft(link.roster, seat.node)) {
        await member.forget();
        this.forget(seat.node);
      }
      throw error;
    }
    this.lostSeat = undefined;
    return seat.node;
  }

  get hasSeat(): boolean {
    return this.#seats.length > 0;
  }

  /** Says how a removed device becomes a member again. Undefined for any other node. */
  explainReturn(node: NodeId): string | undefined {
    const { roster } = this.#options.link;
    const name = findGuest(roster.list, node)?.name;
    if (name === undefined || !hasLeft(roster, node)) return undefined;
    const isMachine = roster.places.some(({ id }) => id === node);
    const step = isMachine
      ? 'restart the join command on that machine'
      : 'let that device join again with the invitation';
    return `${name} (${node}) is no longer a member. To bring it back, ${step}.`;
  }

  forget(node: NodeId): void {
    this.#options.seats?.write(
      this.#cluster,
      this.#seats.filter((seat) => seat.node !== node),
    );
  }

  /** Runs a node of this browser that no other tab runs. Resolves after the first attempt; the others follow by themselves. */
  async returnToSeat(attemptsLeft = RETURN_ATTEMPTS): Promise<void> {
    const { link, member, onProblem, onDataLost } = this.#options;
    const isSettled = (): boolean => member === undefined || member.isStarted || this.#isClosed;
    const lost: NodeId[] = [];
    let failure: string | undefined;
    for (const { node } of this.#seats.filter((seat) => hasLostSeat(link.roster, seat.node))) {
      this.forget(node);
      member?.discard(node);
      if (!this.hasSeat) this.lostSeat = node;
    }
    for (const seat of this.#seats) {
      if (isSettled()) break;
      try {
        await member?.takeSeat(seat, true);
      } catch (error) {
        if (error instanceof DataLostError) lost.push(seat.node);
        else if (!(error instanceof NameTakenError)) failure = errorMessage(error);
      }
    }
    this.#stopIfSeatIsLost();
    if (lost.length > 0) onDataLost(lost);
    const taken = this.#seats.map(({ node }) => node);
    if (isSettled() || taken.length === 0) return;
    if (attemptsLeft === 0) {
      onProblem(failure ?? `This browser runs ${listed(taken)} in another tab, so this tab only watches.`);
      return;
    }
    this.#timer = setTimeout(() => void this.returnToSeat(attemptsLeft - 1), RETURN_INTERVAL_MS);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#options.link.close();
  }

  get #seats(): readonly Seat[] {
    return this.#options.seats?.read(this.#cluster) ?? [];
  }

  /** A tab that wakes without a reload still runs its node. No leader tells that node of its removal. */
  #stopIfSeatIsLost(): void {
    const { link, member, onProblem } = this.#options;
    const node = member?.node;
    if (node === undefined || node === this.lostSeat || !hasLostSeat(link.roster, node)) return;
    this.lostSeat = node;
    this.forget(node);
    this.#deletion = member?.forget().catch((error: unknown) => onProblem(errorMessage(error)));
  }

  #follow({ processes }: MachineState): void {
    const { link, nodes, member } = this.#options;
    const machines = link.roster.places.map(({ id }) => id).filter((id) => hasLeft(link.roster, id));
    // The node of this tab may still report events.
    const otherIds = link.roster.list.guests
      .map(({ id }) => id)
      .filter((id) => id !== member?.node && id !== this.lostSeat);
    nodes.setDeparted([...machines, ...otherIds.filter((id) => hasLostSeat(link.roster, id))]);
    nodes.setPlaces(link.dialledNodes);
    nodes.updateProcesses(processes);
    for (const [id, { name }] of Object.entries(link.status.devices)) this.deviceNames[id] = name;
    this.#stopIfSeatIsLost();
    const { isOn, version } = link.roster.slowMotion;
    if (isOn === this.#isSlowMotion) return;
    this.#isSlowMotion = isOn;
    const { timing, latency } = paceOf(isOn, link.introduction.config);
    const action = { type: 'set-links', links: undefined, quality: { latency } } as const;
    const command = { id: `slow-motion-${version}`, action, slowMotion: isOn ? 'on' : 'off' } as const;
    nodes.recordAction({ type: 'set-timing', nodes: undefined, ...timing }, undefined, command);
    nodes.recordAction(action, undefined, command);
    member?.setSlowMotion(isOn);
  }
}
