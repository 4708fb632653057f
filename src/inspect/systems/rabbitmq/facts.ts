import type { FactPattern } from '../../model/fact.ts';
import { rowOfPattern, rowOfWords, toNumber } from '../fact-row.ts';

/** The report of a crash names the process of a member after its group. */
export const CRASHED_MEMBER =
  /(?:\*\* State machine|registered_name:) (?='%2F_|.*\bra_(?:server|log))(?:'([^']+)'|(\w+)) /;

// A member is written as {group,node}. Only the level debug has the campaigns.
export const facts: readonly FactPattern[] = [
  rowOfWords(['log handlers are now ACTIVE'], { type: 'starts', isBeforeRaft: true }),
  rowOfPattern(['-> recover in term'], /-> recover in term: (\d+)/, ([term]) => [
    { type: 'starts', term: Number(term) },
  ]),
  rowOfPattern(['** State machine ', 'registered_name: '], CRASHED_MEMBER, () => [{ type: 'fatal', isOfGroup: true }]),
  rowOfWords(['RabbitMQ is asked to stop'], { type: 'stops' }),
  rowOfPattern([' node     '], /\bnode {2,}: (\S+@\S+)/, ([name]) => [{ type: 'self', name }]),
  // Files and the list of leaders have the short name of a node.
  rowOfPattern(
    ['detected a new leader', 'rabbit on node'],
    /(?:,|node )'?(([\w-]+)@localhost|rabbit@([a-z][\w-]*)[\w.-]*)/,
    ([id, name, host]) => [{ type: 'peer', id, name: name ?? host }],
  ),
  rowOfPattern(['election called for in term'], /(pre_vote )?election called for in term (\d+)/, ([pre, term]) => [
    { type: 'campaigns', term: Number(term), isPreVote: pre !== undefined },
  ]),
  rowOfPattern(['candidate -> leader'], /candidate -> leader in term: (\d+)/, ([term]) => [
    { type: 'leads', term: Number(term) },
  ]),
  rowOfPattern(
    ['detected a new leader'],
    /detected a new leader \{.*,'?([^',}]+)'?\} in term (\d+)/,
    ([leader, term]) => [{ type: 'learns-leader', leader, term: Number(term), mayBeOld: true }],
  ),
  rowOfWords(['Leader monitor down', ' - leader not known.'], { type: 'no-leader' }),
  rowOfPattern(['abdicates term'], /leader saw \w+ (?:from \{.*,'?([^',}]+)'?\})?/, ([peer]) => [
    { type: 'steps-down', reason: 'newer-term', peer, wasLeader: true },
  ]),
  rowOfWords(['leader not in new cluster'], { type: 'steps-down', reason: 'removed', wasLeader: true }),
  rowOfPattern(['-> follower in term'], /(\w+) -> follower in term(?:: (\d+))?/, ([role, term]) => [
    { type: 'steps-down', reason: 'unknown', wasLeader: role === 'leader', term: toNumber(term) },
  ]),
  rowOfPattern(['-> candidate in term'], /-> candidate in term: (\d+)/, ([term]) => [
    { type: 'campaigns', term: Number(term) },
  ]),
  rowOfPattern(
    ['granting vote for'],
    /granting vote for \{.*,'?([^',}]+)'?\} with .*for term (\d+)/,
    ([peer, term]) => [{ type: 'votes', peer, term: Number(term) }],
  ),
  rowOfPattern(['transfer leadership to'], /transfer leadership to .* requested/, () => [{ type: 'hands-over' }]),
  rowOfPattern(
    ['declining vote', 'declining pre-vote'],
    /declining (?:pre-)?vote (?:for|to) \{.*?,'?([^',}]+)'?\} for term \d+, (candidate|current)/,
    ([peer, what]) => [{ type: 'refuses-vote', peer, reason: what === 'candidate' ? 'log-behind' : 'old-term' }],
  ),
  rowOfPattern(['rabbit on node'], /rabbit on node '?([^\s']+)'? (up|down)\b/, ([peer, state]) => [
    state === 'up' ? { type: 'reaches', peer } : { type: 'unreachable', peer, reason: 'unknown' },
  ]),
  rowOfPattern(
    ['down: connection_closed', 'down: net_tick_timeout'],
    /\bnode '?([^\s']+)'? down: (\w+)/,
    ([peer, why]) => [{ type: 'unreachable', peer, reason: why === 'connection_closed' ? 'closed' : 'silent' }],
  ),
];
