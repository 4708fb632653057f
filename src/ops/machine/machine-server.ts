import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import { MACHINE_PATH, type MachineState, MAX_MACHINE_FRAME_BYTES } from '../../attach/hosted/machine-protocol.ts';
import { HOSTED_PAGE_MARK } from '../../attach/served-page-mark.ts';
import { createPageHandler, markServedPage } from '../../server/api/page.ts';
import { formatHostPort, type HostPort } from '../../server/config/addresses.ts';
import { webSocketSettings } from '../../server/net/web-sockets.ts';
import { builtPageFolder } from '../../server/system/installation.ts';
import { codeOf } from '../../server/system/system-errors.ts';
import { MachineStartError } from './machine-folder.ts';
import { MachineSession, type ServedMachine } from './machine-session.ts';
import { proxyRequest, proxyUpgrade } from './node-proxy.ts';

const MAX_CONNECTIONS = 1_000;
/** Sessions that have not proved the secret yet. The oldest makes room for a new one. */
const MAX_STRANGERS = 64;
/** Without `--port`, so many ports are tried in turn. */
const MAX_PORT_TRIES = 50;

export interface HostedMachine extends ServedMachine {
  state(): Omit<MachineState, 'pages'>;
  /** The address of a node of this machine that runs. */
  findNode(): HostPort | undefined;
}

/** The port of a parent process. It serves the page also while all nodes of the machine are down. */
export class MachineServer {
  readonly address: HostPort;
  readonly #server: Server;
  readonly #sockets = new WebSocketServer({
    ...webSocketSettings,
    maxPayload: MAX_MACHINE_FRAME_BYTES,
    clientTracking: false,
  });
  readonly #handlePage = createPageHandler(builtPageFolder, (html) => markServedPage(html, HOSTED_PAGE_MARK));
  readonly #sessions = new Set<MachineSession>();
  readonly #upgraded = new Set<Duplex>();
  #machine: HostedMachine | undefined;

  private constructor(server: Server, address: HostPort) {
    this.#server = server;
    this.address = address;
    server.maxConnections = MAX_CONNECTIONS;
    server.on('request', (request, response) => this.#answer(request, response));
    server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) =>
      this.#upgrade(request, socket, head),
    );
  }

  /** If `mayMove`, it takes the next free port instead of a busy one. */
  static async listen({ host, port: first }: HostPort, mayMove: boolean): Promise<MachineServer> {
    for (let port = first; ; port += 1) {
      const server = createServer({ noDelay: true });
      try {
        await once(server.listen(port, host), 'listening');
        return new MachineServer(server, { host, port });
      } catch (error) {
        if (mayMove && codeOf(error) === 'EADDRINUSE' && port < first + MAX_PORT_TRIES) continue;
        throw new MachineStartError('invalid', describeListenError(error, { host, port }));
      }
    }
  }

  get hasPage(): boolean {
    return this.#handlePage !== undefined;
  }

  /** Ends the sessions of the cluster before. */
  serve(machine: HostedMachine | undefined): void {
    this.#machine = machine;
    for (const session of this.#sessions) session.close();
    this.#sessions.clear();
  }

  /** Call when the state of the machine has changed. */
  sendState(sessions: Iterable<MachineSession> = this.#sessions): void {
    if (this.#machine === undefined) return;
    const pages = [...this.#sessions].filter(({ caller, isPage }) => isPage && caller !== undefined).length;
    const state = { ...this.#machine.state(), pages };
    for (const session of sessions) session.sendState(state);
  }

  close(): void {
    this.serve(undefined);
    this.#server.close().closeAllConnections();
    for (const socket of this.#upgraded) socket.destroy();
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    const isRead = request.method === 'GET' || request.method === 'HEAD';
    if (isRead && this.#handlePage?.(request, response) === true) return;
    try {
      proxyRequest(request, response, this.#machine?.findNode());
    } catch {
      // Node.js receives some targets and headers that it refuses to send.
      response.destroy();
    }
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const machine = this.#machine;
    socket.on('error', () => socket.destroy());
    if (machine === undefined) return void socket.destroy();
    this.#upgraded.add(socket.once('close', () => this.#upgraded.delete(socket)));
    if (request.url !== MACHINE_PATH) return proxyUpgrade(request, socket, head, machine.findNode());
    this.#sockets.handleUpgrade(request, socket, head, (opened) => {
      const strangers = [...this.#sessions].filter(({ caller }) => caller === undefined);
      if (strangers.length >= MAX_STRANGERS) strangers[0]?.drop();
      const countPages = (): void => this.sendState([...this.#sessions].filter(({ isPage }) => isPage));
      const session: MachineSession = new MachineSession(opened, machine, () =>
        session.isPage ? countPages() : this.sendState([session]),
      );
      this.#sessions.add(session);
      opened.on('close', () => {
        if (this.#sessions.delete(session) && session.isPage && session.caller !== undefined) countPages();
      });
    });
  }
}

function describeListenError(error: unknown, address: HostPort): string {
  const code = codeOf(error);
  if (code === 'EADDRNOTAVAIL') {
    return `This machine does not have the address ${address.host}. Choose another --address.`;
  }
  const problem = code === 'EADDRINUSE' ? 'is in use' : `cannot be opened (${String(code)})`;
  return `The port ${formatHostPort(address)} ${problem}. Choose another --port.`;
}
