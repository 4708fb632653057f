import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readMachine } from '../../../src/adapter/hosted/machine-folder.ts';
import { builtProgram, RunningCommand } from '../../cli/run-whitewater.ts';
import { Room } from '../../adapter/hosted/room.ts';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { openCalmPage } from './calm-page.ts';
import { WITHOUT_DESKTOP } from './without-desktop.ts';

const room = new Room();
afterAll(() => room.end());

/** Makes one load of the page fail while it draws: each part that has an icon, or also the sentences about those failures. */
const CRASH = `const fail = () => { throw new Error('broken'); };
if (sessionStorage.crash === 'parts') document.createElementNS = fail;
if (sessionStorage.crash === 'page') Element.prototype.setAttribute = fail;
delete sessionStorage.crash;`;

async function startHost(...flags: readonly string[]): Promise<RunningCommand> {
  const preload = join(room.folder, 'without-desktop.cjs');
  await writeFile(preload, WITHOUT_DESKTOP);
  const args = ['host', '--address=127.0.0.1', `--port=${await reservePorts(1)}`, `--data=${room.folder}`, ...flags];
  const launcher = [process.execPath, '--require', preload, builtProgram] as const;
  const host = new RunningCommand(args, { XDG_STATE_HOME: room.folder }, '', undefined, launcher);
  room.commands.set('lectern', host);
  await eventually('the host invites', () => host.out.includes('Ctrl-C') || undefined);
  return host;
}

async function readHostSecret(): Promise<string> {
  const current = (await readFile(join(room.folder, 'current'), 'utf8')).trim();
  return (await readMachine(join(room.folder, current)))?.hostSecret ?? expect.unreachable();
}

it('the host keeps its page and Start over, and shows its secret only on request', async () => {
  const host = await startHost();
  const link = await eventually('a browser is opened', () => /http:\S+&host=\w+/.exec(host.note)?.[0]);
  // On loopback, the host opens the address of the invitation.
  expect(host.out).toContain(`  ${link.replace(/&.*/, '')}\n`);
  expect(host.out).toContain(`open ${new URL(link).origin}/ in the same browser`);
  const secrets = new Set([await readHostSecret()]);
  const first = await openCalmPage({ path: link });
  await first.page.getByRole('button', { name: 'Start over' }).waitFor();
  await first.page.close();

  const late = await openCalmPage({ path: link });
  await late.page.getByText('is used or has expired').waitFor();
  await late.context.close();
  const { context } = first;
  const misled = await openCalmPage({ context, path: link.replace(/=.*/, `=${'0'.repeat(32)}&host=0`) });
  await misled.page.getByText('old or mistyped').waitFor();
  await misled.page.close();

  const fromChat = link.replace(/&.*/, ').').replace('#join=', '%23join%3D');
  const { page } = await openCalmPage({ context, path: fromChat, initScript: CRASH });
  const startOver = async (): Promise<void> => {
    const before = await readHostSecret();
    await page.getByRole('button', { name: 'Start over' }).click();
    await eventually('another cluster runs', async () => (await readHostSecret()) !== before || undefined);
    await page.getByRole('img', { name: 'QR code of the invitation' }).waitFor();
    secrets.add(await readHostSecret());
  };
  await startOver();
  await page.evaluate(() => sessionStorage.setItem('crash', 'parts'));
  await page.reload();
  await page.getByText('The header could not be shown').waitFor();
  await page.getByText('If the cluster’s page keeps failing').waitFor();
  await startOver();
  await page.evaluate(() => sessionStorage.setItem('crash', 'page'));
  await page.reload();
  await page.getByText('Whitewater stopped because of an error').waitFor();
  await startOver();

  await page.goto(new URL('/health', link).href);
  const dialled = new Set<string>();
  page.on('websocket', (socket) => dialled.add(socket.url()));
  await page.goto(new URL('/?start-over', link).href);
  await page.getByRole('button', { name: 'Start over' }).waitFor();
  expect([...dialled]).toEqual([`ws://${new URL(link).host}/machine`]);
  await startOver();
  await page.close();
  expect(host.note.match(/&host=/g)).toHaveLength(1);
  for (const secret of secrets) expect(host.out + host.note).not.toContain(secret);

  await room.stop('lectern');
  const { out } = await startHost('--show-secret');
  expect(out).toContain(await readHostSecret());
  const [localPage = '', ...others] = out.match(/http:\S+&host=\w+/g) ?? [];
  expect(Number(new URL(localPage).port)).toBe(Number(new URL(link).port) + 200);
  expect(others).toEqual([expect.stringContaining(/http:\S+/.exec(out)?.[0] ?? '')]);
  const printed = await openCalmPage({ path: new URL('/', localPage).href });
  await printed.page.getByText('If you are the host').waitFor();
  await printed.page.goto(localPage);
  await printed.page.getByRole('button', { name: 'Start over' }).waitFor();
});
