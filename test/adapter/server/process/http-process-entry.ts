// Sends the HTTP requests of its parent from another network namespace.
import { request } from 'node:http';
import { text } from 'node:stream/consumers';

export interface HttpCall {
  readonly method: 'GET' | 'PUT';
  readonly url: string;
  readonly token: string;
  readonly body?: string;
}

export interface HttpAnswer {
  readonly id: number;
  /** Undefined unless the request has succeeded. */
  readonly body?: string | undefined;
}

const TIMEOUT_MS = 3_000;

function send({ method, url, token, body }: HttpCall): Promise<string | undefined> {
  const options = { method, headers: { authorization: `Bearer ${token}` }, agent: false, timeout: TIMEOUT_MS };
  return new Promise((resolve, reject) => {
    const sent = request(url, options, (response) => {
      const isSuccess = response.statusCode === 200 || response.statusCode === 204;
      resolve(text(response).then((answer) => (isSuccess ? answer : undefined)));
    });
    sent
      .on('timeout', () => sent.destroy())
      .on('error', reject)
      .end(body);
  });
}

process.on('message', ({ id, call }: { readonly id: number; readonly call: HttpCall }) => {
  void send(call)
    .catch(() => undefined)
    .then((body) => process.send?.({ id, body } satisfies HttpAnswer));
});
