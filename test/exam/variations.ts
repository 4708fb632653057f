import type { Mapping } from '../../src/exam/core/program/dialect.ts';
import type { ExamRuleId } from '../../src/exam/core/rules/exam-rules.ts';
import { type Edits, withoutState } from './subjects.ts';

/** Translates the messages of the node on their way out and in. Both arguments are functions, as source text. */
export function translated(outward: string, inward: string): Edits {
  return [
    ['this.host = host;', `this.host = { ...host, send: (to, message) => host.send(to, (${outward})(message)) };`],
    [
      'onMessage(from: string, message: Message): void {',
      `onMessage(from: string, foreign: unknown): void { const message = (${inward})(foreign);`,
    ],
  ];
}

const shift = (by: number): string =>
  `(message) => Object.fromEntries(Object.entries(message).map(([name, value]) => [name, /Index|Commit/.test(name) ? value + ${by} : value]))`;
export const rename = (pattern: string, replace: string): string =>
  `(message) => Object.fromEntries(Object.entries(message).map(([name, value]) => [name.replace(${pattern}, ${replace}), value]))`;

export const noOp: Edits = [
  [
    'this.sendHeartbeats(); }',
    'this.log.push({ term: this.currentTerm, command: null }); this.save(); this.sendHeartbeats(); }',
  ],
  ['this.host.apply(this.lastApplied, command);', 'if (command !== null) this.host.apply(this.lastApplied, command);'],
];

export const preVote: Edits = [
  [
    'this.startElection();',
    `{
    this.asked = new Set([this.host.id]);
    this.resetElectionTimer();
    for (const peer of this.host.peers) this.host.send(peer, { type: 'PreVote', term: this.currentTerm + 1, lastLogIndex: this.lastIndex(), lastLogTerm: this.lastTerm() });
  }`,
  ],
  ['follow(): void {', 'follow(): void { this.asked = undefined; this.heardAt = Date.now();'],
  [
    '// All servers, rule 2.',
    `const hasLeader = this.role === 'leader' || Date.now() < this.heardAt + ELECTION_MS;
    if (message.type === 'PreVote') {
      const isNew = message.lastLogTerm === this.lastTerm() ? message.lastLogIndex >= this.lastIndex() : message.lastLogTerm > this.lastTerm();
      const voteGranted = isNew && !hasLeader && message.term > this.currentTerm;
      return this.host.send(from, { type: 'PreVoteReply', term: voteGranted ? message.term : this.currentTerm, voteGranted });
    }
    if (message.type === 'PreVoteReply' && message.voteGranted) {
      if (message.term !== this.currentTerm + 1 || this.role === 'leader' || !this.isMajority(this.asked?.add(from).size ?? 0)) return;
      this.asked = undefined;
      return this.startElection();
    }
    if (message.type === 'RequestVote' && hasLeader) return;
  `,
  ],
];

/** Everything leaves at the next tick, after one save. */
const batched: Edits = [
  [
    'this.host = host;',
    `this.real = host; this.outbox = [];
    this.host = { ...host, send: (...args) => this.outbox.push(args), save: (disk) => { this.isDirty = true; }, setTimer: (ms) => { this.dueAt = Date.now() + ms; } };
    host.setTimer(7);`,
  ],
  [
    'onTimer(): void {',
    `onTimer(): void {
    if (Date.now() >= this.dueAt) this.onTimeout();
    const { currentTerm, votedFor, log, snapshot } = this;
    if (this.isDirty) this.real.save({ currentTerm, votedFor, log, snapshot });
    this.isDirty = false;
    for (const args of this.outbox.splice(0)) this.real.send(...args);
    this.real.setTimer(7);
  }
  onTimeout(): void {`,
  ],
];

/** Each reply waits for up to 40 ms, so replies overtake each other. */
export function lateReplies(hasIds: boolean): Edits {
  return [
    [
      'this.host = host;',
      `this.real = host; this.outbox = []; this.ids = Math.floor(host.random() * 1e9);
    const send = (to, message) => message.type.endsWith('Reply')
      ? this.outbox.push({ at: Date.now() + 40 * host.random(), to, message: { ...message, in_reply_to: this.asker } })
      : host.send(to, { ...message, msg_id: ${hasIds ? 'this.ids++' : 'undefined'} });
    this.host = { ...host, send, setTimer: (ms) => { this.dueAt = Date.now() + ms; } };
    host.setTimer(10);`,
    ],
    ['// All servers, rule 2.', 'this.asker = message.msg_id;'],
    [
      'onTimer(): void {',
      `onTimer(): void {
    if (Date.now() >= this.dueAt) this.onTimeout();
    for (const { at, to, message } of this.outbox) if (at <= Date.now()) this.real.send(to, message);
    this.outbox = this.outbox.filter(({ at }) => at > Date.now());
    this.real.setTimer(10);
  }
  onTimeout(): void {`,
    ],
  ];
}

