import { type IncomingMessage, request as sendRequest, type ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import type { HostPort } from '../../server/config/addresses.ts';
import { Problem, refuseUpgrade, respondWithProblem } from '../../server/net/problem.ts';

// The address in an invitation is that of a parent process. It passes the HTTP API on to one of its own nodes, which checks the token.

const noNode = (): Problem =>
  new Problem('not-executed', 'No node runs on this machine. Revive one on the page, or ask another machine.');

export function proxyRequest(request: IncomingMessage, response: ServerResponse, node: HostPort | undefined): void {
  if (node === undefined) return respondWithProblem(response, noNode());
  const { method, url: path } = request;
  // The answer repeats this header, which then decides whether the client's connection stays open.
  const headers = { ...request.headers, connection: response.shouldKeepAlive ? 'keep-alive' : 'close' };
  const sent = sendRequest({ ...node, method, path, headers, agent: false }, (answer) => {
    response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
    // With the many listeners of `pipeline`, Node.js would warn of a leak.
    answer.on('error', () => response.destroy()).pipe(response);
  });
  // The node may have executed the request, so the client must get no answer that says otherwise.
  sent.on('error', () => response.destroy());
  response.on('close', () => sent.destroy());
  request.pipe(sent);
}

export function proxyUpgrade(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  node: HostPort | undefined,
  onAnswer: () => void,
): void {
  if (node === undefined) return refuseUpgrade(socket, noNode());
  const onward = connect({ ...node, noDelay: true });
  const headers = request.rawHeaders.map((text, at) => (at % 2 === 0 ? `${text}: ` : `${text}\r\n`)).join('');
  onward.write(`${request.method} ${request.url ?? '/'} HTTP/1.1\r\n${headers}\r\n`, 'latin1');
  onward.write(head);
  pipeline(socket, onward, socket, () => undefined);
  onward.once('data', onAnswer);
  // A client could otherwise keep its half of a connection that the node has ended.
  socket.once('finish', () => socket.destroy());
}
