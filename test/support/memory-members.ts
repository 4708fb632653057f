import { WebSocket } from 'ws';
import type { OpenSocket } from '../../src/adapter/protocol/page-socket.ts';
import { type NodeStorage, StorageError } from '../../src/core/driver/ports.ts';
import { openMemoryStorage } from '../../src/core/storage/memory-database.ts';
import { type MemberFactory, NameTakenError } from '../../src/play/control/remote/tab-member.ts';
import { MemberService } from '../../src/play/member-worker/member-service.ts';

/** Starts the nodes that a tab runs in its worker, but in this process. Their disks stay in memory until they are forgotten. */
export function createMemoryMembers(openSocket: OpenSocket = (url) => new WebSocket(url)): MemberFactory {
  const disks = new Map<string, Awaited<ReturnType<typeof openMemoryStorage>>>();
  const locked = new Set<string>();
  return {
    remembered: () => undefined,
    remember: () => undefined,
    forget: async (node) => void disks.delete(node),
    async lock(node) {
      if (locked.has(node)) throw new NameTakenError(`${node} runs in another tab already.`);
      locked.add(node);
      return () => void locked.delete(node);
    },
    spawn(node, onMessage) {
      const service = new MemberService({
        post: (message) => queueMicrotask(() => onMessage(message)),
        openSocket,
        openDisk: async ({ cluster, hasBegun }) => {
          if (hasBegun && !disks.has(node)) throw new StorageError('corrupt', `The disk of ${node} is empty.`);
          const disk = disks.get(node) ?? (await openMemoryStorage({ cluster, node }));
          const recovered = await disk.load(disks.has(node));
          disks.set(node, disk);
          const storage = { write: (write) => disk.write(write), close: async () => undefined } as NodeStorage;
          return { storage, recovered };
        },
      });
      return { postMessage: (message) => service.handle(message), terminate: () => service.close() };
    },
  };
}
