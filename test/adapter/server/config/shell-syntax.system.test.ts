import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { RunningCommand } from '../../../cli/run-whitewater.ts';
import { reservePorts } from '../../../support/free-ports.ts';
import { runClient } from '../../../cli/run-in-process.ts';

it('A node with secrets in variables uses the home folder, unless a folder named ~ has its data', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-home-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const [home, path] = [join(folder, 'home'), join(folder, 'cluster.yml')];
  const nodes = `nodes: { n1: "127.0.0.1:${await reservePorts(1)}" }`;
  await writeFile(path, `${nodes}\ndata: ~/raft\ntoken: \${OUR_TOKEN}\npeerSecret: \${OUR_SECRET}\n`);
  const config = `--config=${path}`;
  const ofClient = { OUR_TOKEN: 't'.repeat(16) };
  const serve = async (): Promise<RunningCommand> => {
    const ofNode = { ...ofClient, OUR_SECRET: 's'.repeat(16), HOME: home, USERPROFILE: home };
    const node = new RunningCommand(['serve', config, '--id=n1', '--json'], ofNode);
    onTestFinished(async () => void (await node.end()));
    await node.waitForFact('listening');
    return node;
  };
  expect((await runClient(['get', 'k', config])).note).toContain('the variable OUR_TOKEN');

  await mkdir(join(folder, '~/raft'), { recursive: true });
  const first = await serve();
  expect(await runClient(['put', 'k', 'kept', config], ofClient)).toMatchObject({ code: 0 });
  expect((await first.end()).note).not.toContain('keeps using');

  await rename(join(home, 'raft/n1'), join(folder, '~/raft/n1'));
  const second = await serve();
  expect((await runClient(['get', 'k', config], ofClient)).out).toContain('kept');
  expect((await second.end()).note).toContain('n1 keeps using');
  expect(existsSync(join(home, 'raft/n1'))).toBe(false);
});
