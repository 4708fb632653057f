import { capitalize, countOf, oneLine, pluralize, splitFew } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { nameAsOne } from '../../../core/timeline/describe/action-groups.ts';
import { workingLeader } from '../../../core/timeline/view/membership.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import { commandOf, labelOf, wordsOf } from './action-titles.ts';
import type { NotedAction } from './chronicle.ts';
import type { Episode } from './episodes.ts';
import { MAX_NAMED_REQUESTS } from './request-counts.ts';
import { nameCount, nameRequests, nameRivalWrites } from './request-titles.ts';
import { listNodes, nameNode, nameRequest } from '../names/report-names.ts';
import { isByMachine, isShutdown } from '../../../core/timeline/run/action.ts';
import { type FactOf, listFacts } from '../facts/fact.ts';
import { isReunion, ownsElection, ownsLostQuorum, ownsStepDown } from './own-results.ts';
import { type ContactChange, findContactChange } from './contact.ts';
import { nameConnectionChanges } from './connection-words.ts';
import { listMemberChanges, nameMemberChange } from './member-titles.ts';

/** The events around an episode. */
export interface EpisodeContext extends Pick<Excerpt, 'provenance' | 'config' | 'knowsRoles' | 'toUs' | 'spacing'> {
  /** The index after the last event. */
  readonly endIndex: number;
  /** The episode has not ended, so what is open in it can still succeed. */
  readonly isOngoing: boolean;
}

const MAX_LABEL_LENGTH = 18;

const MAX_TITLE_COMMAND_LENGTH = 70;

/** Campaigns in this many terms are more than one split vote. */
const REPEATED_TERMS = 3;

/**
 * The next action can end an episode at any moment, also in the middle of an election or a write. So a title says only what has
 * happened in its own events, and never that something has failed to happen. The episode in which the result arrives names it,
 * whatever began that episode. Leaders, requests and violations have a clause each, so that none can displace another.
 */
export function titleOf(episode: Episode, context: EpisodeContext): string {
  const change = (context.provenance.origin === 'real' ? nameRealChange : nameChange)(episode, context);
  const requests = (change === undefined ? nameRivalWrites(episode) : undefined) ?? nameRequests(episode);
  // An action already names a fault.
  const lost = episode.actions.length === 0 ? nameConnectionChanges(episode.connections) : undefined;
  const connections = change === undefined && lost !== undefined ? capitalize(lost) : lost;
  const title = [change, connections, requests].filter((clause) => clause !== undefined).join('; ');
  if (episode.violations.length > 0) return title === '' ? 'Safety is violated' : `${title}; safety is violated`;
  return title === '' ? nameStart(episode, context) : title;
}

/** New leaders and members of a real cluster come before the page's own connections. */
function nameRealChange(episode: Episode, context: EpisodeContext): string | undefined {
  const members = nameMemberChange(episode.facts, context);
  const contacts = listContactChanges(episode.actions);
  const winners = nameWinners(episode, context);
  if (members === undefined) {
    if (winners === undefined || contacts.length === 0) return nameChange(episode, context);
    const lost = contacts.flatMap(({ node, isLoss }) => (isLoss ? [node] : []));
    const verb = new Set(lost).size === 1 ? 'becomes' : 'become';
    return lost.length === 0 ? winners : `${listNodes(context, lost, 4)} ${verb} unreachable; ${winners}`;
  }
  const actions = omitContactChanges(episode.actions).filter(({ action }) => action.type !== 'start-node');
  // A long report merges episodes, so the members can have changed long before or after the other events.
  const other = actions[0] ?? listFacts(episode.facts, 'election')[0];
  const isOtherFirst = other !== undefined && other.index < (listMemberChanges(episode.facts)[0]?.index ?? 0);
  if (isOtherFirst) return `${nameChange({ ...episode, actions }, context)}; ${continueTitle(members)}`;
  if (actions.length > 0) return `${members}; ${nameChange({ ...episode, actions }, context, false)}`;
  return winners === undefined ? members : `${members}, and ${winners}`;
}

/** The page only observes that it loses or regains contact, so these are not listed or counted as actions. */
function omitContactChanges(actions: readonly NotedAction[]): readonly NotedAction[] {
  return actions.filter(({ action, before }) => findContactChange(action, before) === undefined);
}

/** The name of a node or region keeps its spelling. */
function continueTitle(clause: string): string {
  return clause.replace(/^(The|A|Links) /, (word) => word.toLowerCase());
}

