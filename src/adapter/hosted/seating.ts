import { isDeepStrictEqual } from 'node:util';
import { AwayWatch } from '../protocol/away-watch.ts';
import {
  CAN_WATCH,
  describeFull,
  describeNextSeat,
  type FullCluster,
  IS_FULL,
} from '../protocol/hosted/full-cluster.ts';
import { hasLostSeat, isMember, listLearnerTabs, MAX_HOSTED_NODES, type Roster } from '../protocol/hosted/roster.ts';
import { pluralize } from '../../core/base/text.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { changeGuest, listJoining } from './guest-list.ts';
import type { Machine } from './machine.ts';
import { type Members, MembersClient } from './members-client.ts';
import { removeMember } from './removal.ts';
import { TabAbsence } from './tab-absence.ts';

/** The terminal repeats a note only after its cause has been gone for this long. */
const QUIET_MS = 300_000;

const NOT_FREED = 'No leader has confirmed the removal of an absent tab. Try again when the cluster has a leader.';

interface SeatingOptions {
  readonly onNote: (text: string) => void;
  /** Called when {@link Seating.full} has changed. */
  readonly onChange: () => void;
  /** Milliseconds on a clock that also runs while the machine sleeps. */
  readonly nowMs?: (() => number) | undefined;
}

interface Newcomer<Result> {
  /** Set for a device that has joined before. It may still have its seat. */
  readonly id?: NodeId;
  /** Throws if the device cannot join even with a seat. */
  readonly check: () => void;
  /** Lists the device as joining. */
  readonly sitDown: () => Promise<Result>;
}

/**
 * Keeps a hosted cluster within its limit of nodes. In a full one, a newcomer gets the seat of the longest absent tab without a vote.
 *
 * Newcomers take turns. A turn ends when the device is listed as joining, which counts as a seat. So no two get the same seat, and no
 * tab is removed for a seat that another device then takes.
 */
export class Seating {
  /** Undefined while a seat is empty, or while the absent tabs are unknown. */
  full: FullCluster | undefined;
  readonly #machine: Machine;
  readonly #options: SeatingOptions;
  readonly #nowMs: () => number;
  readonly #absence = new TabAbsence();
  readonly #causedMs = { full: -Infinity, refusal: -Infinity };
  /** It never rejects. */
  #lastTurn: Promise<unknown> = Promise.resolve();
  #failedRemovals = 0;
  #isTurnRunning = false;

  constructor(machine: Machine, options: SeatingOptions) {
    const watch = new AwayWatch();
    this.#machine = machine;
    this.#options = options;
    this.#nowMs = options.nowMs ?? (() => watch.check());
    machine.members.subscribe(() => {
      const absent = this.#findAbsent();
      if (absent !== undefined && !this.#isTurnRunning) this.#unmarkReturned(absent);
      this.#report(absent);
    });
  }

  /** Rejects with the reason if the device gets no seat. */
  seat<Result>({ id, check, sitDown }: Newcomer<Result>): Promise<Result> {
    const failedBefore = this.#failedRemovals;
    return this.#inTurn(async () => {
      for (;;) {
        const taken = await this.#readTakenIds();
        check();
        if (taken.size < MAX_HOSTED_NODES || (id !== undefined && taken.has(id))) return sitDown();
        // Otherwise each device in the queue would wait for a leader again.
        if (this.#failedRemovals > failedBefore) this.#refuse(NOT_FREED);
        await this.#machine.members.refresh();
        await this.#unseat(this.#chooseTab());
      }
    });
  }

