import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Room } from '../../adapter/hosted/room.ts';
import { NetworkNamespaces, whyNoNamespaces } from '../../adapter/server/process/network-namespaces.ts';
import { installPackage } from '../../support/installed-package.ts';
import { walkThroughLesson } from './machines-path.ts';
import { prefixBrowser } from '../support/prefixed-browser.ts';
import { scaled } from '../../support/scale.ts';
import { closeBrowser } from '../support/browser.ts';

/** The namespace of each machine. The browser has its own, so that its pages are no secure context, as in a real room. */
const spaces: Readonly<Record<string, string>> = { lectern: 'n1', 'lab-07': 'n2', 'lab-12': 'n3', browser: 'n4' };

const hasNamespaces = whyNoNamespaces() === undefined;

describe.runIf(hasNamespaces)('In network namespaces, with the installed package,', () => {
  const rooms = [new Room(), new Room()] as const;
  let network: NetworkNamespaces;

  beforeAll(async () => {
    network = new NetworkNamespaces(Object.values(spaces));
    const command = await installPackage(rooms[0].folder);
    const launcherOf = (machine: string) =>
      [...network.prefixOf(spaces[machine] ?? ''), process.execPath, command] as const;
    for (const room of rooms) room.launcherOf = launcherOf;
    await prefixBrowser(network.prefixOf('n4'), rooms[0].folder);
  });
  afterAll(async () => {
    vi.unstubAllEnvs();
    await closeBrowser();
    for (const room of [...rooms].reverse()) await room.end();
    network.end();
  });

  it('a machine that gets no answer from the host is told so, and leaves no member', { tags: 'slow' }, async () => {
    const [, room] = rooms;
    await room.host();
    network.loseOneWay('n1', 'n2');
    const { code, note } = await (await room.start('lab-07', ['join', room.invitation])).ended;
    expect([code, note]).toEqual([5, expect.stringMatching(/^No host answers at 10\.77\.0\.1:4101/)]);
    expect(await room.readRoles('lectern')).toEqual({ n1: 'voter' });
    network.heal();
    await room.stop('lectern');
  });

  it('three machines and a phone lose no write in a lesson', async () => {
    await walkThroughLesson(
      rooms[0],
      () => network.split([['n2', 'n3', 'n4'], ['n1']]),
      () => network.heal(),
    );
  });
});

// It is the same lesson, so only the full count plays both.
if (!hasNamespaces || scaled(2) > 1) {
  it('three machines on loopback and a phone lose no write in a lesson', async () => {
    const room = new Room();
    onTestFinished(() => room.end());
    await walkThroughLesson(
      room,
      () => room.stop('lectern', 'SIGKILL'),
      () => undefined,
    );
  });
}
