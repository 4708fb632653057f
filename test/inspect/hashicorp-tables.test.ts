import { expect, it } from 'vitest';
import type { Fact, FactPattern } from '../../src/inspect/model/fact.ts';
import { facts } from '../../src/inspect/systems/hashicorp/facts.ts';
import { messages } from '../../src/inspect/systems/hashicorp/messages.ts';
import { hashicorpLines } from './message-lines.ts';

const hasWord = (text: string, words: readonly string[]): boolean => words.some((word) => text.includes(word));
const readRow = ({ words, read }: FactPattern, text: string): readonly Fact[] =>
  hasWord(text, words) ? read(text) : [];
const findMessage = (text: string): string | undefined =>
  messages.find(({ words, pattern }) => hasWord(text, words) && (pattern?.test(text) ?? true))?.id;

const address = '192.0.2.4:8300';
const voter = `{Voter b ${address}}`;
const peer: Fact = { type: 'peer', id: 'b', address };
const self: Fact = { type: 'self', address };
const follows: Fact = { type: 'steps-down', reason: 'unknown' };
const asks: Fact = { type: 'asks-vote', peer: 'b' };
const silent: Fact = { type: 'unreachable', peer: 'b', reason: 'silent', ms: 2500, isLeader: true };
const refused: Fact = { type: 'unreachable', peer: 'b', address, reason: 'refused', isLeader: false };
const servers = `[{Suffrage:Voter ID:b Address:${address}} {Suffrage:Nonvoter ID:c Address:[2001:db8::3]:8300}]`;
const members: Fact = {
  type: 'members',
  list: [
    { id: 'b', address, isVoter: true },
    { id: 'c', address: '[2001:db8::3]:8300', isVoter: false },
  ],
};
const toJson = (message: string, fields: object): string =>
  JSON.stringify({ '@message': message, '@module': 'raft', ...fields });

