import { capitalize, countOf, durationOf, listed, oneLine, pluralize } from '../../base/text.ts';
import type { NodeId } from '../../raft/types.ts';
import { runningAmong } from '../../timeline/account/network.ts';
import { isReload, nameAsOne } from '../../timeline/describe/action-groups.ts';
import { explainAction } from '../../timeline/describe/describe-action.ts';
import { workingLeader } from '../../timeline/view/membership.ts';
import { nodesOf } from '../../timeline/view/selectors.ts';
import { lastIndexOf, termAt, type View } from '../../timeline/view/view.ts';
import type { Excerpt } from '../../timeline/export/excerpt.ts';
import { commandOf, labelOf, wordsOf } from './action-titles.ts';
import { type Election, lengthOf, type NotedAction, type NotedRequest } from './chronicle.ts';
import { type Episode, MAX_NAMED_REQUESTS } from './episodes.ts';
import { inOrder, listedFew, listNodes, nameLeaderless, nameNode, nameRequest, stopsWrites } from '../names/report-names.ts';
import { isByMachine } from '../../timeline/run/action.ts';
import { isOutOfSight } from '../../timeline/view/contact.ts';

export interface EpisodeWords {
  readonly title: string;
  /** One to three words, for the diagram. */
  readonly label: string;
  /** Two or three. */
  readonly sentences: readonly string[];
}

/** What the words need to know about the events around an episode. */
interface EpisodeContext extends Pick<Excerpt, 'provenance' | 'config' | 'knowsRoles' | 'toUs'> {
  /** The index after the last event. */
  readonly endIndex: number;
  /** The episode has not ended, so what is open in it can still succeed. */
  readonly isOngoing: boolean;
}

const MAX_SENTENCES = 3;
const MAX_LABEL_LENGTH = 18;
const MAX_TITLE_COMMAND_LENGTH = 70;

export function tellEpisode(episode: Episode, context: EpisodeContext): EpisodeWords {
  // In the order of the story. If there are too many, those with the highest rank stay.
  const told: readonly (readonly [rank: number, sentence: string | undefined])[] = [
    [episode.actions.length > 1 ? 11 : 3, tellActions(episode, context)],
    [10, tellHalts(episode)],
    [1, tellFirstCandidate(episode, context)],
    [episode.elections.length > 0 ? 9 : 5, tellElections(episode, context)],
    [8, context.knowsRoles ? tellOutage(episode, context) : undefined],
    [8, tellBlindSpot(episode, context)],
    [6, tellRepairs(episode)],
    [7, tellRequests(episode, context)],
    [2, tellCopies(episode, context)],
    [4, tellCatchUp(episode)],
    [12, tellViolation(episode, context)],
    [0, context.knowsRoles ? tellLeader(episode, context) : 'The file does not say which nodes led.'],
  ];
  const known = told.flatMap(([rank, sentence]) => (sentence === undefined ? [] : [{ rank, sentence }]));
  const kept = [...known].sort((one, other) => other.rank - one.rank).slice(0, MAX_SENTENCES);
  const sentences = known.filter((one) => kept.includes(one)).map(({ sentence }) => sentence);
  return {
    title: titleOf(episode, context),
    label: oneLine(labelEpisode(episode), MAX_LABEL_LENGTH),
    sentences: sentences.length > 1 ? sentences : [...sentences, tellRunning(episode, context)],
  };
}