/** Names a leader whose election the page has missed. */
function nameFoundLeader({ before, after }: Episode, context: EpisodeContext): string | undefined {
  const leader = workingLeader(after);
  const knownTerm = Math.max(0, ...Object.values(before.nodes).map(({ term }) => term));
  if (leader === undefined || knownTerm === 0 || leader.term <= knownTerm) return undefined;
  return `${nameNode(context, leader.id)} leads term ${leader.term}`;
}

/** Names the actions, and what became of the leadership. */
function nameChange(episode: Episode, context: EpisodeContext, isFirstClause = true): string | undefined {
  const place = (clause: string | undefined): string | undefined =>
    isFirstClause ? clause : clause && continueTitle(clause);
  const { actions, facts, cause } = episode;
  const winners = nameWinners(episode, context);
  const outcome = winners ?? nameOutage(episode);
  const action = actions[0]?.action;
  if (action === undefined) {
    // The name of a winner keeps its spelling.
    if (outcome !== undefined) return winners ?? capitalize(outcome);
    return cause === 'election' ? (nameUnrest(episode, context) ?? 'An election begins') : undefined;
  }
  const elections = listFacts(facts, 'election');
  const result = outcome ?? nameConsequence(episode);
  const clause = place(nameActions(actions, context));
  if (clause === undefined) {
    const placeCommand = (text: string | undefined): string | undefined =>
      isFirstClause ? text : text?.replace(/^./, (letter) => letter.toLowerCase());
    const done = omitContactChanges(actions);
    const command =
      placeCommand(nameAsOne(actions)) ?? place(namePair(actions, context)) ?? placeCommand(nameCommands(done));
    // The node that the page has lost can be the cause of the result.
    const isOwn =
      done.length === actions.length && (winners === undefined || ownsElection(episode, elections.at(-1)?.leader));
    return result === undefined ? command : `${command}${isOwn ? ':' : ';'} ${result}`;
  }
  if (action.type === 'time-out-now' && action.node === elections[0]?.leader) {
    // A page starts its first election with a timeout, which is no action of the person.
    if (cause === 'start') return winners;
    if (elections.length === 1) return `${clause} and ${nameWin(episode, action.node, context)}`;
  }
  if (result !== undefined) return `${clause}, and ${result}`;
  const isSubject = actions.length === 1 && action.type !== 'start-node';
  const hasCaughtUp =
    isSubject && 'node' in action && listFacts(facts, 'catch-up').some(({ node }) => node === action.node);
  return hasCaughtUp ? `${clause} and catches up` : clause;
}

/** `n2 returns and the network is repaired`. Undefined unless there are two actions with different clauses. */
function namePair(actions: readonly NotedAction[], context: EpisodeContext): string | undefined {
  if (actions.length !== 2) return undefined;
  const [first, second] = actions.map((action) => wordsOf(action, (id) => nameNode(context, id)).clause);
  if (first === undefined || second === undefined || first === second) return undefined;
  return `${first} and ${continueTitle(second)}`;
}

/** Names two commands, or the main one of more. */
function nameCommands(actions: readonly NotedAction[]): string {
  const named = listOwnCommands(actions);
  if (named.length === 2) return capitalize(named.map(nameCommand).join(', and '));
  const main = named.find((one) => wordsOf(one).fault !== undefined) ?? named[0];
  const more = named.length > 2 ? `, and ${countOf(named.length - 1)} more actions` : '';
  return capitalize(main === undefined ? '' : nameCommand(main)) + more;
}

/** A new node is started first, and then added. */
function listOwnCommands(actions: readonly NotedAction[]): readonly NotedAction[] {
  const others = actions.filter(({ action }) => action.type !== 'start-node');
  return others.length > 0 ? others : actions;
}

function nameCommand(action: NotedAction): string {
  return oneLine(commandOf(action), MAX_TITLE_COMMAND_LENGTH);
}

/** Names the loss of a leader, or an election that no node has won. */
function nameUnrest({ facts, outages }: Episode, context: EpisodeContext): string | undefined {
  const [stepDown] = listFacts(facts, 'step-down');
  if (stepDown !== undefined) return `${nameNode(context, stepDown.node)} steps down`;
  const campaign = listFacts(facts, 'campaign').find(({ isPreVote }) => !isPreVote);
  if (campaign !== undefined) return `${nameNode(context, campaign.node)} starts an election`;
  if (outages.length > 0) return 'No leader is ready';
  const [preVote] = context.provenance.origin === 'real' ? listFacts(facts, 'campaign') : [];
  return preVote && `${nameNode(context, preVote.node)} starts a pre-vote`;
}

