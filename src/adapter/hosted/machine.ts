import { randomUUID } from 'node:crypto';
import { WebSocket } from 'ws';
import { describeLoss, type MachineLoss } from '../protocol/hosted/machine-connection.ts';
import { MachineMesh } from '../protocol/hosted/machine-mesh.ts';
import {
  type MachineRequest,
  type MachineState,
  MAX_MACHINE_FRAME_BYTES,
} from '../protocol/hosted/machine-protocol.ts';
import {
  findGuest,
  findMachineOf,
  HOST_ID,
  hasLeft,
  listAdmitted,
  listMachines,
  mergeRosters,
  type Place,
  type Roster,
} from '../protocol/hosted/roster.ts';
import type { PageSocket } from '../protocol/page-socket.ts';
import { errorMessage } from '../../core/base/errors.ts';
import { byteCount } from '../../core/base/text.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { formatHostPort, type HostPort, parseHostPort } from '../server/config/addresses.ts';
import { mayDial, scopeOf } from '../protocol/hosted/address-scope.ts';
import { HttpClient } from '../server/net/http-client.ts';
import { type SupervisedNode, SUPERVISION_VERSION, type SupervisionVerb } from '../server/node/supervised-process.ts';
import { describeSilentTab } from '../server/node/tab-directory.ts';
import { NODE_RUNTIME_OPTIONS, Supervisor } from '../supervisor/supervisor.ts';
import { type AddressNews, AddressWatch } from './address-watch.ts';
import { joinsOnly, type MachineFolder, MachineStartError, nameCluster, type SavedMachine } from './machine-folder.ts';
import type { HostedMachine, MachineServer } from './machine-server.ts';
import type { Caller } from './machine-session.ts';
import { MembersWatch } from './members-watch.ts';
import { NodeOutput } from './node-output.ts';
import { choosePort, NODE_PORT_OFFSET } from './node-ports.ts';
import type { Reach } from './node-proxy.ts';
import { findStanding } from './node-standing.ts';
import { isSigned, nextVersion, signPart } from './signatures.ts';
import { isNpmRun, spellCommand } from './command-form.ts';

/** The leader keeps the store within a sixteenth of this. A parent does not rely on that, because another machine may lead. */
const MAX_NODE_BYTES = 256 * 1_048_576;
const CHECK_MS = 1_000;

/** The requests that only the host answers. */
export type HostRequest = Exclude<MachineRequest, { readonly type: 'control' | 'sync' | 'leave' }>;

type ProcessVerb = Exclude<SupervisionVerb, 'start'>;

/** What has happened to a machine, or to one of its nodes. */
export type MachineNews = AddressNews | { readonly type: 'process'; readonly verb: ProcessVerb; readonly node: NodeId };

/** The options that a command passes through to its machine. */
export interface CommandOptions {
  /** The parts of the address that the person has chosen. A move keeps them. */
  readonly fixed?: { readonly host: boolean; readonly port: boolean };
  readonly onNews?: (news: MachineNews, machine: Machine) => void;
  /** It listens at a new address, and so do those of its nodes that run. */
  readonly onMoved?: (machine: Machine, folder: string) => Promise<void>;
}

export interface MachineOptions extends CommandOptions {
  readonly folder: MachineFolder;
  readonly saved: SavedMachine;
  readonly server: MachineServer;
  readonly name: string;
  /** The file of the command `whitewater`. */
  readonly program: string;
  /** A sentence for the person at this machine. */
  readonly onNote: (text: string) => void;
  readonly onRoster?: (roster: Roster, before: Roster) => void;
  readonly handleLeave?: (machine: Machine, key: string, caller: Caller) => Promise<unknown>;
  readonly handleAsHost?: (request: HostRequest, caller: Caller) => Promise<unknown>;
  readonly getFull?: () => MachineState['full'];
  /** The address of the host in the invitation. The roster may have an older one. */
  readonly seed?: string;
}

