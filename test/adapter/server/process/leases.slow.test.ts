import { afterEach, describe, expect, it } from 'vitest';
import type { ClientRead, ClientReply, ClientRequest } from '../../../../src/core/kv/client-message.ts';
import { eventually } from '../../../support/eventually.ts';
import type { NodeProcess } from './node-process.ts';
import { ProcessCluster, processConfig } from './process-cluster.ts';
import { isPosix } from '../../../support/platform.ts';

const ids = ['n1', 'n2', 'n3'];

let cluster: ProcessCluster;
let count = 0;
afterEach(() => cluster.end());

async function startCluster(): Promise<void> {
  cluster = new ProcessCluster(ids, { config: { ...processConfig, leases: { durationMs: 100, driftPpm: 10_000 } } });
  await cluster.startAll();
}

/** Resolves to the reply of that process. */
function request(process: NodeProcess, message: ClientRequest | ClientRead): Promise<ClientReply['outcome']> {
  return new Promise((resolve) => {
    const listener = (from: string, { requestId, outcome }: ClientReply): void => {
      if (from !== process.id || requestId !== message.requestId) return;
      cluster.listeners.delete(listener);
      resolve(outcome);
    };
    cluster.listeners.add(listener);
    process.ask(message);
  });
}

function createLeaseRead(): ClientRead {
  count += 1;
  return { type: 'client-read', requestId: `read ${count}`, key: 'x', mode: 'lease', notBefore: 0 };
}

/** Writes through the current leader, which must not be the given node. Returns the leader. */
async function writeValue(value: string, except?: string): Promise<NodeProcess> {
  count += 1;
  const operation = { type: 'set', key: 'x', value } as const;
  const command = { client: `c${count}`, sequence: 1, firstUnanswered: 1, operation };
  const leader = await cluster.waitForLeader(except);
  const outcome = await request(leader, { type: 'client-request', requestId: `write ${count}`, command });
  return outcome.type === 'applied' ? leader : writeValue(value, except);
}

/** Writes the value, and returns a leader that has then read it under a lease. On a busy machine, the leader can change in between. */
function writeAndReadUnderLease(value: string): Promise<NodeProcess> {
  return eventually('a read under a lease', async () => {
    const leader = await writeValue(value);
    const outcome = await request(leader, createLeaseRead());
    if (outcome.type !== 'read' || outcome.via !== 'lease') return undefined;
    expect(outcome.result).toMatchObject({ type: 'ok', value });
    return leader;
  });
}

describe('A leader process with leases', () => {
  it.runIf(isPosix)('answers no stale read after it was suspended for longer than its lease', async () => {
    await startCluster();
    for (let round = 0; round < 2; round++) {
      const leader = await writeAndReadUnderLease(`old ${round}`);
      leader.signal('SIGSTOP');
      // It reads the request when it resumes, before it can learn of another leader.
      const answer = request(leader, createLeaseRead());
      await writeValue(`new ${round}`, leader.id);
      leader.signal('SIGCONT');
      expect(await answer).toMatchObject({ type: 'not-leader' });
    }
  });

  it.runIf(isPosix)('answers no read when it cannot renew its lease', async () => {
    await startCluster();
    const leader = await writeAndReadUnderLease('old');
    const others = ids.filter((id) => id !== leader.id).map((id) => cluster.node(id));
    for (const other of others) other.signal('SIGSTOP');
    await eventually('it steps down', async () => ((await leader.status())?.role !== 'leader' ? true : undefined));
    expect(await request(leader, createLeaseRead())).toMatchObject({ type: 'not-leader' });
    for (const other of others) other.signal('SIGCONT');
    await writeAndReadUnderLease('new');
  });
});
