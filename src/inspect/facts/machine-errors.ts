import type { MachineReason } from '../model/fact.ts';
import { OF_CALLED_SERVER } from './open-files.ts';

/**
 * The words before the error of a socket in Go, Java, OVSDB and NuRaft. Without them, the error can be the peer's answer to an RPC, as in
 * `mmap: cannot allocate memory`.
 */
const OF_SOCKET = String.raw`(?:\b(?:socket|connect|bind|accept4?|read|write|setsockopt): |\bjava\.net\.\w+: |attempt failed \(|\berror \d+, )`;

const ofSocket = (error: string): RegExp => new RegExp(OF_SOCKET + error, 'i');

const machineErrors: readonly (readonly [MachineReason, RegExp])[] = [
  ['system-files', ofSocket('too many open files in system')],
  ['local-address', ofSocket("can(?:no|')t assign requested address")],
  ['buffer-space', ofSocket('no buffer space available')],
  ['memory', ofSocket('cannot allocate memory')],
];

/** Returns what the machine of the line's writer lacked for a connection. */
export function machineReasonIn(text: string): MachineReason | undefined {
  return text.includes(OF_CALLED_SERVER) ? undefined : machineErrors.find(([, pattern]) => pattern.test(text))?.[0];
}
