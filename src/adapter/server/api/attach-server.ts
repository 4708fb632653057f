import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import { MAX_PAGE_FRAME_BYTES, type NodeFrame } from '../../protocol/attach-protocol.ts';
import { AttachedPage, type AttachOptions } from './attached-page.ts';
import { MAX_PAGES } from '../config/limits.ts';
import type { Problem } from '../net/problem.ts';
import { limitStrangerBytes, StrangerSockets } from '../net/stranger-sockets.ts';
import { POLICY_VIOLATION, refuseMalformedUpgrades, webSocketSettings } from '../net/web-sockets.ts';

interface PageAccess {
  /** Why the page may not attach. A page cannot read the response to a refused upgrade request, so it gets a frame. */
  readonly refusal?: Problem | undefined;
  /** Takes a place among the node's connections. Returns a problem if there is none. */
  readonly takePlace?: () => Problem | undefined;
}

/**
 * Lets playgrounds watch and control a node over WebSockets on `/attach`. A page proves the token in its first frames. With
 * `BY_CERTIFICATE`, the caller has checked the origin and the certificate.
 */
export class AttachServer {
  readonly #options: AttachOptions;
  readonly #server = new WebSocketServer({
    ...webSocketSettings,
    maxPayload: MAX_PAGE_FRAME_BYTES,
    clientTracking: false,
  });
  readonly #pages = new Set<AttachedPage>();
  /** Pages that have not proved the token yet. */
  readonly #newPages = new Set<AttachedPage>();
  readonly #strangers = new StrangerSockets();

  constructor(options: AttachOptions) {
    this.#options = options;
    refuseMalformedUpgrades(this.#server);
  }

  get size(): number {
    return this.#pages.size;
  }

  handleUpgrade(
    request: IncomingMessage,
    socket: Duplex,
    head: Buffer,
    { refusal, takePlace = () => undefined }: PageAccess = {},
  ): void {
    this.#server.handleUpgrade(request, socket, head, (opened) => {
      const liftByteLimit = limitStrangerBytes(opened, socket);
      if (refusal !== undefined) {
        // Without a listener, an error on the closing socket would end the process.
        opened.on('error', () => opened.terminate());
        opened.send(JSON.stringify({ type: 'rejected', reason: refusal.message } satisfies NodeFrame));
        opened.close(POLICY_VIOLATION);
        return;
      }
      const admit = (): boolean => {
        const alike = [...this.#pages].filter(({ isMemberOnly }) => isMemberOnly === page.isMemberOnly);
        if (alike.length >= MAX_PAGES || takePlace() !== undefined) return false;
        this.#newPages.delete(page);
        this.#pages.add(page);
        this.#strangers.delete(opened);
        liftByteLimit();
        return true;
      };
      const page: AttachedPage = new AttachedPage(opened, this.#options, this.#pages, admit);
      this.#strangers.add(opened, request.socket.remoteAddress);
      this.#newPages.add(page);
      opened.on('close', () => {
        this.#newPages.delete(page);
        this.#pages.delete(page);
      });
    });
  }

  close(): void {
    const pages = [...this.#newPages, ...this.#pages];
    // Cleared first, so that no page gets a crash event for the others. They are still attached to other nodes.
    this.#pages.clear();
    for (const page of pages) page.close();
    this.#server.close();
  }
}
