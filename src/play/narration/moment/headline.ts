import { isAway } from '../../../core/timeline/view/absence.ts';
import { neededIn, type Tally } from '../../../core/base/tally.ts';
import { countOf, listed, momentOf, pluralize } from '../../../core/base/text.ts';
import type { Detail } from '../names/story-terms.ts';
import { type Account, accountOf } from '../../cluster-state/account.ts';
import { findDisagreement, findPendingChange } from '../../cluster-state/configurations.ts';
import type { Leader } from '../../cluster-state/leaders.ts';
import { findLeases, findLeaseWait } from '../../cluster-state/leases.ts';
import { runningAmong } from '../../cluster-state/network.ts';
import { rulesIn, tally } from '../../../core/timeline/view/quorum.ts';
import { hasBrokenRules, type ViewContext } from '../../cluster-state/view-context.ts';
import { nearestMajority } from '../../cluster-state/nearest-majority.ts';
import { hasLostMembers, obstacleOf, presentConfiguration } from '../../../core/timeline/view/membership.ts';
import { findLastingStall } from '../../../core/timeline/view/stalls.ts';
import { type NodeView, outagesIn, type View } from '../../../core/timeline/view/view.ts';
import { isReconnecting, type NameNode, namesIn } from '../names/devices.ts';
import { chanceOf, findCandidates } from '../../cluster-state/elections.ts';
import { type Narrated, contextOf } from '../narrated.ts';
import { tallyVotes } from './node-status.ts';
import { nameProblem } from './problem-words.ts';
import { tellTask } from './task-words.ts';
import { findUnheardLeader } from './unheard-leader.ts';
import { tellUnknownRoles } from '../names/unknown-roles.ts';
import { nameViolation } from './violation-words.ts';
import { countWord } from '../names/node-names.ts';
import { isConnectionLost, isSilentLeader } from '../../../core/timeline/view/outside-faults.ts';
import { markDoubts } from '../../../core/timeline/describe/words.ts';

/** The state of the cluster, as a title and one line below it. */
export interface HeadlineText {
  readonly title: string;
  readonly detail: string;
  /** True if the cluster cannot repair itself, or has broken a rule. */
  readonly isBroken: boolean;
  /** The part of `detail` that changes with the clock. */
  readonly runningTime?: string;
}

const DISAGREEMENT = 'The nodes disagree about the members.';

const say = (title: string, detail = '', isBroken = false): HeadlineText => ({ title, detail, isBroken });

/** With hidden details there is only a title, because the line below it speaks of terms, timers and commits. */
export function headlineOf(narrated: Narrated, hide: readonly Detail[] = []): HeadlineText {
  if (hide.includes('roles')) return say(pluralize(narrated.view.world.nodes.length, 'node'));
  const text = describeState(narrated);
  return hide.length === 0 ? text : say(text.title, '', text.isBroken);
}

function describeState(narrated: Narrated): HeadlineText {
  const { view, shownUs, clock } = narrated;
  if (clock.task === 'going-back') return say('Going back…');
  const task = tellTask(narrated);
  if (task !== undefined) return say(task.title);
  if (clock.file?.invariants.length === 0) return say('Messages only', 'This file says nothing about roles.');
  const failure = clock.file?.examFailure;
  if (failure !== undefined && shownUs >= failure.atUs && clock.nowUs > 0) {
    return say('The exam fails here', `Broken rule: ${failure.source}.`, true);
  }
  const context = contextOf(narrated);
  const account = accountOf(context);
  const { violation, problem, leaders } = account;
  if (violation !== undefined) return say(...nameViolation(violation), true);
  if (presentConfiguration(view).voters.length === 0 && problem?.type !== 'offline') {
    return say(hasLostMembers(view) ? 'No members' : 'Starting');
  }
  if (problem?.type === 'offline' && clock.real?.hosted?.hasOtherVersion === true) {
    return say('No news from the cluster', 'It runs another version. Reload this page.');
  }
  if (isAway(view.absence)) return say('The page was away', 'It recorded nothing in this time.');
  if (problem?.type === 'offline' && clock.file !== undefined) {
    return say('No news from the cluster', 'The recording page had lost contact.');
  }
  if (isReconnecting(narrated, problem)) return say('Reconnecting', 'This page tries each node again.');
  const name = namesIn(clock.real?.hosted, (clock.real ?? clock.file)?.deviceNames);
  const unheard = findUnheardLeader(narrated);
  if (unheard !== undefined) return say(`No news from ${name(unheard)}`, 'It led when this page last heard it.');
  const named = problem && nameProblem(problem, name);
  if (named !== undefined && (problem?.type === 'unseen' || problem?.type === 'offline')) return say(...named);
  const isDisputed = context.origin !== 'program' && findDisagreement(view).length > 0;
  // The line below a problem does not wrap, and its count of voters would hold for only some nodes.
  if (named !== undefined) return withStall(say(named[0], isDisputed ? DISAGREEMENT : named[1], true), context);
  const leader = leaders.find(({ state }) => state === 'working');
  const untold = tellUnknownRoles(view);
  if (untold !== undefined && leaders.length === 0) {
    return say(findCandidates(context).length > 0 ? 'Electing a leader' : 'No leader is known', untold);
  }
  if (untold !== undefined && leader !== undefined && leaders.length === 1) {
    return say(`${leader.id} is the leader`, `Term ${leader.term}. ${untold}`);
  }
  const text =
    leader === undefined ? describeLeaderless(context, account, name) : describeLeader(context, account, leader, name);
  return withStall(
    isDisputed && !text.isBroken ? { ...text, detail: `${text.detail} ${DISAGREEMENT}` } : text,
    context,
  );
}

