import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { RunningCommand } from '../cli/run-whitewater.ts';
import { reservePorts } from '../support/free-ports.ts';
import { expectStoredKeys, listMembers, send } from './http.ts';
import { unpackMachines } from './machines.ts';
import { listReleasesWith } from './releases.ts';
import { createStoreOptions, expectKeysInStores, startStores } from './stores.ts';

it.each(listReleasesWith('data-folders.tar.gz'))(
  'whitewater cluster starts on the folder of $name with its keys, sessions and members',
  async (release) => {
    const data = join(await release.unpack('data-folders.tar.gz'), 'cluster-data');
    const port = await reservePorts(5);
    const flags = ['--port', String(port), '--data', data, '--election-timeout', '800-1200'];
    const cluster = new RunningCommand(['cluster', ...flags, '--json']);
    onTestFinished(async () => void (await cluster.end()));
    await cluster.waitForFact('ready');
    // The cluster has removed n3.
    for (const offset of [0, 1, 3]) await expectStoredKeys(port + offset, release.expected.keys);
    await expect.poll(() => listMembers(port)).toBe(release.expected.members);
  },
);

it.each(listReleasesWith('data-folders.tar.gz'))(
  'RaftStore starts on the folder of $name with its keys',
  async (release) => {
    const stores = await startStores(await createStoreOptions(await release.unpack('data-folders.tar.gz')));
    onTestFinished(async () => void (await Promise.all(stores.map((store) => store.close()))));
    await expectKeysInStores(stores, release.expected.keys);
  },
);

it.each(listReleasesWith('machine-folders.tar.gz'))(
  'host and join continue the cluster of $name with its invitation, keys and members',
  async (release) => {
    const { secret, hostSecret, keys, tabNode } = release.expected.hosted;
    const { port, invitation, startHost, startGuest } = await unpackMachines(release);
    const page = `${invitation}&host=${hostSecret}`;
    const localPage = page.replace(`:${port}/`, `:${port + 200}/`);
    expect(await startHost()).toMatchObject({ invitation, page, localPage, nodes: [{ node: 'n1' }] });
    expect(await startGuest()).toMatchObject({ node: 'n2', name: 'Zoë', isNew: false, hasLostData: false });

    const headers = { authorization: `Bearer ${secret}` };
    for (const machinePort of [port, port + 1]) {
      for (const [key, text] of Object.entries(keys)) {
        const read = () => send(machinePort, `GET /kv/${encodeURIComponent(key)}`, undefined, headers);
        await expect.poll(read).toMatchObject({ status: 200, text });
      }
    }
    await expect.poll(() => listMembers(port, headers)).toBe(`n1 voter,n2 voter,${tabNode} learner`);
  },
);

it.each(listReleasesWith('local-port'))(
  'host serves its own page at the port that $name remembered',
  async (release) => {
    const data = await mkdtemp(join(tmpdir(), 'whitewater-promises-'));
    onTestFinished(() => rm(data, { recursive: true, maxRetries: 5 }));
    // Another program may listen at the stored port.
    const [port, localPort] = [await reservePorts(1), await reservePorts(1)];
    const stored = release.read('local-port').replace(String(release.expected.localPort), String(localPort));
    await writeFile(join(data, 'local-port'), stored);
    const flags = ['--no-open', '--address', '127.0.0.1', '--port', String(port), '--data', data, '--json'];
    const host = new RunningCommand(['host', ...flags], { XDG_STATE_HOME: data });
    onTestFinished(async () => void (await host.end()));
    const { localPage } = await host.waitForFact('hosting');
    expect(localPage).toContain(`http://127.0.0.1:${localPort}/`);
  },
);
