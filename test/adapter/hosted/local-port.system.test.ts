import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { openLocalPort } from '../../../src/adapter/hosted/local-port.ts';
import type { MachineServer } from '../../../src/adapter/hosted/machine-server.ts';
import { listen, reservePorts } from '../../support/free-ports.ts';
import { connectLink } from '../../support/hosted-page.ts';
import { Room } from './room.ts';

let room: Room;
beforeEach(() => {
  room = new Room();
  onTestFinished(() => room.end());
});

const readOrigin = (): string => new URL(room.localPage).origin;

async function restart(...args: readonly string[]): Promise<void> {
  await room.stop('lectern');
  await room.host(...args);
}

it('the local page keeps its address after Start over, and after --new at another port', async () => {
  await room.host();
  const origin = readOrigin();
  expect(origin).toBe(`http://127.0.0.1:${Number(new URL(room.invitation).port) + 200}`);
  const link = await connectLink(room.localPage);
  onTestFinished(() => link.close());
  const { secret, hostSecret } = await link.startOver();
  await room.waitForText('lectern', `"localPage":"${origin}/#join=${secret}&host=${hostSecret}"`);
  await restart('--new', `--port=${await reservePorts(1)}`);
  expect(readOrigin()).toBe(origin);
});

it('a host whose local port is busy takes another for one start, and says where the earlier lessons are', async () => {
  const port = await reservePorts(2);
  await writeFile(join(room.folder, 'local-port'), `${port}\n`);
  const other = await listen(port, '127.0.0.1');
  onTestFinished(() => void other?.close());
  await room.host(`--data=${room.folder}`);
  expect(readOrigin()).toBe(`http://127.0.0.1:${port + 1}`);
  await room.waitForText('lectern', `Your earlier lessons are in Runs at http://127.0.0.1:${port}/.`);
  other?.close();
  await restart(`--data=${room.folder}`);
  expect(readOrigin()).toBe(`http://127.0.0.1:${port}`);
});

it('the local port gives no permissions without the secrets', async () => {
  await room.host();
  for (const path of ['/kv/x', '/processes']) expect((await fetch(readOrigin() + path)).status).toBe(401);
  await expect(connectLink(`${readOrigin()}/#join=${'0'.repeat(32)}`)).rejects.toThrow('old or mistyped');
  const guest = await connectLink(`${readOrigin()}/#join=${room.secret}`);
  onTestFinished(() => guest.close());
  await expect(guest.startOver()).rejects.toThrow('Only the host can do that');
});

it.each([
  ['the default port', 4101, undefined, [], 4301],
  ['a busy first choice', 4101, undefined, [4301], 4302],
  ['a first choice that whitewater cluster needs', 3901, undefined, [], 4126],
  ['the highest port', 65_535, undefined, [], 65_335],
  ['a damaged file', 4101, '70000', [], 4301],
])('a first start with %s remembers a port of its own', async (_case, port, stored, busy: number[], chosen) => {
  const path = join(room.folder, 'local-port');
  if (stored !== undefined) await writeFile(path, stored);
  const server = { address: { port }, listenLocally: (wanted: number) => Promise.resolve(!busy.includes(wanted)) };
  const address = `127.0.0.1:${chosen}`;
  expect(await openLocalPort(server as MachineServer, room.folder)).toEqual({ address, usualAddress: address });
  expect(await readFile(path, 'utf8')).toBe(`${chosen}\n`);
});
