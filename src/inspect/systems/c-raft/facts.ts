import type { FactPattern } from '../../model/fact.ts';
import { networkReasonIn } from '../../facts/fields.ts';
import { nameServer, rowOfPattern, rowOfWords, toNumber } from '../fact-row.ts';

export const facts: readonly FactPattern[] = [
  // The library writes these with LIBRAFT_TRACE. Of two wordings, the first is that of version 0.15, the second that of 0.22.
  rowOfWords(['LIBRAFT  '], { type: 'self' }),
  rowOfPattern([' voted_for:'], /\bcurrent_term:(\d+) voted_for:(\d+) start_index:/, ([term, id]) => [
    { type: 'starts', term: Number(term) },
    // The only voter leads without an election.
    ...(term === '0' ? [] : [{ type: 'in-term', term: Number(term) } as const]),
    ...(id === '0' ? [] : [{ type: 'votes', peer: nameServer(id) } as const]),
  ]),
  rowOfPattern(['vote_granted:', 'disrupt_leader:'], /\bself:\d+ .*\bterm:(\d+)/, ([term]) => [
    { type: 'in-term', term: Number(term) },
  ]),
  rowOfPattern(['vote granted to'], /\.c:\d+ .*\bvote granted to (\d+)/, ([id]) => [
    { type: 'votes', peer: nameServer(id) },
  ]),
  rowOfPattern(
    ['vote_granted:', 'disrupt_leader:', ' leader_commit:'],
    /\bself:(\d+) from:(\d+)@(\S+)/,
    ([own, id, address]) => [
      { type: 'self', name: nameServer(own) },
      { type: 'peer', name: nameServer(id), address },
    ],
  ),
  rowOfPattern(
    ['start new election', 'candidate, start '],
    /\.c:\d+ .*start (?:new election|(pre-)?election for term (\d+))/,
    ([pre, term]) => [{ type: 'campaigns', term: toNumber(term), isPreVote: pre !== undefined }],
  ),
  rowOfPattern(['vote_granted:'], /\bfrom:(\d+)@.* vote_granted:(\d)/, ([id, vote]) => [
    { type: 'gets-vote', peer: nameServer(id), isGranted: vote === '1' },
  ]),
  rowOfPattern(['vote not granted'], /recv_request_vote_result\.c/, () => [{ type: 'gets-vote', isGranted: false }]),
  rowOfWords(['local server has a leader'], { type: 'refuses-vote', reason: 'has-leader' }),
  rowOfWords(['remote log shorter than local'], { type: 'refuses-vote', reason: 'log-behind' }),
  rowOfWords(['-> convert to leader', 'self elect and convert to leader'], { type: 'leads' }),
  rowOfPattern([' leader_commit:'], /\bfrom:(\d+)@\S+ leader_commit:.* term:(\d+)/, ([id, term]) => [
    { type: 'learns-leader', leader: nameServer(id), term: Number(term) },
  ]),
  // In version 0.22 no server logs its own ID. So the ID in this line would seem to be another server than the one that has won.
  rowOfWords(['send success result to '], { type: 'learns-leader' }),
  rowOfWords(['unable to contact majority of cluster'], { type: 'steps-down', reason: 'no-majority', wasLeader: true }),
  rowOfPattern(['remote term '], /remote term (?:(\d+) )?is higher(?: \((\d+) vs)?.*-> /, ([before, after]) => [
    { type: 'steps-down', reason: 'newer-term', term: toNumber(before ?? after) },
  ]),
  rowOfPattern([': no connection to remote server', 'is unreachable -> abort snapshot'], /\bserver (\d+)/, ([id]) => [
    { type: 'unreachable', peer: nameServer(id), reason: 'unknown' },
  ]),
  rowOfPattern(
    [' rejected:', ' result from server '],
    /(?:\bself:\d+ from:|> recv [a-z ]+ from server )(\d+)/,
    ([id]) => [{ type: 'reaches', peer: nameServer(id) }],
  ),
  rowOfWords(['start persisting snapshot ('], { type: 'catching-up' }),
  // The client of dqlite writes these while it asks one server after the other for the leader.
  rowOfPattern([': no known leader'], /\bserver \S+: no known leader/, () => [{ type: 'no-leader' }]),
  rowOfPattern([': dial: '], /\battempt \d+: server (\S+): dial: /, ([address], text) => [
    { type: 'unreachable', address, reason: networkReasonIn(text) },
  ]),
  rowOfPattern([': connected'], /\battempt \d+: server (\S+): connected/, ([address]) => [
    { type: 'reaches', address },
    // It writes this also if that server has sent it on to the leader.
    { type: 'learns-leader' },
  ]),
];
