import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import type { Attendance } from '../protocol/hosted/attendance.ts';
import { findMachineOf, listLearnerTabs } from '../protocol/hosted/roster.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { HttpClient } from '../server/net/http-client.ts';
import { type MemberMachine, parseBody } from './members-client.ts';
import { MembersDispute } from './members-dispute.ts';

const POLL_MS = 400;
const TIMEOUT_MS = 2_000;
/** Attendance is told after so many equal polls, so that a restart or a new connection raises no alarm. */
const STEADY_POLLS = 4;

const ids = v.array(v.string());
const statusSchema = v.object({
  id: v.string(),
  clusterId: v.nullish(v.string()),
  role: v.string(),
  term: v.number(),
  leader: v.nullish(v.string()),
  configuration: v.object({ voters: ids, outgoing: ids, learners: ids }),
  configurationIndex: v.number(),
  commitIndex: v.number(),
  connectedMembers: ids,
});
type OwnStatus = v.InferOutput<typeof statusSchema>;

/**
 * Makes the roster follow the Raft configuration, and finds out which members are missing.
 *
 * Each machine asks its own nodes, and copies a configuration into the roster once it is committed. A committed entry is never
 * replaced, so of two copies the one with the higher index is the later, whoever has made it. That needs neither the host nor a
 * leader, and a node that lags behind can do no harm.
 */
export class MembersWatch {
  /** What the running nodes of this machine have last answered. */
  own: ReadonlyMap<NodeId, OwnStatus> = new Map();
  /** Undefined while it is unknown. */
  attendance: Attendance | undefined;
  /** The tabs without a vote that are connected to no node of this machine. Undefined while that is unknown. */
  missedTabs: NodeId[] | undefined;
  readonly dispute = new MembersDispute();
  readonly #machine: MemberMachine;
  readonly #onAttendance: () => void;
  readonly #listeners = new Set<() => void>();
  readonly #stopped = new AbortController();

  constructor(machine: MemberMachine, onAttendance: () => void) {
    this.#machine = machine;
    this.#onAttendance = onAttendance;
  }

  get isStopped(): boolean {
    return this.#stopped.signal.aborted;
  }

  /** Calls the listener after each poll. */
  subscribe(listener: () => void): void {
    this.#listeners.add(listener);
  }

  /** Polls until it is stopped. */
  async run(): Promise<void> {
    const { signal } = this.#stopped;
    let recent: readonly (Attendance | undefined)[] = [];
    await this.refresh();
    while (!signal.aborted) {
      const found = this.takeAttendance();
      recent = [...recent, found].slice(-STEADY_POLLS);
      const isSteady = recent.filter((one) => isDeepStrictEqual(one, found)).length === STEADY_POLLS;
      // What was told about other voters is wrong by now.
      const kept = isDeepStrictEqual(found?.voters, this.attendance?.voters) ? this.attendance : undefined;
      this.#tell(isSteady ? found : kept);
      await delay(POLL_MS, undefined, { signal }).catch(() => undefined);
      await this.refresh();
    }
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Asks the nodes of this machine now. */
  async refresh(): Promise<void> {
    if (this.isStopped) return;
    const statuses = await this.#askOwnNodes();
    this.own = new Map(statuses.map((status) => [status.id, status]));
    const furthest = Math.max(...statuses.map(({ commitIndex }) => commitIndex));
    for (const { configuration, configurationIndex: index, commitIndex } of statuses) {
      const { roster } = this.#machine;
      const voters = [...new Set([...configuration.voters, ...configuration.outgoing])];
      const members = { index, voters, learners: configuration.learners };
      if (index > commitIndex || voters.length === 0) continue;
      if (commitIndex === furthest) this.dispute.compare(members, commitIndex, roster.members);
      this.#machine.merge({ ...roster, members });
    }
    const before = this.missedTabs;
    this.missedTabs = this.#findMissedTabs(statuses);
    if (!isDeepStrictEqual(before, this.missedTabs)) this.#onAttendance();
  }

  /** A node without a leader may be offline itself, and one that lags behind does not know all tabs. */
  #findMissedTabs(statuses: readonly OwnStatus[]): NodeId[] | undefined {
    const { roster } = this.#machine;
    const witnesses = statuses.filter(
      ({ leader, configurationIndex }) =>
        typeof leader === 'string' && configurationIndex >= (roster.members?.index ?? 0),
    );
    if (witnesses.length === 0) return undefined;
    const kept = new Set(witnesses.flatMap((status) => [...status.connectedMembers, ...status.configuration.voters]));
    return listLearnerTabs(roster).filter((id) => !kept.has(id));
  }

  /** The attendance at this moment. Undefined in a joint configuration, and if nothing tells whether a voting tab is open. */
  takeAttendance(): Attendance | undefined {
    const { roster, mesh } = this.#machine;
    const statuses = [...this.own.values()].filter(({ configuration }) => configuration.voters.length > 0);
    // A configuration counts before it is committed. After a restart without a majority, no node knows what is committed.
    const [latest] = statuses
      .filter(({ configurationIndex }) => configurationIndex >= (roster.members?.index ?? 0))
      .sort((one, other) => other.configurationIndex - one.configurationIndex);
    const members = latest?.configuration ?? roster.members;
    if (members === undefined || (latest?.configuration.outgoing.length ?? 0) > 0) return undefined;
    const { voters, learners } = members;
    const isMachine = (id: NodeId): boolean => findMachineOf(roster, id) !== undefined;
    if (statuses.length === 0 && !voters.every(isMachine)) return undefined;
    const states = [this.#machine.state(), ...mesh.connections.flatMap(({ state }) => state ?? [])];
    const processes = states.flatMap((state) => state.processes);
    const connected = new Set(statuses.flatMap((status) => status.connectedMembers));
    const statusOf = (id: NodeId): string =>
      processes.find(({ node }) => node === id)?.status ?? (connected.has(id) ? 'up' : 'absent');
    return {
      voters,
      missing: voters.filter((id) => statusOf(id) !== 'up'),
      absent: [...voters, ...learners.filter(isMachine)].filter((id) => statusOf(id) === 'absent'),
    };
  }

  #tell(attendance: Attendance | undefined): void {
    if (!isDeepStrictEqual(attendance, this.attendance)) {
      this.attendance = attendance;
      this.#onAttendance();
    }
    for (const listener of this.#listeners) listener();
  }

  async #askOwnNodes(): Promise<readonly OwnStatus[]> {
    const { place, secret: token } = this.#machine;
    const { processes } = this.#machine.state();
    const asked = (place?.nodes ?? [])
      .filter(({ id }) => processes.some(({ node, status }) => node === id && status === 'up'))
      .map(({ address }) =>
        new HttpClient({ urls: [`http://${address}`], token, timeoutMs: TIMEOUT_MS, keepAlive: false })
          .send({ method: 'GET', path: '/status' })
          .catch(() => undefined),
      );
    return (await Promise.all(asked)).flatMap((response) => parseBody(statusSchema, response) ?? []);
  }
}
