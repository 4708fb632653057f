import { isDeepStrictEqual } from 'node:util';
import type { Check, Decision, Duty } from '../../../src/narration/decisions/decision.ts';
import { defaultRules, type Rules } from '../../../src/raft/rules.ts';
import type { Configuration, NodeId } from '../../../src/raft/types.ts';
import type { Call, Step } from './record-steps.ts';

/** Reports a fault if the two differ. */
export type Compare = (subject: string, shown: unknown, real: unknown) => void;

export const dutyRules: Readonly<Record<Duty, keyof Rules>> = {
  'answer-stale-term': 'repliesToStaleTerm',
  'keep-vote': 'voteAfterStepDown',
  'save-vote': 'voteToPersist',
  'save-term': 'termToPersist',
  'save-before-sending': 'sendAfterWrite',
  'save-before-acknowledging': 'acknowledgeAfterWrite',
  'keep-log': 'lastIndexAfterElection',
  'reset-match-index': 'matchIndexAfterElection',
  'append-no-op': 'appendsNoOp',
  'skip-pre-vote': 'skipsPreVote',
  'end-transfer': 'transferAfterStepDown',
};

/** A decision must show each call of these rules. */
const alwaysShown: ReadonlySet<string> = new Set<keyof Rules>([
  'checkVote',
  'isUpToDate',
  'countsVote',
  'countsPreVote',
  'matchesPrevLog',
  'followerCommitIndex',
  'compareMatchIndex',
  'isFreshRefusal',
  'canCommit',
  'isStaleSnapshot',
  'isNextChunk',
  'keepsLogAfterSnapshot',
  'isLeaseValid',
  'hasRecentContact',
]);

const isBroken = ({ result, demanded }: Call): boolean => result !== demanded;

/** The real result of a check, and the one that Raft demands. Undefined if the node has not compared those values. */
type Truth = Pick<Call, 'result' | 'demanded'> | undefined;

const unbroken = (result: unknown): Truth => ({ result, demanded: result });
const convert = (truth: Truth, change: (result: unknown) => unknown): Truth =>
  truth && { result: change(truth.result), demanded: change(truth.demanded) };

/** Finds the next call that starts with these arguments. */
type Take = (rule: keyof Rules, ...args: readonly unknown[]) => Call | undefined;

/** The highest matchIndex that Raft allows for a peer, by its replies in this term. */
type MatchLimit = (peer: NodeId) => number;

export function compareChecks({ checks, input }: Decision, step: Step, compare: Compare, limitOf: MatchLimit): void {
  const shown = new Set<string>();
  let position = 0;
  const take: Take = (rule, ...args) => {
    const found = step.calls.findIndex(
      (call, place) => place >= position && call.rule === rule && args.every((arg, at) => arg === call.args[at]),
    );
    position = Math.max(position, found + 1);
    shown.add(rule);
    return step.calls[found];
  };
  for (const check of checks) {
    const truth = findRuledTruth(check, step, take, limitOf);
    compare(
      `the check ${check.kind}`,
      [check.values.result, check.demanded],
      truth && [truth.result, truth.demanded === truth.result ? undefined : truth.demanded],
    );
    if (check.kind === 'duty') shown.add(dutyRules[check.values.duty]);
  }
  if (step.after.isHalted) return;
  if (input.type === 'message' && 'transfer' in input.message) shown.add('hasRecentContact');
  const missing = step.calls.filter(
    (call) => !shown.has(call.rule) && (alwaysShown.has(call.rule) || omitsDuty(call, step)),
  );
  compare(
    'calls without a check',
    [],
    missing.map(({ rule }) => rule),
  );
}

function omitsDuty(call: Call, { before, after, sent }: Step): boolean {
  if (!isBroken(call)) return false;
  // Each write repeats the term and the vote. A transfer that has not ended shows at the next request.
  if (call.rule === 'termToPersist') return before.term !== after.term;
  if (call.rule === 'voteToPersist') return before.term !== after.term || before.votedFor !== after.votedFor;
  if (call.rule === 'sendAfterWrite') {
    return sent.some(
      ({ message }) => !message.type.startsWith('read-index') && !('success' in message && message.success),
    );
  }
  return call.rule !== 'transferAfterStepDown' && Object.values<string>(dutyRules).includes(call.rule);
}

function isMajority({ voters, outgoing }: Configuration, nodes: readonly NodeId[]): boolean {
  return [voters, outgoing].every(
    (set) => set.length === 0 || 2 * set.filter((id) => nodes.includes(id)).length > set.length,
  );
}

const areSame = (one: readonly NodeId[], other: readonly NodeId[]): boolean =>
  isDeepStrictEqual(new Set(one), new Set(other));

