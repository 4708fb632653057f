import { once } from 'node:events';
import { type IncomingMessage, request as sendRequest, type ServerResponse } from 'node:http';
import { connect, type Socket } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import type { HostPort } from '../server/config/addresses.ts';
import { Problem, refuseUpgrade, respondWithProblem } from '../server/net/problem.ts';

// The address in an invitation is that of a parent process. It passes the HTTP API on to a node, which checks the token.
// It tries the next node only while it has no connection, and so has sent nothing. Thus no request reaches two nodes.

const CONNECT_TIMEOUT_MS = 2_000;
const MAX_TRIES = 4;

/** These are about the node that answers. With another machine's answer, a monitor would call a dead node healthy. */
const NODE_ROUTES = new Set(['/health', '/ready', '/status', '/metrics', '/log', '/events', '/snapshot']);

/** Whose nodes may answer a request. */
export type Reach = 'machine' | 'cluster';

export function reachOf({ url = '' }: IncomingMessage): Reach {
  return NODE_ROUTES.has(url.split('?')[0] ?? '') ? 'machine' : 'cluster';
}

function noNode(request: IncomingMessage): Problem {
  const state =
    reachOf(request) === 'machine' ? 'No node runs on this machine' : 'This machine reaches no node that runs';
  return new Problem('not-executed', `${state}. Revive or resume one on the page.`);
}

/** Undefined if no node accepts a connection, or if the client has left meanwhile. */
async function connectToFirst(nodes: readonly HostPort[], client: Duplex): Promise<Socket | undefined> {
  for (const node of nodes.slice(0, MAX_TRIES)) {
    const socket = connect({ ...node, noDelay: true });
    const timer = setTimeout(() => socket.destroy(new Error('The node does not answer.')), CONNECT_TIMEOUT_MS);
    await once(socket, 'connect').catch(() => socket.destroy());
    clearTimeout(timer);
    if (client.destroyed) return void socket.destroy();
    if (!socket.destroyed) return socket;
  }
  return undefined;
}

export async function proxyRequest(
  request: IncomingMessage,
  response: ServerResponse,
  nodes: readonly HostPort[],
): Promise<void> {
  const onward = await connectToFirst(nodes, request.socket);
  if (onward === undefined) {
    respondWithProblem(response, noNode(request));
    return;
  }
  onward.on('error', () => onward.destroy());
  response.on('close', () => onward.destroy());
  const { method, url: path } = request;
  // The answer repeats this header, which then decides whether the client's connection stays open.
  const shouldStayOpen = response.shouldKeepAlive && response.getHeader('connection') !== 'close';
  const headers = { ...request.headers, connection: shouldStayOpen ? 'keep-alive' : 'close' };
  const sent = sendRequest({ method, path, headers, createConnection: () => onward }, (answer) => {
    response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
    // With the many listeners of `pipeline`, Node.js would warn of a leak.
    answer.on('error', () => response.destroy()).pipe(response);
  });
  // The node may have executed the request, so the client must get no answer that says otherwise.
  sent.on('error', () => response.destroy());
  request.pipe(sent);
}

export async function proxyUpgrade(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  nodes: readonly HostPort[],
  onAnswer: () => void,
): Promise<void> {
  const onward = await connectToFirst(nodes, socket);
  if (onward === undefined) {
    refuseUpgrade(socket, noNode(request));
    return;
  }
  const headers = request.rawHeaders.map((text, at) => (at % 2 === 0 ? `${text}: ` : `${text}\r\n`)).join('');
  onward.write(`${request.method} ${request.url ?? '/'} HTTP/1.1\r\n${headers}\r\n`, 'latin1');
  onward.write(head);
  pipeline(socket, onward, socket, () => undefined);
  onward.once('data', onAnswer);
  // A client could otherwise keep its half of a connection that the node has ended.
  socket.once('finish', () => socket.destroy());
}
