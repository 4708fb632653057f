import { type ChildProcess, spawn } from 'node:child_process';
import { safeParse } from 'valibot';
import type { NodeId } from '../../core/raft/types.ts';
import {
  type ChildMessage,
  childMessageSchema,
  type Hosting,
  type ParentMessage,
  type SupervisedNode,
  type Supervision,
  type SupervisionVerb,
  unsupportedVerbs,
} from '../server/node/supervised-process.ts';
import { monotonicNowUs } from '../server/system/thread-timers.ts';
import { errorMessage } from '../../core/base/errors.ts';
import type { CommandTag } from '../../core/timeline/events/command-tag.ts';
import { ProcessCommands } from './process-commands.ts';

/** Otherwise glibc keeps freed memory for each thread of a node, and keeps the large buffers of earlier snapshots. */
const MALLOC_SETTINGS = { MALLOC_ARENA_MAX: '1', MALLOC_MMAP_THRESHOLD_: '131072' };

/**
 * Nodes on one machine share its memory and its processors. So the young generation has a quarter of its default size, because the
 * objects of most requests are short-lived anyway. Each node collects its garbage in one thread, which takes less processor time than several.
 */
export const NODE_RUNTIME_OPTIONS: readonly string[] = ['--max-semi-space-size=8', '--single-threaded-gc'];

/** These would override the cluster.yml that the supervisor has written for its nodes. */
const UNSET_VARIABLES = {
  WHITEWATER_CLUSTER: undefined,
  WHITEWATER_DATA: undefined,
  WHITEWATER_TLS_CERT: undefined,
  WHITEWATER_TLS_KEY: undefined,
  WHITEWATER_TLS_CA: undefined,
};

/** How long a foreign program may take to listen, milliseconds. Our own nodes have no limit, because they load their whole store first. */
const START_TIMEOUT_MS = 30_000;
/** How long a process may take to stop, milliseconds. */
const STOP_TIMEOUT_MS = 8_000;
/** The last characters of a process's output that are kept until it listens. */
const MAX_EARLY_OUTPUT = 10_000;

export interface SupervisorOptions {
  /** The arguments that run a node. `joins`: the node belongs to no cluster yet. */
  readonly argsOf: (node: NodeId, joins: boolean) => readonly string[];
  /** Variables for nodes that run in Node.js, unless this process has them already. */
  readonly env?: NodeJS.ProcessEnv;
  /** Further variables that the nodes must not get. */
  readonly unset?: readonly string[];
  /** Carries out the requests that come through nodes. Default: {@link Supervisor.control}. */
  readonly control?: (verb: SupervisionVerb, node: NodeId) => Promise<void>;
  /** The news for the nodes of a hosted cluster. Call {@link Supervisor.sendStates} when they change. */
  readonly hosting?: () => Hosting;
  /** Left out: the nodes run in Node.js, and talk with the supervisor. */
  readonly program?: ForeignProgram;
  /** Adds a new node to the cluster's files. Rejects if that is impossible. */
  readonly prepare?: (node: NodeId) => Promise<void>;
  /** A process listens at that URL. The start of the node waits for the result. */
  readonly onListening?: (url: string, pid: number) => Promise<void>;
  /** Receives the members in the committed configuration at that index. */
  readonly onMembers?: (index: number, members: readonly NodeId[]) => void;
  /** Receives a process's output once it listens. Earlier output becomes the error of a failed start. */
  readonly onOutput?: (node: NodeId, text: string) => void;
  /** A process that listened has ended unexpectedly. */
  readonly onEnded?: (node: NodeId, how: string) => void;
}

/** A program that knows nothing of its supervisor. */
export interface ForeignProgram {
  readonly path: string;
  readonly env: NodeJS.ProcessEnv;
  /** Returns the URL of the node once the output shows that it runs. */
  readonly urlIn: (node: NodeId, output: string) => string | undefined;
}

interface RunningProcess {
  readonly child: ChildProcess;
  /** Resolves to the URL. */
  readonly listening: Promise<string>;
  readonly ended: Promise<void>;
  isPaused: boolean;
  wasPaused: boolean;
  isEndExpected: boolean;
  killedUs?: number;
}

/**
 * Runs the nodes of a cluster on this machine, one process each. The processes have their own process groups, so that Ctrl-C reaches
 * only the supervisor. They stop by themselves when the supervisor is gone.
 */