/** Other nodes than those of the simulator can have run long before their first event. */
function nameStart(episode: Episode, context: EpisodeContext): string {
  const { origin, isPartial } = context.provenance;
  if (episode.silentNode !== undefined) return `The page lacks events of ${nameNode(context, episode.silentNode)}`;
  if (listFacts(episode.facts, 'open-links').length > 0) return 'The page finds open links';
  if (episode.firstIndex > 0) return nameUnrest(episode, context) ?? 'The cluster runs';
  return origin === 'simulator' && isPartial !== true ? 'The nodes start' : 'The recording begins';
}

/** A page records the start of a real node when it first learns of it. That node can have been a member for long. */
function listDiscovered(actions: readonly NotedAction[], { origin }: EpisodeContext['provenance']): readonly NodeId[] {
  const nodes = actions.flatMap(({ action }) => (action.type === 'start-node' ? [action.node] : []));
  return origin === 'real' && nodes.length === actions.length ? nodes : [];
}

/** `n1 and n2 are killed`. Undefined if only their commands name the actions. */
function nameActions(actions: readonly NotedAction[], context: EpisodeContext): string | undefined {
  const discovered = listDiscovered(omitContactChanges(actions), context.provenance);
  if (discovered.length > 0) return `The page learns of ${listNodes(context, discovered, 4)}`;
  const [first] = actions;
  if (first !== undefined && actions.length === 1) return wordsOf(first, (id) => nameNode(context, id)).clause;
  const nodes = actions.flatMap(({ action }) => ('node' in action ? [action.node] : []));
  const contacts = listContactChanges(actions);
  if (contacts.length > 0) return nameContactChanges(contacts, context);
  const areAll = (type: string): boolean => actions.every(({ action }) => action.type === type && !isShutdown(action));
  if (areAll('kill') && new Set(nodes).size === nodes.length) return `${listNodes(context, nodes, 4)} are killed`;
  if (areAll('revive') && new Set(nodes).size === nodes.length) return `${listNodes(context, nodes, 4)} return`;
  if (areAll('restart') && new Set(nodes).size === nodes.length) return `${listNodes(context, nodes, 5)} restart`;
  const isPowerCycle = actions.map(({ action }) => action.type).join() === 'power-failure,power-return';
  return isPowerCycle && actions.every(({ action }) => isByMachine(action)) ? 'The power fails and returns' : undefined;
}

/** Empty unless all actions are such changes. */
function listContactChanges(actions: readonly NotedAction[]): readonly ContactChange[] {
  const changes = actions.flatMap(({ action, before }) => findContactChange(action, before) ?? []);
  return changes.length === actions.length ? changes : [];
}

function nameContactChanges(changes: readonly ContactChange[], context: EpisodeContext): string {
  const lost = [...new Set(changes.flatMap(({ node, isLoss }) => (isLoss ? [node] : [])))];
  const isLost = new Map(changes.map(({ node, isLoss }) => [node, isLoss]));
  const heard = [...isLost.keys()].filter((node) => isLost.get(node) === false);
  const again = `hears ${listNodes(context, heard, 4)} again`;
  if (lost.length === 0) return `The page ${again}`;
  const loss = `The page loses contact with ${listNodes(context, lost, 4)}`;
  if (heard.length === 0) return loss;
  return heard.length === isLost.size && heard.length === lost.length ? `${loss} for a time` : `${loss}, and ${again}`;
}

function nameWinners(episode: Episode, context: EpisodeContext): string | undefined {
  const winners = listFacts(episode.facts, 'election').map(({ leader }) => leader);
  const [first, second] = winners;
  if (first === undefined) return context.provenance.origin === 'real' ? nameFoundLeader(episode, context) : undefined;
  if (winners.length > 2) return `${countOf(winners.length)} leaders are elected`;
  const name = nameNode(context, first);
  if (second === undefined) return `${name} ${nameWin(episode, first, context)}`;
  return first === second ? `${name} is elected twice` : `${name} and then ${nameNode(context, second)} are elected`;
}

