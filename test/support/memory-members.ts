import { DataLostError, type MemberFactory } from '../../src/play/control/remote/remote-member.ts';
import type { NodeStorage } from '../../src/core/driver/ports.ts';
import { openMemoryStorage } from '../../src/core/storage/memory-storage.ts';
import { MemberRuntime } from '../../workers/member-runtime.ts';

/** Starts the nodes that a tab runs in its worker, but in this process. Their disks stay in memory until they are forgotten. */
export function createMemoryMembers(): MemberFactory {
  const disks = new Map<string, Awaited<ReturnType<typeof openMemoryStorage>>>();
  return {
    remembered: () => undefined,
    forget: async (node) => void disks.delete(node),
    async start(node, cluster, config, ports, how) {
      if (how?.isReturn === true && !disks.has(node)) throw new DataLostError(`The disk of ${node} is empty.`);
      const disk = disks.get(node) ?? (await openMemoryStorage({ cluster, node }));
      const recovered = await disk.load(disks.has(node));
      disks.set(node, disk);
      const storage = { write: (write) => disk.write(write), close: async () => undefined } as NodeStorage;
      const start = { type: 'start', node, cluster, database: '', config, hasBegun: false } as const;
      const runtime = new MemberRuntime(start, storage, recovered, (message) => {
        if (message.type === 'send') ports.onSend(message.envelope);
        else if (message.type === 'events') ports.onEvents(message.events);
        else if (message.type === 'failed') ports.onFailure(message.message);
      });
      return {
        node,
        receive: (envelope) => runtime.receive(envelope),
        reportState: () => runtime.reportState(),
        ask: (request) => runtime.ask(request),
        setSlowMotion: (isOn) => runtime.setSlowMotion(isOn),
        stop: () => runtime.stop(),
      };
    },
  };
}