export class Supervisor implements Pick<Supervision, 'states' | 'subscribe' | 'findCommand'> {
  readonly #options: SupervisorOptions;
  readonly #nodes = new Map<NodeId, RunningProcess | undefined>();
  readonly #sinceUs = new Map<NodeId, number>();
  readonly #listeners = new Set<() => void>();
  readonly #commands = new ProcessCommands();
  #isStopping = false;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** Starts a node and resolves to its URL. Rejects with the reason that the process gives. */
  async launch(node: NodeId, joins = false): Promise<string> {
    if (this.#isStopping) throw new Error('The cluster is stopping.');
    if (this.#nodes.get(node) !== undefined) throw new Error(`${node} runs already.`);
    const running = this.#spawn(node, joins);
    this.#nodes.set(node, running);
    this.#sinceUs.delete(node);
    this.#commands.noteChange(node, 'revive');
    this.#notify();
    const url = await running.listening;
    if (!this.#sinceUs.has(node)) this.#sinceUs.set(node, monotonicNowUs());
    await this.#options.onListening?.(url, running.child.pid ?? 0);
    this.#notify();
    return url;
  }

  /** Carries out a request that came through a node. The last running node stays, because the others are started through it. */
  async control(verb: SupervisionVerb, node: NodeId): Promise<void> {
    if (verb === 'kill' || verb === 'pause') this.#requireAnotherRunning(node);
    await this[verb](node);
  }

  async kill(node: NodeId): Promise<void> {
    const running = this.#requireRunning(node);
    running.isEndExpected = true;
    running.child.kill('SIGKILL');
    running.killedUs ??= monotonicNowUs();
    await running.ended;
  }

  async revive(node: NodeId): Promise<void> {
    this.#requireKnown(node);
    await this.launch(node);
  }

  async restart(node: NodeId): Promise<void> {
    if (this.#requireKnown(node) !== undefined) await this.kill(node);
    await this.launch(node);
  }

  async pause(node: NodeId): Promise<void> {
    this.#setPaused(node, true);
  }

  async resume(node: NodeId): Promise<void> {
    this.#setPaused(node, false);
  }

  async start(node: NodeId): Promise<void> {
    if (this.#nodes.has(node)) throw new Error(`The cluster has a node ${node} already.`);
    await this.#options.prepare?.(node);
    await this.launch(node, true);
  }

  /** Forgets a node that is down, so that a new one can get its name. */
  forget(node: NodeId): void {
    if (this.#nodes.get(node) === undefined) this.#nodes.delete(node);
  }

  states(): readonly SupervisedNode[] {
    return Array.from(this.#nodes, ([node, running]) => ({
      node,
      status: running === undefined ? 'down' : running.isPaused ? 'paused' : 'up',
      sinceUs: this.#sinceUs.get(node),
      pid: running?.child.pid,
    }));
  }

  /** Names the command of a page for which the next verb on that node is called. */
  expectCommand(node: NodeId, command: CommandTag): void {
    if (this.#nodes.has(node)) this.#commands.expect(node, command);
  }

  findCommand(node: NodeId): CommandTag | undefined {
    return this.#commands.find(node);
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  sendStates(): void {
    const states = this.states().map((state) => ({ ...state, command: this.findCommand(state.node) }));
    const hosting = this.#options.hosting?.();
    for (const running of this.#nodes.values()) {
      // Messages to a paused process would pile up. It gets the states when it resumes.
      if (running === undefined || running.isPaused) continue;
      send(running.child, { type: 'states', states, hosting });
    }
  }

  /** Stops all processes. Kills those that take too long. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(
      Array.from(this.#nodes.values(), async (running) => {
        if (running === undefined) return;
        const { child, ended } = running;
        running.isEndExpected = true;
        if (running.isPaused) child.kill('SIGCONT');
        if (this.#options.program === undefined) send(child, { type: 'stop' });
        else child.kill();
        const timer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
        await ended;
        clearTimeout(timer);
      }),
    );
  }

  #spawn(node: NodeId, joins: boolean): RunningProcess {
    const { argsOf, env, unset = [], program, onOutput, onMembers, onEnded } = this.#options;
    const child = spawn(program?.path ?? process.execPath, argsOf(node, joins), {
      stdio: ['ignore', 'pipe', 'pipe', ...(program === undefined ? (['ipc'] as const) : [])],
      detached: true,
      // The logs of all processes together would hide what matters.
      env: program?.env ?? {
        WHITEWATER_LOG_LEVEL: 'error',
        ...MALLOC_SETTINGS,
        ...env,
        ...process.env,
        ...UNSET_VARIABLES,
        ...Object.fromEntries(unset.map((name) => [name, undefined])),
      },
    });
    if (program !== undefined) signalAfterExit(child, 'KILL');
    let earlyOutput = '';
    let isListening = false;
    let onUrl = (_url: string): void => undefined;
    const onText = (text: string): void => {
      if (isListening) return onOutput?.(node, text);
      earlyOutput = (earlyOutput + text).slice(-MAX_EARLY_OUTPUT);
      const url = program?.urlIn(node, earlyOutput);
      if (url !== undefined) onUrl(url);
    };
    child.stdout?.setEncoding('utf8').on('data', onText);
    child.stderr?.setEncoding('utf8').on('data', onText);
    const ended = new Promise<void>((resolve) => {
      child.on('close', (code, signal) => {
        this.#nodes.set(node, undefined);
        this.#sinceUs.set(node, running.killedUs ?? monotonicNowUs());
        this.#commands.noteChange(node, running.isEndExpected ? 'kill' : 'crash');
        if (isListening && !running.isEndExpected) onEnded?.(node, signal ?? `code ${code ?? 0}`);
        this.#notify();
        resolve();
      });
    });
    const listening = new Promise<string>((resolve, reject) => {
      const giveUp = (): void => {
        reject(new Error(`${node} did not listen within ${START_TIMEOUT_MS} ms.`));
        child.kill('SIGKILL');
      };
      const timer = program && setTimeout(giveUp, START_TIMEOUT_MS);
      onUrl = (url) => {
        clearTimeout(timer);
        isListening = true;
        if (earlyOutput !== '') onOutput?.(node, earlyOutput);
        resolve(url);
      };
      child.on('error', (error) => reject(new Error(`${node} could not be started: ${error.message}.`)));
      child.on('message', (data: unknown) => {
        const { success, output: message } = safeParse(childMessageSchema, data);
        if (!success) return;
        if (message.type === 'listening') onUrl(message.url);
        else if (message.type === 'members') onMembers?.(message.index, message.members);
        else void this.#handleRequest(child, message);
      });
      child.on('close', () => {
        clearTimeout(timer);
        // The last line has the reason. Log lines may precede it.
        const reason = earlyOutput.trim().split('\n').at(-1) ?? '';
        reject(new Error(reason === '' ? `${node} ended before it listened.` : reason));
      });
    });
    // Without a caller that waits, this is no unhandled rejection.
    listening.catch(() => undefined);
    const running: RunningProcess = {
      child,
      listening,
      ended,
      isPaused: false,
      wasPaused: false,
      isEndExpected: false,
    };
    return running;
  }

  async #handleRequest(
    child: ChildProcess,
    { id, verb, node, command }: Extract<ChildMessage, { readonly type: 'command' }>,
  ): Promise<void> {
    if (command !== undefined) this.expectCommand(node, command);
    try {
      await (this.#options.control?.(verb, node) ?? this.control(verb, node));
      send(child, { type: 'done', id });
    } catch (error) {
      send(child, { type: 'refused', id, message: errorMessage(error) });
    }
  }

  /** Requests come through a node. Without any, no node could be started again. */
  #requireAnotherRunning(node: NodeId): void {
    const hasAnother = [...this.#nodes].some(
      ([id, running]) => id !== node && running !== undefined && !running.isPaused && !running.isEndExpected,
    );
    if (hasAnother) return;
    const hint = 'Restart it, or revive another node first, because the other nodes are started through it.';
    throw new Error(`${node} is the last running node. ${hint}`);
  }

  #setPaused(node: NodeId, isPaused: boolean): void {
    const refusal = unsupportedVerbs()[isPaused ? 'pause' : 'resume'];
    if (refusal !== undefined) throw new Error(refusal);
    const running = this.#requireRunning(node);
    // A paused node would not notice that its supervisor has gone.
    if (isPaused && !running.wasPaused) signalAfterExit(running.child, 'CONT');
    running.wasPaused ||= isPaused;
    const beforeUs = monotonicNowUs();
    running.child.kill(isPaused ? 'SIGSTOP' : 'SIGCONT');
    // No event of the node may fall into its pause.
    this.#sinceUs.set(node, isPaused ? monotonicNowUs() : beforeUs);
    running.isPaused = isPaused;
    this.#commands.noteChange(node, isPaused ? 'pause' : 'resume');
    this.#notify();
  }

  #requireKnown(node: NodeId): RunningProcess | undefined {
    if (!this.#nodes.has(node)) throw new Error(`There is no node ${node}.`);
    return this.#nodes.get(node);
  }

  #requireRunning(node: NodeId): RunningProcess {
    const running = this.#requireKnown(node);
    if (running === undefined) throw new Error(`${node} does not run.`);
    return running;
  }

  #notify(): void {
    this.sendStates();
    for (const listener of this.#listeners) listener();
  }
}

/** Sends a child a signal when this process has gone, even if it was killed. A shell waits for that at a pipe. */
function signalAfterExit(child: ChildProcess, signal: 'KILL' | 'CONT'): void {
  if (child.pid === undefined || process.platform === 'win32') return;
  const waiting = `read line; kill -s ${signal} "$0"`;
  const shell = spawn('/bin/sh', ['-c', waiting, String(child.pid)], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  shell.on('error', () => undefined);
  child.on('close', () => shell.kill('SIGKILL'));
}

function send(child: ChildProcess, message: ParentMessage): void {
  // Errors are ignored, because the process may be ending.
  if (child.connected) child.send(message, () => undefined);
}
