import { timeOf } from '../../../core/timeline/events/event.ts';
import { type Fact, listFacts } from '../facts/fact.ts';
import { nameNode } from '../names/report-names.ts';
import type { Source } from '../words/wording.ts';
import { nameAsCommands, nameAsStatement } from './action-list-titles.ts';
import {
  type Clause,
  formatTitle,
  joinClauses,
  joinInOrder,
  linkClauses,
  namedClause,
  plainClause,
  type TimedClause,
} from './clause.ts';
import { nameConnectionChanges } from './connection-words.ts';
import { listContactChanges, nameUnreachable, omitContactChanges } from './contact-titles.ts';
import type { Episode } from './episodes.ts';
import { nameElectionStart, nameOutage, nameStepDown, nameWin, nameWinners } from './leader-titles.ts';
import { listMemberChanges, nameMemberChange } from './member-titles.ts';
import { ownsElection } from './own-results.ts';
import { nameEarlierWrites, nameRequests, nameRivalWrites } from './request-titles.ts';

/**
 * A title names the CHANGE, the CONNECTIONS and the REQUESTS of an episode in the order in which they happened, and then a violation.
 * Each subject has its own clauses, so that none can displace another. CHANGE follows one of these templates:
 *
 *     RESULT                   n2 takes over
 *     STATEMENT                n1 is killed
 *     STATEMENT, and RESULT    n1 is killed, and n2 takes over
 *     STATEMENT and VERB       n2 times out and takes over
 *     COMMANDS: RESULT         Transfer leadership from n1 to n2: n2 takes over
 *     COMMANDS; RESULT         The same, if the result can have another cause
 *
 * COMMANDS can also stand alone. What happened before the RESULT stands before it: `n1 is killed; x=1 is sent; n2 takes over`. In a
 * real cluster, a change of members or a lost contact is a further clause: see {@link nameRealChange}.
 *
 * The next action can end an episode at any moment, also in the middle of an election or a write. So a title says only what has
 * happened in its own events, and never that something has failed to happen. The episode in which the result arrives names it,
 * whatever began that episode.
 */
export function titleOf(episode: Episode, source: Source): string {
  const change = source.provenance.origin === 'real' ? nameRealChange(episode, source) : nameChange(episode, source);
  // An action already names a fault.
  const connections = episode.actions.length === 0 ? nameConnectionChanges(episode.connections) : undefined;
  const rivals = change.length === 0 ? nameRivalWrites(episode) : undefined;
  const finding = change.length === 0 && connections === undefined ? namePageFinding(episode, source) : undefined;
  const events = joinInOrder([
    ...change,
    ...at(episode.startedUs, finding),
    ...at(episode.connections[0]?.atUs ?? episode.startedUs, connections),
    ...(rivals === undefined ? nameRequests(episode) : at(episode.settledUs, rivals)),
  ]);
  if (episode.violations.length > 0) return formatTitle(joinClauses('; ', events, plainClause('safety is violated')));
  return formatTitle(events ?? nameUneventful(episode, source));
}

function at(atUs: number, clause: Clause | undefined): readonly TimedClause[] {
  return clause === undefined ? [] : [{ clause, atUs }];
}

/** The moment of the first fact of these types, or else the start of the episode. */
function findFirstUs({ facts, startedUs }: Episode, ...types: readonly Fact['type'][]): number {
  const first = facts.find(({ type }) => types.includes(type));
  return first === undefined ? startedUs : timeOf(first);
}

function nameWinnersAt(episode: Episode, source: Source): TimedClause | undefined {
  return at(findFirstUs(episode, 'election'), nameWinners(episode, source))[0];
}

function nameOutageAt(episode: Episode): TimedClause | undefined {
  const isElecting = episode.after.leadership.state !== 'no-quorum';
  return at(isElecting ? findFirstUs(episode, 'campaign') : episode.startedUs, nameOutage(episode))[0];
}

/** Names the actions and their result, or a change of the leadership that no action has caused. */
function nameChange(episode: Episode, source: Source): readonly TimedClause[] {
  if (episode.actions.length > 0) return nameActionsAndResult(episode, source);
  const result = nameWinnersAt(episode, source) ?? nameOutageAt(episode);
  if (result !== undefined) return [result];
  if (episode.cause !== 'election') return [];
  return at(episode.startedUs, nameElectionStart(episode, source) ?? plainClause('an election begins'));
}

