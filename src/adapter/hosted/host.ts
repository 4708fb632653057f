import { join } from 'node:path';
import { HOST_ID, listLearnerTabs, type Place, type Roster } from '../protocol/hosted/roster.ts';
import { errorMessage } from '../../core/base/errors.ts';
import { parseHostPort } from '../server/config/addresses.ts';
import { makeFolder, replaceFile } from '../server/system/durable-writes.ts';
import { readIfPresent } from '../server/system/files.ts';
import { nodeIds } from '../../core/run/world.ts';
import { DEFAULT_PORT } from '../supervisor/local-defaults.ts';
import { JoinHandler } from './join-handler.ts';
import { HostCodes } from './host-codes.ts';
import { type LocalPage, openLocalPort } from './local-port.ts';
import {
  createSecret,
  joinsOnly,
  MachineFolder,
  MachineStartError,
  nameCluster,
  readMachine,
  type SavedMachine,
} from './machine-folder.ts';
import { MachineServer } from './machine-server.ts';
import type { Caller } from './machine-session.ts';
import { type CommandOptions, type HostRequest, Machine, type MachineOptions } from './machine.ts';
import { removeAbsent } from './removal.ts';
import { Seating } from './seating.ts';
import { createMachineKey, signPart } from './signatures.ts';
import { type ElectionSettings, hostedSettingsWith } from '../../core/driver/hosted-config.ts';

/** The file that names the folder of the cluster that runs. The folders of earlier ones stay beside it. */
const CURRENT_FILE = 'current';

export interface HostOptions extends CommandOptions, Pick<MachineOptions, 'program' | 'onNote' | 'onRoster'> {
  /** Undefined: as before, or `defaultName`. */
  readonly name: string | undefined;
  readonly defaultName: string;
  /** Starts a new cluster even if the data folder has one. */
  readonly isNew: boolean;
  readonly data: string;
  readonly host: string;
  /** Undefined: as before, or the default. */
  readonly port: number | undefined;
  readonly nodes: number | undefined;
  /** For a new cluster. An earlier one must have these settings already. */
  readonly elections?: ElectionSettings;
  readonly release: string;
  /** The built site. Default: that of this installation. */
  readonly pageFolder?: string;
  /** The clock that measures the absence of tabs, in milliseconds. Default: that of this machine. */
  readonly nowMs?: () => number;
  /** Called when the nodes of a cluster listen, also after a start-over. */
  readonly onStarted: (machine: Machine, folder: string, isContinued: boolean) => Promise<void>;
}

interface RunningCluster {
  readonly folder: MachineFolder;
  readonly machine: Machine;
  readonly joins: JoinHandler;
  readonly seating: Seating;
}

/** The machine of `whitewater host`. */
export class Host {
  readonly codes = new HostCodes();
  readonly #options: HostOptions;
  #name: string;
  #server: MachineServer | undefined;
  #localPage: LocalPage | undefined;
  #running: RunningCluster | undefined;
  /** The start or the start-over in progress. It never rejects. */
  #change: Promise<unknown> | undefined;

  constructor(options: HostOptions) {
    this.#options = options;
    this.#name = options.name ?? options.defaultName;
  }

