import type { FastifyReply, FastifyRequest } from 'fastify';
import type { NodeId } from '../../../core/raft/types.ts';
import { FORWARD_TIMEOUT_MS, MAX_FORWARDED_RESPONSE_BYTES } from '../config/limits.ts';
import { HttpClient, NoResponseError } from '../net/http-client.ts';
import { leavesOutcomeUnknown, Problem, problemTypeOf } from '../net/problem.ts';
import type { ServedNode } from '../node/served-node.ts';
import type { TlsCredentials } from '../config/tls-files.ts';

/** Marks a forwarded request. It is not forwarded again, so that it cannot go in a circle. */
const FORWARDED_HEADER = 'whitewater-handed-on';

interface RemoteLeader {
  readonly id: NodeId;
  /** `host:port` each. */
  readonly addresses: readonly [string, ...string[]];
}

/**
 * Returns undefined if this node leads, or is not connected to a leader. Then another program may listen at the leader's address,
 * and a forwarded request contains the token.
 */
export function findRemoteLeader(node: ServedNode): RemoteLeader | undefined {
  const { leader, peers } = node.status();
  const [first, ...others] = peers.find(({ id, connected }) => id === leader && connected)?.addresses ?? [];
  return leader === undefined || first === undefined ? undefined : { id: leader, addresses: [first, ...others] };
}

/** Forwards a request to the leader, with the credentials of the client. Used only for small requests without keys and values. */
export async function forwardToLeader(
  { method, url, headers, body }: FastifyRequest,
  reply: FastifyReply,
  { id, addresses }: RemoteLeader,
  tls: TlsCredentials | undefined,
): Promise<FastifyReply> {
  if (headers[FORWARDED_HEADER] !== undefined) {
    throw new Problem('not-executed', 'The leader changed while the request was forwarded.');
  }
  const { authorization } = headers;
  const client = new HttpClient({
    urls: addresses.map((address) => `${tls === undefined ? 'http' : 'https'}://${address}`),
    tls,
    timeoutMs: FORWARD_TIMEOUT_MS,
    keepAlive: false,
    maxResponseBytes: MAX_FORWARDED_RESPONSE_BYTES,
  });
  try {
    const response = await client.send({
      method,
      path: url,
      headers: {
        [FORWARDED_HEADER]: '1',
        ...(authorization !== undefined && { authorization }),
      },
      ...(Buffer.isBuffer(body) && { body }),
    });
    // This node has accepted the client, so the nodes have different tokens.
    if (response.status === 401) {
      const problem = authorization === undefined ? 'requires a token' : 'refuses the token';
      const advice = `Send the request to ${client.url} with the token of ${id}.`;
      throw new Problem('unauthorized', `The leader ${id} ${problem}, so nothing was changed. ${advice}`, {
        leader: id,
      });
    }
    // Clients take a 503 of this node for a refusal, so it must not pass on that of a proxy.
    if (leavesOutcomeUnknown(response) && problemTypeOf(response) === undefined) {
      const answer = `${client.url} answered for the leader ${id} with status ${response.status}`;
      throw new Problem('outcome-unknown', `${answer}. The request may have been executed.`);
    }
    const type = response.headers['content-type'] ?? 'application/json';
    return await reply.code(response.status).type(type).send(response.body);
  } catch (error) {
    if (!(error instanceof NoResponseError)) throw error;
    const { wasNeverSent, message } = error;
    if (wasNeverSent) throw new Problem('not-executed', `The leader is unreachable: ${message}`);
    throw new Problem('outcome-unknown', `The leader did not answer: ${message}`);
  } finally {
    client.close();
  }
}

/**
 * Redirects the client to the leader with the same method and body (RFC 9110, 15.4.8). If nodes have several addresses, chooses
 * the leader's address at the position of the address that the client used, because it is probably in the same network.
 */
export function redirectToLeader(
  request: FastifyRequest,
  reply: FastifyReply,
  node: ServedNode,
  leader: RemoteLeader,
): FastifyReply {
  const own = node.peers().find(({ id }) => id === node.id)?.addresses ?? [];
  const address = leader.addresses[own.indexOf(request.headers.host?.toLowerCase() ?? '')] ?? leader.addresses[0];
  const location = `${request.protocol}://${address}${request.url}`;
  return reply.code(307).header('location', location).header('whitewater-leader', leader.id).send();
}
