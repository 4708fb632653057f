import { expose } from 'comlink';
import type { StorageWrite } from '../../src/core/driver/ports.ts';
import type { NodeId } from '../../src/core/raft/types.ts';
import { MemoryDisk } from '../../src/core/storage/memory-storage.ts';
import { NodeWorkerService } from '../../src/play/node-worker/node-worker-service.ts';
import type { NodeWorkerControl } from '../../src/play/node-worker/protocol.ts';

/** Hooks that make a worker fail. */
export interface WorkerFaults {
  /** Called before each write. If it rejects, the write fails. If it never settles, the write hangs. */
  readonly beforeWrite?: (worker: ThreadWorker, write: StorageWrite) => Promise<void> | undefined;
  /** Called after each write, before it is confirmed. */
  readonly afterWrite?: (worker: ThreadWorker, write: StorageWrite) => Promise<void> | undefined;
  /** Called before a database is read. The read waits for it. */
  readonly beforeLoad?: (worker: ThreadWorker) => Promise<void> | undefined;
  readonly beforeConnect?: (worker: ThreadWorker, peer: NodeId) => void;
  readonly beforeStart?: (worker: ThreadWorker) => void;
  /** Called before the disk of a simulated node is stored. */
  readonly beforeFill?: (worker: ThreadWorker) => void;
}

/** The databases of a browser, by name. They outlive the workers. */
export type NodeDatabases = Map<string, MemoryDisk>;

/**
 * Behaves like the web worker of a node, but runs in this thread: with the same service and real message channels, and
 * with its database in memory. It can break on demand.
 */
export class ThreadWorker {
  readonly id: NodeId;
  readonly #page: MessagePort;
  readonly #listeners: ((event: { readonly message: string }) => void)[] = [];
  readonly #ports: MessagePort[] = [];
  #dead = false;
  /** Set to lose all further messages to peers. */
  mute = false;

  constructor(id: NodeId, databases: NodeDatabases, faults: WorkerFaults = {}) {
    this.id = id;
    const { port1, port2 } = new MessageChannel();
    this.#page = port1;
    this.#ports.push(port1, port2);
    const diskOf = (databaseName: string): MemoryDisk => {
      const disk = databases.get(databaseName) ?? new MemoryDisk(databaseName.split('/')[2]);
      databases.set(databaseName, disk);
      return disk;
    };
    const service = new NodeWorkerService({
      onBroken: (error) => this.break(String(error)),
      openDatabase: ({ id: node, databaseName }) => {
        const disk = diskOf(databaseName);
        return Promise.resolve({
          load: async () => {
            await faults.beforeLoad?.(this);
            return disk.load(node);
          },
          damage: (damage) => disk.damage(damage),
          fill: (source) => {
            faults.beforeFill?.(this);
            disk.copyFrom(source);
          },
          write: async (write: StorageWrite) => {
            await faults.beforeWrite?.(this, write);
            if (this.#dead) return never;
            disk.write(write);
            return faults.afterWrite?.(this, write);
          },
        });
      },
      deleteDatabase: async (name) => void databases.delete(name),
      copyDatabase: async ({ from, to }) => diskOf(to).copyFrom(diskOf(from)),
    });
    const control: NodeWorkerControl = {
      open: (options) => service.open(options),
      read: (options) => service.read(options),
      damage: (options) => service.damage(options),
      empty: (options) => service.empty(options),
      copy: (options) => service.copy(options),
      startSimulation: (options) => service.startSimulation(options),
      simulate: (stretch) => service.simulate(stretch),
      countEvents: (run, port) => service.countEvents(run, port),
      storeSimulated: (options) => service.storeSimulated(options),
      start: async (options, port) => {
        faults.beforeStart?.(this);
        return service.start(options, this.#wrapPort(port));
      },
      connect: async (peer, port) => {
        faults.beforeConnect?.(this, peer);
        const wrapped = this.#wrapPort(port);
        const post = wrapped.postMessage.bind(wrapped);
        wrapped.postMessage = (message: unknown) => {
          if (!this.mute) post(message);
        };
        return service.connect(peer, wrapped);
      },
    };
    expose(control, port2);
  }

  /** The engine uses only the part of `Worker` that this class has. */
  static as(worker: ThreadWorker): Worker {
    return worker as unknown as Worker;
  }

  addEventListener(type: string, listener: (event: never) => void): void {
    if (type === 'error') this.#listeners.push(listener as (event: { readonly message: string }) => void);
    else if (type === 'message') this.#page.addEventListener('message', listener as (event: MessageEvent) => void);
    this.#page.start();
  }

  removeEventListener(type: string, listener: (event: never) => void): void {
    if (type === 'message') this.#page.removeEventListener('message', listener as (event: MessageEvent) => void);
  }

  postMessage(message: unknown, transferred: Transferable[] = []): void {
    if (!this.#dead) this.#page.postMessage(message, transferred);
  }

  terminate(): void {
    this.#dead = true;
    for (const port of this.#ports) port.close();
  }

  /** Fires the `error` event of an uncaught error. */
  break(message: string): void {
    for (const listener of this.#listeners) listener({ message });
  }

  /** Wraps a port so that it is silent once the worker is terminated. */
  #wrapPort(port: MessagePort): MessagePort {
    const isDead = (): boolean => this.#dead;
    this.#ports.push(port);
    const wrapped = {
      postMessage: (message: unknown) => {
        if (!isDead()) port.postMessage(message);
      },
      close: () => port.close(),
      set onmessage(listener: (event: MessageEvent) => void) {
        port.onmessage = (event) => {
          if (!isDead()) listener(event);
        };
      },
    };
    return wrapped as unknown as MessagePort;
  }
}

/** The answer of a terminated worker. */
const never = new Promise<never>(() => undefined);
