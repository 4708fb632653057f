import { listed, pluralize } from '../../core/base/text.ts';
import type { Condition, EntryClaim, IncidentType, NamedRole, Nodes, Pair } from './condition.ts';
import { describeValue } from './evidence.ts';

const roleVerbs: Readonly<Record<NamedRole, string>> = { leader: 'leads', follower: 'follows', candidate: 'campaigns' };

const incidentWords: Readonly<Record<IncidentType, string>> = {
  'write-committed': 'a write is committed',
  'write-overwritten': 'a write in a log is overwritten',
  'acknowledged-write-lost': 'an acknowledged write is on no running node',
  'stale-read': 'a read returns an outdated value',
  'stale-read-via-lease': 'a read via lease returns an outdated value',
};

/** What a condition claims, as a clause. */
export function describeCondition(condition: Condition): string {
  switch (condition.type) {
    case 'leader':
      return 'a node leads';
    case 'no-leader':
      return 'no node leads';
    case 'another-leader':
      return 'another node leads';
    case 'leaders':
      return `${condition.count} nodes lead at once`;
    case 'leaders-in-one-term':
      return `${condition.count} nodes lead in one term`;
    case 'leaders-disagree':
      return 'two leaders have different values for a key';
    case 'leader-changes':
      return `the leader changes ${pluralize(condition.count, 'time')}`;
    case 'role':
      return `${condition.node} ${roleVerbs[condition.role]}`;
    case 'in-term':
      return `${nameNodes(condition.nodes)} ${isOneNode(condition.nodes) ? 'is' : 'are'} in term ${condition.term}`;
    case 'term-reached':
      return `a node reaches term ${condition.term}`;
    case 'down':
      return `${condition.node} is down`;
    case 'all-up':
      return 'all nodes run';
    case 'at-least-stopped':
      return `${pluralize(condition.count, 'node is', 'nodes are')} down`;
    case 'at-most-stopped':
      return `at most ${pluralize(condition.count, 'node is', 'nodes are')} down`;
    case 'at-most-cut':
      return `at most ${pluralize(condition.count, 'link is', 'links are')} cut`;
    case 'committed':
      return `entry ${condition.index} is committed${condition.nodes === 'any' ? '' : ` on ${nameNodes(condition.nodes)}`}`;
    case 'log-ends':
      return `the log ${condition.index === 0 ? 'is empty' : `ends with entry ${condition.index}`} on ${nameNodes(condition.nodes)}`;
    case 'entry':
      return `entry ${condition.index} on ${nameNodes(condition.nodes)} is ${describeClaim(condition.claim)}`;
    case 'stored':
      return isOneNode(condition.nodes)
        ? `${nameNodes(condition.nodes)} has ${describePair(condition.pair)}`
        : `the data has ${describePair(condition.pair)} on ${nameNodes(condition.nodes)}`;
    case 'read':
      return `the last read returns ${describePair(condition.pair)}`;
    case 'answered':
      return 'all requests are answered';
    case 'pending':
      return 'a request is pending';
    case 'incident':
      return incidentWords[condition.incident];
    case 'event':
      return `an event says "${condition.words}"`;
  }
}

function describeClaim(claim: EntryClaim): string {
  switch (claim.type) {
    case 'no-op':
    case 'committed':
      return claim.type;
    case 'not-committed':
      return 'not committed';
    case 'of-term':
      return `of term ${claim.term}`;
    case 'write':
      return describePair(claim.pair);
  }
}

function describePair({ key, value }: Pair): string {
  return describeValue(key, value);
}

function nameNodes(nodes: Nodes): string {
  return nodes === 'all' ? 'all running nodes' : listed(nodes);
}

function isOneNode(nodes: Nodes): boolean {
  return nodes !== 'all' && nodes.length === 1;
}
