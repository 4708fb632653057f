import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from 'vitest';
import {
  checkHistory,
  DEFAULT_SEARCH_LIMITS,
  TimelineHistory,
} from '../../../../src/core/check/linearizability/linearizability-checker.ts';
import { Clerk, type ClerkEffect } from '../../../../src/core/kv/clerk.ts';
import type { ClientReply, RequestOutcome } from '../../../../src/core/kv/client-message.ts';
import type { Operation } from '../../../../src/core/kv/command.ts';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { below, createRandom, type Random } from '../../../../src/core/raft/random.ts';
import type { ProcessCluster } from './process-cluster.ts';

const KEYS = 8;
/** The deadlines of requests. A lease read is useless after the lease. */
const DEADLINE_US = 10_000_000;
const LEASE_READ_DEADLINE_US = 1_000_000;
/** The pause between requests while a process starts, which leaves the processor to it. */
const PAUSE_MS = 50;
const nowUs = (): number => Math.floor(performance.now() * 1_000);

/** The number of requests by outcome. */
export interface Tally {
  committed: number;
  failed: number;
  unknown: number;
}

/**
 * Clients of a cluster of processes. Each sends random requests one after the other through a clerk. Their history shows whether the
 * cluster is linearizable.
 */
export class ProcessClients {
  readonly tally: Tally = { committed: 0, failed: 0, unknown: 0 };
  readonly #cluster: ProcessCluster;
  readonly #history = new TimelineHistory();
  readonly #name = randomUUID().slice(0, 8);
  readonly #clients = new Set<Client>();
  /** The acknowledged appends to each key. */
  readonly #appended = new Map<string, string[]>();
  #isStopped = false;
  #running: Promise<void>[] = [];
  /** Called after each request, to recheck the conditions of waiting callers. */
  readonly #watchers = new Set<() => void>();
  #leaseReads = 0;

  constructor(cluster: ProcessCluster) {
    this.#cluster = cluster;
    cluster.listeners.add((from, reply) => {
      for (const client of this.#clients) client.handleReply(from, reply);
    });
  }

  /** Starts clients, each with its own random generator. */
  start(count: number, seed: number, nodes: readonly NodeId[]): void {
    for (let number = 1; number <= count; number++) {
      const client = this.#newClient(`c${this.#clients.size + 1}`, nodes);
      this.#running.push(this.#runRequests(client, createRandom(seed, number)));
    }
  }

  /** Starts clients that only send lease reads. They are fast, and counted separately. */
  readByLease(count: number, seed: number, nodes: readonly NodeId[]): void {
    for (let number = 1; number <= count; number++) {
      const client = this.#newClient(`c${this.#clients.size + 1}`, nodes, LEASE_READ_DEADLINE_US);
      this.#running.push(this.#runLeaseReads(client, createRandom(seed, number)));
    }
  }

  /** Waits until that many more requests are committed. */
  async waitForCommits(count: number): Promise<void> {
    const until = this.tally.committed + count;
    await new Promise<void>((resolve) => {
      const check = (): void => {
        if (this.tally.committed < until) return;
        this.#watchers.delete(check);
        resolve();
      };
      this.#watchers.add(check);
      check();
    });
  }

  /** Waits for the pending requests. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#running);
    this.#running = [];
  }

  /** Reads all keys and checks that the history of all clients is linearizable. */
  async verify(nodes: readonly NodeId[]): Promise<void> {
    await this.stop();
    const reader = this.#newClient(`c${this.#clients.size + 1}`, nodes);
    const keys = Array.from({ length: KEYS }, (_, number) => [`r${number}`, `a${number}`]).flat();
    for (const key of keys) {
      const outcome = await reader.request({ type: 'get', key });
      if (outcome.type !== 'committed' || outcome.result.type !== 'ok') {
        throw new Error(`${key} could not be read: ${JSON.stringify(outcome)}`);
      }
      const text = outcome.result.value ?? '';
      for (const piece of this.#appended.get(key) ?? []) {
        expect(text.split(piece).length - 1, `the acknowledged append ${piece} is in ${key} once`).toBe(1);
      }
    }
    const operations = [...this.#history.keys].flatMap((key) => this.#history.operationsOn(key));
    expect(this.#history.missed).toBe(0);
    const verdict = checkHistory(operations, { initial: undefined, limits: DEFAULT_SEARCH_LIMITS });
    expect(verdict, 'the history of the clients').toMatchObject({ type: 'linearizable' });
  }

  /** Prints the number of requests by outcome after a description of the test. `npm test` keeps its output short. */
  report(what: string): void {
    if (process.env['TEST_RUN'] === 'quick') return;
    const { committed, failed, unknown } = this.tally;
    const read = this.#leaseReads === 0 ? '' : `, and ${this.#leaseReads} reads by lease`;
    process.stdout.write(`${what}; requests: ${committed} committed, ${failed} failed, ${unknown} unknown${read}\n`);
  }

  #newClient(id: string, nodes: readonly NodeId[], deadlineUs = DEADLINE_US): Client {
    const settings = { client: `${this.#name}.${id}`, nodes, deadlineUs };
    const client = new Client(id, settings, this.#cluster, (event) => {
      this.#history.see({ atUs: nowUs(), actor: id, event });
    });
    this.#clients.add(client);
    return client;
  }

  async #runLeaseReads(client: Client, random: Random): Promise<void> {
    while (!this.#isStopped) {
      const { type } = await client.request({ type: 'get', key: `r${below(random, KEYS)}`, mode: 'lease' });
      if (type === 'committed') this.#leaseReads += 1;
    }
  }

