import type { FactPattern } from '../../model/fact.ts';
import { networkReasonIn } from '../../facts/fields.ts';
import { nameServer, rowOfPattern, rowOfWords, toNumber } from '../fact-row.ts';

export const facts: readonly FactPattern[] = [
  rowOfWords(['INIT RAFT SERVER'], { type: 'starts' }),
  rowOfWords(['shutting down raft core'], { type: 'stops' }),
  rowOfPattern(['my id: '], /\bmy id: (\d+), (?:voting_member|learner|leader: )/, ([id]) => [
    { type: 'self', name: nameServer(id) },
  ]),
  rowOfPattern([' DC ID '], /\bpeer (\d+)[:,] DC ID \d+, ([^\s,]+),/, ([id, address]) => [
    { type: 'peer', name: nameServer(id), address },
  ]),
  // Each new leader commits a configuration. Its last line is the only one in which a follower names the leader.
  rowOfPattern(['my id: '], /\bmy id: (\d+), leader: (\d+), term: (\d+)/, ([, leader, term]) => [
    { type: 'learns-leader', leader: nameServer(leader), term: Number(term) },
  ]),
  rowOfWords(['Election timeout, initiate leader election'], { type: 'no-leader' }),
  rowOfPattern(['VOTE INIT]'], /\[(PRE-)?VOTE INIT\] my id (\d+),(?: my role \w+, term (\d+))?/, ([pre, id, term]) => [
    { type: 'self', name: nameServer(id) },
    { type: 'campaigns', term: toNumber(term), isPreVote: pre !== undefined },
  ]),
  rowOfPattern(['VOTE RESP]'], /VOTE RESP\] peer (\d+) \(([OX])\)/, ([id, vote]) => [
    { type: 'gets-vote', peer: nameServer(id), isGranted: vote === 'O' },
  ]),
  rowOfPattern(['VOTE RESP]'], /, quorum (\d+)/, ([count]) => [{ type: 'needs-votes', count: Number(count) }]),
  rowOfPattern(['responded for pre-vote'], /at least (\d+) nodes should respond/, ([count]) => [
    { type: 'needs-votes', count: Number(count) },
    { type: 'election-times-out' },
  ]),
  rowOfWords(['pre-vote decision: X (deny)'], { type: 'refuses-vote', reason: 'has-leader' }),
  rowOfWords(['strong deny, non-existing node'], { type: 'refuses-vote', reason: 'not-member' }),
  rowOfPattern(
    ['is elected as leader for term', '=== LEADER (term'],
    /(?:Server is elected as leader for |=== LEADER \()term (\d+)/,
    ([term]) => [{ type: 'leads', term: Number(term) }],
  ),
  rowOfWords(['will yield the leadership of this node'], {
    type: 'steps-down',
    reason: 'no-majority',
    wasLeader: true,
  }),
  rowOfWords(['got graceful re-elect request', 'got immediate re-elect request'], {
    type: 'steps-down',
    reason: 'transfer',
    wasLeader: true,
  }),
  rowOfWords(['[BECOME FOLLOWER]'], { type: 'steps-down', reason: 'unknown' }),
  rowOfPattern(
    [') response error: '],
    /\bpeer \((\d+)\) response error: (?:.*?peer \d+, ([^\s,]+),)?/,
    ([id, address], text) => [
      {
        type: 'unreachable',
        peer: nameServer(id),
        address,
        reason: text.includes('timeout while connecting') ? 'timeout' : networkReasonIn(text),
      },
    ],
  ),
  // A peer is busy until it has answered the last request.
  rowOfPattern(['vote request: peer '], /vote request: peer (\d+) \((\S+)\) is busy/, ([id, address]) => [
    { type: 'unreachable', peer: nameServer(id), address, reason: 'silent' },
  ]),
  rowOfPattern(['recovered from RPC failure'], /from peer (\d+)/, ([id]) => [
    { type: 'reaches', peer: nameServer(id) },
  ]),
  rowOfPattern(['trying to sync snapshot with'], /to peer (\d+)/, ([id]) => [
    { type: 'catching-up', peer: nameServer(id) },
  ]),
  rowOfWords(['save snapshot (idx '], { type: 'catching-up' }),
  rowOfWords(['got join cluster req from leader', 'election timeout while joining the cluster'], { type: 'joining' }),
];
