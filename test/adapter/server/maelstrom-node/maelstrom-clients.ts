import { errorCodes, type MaelstromBody } from '../../../../src/adapter/server/maelstrom-node.ts';
import type { Call, HistoryOperation, Outcome } from '../../../../src/core/check/linearizability/compiled-history.ts';
import { below, createRandom, type Random } from '../../../../src/core/raft/random.ts';
import { eventually } from '../../../support/eventually.ts';
import type { MaelstromNet } from './maelstrom-net.ts';

/** Clients that send random requests to random nodes, one at a time each, and record the history. */
export class MaelstromClients {
  readonly history: HistoryOperation[] = [];
  /** The number of requests by outcome. An error is definite if the request had no effect. */
  readonly tally = { ok: 0, definite: 0, indefinite: 0 };
  readonly #net: MaelstromNet;
  #clock = 0;
  #isStopped = false;
  #values = 0;

  constructor(net: MaelstromNet) {
    this.#net = net;
  }

  /** Runs the clients until `work` resolves. */
  async runDuring(clients: number, seed: number, work: () => Promise<void>): Promise<void> {
    const all = Array.from({ length: clients }, (_, at) => this.#run(`c${at + 1}`, createRandom(seed, 'client', at)));
    await work();
    this.#isStopped = true;
    await Promise.all(all);
  }

  /** Waits until that many more requests have ended, and half as many have succeeded. */
  async waitForRequests(count: number): Promise<void> {
    const ended = this.history.length + count;
    const succeeded = this.tally.ok + count / 2;
    await eventually(`${ended} requests have ended, and ${succeeded} have succeeded`, () =>
      this.history.length >= ended && this.tally.ok >= succeeded ? true : undefined,
    );
  }

  async #run(client: string, random: Random): Promise<void> {
    for (let number = 0; !this.#isStopped; number += 1) {
      const node = this.#net.ids[below(random, this.#net.ids.length)] ?? '';
      await this.#sendRequest(`${client}.${number}`, client, node, random);
    }
  }

  async #sendRequest(name: string, client: string, node: string, random: Random): Promise<void> {
    const key = String(below(random, 3));
    const call = this.#drawCall(random);
    this.#clock += 1;
    const invokedAt = this.#clock;
    const answer = await this.#net.request(client, node, encodeMessage(key, call));
    this.#clock += 1;
    const outcome = outcomeOf(answer, call);
    this.tally[outcome.type === 'unknown' ? 'indefinite' : outcome.type === 'none' ? 'definite' : 'ok'] += 1;
    // A client with a pending request cannot send another one, so each request counts as a client of its own.
    this.history.push({ client: name, key, call, outcome, invokedAt, returnedAt: this.#clock });
  }

  #drawCall(random: Random): Call {
    const choice = below(random, 10);
    if (choice < 4) return { type: 'read' };
    this.#values += 1;
    if (choice < 8) return { type: 'write', value: this.#values };
    return { type: 'compare-and-set', expected: below(random, this.#values + 1), value: this.#values };
  }
}

function encodeMessage(key: string, call: Call): MaelstromBody {
  switch (call.type) {
    case 'write':
      return { type: 'write', key, value: call.value };
    case 'compare-and-set':
      return { type: 'cas', key, from: call.expected, to: call.value };
    default:
      return { type: 'read', key };
  }
}

function outcomeOf(answer: MaelstromBody | undefined, call: Call): Outcome {
  if (answer === undefined) return { type: 'unknown' };
  if (answer.type === 'read_ok') return { type: 'saw', value: answer['value'] as number };
  if (answer.type === 'write_ok' || answer.type === 'cas_ok') return { type: 'ok' };
  if (answer.type !== 'error') throw new Error(`Unexpected reply: ${JSON.stringify(answer)}`);
  switch (answer['code']) {
    case errorCodes.timeout:
      return { type: 'unknown' };
    case errorCodes.keyDoesNotExist:
      return call.type === 'read' ? { type: 'saw', value: undefined } : { type: 'found', value: undefined };
    case errorCodes.preconditionFailed:
      return { type: 'mismatch' };
    case errorCodes.temporarilyUnavailable:
      return { type: 'none' };
    default:
      throw new Error(`A valid request was refused: ${JSON.stringify(answer)}`);
  }
}