function findRuledTruth(check: Check, step: Step, take: Take, limitOf: MatchLimit): Truth {
  const { kind, values } = check;
  const { node, before, after, calls } = step;
  const callOf = (name: keyof Rules): Call | undefined => calls.find(({ rule }) => rule === name);
  const counted = [
    ...(before.isVoter ? [node] : []),
    ...before.peers.flatMap(({ id, isCounted }) => (isCounted ? id : [])),
  ];
  switch (kind) {
    case 'term':
      return take('compareTerms', values.messageTerm, values.currentTerm);
    case 'vote':
      return values.term === after.term ? take('checkVote', values.votedFor, values.candidate) : undefined;
    case 'up-to-date':
      return take(
        'isUpToDate',
        values.candidateEnd.term,
        values.candidateEnd.index,
        values.ownEnd.term,
        values.ownEnd.index,
      );
    case 'counts-vote': {
      const { role, term, replyTerm, isCounted, isPreVote } = values;
      return take(isPreVote ? 'countsPreVote' : 'countsVote', role, isPreVote ? term - 1 : term, replyTerm, isCounted);
    }
    case 'vote-majority': {
      // The next election, or a step-down, has cleared the votes.
      const hasMovedOn = after.term > before.term || after.role === 'follower';
      const [input] = step.inputs;
      const last = input?.type === 'message' && 'granted' in input.message && input.message.granted ? input.from : node;
      const earlier = callOf('canCampaign') === undefined ? before.votes : {};
      const votes = hasMovedOn ? { ...earlier, [last]: true } : after.votes;
      if (
        !areSame(
          values.voters,
          counted.filter((id) => votes[id] === true),
        )
      ) {
        return undefined;
      }
      const demanded = isMajority(before.configuration, values.voters);
      if (values.isPreVote) return { result: after.term > before.term, demanded };
      // The node does not count before its own vote is on disk.
      return {
        result: callOf('sendAfterWrite')?.result === 0 ? callOf('lastIndexAfterElection') !== undefined : demanded,
        demanded,
      };
    }
    case 'prev-log': {
      const compacted = take('isCompacted', values.prev.index);
      if (compacted === undefined || values.lastIndex !== before.lastIndex) return undefined;
      return compacted.result === true
        ? unbroken('compacted')
        : take('matchesPrevLog', values.prev.term, values.ownTerm);
    }
    case 'entries': {
      const written = step.effects.find((effect) => effect.type === 'persist')?.entries[0];
      if (!after.isHalted && (written?.index !== values.next?.index || written?.term !== values.next?.term)) {
        return undefined;
      }
      if (!calls.some(({ rule, result }) => rule === 'conflicts' && result === true)) {
        return unbroken(after.lastIndex > before.lastIndex ? 'new' : 'known');
      }
      const call = take('conflicts', values.ownTerm, values.next?.term);
      return (
        call &&
        (isBroken(call) ? { result: 'rewritten', demanded: check.demanded ?? 'any other' } : unbroken('conflict'))
      );
    }
    case 'leader-commit':
      if (values.commitIndex !== before.commitIndex) return undefined;
      return convert(take('followerCommitIndex', values.leaderCommit, values.confirmed), (index) =>
        Math.max(Number(index), before.commitIndex),
      );
    case 'leads':
      if (values.role !== before.role || values.term !== before.term || values.leader !== before.leader) {
        return undefined;
      }
      // A timer and the host look at the role themselves.
      return take('actsAsLeader', values.role) ?? unbroken(before.role === 'leader');
    case 'match-index':
      return take('compareMatchIndex', values.reported, values.known);
    case 'refusal':
      return withMatchLimit(
        take('isFreshRefusal', values.prevLogIndex, values.nextIndex, values.matchIndex),
        limitOf(values.peer),
      );
    case 'uncommitted':
      return take('raisesCommitIndex', values.index, values.commitIndex);
    case 'earlier-lease': {
      const hasEnded = step.effects.some(
        (effect) => effect.type === 'event' && effect.event.type === 'lease-wait-ended',
      );
      return withRemainder(take('isEarlierLeaseOver'), values.remainingUs) ?? (hasEnded ? unbroken(true) : undefined);
    }
    case 'replicas': {
      const own = take('ownMatchIndex');
      // The commit may have removed the peer that has answered.
      const [input] = step.inputs;
      const answered =
        input?.type === 'message' && 'matchIndex' in input.message
          ? [{ id: input.from, matchIndex: input.message.matchIndex }]
          : [];
      const peers = [...after.peers, ...answered, ...before.peers];
      const holdersBy = (ownIndex: unknown): NodeId[] =>
        counted.filter(
          (id) => Number(id === node ? ownIndex : peers.find((peer) => peer.id === id)?.matchIndex) >= values.index,
        );
      if (own === undefined || !areSame(values.holders, holdersBy(own.result))) return undefined;
      return {
        result: callOf('canCommit') !== undefined,
        demanded: isMajority(
          before.configuration,
          holdersBy(own.demanded).filter((id) => id === node || limitOf(id) >= values.index),
        ),
      };
    }
    case 'own-term':
      return take('raisesCommitIndex', values.entry.index) && take('canCommit', values.entry.term, values.term);
    case 'new-snapshot':
      return convert(take('isStaleSnapshot', values.lastIndex, values.commitIndex), (isStale) => isStale === false);
    case 'next-chunk':
      return take('isNextChunk', values.offset, values.heldBytes);
    case 'snapshot-log':
      return take('keepsLogAfterSnapshot', values.last.term, values.ownTerm);
    case 'lease':
      return before.hasGivenUpLease ? unbroken(false) : withRemainder(take('isLeaseValid'), values.remainingUs);
    case 'knows-commit':
      return take('canServeReads', values.committed.term, values.term);
    case 'duty': {
      const isOmitted =
        values.duty === 'end-transfer'
          ? before.isTransferring
          : calls.some((call) => call.rule === dutyRules[values.duty] && isBroken(call));
      return { result: !isOmitted, demanded: true };
    }
    default:
      return findToldTruth(check, step, take);
  }
}

