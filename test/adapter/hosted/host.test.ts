import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { Host, type HostOptions } from '../../../src/adapter/hosted/host.ts';
import { MachineStartError } from '../../../src/adapter/hosted/machine-folder.ts';
import { reservePorts } from '../../support/free-ports.ts';

let data: string;
beforeEach(async () => {
  data = await mkdtemp(join(tmpdir(), 'whitewater-host-'));
  onTestFinished(() => rm(data, { recursive: true }));
});

/** No node can start, because the program is missing. */
async function startAndStop(options: Pick<HostOptions, 'port' | 'isNew'>): Promise<void> {
  const host = new Host({
    ...options,
    data,
    host: '127.0.0.1',
    nodes: undefined,
    name: 'lectern',
    defaultName: 'machine',
    program: join(data, 'missing.js'),
    release: '',
    onNote: () => undefined,
    onStarted: () => Promise.resolve(),
  });
  await host.start().finally(() => host.stop());
}

it('A first host on a busy port leaves no folder of a cluster', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void other.close());
  await once(other, 'listening');
  await expect(startAndStop({ port: (other.address() as AddressInfo).port, isNew: false })).rejects.toThrow(
    'is in use',
  );
  expect(await readdir(data)).toEqual([]);
});

it('A host keeps its cluster if the nodes of a new one do not start', async () => {
  const port = await reservePorts(1);
  await expect(startAndStop({ port, isNew: false })).rejects.toThrow(MachineStartError);
  const before = await readFile(join(data, 'current'), 'utf8');
  await expect(startAndStop({ port, isNew: true })).rejects.toThrow(MachineStartError);
  expect(await readFile(join(data, 'current'), 'utf8')).toBe(before);
});
