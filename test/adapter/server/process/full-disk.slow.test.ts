import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { EXIT } from '../../../../src/cli/terminal/terminal.ts';
import { ProcessClients } from './process-clients.ts';
import { ProcessCluster } from './process-cluster.ts';
import { mountSmallDisk } from './small-disk.ts';
import { seedOr } from '../../../support/scale.ts';

const ids = ['n1', 'n2', 'n3'];

const small = mountSmallDisk(1_048_576);

let cluster: ProcessCluster | undefined;
afterEach(async () => {
  await cluster?.end();
  small?.unmount();
});

it.skipIf(small === undefined)(
  'A process whose disk is full stops with a message, restarts when there is space, and the cluster loses no acknowledged write',
  async () => {
    const path = small?.path ?? '';
    cluster = new ProcessCluster(ids, {
      folderOf: (id) => (id === 'n3' ? join(path, id) : `${path}-${id}`),
    });
    await cluster.startAll();
    const clients = new ProcessClients(cluster);
    clients.start(6, seedOr(31), ids);
    await clients.waitForCommits(30);
    const filling = join(path, 'filling');
    await writeFile(filling, new Uint8Array(2_097_152)).catch(() => undefined);
    const { code, errorOutput } = await cluster.node('n3').ended;
    expect({ code, errorOutput }).toEqual({
      code: EXIT.stopped,
      errorOutput: expect.stringMatching(/^n3's disk is full: nothing of the last write was kept\. .*\n$/) as string,
    });
    await clients.waitForCommits(100);
    // Nothing has changed, so it refuses again without doing harm.
    expect((await (await cluster.launch('n3')).ended).code).toBe(EXIT.stopped);
    await rm(filling);
    await cluster.start('n3');
    await clients.waitForCommits(30);
    await clients.verify(ids);
    await cluster.waitForAgreement();
    clients.report('3 processes, the disk of one full');
    for (const id of ids.slice(0, 2)) await rm(cluster.folderOf(id), { recursive: true, force: true });
  },
);
