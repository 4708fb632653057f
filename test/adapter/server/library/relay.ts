import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** Stands between a client and a node on this machine. */
export class Relay {
  /** The port to which new connections go. */
  target: number;
  /** Everything that clients have sent. */
  received = '';
  readonly #pairs: (readonly [client: Socket, node: Socket])[] = [];
  readonly #server = createServer((client) => {
    const node = connect(this.target, '127.0.0.1');
    this.#pairs.push([client, node]);
    client.on('data', (data) => (this.received += data.toString('latin1')));
    client.on('error', () => node.destroy()).pipe(node);
    node.on('error', () => client.destroy()).pipe(client);
  });

  constructor(target: number) {
    this.target = target;
  }

  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async listen(): Promise<void> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
  }

  /** The present connections stay open, but lose all that the node sends. */
  loseReplies(): void {
    for (const [, node] of this.#pairs) node.unpipe().resume();
  }

  cut(): void {
    for (const socket of this.#pairs.splice(0).flat()) socket.destroy();
  }

  close(): void {
    this.#server.close();
    this.cut();
  }
}