/** Figure 13 with all of its rules: a snapshot travels in chunks of five characters, and each is acknowledged. */
export const chunked: Edits = [
  [
    "return this.host.send(peer, { type: 'InstallSnapshot', term, lastIncludedIndex, lastIncludedTerm, data });",
    `const offset = this.sent?.[peer]?.id === term + '/' + lastIncludedIndex ? this.sent[peer].offset : 0;
    const chunk = { offset, data: data.slice(offset, offset + 5), done: offset + 5 >= data.length };
    return this.host.send(peer, { type: 'InstallSnapshot', term, lastIncludedIndex, lastIncludedTerm, ...chunk });`,
  ],
  [
    'return this.onInstallSnapshot(from, message);',
    `return this.onChunk(from, message);
    case 'InstallSnapshotReply':
      if (this.role !== 'leader' || message.term !== this.currentTerm) return;
      if (this.sent?.[from]?.id === message.id && this.sent[from].offset === message.offset) return;
      this.sent = { ...this.sent, [from]: message };
      return this.replicate(from);`,
  ],
  [
    'restoreSnapshot(): void {',
    `onChunk(leader, chunk) {
      if (chunk.term < this.currentTerm) return this.refuse(leader, 0);
      this.follow();
      const id = chunk.term + '/' + chunk.lastIncludedIndex;
      if (this.file?.id !== id) this.file = { id, data: '' };
      if (chunk.offset === this.file.data.length) this.file.data += chunk.data;
      if (chunk.done && chunk.offset + chunk.data.length === this.file.data.length) return this.onInstallSnapshot(leader, { ...chunk, data: this.file.data });
      this.host.send(leader, { type: 'InstallSnapshotReply', term: this.currentTerm, id, offset: this.file.data.length });
    }
    restoreSnapshot(): void {`,
  ],
];

const timeouts = (heartbeatMs: number, electionMs: number): Edits => [
  ['HEARTBEAT_MS = 50', `HEARTBEAT_MS = ${heartbeatMs}`],
  ['ELECTION_MS = 150', `ELECTION_MS = ${electionMs}`],
];

/** Go's `omitempty`. */
const withoutZeros: Edits = translated(
  '(message) => Object.fromEntries(Object.entries(message).filter(([, value]) => value !== 0 && value !== false && value.length !== 0))',
  '(message) => ({ lastLogIndex: 0, lastLogTerm: 0, prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0, matchIndex: 0, retryIndex: 0, success: false, voteGranted: false, ...message })',
);

interface Variation {
  readonly name: string;
  readonly edits: Edits;
  readonly mapping?: Mapping;
  /** The scenarios that cannot bring about their situation with this program. */
  readonly notReached?: readonly string[];
}

