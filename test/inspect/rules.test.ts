import { describe, expect, it } from 'vitest';
import { answerLogs } from '../../src/inspect/advice/answer-logs.ts';
import { wordsOf } from '../../src/inspect/model/phrase.ts';
import { rules } from '../../src/inspect/diagnosis/logs/rules.ts';
import type { Trouble } from '../../src/inspect/diagnosis/logs/trouble.ts';
import { stateIds, stateOf, wholeTextOf } from '../../src/inspect/diagnosis/logs/server-state.ts';
import type { LoggedServer } from '../../src/inspect/diagnosis/logs/logged-server.ts';
import type { LogFile } from '../../src/inspect/model/evidence.ts';
import type { Fact, NetworkReason } from '../../src/inspect/model/fact.ts';
import type { KnownMessage } from '../../src/inspect/model/known-message.ts';
import { readFacts } from '../../src/inspect/facts/read-facts.ts';
import { plain } from '../../src/inspect/systems/plain.ts';
import { etcd } from '../../src/inspect/systems/etcd/etcd.ts';
import { systems } from '../../src/inspect/systems/systems.ts';
import { etcdLines, hashicorpLines, otherLines } from './message-lines.ts';
import { follows, leads, round, type Said, serversIn, serversOf } from './said-lines.ts';

/** The lines are a second apart. */
const logOf = (texts: readonly string[]): LogFile => ({
  path: 'a.log',
  label: 'a',
  lines: texts.map((text, at) => ({ number: at + 1, text, time: { text: '', clock: `${at}`, ms: at * 1000 } })),
});

function firstOf([server]: readonly LoggedServer[]): LoggedServer {
  if (server === undefined) throw new Error('The log has no facts.');
  return server;
}

const serverOf = (said: readonly Said[]): LoggedServer => firstOf(serversOf({ a: said }));

const allTroubles = (server: LoggedServer): readonly Trouble[] => Object.values(rules).flatMap((rule) => rule(server));

const known = (weight: KnownMessage['weight'], isFatal = false): KnownMessage => ({
  id: 'known',
  words: [],
  meaning: 'Something is wrong.',
  steps: [],
  weight,
  isFatal,
});
const timesOut: Fact = { type: 'election-times-out' };
const restarts = [1, 2, 3].flatMap((): Fact[] => [{ type: 'stops' }, { type: 'starts' }]);
const moved: readonly Fact[] = [
  { type: 'self', name: 'a', address: '192.0.2.9' },
  { type: 'members', list: [{ name: 'a', address: '192.0.2.1' }] },
];

/** The ID of a finding, a part of its text, and the lines that cause it. */
type Case = readonly [id: string, text: string, said: readonly Said[]];

const unreachable = (reason: NetworkReason, text: string): Case => [
  `unreachable-${reason}`,
  text,
  [{ type: 'unreachable', peer: 'b', reason }],
];

