import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { runWhitewater } from '../run-whitewater.ts';
import { hasTerminal, TypedShell } from '../typed-shell.ts';

/** A write that the node below has not answered yet. */
let write: ServerResponse | undefined;
/** The path and the value of each other write. */
const written: string[] = [];

/** A node that knows its members, and leaves each write of h unanswered until the test answers it. */
const node = createServer((request, response) => {
  if (request.method === 'PUT') {
    if (request.url?.startsWith('/kv/h') === true) write = response;
    else {
      void readText(request).then((value) => {
        written.push(`${request.url?.split('?')[0]} ${value}`);
        response.setHeader('whitewater-index', '7').end();
      });
    }
    return;
  }
  const members = [{ node: 'n1', role: 'voter', address: '127.0.0.1:9', addresses: ['127.0.0.1:9'] }];
  response.end(JSON.stringify({ term: 1, leader: 'n1', members }));
});

beforeAll(async () => {
  await new Promise<void>((resolve) => {
    node.listen(0, '127.0.0.1', resolve);
  });
});
afterAll(() => {
  node.close();
  node.closeAllConnections();
});

it('The shell kills a node through another one, also if only that node knows a leader yet', async () => {
  const asked: string[] = [];
  const members: object[] = [];
  for (const id of ['n1', 'n2']) {
    const server = createServer((request, response) => {
      if (request.method === 'POST') asked.push(`${id} ${request.url}`);
      response.statusCode = request.url === '/ready' && id === 'n1' ? 503 : 200;
      response.end(JSON.stringify({ term: 1, leader: 'n2', members }));
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close().closeAllConnections());
    await once(server, 'listening');
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    members.push({ node: id, role: 'voter', address, addresses: [address] });
  }
  const [{ address }] = members as [{ address: string }];
  expect(await runWhitewater(['shell', '--url', address], {}, 'kill 2\n')).toMatchObject({ code: 0 });
  expect(asked).toEqual(['n1 /processes/n2/kill']);
});

// readline pauses its input when 1,024 lines wait.
it.each([0, 3_000])('The shell runs all lines of a script whose input has ended, with %i comments', async (count) => {
  const url = `http://127.0.0.1:${(node.address() as AddressInfo).port}`;
  const script = `a=1\n${'#\n'.repeat(count)}b=2\nc=3\n`;
  const { code, out, note } = await runWhitewater(['shell', '--url', url], {}, script);
  expect({ code, note, writes: out.match(/OK/g)?.length }).toEqual({ code: 0, note: '', writes: 3 });
});

it('The shell reads comments, marks and names as the write box does', async () => {
  const url = `http://127.0.0.1:${(node.address() as AddressInfo).port}`;
  const script = 'x=5 # set x\n```\n// Next.\n$ y=6 #write\nset z #fff\ntransfer S1\n```\nexit # done\nz=7\n';
  written.length = 0;
  const { code, note } = await runWhitewater(['shell', '--url', url], {}, script);
  expect({ code, written }).toEqual({ code: 0, written: ['/kv/x 5', '/kv/y 6', '/kv/z #fff'] });
  expect(note.match(/“.*” is a comment/g)).toEqual(['“# set x” is a comment', '“#write” is a comment']);
});

describe.runIf(hasTerminal)('The shell on a terminal', () => {
  it('keeps the cursor behind text that was typed while a command ran', async () => {
    const shell = await TypedShell.start(`http://127.0.0.1:${(node.address() as AddressInfo).port}`);
    await shell.type('h=5\r', 'h=5');
    const answer = await eventually('the node has the write', () => write);
    await shell.type('sta', 'sta');
    answer.setHeader('whitewater-index', '7').end();
    await shell.waitFor('whitewater> sta');
    await shell.type('t', 't');
    await shell.type('\t', 'us');
    await shell.type('\r', 'unreachable');
    expect(await shell.exit()).toBe('h=5\nstatus\n');
  });
});
