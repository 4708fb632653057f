import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import type { FastifyBaseLogger } from 'fastify';
import { ATTACH_PATH } from '../protocol/attach-protocol.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { AttachableClusterNode } from './api/attachable-cluster-node.ts';
import { type ClusterConfig, requestsCertificates } from './config/cluster-config.ts';
import { ApiServer } from './api/api-server.ts';
import { checkCaller, checkOrigin } from './api/guards.ts';
import { createPageHandler, markServedPage } from './api/page.ts';
import { mayDial } from '../protocol/hosted/address-scope.ts';
import { refuseUpgrade } from './net/problem.ts';
import { ClusterNode } from './node/cluster-node.ts';
import type { Supervision } from './node/supervised-process.ts';
import { PEER_PATH } from './peers/handshake.ts';
import { ClientSockets } from './api/client-sockets.ts';
import { builtPageFolder } from './system/installation.ts';
import { restrictDataFolder } from './system/permissions.ts';
import { readSharedSecret } from './system/shared-secret.ts';
import { MAX_DRAIN_MS, RESERVED_FILES } from './config/limits.ts';
import { AttachServer } from './api/attach-server.ts';
import { CertificateRenewal } from './certificate-renewal.ts';
import type { TlsCredentials } from './config/tls-files.ts';
import { formatHostPort, type HostPort } from './config/addresses.ts';
import { addDerivedToken, CLIENT_TOKEN } from './config/derived-token.ts';
import { LocalTokens } from './system/local-tokens.ts';
import { errorMessage, isError } from '../../core/base/errors.ts';

export interface NodeServerOptions {
  readonly config: ClusterConfig;
  readonly id: NodeId;
  /** Whether the node waits for a leader to add it to a cluster. */
  readonly joins: boolean;
  /** The content of the files that `config` names. It is replaced in place when the files change. */
  readonly tls: TlsCredentials | undefined;
  readonly version: string;
  /** Undefined if the process is not supervised. */
  readonly supervision: Supervision | undefined;
  /** True for a node of `whitewater host` or `whitewater join`. */
  readonly isHosted?: boolean;
  readonly logger: FastifyBaseLogger;
}

/** The name of the file in the data folder with the secret that the nodes of a machine share. */
const PEER_SECRET = 'peer-secret';
/** The name of the folder in the data folder with the certificates that nodes have issued for themselves. */
export const CERTIFICATES = 'certificates';

/** A node with its HTTP API, page and WebSockets on one port. */
export class NodeServer {
  readonly node: ClusterNode;
  readonly api: ApiServer;
  /** With the derived token, if the node has one. */
  readonly config: ClusterConfig;
  #localTokens: LocalTokens | undefined;
  readonly #clientSockets: ClientSockets;
  readonly #attachServer: AttachServer;
  /** Undefined without TLS. */
  readonly #renewal: CertificateRenewal | undefined;

  private constructor(
    options: NodeServerOptions,
    node: ClusterNode,
    api: ApiServer,
    clientSockets: ClientSockets,
    attachServer: AttachServer,
  ) {
    this.node = node;
    this.api = api;
    this.#clientSockets = clientSockets;
    this.#attachServer = attachServer;
    const { config, id, tls, logger } = options;
    this.config = config;
    if (tls === undefined) return;
    if (requestsCertificates(config)) {
      const risk = `${id} asks callers for certificates, and a stranger's certificate can keep it busy for seconds.`;
      logger.warn({}, `${risk} Protect its port with a firewall, or set both token and peerSecret.`);
    }
    this.#renewal = new CertificateRenewal({ config, id, tls, logger, onRenewed: () => api.setCertificates(tls) });
  }

  /** As {@link open}, but a node without `token` and `tls` derives a token, so that other users of its machine cannot use it. */
  static async start(options: NodeServerOptions): Promise<NodeServer> {
    const { config, id, logger } = options;
    if ((config.token ?? config.tls) !== undefined) return NodeServer.open(options);
    await checkHosts(config, id);
    const guarded = await addDerivedToken(config, config.peerSecret ?? (await readFolderSecret(config)));
    const localTokens = new LocalTokens();
    // `save` fails for the same reason.
    await localTokens.prepare().catch(() => undefined);
    const server = await NodeServer.open({ ...options, config: guarded });
    server.#localTokens = localTokens;
    try {
      const urls = server.api.addresses.map(({ address, port }) => `http://${formatHostPort({ host: address, port })}`);
      await Promise.all(urls.map((url) => localTokens.save(url, guarded.token, process.pid)));
    } catch (error) {
      logger.warn(
        {},
        `Clients need the token in ${guarded.tokenFile}, because it could not be saved for them: ${errorMessage(error)}`,
      );
    }
    return server;
  }