  /** Known from the first call of `onStarted` on. It stays the same until the host stops. */
  get localPage(): LocalPage {
    if (this.#localPage === undefined) throw new Error('The host has not started.');
    return this.#localPage;
  }

  /** Continues the cluster in the data folder, or creates one. Rejects with a {@link MachineStartError}. */
  start(): Promise<void> {
    const started = this.#start();
    this.#change = started.catch(() => undefined).finally(() => (this.#change = undefined));
    return started;
  }

  async #start(): Promise<void> {
    const { data, nodes, isNew, onNote } = this.#options;
    await makeFolder(data);
    const current = (await readIfPresent(join(data, CURRENT_FILE)))?.trim();
    // Also for a new cluster, which must not take the data folder from a host that runs.
    const earlier = current === undefined ? undefined : await lock(join(data, current));
    try {
      if (earlier !== undefined && !isNew) {
        const saved = await this.#readCluster(earlier);
        await this.#run(await this.#listen(saved), earlier, saved, { isContinued: true });
        return;
      }
      // A damaged folder is a reason to start anew.
      const before = earlier && (await readMachine(earlier.path).catch(() => undefined));
      const server = await this.#listen(before);
      if (earlier !== undefined && before !== undefined) onNote(describeStartOver(earlier));
      const saved = createCluster(this.#name, nodes ?? 1, this.#options.elections);
      await this.#run(server, await lock(join(data, nameCluster(saved.secret))), saved, {
        locksEarlier: earlier !== undefined,
      });
    } finally {
      if (this.#running?.folder !== earlier) await earlier?.close();
    }
  }

  async #readCluster({ path }: MachineFolder): Promise<SavedMachine> {
    const { data, nodes } = this.#options;
    const saved = await readMachine(path);
    if (saved?.hostSecret === undefined) {
      throw new MachineStartError('invalid', `${path} has no cluster of a host. Add --new to start a new one.`);
    }
    if (nodes !== undefined && nodes !== saved.nodes.length) {
      const problem = `The cluster in ${data} has ${saved.nodes.length} of its nodes on this machine`;
      throw new MachineStartError('invalid', `${problem}, so omit --nodes, or add --new.`);
    }
    const conflict = describeConflict(saved.roster, this.#options.elections);
    if (conflict !== undefined) {
      throw new MachineStartError('invalid', `The cluster in ${data} ${conflict}, or add --new.`);
    }
    // Nodes that have lost their data may create the cluster again, and its indexes then start at 0.
    return joinsOnly(saved) ? saved : { ...saved, roster: { ...saved.roster, members: undefined } };
  }