/** The usual headline would suggest that all is well. During an outage, it already tells the wait. */
function withStall(text: HeadlineText, { view, nowUs }: ViewContext): HeadlineText {
  const stall = findLastingStall(view, nowUs);
  if (stall === undefined || view.leadership.state !== 'leader' || view.world.byHand === true) return text;
  if (outagesIn(view, Infinity).some(({ toUs }) => toUs === Infinity)) return text;
  const runningTime = momentOf(nowUs - stall.fromUs, 1);
  // A low stage shows only the title. That of a problem says more than this one.
  const title = text.isBroken ? text.title : 'Writes have stalled';
  return { ...text, title, detail: `No write has been acknowledged for ${runningTime}.`, runningTime };
}

function describeLeader(
  context: ViewContext,
  { leaders, problem }: Account,
  { id, term }: Leader,
  name: NameNode,
): HeadlineText {
  const { view, origin } = context;
  const working = leaders.filter(({ state }) => state === 'working').map((leader) => leader.id);
  if (working.length > 1) {
    const count = countWord(working.length);
    return say(
      `${count} leaders, ${count.toLowerCase()} quorums`,
      `${listed(working)} each have enough followers to commit.`,
      true,
    );
  }
  const leaseWait = describeLeaseWait(context, id, name);
  if (leaders.length > 1) {
    const keepsRules = origin !== 'program' && !hasBrokenRules(context);
    return say(
      `${countWord(leaders.length)} leaders, one majority`,
      leaseWait ?? (keepsRules ? `Only ${name(id)} can commit new writes.` : `A majority follows only ${id}.`),
    );
  }
  if (problem?.type === 'snapshot-loop') {
    return say(`${id} is the leader`, `${problem.follower} needs snapshot after snapshot.`);
  }
  const configuration = view.nodes[id]?.configuration ?? presentConfiguration(view);
  const tallies = tally(
    context,
    configuration,
    (voter) =>
      obstacleOf(view, configuration, voter, id) === undefined &&
      !isConnectionLost(view, id, voter) &&
      !isSilentLeader(view, voter),
  );
  const [reach = { count: 0, voters: 0 }, incoming] = tallies;
  // Only the page lacks news of these. The leader may reach them.
  const unheard = configuration.voters.filter(
    (voter) => obstacleOf(view, configuration, voter, id) === 'unreachable' && !isConnectionLost(view, id, voter),
  );
  const region = view.world.regions?.nodes[id];
  const title = region === undefined ? `${name(id)} is the leader` : `${id} leads from ${region}`;
  if (leaseWait !== undefined) return say(title, leaseWait);
  if (incoming !== undefined) {
    return say(
      title,
      `Joint: it needs ${neededIn(reach)} of ${reach.voters} old and ${neededIn(incoming)} of ${incoming.voters} new voters.`,
    );
  }
  if (view.leadership.state === 'unknown') {
    return say(title, `Term ${term}, with a majority partly out of sight.`);
  }
  // On the running clock, the next heartbeat ends this state.
  const ahead =
    view.world.byHand === true ? runningAmong(view, configuration.voters).find((node) => node.term > term) : undefined;
  if (ahead !== undefined) return say(title, `Term ${term}, but ${ahead.id} is already in term ${ahead.term}.`);
  if (findPendingChange(view) !== undefined) return say(title, 'A change is not committed yet.');
  const [firstUnheard] = unheard;
  if (firstUnheard !== undefined) {
    const whom = unheard.length > 1 ? pluralize(unheard.length, 'node') : name(firstUnheard);
    return say(title, `Term ${term}. This page has no news from ${whom}.`);
  }
  // A trace need not say when a node stops, or whom it reaches.
  if (origin === 'program' && reach.count === reach.voters) return say(title, `Term ${term}.`);
  const wait = region === undefined || view.world.byHand === true ? undefined : describeWait(view, id);
  return say(
    title,
    wait ?? `Term ${term}${describeReach(reach, configuration.learners.length > 0 ? 'voters' : 'nodes')}.`,
  );
}

