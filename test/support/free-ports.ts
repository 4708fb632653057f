import { findFreePorts, listen, RESERVATIONS } from '../../src/tools/supervisor/supervisor.ts';

/**
 * Returns the first of `count` consecutive free ports, and reserves them until this process ends. Otherwise a test that runs at the same
 * time could take one of them while the node that uses it does not listen.
 */
export async function reservePorts(count: number): Promise<number> {
  for (;;) {
    const first = await findFreePorts(count);
    const reserved = await Promise.all(Array.from({ length: count }, (_, at) => listen(first + at, RESERVATIONS)));
    for (const server of reserved) server?.unref();
    if (!reserved.includes(undefined)) return first;
  }
}
