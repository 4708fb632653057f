import { MACHINE_PATH } from '../../attach/hosted/machine-protocol.ts';

const TIMEOUT_MS = 2_500;

/** Resolves to whether a parent process answers at `host:port`. A failed request, unlike a failed WebSocket, delays no later one. */
export function probeParent(address: string): Promise<boolean> {
  // A redirect could lead to an address that the page must not dial.
  const options = {
    method: 'HEAD',
    redirect: 'error',
    cache: 'no-store',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  } as const;
  return fetch(`http://${address}${MACHINE_PATH}`, options).then(
    () => true,
    () => false,
  );
}
