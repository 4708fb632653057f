import type { IncomingMessage, ServerResponse } from 'node:http';
import { errorMessage } from '../../core/base/errors.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { defaultHeaders, Problem, respondWithProblem } from '../server/net/problem.ts';
import { type SupervisedNode, type SupervisionVerb, supervisionVerbs } from '../server/node/supervised-process.ts';

export interface ProcessControl {
  /** The processes of this machine. */
  listProcesses(): readonly SupervisedNode[];
  /** The node can be on any machine. Rejects with the reason for a refusal. */
  changeProcess(verb: SupervisionVerb, node: NodeId): Promise<void>;
}

/**
 * Answers the routes under /processes for a caller with the token. A node could not: it may be the one that is killed or paused.
 * Returns false for all other requests, also for invalid ones, which a node explains.
 */
export function answerProcessRoute(
  request: IncomingMessage,
  response: ServerResponse,
  control: ProcessControl,
): boolean {
  const route = `${request.method} ${request.url?.split('?')[0]}`;
  const [, node = '', word] = /^POST \/processes\/(n[1-9]\d*)\/(\w+)$/.exec(route) ?? [];
  const verb = supervisionVerbs.find((one) => one === word);
  if (verb === undefined && route !== 'GET /processes') return false;
  const { origin } = request.headers;
  if (origin !== undefined) response.setHeader('access-control-allow-origin', origin).setHeader('vary', 'origin');
  const list = (): void => {
    response.writeHead(200, { ...defaultHeaders, 'content-type': 'application/json; charset=utf-8' });
    response.end(JSON.stringify({ processes: control.listProcesses() }));
  };
  const refuse = (error: unknown): void =>
    respondWithProblem(response, new Problem('supervisor-refused', errorMessage(error)));
  if (verb === undefined) list();
  else control.changeProcess(verb, node).then(list, refuse);
  return true;
}
