import { base64 } from '@scure/base';
import type { Outcome } from '../core/exam.ts';
import { ProgramError, type RemoteProgram } from '../core/program/protocol.ts';
import {
  parseWatchJson,
  TOO_MANY_PAGES_CODE,
  WATCH_PATH,
  type WatchMessage,
  watchMessageSchema,
  type WatchRequest,
  type WatchUpdate,
  withUpdate,
  WRONG_TOKEN_CODE,
} from '../core/watch-protocol.ts';
import { loadChunk } from '../../play/control/load-chunk.ts';
import { servedAddress } from '../../play/control/remote/served-page.ts';
import type { ExamUpdate, WatchExaminer } from './examiner.ts';
import { webStorage } from '../../play/control/browser/stored-names.ts';

const ENDED = 'whitewater test --watch has ended. Start it again, and open the address that it prints.';
const closeReasons: Readonly<Record<number, string>> = {
  [WRONG_TOKEN_CODE]: 'Open the address that whitewater test --watch has printed. It contains a token.',
  [TOO_MANY_PAGES_CODE]: 'Too many pages show this exam. Reload this one to continue here.',
};
const UNREADABLE = 'This page cannot read a message of whitewater test --watch. Start it again, and reload the page.';

type Reply = Extract<WatchMessage, { readonly call: number }>;

/** Connects to the `whitewater test --watch` that serves this page. Rejects with a sentence. */
export function connectWatchExaminer(
  address: string = servedAddress(),
  token: string = webStorage.token(address).read() ?? '',
): Promise<WatchExaminer> {
  return new Promise((resolve, reject) => {
    const socket = new WebSocket(address + WATCH_PATH);
    let examiner: SocketExaminer | undefined;
    const end = (message: string): void => {
      examiner?.end(message);
      reject(new Error(message));
      socket.close();
    };
    const send = (request: WatchRequest): void => socket.send(JSON.stringify(request));
    socket.addEventListener('open', () => send({ type: 'hello', token }));
    socket.addEventListener('error', () => end(ENDED));
    socket.addEventListener('close', ({ code }) => end(closeReasons[code] ?? ENDED));
    socket.addEventListener('message', ({ data }) => {
      const message = parseWatchJson(watchMessageSchema, data);
      if (message === undefined) end(UNREADABLE);
      else if (message.type === 'welcome') resolve((examiner = new SocketExaminer(message, send)));
      else if (message.type === 'update') examiner?.publish(message.update);
      else examiner?.settle(message);
    });
  });
}

class SocketExaminer implements WatchExaminer {
  readonly name: string;
  readonly kind: string;
  readonly #hasBinary: boolean;
  readonly #write: (request: WatchRequest) => void;
  readonly #listeners = new Set<(update: ExamUpdate) => void>();
  readonly #calls = new Map<number, (reply: Reply | undefined) => void>();
  #updates: readonly WatchUpdate[] = [];
  #serial = 0;
  /** The reason why the socket is closed. */
  #end: string | undefined;

  constructor(
    { name, kind, hasBinary }: Extract<WatchMessage, { readonly type: 'welcome' }>,
    write: (request: WatchRequest) => void,
  ) {
    this.name = name;
    this.kind = kind;
    this.#hasBinary = hasBinary;
    this.#write = write;
  }

  subscribe(listener: (update: ExamUpdate) => void): () => void {
    for (const update of this.#updates) listener(update);
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  runAgain(): void {
    this.#send({ type: 'run-again' });
  }

  async explain(id: string): Promise<Outcome> {
    const reply = await this.#call((call) => ({ type: 'explain', call, id }));
    if (reply?.type === 'explained') return reply.outcome;
    throw new Error(reply?.type === 'rejected' ? reply.message : (this.#end ?? UNREADABLE));
  }

  /** The nodes of a Go lab run in the page. Those of any other program run in the command. */
  async keepProgram(): Promise<() => RemoteProgram> {
    if (!this.#hasBinary) return () => this.#openProgram();
    const reply = await this.#call((call) => ({ type: 'build', call }));
    if (reply?.type !== 'built') {
      throw new Error(reply?.type === 'rejected' ? reply.message : (this.#end ?? UNREADABLE));
    }
    const wasm = new Uint8Array(base64.decode(reply.wasm));
    const { SandboxProgram } = await loadChunk(import('./sandbox-program.ts'));
    return () => new SandboxProgram({ type: 'load-go', binary: { wasm, support: reply.support, files: reply.files } });
  }

  #openProgram(): RemoteProgram {
    this.#serial += 1;
    const program = this.#serial;
    let isDisposed = false;
    return {
      step: async (node, line) => {
        if (isDisposed) throw new ProgramError('program-fails', 'is stopped');
        const reply = await this.#call((call) => ({ type: 'step', call, program, node, line }));
        if (reply?.type === 'stepped') return { answer: reply.answer, prints: reply.prints };
        if (reply?.type === 'rejected') {
          throw new ProgramError(reply.kind ?? 'program-fails', reply.message, reply.prints);
        }
        throw new ProgramError('program-fails', 'is stopped, because whitewater test --watch has ended');
      },
      stop: (node) => this.#send({ type: 'stop', program, node }),
      dispose: () => {
        isDisposed = true;
        this.#send({ type: 'dispose', program });
      },
    };
  }

  publish(update: WatchUpdate): void {
    this.#updates = withUpdate(this.#updates, update);
    for (const listener of this.#listeners) listener(update);
  }

  settle(reply: Reply): void {
    this.#calls.get(reply.call)?.(reply);
    this.#calls.delete(reply.call);
  }

  end(message: string): void {
    if (this.#end !== undefined) return;
    this.#end = message;
    for (const settle of this.#calls.values()) settle(undefined);
    this.#calls.clear();
    this.publish({ type: 'broken', message });
  }

  #send(request: WatchRequest): void {
    if (this.#end === undefined) this.#write(request);
  }

  /** Resolves to undefined if the socket closes first. */
  #call(requestOf: (call: number) => WatchRequest): Promise<Reply | undefined> {
    if (this.#end !== undefined) return Promise.resolve(undefined);
    this.#serial += 1;
    const call = this.#serial;
    return new Promise((resolve) => {
      this.#calls.set(call, resolve);
      this.#send(requestOf(call));
    });
  }
}
