import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { root } from '../root.mjs';
import { onStop } from '../programs/stop.ts';

/** Runs `whitewater host` and two `whitewater join` on loopback until `draw` resolves. */
export async function withMachines<T>(draw: (hostPage: string) => Promise<T>): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-picture-'));
  const machines: { child: ChildProcess; ended: Promise<unknown> }[] = [];

  const start = async (name: string, args: readonly string[]) => {
    const options = ['--address', '127.0.0.1', '--name', name, '--json'];
    const child = spawn(process.execPath, [`${root}bin/whitewater.mjs`, ...args, ...options], {
      env: { ...process.env, XDG_STATE_HOME: join(folder, name) },
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    machines.push({ child, ended: once(child, 'exit') });
    for await (const line of createInterface(child.stdout)) {
      const result = JSON.parse(line) as { type?: string; invitation: string; page: string; error?: string };
      if (result.error !== undefined) throw new Error(result.error);
      if (result.type === 'hosting' || result.type === 'joined') return result;
    }
    throw new Error(`The machine ${name} ended without output.`);
  };
  const stop = async () => {
    for (const { child } of machines) child.kill('SIGINT');
    await Promise.all(machines.map(({ ended }) => ended));
    await rm(folder, { recursive: true, force: true });
  };

  onStop(stop);
  try {
    const { invitation, page } = await start('lectern', ['host', '--no-open']);
    for (const name of ['laptop-1', 'laptop-2']) await start(name, ['join', invitation]);
    return await draw(page);
  } finally {
    await stop();
  }
}
