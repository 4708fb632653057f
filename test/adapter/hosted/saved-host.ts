import type { Guest } from '../../../src/adapter/protocol/hosted/roster.ts';
import type { SavedMachine } from '../../../src/adapter/hosted/machine-folder.ts';
import { createMachineKey, signPart } from '../../../src/adapter/hosted/signatures.ts';

/** What a host with one node has saved after it has admitted these guests. */
export function createSavedHost(guests: readonly Guest[] = []): SavedMachine {
  const key = createMachineKey();
  const host: Guest = { id: 'n1', name: 'host', publicKey: key.publicKey, state: 'member' };
  const list = signPart({ guests: [host, ...guests], isClosed: false, version: 1 }, key);
  const roster = { list, places: [], slowMotion: { isOn: false, version: 0 } };
  return { version: 1, id: 'n1', nodes: ['n1'], secret: 'invitation', peerSecret: 'peers', key, roster };
}