/** The verb for the only winner of an episode. */
function nameWin({ actions, before, facts }: Episode, winner: NodeId, { provenance }: EpisodeContext): string {
  const change = before.leaderChanges.at(-1);
  const previous = change?.leader ?? workingLeader(before)?.id;
  if (previous === undefined) {
    const knowsStart = provenance.origin !== 'real' && provenance.isPartial !== true;
    return `wins ${knowsStart ? 'the first' : 'an'} election`;
  }
  // Late votes can elect a node after the leader of a later term.
  if (listFacts(facts, 'election').some(({ term }) => term <= (change?.term ?? 0))) return 'wins an election';
  if (previous === winner) return 'is elected again';
  // Beside a node that fails, "takes over" says that this node was the leader.
  const victims = actions.flatMap((action) => wordsOf(action).victim?.node ?? []);
  return victims.length === 0 || victims.includes(previous) ? 'takes over' : 'wins an election';
}

/** Names how far an episode without a new leader has come. */
function nameOutage(episode: Episode): string | undefined {
  const { state, lostUs } = episode.after.leadership;
  if (episode.outages.length === 0) return undefined;
  if (state === 'no-quorum') return ownsLostQuorum(episode) ? 'no majority is left' : undefined;
  const campaigns = listFacts(episode.facts, 'campaign');
  if (state === 'leader' || lostUs === undefined || campaigns.length === 0) return undefined;
  if (!ownsElection(episode, undefined)) return undefined;
  const terms = new Set(
    campaigns.flatMap(({ term, isPreVote, isInMinority }) => (isPreVote || isInMinority ? [] : term)),
  );
  return terms.size >= REPEATED_TERMS ? 'elections repeat' : 'an election begins';
}

export function labelEpisode(episode: Episode): string {
  return oneLine(chooseLabel(episode), MAX_LABEL_LENGTH);
}

function chooseLabel(episode: Episode): string {
  const { actions, requests, facts, violations, outages, firstIndex } = episode;
  const [request] = requests;
  if (violations.length > 0) return 'Violation';
  const contacts = listContactChanges(actions);
  if (episode.cause === 'members') return 'Members';
  if (contacts.length > 0 && facts.some(({ type }) => type === 'election')) return 'Election';
  if (contacts.length > 1) return contacts.some(({ isLoss }) => isLoss) ? 'Lost contact' : 'Reconnection';
  const done = omitContactChanges(actions);
  if (done.length > 1) return nameAsOne(done) ?? pluralize(done.length, 'action');
  const action = done[0] ?? actions[0];
  if (action !== undefined) return labelOf(action);
  if (facts.some(({ type }) => type === 'election' || (type === 'campaign' && request === undefined))) {
    return 'Election';
  }
  if (episode.cause === 'connections') return 'Connections';
  const hasOutage = outages.some(({ isFirstWait }) => isFirstWait !== true);
  if (request === undefined) return hasOutage && firstIndex > 0 ? 'Outage' : 'Start';
  if (requests.length > 1) return nameCount(episode.counts);
  return request.operation.type === 'set' ? nameRequest(request.operation) : nameCount(episode.counts);
}

/** Lists the actions of an episode whose title cannot name them all. */
export function listActions(episode: Episode, context: EpisodeContext): string | undefined {
  const actions = omitContactChanges(episode.actions);
  const isNamed = actions.length <= 2 && listOwnCommands(actions).length === actions.length;
  if (isNamed || (nameActions(episode.actions, context) ?? nameAsOne(episode.actions)) !== undefined) return undefined;
  const { few, rest } = splitFew(actions, 4);
  return `The actions were: ${few.map(nameCommand).join('; ')}${rest > 0 ? `; and ${countOf(rest)} more` : ''}.`;
}

/** The greatest consequence of actions that have led to no election. */
function nameConsequence(episode: Episode): string | undefined {
  const { facts, counts } = episode;
  const mayBeRetried = ({ requestId, index }: FactOf<'overwrite' | 'late-commit'>): boolean =>
    counts.all > MAX_NAMED_REQUESTS ||
    listFacts(facts, 'append').some((fact) => fact.requestId === requestId && fact.index > index);
  const named = new Set([...counts.done.first, ...counts.sent.first].map(({ requestId }) => requestId));
  for (const [type, fate] of [
    ['overwrite', 'overwritten'],
    ['late-commit', 'committed'],
  ] as const) {
    const [first, ...others] = listFacts(facts, type).filter(
      (fact) => !named.has(fact.requestId) && (type !== 'overwrite' || !mayBeRetried(fact)),
    );
    if (first === undefined || !isReunion(episode)) continue;
    return `${others.length === 0 ? `${nameRequest(first.operation)} is` : 'writes are'} ${fate}`;
  }
  const stepDown = listFacts(facts, 'step-down').find((fact) => ownsStepDown(episode, fact));
  return stepDown && `${stepDown.node} steps down`;
}