  /** Removes a tab without a vote at the host's request, however short its absence. It stays if it has returned. */
  removeTab(node: NodeId): Promise<void> {
    return this.#inTurn(async () => {
      const failedBefore = this.#failedRemovals;
      await this.#machine.members.refresh();
      await this.#unseat(node);
      if (this.#failedRemovals > failedBefore) throw new Error(NOT_FREED);
    });
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const done = this.#lastTurn.then(() => {
      this.#isTurnRunning = true;
      return work().finally(() => (this.#isTurnRunning = false));
    });
    this.#lastTurn = done.catch(() => undefined);
    return done;
  }

  /** The members, and the guests that may become members while those are read. */
  async #readTakenIds(): Promise<ReadonlySet<NodeId>> {
    const joining = listJoining(this.#machine.roster);
    const members = await new MembersClient(this.#machine).read();
    const { roster } = this.#machine;
    const ids = [...joining, ...(members?.roles.keys() ?? listMembers(roster))];
    // The node that has answered may not know of the last removal yet.
    return new Set(ids.filter((id) => !hasLostSeat(roster, id)));
  }

  #chooseTab(): NodeId {
    const absent = this.#findAbsent();
    if (absent === undefined) return this.#refuse('No seat can become free while the host finds no leader.');
    const [longest] = absent.absentTabs;
    return longest !== undefined && absent.waitMinutes === 0 ? longest : this.#refuse(describeNextSeat(absent));
  }

  /** The mark comes first, so that the tab learns the reason even if the host stops during the removal. */
  async #unseat(node: NodeId): Promise<void> {
    const hasReturned = (): boolean => this.#findAbsent()?.absentTabs.includes(node) === false;
    if (hasReturned()) return;
    const mustStay = ({ roles }: Members): boolean =>
      roles.get(node) === 'voter' || this.#findAbsent()?.absentTabs.includes(node) !== true;
    await changeGuest(this.#machine, node, { isUnseated: true });
    const { type } = await removeMember(this.#machine, node, mustStay);
    if (type === 'removed' && hasLostSeat(this.#machine.roster, node)) return;
    if (!hasReturned()) this.#failedRemovals += 1;
    if (type !== 'unknown') await changeGuest(this.#machine, node, { isUnseated: undefined });
  }

  /** An unconfirmed removal leaves its mark. If the tab returns as a member and leaves later, that mark would give a false reason. */
  #unmarkReturned({ absentTabs }: FullCluster): void {
    const { roster } = this.#machine;
    for (const { id, isUnseated } of roster.list.guests) {
      if (isUnseated !== true || isMember(roster, id) !== true || absentTabs.includes(id)) continue;
      // A folder that cannot be written is reported elsewhere.
      changeGuest(this.#machine, id, { isUnseated: undefined }).catch(() => undefined);
    }
  }

  /** All machines report, because the host's own node may be killed, and a tab may reach only some of them. */
  #findAbsent(): FullCluster | undefined {
    const { members, mesh, roster } = this.#machine;
    const reports = [members.missedTabs, ...mesh.connections.map(({ state }) => state?.missedTabs)];
    const [nowMs, tabs] = [this.#nowMs(), listLearnerTabs(roster)];
    this.#absence.observe(
      reports.filter((report) => report !== undefined),
      nowMs,
    );
    return this.#absence.summarize(nowMs, (id) => tabs.includes(id));
  }

  #report(absent: FullCluster | undefined): void {
    const { roster } = this.#machine;
    const full = new Set([...listMembers(roster), ...listJoining(roster)]).size < MAX_HOSTED_NODES ? undefined : absent;
    if (full !== undefined) {
      const count = full.absentTabs.length;
      const remedy = count > 0 ? ` Your page can remove ${pluralize(count, 'absent tab')} now.` : '';
      this.#note('full', describeFull(full) + remedy);
    }
    if (isDeepStrictEqual(full, this.full)) return;
    this.full = full;
    this.#options.onChange();
  }

  #refuse(outlook: string): never {
    this.#note('refusal', `A device could not join, because the cluster is full. ${outlook}`);
    throw new Error(`${IS_FULL}. ${outlook} ${CAN_WATCH}`);
  }

  #note(cause: 'full' | 'refusal', text: string): void {
    const nowMs = this.#nowMs();
    if (nowMs - this.#causedMs[cause] > QUIET_MS) this.#options.onNote(text);
    this.#causedMs[cause] = nowMs;
  }
}

function listMembers({ members }: Roster): readonly NodeId[] {
  return members === undefined ? [] : [...members.voters, ...members.learners];
}
