import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { SavedMachine } from '../../src/adapter/hosted/machine-folder.ts';
import { RunningCommand } from '../cli/run-whitewater.ts';
import { reservePorts } from '../support/free-ports.ts';
import { listMachineFolders, type Release } from './releases.ts';

type Fact = Readonly<Record<string, unknown>>;

export interface StoredMachines {
  /** The port of the host. The guest has the next one. */
  readonly port: number;
  readonly invitation: string;
  /** Each resolves to the first line that its command prints. The commands end with the test. */
  readonly startHost: () => Promise<Fact>;
  readonly startGuest: () => Promise<Fact>;
}

/** A machine dials the addresses in its roster, where another program may listen. Returns the new port of the host. */
async function moveToReservedPorts(folder: string): Promise<number> {
  const paths = (await listMachineFolders(folder)).map((machine) => join(machine, 'machine.json'));
  const { places } = (JSON.parse(await readFile(paths[0] ?? '', 'utf8')) as SavedMachine).roster;
  const stored = [...places, ...places.flatMap(({ nodes }) => nodes)].map(({ address }) => address);
  const port = await reservePorts(stored.length);
  const move = (address: string): string => `127.0.0.1:${port + stored.indexOf(address)}`;
  for (const path of paths) await writeFile(path, (await readFile(path, 'utf8')).replaceAll(/127\.0\.0\.1:\d+/g, move));
  return port;
}

/** Unpacks the folders of `host` and `join`, and starts neither. */
export async function unpackMachines(release: Release): Promise<StoredMachines> {
  const folder = await release.unpack('machine-folders.tar.gz');
  const port = await moveToReservedPorts(folder);
  const start = (args: readonly string[], data: string, fact: string): Promise<Fact> => {
    const flags = ['--address', '127.0.0.1', '--data', join(folder, data), '--json'];
    const command = new RunningCommand([...args, ...flags], { XDG_STATE_HOME: folder });
    onTestFinished(async () => void (await command.end()));
    return command.waitForFact(fact);
  };
  const invitation = `http://127.0.0.1:${port}/#join=${release.expected.hosted.secret}`;
  return {
    port,
    invitation,
    startHost: () => start(['host', '--no-open', '--port', String(port)], 'host-data', 'hosting'),
    startGuest: () => start(['join', invitation, '--port', String(port + 1)], 'guest-data', 'joined'),
  };
}
