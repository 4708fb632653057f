import * as v from 'valibot';
import type { SandboxMessage, SandboxRequest } from '../../../workers/sandbox-protocol.ts';
import workerAddress from '../../../workers/sandbox-worker.ts?worker&url';
import { examEventSchema } from '../../exam/event-schema.ts';
import { ClusterError } from '../cluster-control.ts';

const prints = v.array(v.string());
const messageSchema: v.GenericSchema<unknown, SandboxMessage> = v.union([
  v.object({ type: v.literal('alive') }),
  v.object({ type: v.literal('ended') }),
  v.object({ type: v.literal('answer'), answer: v.string(), prints }),
  v.object({
    type: v.literal('error'),
    kind: v.picklist(['program-fails', 'program-hangs', 'program-floods', 'answers-nonsense']),
    message: v.string(),
    prints,
  }),
  examEventSchema,
]);

/** The real time in which a worker that has work must send something. */
export const SILENCE_MS = 5_000;
/** The same for its start, which runs none of the person's code. */
const START_MS = 60_000;
const TICK_MS = 250;

const NO_SANDBOX = 'The sandbox for your code does not start. Reload the page: your code is kept.';

let frame: Promise<Window> | undefined;

/** The frame has no origin, so its workers reach neither the page nor its storage. Its policy allows them no network. */
async function openFrame(): Promise<Window> {
  const element = document.createElement('iframe');
  element.setAttribute('sandbox', 'allow-scripts');
  Object.assign(element, { src: 'sandbox.html', hidden: true, title: 'Sandbox for your code' });
  const loaded = new Promise((resolve) => element.addEventListener('load', resolve, { once: true }));
  document.body.append(element);
  // Without an origin it cannot load our files, so it gets the script as text.
  const response = await fetch(workerAddress).catch(() => undefined);
  await loaded;
  if (response?.ok !== true || element.contentWindow === null) {
    element.remove();
    frame = undefined;
    throw new ClusterError(NO_SANDBOX);
  }
  element.contentWindow.postMessage({ type: 'script', text: `(()=>{'use strict';${await response.text()}\n})()` }, '*');
  return element.contentWindow;
}

/** The worker has sent nothing for {@link SILENCE_MS}, and was stopped. */
export class SilenceError extends Error {}

let lastId = 0;

/** A worker in the sandbox. It does one request at a time. */
export class SandboxWorker {
  readonly #id = (lastId += 1);
  readonly #port: MessagePort;
  readonly #frame: Promise<Window>;
  #isStarted = false;
  /** Ticks are counted, so that time in which the page did not run does not count against the code. */
  #silentTicks = 0;
  #asked: { readonly take: (message: SandboxMessage) => void; readonly end: (error?: Error) => void } | undefined;

  constructor(name: string) {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    port1.onmessage = ({ data }: MessageEvent<unknown>) => {
      this.#isStarted = true;
      this.#silentTicks = 0;
      const parsed = v.safeParse(messageSchema, data);
      if (parsed.success) this.#asked?.take(parsed.output);
      else this.#asked?.end(new ClusterError('The exam has sent nonsense. Does your code change built-in objects?'));
    };
    this.#frame = frame ??= openFrame();
    this.#tellFrame({ type: 'start', name }, [port2]);
  }

  send(request: SandboxRequest): void {
    this.#port.postMessage(request);
  }

  /** Passes the worker's messages to `isLast` until it returns true, or until {@link stop}. A failure stops the worker. */
  ask(request: SandboxRequest, isLast: (message: SandboxMessage) => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const end = (error?: Error): void => {
        clearInterval(watchdog);
        this.#asked = undefined;
        if (error === undefined) return resolve();
        this.stop();
        reject(error);
      };
      this.#silentTicks = 0;
      const watchdog = setInterval(() => {
        this.#silentTicks += 1;
        if (this.#silentTicks * TICK_MS < (this.#isStarted ? SILENCE_MS : START_MS)) return;
        end(this.#isStarted ? new SilenceError() : new ClusterError(NO_SANDBOX));
      }, TICK_MS);
      this.#asked = { take: (message) => (isLast(message) ? end() : undefined), end };
      this.#frame.catch(end);
      this.send(request);
    });
  }

  stop(): void {
    this.#asked?.end();
    this.#port.close();
    this.#tellFrame({ type: 'stop' });
  }

  /** `ask` reports a frame that has failed. */
  #tellFrame(message: object, ports: MessagePort[] = []): void {
    this.#frame.then(
      (opened) => opened.postMessage({ ...message, id: this.#id }, '*', ports),
      () => undefined,
    );
  }
}
