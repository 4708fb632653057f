import { existsSync } from 'node:fs';
import { mkdtemp, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { findKeptOptions } from '../../scripts/programs/kept-options.ts';
import { root } from '../../scripts/root.mjs';
import { ensureSite } from '../../scripts/test/run-tests.ts';
import { runInProcess } from '../cli/run-in-process.ts';
import { RunningCommand } from '../cli/run-whitewater.ts';
import { eventually } from '../support/eventually.ts';
import { reservePorts } from '../support/free-ports.ts';
import { connectLink } from '../support/hosted-page.ts';
import { isPosix } from '../support/platform.ts';

if ((await ensureSite()).failed > 0) throw new Error('The site could not be built.');
const folder = await realpath(await mkdtemp(join(tmpdir(), 'whitewater-npm-run-')));
afterAll(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }));

/** Types a line that starts with `npm run`, in another folder than the root. */
function type(line: string): RunningCommand {
  const env = { XDG_STATE_HOME: folder, CLONE: root, npm_config_update_notifier: 'false', npm_config_offline: 'true' };
  const script = line.replace('npm run', 'exec npm --silent --prefix "$CLONE" run');
  const command = new RunningCommand([script], env, '', folder, ['sh', '-c']);
  onTestFinished(async () => void (await command.end('SIGTERM')));
  return command;
}

async function start(line: string, data: string): Promise<RunningCommand> {
  const command = type(`${line} "--" --address 127.0.0.1 --port ${await reservePorts(1)} --data "${data}"`);
  await eventually(
    `${line} is ready`,
    () => command.out.includes('Ctrl-C') || command.child.exitCode !== null || undefined,
  );
  expect(command.out, command.note).toContain(`Data: ${join(folder, data)}`);
  return command;
}

it.runIf(isPosix)(
  'npm run host prints a line that joins, join prints one that leaves, and both end with npm',
  async () => {
    const host = await start('npm run host', 'my host');
    const line = /npm run join ".*"/.exec(host.out)?.[0] ?? '';
    const link = await connectLink(line);
    onTestFinished(() => link.close());
    expect(link.status.isNpmRun).toBe(true);
    const guest = await start(line, 'my guest');
    const leave = /npm run leave .*/.exec((await guest.end('SIGTERM')).note)?.[0] ?? '';
    expect(leave).toContain('npm run leave "--" --data "');
    await eventually('the guest leaves', async () => (await type(leave).ended).out.includes('has left') || undefined);
    expect((await type('npm run leave "--" --data "my host"').ended).note).toMatch(
      /run: node ".*bin\/whitewater.mjs" member remove n1/,
    );
    const lock = join(/Data: (.*)\. Press/.exec(host.out)?.[1] ?? '', 'parent.pid');
    expect(existsSync(lock)).toBe(true);
    await host.end('SIGTERM');
    expect(existsSync(lock)).toBe(false);
  },
);

it.runIf(isPosix)('options that npm has kept are refused, not ignored', async () => {
  const { code, note } = await type('npm run leave --data=there --no-check-quorum').ended;
  expect([code, note]).toEqual([2, expect.stringContaining('npm did not pass on --data, --no-check-quorum.')]);
});

it.each(['host', 'join', 'leave'])('the script knows each option of %s', async (verb) => {
  const options = (await runInProcess([verb, '--help'])).out.match(/(?<=^ {2})--[\w-]+/gm) ?? [];
  const settings = options.map(
    (name) => [`npm_config_${name.replace(/^--(?:no-)?/, '').replaceAll('-', '_')}`, ''] as const,
  );
  expect(options).toContain('--data');
  expect(findKeptOptions(Object.fromEntries(settings))).toEqual([...options].sort());
});
