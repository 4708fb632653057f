import type { FactPattern } from '../../model/fact.ts';
import { networkReasonIn } from '../../facts/fields.ts';
import { rowOfPattern, rowOfWords } from '../fact-row.ts';
import { peerIdOf } from './peer-id.ts';

export const facts: readonly FactPattern[] = [
  rowOfWords(['Starting nats-server'], { type: 'starts', isBeforeRaft: true }),
  rowOfPattern(['] Trapped '], /Trapped "(?:terminated|interrupt)" signal/, () => [{ type: 'stops' }]),
  rowOfWords([', will be DISABLED', 'JetStream being DISABLED', 'disabling JetStream'], {
    type: 'turns-off',
    part: 'JetStream',
  }),
  rowOfPattern(['Critical write error'], /RAFT \[/, () => [{ type: 'turns-off' }]),
  rowOfWords(['[INF] Initiating Shutdown', 'Entering lame duck mode', '[INF] Server Exiting'], { type: 'stops' }),
  rowOfPattern(['[INF]   Name:'], /Name: +(\S+)/, ([name = '']) => [{ type: 'self', id: peerIdOf(name), name }]),
  rowOfWords(['Self is new JetStream cluster metadata leader'], { type: 'leads' }),
  rowOfPattern(
    ['cluster new metadata leader', 'cluster new remote metadata leader'],
    /metadata leader(?:: ([^/\s]+))?/,
    ([name]) => [
      ...(name === undefined ? [] : [{ type: 'peer', id: peerIdOf(name), name } as const]),
      { type: 'learns-leader', leader: name, isOther: true },
    ],
  ),
  rowOfWords(['JetStream cluster no metadata leader'], { type: 'no-leader', isOwnState: true }),
  rowOfWords(['not established contact with a meta leader'], { type: 'no-leader' }),
  // Without -D the state of a stream is unknown, because its followers do not log a new leader.
  rowOfPattern(
    ['new stream leader for', 'new consumer leader for'],
    /JetStream cluster new \w+ leader for '([^']+)'/,
    ([group = '']) => [{ type: 'leads-group', group }],
  ),
  rowOfPattern(
    ['Error trying to connect to route'],
    /lookup for host "([^"]+)"|dial tcp (\S+:\d+): /,
    ([host, address], text) => [{ type: 'unreachable', address: host ?? address, reason: networkReasonIn(text) }],
  ),
  rowOfPattern(['Route connection created'], /\] (\S+) - rid:\d+ - Route connection created/, ([address]) => [
    { type: 'reaches', address },
  ]),
  rowOfWords(['JetStream is not current with the meta leader'], { type: 'catching-up' }),
  rowOfPattern(['] RAFT ['], /RAFT \[(\w{8}) - /, ([id]) => [{ type: 'self', id }]),
  // Only a log with -D has the rest.
  rowOfPattern(['] Started'], /RAFT \[[^\]]+\] Started\b/, () => [{ type: 'starts' }]),
  rowOfPattern(['] Switching to leader'], /RAFT \[\w{8} - /, () => [{ type: 'leads' }]),
  rowOfPattern(['] Switching to follower'], /RAFT \[\w{8} - /, () => [{ type: 'steps-down', reason: 'unknown' }]),
  // For _meta_ a row above tells the same, with the name.
  rowOfPattern(
    ['] AppendEntry updating leader'],
    /(?<!_meta_)\] AppendEntry updating leader to "(\w+)"/,
    ([leader]) => [{ type: 'learns-leader', leader }],
  ),
  rowOfPattern(['] Sending out voteRequest'], /\{term:(\d+) /, ([term]) => [
    { type: 'campaigns', term: Number(term) },
    { type: 'votes' },
  ]),
  rowOfPattern(
    ['] Received a voteRequest'],
    /\{term:(\d+) lastTerm:(\d+) lastIndex:(\d+) candidate:(\w+) reply:([^}]+)\}/,
    ([term, lastTerm, lastIndex, peer = '', inbox]) => {
      const log = { lastLogTerm: Number(lastTerm), lastLogIndex: Number(lastIndex) };
      return [{ type: 'is-asked', peer, term: Number(term), log, inbox }];
    },
  ),
  rowOfPattern(
    ['] Sending a voteResponse'],
    /\{term:(\d+) peer:\w+ granted:(\w+).*\} -> "([^"]+)"/,
    ([term, vote, inbox]) => [{ type: 'answers-vote', term: Number(term), isGranted: vote === 'true', inbox }],
  ),
  rowOfPattern(['] Received a voteResponse'], /\{term:(\d+) peer:(\w+) granted:(true|false)/, ([term, peer, vote]) => [
    { type: 'gets-vote', peer, isGranted: vote === 'true', term: Number(term) },
  ]),
  rowOfPattern(
    [', detected higher term'],
    /\] Stepping down from (\w+), detected higher term: (\d+)/,
    ([role, term]) => [{ type: 'steps-down', reason: 'newer-term', wasLeader: role === 'leader', term: Number(term) }],
  ),
  rowOfPattern(['due to leadership transfer'], /\] Selected "(\w+)"/, ([peer]) => [
    { type: 'steps-down', reason: 'transfer', peer, wasLeader: true },
  ]),
];
