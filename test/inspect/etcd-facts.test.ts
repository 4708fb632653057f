import { expect, it } from 'vitest';
import type { Fact } from '../../src/inspect/model/fact.ts';
import { etcd } from '../../src/inspect/systems/etcd/etcd.ts';

const { facts: rows = [] } = etcd;
const readFacts = (text: string, table = rows): readonly Fact[] =>
  table.flatMap(({ words, read }) => (words.some((word) => text.includes(word)) ? read(text) : []));
const json = (msg: string, fields: object = {}): string => JSON.stringify({ msg, ...fields });

const self: Fact = { type: 'self', id: 'a1' };
const peer = 'b2';
const ids = { 'local-member-id': 'a1', 'remote-peer-id': peer };
const voter = 'raft: a1 [logterm: 4, index: 9, vote: c3]';

const lines: readonly (readonly [string, ...Fact[]])[] = [
  ['raft: a1 is starting a new election at term 4', self, { type: 'no-leader' }],
  [json('a1 became pre-candidate at term 4'), self, { type: 'campaigns', term: 4, isPreVote: true }],
  ['1 became candidate at term 5', { type: 'campaigns', term: 5, isPreVote: false }],
  [
    'raft: a1 [logterm: 4, index: 9] sent vote request to b2 at term 5',
    self,
    { type: 'asks-vote', peer, term: 5, log: { lastLogTerm: 4, lastLogIndex: 9 } },
  ],
  ['raft: a1 received vote from b2 at term 5', self, { type: 'gets-vote', peer, isGranted: true }],
  [json('a1 received MsgPreVoteResp rejection from b2 at term 5'), self, { type: 'gets-vote', peer, isGranted: false }],
  ['raft: a1 [quorum:3] has received 2 votes and 0 vote rejections', self, { type: 'needs-votes', count: 3 }],
  [
    `${voter} ignored MsgVote from b2 [logterm: 4, index: 9] at term 4: lease is not expired`,
    self,
    { type: 'refuses-vote', peer, reason: 'has-leader' },
  ],
  [
    `${voter} rejected MsgVote from b2 [logterm: 3, index: 12] at term 5`,
    self,
    { type: 'is-asked', peer, term: 5 },
    { type: 'answers-vote', term: 5, isGranted: false },
    self,
    { type: 'refuses-vote', peer, reason: 'log-behind' },
  ],
  [
    `${voter} rejected vote from b2 [logterm: 4, index: 12] at term 5`,
    self,
    { type: 'refuses-vote', peer, reason: 'voted' },
  ],
  [
    `${voter} rejected MsgPreVote from b2 [logterm: 4, index: 9] at term 5`,
    self,
    { type: 'refuses-vote', peer, reason: 'old-term' },
  ],
  ['raft: a1 became leader at term 5', self, { type: 'leads', term: 5 }],
  ['raft.node: a1 elected leader b2 at term 5', self, { type: 'learns-leader', leader: peer, term: 5 }],
  [
    'raft.node: a1 changed leader from c3 to b2 at term 5',
    self,
    { type: 'learns-leader', leader: peer, term: 5, previous: 'c3' },
  ],
  ['raft.node: a1 lost leader b2 at term 5', self, { type: 'no-leader', previous: peer }],
  [json('serving /health false; no leader'), { type: 'no-leader' }],
  ['raft: a1 stepped down to follower since quorum is not active', self, { type: 'steps-down', reason: 'no-majority' }],
  [
    'raft: a1 [term: 4] received a MsgApp message with higher term from b2 [term: 5]',
    self,
    { type: 'steps-down', reason: 'newer-term', peer, isPeerLeader: true },
  ],
  ['raft: a1 [term 4] starts to transfer leadership to b2', self, { type: 'steps-down', reason: 'transfer', peer }],
  ['raft: a1 became follower at term 5', self, { type: 'steps-down', reason: 'unknown', term: 5 }],
  [
    'rafthttp: health check for peer b2 could not connect: dial tcp [2001:db8::2]:2380: i/o timeout',
    { type: 'unreachable', peer, address: '[2001:db8::2]:2380', ageMs: 5000, reason: 'timeout', fitsScheme: false },
  ],
  [
    json('prober detected unhealthy status', {
      'remote-peer-id': peer,
      error: 'dial tcp: lookup m2.example.test on 192.0.2.53:53: no such host',
    }),
    { type: 'unreachable', peer, address: 'm2.example.test', ageMs: 5000, reason: 'dns', fitsScheme: false },
  ],
  [
    'rafthttp: request sent was ignored (cluster ID mismatch: peer[b2]=c1, local=c2)',
    { type: 'unreachable', peer, reason: 'other-cluster', fitsScheme: false },
  ],
  [
    'rafthttp: failed to dial b2 on stream Message (dial tcp 192.0.2.2:2380: connection refused)',
    { type: 'unreachable', peer, address: '192.0.2.2:2380', reason: 'refused', fitsScheme: false },
  ],
  [json('lost TCP streaming connection with remote peer', ids), self, { type: 'unreachable', peer, reason: 'closed' }],
  ['rafthttp: the connection with b2 became active', { type: 'reaches', peer }],
  [
    json('a1 switched to configuration voters=(161 18446744073709551614) learners=(178)'),
    self,
    { type: 'members', list: [{ id: 'a1' }, { id: 'fffffffffffffffe' }, { id: peer, isVoter: false }] },
  ],
  [
    'embed: initial advertise peer URLs = https://192.0.2.1:2380,http://[2001:db8::1]:2380',
    { type: 'advertises', urls: ['https://192.0.2.1:2380', 'http://[2001:db8::1]:2380'] },
  ],
  [
    'etcdserver: initial cluster = oak=http://192.0.2.1:2380,elm=http://192.0.2.2:2380',
    { type: 'peer', name: 'oak', address: 'http://192.0.2.1:2380' },
    { type: 'peer', name: 'elm', address: 'http://192.0.2.2:2380' },
  ],
  [
    'etcdserver/membership: added member b2 [http://192.0.2.2:2380] to cluster c1',
    { type: 'peer', id: peer, address: 'http://192.0.2.2:2380' },
  ],
  [
    json('added remote peer', { ...ids, 'remote-peer-urls': ['http://192.0.2.2:2380'] }),
    self,
    { type: 'peer', id: peer, address: 'http://192.0.2.2:2380' },
  ],
  [
    json('starting an etcd server', { 'member-initialized': false, name: 'm1', 'initial-cluster-state': 'existing' }),
    { type: 'self', name: 'm1' },
    { type: 'starts', isBeforeRaft: true },
    { type: 'joining' },
  ],
  ['wal: sync duration of 2.5s, expected less than 1s', { type: 'slow', what: 'disk', ms: 2500 }],
  [
    'etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 40ms, to b2)',
    { type: 'slow', what: 'heartbeat', ms: 40 },
  ],
  [json('apply request took too long', { took: '300ms' }), { type: 'slow', what: 'request', ms: 300 }],
  [json('alarm disarmed', { alarm: 'NOSPACE' }), { type: 'has-room' }],
  ['cannot get the version of member b2 (Forbidden)', { type: 'unreachable', peer: 'b2', reason: 'proxy' }],
  [json('ready to serve client requests'), { type: 'learns-leader', isMention: true }],
  ['level=info msg="k3s is up and running"', { type: 'learns-leader', isMention: true }],
  ['etcdserver: mvcc: database space exceeded', { type: 'full', what: 'quota' }],
  [
    'raft: a1 [commit: 90] restored snapshot [index: 90, term: 4]',
    self,
    { type: 'catching-up' },
    { type: 'snapshot', isArriving: false },
  ],
  [
    'rafthttp: receiving database snapshot [index:90, from b2] ...',
    { type: 'catching-up' },
    { type: 'snapshot', isArriving: true },
  ],
  [
    'rafthttp: received and saved database snapshot [index: 90, from: b2] successfully',
    { type: 'snapshot', isArriving: false },
  ],
  ['rafthttp: start to send database snapshot [index: 90, to b2]...', { type: 'catching-up', peer }],
  ['raft: newRaft a1 [peers: [], term: 0', self, { type: 'starts', term: 0 }],
  ['removed member b2 from cluster c3', { type: 'removes', peer }],
  [
    json('request cluster ID mismatch', { 'remote-peer-server-name': peer, 'remote-peer-cluster-id': 'c3' }),
    { type: 'rejects-stranger', peer, cluster: 'c3' },
  ],
  [json('received signal; shutting down'), { type: 'stops' }],
  [
    'this server is not a member of the etcd cluster. Found [m1=https://192.0.2.1:2380], expect: m1=192.0.2.9"',
    { type: 'self', name: 'm1', address: '192.0.2.9' },
    { type: 'members', list: [{ name: 'm1', address: 'https://192.0.2.1:2380' }] },
  ],
  [
    'Adding member m2=https://192.0.2.2:2380 to etcd cluster [m1=https://192.0.2.1:2380]',
    { type: 'self', name: 'm2', address: 'https://192.0.2.2:2380' },
    { type: 'peer', name: 'm1', address: 'https://192.0.2.1:2380' },
    { type: 'joining' },
  ],
  ['this server has not yet been promoted from learner to voting member', { type: 'joining' }],
];

it.for(lines)('reads the facts of: %s', ([line, ...facts]) => {
  expect(readFacts(line)).toEqual(facts);
});

it('has a line for every row of the table', () => {
  expect(rows.filter((row) => lines.every(([line]) => readFacts(line, [row]).length === 0))).toEqual([]);
});

it.each([
  ['a Kubernetes lease that is won', 'reason="LeaderElection" message="m1_0c1d-4e5f6a7b8c9d became leader"'],
  ['a Kubernetes lease that is lost', 'level=fatal msg="leaderelection lost for k3s"'],
  ['a backup', json('sending database snapshot to client')],
  [
    'a request that waited for a leader',
    json('apply request took too long', { took: '2s', error: 'context canceled' }),
  ],
  [
    'a stream that it closed itself',
    json('lost TCP streaming connection with remote peer', { ...ids, error: 'context canceled' }),
  ],
  ['an ID that is cut off', 'raft: a1 [logterm: 4, index: 9] sent MsgVote request to b'],
])('takes no fact from %s', (_, line) => {
  expect(readFacts(line)).toEqual([]);
});
