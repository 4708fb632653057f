import { expect } from 'vitest';
import { expected, TOKEN } from './fixtures.ts';

interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
  readonly json: unknown;
}

/** Sends a request such as `GET /kv/x` to the node at that port of this machine. */
export async function send(
  port: number,
  request: string,
  body?: string | Uint8Array<ArrayBuffer>,
  headers: Readonly<Record<string, string>> = {},
): Promise<Answer> {
  const [method = '', target = ''] = request.split(' ');
  const response = await fetch(`http://127.0.0.1:${port}${target}`, {
    method,
    headers: { authorization: `Bearer ${TOKEN}`, ...headers },
    ...(body !== undefined && { body }),
  });
  // `Response.text` would drop a byte order mark.
  const text = Buffer.from(await response.arrayBuffer()).toString();
  const isJson = /^application\/(problem\+)?json/.test(response.headers.get('content-type') ?? '');
  const json: unknown = isJson ? JSON.parse(text) : undefined;
  return { status: response.status, headers: Object.fromEntries(response.headers), text, json };
}

/** Expects all keys of the fixtures, and the session of the client that appended to `once`. */
export async function expectStoredKeys(port: number, stored = expected.keys): Promise<void> {
  const keys = Object.keys(stored).sort();
  await expect.poll(() => send(port, 'GET /kv')).toMatchObject({ status: 200, json: { keys } });
  const values = await Promise.all(keys.map((key) => send(port, `GET /kv/${encodeURIComponent(key)}`)));
  expect(values).toMatchObject(keys.map((key) => ({ status: 200, text: stored[key] })));
  const session = { 'whitewater-client': 'fixture', 'whitewater-sequence': '1' };
  expect(await send(port, 'POST /kv/once/append', '1', session)).toMatchObject({ status: 204 });
  expect(await send(port, 'GET /kv/once')).toMatchObject({ text: '1' });
}

/** Returns the members with their roles, such as `n1 voter,n2 learner`. */
export async function listMembers(port: number, headers?: Readonly<Record<string, string>>): Promise<string> {
  const { json } = await send(port, 'GET /members', undefined, headers);
  const { members = [] } = json as { members?: { node: string; role: string }[] };
  return members.map(({ node, role }) => `${node} ${role}`).join();
}
