import { once } from 'node:events';
import { createServer } from 'node:http';
import { EXIT } from '../../../../src/cli/terminal/terminal.ts';
import { openListeners } from '../../../../src/adapter/server/net/listeners.ts';
import { ClusterNode } from '../../../../src/adapter/server/node/cluster-node.ts';
import { PEER_PATH } from '../../../../src/adapter/server/peers/handshake.ts';
import { StorageError } from '../../../../src/core/driver/ports.ts';
import type { FromParent, NodeProcessOptions, ToParent } from './process-messages.ts';
import { NodeDisk } from '../../../../src/adapter/server/disk/node-disk.ts';

/** Runs one node and talks to the test over an IPC channel. */
async function run({ hosts, port, addresses, ...options }: NodeProcessOptions): Promise<void> {
  const disk = await NodeDisk.open(options.folder, { cluster: options.cluster, node: options.id });
  const node = await ClusterNode.open({ ...options, addresses: new Map(addresses) }, disk);
  node.onFailure(({ message }) => stopWith(message));
  const server = createServer((_request, response) => response.writeHead(404).end());
  server.on('upgrade', (request, socket, head) => {
    if (request.url === PEER_PATH) node.transport.handleUpgrade(request, socket, head);
    else socket.destroy();
  });
  process.on('message', (message: FromParent) => void handleMessage(node, message));
  // Ends the process if the test crashes.
  process.on('disconnect', () => process.exit(0));
  const [first, ...others] = hosts.map((host) => ({ host, port }));
  server.listen(first);
  await once(server, 'listening');
  await openListeners(server, others);
  sendToParent({ type: 'ready' });
}

async function handleMessage(node: ClusterNode, message: FromParent): Promise<void> {
  if (message.type === 'ask') {
    const { requestId } = message.message;
    node.request(message.message, (outcome, answeredBy) =>
      sendToParent({
        type: 'answer',
        reply: { type: 'client-reply', requestId, outcome, ...(answeredBy && { answeredBy }) },
      }),
    );
    return;
  }
  const { callId, call } = message;
  sendToParent({ type: 'result', callId, value: await execute(node, call) });
}

async function execute(node: ClusterNode, call: Extract<FromParent, { type: 'call' }>['call']): Promise<unknown> {
  switch (call.type) {
    case 'status':
      return {
        ...node.status(),
        store: Object.fromEntries(node.store.entries()),
        rss: process.memoryUsage().rss,
        wallMs: Date.now(),
        nowUs: node.nowUs(),
      };
    case 'change-membership':
      return node.changeMembership(call.change);
    case 'transfer':
      return node.transfer(call.to);
    case 'take-snapshot':
      return node.takeSnapshot();
    case 'set-quality':
      return node.faults?.setQuality(call.to, call.quality);
    case 'cut':
      return node.faults?.cut(call.to);
    case 'heal':
      return node.faults?.heal();
    case 'close':
      return node.close();
  }
}

function sendToParent(message: ToParent): void {
  if (process.connected) process.send?.(message);
}

function stopWith(message: string): void {
  process.stderr.write(`${message}\n`, () => process.exit(EXIT.stopped));
}

process.once('message', (options: NodeProcessOptions) => {
  run(options).catch((error: unknown) => {
    stopWith(error instanceof StorageError ? error.message : String(error));
  });
});
