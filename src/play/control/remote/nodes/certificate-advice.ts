import { listed } from '../../../../core/base/text.ts';
import type { NodeId } from '../../../../core/raft/types.ts';
import { LifeSigns } from './life-signs.ts';
import type { NodeConnections } from './node-connections.ts';

/**
 * A browser connects to a node with a cluster's own certificate only after a person has accepted that, and it does not tell a page why
 * a connection has failed. So the page names the addresses to open once its peers hear a node that it has never reached.
 */
export class CertificateAdvice {
  readonly #connections: NodeConnections;
  readonly #tell: (message: string) => void;
  readonly #lifeSigns = new LifeSigns();
  readonly #advised = new Set<NodeId>();

  constructor(connections: NodeConnections, tell: (message: string) => void) {
    this.#connections = connections;
    this.#tell = tell;
  }

  noteLifeSign(node: NodeId, atUs: number): void {
    if (this.#findAddress(node) === undefined || this.#advised.has(node) || !this.#lifeSigns.add(node, atUs)) return;
    // A follower hears only the leader, so the others may well run too.
    const nodes = [...this.#connections.byNode.keys()].filter((id) => this.#findAddress(id) !== undefined);
    for (const id of nodes) this.#advised.add(id);
    const addresses = listed(nodes.flatMap((id) => this.#findAddress(id) ?? []));
    // A page behind a proxy has TLS, although its nodes may have none.
    const advice = `If the nodes use TLS, open ${addresses}, accept each certificate, and return here.`;
    this.#tell(`${node} runs, but this page cannot reach it. ${advice}`);
  }

  /** Undefined unless the page dials the node with TLS, and the node has never answered this page. */
  #findAddress(node: NodeId): string | undefined {
    const connection = this.#connections.get(node);
    if (connection === undefined || connection.isAttached || connection.clock.aheadUs !== undefined) return undefined;
    return connection.address.startsWith('wss:') ? connection.address.replace('wss:', 'https:') : undefined;
  }
}