/** In the order of the rules, because the first rule that fires gives the likely cause. */
const ruleCases: Readonly<Record<string, readonly [Case, ...Case[]]>> = {
  changedAddress: [['wrong-address', 'has the address 192.0.2.9, but the member list holds 192.0.2.1', moved]],
  takenAddress: [
    [
      'address-taken',
      'The old member b',
      [
        { type: 'self', id: 'a', address: '192.0.2.1' },
        { type: 'members', list: [{ id: 'b', address: '192.0.2.1' }] },
      ],
    ],
  ],
  fatalMessages: [['known', 'Something is wrong.', [known('cause', true)]]],
  killed: [['crash', 'was killed', ['Killed']]],
  sealed: [['sealed', 'could not unseal itself', [{ type: 'seal', state: 'unseal-failed' }]]],
  otherCauses: [['known', 'Something is wrong.', [known('cause')]]],
  foundedAgain: [
    [
      'founded-again',
      'started with an empty log',
      [{ type: 'self', id: 'a' }, follows('b', 7), { type: 'starts', term: 0, lastIndex: 0 }, leads],
    ],
  ],
  loopbackAddresses: [
    [
      'loopback-peer',
      'calls b at 127.0.0.1:2380',
      [
        { type: 'self', address: '192.0.2.1' },
        { type: 'unreachable', peer: 'b', address: '127.0.0.1:2380', reason: 'refused' },
      ],
    ],
  ],
  noRoom: [
    ['full-disk', 'the disk was full', [{ type: 'full', what: 'disk' }]],
    ['full-quota', 'has reached its quota', [{ type: 'full', what: 'quota' }]],
  ],
  changedScheme: [
    [
      'changed-scheme',
      'was started with https for its peers, but the member list holds http',
      [
        { type: 'advertises', urls: ['https://192.0.2.1:2380'] },
        { type: 'self', id: 'a' },
        { type: 'peer', id: 'a', address: 'http://192.0.2.1:2380' },
        { type: 'no-leader' },
        { type: 'unreachable', peer: 'b', reason: 'closed', fitsScheme: true },
      ],
    ],
  ],
  rejectedLinks: [
    unreachable('other-cluster', 'different clusters'),
    unreachable('proxy', 'web proxy'),
    unreachable('tls', 'TLS handshake failed'),
  ],
  crashed: [['crash', 'was ended by a fatal error', [{ type: 'fatal' }]]],
  exited: [['crash', 'ended with an error code', ['etcd-1 exited with code 2']]],
  uninitialized: [['uninitialized', 'is not initialized', [{ type: 'seal', state: 'uninitialized' }]]],
  slowDisk: [['slow-disk', 'a write took up to 2 s', [{ type: 'slow', what: 'disk', ms: 2000 }]]],
  otherSoleVoter: [['other-sole-voter', 'had one voter', [timesOut, { type: 'needs-votes', count: 1 }, timesOut]]],
  deposed: [
    ['stepped-down-newer-term', 'newer term of b', [leads, { type: 'steps-down', reason: 'newer-term', peer: 'b' }]],
  ],
  refusedVotes: [
    ['refused-has-leader', 'it still had a leader', [{ type: 'refuses-vote', peer: 'b', reason: 'has-leader' }]],
    ['refused-not-member', 'is not a voter', [{ type: 'refuses-vote', peer: 'b', reason: 'not-member' }]],
    [
      'refused-removed',
      'b was removed',
      [
        { type: 'removes', peer: 'b' },
        { type: 'refuses-vote', peer: 'b', reason: 'has-leader' },
      ],
    ],
    ['refused-log-behind', 'is behind its own', [{ type: 'refuses-vote', peer: 'b', reason: 'log-behind' }]],
  ],
  restartLoop: [['stopped-from-outside', 'was told to stop', restarts]],
  noSockets: [
    [
      'too-many-open-files',
      'a ran out of file descriptors',
      [{ type: 'unreachable', peer: 'b', reason: 'open-files' }],
    ],
  ],
  machineErrors: [
    unreachable('system-files', 'limit of open files'),
    unreachable('local-address', 'no local address or port'),
    unreachable('buffer-space', 'no buffer space'),
    unreachable('memory', 'could not allocate memory'),
  ],
  failedLinks: [
    unreachable('dns', 'look-up of the name failed'),
    unreachable('refused', 'connection was refused'),
    unreachable('no-route', 'no route'),
    unreachable('timeout', 'timed out'),
    unreachable('silent', 'did not hear from b'),
    unreachable('closed', 'connection was closed'),
    unreachable('unknown', 'could not reach b.'),
  ],
  unansweredVotes: [['no-answer', 'b and c may be down', [...round(2), ...round(3)]]],
  rejectedCandidate: [
    ['votes-refused', 'b answered, but refused', [...round(2), { type: 'gets-vote', peer: 'b', isGranted: false }]],
  ],
  slowServer: [
    ['slow-heartbeat', 'sent its heartbeats late', [{ type: 'slow', what: 'heartbeat', ms: 2000 }]],
    ['slow-network', 'got slow answers', [{ type: 'slow', what: 'network', ms: 2000 }]],
    ['slow-request', 'slow to serve requests', [{ type: 'slow', what: 'request', ms: 2000 }]],
  ],
  steppedDown: [
    [
      'stepped-down-no-majority',
      'did not hear from a majority',
      [leads, { type: 'steps-down', reason: 'no-majority' }],
    ],
    ['stepped-down-newer-term', 'was deposed', [leads, { type: 'steps-down', reason: 'newer-term' }]],
    ['stepped-down-transfer', 'leadership over to b', [leads, { type: 'steps-down', reason: 'transfer', peer: 'b' }]],
    ['stepped-down-removed', 'was removed', [leads, { type: 'steps-down', reason: 'removed' }]],
  ],
  unexplainedFaults: [['name-look-up', 'look-up of b.test failed', ['lookup b.test: no such host']]],
  unexplainedDefeats: [['too-few-votes', 'gets too few votes', [timesOut, timesOut]]],
  lostLeaders: [['lost-leader', 'b may have been slow', [follows('b', 1), { type: 'no-leader' }]]],
  receivesSnapshot: [['receiving-snapshot', 'was receiving a snapshot', [{ type: 'snapshot', isArriving: true }]]],
  gossipKeys: [['known', 'Something is wrong.', [{ ...known('cause'), isOfGossipKey: true }]]],
  symptoms: [['known', 'Something is wrong.', [known('symptom')]]],
  catchingUp: [['catching-up', 'b was behind', [{ type: 'catching-up', peer: 'b' }]]],
  shortDelays: [['short-delays', 'harmless', [{ type: 'slow', what: 'request', ms: 17 }]]],
  harmlessMessages: [['known', 'Something is wrong.', [known('noise')]]],
};