function withMatchLimit(call: Call | undefined, limit: number): Truth {
  if (call === undefined) return undefined;
  const [prevLogIndex, nextIndex, matchIndex, state] = call.args;
  const demanded: unknown = Reflect.apply(defaultRules.isFreshRefusal, undefined, [
    prevLogIndex,
    nextIndex,
    Math.min(Number(matchIndex), limit),
    state,
  ]);
  return { result: call.result, demanded };
}

/** The node measures by its own clock, which may drift. */
function withRemainder(call: Call | undefined, remainingUs: number): Truth {
  const ownUs = Math.max(0, Number(call?.args[1]) - Number(call?.args[0]));
  return Math.abs(ownUs - Math.max(0, remainingUs)) <= ownUs / 2 + 2 ? call : undefined;
}

function findToldTruth(
  { kind, values }: Check,
  { node, before, after, inputs: [input], calls, effects }: Step,
  take: Take,
): Truth {
  const { from, message } = input?.type === 'message' ? input : { from: undefined, message: undefined };
  const peer = before.peers.find(({ id }) => id === from);
  switch (kind) {
    case 'sender':
      return peer === undefined
        ? unbroken('not-member')
        : convert(take('isDiskOfMember'), (isOwn) => isOwn === false && 'other-disk');
    case 'removal':
      return unbroken(after.removedAt !== values.index);
    case 'no-recent-leader': {
      const call = take('hasRecentContact');
      return call?.args[2] === values.timeoutMs * 1_000 ? unbroken(call.result === false) : undefined;
    }
    case 'own-vote-saved':
      return unbroken(after.isVoteSaved);
    case 'may-campaign': {
      if (before.removedAt !== undefined) return values.standing === 'removed' ? unbroken(false) : undefined;
      if (
        values.standing === 'removed' ||
        (values.standing === 'learner' && !before.configuration.learners.includes(node))
      ) {
        return undefined;
      }
      return take('canCampaign', values.standing === 'voter');
    }
    case 'awaited-chunk':
      return unbroken(
        message?.type === 'install-snapshot-reply' &&
          isDeepStrictEqual(peer?.awaited, [message.lastIndex, values.offset]),
      );
    case 'quorum-contact':
      if (values.timeoutMs * 1_000 !== before.config.electionTimeoutMaxUs) return undefined;
      // The node skips the rule while its last result must still hold. A commit that changes the members makes it call the rule later.
      if (
        after.role === 'leader' &&
        calls.find(({ rule }) => /^can(?:KeepLeading|Commit)$/.test(rule))?.rule === 'canCommit'
      ) {
        return unbroken(before.config.checkQuorum);
      }
      return take('canKeepLeading') ?? unbroken(before.config.checkQuorum);
    case 'lease-renewed':
      return take('canLeadWithoutRenewal');
    case 'admission': {
      const reason = effects.find(
        (effect) => effect.type === 'proposal-refused' || effect.type === 'read-refused',
      )?.reason;
      // After a refusal, the host can propose an entry of its own, which carries its time.
      const isOwnProposal = input?.type === 'propose' && JSON.stringify(input.command).includes('node clock');
      if (!isOwnProposal && (reason === 'transferring' || reason === 'too-many-pending')) {
        return unbroken(reason === 'transferring' ? reason : 'busy');
      }
      // The host decides the rest, before the core gets the request, or before it is forwarded.
      const isByHost = reason === 'not-leader' || isOwnProposal || !calls.some(({ rule }) => rule === 'actsAsLeader');
      return unbroken(isByHost && values.result !== 'transferring' && values.result);
    }
    default:
      return undefined;
  }
}