function titleOf(episode: Episode, context: EpisodeContext): string {
  const { actions, elections, requests, violations } = episode;
  const [first] = actions;
  const outcome = violations.length > 0 ? 'safety is violated' : nameOutcome(episode, context);
  if (first !== undefined) {
    const clause = nameActions(actions, context);
    if (clause === undefined) {
      // A new node is started first, and then added.
      const named = actions.filter(({ action }) => action.type !== 'start-node');
      const main = named.find((one) => wordsOf(one).fault !== undefined) ?? named[0] ?? first;
      const more = named.length > 1 ? `, and ${pluralize(named.length - 1, 'more action')}` : '';
      const command = nameAsOne(actions) ?? capitalize(oneLine(commandOf(main), MAX_TITLE_COMMAND_LENGTH)) + more;
      return outcome === undefined ? command : `${command}: ${outcome}`;
    }
    const isWinner = first.action.type === 'time-out-now' && first.action.node === elections.at(-1)?.leader;
    if (outcome !== undefined && isWinner && violations.length === 0) return outcome;
    if (outcome !== undefined) return `${clause}, and ${outcome}`;
    const isSubject = actions.length === 1 && first.action.type !== 'start-node';
    const hasCaughtUp = isSubject && 'node' in first.action && findCaughtUp(episode).has(first.action.node);
    return hasCaughtUp ? `${clause} and catches up` : clause;
  }
  if (outcome !== undefined && (elections.length > 0 || requests.length === 0)) return capitalize(outcome);
  return violations.length > 0 ? 'Safety is violated' : (nameRequests(episode) ?? nameStart(episode, context));
}

/** Other nodes than those of the simulator can have run long before their first event. */
function nameStart({ firstIndex, outages }: Episode, { provenance: { origin, isPartial } }: EpisodeContext): string {
  if (firstIndex > 0) {
    return origin === 'real' && outages.length > 0 ? 'The cluster loses its leader' : 'The cluster runs';
  }
  return origin === 'simulator' && isPartial !== true ? 'The nodes start' : 'The recording begins';
}

/** A page records the start of a real node when it first learns of it. That node can have been a member for long. */
function listDiscovered(actions: readonly NotedAction[], { origin }: EpisodeContext['provenance']): readonly NodeId[] {
  const nodes = actions.flatMap(({ action }) => (action.type === 'start-node' ? [action.node] : []));
  return origin === 'real' && nodes.length === actions.length ? nodes : [];
}

/** `n1 and n2 are killed`. Undefined if only their commands name the actions. */
function nameActions(actions: readonly NotedAction[], context: EpisodeContext): string | undefined {
  const discovered = listDiscovered(actions, context.provenance);
  if (discovered.length > 0) return `The page learns of ${listNodes(context, discovered, 4)}`;
  const [first] = actions;
  if (first !== undefined && actions.length === 1) return wordsOf(first, (id) => nameNode(context, id)).clause;
  if (isReload(actions)) return 'The page reloads';
  const nodes = actions.flatMap(({ action }) => ('node' in action ? [action.node] : []));
  const areAll = (type: string): boolean => actions.every(({ action }) => action.type === type);
  if (areAll('kill') && new Set(nodes).size === nodes.length) return `${listNodes(context, nodes, 4)} are killed`;
  if (areAll('revive') && new Set(nodes).size === nodes.length) return `${listNodes(context, nodes, 4)} return`;
  if (actions.every(({ action }) => action.type === 'crash' && action.isUnreachable === true)) {
    return `The page loses contact with ${listNodes(context, nodes, 4)}`;
  }
  const isPowerCycle = actions.map(({ action }) => action.type).join() === 'power-failure,power-return';
  return isPowerCycle && actions.every(({ action }) => isByMachine(action)) ? 'The power fails and returns' : undefined;
}

function nameOutcome(
  { elections, before, after, outages, candidacies }: Episode,
  { provenance, isOngoing }: EpisodeContext,
): string | undefined {
  const last = elections.at(-1);
  if (elections.length > 2) return `${countOf(elections.length)} leaders are elected`;
  if (last === undefined) {
    if (outages.length === 0 || after.leadership.lostUs === undefined) return undefined;
    if (after.leadership.state === 'no-quorum') return 'no majority is left';
    if (after.leadership.state === 'leader' || candidacies.length === 0) return undefined;
    return isOngoing ? 'an election begins' : 'no node wins an election';
  }
  const previous = elections.at(-2)?.leader ?? before.leaderChanges.at(-1)?.leader ?? workingLeader(before)?.id;
  const winner = nameNode({ provenance }, last.leader);
  if (previous === undefined) {
    const knowsStart = provenance.origin !== 'real' && provenance.isPartial !== true;
    return `${winner} wins ${knowsStart ? 'the first' : 'an'} election`;
  }
  return previous === last.leader ? `${winner} is elected again` : `${winner} takes over`;
}

