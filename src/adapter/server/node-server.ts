import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { FastifyBaseLogger } from 'fastify';
import { ATTACH_PATH } from '../protocol/attach-protocol.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { AttachableClusterNode } from './api/attachable-cluster-node.ts';
import type { ClusterConfig } from './config/cluster-config.ts';
import { ApiServer } from './api/api-server.ts';
import { checkCaller, checkOrigin } from './api/guards.ts';
import { createPageHandler, markServedPage } from './api/page.ts';
import { mayDial } from '../protocol/hosted/address-scope.ts';
import { findListenProblem, ListenError, listenErrorMessage } from './net/listen-errors.ts';
import { refuseUpgrade } from './net/problem.ts';
import { ClusterNode } from './node/cluster-node.ts';
import type { Supervision } from './node/supervised-process.ts';
import { PEER_PATH } from './peers/handshake.ts';
import { ClientSockets } from './api/client-sockets.ts';
import { builtPageFolder } from './system/installation.ts';
import { restrictDataFolder } from './system/permissions.ts';
import { MAX_DRAIN_MS, RESERVED_FILES } from './config/limits.ts';
import { AttachServer } from './api/attach-server.ts';
import { CertificateRenewal } from './credentials/certificate-renewal.ts';
import {
  CERTIFICATES,
  CLIENT_TOKEN,
  CredentialFiles,
  LostRaceError,
  PEER_SECRET,
} from './credentials/credential-files.ts';
import { type NodeConfig, requestsCertificates } from './credentials/credentials.ts';
import type { CertificateIssuer } from './credentials/own-certificate.ts';
import { resolveCredentials } from './credentials/resolve-credentials.ts';
import { BY_CERTIFICATE } from './api/attached-page.ts';
import { NodeDisk } from './disk/node-disk.ts';
import { isPresent } from './system/files.ts';
import { formatHostPort } from './config/addresses.ts';
import { LocalTokens } from './system/local-tokens.ts';
import { errorMessage } from '../../core/base/errors.ts';

export interface NodeServerOptions {
  readonly config: ClusterConfig;
  readonly id: NodeId;
  /** Whether the node waits for a leader to add it to a cluster. */
  readonly joins: boolean;
  /** For a configuration with `authority`. The caller brings it, so that the library need not contain the code for X.509. */
  readonly issueCertificate?: CertificateIssuer;
  readonly version: string;
  /** Undefined if the process is not supervised. */
  readonly supervision: Supervision | undefined;
  /** True for a node of `whitewater host` or `whitewater join`. */
  readonly isHosted?: boolean;
  readonly logger: FastifyBaseLogger;
}

interface NodeServerParts {
  readonly config: NodeConfig;
  readonly files: CredentialFiles;
  readonly localTokens: LocalTokens | undefined;
  readonly node: ClusterNode;
  readonly api: ApiServer;
  readonly clientSockets: ClientSockets;
  readonly attachServer: AttachServer;
}

/** A node with its HTTP API, page and WebSockets on one port. */
export class NodeServer {
  readonly node: ClusterNode;
  readonly api: ApiServer;
  readonly config: NodeConfig;
  readonly #files: CredentialFiles;
  /** Undefined unless the node has derived its token. */
  readonly #localTokens: LocalTokens | undefined;
  readonly #clientSockets: ClientSockets;
  readonly #attachServer: AttachServer;
  /** Undefined without TLS. */
  readonly #renewal: CertificateRenewal | undefined;

  private constructor({ id, logger, config: { tls: paths } }: NodeServerOptions, parts: NodeServerParts) {
    const { config, api } = parts;
    this.node = parts.node;
    this.api = api;
    this.config = config;
    this.#files = parts.files;
    this.#localTokens = parts.localTokens;
    this.#clientSockets = parts.clientSockets;
    this.#attachServer = parts.attachServer;
    const { tls } = config;
    if (tls === undefined) return;
    if (requestsCertificates(config)) {
      const risk = `${id} asks callers for certificates, and a stranger's certificate can keep it busy for seconds.`;
      logger.warn({}, `${risk} Protect its port with a firewall, or set both token and peerSecret.`);
    }
    const onRenewed = (): void => api.setCertificates(tls);
    this.#renewal = new CertificateRenewal({ config, id, paths, tls, logger, onRenewed });
  }