/** The new leader knows only how long an earlier lease can last. That lease may have ended already, for example in a crash. */
function describeLeaseWait(context: ViewContext, id: string, name: NameNode): string | undefined {
  if (findLeaseWait(context, id) === undefined) return undefined;
  const earlier = findLeases(context).find(({ holder }) => holder !== id);
  return earlier === undefined
    ? `${name(id)} waits, because an earlier lease may still run.`
    : `${name(id)} waits for the lease of ${name(earlier.holder)} to end.`;
}

function describeLeaderless(context: ViewContext, { leaders, problem }: Account, name: NameNode): HeadlineText {
  const { view, nowUs } = context;
  const { sinceUs, leaderlessUs = sinceUs } = view.leadership;
  const runningTime = momentOf(Math.max(0, nowUs - leaderlessUs), 1);
  const wait = markDoubts(runningTime, view.leadership);
  const sayWait = (title: string, detail: string): HeadlineText => ({ ...say(title, detail), runningTime });
  const candidates = findCandidates(context);
  const isElecting = candidates.length > 0;
  // By hand, the time that has passed means nothing.
  const isByHand = view.world.byHand === true;
  // While a node wears the crown on the ring, the headline names it and does not say "No leader".
  const [crowned] = leaders;
  if (crowned !== undefined) {
    const isPaused = view.world.machines[crowned.id]?.status === 'paused';
    const trouble = isPaused ? `The leader ${name(crowned.id)} is paused` : `${name(crowned.id)} has lost its majority`;
    if (isElecting) return say('Electing a new leader', `${trouble}.`);
    return isByHand ? say(trouble, 'No working leader.') : sayWait(trouble, `No working leader for ${wait}.`);
  }
  if (isByHand) return describeCandidates(context, candidates);
  if (problem?.type === 'old-messages') {
    return sayWait('No leader', `Old messages delay the election, for ${wait} now.`);
  }
  if (isElecting) return sayWait('Electing a leader', `No leader for ${wait}.`);
  const timers = view.world.manualElections === true ? 'The election timers are stopped.' : 'The election timers run.';
  return runningTime === '0.0 s' ? say('No leader', timers) : sayWait('No leader', `For ${wait} now. ${timers}`);
}

function describeCandidates(context: ViewContext, [first, ...rivals]: readonly NodeView[]): HeadlineText {
  const { view } = context;
  if (first === undefined) {
    const mayWin = view.world.nodes.some((id) => ['can-win', 'unknown'].includes(chanceOf(context, id).type));
    return say('No leader', mayWin ? 'No timer runs. Time out a node.' : 'No timer runs.');
  }
  if (rivals.length > 0) return say('Electing a leader', `${countWord(rivals.length + 1)} nodes campaign.`);
  const [votes, incoming] = tallyVotes(first, rulesIn(view));
  const count =
    votes === undefined || incoming !== undefined
      ? ''
      : ` It has ${votes.count} of the ${neededIn(votes)} that it needs.`;
  return say(
    `${first.id} asks for ${first.role === 'candidate' ? 'votes' : 'pre-votes'}`,
    `Term ${first.term}.${count}`,
  );
}

/** Names the farthest region of the leader's nearest majority. */
function describeWait(view: View, leader: string): string | undefined {
  const majority = nearestMajority(view, leader);
  if (majority === undefined || majority.farthest === leader) return undefined;
  const { [leader]: home, [majority.farthest]: region = majority.farthest } = view.world.regions?.nodes ?? {};
  return `A commit waits for ${region === home ? 'another zone' : region}: ${countOf(Math.round(majority.roundTripMs))} ms.`;
}

/** The links and machines tell whom a leader can reach, but not who has heard it. */
function describeReach({ count: reached, voters }: Tally, noun: string): string {
  if (voters === 1) return ', as a majority by itself';
  if (reached === voters) return `. ${voters === 2 ? 'Both' : `All ${voters}`} ${noun} are running`;
  // A broken rule can make do with less.
  return `. It reaches ${2 * reached > voters ? 'a majority: ' : ''}${reached} of ${voters} ${noun}`;
}
