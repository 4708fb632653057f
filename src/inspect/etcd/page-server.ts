import type { Server } from 'node:http';
import { ATTACH_PATH } from '../../adapter/protocol/attach-protocol.ts';
import type { AttachableNode } from '../../adapter/server/api/attachable-cluster-node.ts';
import type { AttachOptions } from '../../adapter/server/api/attached-page.ts';
import { createPageHandler, markServedPage } from '../../adapter/server/api/page.ts';
import { builtPageFolder } from '../../adapter/server/system/installation.ts';
import { AttachServer } from '../../adapter/server/api/attach-server.ts';
import { closeServer, createFileServer, listenLocally } from '../../adapter/server/api/file-server.ts';

/** Serves the playground for one member of etcd, and lets pages attach to it while it runs. Pages need the token. */
export class PageServer {
  readonly node: AttachableNode;
  readonly #options: Omit<AttachOptions, 'node'>;
  readonly #server: Server;
  #attachServer: AttachServer | undefined;

  private constructor(node: AttachableNode, options: Omit<AttachOptions, 'node'>) {
    this.node = node;
    this.#options = options;
    this.#server = createFileServer(createPageHandler(builtPageFolder, markServedPage));
    // The header lets commands such as `whitewater shell` say why the HTTP API is missing.
    this.#server.prependListener('request', (_request, response) => response.setHeader('whitewater-engine', 'etcd'));
    this.#server.on('upgrade', (request, socket, head) => {
      const isAttaching = request.url?.split('?')[0] === ATTACH_PATH;
      if (isAttaching && this.#attachServer !== undefined) this.#attachServer.handleUpgrade(request, socket, head);
      else socket.destroy();
    });
  }

  /** Rejects if the port is not free. */
  static async listen(port: number, node: AttachableNode, options: Omit<AttachOptions, 'node'>): Promise<PageServer> {
    const server = new PageServer(node, options);
    await listenLocally(server.#server, port);
    return server;
  }

  /** Lets pages attach. */
  open(): void {
    this.#attachServer ??= new AttachServer({ ...this.#options, node: this.node });
  }

  /** Ends the connections of all pages, as a node that stops does. */
  shut(): void {
    this.#attachServer?.close();
    this.#attachServer = undefined;
  }

  close(): void {
    this.shut();
    closeServer(this.#server);
  }
}
