import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { EXIT } from '../../../../src/cli/terminal/terminal.ts';
import { ProcessClients } from './process-clients.ts';
import { ProcessCluster } from './process-cluster.ts';
import { seedOr } from '../../../support/scale.ts';

const ids = ['n1', 'n2', 'n3'];

/** Makes the syncs of a program fail from a given number on, and lists them in a file. */
function failingSyncs(from: number, list: string): readonly string[] {
  return ['strace', '-f', '-qq', '-e', 'trace=fdatasync', '-e', `inject=fdatasync:error=EIO:when=${from}+`, '-o', list];
}

/** Why system calls cannot be changed on this machine; undefined if they can. */
function whyNoFailingSyncs(): string | undefined {
  try {
    const [command = '', ...args] = failingSyncs(1, '/dev/null');
    execFileSync(command, [...args, 'true'], { stdio: 'pipe' });
    return undefined;
  } catch (error) {
    return String(error).split('\n')[0];
  }
}

const reason = whyNoFailingSyncs();
if (reason !== undefined) {
  process.stdout.write(`The test of a failed sync is skipped: strace does not run here (${reason}).\n`);
}

let cluster: ProcessCluster | undefined;
afterEach(() => cluster?.end());

it.skipIf(reason !== undefined)(
  'A process whose disk fails a sync stops without another sync, and the cluster loses no acknowledged write',
  async () => {
    let isFailing = true;
    const running = new ProcessCluster(ids, {
      prefixOf: (id) => (id === 'n3' && isFailing ? failingSyncs(25, join(running.folder, 'syncs')) : undefined),
    });
    cluster = running;
    await running.startAll();
    const clients = new ProcessClients(running);
    clients.start(6, seedOr(47), ids);
    const { code, errorOutput } = await running.node('n3').ended;
    expect({ code, errorOutput }).toEqual({
      code: EXIT.stopped,
      errorOutput: expect.stringMatching(/^n3's disk could not write: .*\n$/) as string,
    });
    const syncs = (await readFile(join(running.folder, 'syncs'), 'utf8')).trim().split('\n');
    const failed = syncs.findIndex((line) => line.includes('EIO'));
    expect(failed).toBeGreaterThan(10);
    // After a failed write, the kernel treats its pages as clean, so a second sync would succeed without writing them.
    expect(syncs.slice(failed + 1).filter((line) => line.includes('fdatasync('))).toEqual([]);
    await clients.waitForCommits(50);
    isFailing = false;
    await running.start('n3');
    await clients.waitForCommits(30);
    await clients.verify(ids);
    await running.waitForAgreement();
    clients.report('3 processes, a sync of one failed');
  },
);