describe('the rules', () => {
  it('all have a case here, in their order', () => {
    expect(Object.keys(rules)).toEqual(Object.keys(ruleCases));
  });

  it('find nothing in the log of a healthy leader', () => {
    expect(allTroubles(serverOf([{ type: 'starts' }, ...round(1), leads]))).toEqual([]);
  });

  describe.each(Object.entries(ruleCases))('%s', (name, cases) => {
    it.each(cases)('finds %s', (id, text, said) => {
      const found = rules[name]?.(serverOf(said)) ?? [];
      expect(found).toMatchObject([{ id, isPast: false }]);
      expect(wordsOf(found[0]?.text ?? [])).toContain(text);
    });
  });
});

it.each([
  ['leader', leads],
  ['follower', follows('c', 1)],
])('does not blame an outage on a late vote request that a %s had refused before it', (_, role) => {
  const refusal: Fact = { type: 'refuses-vote', peer: 'b', reason: 'log-behind' };
  const troubles = allTroubles(serverOf([...round(1), role, refusal, ...round(2), ...round(3)]));
  expect(troubles[0]?.id).toBe('no-answer');
});

it('does not blame only the certificates for a failed handshake, because one side may not use TLS', () => {
  const [trouble] = allTroubles(serverOf([{ type: 'unreachable', peer: 'b', reason: 'tls' }]));
  expect(trouble?.steps.map(({ text }) => wordsOf(text))).toEqual([
    'For b, check that both sides use TLS, and check the names, addresses, dates and CA of their certificates.',
  ]);
});

it('still tells of a second founding after a restart', () => {
  const again: readonly Fact[] = [{ type: 'self', id: 'a' }, follows('b', 5), { type: 'starts', lastIndex: 0 }, leads];
  const troubles = allTroubles(serverOf([...again, { type: 'starts', lastIndex: 9 }, follows('c', 2)]));
  expect(troubles.find(({ id }) => id === 'founded-again')?.isPast).toBe(false);
});

