import { once } from 'node:events';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Host } from '../../../src/adapter/hosted/host.ts';

it('A first host on a busy port leaves no folder of a cluster', async () => {
  const data = await mkdtemp(join(tmpdir(), 'whitewater-host-'));
  onTestFinished(() => rm(data, { recursive: true }));
  const other = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void other.close());
  await once(other, 'listening');
  const host = new Host({
    data,
    host: '127.0.0.1',
    port: (other.address() as AddressInfo).port,
    nodes: undefined,
    name: 'lectern',
    defaultName: 'machine',
    isNew: false,
    program: '',
    release: '',
    onNote: () => undefined,
    onStarted: () => Promise.resolve(),
  });
  await expect(host.start()).rejects.toThrow('is in use');
  await host.stop();
  expect(await readdir(data)).toEqual([]);
});
