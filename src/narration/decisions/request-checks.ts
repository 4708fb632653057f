import type { ClientReply } from '../../kv/client-message.ts';
import { termAt } from '../../timeline/view/view.ts';
import { type CheckList, findEvent, type MessageOf, type TurnFacts } from './check-list.ts';
import type { Verdict } from './decision.ts';

// The checks of src/host/proposal-tracker.ts and read-tracker.ts, and of src/raft/proposal.ts and reads.ts.

export function checkCommand(list: CheckList, { requestId }: MessageOf<'client-request'>): Verdict {
  const { turn } = list;
  const isLeader = list.leads(true);
  if (isRepeat(turn, requestId)) return ignoreRepeat(list);
  const answer = findAnswer(turn, requestId);
  if (answer === 'busy' || answer === 'full' || answer === 'transferring') {
    list.tell('admission', { result: answer });
    if (answer === 'transferring' && turn.node.transferTo === undefined) {
      list.require(
        'end-transfer',
        (rules) => rules.transferAfterStepDown({ to: turn.node.id, untilUs: 0 }) === undefined,
      );
    }
    return 'refuses-request';
  }
  if (isLeader) return 'appends-command';
  return findEvent(turn, 'request-forwarded') === undefined ? 'refuses-request' : 'forwards-request';
}

export function checkRead(list: CheckList, { requestId, mode }: MessageOf<'client-read'>): Verdict {
  const { turn } = list;
  const { node, atUs, config } = turn;
  // A stale read passes no rule of Raft.
  if (mode === 'stale') return 'other-input';
  if (isRepeat(turn, requestId)) return ignoreRepeat(list);
  if (findAnswer(turn, requestId) === 'busy') {
    list.tell('admission', { result: 'busy' });
    return 'refuses-request';
  }
  if (!list.leads(true)) return mode === 'follower' && node.leader !== undefined ? 'queues-read' : 'refuses-request';

  const { heldUntilUs = 0, waitUntilUs } = node.lease;
  const hasLease =
    mode === 'lease' &&
    config.leases !== undefined &&
    list.judge('lease', (rules) => ({
      remainingUs: heldUntilUs - atUs,
      result: rules.isLeaseValid(atUs, heldUntilUs),
    })) &&
    (waitUntilUs === undefined ||
      list.judge('earlier-lease', (rules) => ({
        remainingUs: waitUntilUs - atUs,
        result: rules.isEarlierLeaseOver(atUs, waitUntilUs),
      })));
  const { deciding } = list;
  const { term, commitIndex } = node;
  const committed = { index: commitIndex, term: termAt(node, commitIndex) ?? 0 };
  const knows = list.judge('knows-commit', (rules) => ({
    committed,
    term,
    result: rules.canServeReads(committed.term, term),
  }));
  if (knows && deciding?.kind !== 'leads') list.deciding = deciding;
  return hasLease && knows ? 'confirms-read' : 'queues-read';
}

const takingEvents: ReadonlySet<string> = new Set([
  'entries-appended',
  'request-forwarded',
  'read-queued',
  'reads-ready',
]);

/** A node neither takes nor answers a request that it has already. */
function isRepeat(turn: TurnFacts, requestId: string): boolean {
  return findAnswer(turn, requestId) === undefined && !turn.events.some(({ type }) => takingEvents.has(type));
}

function ignoreRepeat(list: CheckList): Verdict {
  list.tell('admission', { result: 'repeat' });
  return 'ignores';
}

function findAnswer({ events }: TurnFacts, requestId: string): ClientReply['outcome']['type'] | undefined {
  for (const event of events) {
    if (event.type !== 'message-sent' || event.message.type !== 'client-reply') continue;
    if (event.message.requestId === requestId) return event.message.outcome.type;
  }
  return undefined;
}