function nameCount({ counts: { all, reads } }: Episode): string {
  return pluralize(all, reads === 0 ? 'write' : reads === all ? 'read' : 'request');
}

function nameRequests(episode: Episode): string | undefined {
  const { all, reads, succeeded } = episode.counts;
  const [first] = episode.requests;
  if (first === undefined) return undefined;
  const verb = succeeded < all ? 'sent' : reads > 0 ? 'answered' : 'committed';
  return all > 1 ? `${nameCount(episode)} are ${verb}` : `${nameRequest(first.operation)} is ${verb}`;
}

function labelEpisode(episode: Episode): string {
  const { actions, requests, elections, candidacies, violations, outages, firstIndex } = episode;
  const [action] = actions;
  const [request] = requests;
  if (violations.length > 0) return 'Violation';
  if (action !== undefined) {
    return actions.length > 1 ? (nameAsOne(actions) ?? pluralize(actions.length, 'action')) : labelOf(action);
  }
  if (elections.length > 0 || (candidacies.length > 0 && request === undefined)) return 'Election';
  const hasOutage = outages.some(({ isFirstWait }) => isFirstWait !== true);
  if (request === undefined) return hasOutage && firstIndex > 0 ? 'Outage' : 'Start';
  if (requests.length > 1) return nameCount(episode);
  return request.operation.type === 'set' ? nameRequest(request.operation) : nameCount(episode);
}

function tellActions({ actions }: Episode, { provenance }: EpisodeContext): string | undefined {
  const [first] = actions;
  if (first === undefined || listDiscovered(actions, provenance).length > 0) return undefined;
  if (isReload(actions)) return 'The running nodes lost power, and started again from their disks.';
  if (actions.length > 1) {
    const commands = actions.slice(0, 4).map((one) => oneLine(commandOf(one), MAX_TITLE_COMMAND_LENGTH));
    const more = actions.length > 4 ? `; and ${countOf(actions.length - 4)} more` : '';
    return `The actions were: ${commands.join('; ')}${more}.`;
  }
  const { action, before } = first;
  if (action.type === 'crash') return action.isUnreachable === true ? explainAction(action) : action.reason;
  if (action.type === 'time-out-now') return `The election timer of ${action.node} was made to run out.`;
  if (action.type === 'resume') return `${action.node} continued, first with the messages that had waited.`;
  if (action.type === 'restart') return `${action.node} stopped, and started again from its disk.`;
  if (action.type === 'revive' && provenance.origin === 'real') return `${action.node} answered again.`;
  if (action.type === 'revive') return `${action.node} started again as a follower.`;
  const leader = workingLeader(before);
  const stopsLeader = (action.type === 'kill' || action.type === 'pause') && action.node === leader?.id;
  if (stopsLeader) {
    return `${nameNode({ provenance }, leader.id)} was the leader of term ${leader.term}, so the heartbeats stopped.`;
  }
  if (action.type === 'kill') return `${action.node} lost all state that was not on its disk.`;
  if (action.type === 'pause') return `${action.node} stopped handling messages and timers.`;
  if (action.type === 'isolate') return `All links of ${action.node} were cut in both directions.`;
  if (action.type === 'split' || action.type === 'cut' || action.type === 'heal') return tellLinks(first);
  return wordsOf(first).clause === undefined ? explainAction(action) : `The action was: ${commandOf(first)}.`;
}

function tellLinks(noted: NotedAction): string {
  const { clause, fault } = wordsOf(noted);
  if (fault === undefined) return clause === undefined ? explainAction(noted.action) : 'No link is cut any more.';
  return noted.action.type === 'cut' ? `The action was: ${commandOf(noted)}.` : 'A cut link delivers no message.';
}

function tellHalts({ stops, after }: Episode): string | undefined {
  const halted = stops.filter(({ state }) => state === 'halted').map(({ node }) => node);
  const [node] = halted;
  if (node === undefined) return undefined;
  const reason = halted.length === 1 ? after.nodes[node]?.halted : undefined;
  const names = listedFew(inOrder(halted), 4);
  return reason === undefined ? `${names} halted.` : `${node} halted: ${oneLine(reason).replace(/\.$/, '')}.`;
}

