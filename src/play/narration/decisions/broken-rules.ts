import type { CheckKind, Comparison, Count, Duty } from '../../../core/raft/check.ts';
import { defaultRules, type Rules, rulesOf, type SabotageName, sabotageNames } from '../../../core/raft/rules.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { isQuorum, tallyVoters } from '../../../core/timeline/view/quorum.ts';
import type { Check, CheckOf } from './decision.ts';

// A node notes only what its own rules say. The same values in the intact rule give the result that Raft demands. For example, a node
// with `figure-8` notes { entry term 2, own term 4, result true }, and the intact `canCommit(2, 4)` is false.

type Judge<Kind extends CheckKind> = (values: Comparison<Kind>, rules: Rules) => Comparison<Kind>['result'];

function reachesQuorum({ configuration, voters, learners }: Count, rules: Rules, unsaved?: NodeId): boolean {
  const counts = (id: NodeId): boolean =>
    id === unsaved ? rules.ownMatchIndex(0, 1) > 0 : voters.includes(id) || learners.includes(id);
  return isQuorum(tallyVoters(rules, configuration, counts));
}

/** For each kind of check whose rule a run can break: that rule, called with the noted values. */
const judges: { readonly [Kind in CheckKind]?: Judge<Kind> } = {
  term: ({ messageTerm, currentTerm }, rules) => rules.compareTerms(messageTerm, currentTerm),
  vote: ({ votedFor, candidate, isOtherDisk }, rules) => rules.checkVote(votedFor, candidate, isOtherDisk),
  'up-to-date': ({ candidateEnd, ownEnd }, rules) =>
    rules.isUpToDate(candidateEnd.term, candidateEnd.index, ownEnd.term, ownEnd.index),
  'counts-vote': ({ role, term, replyTerm, isCounted, isPreVote, result }, rules) =>
    isPreVote ? result : rules.countsVote(role, term, replyTerm, isCounted),
  'vote-majority': (count, rules) => reachesQuorum(count, rules),
  'round-majority': (count, rules) => reachesQuorum(count, rules),
  replicas: (count, rules) => reachesQuorum(count, rules, count.unsaved),
  'prev-log': ({ prev, ownTerm, result }, rules) =>
    result === 'compacted' ? result : rules.matchesPrevLog(prev.term, ownTerm),
  entries: ({ first, next, ownTerm, result }, rules) => {
    if (next !== undefined && ownTerm !== undefined) return rules.conflicts(ownTerm, next.term) ? 'conflict' : 'known';
    // The entries before `next` have the same term in both logs.
    return next?.index !== first && rules.conflicts(1, 1) ? 'conflict' : result;
  },
  'leader-commit': ({ leaderCommit, commitIndex, confirmed, lastIndex }, rules) =>
    Math.max(commitIndex, rules.followerCommitIndex(leaderCommit, confirmed, lastIndex)),
  'own-term': ({ entry, term }, rules) => rules.canCommit(entry.term, term),
  'commit-at-start': ({ snapshotIndex, lastIndex }, rules) => rules.commitIndexAtStart(snapshotIndex, lastIndex),
  'new-snapshot': ({ lastIndex, commitIndex }, rules) => !rules.isStaleSnapshot(lastIndex, commitIndex),
  'snapshot-log': ({ last, ownTerm }, rules) => rules.keepsLogAfterSnapshot(last.term, ownTerm),
  compaction: ({ snapshotIndex, keepEntries, lastApplied }, rules) =>
    rules.compactionIndex(snapshotIndex, keepEntries, lastApplied),
  'knows-commit': ({ committed, term }, rules) => rules.canServeReads(committed.term, term),
  'read-round': ({ round, confirmedRound }, rules) => rules.isReadConfirmed(confirmedRound, round),
  'read-applied': ({ index, lastApplied }, rules) => rules.isReadApplied(index, lastApplied),
  'lease-length': ({ ageUs, durationUs, driftPpm }, rules) =>
    rules.leaseStartUs(-ageUs, 0) + rules.heldLeaseUs(durationUs, driftPpm),
  'lease-promise': ({ durationUs, driftPpm, isRestart }, rules) => {
    const spanUs = rules.promisedLeaseUs(durationUs, driftPpm);
    return isRestart ? rules.promiseAfterRestart(true, spanUs) : spanUs;
  },
  'earlier-lease': ({ remainingUs }, rules) => rules.isEarlierLeaseOver(0, remainingUs),
  'needs-joint': ({ changed, isAsked }, rules) => isAsked || rules.needsJoint(changed),
  'change-committed': ({ index, commitIndex }, rules) => !rules.isChangePending(index, commitIndex),
  'term-committed': ({ commitTerm, term }, rules) => rules.hasCommittedInTerm(commitTerm, term),
  'removal-committed': ({ index, commitIndex }, rules) => rules.stepsDownWhenRemoved(index, commitIndex),
  'member-disk': (_, rules) => rules.isDiskOfMember('the member’s', 'another'),
  'own-disk': (_, rules) => rules.isDiskOfMember('the addressee’s', 'another'),
  // A node notes a duty only if it leaves it out.
  duty: () => true,
};