/** Changes of examples/raft.ts that the paper allows. */
export const variations: readonly Variation[] = [
  { name: 'no reported state', edits: withoutState },
  { name: 'a no-op that is not applied', edits: noOp, notReached: ['keeps-its-vote-as-a-leader'] },
  {
    name: 'a no-op and no reported state',
    edits: [...noOp, ...withoutState],
    notReached: ['keeps-its-vote-as-a-leader'],
  },
  {
    name: 'pre-vote and leader stickiness',
    edits: preVote,
    notReached: [
      'keeps-its-vote-when-behind',
      'remembers-its-candidacy',
      'keeps-its-vote-when-behind-after-compaction',
    ],
  },
  {
    name: 'pre-vote and no reported state',
    edits: [...preVote, ...withoutState],
    notReached: [
      'keeps-its-vote-when-behind',
      'remembers-its-candidacy',
      'keeps-its-vote-when-behind-after-compaction',
    ],
  },
  {
    name: 'pre-vote and messages in batches',
    edits: [...preVote, ...batched],
    notReached: [
      'keeps-its-vote-when-behind',
      'remembers-its-candidacy',
      'keeps-its-vote-when-behind-after-compaction',
    ],
  },
  {
    name: 'a campaign at each start',
    edits: [['this.restoreSnapshot(); this.resetElectionTimer();', 'this.restoreSnapshot(); this.startElection();']],
    notReached: ['keeps-a-later-term-after-a-snapshot'],
  },
  { name: 'messages without their zeros', edits: withoutZeros },
  { name: 'messages without their zeros, and no reported state', edits: [...withoutZeros, ...withoutState] },
  {
    name: 'one entry for each message',
    edits: [['MAX_ENTRIES = 8', 'MAX_ENTRIES = 1']],
    notReached: ['crashes-in-resent-entries', 'keeps-entries-after-a-snapshot', 'keeps-a-later-term-after-a-snapshot'],
  },
  {
    name: 'all entries in one message',
    edits: [['MAX_ENTRIES = 8', 'MAX_ENTRIES = 1e6']],
    notReached: ['commits-only-confirmed'],
  },
  {
    name: 'entries only with heartbeats, and one step back for each',
    edits: [
      ['this.save(); for (const peer of this.host.peers) this.replicate(peer);', 'this.save();'],
      ['Math.min(before, retryIndex)', 'before - 1'],
      ['if (next !== before && next <= this.lastIndex()) this.replicate(peer);', ''],
    ],
    notReached: ['commits-only-confirmed'],
  },
  { name: 'saves and messages in batches', edits: batched },
  {
    name: 'saves and messages in batches, and no reported state',
    edits: [...batched, ...withoutState],
  },
  {
    name: 'the leader in votedFor',
    edits: [['this.follow(); // Rule 2.', 'this.follow(); this.votedFor = leader; this.save(); // Rule 2.']],
  },
  {
    name: 'a saved commitIndex',
    edits: [
      ['log, snapshot });', 'log, snapshot, known: this.commitIndex });'],
      [
        'this.restoreSnapshot(); this.resetElectionTimer();',
        'this.restoreSnapshot(); this.commit(this.known ?? 0); this.resetElectionTimer();',
      ],
    ],
    notReached: ['keeps-a-later-term-after-a-snapshot'],
  },
  { name: 'snapshots in chunks', edits: chunked },
  { name: 'snapshots in chunks, and no reported state', edits: [...chunked, ...withoutState] },
  { name: 'timeouts of seconds', edits: timeouts(1_000, 3_000) },
  { name: 'timeouts of 20 to 40 ms', edits: timeouts(5, 20) },
  {
    name: 'a log that starts at 0',
    edits: [
      ...translated(shift(-1), shift(1)),
      ...withoutState,
      ['this.host.apply(this.lastApplied,', 'this.host.apply(this.lastApplied - 1,'],
      ['this.host.restore(this.snapshot.index,', 'this.host.restore(this.snapshot.index - 1,'],
      [
        'onSnapshot(index: number, data: string): void {',
        'onSnapshot(index: number, data: string): void { index += 1;',
      ],
    ],
  },
  {
    name: 'a log that starts at 0, and a service that counts from 1',
    edits: [...translated(shift(-1), shift(1)), ...withoutState],
  },
  {
    name: 'snake_case and other names of types',
    edits: translated(
      `(message) => (${rename('/[A-Z]/g', "(letter) => '_' + letter.toLowerCase()")})({ ...message, type: [...message.type].reverse().join('') })`,
      `(message) => (${rename('/_(.)/g', '(_, letter) => letter.toUpperCase()')})({ ...message, type: [...message.type].reverse().join('') })`,
    ),
  },
  {
    name: 'own names in a mapping',
    edits: translated(rename('/^term$/', "'epoch'"), rename('/^epoch$/', "'term'")),
    mapping: { fields: { term: 'epoch' } },
  },
];

export const savesItsRole: Edits = [
  [
    'this.host.save({ currentTerm,',
    "this.host.save({ role: this.role === 'leader' ? 'leader' : 'follower', currentTerm,",
  ],
  ["this.role = 'leader';", "this.role = 'leader'; this.save();"],
];

/** Changes that the paper does not allow, but that are safe and live. Each has the rule of its warning. */
export const departures: readonly (readonly [ExamRuleId, Edits])[] = [
  [
    'keeps-old-term',
    [
      [
        'if (message.term > this.currentTerm)',
        "if (message.term > this.currentTerm && !message.type.endsWith('Reply'))",
      ],
    ],
  ],
  [
    'timer-reset-by-refusal',
    [["if (this.role === 'leader') this.resetElectionTimer();", 'this.resetElectionTimer();']],
  ],
  ['candidate-ignores-leader', [['follow(): void {', "follow(): void { if (this.role === 'candidate') return;"]]],
  [
    'forgets-spent-vote',
    [['follow(): void {', "follow(): void { if (this.role === 'candidate') this.votedFor = null;"]],
  ],
  ['leads-after-restart', savesItsRole],
  ['term-saved-late', [["this.role = 'follower'; this.save();", "this.role = 'follower';"]]],
  [
    'unchecked-heartbeat',
    [
      [
        '// Rule 2. The',
        'if (entries.length === 0 && this.termAt(prevLogIndex) !== prevLogTerm) return this.acknowledge(leader, 0); // The',
      ],
    ],
  ],
  [
    'understates-log',
    [
      [
        '[this.lastIndex(), this.lastTerm()]',
        'this.currentTerm === 2 && this.host.disk === null && this.commitIndex > 10 ? [0, 0] : [this.lastIndex(), this.lastTerm()]',
      ],
    ],
  ],
];