function tellFirstCandidate(
  { candidacies, actions, elections }: Episode,
  { provenance }: EpisodeContext,
): string | undefined {
  const [first] = candidacies;
  // An action or another program can start an election without a timer.
  if (first === undefined || actions.length > 0 || elections.length === 0) return undefined;
  return provenance.origin === 'simulator' && first.term <= 1
    ? `The election timer of ${first.node} ran out first.`
    : `${first.node} started an election.`;
}

function tellElections({ elections, candidacies }: Episode, { isOngoing }: EpisodeContext): string | undefined {
  const last = elections.at(-1);
  if (last !== undefined) {
    const won = `${last.leader} won term ${last.term}${tellVotes(last)}`;
    if (elections.length > 1) return `${countOf(elections.length)} leaders were elected, and at last ${won}.`;
    const losers = candidacies.filter(
      ({ node, isPreVote, index }) => node !== last.leader && !isPreVote && index < last.index,
    );
    const others = listedFew(inOrder(losers.map(({ node }) => node)), 3);
    return losers.length === 0 ? `${won}.` : `${won}, after ${others} had campaigned too.`;
  }
  if (candidacies.length === 0) return undefined;
  const real = candidacies.filter(({ isPreVote }) => !isPreVote);
  const nodes = listedFew(inOrder((real.length > 0 ? real : candidacies).map(({ node }) => node)), 4);
  const times = real.reduce((sum, one) => sum + one.times, 0);
  const soFar = isOngoing ? ' so far' : '';
  if (times === 0) return `${nodes} asked for pre-votes, but started no election${soFar}.`;
  if (times > 1) return `${nodes} started ${countOf(times)} elections, and won none${soFar}.`;
  return `${nodes} started an election, and ${isOngoing ? 'has not won it so far' : 'had not won it by the end'}.`;
}

function tellVotes({ voters }: Election): string {
  return voters.length === 0 ? '' : ` with the ${voters.length === 1 ? 'vote' : 'votes'} of ${listedFew(voters, 5)}`;
}

function tellOutage({ outages, endIndex, after, before }: Episode, context: EpisodeContext): string | undefined {
  const last = outages.at(-1);
  if (last === undefined) return undefined;
  const isOver = (end: typeof last.end): boolean => end !== undefined && end.index < endIndex;
  const isPlain = stopsWrites(context);
  if (!isOver(last.end)) {
    if (context.isOngoing) return tellOngoingOutage(after, context);
    if (context.provenance.origin === 'real') return `${nameLeaderless(context)} at the end.`;
    if (after.leadership.state === 'no-quorum') {
      if (context.provenance.origin !== 'simulator') return 'No node was known to reach a majority of the voters.';
      return `No node reached a majority of the voters${isPlain ? ', so no new write could commit' : ''}.`;
    }
    if (after.leadership.state !== 'leader') return 'At the end, no leader had a majority.';
    return isPlain ? 'At the end, the leader was not yet able to commit new writes.' : undefined;
  }
  // The wait for the first leader is no outage.
  const later = outages.filter(({ isFirstWait }) => isFirstWait !== true || before.leaderChanges.length > 0);
  if (later.length === 0) return undefined;
  const total = durationOf(later.reduce((sum, one) => sum + lengthOf(one, 0), 0));
  const subject = isPlain ? 'No new write could commit' : nameLeaderless(context);
  return later.length === 1
    ? `${subject} for ${total}.`
    : `${subject} during ${pluralize(later.length, 'outage')}, of ${total} in total.`;
}

function tellBlindSpot({ after: { leadership }, fromUs }: Episode, context: EpisodeContext): string | undefined {
  const { state, proof } = leadership;
  if (state !== 'unknown') return undefined;
  if (proof !== undefined && proof.atUs >= fromUs) {
    return `${nameNode(context, proof.leader)} still committed, with voters that the page did not reach.`;
  }
  return `The leader or its majority ${context.isOngoing ? 'is' : 'was'} out of the page’s sight.`;
}

