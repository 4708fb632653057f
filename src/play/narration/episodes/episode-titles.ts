import { capitalize, countOf, listed, oneLine, pluralize, splitFew } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { isReload, nameAsOne } from '../../../core/timeline/describe/action-groups.ts';
import { workingLeader } from '../../../core/timeline/view/membership.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import { commandOf, labelOf, wordsOf } from './action-titles.ts';
import type { NotedAction } from './chronicle.ts';
import { type Episode, MAX_NAMED_REQUESTS } from './episodes.ts';
import { listNodes, nameNode, nameRequest } from '../names/report-names.ts';
import { isByMachine } from '../../../core/timeline/run/action.ts';
import { type FactOf, listFacts } from '../facts/fact.ts';
import { isReunion, ownsElection, ownsLostQuorum, ownsStepDown } from './own-results.ts';
import { type ContactChange, findContactChange } from './contact.ts';

/** The events around an episode. */
export interface EpisodeContext extends Pick<Excerpt, 'provenance' | 'config' | 'knowsRoles' | 'toUs'> {
  /** The index after the last event. */
  readonly endIndex: number;
  /** The episode has not ended, so what is open in it can still succeed. */
  readonly isOngoing: boolean;
}

const MAX_LABEL_LENGTH = 18;

const MAX_TITLE_COMMAND_LENGTH = 70;

export function titleOf(episode: Episode, context: EpisodeContext): string {
  const { actions, facts, requests, violations } = episode;
  const elections = listFacts(facts, 'election');
  const [first] = actions;
  const outcome =
    violations.length > 0
      ? 'safety is violated'
      : (nameOutcome(episode, context) ?? (first && nameConsequence(episode)));
  if (first !== undefined) {
    const clause = nameActions(actions, context);
    if (clause === undefined) {
      const command = nameAsOne(actions) ?? nameCommands(actions);
      return outcome === undefined ? command : `${command}: ${outcome}`;
    }
    const isWinner = first.action.type === 'time-out-now' && first.action.node === elections.at(-1)?.leader;
    if (outcome !== undefined && isWinner && violations.length === 0 && elections.length <= 2) {
      // A page starts its first election with a timeout, which is no action of the person.
      return episode.cause === 'start' ? outcome : `${clause} and ${nameWin(episode, context)}`;
    }
    if (outcome !== undefined) return `${clause}, and ${outcome}`;
    const isSubject = actions.length === 1 && first.action.type !== 'start-node';
    const { action } = first;
    const hasCaughtUp =
      isSubject && 'node' in action && listFacts(facts, 'catch-up').some(({ node }) => node === action.node);
    return hasCaughtUp ? `${clause} and catches up` : clause;
  }
  // It starts with a number or with the name of the winner, which keeps its spelling.
  if (outcome !== undefined && elections.length > 0 && violations.length === 0) return outcome;
  if (outcome !== undefined && requests.length === 0) return capitalize(outcome);
  if (violations.length > 0) return 'Safety is violated';
  if (episode.cause === 'election') return nameUnrest(episode, context) ?? 'An election begins';
  return nameRequests(episode) ?? nameStart(episode, context);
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
  return outages.length > 0 ? 'No leader is ready' : undefined;
}

