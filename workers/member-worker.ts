import { openBrowserStorage } from '../src/core/storage/browser-storage.ts';
import type { ToMember } from '../src/play/member-worker/member-protocol.ts';
import { MemberService } from '../src/play/member-worker/member-service.ts';
import { openNodeSocket } from '../src/play/member-worker/node-socket.ts';

/** The worker's entry point: runs a member of a real cluster on an IndexedDB database. */
const service = new MemberService({
  post: (message) => postMessage(message),
  openSocket: openNodeSocket,
  openDisk: async ({ node, cluster, database, hasBegun }) => {
    // The other members rely on this node's votes and entries, also after a power failure.
    const storage = await openBrowserStorage(database, { cluster, node }, 'strict');
    return { storage, recovered: await storage.load(hasBegun) };
  },
});

addEventListener('message', ({ data }: MessageEvent<ToMember>) => service.handle(data));
