import { WebSocket } from 'ws';
import { RemoteCluster } from '../../../src/play/control/remote/remote-cluster.ts';

/** Attaches to a cluster like a page, at the address of any node. */
export function attachTo(address: string, token: string): Promise<RemoteCluster> {
  return RemoteCluster.attach({
    address,
    token,
    frames: (callback) => {
      const timer = setInterval(() => callback(performance.now()), 10);
      return () => clearInterval(timer);
    },
    openSocket: (url) => new WebSocket(url),
    nowUs: () => Math.floor((performance.timeOrigin + performance.now()) * 1_000),
    clientName: `page-${crypto.randomUUID()}`,
  });
}
