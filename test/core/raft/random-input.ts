import { below, between, chance, type Random } from '../../../src/core/raft/random.ts';
import type { Input } from '../../../src/core/raft/inputs-and-effects.ts';
import type { MembershipChange } from '../../../src/core/raft/membership-change.ts';
import type { Message } from '../../../src/core/raft/message.ts';
import { configurationOf, type Entry, type NodeId, type ReadMode } from '../../../src/core/raft/types.ts';
import { coreOf, type OneNode } from './one-node.ts';

/** The peers of the node `n1`. */
export const peers = ['n2', 'n3', 'n4', 'n5'];

/** Usually a small whole number near `around`, sometimes a number that is no valid count. */
function randomCount(random: Random, around: number): number {
  if (chance(random, 0.02)) return [Number.NaN, -1, 0.5, Infinity, 2 ** 53][below(random, 5)] ?? 0;
  return Math.max(0, around + between(random, -3, 4));
}

function randomEntries(random: Random, prevIndex: number, prevTerm: number, term: number): readonly Entry[] {
  let entryTerm = Math.max(1, prevTerm);
  return Array.from({ length: below(random, 5) }, (_, position): Entry => {
    if (chance(random, 0.2) && entryTerm < term) entryTerm = between(random, entryTerm, term + 1);
    const index = chance(random, 0.01) ? randomCount(random, prevIndex) : prevIndex + 1 + position;
    return chance(random, 0.1)
      ? { type: 'no-op', index, term: entryTerm }
      : { type: 'command', index, term: entryTerm, command: below(random, 1_000) };
  });
}

/** A snapshot chunk that usually continues the snapshot that the node is receiving. */
function randomSnapshotChunk(random: Random, { node }: OneNode, term: number): Message {
  const { receiving } = node;
  const continues = receiving !== undefined && chance(random, 0.7);
  const lastIndex = continues ? receiving.index : randomCount(random, node.commitIndex + 2);
  const lastTerm = continues ? receiving.term : (node.log.termAt(lastIndex) ?? Math.max(1, term - below(random, 2)));
  const totalBytes = continues ? receiving.totalBytes : between(random, 1, 12);
  const offset = continues && chance(random, 0.9) ? receiving.heldBytes : randomCount(random, 0);
  const length = Math.max(0, Math.min(between(random, 1, 8), totalBytes - offset)) || 0;
  const done = chance(random, 0.02) !== (offset + length === totalBytes);
  const configuration = configurationOf(chance(random, 0.9) ? ['n1', ...peers] : ['n1', 'n2']);
  const data = new Uint8Array(length);
  return { type: 'install-snapshot', term, lastIndex, lastTerm, configuration, totalBytes, offset, data, done };
}

/** A message to this node. Its terms and indexes are usually close to the node's own, so that many messages have an effect. */
function randomMessage(random: Random, one: OneNode): Message {
  const { node } = one;
  const term = chance(random, 0.93) ? node.term : randomCount(random, node.term);
  const index = chance(random, 0.3) ? node.lastIndex : randomCount(random, node.lastIndex);
  const indexTerm = chance(random, 0.8) ? (node.log.termAt(index) ?? term) : randomCount(random, node.log.lastTerm);
  // A leader rarely hears from another leader of its term, because it would halt.
  const leadersTerm = node.role === 'leader' && chance(random, 0.97) ? Math.max(0, term - 1) : term;
  switch (below(random, 11)) {
    case 9:
      return { type: 'read-index', term, token: randomCount(random, 5) };
    case 10: {
      // Usually the token of the node's last request. Otherwise hardly any reply would match.
      const token = chance(random, 0.8) ? (coreOf(node).reads.asked?.token ?? 1) : randomCount(random, 5);
      return { type: 'read-index-reply', term, token, index: chance(random, 0.3) ? undefined : index };
    }
    case 7:
      return randomSnapshotChunk(random, one, leadersTerm);
    case 8: {
      const sending = peers.map((peer) => node.progress(peer)?.sending).find((transfer) => transfer !== undefined);
      const lastIndex = sending?.snapshot.index ?? randomCount(random, node.snapshot?.index ?? index);
      const offset = chance(random, 0.7) ? (sending?.heldBytes ?? 0) : randomCount(random, 4);
      const matchIndex = chance(random, 0.2) ? lastIndex : 0;
      const lastTerm = chance(random, 0.8) ? (node.log.termAt(lastIndex) ?? indexTerm) : indexTerm;
      const nextOffset = randomCount(random, offset + 4);
      return { type: 'install-snapshot-reply', term, lastIndex, lastTerm, offset, nextOffset, matchIndex };
    }
    case 4:
      return { type: 'pre-vote', term: term + 1, lastLogIndex: index, lastLogTerm: indexTerm };
    case 5:
      return { type: 'pre-vote-reply', term, forTerm: randomCount(random, term + 1), granted: chance(random, 0.6) };
    case 6:
      return { type: 'timeout-now', term: chance(random, 0.7) ? Math.max(0, node.term - 1) : term };
    case 0:
      return {
        type: 'request-vote',
        term,
        lastLogIndex: index,
        lastLogTerm: indexTerm,
        ...(chance(random, 0.3) && { transfer: true }),
      };
    case 1:
      return {
        type: 'request-vote-reply',
        term,
        granted: chance(random, 0.6),
        ...(chance(random, 0.3) && { leaseRemainingUs: randomCount(random, 50_000) }),
      };
    case 2:
      return {
        type: 'append-entries',
        term: leadersTerm,
        prevLogIndex: index,
        prevLogTerm: indexTerm,
        entries: randomEntries(random, index, indexTerm, term),
        leaderCommit: randomCount(random, node.commitIndex),
        ...(chance(random, 0.3) && { round: randomCount(random, 5), leaseUs: randomCount(random, 100_000) }),
      };
    default:
      return {
        type: 'append-entries-reply',
        term,
        success: chance(random, 0.5),
        matchIndex: randomCount(random, index),
        prevLogIndex: index,
        conflictIndex: chance(random, 0.2) ? node.log.base.index : randomCount(random, index),
        conflictTerm: chance(random, 0.5) ? undefined : indexTerm,
        ...(chance(random, 0.8) && { round: randomCount(random, 3) }),
      };
  }
}

