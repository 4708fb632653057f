import { expect, it, onTestFinished } from 'vitest';
import { EtcdClient, outcomeOfError } from '../../../src/inspect/etcd/etcd-client.ts';
import { serveError } from '../../support/server-errors.ts';

it.each([
  [500, { code: 13, message: 'stream terminated' }, undefined],
  [502, { code: 502, message: 'Bad Gateway' }, undefined],
  [400, { code: 3, message: 'etcdserver: request is too large' }, 'applied'],
  [429, { code: 8, message: 'etcdserver: too many requests' }, 'busy'],
])('a write to etcd that gets %i %j has the outcome %s', async (status, body, type) => {
  const { address } = await serveError({ status, body: JSON.stringify(body) });
  const client = new EtcdClient({ urls: [`http://${address}`] });
  onTestFinished(() => client.close());
  const write = client.run({ type: 'set', key: 'k', value: 'v' });
  expect((await write.then(() => expect.unreachable(), outcomeOfError))?.type).toBe(type);
});