export function openMachineSocket(url: string): PageSocket {
  const socket = new WebSocket(url, { maxPayload: MAX_MACHINE_FRAME_BYTES, perMessageDeflate: false });
  // Without the closing handshake, which would keep the process alive for 30 s if a cable was pulled.
  return Object.assign(socket, { close: () => socket.terminate() });
}

/** The parent process on one machine of a hosted cluster. It starts and signals its own nodes, and keeps the roster. */
export class Machine implements HostedMachine {
  readonly mesh: MachineMesh;
  readonly members: MembersWatch = new MembersWatch(this, () => this.#options.server.sendState());
  readonly #options: MachineOptions;
  readonly #supervisor: Supervisor;
  readonly #addressWatch: AddressWatch;
  /** The nodes that were paused during a move. Their processes still listen at the old address. */
  readonly #leftBehind = new Set<NodeId>();
  /** The last move or change of a process. It never rejects. */
  #lastChange: Promise<unknown> = Promise.resolve();
  #saved: SavedMachine;
  /** Undefined until its nodes have started. */
  #checkTimer: NodeJS.Timeout | undefined;
  /** The nodes that knew a leader when they were last asked. A removed or isolated node cannot serve clients. */
  #ready: readonly NodeId[] = [];
  #hasMetHost = false;
  /** Why the last connection to each address ended. */
  readonly #losses = new Map<string, MachineLoss>();
  #isStopped = false;

  constructor(options: MachineOptions) {
    const { folder, saved, server, program, onNote } = options;
    this.#options = options;
    this.#saved = saved;
    const serveArgs = [
      ...NODE_RUNTIME_OPTIONS,
      program,
      'serve',
      `--config=${folder.configPath}`,
      `--supervised=${SUPERVISION_VERSION}`,
      '--hosted',
    ];
    const outputs = new Map(saved.nodes.map((node) => [node, new NodeOutput()]));
    this.#addressWatch = this.#createAddressWatch();
    this.#supervisor = new Supervisor({
      argsOf: (node) => [...serveArgs, `--id=${node}`, ...(joinsOnly(this.#saved) ? ['--join'] : [])],
      unset: ['WHITEWATER_TOKEN', 'WHITEWATER_PEER_SECRET'],
      control: (verb, node) => this.changeProcess(verb, node),
      hosting: () => ({
        addresses: listMachines(this.roster).flatMap(({ nodes }) => nodes),
        admitted: listAdmitted(this.roster),
        isSlowMotion: this.roster.slowMotion.isOn,
      }),
      onOutput: (node, text) => {
        for (const sentence of outputs.get(node)?.take(text) ?? []) onNote(sentence);
      },
      onEnded: (node, how) => onNote(`${node} ended (${how}). Revive it on the page.`),
    });
    this.#supervisor.subscribe(() => server.sendState());
    this.mesh = new MachineMesh({
      secret: saved.secret,
      isPage: false,
      openSocket: openMachineSocket,
      onLost: (loss, address) => {
        const isOfHost = this.roster.places.some((place) => place.id === HOST_ID && place.address === address);
        // The start of a guest reports the first answer of its host.
        const previous = this.#losses.get(address) ?? (isOfHost ? loss : undefined);
        this.#losses.set(address, loss);
        if (loss === 'version' && previous !== loss) onNote(describeLoss(loss, address));
        if (loss !== 'secret' || !isOfHost || !this.#hasMetHost) return;
        this.#hasMetHost = false;
        onNote('The host has started a new cluster. To take part, press Ctrl-C and join with its new invitation.');
      },
      onState: ({ machine, roster }, isFirst) => {
        this.#hasMetHost ||= machine === HOST_ID;
        this.merge(roster);
        // The other machine may have only an old address of this one.
        if (isFirst) {
          this.mesh
            .find(machine)
            ?.request({ type: 'sync', roster: this.roster })
            .catch(() => undefined);
        }
      },
    });
  }

  get saved(): SavedMachine {
    return this.#saved;
  }

  get roster(): Roster {
    return this.#saved.roster;
  }

  get secret(): string {
    return this.#saved.secret;
  }

  get hostSecret(): string | undefined {
    return this.#saved.hostSecret;
  }

  get place(): Place | undefined {
    return this.roster.places.find(({ id }) => id === this.#saved.id);
  }

  /** Resolves when its nodes listen. */
  async start(): Promise<void> {
    const { nodes } = this.#saved;
    await this.#placeNodes(nodes);
    try {
      await Promise.all(nodes.map((node) => this.#supervisor.launch(node)));
    } catch (error) {
      throw new MachineStartError('invalid', errorMessage(error));
    }
    if (this.#isStopped) return;
    // Only now, because pages would call a node unreachable that does not listen yet.
    this.#options.server.serve(this);
    this.#checkTimer = setInterval(() => void Promise.all([this.#limitDisks(), this.#findReadyNodes()]), CHECK_MS);
    this.#connect();
    this.#addressWatch.start();
    void this.members.run();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearInterval(this.#checkTimer);
    this.members.stop();
    this.mesh.close();
    this.#addressWatch.stop();
    await this.#supervisor.stop();
    await this.#lastChange;
  }

  state(): Omit<MachineState, 'pages'> {
    const processes = this.#supervisor
      .states()
      .map(({ node, status, sinceUs }) => ({ node, status, sinceUs, command: this.#supervisor.findCommand(node) }));
    const { attendance, missedTabs } = this.members;
    const full = this.#options.getFull?.();
    return {
      cluster: nameCluster(this.secret),
      machine: this.#saved.id,
      roster: this.roster,
      processes,
      attendance,
      missedTabs,
      full,
      isNpmRun: isNpmRun(),
    };
  }

  listProcesses(): readonly SupervisedNode[] {
    return this.#supervisor.states();
  }

  findNodes(reach: Reach): readonly HostPort[] {
    const rank = (id: NodeId): number => Number(!this.#ready.includes(id));
    return this.#groupRunningNodes()
      .flatMap((nodes) => nodes.sort((one, other) => rank(one.id) - rank(other.id)))
      .filter(({ id }) => reach === 'cluster' || this.#saved.nodes.includes(id))
      .flatMap(({ address }) => parseHostPort(address) ?? []);
  }

  async handle(request: MachineRequest, caller: Caller): Promise<unknown> {
    if (request.type === 'control') {
      if (request.command !== undefined) this.#supervisor.expectCommand(request.node, request.command);
      return this.#control(request.verb, request.node);
    }
    if (request.type === 'sync') {
      // The members have no signature, so they count only from the machines that this one has dialled.
      this.merge({ ...request.roster, members: undefined });
      return undefined;
    }
    const { handleAsHost, handleLeave } = this.#options;
    if (request.type === 'leave') {
      if (handleLeave === undefined) throw new Error('The host cannot leave.');
      return handleLeave(this, request.key, caller);
    }
    if (handleAsHost === undefined) throw new Error('This machine is not the host. Use the invitation of the host.');
    return handleAsHost(request, caller);
  }

  /** Takes the parts of a roster that are newer and signed, and passes them on. */
  merge(other: Roster): void {
    const { folder, server, onNote, onRoster } = this.#options;
    const before = this.roster;
    const { dispute } = this.members;
    const roster = mergeRosters(dispute.dropRefuted(before), dispute.dropRefuted(other), isSigned);
    if (roster === before || this.#isStopped) return;
    this.#saved = { ...this.#saved, roster };
    folder
      .write(this.#saved)
      .catch((error: unknown) => onNote(`The members could not be saved: ${errorMessage(error)}`));
    if (this.#checkTimer !== undefined) this.#connect();
    this.#supervisor.sendStates();
    server.sendState();
    onRoster?.(roster, before);
  }

  /** Resolves when the roster is on the disk. */
  save(): Promise<void> {
    return this.#options.folder.write(this.#saved);
  }

  #connect(): void {
    const { server, seed } = this.#options;
    const others = listMachines(this.roster).filter(({ id }) => id !== this.#saved.id);
    const addresses = [...others.map(({ address }) => address), ...(seed === undefined ? [] : [seed])];
    const own = formatHostPort(server.address);
    this.mesh.setAddresses(addresses.filter((address) => address !== own && mayDial(server.address.host, address)));
  }

  #createAddressWatch(): AddressWatch {
    const { server, fixed, onNews } = this.#options;
    return new AddressWatch({
      isFixed: fixed?.host === true || scopeOf(server.address.host) === 'loopback',
      getHost: () => server.address.host,
      isAlone: () =>
        this.mesh.connections.length > 0 && this.mesh.connections.every(({ state }) => state === undefined),
      move: (host) => this.#inTurn(() => this.#move(host)),
      onNews: (news) => onNews?.(news, this),
    });
  }

  /** Otherwise a move could start a node that was killed meanwhile. */
  #inTurn(change: () => Promise<void>): Promise<void> {
    const done = this.#lastChange.then(change);
    this.#lastChange = done.catch(() => undefined);
    return done;
  }

  /** A node opens its port only at its start, so those that run are restarted. Killed and paused ones stay so. */
  async #move(host: string): Promise<void> {
    const { server, folder, fixed, onNote, onMoved } = this.#options;
    if (host !== server.address.host) await server.listenAt(host, fixed?.port !== true);
    // These connections come from the old address. Each new one tells the new place.
    this.mesh.close();
    await this.#placeNodes(this.#saved.nodes);
    const restarts = this.#supervisor.states().map(async ({ node, status }) => {
      if (status === 'paused') this.#leftBehind.add(node);
      if (status !== 'up' || this.#isStopped) return;
      await this.#restartAtNewAddress(node).catch((error: unknown) => {
        if (!this.#isStopped) onNote(`${node} did not start at ${host}. ${errorMessage(error)} Revive it on the page.`);
      });
    });
    await Promise.all(restarts);
    if (!this.#isStopped) await onMoved?.(this, folder.path);
  }

  /** The tag tells the pages why the process ends. */
  #restartAtNewAddress(node: NodeId): Promise<void> {
    this.#supervisor.expectCommand(node, { id: randomUUID(), action: { type: 'restart', node }, isNewAddress: true });
    return this.#supervisor.restart(node);
  }

  /** Finds free ports for the next start of these nodes, and signs the new place of the machine. */
  async #placeNodes(starting: readonly NodeId[]): Promise<void> {
    const { server, name } = this.#options;
    const { host, port } = server.address;
    const nodes: Place['nodes'] = [];
    for (const [at, id] of this.#saved.nodes.entries()) {
      const known = this.place?.nodes.find((node) => node.id === id);
      if (known !== undefined && !starting.includes(id)) nodes.push(known);
      else {
        nodes.push({
          id,
          address: formatHostPort({ host, port: await choosePort({ host, port: port + NODE_PORT_OFFSET + at }) }),
        });
      }
    }
    const place = {
      id: this.#saved.id,
      name,
      address: formatHostPort(server.address),
      nodes,
      version: nextVersion(this.place),
    };
    this.merge({ ...this.roster, places: [signPart(place, this.#saved.key)] });
    await this.save();
  }

  async changeProcess(verb: SupervisionVerb, node: NodeId): Promise<void> {
    if (findGuest(this.roster.list, node) !== undefined && hasLeft(this.roster, node)) {
      if (verb === 'start') return;
      throw new Error(`${node} is no longer a member. Its device can join again.`);
    }
    const owner = findMachineOf(this.roster, node);
    const isTab = owner === undefined && findGuest(this.roster.list, node)?.state === 'member';
    if (isTab) throw new Error(describeSilentTab(node));
    if (owner === undefined) throw new Error(`No machine runs ${node}. A new node joins with ${spellCommand('join')}.`);
    // `whitewater member add` asks for a start when it takes back a removed node.
    if (verb === 'start') return;
    if (owner.id === this.#saved.id) return this.#control(verb, node);
    const connection = this.mesh.find(owner.id);
    if (connection === undefined) throw new Error(`${owner.name}, the machine of ${node}, is unreachable.`);
    await connection.request({ type: 'control', verb, node });
  }

  async #control(verb: ProcessVerb, node: NodeId): Promise<void> {
    await this.#inTurn(() => this.#changeOwnProcess(verb, node));
    this.#options.onNews?.({ type: 'process', verb, node }, this);
  }

  async #changeOwnProcess(verb: ProcessVerb, node: NodeId): Promise<void> {
    if (!this.#saved.nodes.includes(node)) throw new Error(`${node} does not run on this machine.`);
    const isDown = this.#supervisor.states().some((state) => state.node === node && state.status === 'down');
    if (isDown && (verb === 'revive' || verb === 'restart')) {
      if (await this.#isTooLarge(node)) throw new Error(describeTooLarge(node));
      // Another program may have taken its port meanwhile.
      await this.#placeNodes([node]);
    }
    const isLeftBehind = verb !== 'pause' && (verb !== 'revive' || isDown) && this.#leftBehind.delete(node);
    await (isLeftBehind && verb === 'resume' ? this.#restartAtNewAddress(node) : this.#supervisor[verb](node));
  }

  /**
   * Its own nodes, then those of the others. Requests contain the secret, so only machines count that have proved it.
   * An own node without data or seat comes last, because it would refuse the command that re-admits it.
   */
  #groupRunningNodes(): readonly Place['nodes'][] {
    const { host } = this.#options.server.address;
    const listRunning = (place: Place | undefined, processes: MachineState['processes'] = []): Place['nodes'] =>
      place?.nodes.filter(({ id }) => processes.some(({ node, status }) => node === id && status === 'up')) ?? [];
    const others = listMachines(this.roster)
      .filter(({ id }) => id !== this.#saved.id && findGuest(this.roster.list, id)?.state === 'member')
      .flatMap((place) => listRunning(place, this.mesh.find(place.id)?.state?.processes))
      .filter(({ address }) => mayDial(host, address));
    const own = listRunning(this.place, this.state().processes);
    const excluded = own.filter(({ id }) => ['empty', 'removed'].includes(findStanding(this, id) ?? ''));
    return [own.filter((node) => !excluded.includes(node)), others, excluded];
  }

  async #findReadyNodes(): Promise<void> {
    const choice = this.#groupRunningNodes().find((group) => group.length > 0) ?? [];
    const nodes = choice.length > 1 ? choice : [];
    const answers = await Promise.all(
      nodes.map(({ address }) =>
        new HttpClient({ urls: [`http://${address}`], timeoutMs: CHECK_MS, keepAlive: false })
          .send({ method: 'GET', path: '/ready', isPublic: true })
          .catch(() => undefined),
      ),
    );
    this.#ready = nodes.filter((_node, at) => answers[at]?.status === 200).map(({ id }) => id);
  }

  async #isTooLarge(node: NodeId): Promise<boolean> {
    return (await this.#options.folder.measure(node)) > MAX_NODE_BYTES;
  }

  async #limitDisks(): Promise<void> {
    for (const { node, status } of this.#supervisor.states()) {
      if (status === 'down' || !(await this.#isTooLarge(node))) continue;
      this.#options.onNote(describeTooLarge(node));
      // It may have ended meanwhile.
      await this.#supervisor.kill(node).catch(() => undefined);
    }
  }
}

function describeTooLarge(node: NodeId): string {
  return `${node} stays down, because its data has outgrown the ${byteCount(MAX_NODE_BYTES)} that a machine lends to a cluster.`;
}