  /** Rejects with a StorageError if the disk cannot be used, and with a {@link ListenError} if the port cannot. */
  static async open(options: NodeServerOptions): Promise<NodeServer> {
    const { config, id, joins, tls, logger, version, supervision } = options;
    const { members, nodes, token } = config;
    const isHosted = options.isHosted === true;
    const ownHost = nodes.get(id)?.addresses[0].host ?? '';
    await checkHosts(config, id);
    await restrictDataFolder(config.dataFolder, [PEER_SECRET, CLIENT_TOKEN, CERTIFICATES]);
    const node = await ClusterNode.open({
      id,
      cluster: config.cluster,
      members: joins || !members.includes(id) ? [] : members,
      addresses: new Map([...nodes].map(([name, { addresses }]) => [name, addresses.map(formatHostPort)])),
      config: config.run,
      folder: join(config.dataFolder, id),
      peerSecret: await readPeerSecret(config),
      tls,
      isSecretEnough: !requestsCertificates(config),
      faults: config.faults,
      hosted: isHosted ? { mayDial: (address) => mayDial(ownHost, address) } : undefined,
      logger,
    });
    const clientSockets = new ClientSockets(node, config);
    const attachServer = new AttachServer({
      node: new AttachableClusterNode(node, supervision, isHosted ? config.peerSecret : undefined),
      token,
      supervision,
    });
    try {
      const api = await ApiServer.listen({
        node,
        config: await fitConnections(config, logger),
        tls,
        version,
        logger,
        supervision,
        handlePage: createPageHandler(builtPageFolder, markServedPage),
        upgrades: {
          [PEER_PATH]: (request, socket, head) => node.transport.handleUpgrade(request, socket, head),
          [ATTACH_PATH]: (request, socket, head, takePlace) => {
            // A page proves the token in its first frames. Without a token, its origin and its certificate decide.
            const unauthorized = token === undefined ? checkCaller(request, config) : undefined;
            if (unauthorized !== undefined) return refuseUpgrade(socket, unauthorized);
            const forbidden = token === undefined ? checkOrigin(request, config) : undefined;
            attachServer.handleUpgrade(request, socket, head, { refusal: forbidden, takePlace });
          },
          '/client': clientSockets.handleUpgrade,
        },
      });
      // Both sides report it if a known node runs in another cluster. The node that listens later always finds the other one.
      for (const peer of node.transport.status()) void node.transport.contact(peer.id);
      return new NodeServer(options, node, api, clientSockets, attachServer);
    } catch (error) {
      await node.close();
      const message = listenErrorMessage(error, id, nodes.get(id)?.listenAddresses ?? []);
      throw message === undefined ? error : new ListenError(message, { cause: error });
    }
  }

  /** Uses the files of the certificates for new connections if they have changed. Called regularly. */
  async reloadCertificates(): Promise<void> {
    await this.#renewal?.reload();
  }

  /** Transfers leadership if the node has it, then stops. Rejects if the last write fails, but still frees the port. */
  async close(): Promise<void> {
    this.#renewal?.close();
    try {
      await this.api.drain(`${this.node.id} is stopping.`, MAX_DRAIN_MS);
      await this.node.close();
    } finally {
      // Before the port is free, because another user could take it.
      await this.#localTokens?.clear();
      this.#clientSockets.close();
      this.#attachServer.close();
      await this.api.close();
    }
  }
}

/** A node stops if its database cannot open a file, so connections must not use up the limit of the process. Only Linux tells it. */
async function fitConnections(config: ClusterConfig, logger: FastifyBaseLogger): Promise<ClusterConfig> {
  const text = await readFile('/proc/self/limits', 'utf8').catch(() => '');
  const maxFiles = Number(/^Max open files +(\d+)/m.exec(text)?.[1] ?? Infinity);
  const connections = Math.max(1, maxFiles - RESERVED_FILES);
  if (config.limits.connections <= connections) return config;
  logger.warn(
    `The node accepts only ${connections} connections, because it can open only ${maxFiles} files. Raise that with ulimit -n.`,
  );
  return { ...config, limits: { ...config.limits, connections } };
}

/** Nodes on one machine share a secret in their data folder, unless the configuration has one or they have certificates. */
async function readPeerSecret(config: ClusterConfig): Promise<string | undefined> {
  return (config.peerSecret ?? config.tls) === undefined ? readFolderSecret(config) : config.peerSecret;
}

function readFolderSecret({ dataFolder }: ClusterConfig): Promise<string> {
  return readSharedSecret(join(dataFolder, PEER_SECRET));
}

/** A node cannot listen at one of its addresses. */
export class ListenError extends Error {}

/** Rejects with a {@link ListenError} if an address belongs to another machine, so that a wrong id creates no data folder. */
export async function checkHosts({ nodes }: ClusterConfig, id: NodeId): Promise<void> {
  for (const address of nodes.get(id)?.listenAddresses ?? []) {
    // Any port will do. For a second process of the same node, the lock of the folder gives the clearer error.
    const probe = createServer((socket) => socket.destroy());
    try {
      await once(probe.listen(0, address.host), 'listening');
      probe.close();
    } catch (error) {
      const message = listenErrorMessage(error, id, [address]);
      if (message !== undefined) throw new ListenError(message, { cause: error });
    }
  }
}

/** Returns undefined for other errors. */
function listenErrorMessage(error: unknown, id: NodeId, addresses: readonly HostPort[]): string | undefined {
  if (!(isError(error) && 'code' in error)) return undefined;
  const [host, port] = ['address' in error && error.address, 'port' in error && error.port];
  // The error for an unknown host name contains no address.
  const failed = addresses.filter((address) => address.host === host && address.port === port);
  const where = (failed.length > 0 ? failed : addresses).map(formatHostPort).join(' or ');
  switch (error.code) {
    case 'EADDRINUSE':
      return `${id} cannot listen at ${where}: the port is in use.`;
    case 'EADDRNOTAVAIL':
      return `${id} cannot listen at ${where}: this machine does not have that address.`;
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return `${id} cannot listen at ${where}: the host name is unknown.`;
    case 'EACCES':
      return `${id} cannot listen at ${where}: permission denied.`;
    default:
      return undefined;
  }
}
