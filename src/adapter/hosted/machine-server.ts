import { once } from 'node:events';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import { LOCAL_PAGE_HOST } from '../protocol/hosted/address-scope.ts';
import { MACHINE_PATH, type MachineState, MAX_MACHINE_FRAME_BYTES } from '../protocol/hosted/machine-protocol.ts';
import { HOSTED_PAGE_MARK } from '../protocol/served-page-mark.ts';
import { checkCaller, publicRoutes } from '../server/api/guards.ts';
import type { ClientCredentials } from '../server/credentials/credentials.ts';
import { createLimitedServer } from '../server/api/limited-server.ts';
import { createPageHandler, markServedPage } from '../server/api/page.ts';
import { formatHostPort, type HostPort } from '../server/config/addresses.ts';
import { defaultLimits, type ServerLimits } from '../server/config/cluster-config.ts';
import { LISTEN_BACKLOG } from '../server/config/limits.ts';
import { ConnectionLimiter } from '../server/net/connection-limiter.ts';
import { defaultHeaders, respondWithProblem, tooManyConnections } from '../server/net/problem.ts';
import { limitStrangerBytes, StrangerSockets } from '../server/net/stranger-sockets.ts';
import { refuseMalformedUpgrades, webSocketSettings } from '../server/net/web-sockets.ts';
import { builtPageFolder } from '../server/system/installation.ts';
import { codeOf } from '../server/system/system-errors.ts';
import { createSecret, MachineStartError } from './machine-folder.ts';
import { MachineSession, type ServedMachine } from './machine-session.ts';
import { proxyRequest, proxyUpgrade, type Reach, reachOf } from './node-proxy.ts';
import { answerProcessRoute, type ProcessControl } from './process-routes.ts';

/** If a busy port may be replaced, so many ports are tried in turn. */
export const MAX_PORT_TRIES = 50;

export interface HostedMachine extends ServedMachine, ProcessControl {
  state(): Omit<MachineState, 'pages'>;
  /** The nodes that can take the requests of clients, the best first. */
  findNodes(reach: Reach): readonly HostPort[];
}

/** An open port. The HTTP server forgets a connection at its upgrade, so `upgraded` has those. */
interface Listener {
  readonly server: Server;
  readonly upgraded: Set<Duplex>;
}

/**
 * The port of a parent process. It serves the page also while all nodes of the machine are down.
 *
 * A host has a second port on loopback. Both share their handlers and limits, and no handler knows at which port a request arrived.
 * So other users of the machine, and websites in its browser, gain nothing from the local one.
 */
