import { type ChildProcess, fork } from 'node:child_process';
import type { ClientRead, ClientReply, ClientRequest } from '../../../../src/core/kv/client-message.ts';
import type { MembershipChange, MembershipRefusal } from '../../../../src/core/raft/membership-change.ts';
import { bundleProcess } from './process-bundle.ts';
import type { Call, FromParent, NodeProcessOptions, ProcessStatus, ToParent } from './process-messages.ts';
import type { CommandResult } from '../../../../src/adapter/server/node/command-results.ts';

/** How a process ended. */
export interface ProcessEnd {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Its standard error output. */
  readonly errorOutput: string;
}

export interface NodeProcessPorts {
  readonly onReply: (reply: ClientReply) => void;
  /** A command prefix before the path of Node.js. */
  readonly prefix?: readonly string[] | undefined;
  /** Additional environment variables. */
  readonly env?: NodeJS.ProcessEnv | undefined;
}

/** A node in its own process. */
export class NodeProcess {
  readonly options: NodeProcessOptions;
  readonly #child: ChildProcess;
  readonly #results = new Map<number, (value: unknown) => void>();
  #calls = 0;
  #errorOutput = '';
  /** Resolves when the node listens. Rejects if the process ends before. */
  readonly ready: Promise<void>;
  readonly ended: Promise<ProcessEnd>;
  #isUp = true;

  private constructor(options: NodeProcessOptions, child: ChildProcess, ports: NodeProcessPorts) {
    this.options = options;
    this.#child = child;
    child.stderr?.on('data', (text: Buffer) => {
      this.#errorOutput += text.toString('utf8');
    });
    const outputEnded = new Promise((resolve) => child.stderr?.on('close', resolve));
    this.ended = new Promise((resolve) => {
      child.on('exit', (code, signal) => {
        this.#isUp = false;
        void outputEnded.then(() => resolve({ code, signal, errorOutput: this.#errorOutput }));
      });
    });
    this.ready = new Promise((resolve, reject) => {
      child.on('message', (message: ToParent) => {
        if (message.type === 'ready') resolve();
        else if (message.type === 'answer') ports.onReply(message.reply);
        else this.#results.get(message.callId)?.(message.value);
      });
      void this.ended.then(({ errorOutput }) => reject(new Error(`${options.id} ended: ${errorOutput}`)));
    });
    this.ready.catch(() => undefined);
    child.on('error', () => undefined);
    child.send(options);
  }

  static async start(options: NodeProcessOptions, ports: NodeProcessPorts): Promise<NodeProcess> {
    const bundle = await bundleProcess();
    const [command = process.execPath, ...before] = ports.prefix ?? [];
    const child = fork(bundle, {
      execPath: command,
      execArgv: ports.prefix === undefined ? [] : [...before, process.execPath],
      stdio: ['ignore', 'inherit', 'pipe', 'ipc'],
      serialization: 'advanced',
      // Node.js would parse those certificates at each start.
      env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined, ...ports.env },
    });
    return new NodeProcess(options, child, ports);
  }

  get id(): string {
    return this.options.id;
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get isUp(): boolean {
    return this.#isUp;
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Sends SIGKILL. */
  async kill(): Promise<void> {
    this.signal('SIGKILL');
    await this.ended;
  }

  /** Closes the node in order, with a leadership transfer. */
  async stop(): Promise<void> {
    await this.call({ type: 'close' });
    this.#child.disconnect();
    await this.ended;
  }

  ask(message: ClientRequest | ClientRead): void {
    this.#send({ type: 'ask', message });
  }

  async status(): Promise<ProcessStatus | undefined> {
    return (await this.call({ type: 'status' })) as ProcessStatus | undefined;
  }

  async changeMembership(change: MembershipChange): Promise<CommandResult<MembershipRefusal> | undefined> {
    return (await this.call({ type: 'change-membership', change })) as CommandResult<MembershipRefusal> | undefined;
  }

  /** Resolves to undefined if the process ends first. */
  async call(call: Call): Promise<unknown> {
    this.#calls += 1;
    const callId = this.#calls;
    const result = new Promise((resolve) => this.#results.set(callId, resolve));
    this.#send({ type: 'call', callId, call });
    const value = await Promise.race([result, this.ended.then(() => undefined)]);
    this.#results.delete(callId);
    return value;
  }

  #send(message: FromParent): void {
    if (this.#child.connected) this.#child.send(message, () => undefined);
  }
}
