import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';
import { Problem } from '../../src/adapter/server/net/problem.ts';

export interface ErrorAnswer {
  readonly status: number;
  readonly body: string;
}

const answerOf = ({ status, body }: Problem): ErrorAnswer => ({ status, body });
const notExecuted = answerOf(new Problem('not-executed', 'There is no leader.'));

/** Errors of proxies, which may have passed the write on. */
export const proxyErrors: readonly ErrorAnswer[] = [
  { status: 500, body: 'Internal Server Error' },
  { status: 502, body: '{"title":"Bad Gateway","detail":"The upstream closed the connection."}' },
  { status: 503, body: '{"type":"about:blank","detail":"The upstream was reset."}' },
  { status: 503, body: `{"detail":"All attempts failed.","last":${notExecuted.body}}` },
];

/** Answers after which a write may have been executed. */
export const uncertainErrors: readonly ErrorAnswer[] = [
  ...proxyErrors,
  answerOf(new Problem('internal', 'Internal error.')),
  answerOf(new Problem('outcome-unknown', 'No answer.')),
  { status: 503, body: '{"type":"urn:whitewater:problem:of-a-later-release","detail":"Something new."}' },
];

/** Answers with a status of 500 or above that prove that a write was not executed. */
export const provenRefusals: readonly ErrorAnswer[] = [
  notExecuted,
  answerOf(new Problem('no-member', 'n1 is not a member.')),
  answerOf(new Problem('no-space', 'The store is full.')),
];

/** Starts a server that is ready, and gives this answer to all other requests. It ends with the test. */
export async function serveError({
  status,
  body,
}: ErrorAnswer): Promise<{ readonly address: string; readonly countRequests: () => number }> {
  let count = 0;
  const server = createServer((request, response) => {
    if (request.url === '/ready') return void response.end();
    count += 1;
    request.resume().on('end', () => response.writeHead(status).end(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, countRequests: () => count };
}