function nameActionsAndResult(episode: Episode, source: Source): readonly TimedClause[] {
  const winners = nameWinnersAt(episode, source);
  // Only the most important result is named.
  const result =
    winners ??
    nameOutageAt(episode) ??
    at(findFirstUs(episode, 'overwrite', 'late-commit'), nameEarlierWrites(episode))[0] ??
    at(findFirstUs(episode, 'step-down'), nameStepDown(episode))[0];
  // The page can learn of a real action after its result, so the actions count from the start of their episode.
  const atUs = Math.min(episode.startedUs, result?.atUs ?? Infinity);
  const statement = nameAsStatement(episode.actions, source);
  if (statement === undefined) {
    const commands = { clause: nameAsCommands(episode.actions, source), atUs };
    if (result === undefined) return [commands];
    return linkClauses(commands, isCausedByCommands(episode, winners?.clause) ? ': ' : '; ', result);
  }
  const cause = { clause: statement, atUs };
  if (winners !== undefined && isWonByTimeout(episode)) {
    // A page starts its first election with a timeout, which is no action of the person.
    if (episode.cause === 'start') return [winners];
    const [election, ...later] = listFacts(episode.facts, 'election');
    if (election !== undefined && later.length === 0) {
      const text = ` and ${nameWin(episode, election.leader, source)}`;
      return [cause, { ...winners, sequel: { after: cause, text } }];
    }
  }
  if (result !== undefined) return linkClauses(cause, ', and ', result);
  const caughtUp = nameCatchUp(episode, source);
  return caughtUp === undefined ? [cause] : [cause, { ...caughtUp, sequel: { after: cause, text: ' and catches up' } }];
}

/** A node that the page has lost can be the cause instead, and an election can have begun before the commands. */
function isCausedByCommands(episode: Episode, winners: Clause | undefined): boolean {
  const { actions, facts } = episode;
  if (omitContactChanges(actions).length < actions.length) return false;
  return winners === undefined || ownsElection(episode, listFacts(facts, 'election').at(-1)?.leader);
}

/** Returns true if the first action is a timeout of the node that wins the first election. */
function isWonByTimeout({ actions, facts }: Episode): boolean {
  const action = actions[0]?.action;
  return action?.type === 'time-out-now' && action.node === listFacts(facts, 'election')[0]?.leader;
}

/** Undefined unless the only action is on a node that then catches up. */
function nameCatchUp({ actions, facts }: Episode, source: Source): TimedClause | undefined {
  const action = actions.length === 1 ? actions[0]?.action : undefined;
  if (action === undefined || action.type === 'start-node' || !('node' in action)) return undefined;
  const fact = listFacts(facts, 'catch-up').find(({ node }) => node === action.node);
  return fact && { clause: namedClause(`${nameNode(source, action.node)} catches up`), atUs: timeOf(fact) };
}

/** In a real cluster, new members and new leaders matter more than the page's own contact with the nodes. */
function nameRealChange(episode: Episode, source: Source): readonly TimedClause[] {
  const members = nameMemberChange(episode.facts, source);
  if (members !== undefined) return addOtherChange(members, episode, source);
  const contacts = listContactChanges(episode.actions);
  const winners = nameWinnersAt(episode, source);
  if (contacts.length === 0 || winners === undefined) return nameChange(episode, source);
  // The page needs some time to notice that a node is silent.
  return [...at(Math.min(episode.startedUs, winners.atUs), nameUnreachable(contacts, source)), winners];
}

/** Names a change of members together with the actions or elections of its episode. */
function addOtherChange(clause: Clause, episode: Episode, source: Source): readonly TimedClause[] {
  const [first] = listMemberChanges(episode.facts);
  const members = { clause, atUs: first === undefined ? episode.startedUs : timeOf(first) };
  // The start of a new node is a part of the change of members.
  const actions = omitContactChanges(episode.actions).filter(({ action }) => action.type !== 'start-node');
  const [action] = actions;
  if (action !== undefined) {
    const other = nameChange({ ...episode, actions }, source);
    if (action.index < (first?.index ?? 0)) return [...other, members];
    return [{ clause, atUs: Math.min(members.atUs, other[0]?.atUs ?? Infinity) }, ...other];
  }
  const winners = nameWinnersAt(episode, source);
  return winners === undefined ? [members] : linkClauses(members, ', and ', winners);
}

/** An episode without a change can begin with something that only the page has noticed. */
function namePageFinding({ silentNode, facts }: Episode, source: Source): Clause | undefined {
  if (silentNode !== undefined) return plainClause(`the page lacks events of ${nameNode(source, silentNode)}`);
  return listFacts(facts, 'open-links').length > 0 ? plainClause('the page finds open links') : undefined;
}

/** The title of an episode in which all parts are empty. */
function nameUneventful(episode: Episode, source: Source): Clause {
  if (episode.firstIndex > 0) return nameElectionStart(episode, source) ?? plainClause('the cluster runs');
  // Other nodes than those of the simulator can have run long before their first event.
  const { origin, isPartial } = source.provenance;
  return plainClause(origin === 'simulator' && isPartial !== true ? 'the nodes start' : 'the recording begins');
}