const factLines: readonly (readonly [string, ...Fact[]])[] = [
  ['election won: term=8 tally=2', { type: 'in-term', term: 8 }],
  [`initial configuration: index=3 servers="${servers}"`, { type: 'starts' }, members],
  [`Initial configuration (index=3): ${servers}`, { type: 'starts' }, members],
  [`initial configuration: index=3 servers="${servers.slice(0, 60)}`, { type: 'starts' }],
  [toJson('updating configuration', { servers }), members],
  ['pre-voting for self: term=7 id=a', { type: 'self', id: 'a' }],
  [String.raw`creating Raft: config="&raft.Config{LocalID:\"a\"}"`, { type: 'self', id: 'a' }],
  ["  Node name: 'a'", { type: 'self', name: 'a' }],
  ["    Node ID: '11aa'", { type: 'self', id: '11aa' }],
  [`Adding LAN server: server="b (Addr: tcp/${address}) (DC: x)"`, { type: 'peer', name: 'b', address }],
  ['core: attempting to join possible raft leader node: leader_addr=https://b.test', { type: 'joining' }],
  ['core: marked as sealed', { type: 'stops' }],
  ['agent: Caught: signal=terminated', { type: 'stops' }],
  ['agent: Caught signal: hangup'],
  ['Storage: raft (HA available)', { type: 'self' }],
  ['==> Vault server started!', { type: 'starts', isBeforeRaft: true }, { type: 'seal', state: 'started' }],
  ['proxy environment: http_proxy=""', { type: 'seal', state: 'logged' }],
  ['core: security barrier not initialized', { type: 'seal', state: 'uninitialized' }],
  ['stored unseal keys are supported, but none were found', { type: 'seal', state: 'no-stored-keys' }],
  ['no keys: is the server initialized?', { type: 'seal', state: 'no-stored-keys' }],
  ['core: security barrier initialized: shares=5', { type: 'seal', state: 'initializing' }],
  ['core: stored unseal keys supported, attempting fetch', { type: 'seal', state: 'unsealing' }],
  ['failed to unseal core: error="denied"', { type: 'seal', state: 'unseal-failed' }],
  ['core: vault is unsealed', { type: 'seal', state: 'unsealed' }],
  ['core: vault is sealed', { type: 'seal', state: 'sealed' }],
  ['==> Vault shutdown triggered', { type: 'seal', state: 'stopping' }, { type: 'stops' }],
  ['core: pre-seal teardown starting'],
  ['Error starting agent: Failed to start Raft: invalid database', { type: 'fatal' }],
  [`entering candidate state: node="Node at ${address} [Candidate]" term=7`, self, { type: 'campaigns', term: 7 }],
  [`Node at ${address} [Candidate] entering Candidate state in term 7`, self, { type: 'campaigns', term: 7 }],
  [toJson('entering candidate state', { node: {}, term: 7 }), { type: 'campaigns', term: 7 }],
  [`asking for pre-vote: term=7 from=b address=${address}`, peer, { ...asks, address }],
  ['vote granted: from=b term=7 tally=2', { type: 'gets-vote', peer: 'b', isGranted: true }],
  ['Vote granted from b in term 7. Tally: 2', { type: 'gets-vote', peer: 'b', isGranted: true }],
  ['pre-vote denied: from=b term=7 tally=1'],
  ['calculated votes needed: needed=3 term=7', { type: 'needs-votes', count: 3 }],
  ['Votes needed: 3', { type: 'needs-votes', count: 3 }],
  ['Election timeout reached, restarting election', { type: 'election-times-out' }],
  [
    `rejecting pre-vote request since we have a leader: from=c:1 leader=${address} leader-id=b`,
    peer,
    { type: 'learns-leader', leader: address, isMention: true },
    { type: 'refuses-vote', peer: 'c:1', reason: 'has-leader' },
  ],
  [
    'Rejecting vote request from c:1 since our last term is greater (7, 5)',
    { type: 'refuses-vote', peer: 'c:1', reason: 'log-behind' },
  ],
  [
    toJson('rejecting vote request since node is not in configuration', { from: 'c:1' }),
    { type: 'refuses-vote', peer: 'c:1', reason: 'not-member' },
  ],
  ['duplicate requestVote for same term: term=7', { type: 'refuses-vote', reason: 'voted' }],
  ['entering leader state: leader="Node at [::]:8201 [Leader]"', { type: 'leads' }],
  [
    `heartbeat timeout reached, starting election: last-leader-addr=${address} last-leader-id=b`,
    peer,
    { type: 'no-leader', previous: address },
  ],
  ['Heartbeat timeout from "" reached, starting election', { type: 'no-leader' }],
  ['agent: Coordinate update error: error="No cluster leader"', { type: 'no-leader' }],
  ['agent.server: New leader elected: payload=b', { type: 'learns-leader', leader: 'b' }],
  ['failed to contact quorum of nodes, stepping down', { type: 'steps-down', reason: 'no-majority' }],
  [
    `peer ${voter} has newer term, stopping replication`,
    peer,
    { type: 'steps-down', reason: 'newer-term', peer: 'b', wasLeader: true },
  ],
  ['New leader elected, stepping down', { type: 'steps-down', reason: 'newer-term', wasLeader: true }],
  ['lost leadership because received a requestVote with a newer term', { type: 'steps-down', reason: 'newer-term' }],
  ['removed ourself, shutting down', { type: 'steps-down', reason: 'removed' }],
  ['starting leadership transfer: id=<nil> address=<nil>', { type: 'steps-down', reason: 'transfer' }],
  [`entering follower state: follower="Node at ${address} [Follower]" leader-address= leader-id=`, self, follows],
  ['entering Follower state (Leader: "c:1")', follows, { type: 'learns-leader', leader: 'c:1' }],
  [`failed to make requestVote RPC: target="${voter}" error="connection refused"`, asks, peer, refused],
  [`Failed to make RequestVote RPC to ${voter}: connection refused`, asks, peer, refused],
  [
    toJson('failed to make requestVote RPC', {
      error: 'connection refused',
      target: { Suffrage: 0, ID: 'b', Address: address },
    }),
    asks,
    peer,
    refused,
  ],
  [
    `Failed to heartbeat to ${address}: i/o timeout`,
    { type: 'unreachable', address, reason: 'timeout', isLeader: true },
  ],
  [
    `failed to heartbeat to: peer=${address} backoff time=10ms error=EOF`,
    { type: 'unreachable', address, reason: 'closed', isLeader: true },
  ],
  [`failed to appendEntries to: peer="${voter}" error="transport shutdown"`],
  ['failed to contact: server-id=b time=2.5s', silent],
  ['Failed to contact b in 2.5s', silent],
  [toJson('failed to contact', { 'server-id': 'b', time: 2.5e9 }), silent],
  [`pipelining replication to peer ${address}`, { type: 'reaches', address }],
  [`aborting pipeline replication: peer="${voter}"`, peer],
  [
    `appendEntries rejected, sending older logs: peer="${voter}" next=4`,
    peer,
    { type: 'reaches', peer: 'b', address },
    { type: 'catching-up', peer: 'b' },
  ],
  ['snapshot network transfer progress: read-bytes=9', { type: 'catching-up' }, { type: 'snapshot', isArriving: true }],
  ['Installed remote snapshot', { type: 'catching-up' }, { type: 'snapshot', isArriving: false }],
  ['failed to get previous log: previous-index=90 last-index=7', { type: 'catching-up' }],
  ['removed peer, stopping replication: peer=b last-index=9', { type: 'removes', peer: 'b' }],
  ['Removed peer b, stopping replication after 9', { type: 'removes', peer: 'b' }],
  ['starting restore from snapshot: id=2-9-1 size-in-bytes=131', { type: 'restores', stage: 'begins', sizeBytes: 131 }],
  ['snapshot restore progress: id=2-9-1 size-in-bytes=131', { type: 'restores', stage: 'continues', sizeBytes: 131 }],
  ['restored from snapshot: id=2-9-1', { type: 'restores', stage: 'ends' }],
  [
    'rejecting client for exceeding maximum RPC connections: remote_addr=192.0.2.4:40001 limit=100',
    { type: 'is-called', address: '192.0.2.4:40001' },
  ],
  [
    'rejecting RPC conn from because rpc_max_conns_per_client exceeded: conn=from=192.0.2.4:40001',
    { type: 'is-called', address: '192.0.2.4:40001' },
  ],
  ['serf: EventMemberLeave: b 192.0.2.4', { type: 'agent-leaves', name: 'b' }],
  [`Removing LAN server: server="b (Addr: tcp/${address}) (DC: dc1)"`, { type: 'drops-server', name: 'b' }],
  [`memberlist: Failed fallback ping: dial tcp ${address}: i/o timeout`],
  [`http: TLS handshake error from ${address}: remote error: tls: bad certificate`],
];

it.for(factLines)('reads the facts of: %s', ([text, ...expected]) => {
  expect(facts.flatMap((row) => readRow(row, text))).toEqual(expected);
});

it.each(hashicorpLines)('knows the message %s', (id, text) => {
  expect(findMessage(text)).toBe(id);
});

it('has a line for every row of both tables', () => {
  expect(hashicorpLines.map(([id]) => id)).toEqual(messages.map(({ id }) => id));
  expect(facts.filter((row) => factLines.every(([text]) => readRow(row, text).length === 0))).toEqual([]);
});

it('accepts loopback addresses in a cluster on one machine', () => {
  const list = '[{Suffrage:Voter ID:a Address:127.0.0.1:1} {Suffrage:Voter ID:b Address:127.0.0.1:2}]';
  expect(findMessage(`initial configuration: index=1 servers="${list}"`)).toBeUndefined();
});