  /** Takes the name and the port of last time, unless the options have others. */
  async #listen(before: SavedMachine | undefined): Promise<MachineServer> {
    const { data, host, name, pageFolder } = this.#options;
    const place: Place | undefined = before?.roster.places.find(({ id }) => id === HOST_ID);
    const port = this.#options.port ?? parseHostPort(place?.address ?? '')?.port;
    this.#name = name ?? place?.name ?? this.#name;
    this.#server = await MachineServer.listen(
      { host, port: port ?? DEFAULT_PORT },
      port === undefined,
      undefined,
      pageFolder,
    );
    this.#localPage = await openLocalPort(this.#server, data);
    return this.#server;
  }

  async stop(): Promise<void> {
    await this.#change;
    this.#server?.close();
    await this.#stopCluster();
  }

  async #run(
    server: MachineServer,
    folder: MachineFolder,
    saved: SavedMachine,
    { isContinued = false, locksEarlier = false } = {},
  ): Promise<void> {
    const { data, host, release, nowMs, onNote, onStarted } = this.#options;
    const handleAsHost = (request: HostRequest, caller: Caller): Promise<unknown> =>
      this.#handle({ folder, machine, joins, seating }, request, caller);
    const machine: Machine = new Machine({
      ...this.#options,
      name: this.#name,
      folder,
      saved,
      server,
      handleAsHost,
      getFull: () => seating.full,
    });
    const seating: Seating = new Seating(machine, { nowMs, onNote, onChange: () => server.sendState() });
    const joins = new JoinHandler(machine, seating, host, release);
    this.#running = { folder, machine, joins, seating };
    await folder.write(saved);
    const makeCurrent = (): Promise<void> => replaceFile(join(data, CURRENT_FILE), `${nameCluster(saved.secret)}\n`);
    // The current cluster must be locked at all times, to keep a second host out. An earlier one stays current if the nodes do not start.
    if (!locksEarlier) await makeCurrent();
    await machine.start();
    if (locksEarlier) await makeCurrent();
    await onStarted(machine, folder.path, isContinued);
  }

  async #stopCluster(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    running?.joins.stop();
    await running?.machine.stop();
    await running?.folder.close();
  }

  async #handle(
    { machine, joins, seating }: RunningCluster,
    request: HostRequest,
    { isHost, signal }: Caller,
  ): Promise<unknown> {
    if (request.type === 'admit-machine') {
      return joins.admitMachine(request.name, request.publicKey, request.release, signal);
    }
    if (request.type === 'admit-tab') return joins.admitTab(request.name, signal);
    if (request.type === 'enrol') return joins.enrol(request.place, request.release, signal);
    if (request.type === 'enrol-tab') return joins.enrolTab(request.node, request.key, signal);
    if (request.type === 'redeem-code') {
      this.codes.redeem(request.code);
      return this.#running?.machine.hostSecret;
    }
    if (!isHost) throw new Error('Only the host can do that, on the page that whitewater host opens.');
    if (request.type === 'remove-absent') {
      const tabs = listLearnerTabs(machine.roster).filter((id) => request.nodes.includes(id));
      for (const tab of tabs) await seating.removeTab(tab);
      return removeAbsent(
        machine,
        request.nodes.filter((id) => !tabs.includes(id)),
      );
    }
    return request.type === 'close-joins' ? joins.setClosed(request.isClosed) : this.#startOver();
  }

  /** Answers first, because the new cluster ends the caller's session. */
  #startOver(): Pick<SavedMachine, 'secret' | 'hostSecret'> {
    const { data, onNote } = this.#options;
    const [server, before] = [this.#server, this.#running];
    if (server === undefined || before === undefined || this.#change !== undefined) {
      throw new Error('The host is starting over already.');
    }
    const saved = createCluster(this.#name, before.machine.saved.nodes.length, before.machine.roster.elections);
    const replace = async (): Promise<void> => {
      const folder = await lock(join(data, nameCluster(saved.secret)));
      server.serve(undefined);
      await this.#stopCluster();
      onNote(describeStartOver(before.folder));
      await this.#run(server, folder, saved);
    };
    this.#change = replace()
      .catch((error: unknown) => onNote(`The new cluster could not be started: ${errorMessage(error)}`))
      .finally(() => (this.#change = undefined));
    return { secret: saved.secret, hostSecret: saved.hostSecret };
  }
}

/** The other machines run without the host too, so a restart of the host cannot change their settings. */
function describeConflict({ elections }: Roster, wanted: ElectionSettings = {}): string | undefined {
  const { electionTimeoutMs: present, checkQuorum } = hostedSettingsWith(elections);
  const { min, max } = wanted.electionTimeoutMs ?? present;
  if (min !== present.min || max !== present.max) {
    return `has an election timeout of ${present.min}-${present.max} ms, so omit --election-timeout`;
  }
  return checkQuorum && wanted.checkQuorum === false ? 'uses CheckQuorum, so omit --no-check-quorum' : undefined;
}

function describeStartOver({ path }: MachineFolder): string {
  return `The host starts over. The data of the old cluster stays in ${path}.`;
}

async function lock(path: string): Promise<MachineFolder> {
  const folder = await MachineFolder.lock(path);
  if (typeof folder === 'string') throw new MachineStartError('invalid', folder);
  return folder;
}

function createCluster(name: string, count: number, elections: ElectionSettings | undefined): SavedMachine {
  const key = createMachineKey();
  const guests = [{ id: HOST_ID, name, publicKey: key.publicKey, state: 'member' } as const];
  const roster: Roster = {
    list: signPart({ guests, isClosed: false, version: 1 }, key),
    places: [],
    slowMotion: { isOn: false, version: 0 },
    elections,
  };
  return {
    version: 1,
    id: HOST_ID,
    nodes: [...nodeIds(count)],
    secret: createSecret(),
    peerSecret: createSecret(),
    hostSecret: createSecret(),
    key,
    roster,
  };
}
