import { expect, it } from 'vitest';
import { recognizePastedFile } from '../../../../src/play/control/files/open-file.ts';

it.each([
  ['a ShiViz log', 'started\nn1 {"n1":1}\n'],
  ['a trace with the roles of etcd', '{"t":1,"node":"n1","term":2,"role":"StateLeader"}\n'],
  ['a story', 'title: An election\nsteps:\n  - say: Hello.\n'],
])('opens %s as a file', async (_, text) => {
  expect(await recognizePastedFile(text)?.text()).toBe(text);
});

it.each([
  ['JSON behind the name of a server', '192.0.2.1: {"ts":1767323045.1,"msg":"a1 became leader at term 2"}\n'],
  ['JSON with a node and a term', '{"t":1,"node":"n1","term":2,"@message":"entering candidate state"}\n'],
  ['a line that starts with a bracket', '[2026-01-02 03:04:05,000] INFO [RaftManager id=3] Node 1 disconnected.\n'],
  ['a ticket with a summary', 'summary: no leader\n'],
])('leaves %s to the readers of logs', (_, text) => {
  expect(recognizePastedFile(text)).toBeUndefined();
});