function tellOngoingOutage({ leadership: { state } }: View, context: EpisodeContext): string | undefined {
  const { origin } = context.provenance;
  const isPlain = stopsWrites(context);
  if (origin === 'real') return 'The page sees no working leader.';
  if (state === 'leader') return isPlain ? 'The leader cannot commit new writes yet.' : undefined;
  if (state !== 'no-quorum') return 'No leader has a majority now.';
  if (origin !== 'simulator') return 'No node is known to reach a majority of the voters.';
  return `No node reaches a majority of the voters${isPlain ? ', so no new write can commit' : ''}.`;
}

function tellRepairs({ repairs }: Episode): string | undefined {
  const truncated = repairs.filter(({ type }) => type === 'truncated');
  const nodesIn = (some: typeof repairs): string => listedFew(inOrder(some.map(({ node }) => node)), 4);
  if (truncated.length === 0) {
    return repairs.length === 0 ? undefined : `${nodesIn(repairs)} received a snapshot in place of the missed entries.`;
  }
  const entries = truncated.reduce((sum, one) => sum + one.entries, 0);
  return `${nodesIn(truncated)} deleted ${pluralize(entries, 'entry', 'entries')} that conflicted with the leader’s log.`;
}

function tellRequests(episode: Episode, { isOngoing }: EpisodeContext): string | undefined {
  const { requests } = episode;
  const { all: total, ended, succeeded, unknown, slowestUs } = episode.counts;
  const [first] = requests;
  if (first === undefined) return undefined;
  if (total === 1) return tellRequest(episode, first, isOngoing);
  const all = nameCount(episode);
  if (succeeded === total) {
    const names =
      total <= MAX_NAMED_REQUESTS ? listed(requests.map(({ operation }) => nameRequest(operation))) : `All ${all}`;
    return `${names} succeeded, the slowest after ${durationOf(slowestUs)}.`;
  }
  const waiting = total - ended;
  const counts: readonly (readonly [number, string])[] = [
    [succeeded, 'succeeded'],
    [ended - succeeded - unknown, 'changed nothing'],
    [unknown, 'got no answer in time'],
    [waiting, isOngoing ? `${waiting === 1 ? 'has' : 'have'} no answer yet` : 'still waited at the end'],
  ];
  const whole = counts.find(([count]) => count === total);
  if (whole !== undefined) return `All ${all} ${whole[1]}.`;
  return `Of ${all}, ${listed(counts.flatMap(([count, what]) => (count === 0 ? [] : [`${countOf(count)} ${what}`])))}.`;
}

function tellRequest({ counts }: Episode, request: NotedRequest, isOngoing: boolean): string {
  const { operation, outcome, firstNode, lastNode, attempts } = request;
  const name = nameRequest(operation);
  if (outcome === undefined || counts.ended === 0) {
    return `${name} ${isOngoing ? 'has no answer yet' : 'had no answer by the end of this episode'}.`;
  }
  const time = durationOf(lengthOf(request, 0));
  if (outcome.type === 'failed') return `${name} failed after ${time}, and was never applied.`;
  if (outcome.type === 'unknown') {
    return `${name} ended after ${time} without an answer, so its client cannot know its outcome.`;
  }
  if (outcome.result.type !== 'ok') return `${name} was answered after ${time}, but changed nothing.`;
  const result = operation.type === 'get' ? 'was answered' : `was committed as entry ${outcome.index} and acknowledged`;
  const isRedirected = attempts > 1 && firstNode !== undefined && firstNode !== lastNode;
  return isRedirected
    ? `${name} went to ${firstNode} first, was sent again to ${lastNode}, and ${result} after ${time}.`
    : `${name} ${result} after ${time}.`;
}

