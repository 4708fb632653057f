import { setTimeout as sleep } from 'node:timers/promises';
import { type EtcdClient, EtcdError } from './etcd-client.ts';
import type { MemberIds } from './member-log.ts';
import type { MembershipChange } from '../../core/raft/membership-change.ts';
import type { NodeId } from '../../core/raft/types.ts';

export const NOT_IN_PAGE = 'A page cannot run a member of etcd.';

/** How long and how often a membership change is tried while it is too early for it, milliseconds. */
const RETRY_FOR_MS = 15_000;
const RETRY_EVERY_MS = 100;
/** A learner has not caught up yet, or members have been connected for less than 5 s. */
const TOO_EARLY = /in sync with leader|unhealthy cluster/;

const TCP = 'The members of etcd are connected by TCP';

/** Why no cluster of etcd can do an action, a membership change or a quality of links, by its name. */
export const impossibleActions: Readonly<Record<string, string>> = {
  'time-out-now': 'etcd has no command for that. Transfer the leadership, or pause the leader.',
  snapshot: 'etcd decides itself when it takes a snapshot.',
  demote: 'etcd cannot take the vote from a member. Remove it and add a learner.',
  replace: 'etcd takes no other disk for a member. Remove it and add a new one.',
  'set-voters': 'etcd changes one member at a time.',
  'leave-joint': 'etcd changes one member at a time.',
  loss: `${TCP}, which loses no messages. Cut the link or slow it down.`,
  duplication: `${TCP}, which repeats no messages.`,
  reordering: `${TCP}, which keeps the order of messages.`,
  replay: `${TCP}, which repeats no messages.`,
  join: NOT_IN_PAGE,
};

/** How long a refusal of a transfer is waited for, milliseconds. */
const TRANSFER_MS = 1_000;

/** Asks a member to transfer its leadership. Rejects with an EtcdError if it refuses. */
export async function transferLeadership(to: NodeId, from: EtcdClient, ids: MemberIds): Promise<void> {
  const transferred = from.call('maintenance/transfer-leadership', { targetID: idOf(to, ids) });
  transferred.catch(() => undefined);
  // etcd answers only when the next leader leads, which may never happen.
  await Promise.race([transferred, sleep(TRANSFER_MS)]);
}

/** Promotes or removes a member. Rejects with an EtcdError if the cluster refuses. */
export async function changeMember(change: MembershipChange, client: EtcdClient, ids: MemberIds): Promise<void> {
  if (change.type !== 'remove' && change.type !== 'promote' && change.type !== 'add-voter') {
    throw new Error(impossibleActions[change.type]);
  }
  const path = change.type === 'remove' ? 'cluster/member/remove' : 'cluster/member/promote';
  const body = { ID: idOf(change.node, ids) };
  await retryWhileEarly(() => client.call(path, body));
}

/** Tries again while etcd refuses a membership change because it is too early. */
export async function retryWhileEarly<Answer>(change: () => Promise<Answer>): Promise<Answer> {
  const untilMs = performance.now() + RETRY_FOR_MS;
  for (;;) {
    try {
      return await change();
    } catch (error) {
      const isTooEarly = error instanceof EtcdError && TOO_EARLY.test(error.message);
      if (!isTooEarly || performance.now() > untilMs) throw error;
    }
    await sleep(RETRY_EVERY_MS);
  }
}

/** An ID as etcd takes it: in decimal digits. */
function idOf(node: NodeId, ids: MemberIds): string {
  const id = ids.idOf(node);
  if (id === undefined) throw new Error(`The ID of ${node} is not known yet.`);
  return BigInt(`0x${id}`).toString();
}