  /**
   * The only way to start a node: it locks its folder, resolves its credentials, listens, and only then stores them. Rejects with a
   * StorageError if the disk cannot be used, with a {@link ListenError} if the port cannot, and as {@link resolveCredentials} does.
   */
  static async start(options: NodeServerOptions): Promise<NodeServer> {
    const { config, id } = options;
    await checkHosts(config, id);
    await restrictDataFolder(config.dataFolder, [PEER_SECRET, CLIENT_TOKEN, CERTIFICATES]);
    const disk = await NodeDisk.open(join(config.dataFolder, id), { cluster: config.cluster, node: id });
    const files = new CredentialFiles(config.dataFolder, id);
    let server: NodeServer | undefined;
    try {
      const credentials = await resolveCredentials(config, id, files, options.issueCertificate).catch(
        async (error: unknown) => {
          // No peer knows a new disk yet. It has the name of the cluster, and would keep out the right node of that folder.
          await disk.closeAndDeleteIfNew().catch(() => undefined);
          throw error;
        },
      );
      const { authority: _, ...settings } = config;
      server = await NodeServer.#listen(options, { ...settings, ...credentials }, disk, files);
      await Promise.all([files.commit(), server.#saveLocalToken(options.logger)]);
      return server;
    } catch (error) {
      await files.close();
      // The first error tells more.
      await (server ?? disk).close().catch(() => undefined);
      // The next attempt reads the secret that the other start has created.
      if (error instanceof LostRaceError && (await isPresent(files.pathOf(PEER_SECRET)))) {
        return NodeServer.start(options);
      }
      throw error;
    }
  }

  static async #listen(
    options: NodeServerOptions,
    config: NodeConfig,
    disk: NodeDisk,
    files: CredentialFiles,
  ): Promise<NodeServer> {
    const { id, joins, logger, version, supervision } = options;
    const { members, nodes, token, peerSecret, tls } = config;
    const isHosted = options.isHosted === true;
    const ownHost = nodes.get(id)?.addresses[0].host ?? '';
    const localTokens = config.tokenFile === undefined ? undefined : new LocalTokens();
    // `save` fails for the same reason.
    await localTokens?.prepare().catch(() => undefined);
    const node = await ClusterNode.open(
      {
        id,
        cluster: config.cluster,
        members: joins || !members.includes(id) ? [] : members,
        addresses: new Map([...nodes].map(([name, { addresses }]) => [name, addresses.map(formatHostPort)])),
        config: config.run,
        folder: join(config.dataFolder, id),
        peerSecret,
        tls,
        isSecretEnough: !requestsCertificates(config),
        faults: config.faults,
        hosted: isHosted ? { mayDial: (address) => mayDial(ownHost, address) } : undefined,
        logger,
      },
      disk,
    );
    const clientSockets = new ClientSockets(node, config);
    const attachServer = new AttachServer({
      node: new AttachableClusterNode(node, supervision, isHosted ? peerSecret : undefined),
      token: token ?? BY_CERTIFICATE,
      supervision,
    });
    try {
      const api = await ApiServer.listen({
        node,
        config: await fitConnections(config, logger),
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
      return new NodeServer(options, { config, files, localTokens, node, api, clientSockets, attachServer });
    } catch (error) {
      await node.close();
      const message = listenErrorMessage(error, id, nodes.get(id)?.listenAddresses ?? []);
      throw message === undefined ? error : new ListenError(message, { cause: error });
    }
  }

  /** Lets the commands and programs of this user find a derived token. */
  async #saveLocalToken(logger: FastifyBaseLogger): Promise<void> {
    const { token, tokenFile } = this.config;
    const localTokens = this.#localTokens;
    if (localTokens === undefined || token === undefined) return;
    try {
      const urls = this.api.addresses.map(({ address, port }) => `http://${formatHostPort({ host: address, port })}`);
      await Promise.all(urls.map((url) => localTokens.save(url, token, process.pid)));
    } catch (error) {
      logger.warn(
        {},
        `Clients need the token in ${tokenFile}, because it could not be saved for them: ${errorMessage(error)}`,
      );
    }
  }

  /** Uses the files of the certificates for new connections if they have changed, without waiting for the next regular check. */
  async reloadCertificates(): Promise<void> {
    await this.#renewal?.reload();
  }

  /** Transfers leadership if the node has it, then stops. Rejects if the last write fails, but still frees the port. */
  async close(): Promise<void> {
    this.#renewal?.close();
    try {
      // The marks end before the lock of the folder, so that the next start of this node can set its own.
      await this.api.drain(`${this.node.id} is stopping.`, MAX_DRAIN_MS).finally(() => this.#files.close());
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
async function fitConnections(config: NodeConfig, logger: FastifyBaseLogger): Promise<NodeConfig> {
  const text = await readFile('/proc/self/limits', 'utf8').catch(() => '');
  const maxFiles = Number(/^Max open files +(\d+)/m.exec(text)?.[1] ?? Infinity);
  const connections = Math.max(1, maxFiles - RESERVED_FILES);
  if (config.limits.connections <= connections) return config;
  logger.warn(
    `The node accepts only ${connections} connections, because it can open only ${maxFiles} files. Raise that with ulimit -n.`,
  );
  return { ...config, limits: { ...config.limits, connections } };
}

/** Rejects with a {@link ListenError} if an address belongs to another machine, so that a wrong id creates no data folder. */
async function checkHosts({ nodes }: ClusterConfig, id: NodeId): Promise<void> {
  for (const address of nodes.get(id)?.listenAddresses ?? []) {
    // Any port will do. For a second process of the same node, the lock of the folder gives the clearer error.
    const problem = await findListenProblem(id, address, 0);
    if (problem !== undefined) throw new ListenError(problem);
  }
}