/** Other nodes than those of the simulator can have run long before their first event. */
function nameStart(episode: Episode, context: EpisodeContext): string {
  const { origin, isPartial } = context.provenance;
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
  const discovered = listDiscovered(actions, context.provenance);
  if (discovered.length > 0) return `The page learns of ${listNodes(context, discovered, 4)}`;
  const [first] = actions;
  if (first !== undefined && actions.length === 1) return wordsOf(first, (id) => nameNode(context, id)).clause;
  if (isReload(actions)) return 'The page reloads';
  const nodes = actions.flatMap(({ action }) => ('node' in action ? [action.node] : []));
  const contacts = listContactChanges(actions);
  if (contacts.length > 0) return nameContactChanges(contacts, context);
  const areAll = (type: string): boolean => actions.every(({ action }) => action.type === type);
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

function nameOutcome(episode: Episode, { provenance, isOngoing }: EpisodeContext): string | undefined {
  const { facts, after, outages } = episode;
  const elections = listFacts(facts, 'election');
  const last = elections.at(-1);
  if (last === undefined && outages.length > 0 && after.leadership.state === 'no-quorum') {
    return ownsLostQuorum(episode) ? 'no majority is left' : undefined;
  }
  if (!ownsElection(episode, last?.leader)) return undefined;
  if (elections.length > 2) return `${countOf(elections.length)} leaders are elected`;
  if (last === undefined) {
    if (outages.length === 0 || after.leadership.lostUs === undefined) return undefined;
    if (after.leadership.state === 'leader' || listFacts(facts, 'campaign').length === 0) return undefined;
    return isOngoing ? 'an election begins' : 'no node wins an election';
  }
  return `${nameNode({ provenance }, last.leader)} ${nameWin(episode, { provenance })}`;
}

/** The verb for the winner of the last election. */
function nameWin({ facts, before }: Episode, { provenance }: Pick<EpisodeContext, 'provenance'>): string {
  const elections = listFacts(facts, 'election');
  const previous = elections.at(-2)?.leader ?? before.leaderChanges.at(-1)?.leader ?? workingLeader(before)?.id;
  if (previous === undefined) {
    const knowsStart = provenance.origin !== 'real' && provenance.isPartial !== true;
    return `wins ${knowsStart ? 'the first' : 'an'} election`;
  }
  return previous === elections.at(-1)?.leader ? 'is elected again' : 'takes over';
}

export function nameCount({ counts: { all, reads } }: Episode): string {
  return pluralize(all, reads === 0 ? 'write' : reads === all ? 'read' : 'request');
}

function nameRequests(episode: Episode): string | undefined {
  const { all, reads, succeeded } = episode.counts;
  if (all === 0) return undefined;
  const ranks = new Set(listFacts(episode.facts, 'append').map(({ rank }) => rank));
  const names =
    all > MAX_NAMED_REQUESTS
      ? nameCount(episode)
      : listed(episode.requests.map(({ operation }) => nameRequest(operation)));
  if (all > 1 && ranks.has('old') && ranks.has('new')) return `Two leaders take ${names}`;
  const verb = succeeded < all ? 'sent' : reads > 0 ? 'answered' : 'committed';
  return `${names} ${all > 1 ? 'are' : 'is'} ${verb}`;
}

export function labelEpisode(episode: Episode): string {
  return oneLine(chooseLabel(episode), MAX_LABEL_LENGTH);
}

function chooseLabel(episode: Episode): string {
  const { actions, requests, facts, violations, outages, firstIndex } = episode;
  const [action] = actions;
  const [request] = requests;
  if (violations.length > 0) return 'Violation';
  const contacts = listContactChanges(actions);
  if (contacts.length > 1) return contacts.some(({ isLoss }) => isLoss) ? 'Lost contact' : 'Reconnection';
  if (action !== undefined) {
    return actions.length > 1 ? (nameAsOne(actions) ?? pluralize(actions.length, 'action')) : labelOf(action);
  }
  if (facts.some(({ type }) => type === 'election' || (type === 'campaign' && request === undefined))) {
    return 'Election';
  }
  const hasOutage = outages.some(({ isFirstWait }) => isFirstWait !== true);
  if (request === undefined) return hasOutage && firstIndex > 0 ? 'Outage' : 'Start';
  if (requests.length > 1) return nameCount(episode);
  return request.operation.type === 'set' ? nameRequest(request.operation) : nameCount(episode);
}

/** Lists the actions of an episode whose title cannot name them all. */
export function listActions({ actions }: Episode, context: EpisodeContext): string | undefined {
  const isNamed = actions.length <= 2 && listOwnCommands(actions).length === actions.length;
  if (isNamed || (nameActions(actions, context) ?? nameAsOne(actions)) !== undefined) return undefined;
  const { few, rest } = splitFew(actions, 4);
  return `The actions were: ${few.map(nameCommand).join('; ')}${rest > 0 ? `; and ${countOf(rest)} more` : ''}.`;
}

/** The greatest consequence of actions that have led to no election. */
function nameConsequence(episode: Episode): string | undefined {
  const { facts, counts } = episode;
  const mayBeRetried = ({ requestId, index }: FactOf<'overwrite' | 'late-commit'>): boolean =>
    counts.all > MAX_NAMED_REQUESTS ||
    listFacts(facts, 'append').some((fact) => fact.requestId === requestId && fact.index > index);
  for (const [type, fate] of [
    ['overwrite', 'overwritten'],
    ['late-commit', 'committed'],
  ] as const) {
    const [first, ...others] = listFacts(facts, type).filter((fact) => type !== 'overwrite' || !mayBeRetried(fact));
    if (first === undefined || !isReunion(episode)) continue;
    return `${others.length === 0 ? `${nameRequest(first.operation)} is` : 'writes are'} ${fate}`;
  }
  const stepDown = listFacts(facts, 'step-down').find((fact) => ownsStepDown(episode, fact));
  return stepDown && `${stepDown.node} steps down`;
}