const readModes: readonly ReadMode[] = ['read-index', 'lease', 'follower'];

/** Usually each term has one leader. Sometimes another peer also sends messages as the leader. */
function randomSender(random: Random, message: Message): string {
  const isFromLeader = message.type === 'append-entries' || message.type === 'install-snapshot';
  const leaderPosition = isFromLeader && chance(random, 0.98) ? message.term % peers.length : undefined;
  return peers[leaderPosition ?? below(random, peers.length)] ?? 'n2';
}

const invalidSenders: readonly unknown[] = ['n9', 'n1', '', '__proto__', undefined, 3];

export function randomInput(random: Random, one: OneNode): Input {
  const draw = below(random, 100);
  if (draw < 4) return { type: 'timer' };
  if (draw < 5) return { type: 'time-out-now' };
  if (draw < 7) return { type: 'transfer-leadership', to: ['n1', ...peers, 'n9'][below(random, 6)] ?? 'n2' };
  if (draw < 12) return { type: 'propose', proposalId: draw, command: draw };
  if (draw < 14) {
    return {
      type: 'snapshot-taken',
      index: randomCount(random, one.node.lastApplied),
      data: new Uint8Array(below(random, 20)),
    };
  }
  if (draw < 22) return { type: 'persisted', sequence: one.lastSequence };
  if (draw < 24) return { type: 'read', readId: draw, mode: readModes[below(random, 3)] ?? 'lease' };
  if (draw < 26) return { type: 'change-membership', change: randomMembershipChange(random, ['n1', ...peers, 'n9']) };
  const message = randomMessage(random, one);
  const from = randomSender(random, message);
  if (chance(random, 0.02)) {
    return { type: 'message', from: invalidSenders[below(random, invalidSenders.length)] as string, message };
  }
  return { type: 'message', from, message: chance(random, 0.1) ? corruptMessage(random, message) : message };
}

const singleNodeChanges = [
  'add-learner',
  'add-voter',
  'add-voter',
  'promote',
  'promote',
  'demote',
  'remove',
  'remove',
] as const;

/** A membership change with some of these nodes. The leader refuses many of them. */
export function randomMembershipChange(random: Random, ids: readonly NodeId[]): MembershipChange {
  const kind = below(random, 12);
  if (kind < 2) {
    const voters = ids.filter(() => chance(random, 0.6));
    return { type: 'set-voters', voters, autoLeave: chance(random, 0.6) };
  }
  if (kind < 4) return { type: 'leave-joint' };
  return { type: singleNodeChanges[kind - 4] ?? 'remove', node: ids[below(random, ids.length)] ?? 'n1' };
}

const types = [
  'request-vote',
  'request-vote-reply',
  'append-entries',
  'append-entries-reply',
  'pre-vote',
  'pre-vote-reply',
  'timeout-now',
  'install-snapshot',
  'install-snapshot-reply',
  'read-index',
  'read-index-reply',
  'client-request',
  '__proto__',
  '',
];

/** A random value of any type that structured cloning supports. */
function randomValue(random: Random, depth = 0): unknown {
  const simple: readonly unknown[] = [
    undefined,
    null,
    true,
    '',
    'n1',
    '3',
    Number.NaN,
    -0,
    -1,
    0,
    1,
    2.5,
    Infinity,
    2 ** 31,
    2 ** 53,
    10n,
    new Date(0),
    new Map([['voters', ['n1']]]),
    new Uint8Array(3),
  ];
  if (depth > 2 || chance(random, 0.6)) return simple[below(random, simple.length)];
  if (chance(random, 0.5)) return Array.from({ length: below(random, 4) }, () => randomValue(random, depth + 1));
  const fields = ['type', 'index', 'term', 'configuration', 'voters', 'length', 'x'];
  return Object.fromEntries(
    Array.from({ length: below(random, 4) }, () => [
      fields[below(random, fields.length)],
      randomValue(random, depth + 1),
    ]),
  );
}

/** Returns a copy of the value in which one part, at any depth, is replaced, missing or added. */
function corruptValue(random: Random, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array || chance(random, 0.1)) {
    return randomValue(random);
  }
  if (Array.isArray(value)) {
    const items: unknown[] = value.slice();
    if (items.length === 0 || chance(random, 0.2)) items.push(randomValue(random));
    const place = below(random, items.length);
    items[place] = corruptValue(random, items[place]);
    return items;
  }
  const fields = Object.entries(value);
  const place = below(random, fields.length + 1);
  const [name] = fields[place] ?? ['extra'];
  if (chance(random, 0.3)) return Object.fromEntries(fields.filter(([field]) => field !== name));
  return Object.fromEntries([...fields, [name, corruptValue(random, fields[place]?.[1])]]);
}

/** Returns a corrupt copy of the message, or a random value instead of it. */
function corruptMessage(random: Random, message: Message): Message {
  if (chance(random, 0.1)) return randomValue(random) as Message;
  if (chance(random, 0.2)) return { ...message, type: types[below(random, types.length)] } as Message;
  return corruptValue(random, message) as Message;
}