const neglectedBy: Readonly<Record<Duty, readonly SabotageName[]>> = {
  'answer-stale-term': ['stale-term-unanswered'],
  'keep-vote': ['vote-cleared-on-step-down'],
  'save-vote': ['vote-not-on-disk'],
  'save-term': ['term-not-on-disk'],
  'save-before-sending': ['vote-before-disk'],
  'save-before-acknowledging': ['acknowledged-before-disk'],
  'keep-log': ['new-leader-drops-tail'],
  'reset-match-index': ['match-index-kept'],
  'append-no-op': ['no-op-left-out'],
  'skip-pre-vote': ['timeout-now-asks-first'],
  'end-transfer': ['transfer-outlives-term'],
  'give-up-lease': ['lease-kept-in-transfer'],
  'use-snapshot-members': ['stale-membership-after-snapshot', 'born-membership-at-restart'],
  'abandon-writes': ['writes-outlive-leadership'],
};

/** These checks rest on one rule, so its demonstration fits whatever their values are. */
const brokenBy: Readonly<Partial<Record<CheckKind, SabotageName>>> = {
  vote: 'votes-for-everyone',
  'up-to-date': 'longer-log-wins',
  'vote-majority': 'half-is-majority',
  replicas: 'half-is-majority',
  'own-term': 'figure-8',
  'own-vote-saved': 'vote-before-disk',
  'round-reply': 'late-answer-confirms-read',
};

const rulesBrokenBy = new Map(sabotageNames.map((name) => [name, rulesOf([name])]));

/** The result of the check by other rules. */
export function judge<Kind extends CheckKind>(
  { kind, values }: CheckOf<Kind>,
  rules: Rules,
): Comparison<Kind>['result'] {
  const judgeValues: Judge<Kind> | undefined = judges[kind];
  return judgeValues === undefined ? values.result : judgeValues(values, rules);
}

/** Adds the result that Raft demands, if the broken rules of the run have led to another one. */
export function addDemanded<Kind extends CheckKind>(
  check: CheckOf<Kind>,
  sabotages: readonly SabotageName[] = [],
): CheckOf<Kind> {
  const demanded = sabotages.length === 0 ? check.values.result : judge(check, defaultRules);
  return demanded === check.values.result ? check : { ...check, demanded };
}

/** The broken rule of the run that has changed the result. For an intact check, a rule whose run shows what the check is for. */
export function findSabotage(check: Check, sabotages: readonly SabotageName[] = []): SabotageName | undefined {
  if (check.kind === 'duty') return neglectedBy[check.values.duty].find((name) => sabotages.includes(name));
  const demanded = judge(check, defaultRules);
  const changes = (name: SabotageName): boolean => judge(check, rulesBrokenBy.get(name) ?? defaultRules) !== demanded;
  if (check.demanded !== undefined) return sabotages.length === 1 ? sabotages[0] : sabotages.find(changes);
  if (check.kind === 'match-index' && check.values.known === 0 && check.values.reported > 0) return 'match-index-kept';
  return sabotageNames.find(changes) ?? brokenBy[check.kind];
}