  async #runRequests(client: Client, random: Random): Promise<void> {
    for (let number = 1; !this.#isStopped; number++) {
      const operation = drawOperation(random, `${client.id}.${number};`);
      const outcome = await client.request(operation);
      this.tally[outcome.type] += 1;
      if (operation.type === 'append' && outcome.type === 'committed' && outcome.result.type === 'ok') {
        this.#appended.set(operation.key, [...(this.#appended.get(operation.key) ?? []), operation.value]);
      }
      for (const check of this.#watchers) check();
      if (this.#cluster.isStarting) await delay(PAUSE_MS);
    }
  }
}

/** Registers get reads, writes, swaps and deletes. Texts only get appends, so that a lost write is noticed. */
function drawOperation(random: Random, unique: string): Operation {
  const key = below(random, KEYS);
  switch (below(random, 8)) {
    case 0:
    case 1:
      return { type: 'get', key: `r${key}`, mode: 'read-index' };
    case 2:
      return { type: 'get', key: `r${key}` };
    case 3:
    case 4:
      return { type: 'set', key: `r${key}`, value: unique };
    case 5:
      return { type: 'compare-and-set', key: `r${key}`, expected: undefined, value: unique };
    case 6:
      return { type: 'delete', key: `r${key}` };
    default:
      return { type: 'append', key: `a${key}`, value: unique };
  }
}

/** One client: a clerk in real time. */
class Client {
  readonly id: string;
  readonly #cluster: ProcessCluster;
  readonly #clerk: Clerk;
  readonly #see: (event: Extract<ClerkEffect, { type: 'event' }>['event']) => void;
  readonly #pending = new Map<string, (outcome: RequestOutcome) => void>();
  #timer: NodeJS.Timeout | undefined;
  #count = 0;

  constructor(
    id: string,
    settings: { readonly client: string; readonly nodes: readonly NodeId[]; readonly deadlineUs: number },
    cluster: ProcessCluster,
    see: (event: Extract<ClerkEffect, { type: 'event' }>['event']) => void,
  ) {
    this.id = id;
    this.#cluster = cluster;
    this.#see = see;
    this.#clerk = new Clerk({
      ...settings,
      attemptTimeoutUs: 400_000,
      retryDelayUs: 20_000,
      forwarding: true,
      readMode: 'log',
    });
  }

  request(operation: Operation): Promise<RequestOutcome> {
    this.#count += 1;
    const requestId = `${this.id}.${this.#count}`;
    return new Promise((resolve) => {
      this.#pending.set(requestId, resolve);
      this.#execute(this.#clerk.submit(nowUs(), requestId, operation));
    });
  }

  handleReply(from: NodeId, reply: ClientReply): void {
    if (this.#pending.has(reply.requestId)) this.#execute(this.#clerk.handleReply(nowUs(), from, reply));
  }

  #execute(effects: readonly ClerkEffect[]): void {
    for (const effect of effects) {
      if (effect.type === 'send') {
        const process = this.#cluster.processes.get(effect.to);
        if (process?.isUp === true) process.ask(effect.message);
        continue;
      }
      const { event } = effect;
      this.#see(event);
      if (event.type !== 'request-ended') continue;
      this.#pending.get(event.requestId)?.(event.outcome);
      this.#pending.delete(event.requestId);
    }
    clearTimeout(this.#timer);
    const waitUs = this.#clerk.nextDeadlineUs - nowUs();
    if (waitUs === Infinity) return;
    this.#timer = setTimeout(
      () => this.#execute(this.#clerk.handleTimer(nowUs())),
      Math.max(1, Math.ceil(waitUs / 1_000)),
    );
  }
}