/** Counts the logs that hold the entry of the only write. */
function tellCopies(episode: Episode, { isOngoing }: EpisodeContext): string | undefined {
  const [request, other] = episode.requests;
  if (request === undefined || other !== undefined || episode.counts.succeeded === 0) return undefined;
  if (request.operation.type === 'get' || request.outcome?.type !== 'committed') return undefined;
  const { index } = request.outcome;
  const term = episode.after.committed.find(({ from, to }) => from <= index && index <= to)?.term;
  const nodes = nodesOf(episode.after);
  if (nodes.some(({ id }) => isOutOfSight(episode.after, id))) return undefined;
  const count = nodes.filter((node) => index <= node.base.index || termAt(node, index) === term).length;
  if (term === undefined || count === 0 || nodes.length === 1) return undefined;
  const holders = `${count === nodes.length ? 'all' : `${count} of`} ${nodes.length} nodes`;
  return isOngoing ? `That entry is on ${holders}.` : `At the end, ${holders} had that entry.`;
}

/** The nodes that were stopped or cut off and lacked committed entries, and that have them at the end, with their number. */
function findCaughtUp({ before, after }: Episode): ReadonlyMap<NodeId, number> {
  const last = before.committed.at(-1);
  const caughtUp = new Map<NodeId, number>();
  if (last === undefined) return caughtUp;
  for (const { id, ...node } of nodesOf(before)) {
    // Only the page may have missed those entries.
    if (isOutOfSight(before, id)) continue;
    const wasAway = before.world.machines[id]?.status !== 'up' || before.world.cuts.size > 0;
    const missed = last.to - lastIndexOf(node);
    if (wasAway && missed > 0 && (after.nodes[id]?.commitIndex ?? 0) >= last.to) caughtUp.set(id, missed);
  }
  return caughtUp;
}

function tellCatchUp(episode: Episode): string | undefined {
  const caughtUp = [...findCaughtUp(episode)];
  const [first] = caughtUp;
  if (first === undefined || episode.repairs.some(({ type }) => type === 'installed')) return undefined;
  // After a truncation a node has received more than the difference of the lengths.
  if (caughtUp.length > 1 || episode.repairs.length > 0) {
    const nodes = caughtUp.map(([id]) => id);
    return `${listedFew(nodes, 4)} received the entries that ${nodes.length === 1 ? 'it' : 'they'} had missed.`;
  }
  return `${first[0]} received the ${first[1] === 1 ? 'entry' : `${countOf(first[1])} entries`} that it had missed.`;
}

function tellViolation({ violations: [first], endIndex }: Episode, context: EpisodeContext): string | undefined {
  // A run of the exam ends with its failure.
  const { examFailure } = context.provenance;
  const isLast = endIndex === context.endIndex;
  if (isLast && examFailure !== undefined && examFailure.atUs <= context.toUs) {
    return `The exam has found: ${examFailure.what}`;
  }
  return first && `The check “${first.property}” failed: ${first.description}`;
}

function tellLeader(
  { before, after, outages, elections }: Episode,
  { provenance, isOngoing }: EpisodeContext,
): string | undefined {
  const leader = workingLeader(after);
  if (leader === undefined || after.leadership.state !== 'leader') return undefined;
  if (outages.length === 0 && workingLeader(before)?.term === leader.term) {
    return `${nameNode({ provenance }, leader.id)} stayed the leader of term ${leader.term}.`;
  }
  const [elected] = elections;
  const isFirst = elected !== undefined && before.leaderChanges.length === 0 && provenance.origin === 'simulator';
  if (isFirst) return `The cluster had its first leader after ${durationOf(elected.atUs)}.`;
  if (isOngoing) return `${nameNode({ provenance }, leader.id)} is the leader of term ${leader.term}.`;
  return `At the end, ${nameNode({ provenance }, leader.id)} was the leader of term ${leader.term}.`;
}

function tellRunning({ after }: Episode, { provenance, isOngoing }: EpisodeContext): string {
  const { nodes } = after.world;
  const count = runningAmong(after, nodes).length;
  if (nodes.some((id) => after.world.machines[id]?.isUnreachable === true)) {
    return `The page ${isOngoing ? 'sees' : 'saw'} ${count} of ${pluralize(nodes.length, 'node')} run.`;
  }
  const present = count === 1 ? ['runs', 'seems to run'] : ['run', 'seem to run'];
  const [known, assumed] = isOngoing ? present : ['ran', 'seemed to run'];
  return `${count} of ${pluralize(nodes.length, 'node')} ${provenance.origin === 'simulator' ? known : assumed}.`;
}
