import { ABSENCE_MEANING } from '../../../core/timeline/describe/describe-action.ts';
import { isAway } from '../../../core/timeline/view/absence.ts';
import { isPipelining } from '../../../core/raft/config.ts';
import { accountOf, isStandstill, type Problem } from '../../cluster-state/account.ts';
import { findLeaders } from '../../cluster-state/leaders.ts';
import { findViolation } from '../../cluster-state/violation.ts';
import { isFlooded } from '../../../core/timeline/view/busy.ts';
import { hasLostMembers, presentConfiguration } from '../../../core/timeline/view/membership.ts';
import { type Fact, type FactOf, listFacts } from '../facts/fact.ts';
import { tellMove } from './move-words.ts';
import { readMove } from '../decisions/move.ts';
import { describeReturns, findMissingMajority, listAbsences, namesIn } from '../names/devices.ts';
import { type Narrated, contextOf } from '../narrated.ts';
import { NO_CAMPAIGN } from '../words/action-effects.ts';
import { wordingOf } from '../words/fact-words.ts';
import { cite } from '../words/rules.ts';
import type { Line, Now } from '../words/wording.ts';
import { isAwaitedResult, isMessageResult } from './fact-categories.ts';
import { tellLeaderless } from './leaderless-words.ts';
import { findLatest, findUnread, listNews } from './news.ts';
import { tellOtherWrite } from './other-write-words.ts';
import { tellOwnTermWait } from './own-term-words.ts';
import { tellProblem } from './problem-words.ts';
import { findLastOtherWrite, findRecentFacts } from './recent-facts.ts';
import { tellStep } from './step-news.ts';
import { tellTask } from './task-words.ts';
import { findUnheardLeader } from './unheard-leader.ts';
import { tellViolation } from './violation-words.ts';

/** How long the result of a changed message outranks a lasting problem, in virtual microseconds. */
const MESSAGE_NEWS_US = 200_000;

export interface CaptionText extends Line {
  /** Undefined if the caption tells a state. */
  readonly fact?: Fact;
  /** The first event that the caption leaves for a later one. Undefined if it is up to date. */
  readonly unreadIndex?: number;
  /** The step-down that this caption tells or follows from, if pre-vote prevents it. A person can try that. */
  readonly deposal?: FactOf<'step-down'>;
}

/** Returns true if an earlier caption of this run can stay on the screen: it has not become false, and hides no violation or step. */
export function isStillTrue({ text, holds, fact }: CaptionText, narrated: Narrated): boolean {
  const now = nowOf(narrated, fact?.index ?? Infinity);
  const isOutranked =
    findViolation(now) !== undefined || tellStep(narrated) !== undefined || findUnheardLeader(narrated) !== undefined;
  if (!isOutranked && (holds?.(now) ?? (fact && wordingOf(fact).short(fact, now))?.text === text)) return true;
  return captionOf(narrated).text === text;
}

/**
 * Returns the caption of a moment: a violation, a move by hand, a lasting problem, or else the latest news. With `unreadIndex`, the news
 * from that event on come first.
 */
export function captionOf(narrated: Narrated, unreadIndex = Infinity): CaptionText {
  const { view, clock, challenge } = narrated;
  if (clock.file?.invariants.length === 0) return { text: 'The nodes of this file send each other messages.', why: [] };
  const task = tellTask(narrated);
  if (task !== undefined) return { text: task.text, why: [] };
  const now = nowOf(narrated, unreadIndex);
  const { violation, problem } = accountOf(now);
  if (violation !== undefined) return tellViolation(violation);
  const move = readMove(narrated);
  if (move !== undefined) return tellMove(move, now);
  const step = tellStep(narrated);
  if (step !== undefined) return step;
  if (isAway(view.absence)) return { text: 'The page was away, so this time is a blind spot.', why: [ABSENCE_MEANING] };
  if (presentConfiguration(view).voters.length === 0 && problem?.type !== 'offline') {
    const lost = 'No running node knows the members, because its disk is new.';
    return { text: hasLostMembers(view) ? lost : 'The nodes start, and read their disks.', why: [] };
  }
  if (problem?.type === 'offline' && narrated.clock.file !== undefined) {
    return { text: 'The recording does not show what the cluster did in this time.', why: [] };
  }
  const unheard = findUnheardLeader(narrated);
  if (unheard !== undefined) {
    return { text: `This page does not hear ${now.name(unheard)}, so its role is unknown.`, why: [] };
  }
  const trouble =
    problem && (tellAbsence(now, problem) ?? tellProblem(now, problem, challenge === undefined, now.name));
  const isStuck = trouble !== undefined && problem?.type !== 'snapshot-loop';
  const withOffer = (caption: CaptionText): CaptionText => {
    const deposal = narrated.config.preVote === true ? undefined : findDeposal(now.recentFacts, caption.fact);
    return deposal === undefined ? caption : { ...caption, deposal };
  };
  const isTold = (fact: Fact): boolean =>
    isAwaitedResult(fact) && !(isStandstill(problem) && isEarlierSuccess(fact, now));
  const all = listNews(isStuck ? { ...now, recentFacts: now.recentFacts.filter(isTold) } : now);
  const unread = findUnread(all, unreadIndex);
  if (unread !== undefined) return withOffer({ ...unread, unreadIndex: unread.fact.index + 1 });
  const last = all.at(-1);
  if (last !== undefined && isMessageResult(last.fact) && now.nowUs < last.fact.atUs + MESSAGE_NEWS_US) {
    return withOffer(last);
  }
  if (isStuck) return trouble;
  const news = findLatest(all, now);
  if (now.leader === undefined) return withOffer(news ?? tellLeaderless(now));
  const loop = trouble && problem.type === 'snapshot-loop' ? { ...trouble, atUs: problem.installedUs } : undefined;
  const state = [loop, tellOwnTermWait(now), tellFlood(now)].find(
    (one) => one !== undefined && one.atUs >= (news?.fact.atUs ?? 0),
  );
  return withOffer(state ?? tellOtherWrite(findLastOtherWrite(narrated), now) ?? news ?? tellCalm(now));
}

