import { join } from 'node:path';
import { HOST_ID, type Roster } from '../../attach/hosted/roster.ts';
import { errorMessage } from '../../base/errors.ts';
import { parseHostPort } from '../../server/config/addresses.ts';
import { makeFolder, replaceFile } from '../../server/system/durable-writes.ts';
import { readIfPresent } from '../../server/system/files.ts';
import { nodeIds } from '../../timeline/run/world.ts';
import { DEFAULT_PORT } from '../supervisor/cluster-folder.ts';
import { Admission } from './admission.ts';
import { HostCodes } from './host-codes.ts';
import {
  createSecret,
  MachineFolder,
  MachineStartError,
  nameCluster,
  readMachine,
  type SavedMachine,
} from './machine-folder.ts';
import { MachineServer } from './machine-server.ts';
import type { Caller } from './machine-session.ts';
import { type CommandOptions, type HostRequest, Machine, type MachineOptions } from './machine.ts';
import { createMachineKey, signPart } from './signatures.ts';

/** The file that names the folder of the cluster that runs. The folders of earlier ones stay beside it. */
const CURRENT_FILE = 'current';

export interface HostOptions extends CommandOptions, Pick<MachineOptions, 'name' | 'program' | 'onNote' | 'onRoster'> {
  readonly data: string;
  readonly host: string;
  /** Undefined: as before, or the default. */
  readonly port: number | undefined;
  readonly nodes: number | undefined;
  readonly release: string;
  /** Called when the nodes of a cluster listen, also after a start-over. */
  readonly onStarted: (machine: Machine, folder: string) => Promise<void>;
}

interface RunningCluster {
  readonly folder: MachineFolder;
  readonly machine: Machine;
  readonly admission: Admission;
}

/** The machine of `whitewater host`. */
export class Host {
  readonly codes = new HostCodes();
  readonly #options: HostOptions;
  #server: MachineServer | undefined;
  #running: RunningCluster | undefined;
  /** The start or the start-over in progress. It never rejects. */
  #change: Promise<unknown> | undefined;

  constructor(options: HostOptions) {
    this.#options = options;
  }

  /** Continues the cluster in the data folder, or creates one. Rejects with a {@link MachineStartError}. */
  start(): Promise<void> {
    const started = this.#start();
    this.#change = started.catch(() => undefined).finally(() => (this.#change = undefined));
    return started;
  }

  async #start(): Promise<void> {
    const { data, nodes } = this.#options;
    await makeFolder(data);
    const current = (await readIfPresent(join(data, CURRENT_FILE)))?.trim();
    const created = createCluster(this.#options.name, nodes ?? 1);
    const folder = await lock(join(data, current ?? nameCluster(created.secret)));
    const { server, saved } = await this.#prepare(folder, current === undefined ? created : undefined).catch(
      async (error: unknown) => {
        await folder.close();
        throw error;
      },
    );
    this.#server = server;
    await this.#run(server, folder, saved);
  }

  /** Reads the cluster in the folder, unless it is newly `created`, and opens its port. */
  async #prepare(
    folder: MachineFolder,
    created: SavedMachine | undefined,
  ): Promise<{ readonly server: MachineServer; readonly saved: SavedMachine }> {
    const { data, host, port, nodes } = this.#options;
    const saved = created ?? (await readMachine(folder.path));
    if (saved?.hostSecret === undefined) {
      throw new MachineStartError(
        'invalid',
        `${folder.path} has no cluster of a host. Delete ${join(data, CURRENT_FILE)} to start a new one.`,
      );
    }
    if (nodes !== undefined && nodes !== saved.nodes.length) {
      const problem = `The cluster in ${data} has ${saved.nodes.length} of its nodes on this machine`;
      throw new MachineStartError('invalid', `${problem}, so omit --nodes, or choose another --data.`);
    }
    const known = parseHostPort(saved.roster.places.find(({ id }) => id === HOST_ID)?.address ?? '')?.port;
    const server = await MachineServer.listen(
      { host, port: port ?? known ?? DEFAULT_PORT },
      (port ?? known) === undefined,
    );
    return { server, saved };
  }

  async stop(): Promise<void> {
    await this.#change;
    this.#server?.close();
    await this.#stopCluster();
  }

  async #run(server: MachineServer, folder: MachineFolder, saved: SavedMachine): Promise<void> {
    const { data, host, release, onStarted } = this.#options;
    const handleAsHost = (request: HostRequest, caller: Caller): Promise<unknown> =>
      this.#handle(admission, request, caller);
    const machine = new Machine({ ...this.#options, folder, saved, server, handleAsHost });
    const admission = new Admission(machine, host, release);
    this.#running = { folder, machine, admission };
    await folder.write(saved);
    await replaceFile(join(data, CURRENT_FILE), `${nameCluster(saved.secret)}\n`);
    await machine.start();
    await onStarted(machine, folder.path);
  }

  async #stopCluster(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    running?.admission.stop();
    await running?.machine.stop();
    await running?.folder.close();
  }

  async #handle(admission: Admission, request: HostRequest, { isHost, signal }: Caller): Promise<unknown> {
    if (request.type === 'admit-machine') {
      return admission.admitMachine(request.name, request.publicKey, request.release, signal);
    }
    if (request.type === 'admit-tab') return admission.admitTab(request.name, signal);
    if (request.type === 'enrol') return admission.enrol(request.place, request.release, signal);
    if (request.type === 'enrol-tab') return admission.enrolTab(request.node, request.key, signal);
    if (request.type === 'redeem-code') {
      this.codes.redeem(request.code);
      return this.#running?.machine.hostSecret;
    }
    if (!isHost) throw new Error('Only the host can do that, on the page that whitewater host opens.');
    return request.type === 'close-joins' ? admission.setClosed(request.isClosed) : this.#startOver();
  }

  /** Answers first, because the new cluster ends the caller's session. */
  #startOver(): Pick<SavedMachine, 'secret' | 'hostSecret'> {
    const { data, name, onNote } = this.#options;
    const [server, before] = [this.#server, this.#running];
    if (server === undefined || before === undefined || this.#change !== undefined) {
      throw new Error('The host is starting over already.');
    }
    const saved = createCluster(name, before.machine.saved.nodes.length);
    const replace = async (): Promise<void> => {
      const folder = await lock(join(data, nameCluster(saved.secret)));
      server.serve(undefined);
      await this.#stopCluster();
      onNote(`The host starts over. The data of the old cluster stays in ${before.folder.path}.`);
      await this.#run(server, folder, saved);
    };
    this.#change = replace()
      .catch((error: unknown) => onNote(`The new cluster could not be started: ${errorMessage(error)}`))
      .finally(() => (this.#change = undefined));
    return { secret: saved.secret, hostSecret: saved.hostSecret };
  }
}

async function lock(path: string): Promise<MachineFolder> {
  const folder = await MachineFolder.lock(path);
  if (typeof folder === 'string') throw new MachineStartError('invalid', folder);
  return folder;
}

function createCluster(name: string, count: number): SavedMachine {
  const key = createMachineKey();
  const guests = [{ id: HOST_ID, name, publicKey: key.publicKey, state: 'member' } as const];
  const roster: Roster = {
    list: signPart({ guests, isClosed: false, version: 1 }, key),
    places: [],
    slowMotion: { isOn: false, version: 0 },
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
