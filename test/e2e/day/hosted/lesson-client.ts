import { membersOf, type NodeId, type Role } from '../../../../src/core/raft/types.ts';
import type { NodeStatus } from '../../../../src/adapter/server/node/node-status.ts';
import type { HttpProcess } from '../../../adapter/server/process/http-process.ts';
import type { Classroom } from './classroom.ts';
import type { MachineName } from './room-state.ts';

/** What a node says of itself. */
export interface TrueNode {
  readonly machine: MachineName;
  readonly id: NodeId;
  readonly role: Role;
  readonly term: number;
  readonly commitIndex: number;
  readonly voters: readonly NodeId[];
  readonly members: readonly NodeId[];
}

const [COMMAND_PORT, NODE_PORT] = [4_101, 4_201];
const WRITE_INTERVAL_MS = 500;

/** A program on a device that reaches all machines. It writes new keys all the time, and asks the nodes for the truth. */
export class LessonClient {
  acknowledged: string[] = [];
  /** The machines that get the writes in turn. */
  targets: readonly MachineName[] = [];
  readonly #room: Classroom;
  readonly #http: HttpProcess;
  readonly #timer = setInterval(() => void this.#write(), WRITE_INTERVAL_MS);
  #writes = 0;

  constructor(room: Classroom, http: HttpProcess) {
    this.#room = room;
    this.#http = http;
  }

  /** Leaves out the nodes that do not answer. */
  async readNodes(machines: readonly MachineName[]): Promise<readonly TrueNode[]> {
    const read = async (machine: MachineName): Promise<TrueNode[]> => {
      const body = await this.#get(machine, '/status');
      if (body === undefined) return [];
      const { id, role, term, commitIndex, configuration } = JSON.parse(body) as NodeStatus;
      return [
        { machine, id, role, term, commitIndex, voters: configuration.voters, members: membersOf(configuration) },
      ];
    };
    return (await Promise.all(machines.map(read))).flat();
  }

  /** The acknowledged keys that a linearizable read of that node's store lacks. Undefined if the read fails. */
  async findLost(machine: MachineName): Promise<readonly string[] | undefined> {
    const expected = [...this.acknowledged];
    const keys = await this.readKeys(machine);
    return keys && [...new Set(expected).difference(new Set(keys))];
  }

  /** Undefined if the linearizable read fails. */
  async readKeys(machine: MachineName): Promise<readonly string[] | undefined> {
    const body = await this.#get(machine, '/kv?limit=10000');
    return body === undefined ? undefined : (JSON.parse(body) as { keys: string[] }).keys;
  }

  /** For a new cluster. */
  forgetWrites(): void {
    this.acknowledged = [];
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #get(machine: MachineName, path: string): Promise<string | undefined> {
    const url = `http://${this.#room.addressOf(machine)}:${NODE_PORT}${path}`;
    return this.#http.send({ method: 'GET', url, token: this.#room.secret });
  }

  async #write(): Promise<void> {
    this.#writes += 1;
    const [key, machine] = [`k${this.#writes}`, this.targets[this.#writes % this.targets.length]];
    if (machine === undefined) return;
    const url = `http://${this.#room.addressOf(machine)}:${COMMAND_PORT}/kv/${key}`;
    // A late answer can come from the cluster before.
    const { acknowledged } = this;
    const answer = await this.#http.send({ method: 'PUT', url, token: this.#room.secret, body: 'yes' });
    if (answer !== undefined) acknowledged.push(key);
  }
}
