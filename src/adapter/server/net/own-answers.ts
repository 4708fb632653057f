import type { IncomingHttpHeaders } from 'node:http';
import * as v from 'valibot';
import { hasProblemUri } from './problem.ts';

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** How a client tells the answers of its server from those of a proxy or of another program. */
export interface ServerSignature {
  /** The server in a message, such as `etcd`. */
  readonly name: string;
  /** A route that the server answers without credentials. */
  readonly path: string;
  readonly isOwnAnswer: (answer: Answer) => boolean;
}

const readySchema = v.pipe(v.string(), v.parseJson(), v.object({ status: v.literal('ready'), node: v.string() }));

/** Any problem counts, because a node can lack a leader, and `host` and `join` answer for a node that is down. */
export const whitewaterSignature: ServerSignature = {
  name: 'Whitewater',
  path: '/ready',
  isOwnAnswer: ({ body }) => v.safeParse(readySchema, body).success || hasProblemUri(body),
};

/** Says in sentences what has answered at a plain address in place of the server, and what to try. */
export function describeForeignAnswer(url: string, { name, path }: ServerSignature, answer: Answer): string {
  const { status, headers, body } = answer;
  const { server } = headers;
  const target = status >= 300 && status < 400 ? URL.parse(headers.location ?? '') : null;
  const details = [
    isQuotable(server) && `server ${server}`,
    target?.protocol === 'https:' ? `a redirect to ${target.origin}` : isQuotable(body.trim()) && `"${body.trim()}"`,
  ].filter((detail) => detail !== false);
  const what = details.length === 0 ? `status ${status}` : `status ${status} (${details.join(', ')})`;
  return [
    `${url} answers GET ${path} with ${what}.`,
    `That is not an answer of ${name}, so nothing else was sent.`,
    'The address may need https.',
    `If it is a proxy without TLS, it must reach ${name} and pass on ${path}.`,
  ].join(' ');
}

/** A stranger's text reaches a terminal only as one short line without control characters. */
function isQuotable(text: unknown): text is string {
  return typeof text === 'string' && /^[ -~]{1,80}$/.test(text);
}
