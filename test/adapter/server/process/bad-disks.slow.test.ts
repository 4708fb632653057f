import { cp, readFile, rename, rm, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { EXIT } from '../../../../src/cli/terminal/terminal.ts';
import { ProcessClients } from './process-clients.ts';
import { ProcessCluster } from './process-cluster.ts';
import { seedOr } from '../../../support/scale.ts';

const ids = ['n1', 'n2', 'n3'];

describe('A node process', () => {
  let cluster: ProcessCluster;
  let clients: ProcessClients;
  beforeEach(async () => {
    cluster = new ProcessCluster(ids);
    await cluster.startAll();
    clients = new ProcessClients(cluster);
    clients.start(4, seedOr(11), ids);
    await clients.waitForCommits(60);
  });
  afterEach(() => cluster.end());

  it('refuses to start on a damaged disk, says what to do, and no acknowledged write is lost', async () => {
    await cluster.kill('n2');
    const folder = cluster.folderOf('n2');
    const kept = `${folder}-kept`;
    await cp(folder, kept, { recursive: true });
    const path = join(folder, 'disk', 'journal-0');
    // The rest of the file is spare room.
    await truncate(path, (await readFile(path)).lastIndexOf('state') >> 1);
    const { code, errorOutput } = await (await cluster.launch('n2')).ended;
    expect(code).toBe(EXIT.stopped);
    expect(errorOutput).toMatch(
      /^n2's disk is corrupt: its last writes are gone\. n2 stays down, .*Its folder is \/.*\.\n$/,
    );
    await clients.waitForCommits(60);
    await rm(folder, { recursive: true, force: true });
    await rename(kept, folder);
    await cluster.start('n2');
    await clients.verify(ids);
    await cluster.waitForAgreement();
    clients.report('3 processes, one of them with half of its journal cut off');
  });

  it('starts on its folder only when no other process uses it', async () => {
    const first = cluster.node('n2');
    const second = await cluster.launch('n2', { port: 0 });
    const { code, errorOutput } = await second.ended;
    expect(code).toBe(EXIT.stopped);
    expect(errorOutput).toContain(`n2's disk is in use by process ${first.pid}`);
    await first.kill();
    await cluster.start('n2');
    await clients.verify(ids);
  });
});