/** Returns true for a request that succeeded before the quorum was lost. Told late, it would seem to have needed none. */
function isEarlierSuccess(fact: Fact, { view: { leadership } }: Now): boolean {
  if (fact.type !== 'outcome' || fact.outcome.type !== 'committed' || fact.outcome.result.type !== 'ok') return false;
  // While nodes campaign in vain, the state changes, and only the loss of the leader has a time.
  const lostUs = leadership.state === 'no-quorum' ? leadership.sinceUs : leadership.lostUs;
  return lostUs !== undefined && fact.atUs <= lostUs;
}

const changesOfLeader: readonly Fact['type'][] = ['step-down', 'campaign', 'split-vote', 'election', 'outage'];

/** Finds the step-down with which a returning node began the change of leader that the fact belongs to. */
function findDeposal(recentFacts: readonly Fact[], fact: Fact | undefined): FactOf<'step-down'> | undefined {
  if (fact === undefined || !changesOfLeader.includes(fact.type)) return undefined;
  const stepDown = listFacts(recentFacts, 'step-down')
    .filter(({ index }) => index <= fact.index)
    .at(-1);
  return stepDown?.cause.type === 'return' ? stepDown : undefined;
}

function nowOf(narrated: Narrated, unreadIndex: number): Now {
  const context = contextOf(narrated);
  const hosted = narrated.clock.real?.hosted;
  const leaders = findLeaders(context);
  return {
    ...context,
    recentFacts: findRecentFacts(narrated, unreadIndex),
    hosted,
    name: namesIn(hosted, (narrated.clock.real ?? narrated.clock.file)?.deviceNames),
    leaders,
    leader: leaders.find(({ state }) => state === 'working'),
  };
}

/** Undefined unless a hosted cluster waits for devices that the page cannot bring back. */
function tellAbsence(now: Now, problem: Problem): Line | undefined {
  const loss = findMissingMajority(problem);
  if (now.hosted === undefined || loss === undefined || problem.type !== 'no-quorum') return undefined;
  const isAway = listAbsences(now.hosted, loss).some(({ remedy }) =>
    ['open-tab', 'reach-machine', 'start-machine'].includes(remedy),
  );
  return isAway
    ? { text: `Too few voters run: ${describeReturns(loss, now.name)}`, why: cite(now, 'majority') }
    : undefined;
}

function tellFlood(now: Now): (Line & { readonly atUs: number }) | undefined {
  const { view, config, origin } = now;
  if (!isFlooded(view)) return undefined;
  const pipelining = isPipelining(config) && origin !== 'program' ? cite(now, 'pipelining') : [];
  const why = [...pipelining, ...cite(now, 'commit-majority')];
  return { atUs: view.requests.last()?.submittedUs ?? 0, text: 'Requests arrive faster than one can follow.', why };
}

function tellCalm(now: Now): Line {
  const { nodes, manualElections = false } = now.view.world;
  const calm = manualElections ? NO_CAMPAIGN : 'The leader sends heartbeats, so that no other node starts an election.';
  return {
    text: nodes.length === 1 ? 'The only node leads, and commits each write by itself.' : calm,
    why: cite(now, 'election-timeout'),
  };
}
