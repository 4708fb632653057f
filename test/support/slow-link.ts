import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { setTimeout as delay } from 'node:timers/promises';

const PACKET_BYTES = 1_460;
/** The link makes up for timers that are this late. */
const BURST_MS = 10;

interface SlowLink {
  readonly address: string;
  /** The bytes that have passed from clients to the node. */
  readonly sentBytes: () => number;
  readonly close: () => void;
}

/** One direction of the link. All connections share its rate. */
class Throttle {
  bytes = 0;
  #freeMs = 0;

  async *pass(source: AsyncIterable<Buffer>, bitsPerSecond: number): AsyncGenerator<Buffer> {
    for await (const chunk of source) {
      for (let at = 0; at < chunk.length; at += PACKET_BYTES) {
        const packet = chunk.subarray(at, at + PACKET_BYTES);
        const nowMs = performance.now();
        this.#freeMs = Math.max(this.#freeMs, nowMs - BURST_MS) + (packet.length * 8_000) / bitsPerSecond;
        if (this.#freeMs > nowMs) await delay(this.#freeMs - nowMs);
        this.bytes += packet.length;
        yield packet;
      }
    }
  }
}

/** A proxy to a port of this machine that limits the rate in each direction. */
export async function openSlowLink(port: number, bitsPerSecond: number): Promise<SlowLink> {
  const [up, down] = [new Throttle(), new Throttle()];
  const sockets: Socket[] = [];
  const forward = (from: Socket, to: Socket, throttle: Throttle): void => {
    sockets.push(from);
    from.setNoDelay().on('error', () => to.destroy());
    pipeline(throttle.pass(from, bitsPerSecond), to).catch(() => from.destroy());
  };
  const server = createServer((client) => {
    const node = connect(port, '127.0.0.1');
    forward(client, node, up);
    forward(node, client, down);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('The proxy has no port.');
  const close = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { address: `127.0.0.1:${address.port}`, sentBytes: () => up.bytes, close };
}