export class MachineServer {
  #address: HostPort;
  #listener: Listener | undefined;
  #localListener: Listener | undefined;
  #isClosed = false;
  readonly #sockets = new WebSocketServer({
    ...webSocketSettings,
    maxPayload: MAX_MACHINE_FRAME_BYTES,
    clientTracking: false,
  });
  readonly #handlePage: ReturnType<typeof createPageHandler>;
  readonly #sessions = new Set<MachineSession>();
  readonly #strangers = new StrangerSockets();
  readonly #limits: ServerLimits;
  readonly #limiter: ConnectionLimiter;
  #machine: HostedMachine | undefined;
  /** Until it serves a cluster, no caller has the token. */
  #rules: ClientCredentials = { token: createSecret(), tls: undefined };

  private constructor(address: HostPort, limits: ServerLimits, pageFolder: string) {
    this.#handlePage = createPageHandler(pageFolder, (html) => markServedPage(html, HOSTED_PAGE_MARK));
    this.#address = address;
    this.#limits = limits;
    this.#limiter = new ConnectionLimiter(limits.connections);
    refuseMalformedUpgrades(this.#sockets);
  }

  /** If `mayMove`, it takes the next free port instead of a busy one. */
  static async listen(
    address: HostPort,
    mayMove: boolean,
    limits: ServerLimits = defaultLimits,
    pageFolder: string = builtPageFolder,
  ): Promise<MachineServer> {
    const created = new MachineServer(address, limits, pageFolder);
    await created.listenAt(address.host, mayMove);
    return created;
  }

  /** Ends all connections at the address before. If it rejects, nothing has changed. */
  async listenAt(host: string, mayMove: boolean): Promise<void> {
    const first = this.#address.port;
    for (let port = first; ; port += 1) {
      let listener: Listener;
      try {
        listener = await this.#open({ host, port });
      } catch (error) {
        if (mayMove && codeOf(error) === 'EADDRINUSE' && port < first + MAX_PORT_TRIES) continue;
        throw new MachineStartError('invalid', describeListenError(error, { host, port }));
      }
      closeListener(this.#listener);
      this.#listener = listener;
      this.#address = { host, port };
      if (this.#isClosed) closeListener(listener);
      return;
    }
  }

  /** Opens the second port, whose connections outlast a move. Returns false if the port is busy or forbidden. */
  async listenLocally(port: number): Promise<boolean> {
    this.#localListener = await this.#open({ host: LOCAL_PAGE_HOST, port }).catch(() => undefined);
    if (this.#isClosed) closeListener(this.#localListener);
    return this.#localListener !== undefined;
  }

  get address(): HostPort {
    return this.#address;
  }

  get hasPage(): boolean {
    return this.#handlePage !== undefined;
  }

  /** Ends the sessions of the cluster before. */
  serve(machine: HostedMachine | undefined): void {
    this.#machine = machine;
    this.#rules = { token: machine?.secret ?? createSecret(), tls: undefined };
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
    this.#isClosed = true;
    closeListener(this.#listener);
    closeListener(this.#localListener);
  }

  async #open({ host, port }: HostPort): Promise<Listener> {
    const upgraded = new Set<Duplex>();
    const server = createLimitedServer({
      tls: undefined,
      requestMs: this.#limits.requestMs,
      limiter: this.#limiter,
      getRules: () => this.#rules,
      onRequest: (request, response) => this.#answer(request, response),
      onWebSocket: (request, socket, head) => {
        upgraded.add(socket.once('close', () => upgraded.delete(socket)));
        this.#upgrade(request, socket, head);
      },
      onFailure: (error) => process.emitWarning(`A request for a WebSocket failed: ${String(error)}`),
    });
    await once(server.listen(port, host, LISTEN_BACKLOG), 'listening');
    return { server, upgraded };
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    if (request.method === 'HEAD' && request.url === MACHINE_PATH) {
      // The pages of other machines ask this before they open a socket again.
      return void response.writeHead(204, { ...defaultHeaders, 'access-control-allow-origin': '*' }).end();
    }
    const isRead = request.method === 'GET' || request.method === 'HEAD';
    // Some chat programs encode the # of an invitation.
    const [, fragment] = /^\/%23(join[!-~]*)$/i.exec(request.url ?? '') ?? [];
    if (isRead && fragment !== undefined) return void response.writeHead(302, { location: `/#${fragment}` }).end();
    if (isRead && this.#handlePage?.(request, response) === true) return;
    const isPublic = publicRoutes.has(request.url?.split('?')[0] ?? '');
    const isClient = !isPublic && checkCaller(request, this.#rules) === undefined;
    if (isClient && !this.#limiter.take(request, response)) {
      response.setHeader('connection', 'close');
      return respondWithProblem(response, tooManyConnections(this.#limits.connections));
    }
    const machine = this.#machine;
    if (isClient && machine !== undefined && answerProcessRoute(request, response, machine)) return;
    // Node.js receives some targets and headers that it refuses to send.
    proxyRequest(request, response, machine?.findNodes(reachOf(request)) ?? []).catch(() => response.destroy());
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const machine = this.#machine;
    socket.on('error', () => socket.destroy());
    if (machine === undefined) return void socket.destroy();
    if (request.url !== MACHINE_PATH) {
      // Only the node can check the caller, so its limits apply once it has answered.
      const exempt = (): void => this.#limiter.exempt(request);
      const nodes = machine.findNodes(reachOf(request));
      return void proxyUpgrade(request, socket, head, nodes, exempt).catch(() => socket.destroy());
    }
    this.#sockets.handleUpgrade(request, socket, head, (opened) => {
      const liftByteLimit = limitStrangerBytes(opened, socket);
      this.#strangers.add(opened, request.socket.remoteAddress);
      const countPages = (): void => this.sendState([...this.#sessions].filter(({ isPage }) => isPage));
      const session: MachineSession = new MachineSession(opened, machine, () => {
        // Guests can take all places, and the host must still be able to start over.
        if (session.caller?.isHost === true) this.#limiter.exempt(request);
        else if (!this.#limiter.takeSocket(request)) return session.drop();
        this.#strangers.delete(opened);
        liftByteLimit();
        return session.isPage ? countPages() : this.sendState([session]);
      });
      this.#sessions.add(session);
      opened.on('close', () => {
        if (this.#sessions.delete(session) && session.isPage && session.caller !== undefined) countPages();
      });
    });
  }
}

function closeListener(listener: Listener | undefined): void {
  listener?.server.close().closeAllConnections();
  for (const socket of listener?.upgraded ?? []) socket.destroy();
}

function describeListenError(error: unknown, address: HostPort): string {
  const code = codeOf(error);
  if (code === 'EADDRNOTAVAIL') {
    return `This machine does not have the address ${address.host}. Choose another --address.`;
  }
  const problem = code === 'EADDRINUSE' ? 'is in use' : `cannot be opened (${String(code)})`;
  return `The port ${formatHostPort(address)} ${problem}. Choose another --port.`;
}
