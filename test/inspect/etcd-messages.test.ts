import { expect, it } from 'vitest';
import { etcd } from '../../src/inspect/systems/etcd/etcd.ts';
import { etcdLines } from './message-lines.ts';

const { messages = [] } = etcd;
const findId = (text: string): string | undefined =>
  messages.find(({ words, pattern }) => words.some((word) => text.includes(word)) && (pattern?.test(text) ?? true))?.id;

it('has a line for every known message of etcd, k3s and RKE2', () => {
  expect(Object.keys(etcdLines)).toEqual(messages.map(({ id }) => id));
});

it.each(Object.entries(etcdLines))('recognizes %s', (id, line) => {
  expect(findId(line)).toBe(id);
});

it.each([
  'Get "https://registry.example.test/v2/": x509: certificate signed by unknown authority',
  'listen tcp 192.0.2.1:8080: bind: address already in use',
  '{"level":"info","msg":"starting an etcd server","force-new-cluster":false,"initial-corrupt-check":true}',
])('finds no trouble of etcd in: %s', (line) => {
  expect(findId(line)).toBeUndefined();
});