const stateCases: readonly Case[] = [
  ['fatal', 'has stopped with a fatal error', [{ type: 'fatal' }]],
  ['restarted', 'was started again', [{ type: 'fatal' }, { type: 'starts' }]],
  ['restart-loop', 'keeps restarting', restarts],
  ['turned-off', 'has stopped taking part in Raft', [follows('b', 1), { type: 'turns-off' }]],
  ['sealed', 'is sealed', [{ type: 'seal', state: 'sealed' }]],
  ['stopped', 'was told to stop', [{ type: 'stops' }]],
  ['shut-out', 'cannot start as a member', moved],
  ['joining', 'is still joining', [{ type: 'joining' }]],
  ['no-majority', 'It needs 2 of 3', [...round(2), ...round(3)]],
  ['stepped-down', 'has stepped down', [leads, { type: 'steps-down', reason: 'transfer' }]],
  ['never-wins', 'timed out twice', [timesOut, timesOut]],
  ['no-leader', 'has no leader', [{ type: 'no-leader' }]],
  ['leader-changes', 'changes often: 3 times', [follows('b', 1), follows('c', 2), follows('b', 3), follows('c', 4)]],
  ['has-leader', 'is the leader in term 1', [leads]],
  ['full', 'has no room', [{ type: 'full', what: 'disk' }]],
  ['unreachable', 'cannot talk to b', [{ type: 'unreachable', peer: 'b', reason: 'refused' }]],
  ['slow', 'is slow', [{ type: 'slow', what: 'disk', ms: 2000 }]],
  ['catching-up', 'was behind the leader', [{ type: 'catching-up' }]],
  ['refuses-votes', 'refuses its vote', [{ type: 'refuses-vote', reason: 'log-behind' }]],
  ['started', 'was started', [{ type: 'starts' }]],
  ['unknown', 'do not tell whether', [known('noise')]],
];

describe('the states of a server', () => {
  it('all have a case here', () => {
    expect(stateIds).toEqual(stateCases.map(([id]) => id));
  });

  it.each(stateCases)('include %s', (id, text, said) => {
    const state = stateOf(serverOf(said));
    expect(state.id).toBe(id);
    expect(wordsOf(wholeTextOf(state))).toContain(text);
  });
});

describe('the known messages', () => {
  const lines: Readonly<Record<string, string>> = {
    ...etcdLines,
    ...Object.fromEntries(hashicorpLines),
    ...otherLines,
  };
  const readers = [...systems, plain];
  const rows = readers.flatMap((system) =>
    (system.messages ?? []).map((message) => ({
      id: message.id,
      message,
      system,
      log: logOf([lines[message.id] ?? '']),
    })),
  );
  const facts = readFacts(
    readers,
    rows.map(({ log }) => log),
  );

  it('all have a line here', () => {
    expect(rows.map(({ id }) => id).sort()).toEqual(Object.keys(lines).sort());
  });

  it.each(rows.filter(({ message }) => message.isHidden !== true))(
    'give the finding $id with its next step',
    ({ id, message, system, log }) => {
      const found = allTroubles(firstOf(serversIn([log], facts.get(system))));
      expect(found).toContainEqual(expect.objectContaining({ id, advice: message.steps, isPast: false }));
    },
  );
});

describe('the likely cause', () => {
  function causeIn(...texts: readonly string[]): string | undefined {
    const logs = [logOf(texts)];
    return answerLogs(etcd, logs, readFacts([etcd], logs).get(etcd) ?? new Map(), []).groups[0]?.cause?.id;
  }

  it('is a full disk if a write has failed for that reason', () => {
    expect(causeIn('write /data/member/wal/0.tmp: no space left on device')).toBe('full-disk');
  });

  it.each([
    ['etcd-quota', 'etcd-quota-disarmed'],
    ['etcd-data-differs', 'etcd-corrupt-disarmed'],
  ] as const)('is %s until a later line disarms the alarm', (id, disarmedId) => {
    const [alarm, disarmed] = [etcdLines[id], etcdLines[disarmedId]];
    expect(causeIn(alarm, disarmed)).toBeUndefined();
    expect(causeIn(alarm, disarmed, alarm)).toBe(id);
  });
});
