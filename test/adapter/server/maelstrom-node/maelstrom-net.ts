import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import {
  PEER_MESSAGE_TYPE,
  type MaelstromBody,
  type MaelstromLine,
  parseLine,
} from '../../../../src/adapter/server/maelstrom-node.ts';
import { below, chance, createRandom } from '../../../../src/core/raft/random.ts';
import { builtProgram } from '../../../cli/run-whitewater.ts';

export interface NetOptions {
  readonly nodes: number;
  readonly seed: number;
  readonly data?: string;
  readonly deadlineMs?: number;
  /** How long a client waits for a reply, milliseconds. Default: as long as Maelstrom's clients. */
  readonly timeoutMs?: number;
}

/** A network like Maelstrom's: it carries lines between processes, and loses and delays them at random with a seed. */
export class MaelstromNet {
  readonly ids: readonly string[];
  /** The loss rate and the maximum delay (milliseconds) of lines between nodes. */
  loss = 0;
  delayMs = 0;
  /** Nodes of different groups cannot exchange lines. Without groups all can. */
  groups: readonly (readonly string[])[] = [];
  readonly counts = { lost: 0, cut: 0, carried: 0 };
  readonly notes: string[] = [];
  readonly #options: NetOptions;
  readonly #random;
  readonly #processes = new Map<string, ChildProcess>();
  readonly #pending = new Map<string, (body: MaelstromBody | undefined) => void>();
  #messages = 0;
  #isStopped = false;

  constructor(options: NetOptions) {
    this.#options = options;
    this.#random = createRandom(options.seed, 'maelstrom');
    this.ids = Array.from({ length: options.nodes }, (_, at) => `n${at}`);
  }

  /** Starts all processes. */
  async startAll(): Promise<void> {
    // The first process builds the command if necessary.
    const [first = '', ...others] = this.ids;
    await this.start(first);
    await Promise.all(others.map((id) => this.start(id)));
  }

  async start(id: string): Promise<void> {
    const { data, deadlineMs } = this.#options;
    const flags = [
      ...(data === undefined ? [] : [`--data=${data}`]),
      ...(deadlineMs === undefined ? [] : [`--deadline=${deadlineMs}`]),
    ];
    const child = spawn(process.execPath, [builtProgram, 'maelstrom', ...flags]);
    this.#processes.set(id, child);
    createInterface({ input: child.stdout }).on('line', (line) => this.#carry(id, line));
    child.stderr.setEncoding('utf8').on('data', (text: string) => this.notes.push(text));
    // Writes to an ended process fail.
    child.stdin.on('error', () => undefined);
    const answer = await this.request('c0', id, { type: 'init', node_id: id, node_ids: this.ids }, 40_000);
    if (answer?.type !== 'init_ok') {
      throw new Error(`${id} did not start: ${JSON.stringify(answer)} ${this.notes.join('')}`);
    }
  }

  /** Sends SIGKILL. */
  async kill(id: string): Promise<void> {
    const child = this.#processes.get(id);
    this.#processes.delete(id);
    const ended = new Promise((resolve) => child?.on('close', resolve));
    child?.kill('SIGKILL');
    await ended;
  }

  /** Sends a request as a client. Resolves to undefined if no reply comes in time. */
  request(
    client: string,
    node: string,
    body: MaelstromBody,
    timeoutMs = this.#options.timeoutMs ?? 5_000,
  ): Promise<MaelstromBody | undefined> {
    this.#messages += 1;
    const id = this.#messages;
    const key = `${client} ${id}`;
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.#resolve(key, undefined), timeoutMs);
      this.#pending.set(key, (answer) => {
        clearTimeout(timer);
        resolve(answer);
      });
      this.#write(node, { src: client, dest: node, body: { ...body, msg_id: id } });
    });
  }

  async end(): Promise<readonly (number | null)[]> {
    this.#isStopped = true;
    const children = [...this.#processes.values()];
    const codes = children.map((child) => new Promise<number | null>((resolve) => child.on('close', resolve)));
    for (const child of children) child.stdin?.end();
    return Promise.all(codes);
  }

  #resolve(key: string, answer: MaelstromBody | undefined): void {
    const resolve = this.#pending.get(key);
    this.#pending.delete(key);
    resolve?.(answer);
  }

  #carry(from: string, text: string): void {
    const line = parseLine(text);
    if (line === undefined || line.src !== from) throw new Error(`${from} printed an invalid message: ${text}`);
    if (line.body.type !== PEER_MESSAGE_TYPE) {
      return this.#resolve(`${line.dest} ${line.body.in_reply_to ?? 0}`, line.body);
    }
    const apart =
      this.groups.length > 0 && !this.groups.some((group) => group.includes(from) && group.includes(line.dest));
    const lost = chance(this.#random, this.loss);
    const waitMs = below(this.#random, this.delayMs + 1);
    this.counts[apart ? 'cut' : lost ? 'lost' : 'carried'] += 1;
    if (apart || lost) return;
    setTimeout(() => this.#write(line.dest, line), waitMs);
  }

  #write(to: string, line: MaelstromLine): void {
    if (!this.#isStopped) this.#processes.get(to)?.stdin?.write(`${JSON.stringify(line)}\n`);
  }
}
