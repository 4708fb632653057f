import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createRandom, nextUint32 } from '../../../../src/core/raft/random.ts';
import { type RunningServer, startServer } from './running-server.ts';
import { scaled, seedOr } from '../../../support/scale.ts';

const REQUESTS = scaled(100_000);
const CONNECTIONS = 8;
/** The maximum number of requests per connection. */
const PER_CONNECTION = 500;
const token = 'the-token-of-this-test';

let node: RunningServer;
beforeAll(async () => {
  node = await startServer(`token: ${token}\n`);
});
afterAll(() => node.close());

/** Generates random malformed requests. The same seed gives the same requests. */
class MalformedRequests {
  readonly #random;

  constructor(seed: number) {
    this.#random = createRandom(seed, 'bad requests');
  }

  next(): string {
    const body = this.#pick(['', 'x', '{"node":', '{"node":"n9"}', '\xff\xfe', '{"expected":1}', 'y'.repeat(300)]);
    const authorization = this.#pick(['', '', 'Bearer wrong', `Basic ${token}`, 'Bearer', `Bearer ${token}`]);
    // With the right token only invalid requests are generated, because valid ones would change the state.
    const hasToken = authorization === `Bearer ${token}`;
    const method = this.#pick(hasToken ? ['GET', 'PUT', 'POST', 'PATCH'] : ['GET', 'PUT', 'POST', 'PATCH', 'DELETE']);
    const path = hasToken
      ? this.#pick(['/kv/%zz', '/kv/', `/kv/${'k'.repeat(300)}`, '/members/n', '/nowhere', '/kv/x/append/y'])
      : this.#pick(['/kv/x', '/members', '/members/n1', '/transfer', '/snapshot', '/events', '/log', '/kv/x/append']);
    const headers = [
      `host: ${this.#pick(['localhost', '127.0.0.1', 'n1'])}`,
      authorization === '' ? '' : `authorization: ${authorization}`,
      this.#pick(['', '', 'whitewater-read: fast', 'whitewater-sequence: -1', `x: ${'h'.repeat(200)}`, 'origin: null']),
      `content-length: ${this.#pick([String(body.length), String(body.length), String(body.length), 'many', '-1'])}`,
    ];
    const protocol = this.#pick(['HTTP/1.1', 'HTTP/1.1', 'HTTP/1.1', 'HTTP/1.1', 'HTTP/9', 'HTTP']);
    return `${method} ${path} ${protocol}\r\n${headers.filter((line) => line !== '').join('\r\n')}\r\n\r\n${body}`;
  }

  #pick(choices: readonly string[]): string {
    return choices[nextUint32(this.#random) % choices.length] ?? '';
  }
}

/** Sends requests until the server closes the connection or the maximum is reached. Counts the statuses. Resolves to the number of requests. */
function sendSome(bad: MalformedRequests, statuses: Map<string, number>): Promise<number> {
  return new Promise((resolve) => {
    const socket = connect(node.port, '127.0.0.1');
    let sent = 0;
    socket.setEncoding('latin1').on('data', (text) => {
      for (const [, status = ''] of String(text).matchAll(/HTTP\/1\.1 (\d{3})/g)) {
        statuses.set(status, (statuses.get(status) ?? 0) + 1);
      }
      if (sent < PER_CONNECTION) sendNext();
      else socket.end();
    });
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(sent));
    const sendNext = (): void => {
      // Pipelined, so that the server has several requests at a time.
      const batch = Array.from({ length: 10 }, () => bad.next());
      sent += batch.length;
      socket.write(batch.join(''), 'latin1');
    };
    socket.on('connect', sendNext);
  });
}

describe(`${REQUESTS} requests that are malformed, too large or without the token`, () => {
  it('change no data, crash no node and use less than 300 MiB of memory', async () => {
    const authorized = { authorization: `Bearer ${token}` };
    await fetch(`${node.url}/kv/x`, { method: 'PUT', body: 'untouched', headers: authorized });
    const before = node.server.node.status();
    const memoryBefore = process.memoryUsage().rss;
    const bad = new MalformedRequests(seedOr(5));
    const statuses = new Map<string, number>();
    let sent = 0;
    const sendUntilDone = async (): Promise<void> => {
      while (sent < REQUESTS) {
        // `sent += await …` would lose what the other connections add meanwhile.
        const count = await sendSome(bad, statuses);
        sent += count;
      }
    };
    await Promise.all(Array.from({ length: CONNECTIONS }, sendUntilDone));
    expect(sent).toBeGreaterThanOrEqual(REQUESTS);
    for (const status of statuses.keys()) expect(['400', '401', '403', '404', '413', '415']).toContain(status);
    const after = node.server.node.status();
    expect({
      term: after.term,
      lastIndex: after.lastIndex,
      configuration: after.configuration,
      keys: after.keys,
    }).toEqual({
      term: before.term,
      lastIndex: before.lastIndex,
      configuration: before.configuration,
      keys: before.keys,
    });
    const read = await fetch(`${node.url}/kv/x`, { headers: authorized });
    expect(await read.text()).toBe('untouched');
    expect(process.memoryUsage().rss - memoryBefore).toBeLessThan(300 * 1_048_576);
  });
});
