import type { PageSocket } from '../../adapter/protocol/page-socket.ts';

const CONNECTING = 0;

/** Opens the WebSocket of a page or of a tab's node to a real node. */
export function openNodeSocket(url: string): PageSocket {
  return navigator.userAgent.includes('Firefox/') ? new ProbedSocket(url) : new WebSocket(url);
}

/**
 * A WebSocket that begins its handshake only when an HTTP request to the same address has ended, with any result.
 *
 * Firefox does one handshake at a time for each IP address, whatever the port. The system accepts connections for a paused process, so
 * its handshake hangs, and holds up those of all other nodes on its machine. A request that hangs holds up nothing, and ends as soon as
 * the process resumes. Until then this socket is connecting, just like a plain one in other browsers.
 */
class ProbedSocket implements PageSocket {
  readonly #probe = new AbortController();
  readonly #events = new EventTarget();
  #socket: WebSocket | undefined;

  constructor(url: string) {
    const health = new URL('/health', url.replace(/^ws/, 'http'));
    // A redirect could lead to an address that the page must not dial.
    const options = { method: 'HEAD', redirect: 'error', cache: 'no-store', credentials: 'omit' } as const;
    void Promise.allSettled([fetch(health, { ...options, signal: this.#probe.signal })]).then(() => this.#open(url));
  }

  get readyState(): number {
    return this.#socket?.readyState ?? CONNECTING;
  }

  send(text: string): void {
    this.#socket?.send(text);
  }

  /** Before the handshake it sends no event, because an owner ignores a socket that it has closed. */
  close(): void {
    this.#probe.abort();
    this.#socket?.close();
  }

  addEventListener(type: string, listener: (event: MessageEvent) => void): void {
    this.#events.addEventListener(type, (event) => event instanceof MessageEvent && listener(event));
  }

  #open(url: string): void {
    if (this.#probe.signal.aborted) return;
    const passOn = (type: string, data?: unknown): boolean =>
      this.#events.dispatchEvent(new MessageEvent(type, { data }));
    try {
      this.#socket = new WebSocket(url);
    } catch {
      // Browsers throw for some addresses.
      passOn('close');
      return;
    }
    for (const type of ['open', 'close', 'error']) this.#socket.addEventListener(type, () => passOn(type));
    this.#socket.addEventListener('message', ({ data }) => passOn('message', data));
  }
}
