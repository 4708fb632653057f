import type { Fact, FactPattern, SealState, Server } from '../../model/fact.ts';
import { durationMs, fieldIn, networkReasonIn, numberIn } from '../../facts/fields.ts';

// The library writes free text up to 1.1.1. Later versions write a message with fields, as key=value or as JSON.

/** A row for the lines that hold one of the words and match `pattern`. `read` also gets the groups of the match. */
function match(
  words: readonly string[],
  pattern: RegExp,
  read: (text: string, ...groups: (string | undefined)[]) => readonly Fact[],
): FactPattern {
  return {
    words,
    read: (text) => {
      const found = pattern.exec(text);
      return found === null ? [] : read(text, ...found.slice(1));
    },
  };
}

const generic = (row: FactPattern): FactPattern => ({ ...row, isGeneric: true });

const refusals = [
  ['we have a leader', 'has-leader'],
  ['our last', 'log-behind'],
  ['node is not', 'not-member'],
] as const;

const elections: readonly FactPattern[] = [
  match(['andidate state'], /entering [Cc]andidate state(?: in term (\d+))?/, (text, term) => [
    { type: 'campaigns', term: term === undefined ? numberIn(text, 'term') : Number(term) },
  ]),
  // The field `from` names the server that is asked.
  match(['asking for vote', 'asking for pre-vote'], /vote[:"]/, (text) => {
    const id = fieldIn(text, 'from');
    if (id === undefined) return [];
    const address = fieldIn(text, 'address');
    return [...linkNames({ id, address }), { type: 'asks-vote', peer: id, address }];
  }),
  // "pre-vote denied" is no answer: the library also writes it for a server that it could not reach.
  generic(
    match(['ote granted'], /Vote granted from (\S+?)(?: in term|\. Tally)|vote granted[:"]/, (text, peer) => [
      { type: 'gets-vote', peer: peer ?? fieldIn(text, 'from'), isGranted: true },
    ]),
  ),
  match(
    ['otes needed', 'votes: needed', '"@message":"votes"', 'votesNeeded'],
    /(?:Votes needed: |[Nn]eeded(?:=|":))(\d+)/,
    (_, count) => [{ type: 'needs-votes', count: Number(count) }],
  ),
  { words: ['lection timeout reached, restarting'], read: () => [{ type: 'election-times-out' }] },
  match(
    ['ejecting vote', 'ejecting pre-vote'],
    /vote (?:request )?(?:from (\S+) )?since (.*)/,
    (text, from, why = '') => {
      const reason = refusals.find(([words]) => why.startsWith(words))?.[1];
      if (reason === undefined) return [];
      const peer = from ?? fieldIn(text, 'from') ?? fieldIn(text, 'candidate');
      const address = from === undefined ? fieldIn(text, 'leader') : /a leader: (\S+)/.exec(why)?.[1];
      return [
        ...learnLeader({ id: fieldIn(text, 'leader-id'), address }, { isMention: true }),
        { type: 'refuses-vote', peer, reason },
      ];
    },
  ),
  { words: ['equestVote for same term'], read: () => [{ type: 'refuses-vote', reason: 'voted' }] },
  // With pre-vote, the term of a candidate can be over before it begins. Since 1.3.10 this line has the right one.
  match(['lection won'], /[Ee]lection won.*?\bterm(?:=|":)(\d+)/, (_, term) => [
    { type: 'in-term', term: Number(term) },
  ]),
  match(['eader state'], /entering [Ll]eader state/, () => [{ type: 'leads' }]),
];

const leaders: readonly FactPattern[] = [
  match(['eartbeat timeout'], /[Hh]eartbeat timeout (?:from "([^"]+)?" )?reached, /, (text, from) => {
    const address = from ?? fieldIn(text, 'last-leader-addr') ?? fieldIn(text, 'last-leader');
    return [...linkNames({ id: fieldIn(text, 'last-leader-id'), address }), { type: 'no-leader', previous: address }];
  }),
  {
    words: [
      'No cluster leader',
      'no known peers, aborting',
      'no known peers. Aborting',
      'stable configuration, aborting',
    ],
    read: (text) => [{ type: 'no-leader', ...(/rpc error|[?&]dc=/.test(text) && { isPassedOn: true }) }],
  },
  match(['New leader elected'], /consul: New leader elected: (\S+)|New leader elected.*payload/, (text, name) => [
    { type: 'learns-leader', leader: name ?? fieldIn(text, 'payload') },
  ]),
  { words: ['ailed to contact quorum'], read: () => [{ type: 'steps-down', reason: 'no-majority' }] },
  match(['has newer term'], /(?:peer (\S+) )?has newer term, stopping replication/, (text, address) => {
    const server = peerIn(text, address);
    return [
      ...linkNames(server),
      { type: 'steps-down', reason: 'newer-term', peer: server.id ?? server.address, wasLeader: true },
    ];
  }),
  {
    words: ['leader elected, stepping down'],
    read: () => [{ type: 'steps-down', reason: 'newer-term', wasLeader: true }],
  },
  // Followers write this line, too.
  { words: ['lost leadership because received'], read: () => [{ type: 'steps-down', reason: 'newer-term' }] },
  { words: ['emoved ourself'], read: () => [{ type: 'steps-down', reason: 'removed' }] },
  match(['leadership transfer'], /starting leadership transfer(?:: id=|","@module)/, () => [
    { type: 'steps-down', reason: 'transfer' },
  ]),
  match(['ollower state'], /entering [Ff]ollower state(?: \(Leader: "([^"]+)")?/, (text, leader) => [
    { type: 'steps-down', reason: 'unknown' },
    ...learnLeader({
      id: fieldIn(text, 'leader-id'),
      address: leader ?? fieldIn(text, 'leader-address') ?? fieldIn(text, 'leader'),
    }),
  ]),
];

/** An address in free text, before the error. It is neither the start of a field nor a server in braces. */
const OLD_ADDRESS = / to (?:peer )?([^\s{]+:\d+)/;
/** Errors of a call that say nothing about the way to the peer. */
const OWN_ERROR = /transport shutdown|pipeline closed/;

const replication: readonly FactPattern[] = [
  match(
    ['maximum RPC connections', 'rpc_max_conns_per_client exceeded'],
    /(?:remote_addr(?:=|":")|from=)"?([^\s"]+:\d+)/,
    (_, address = '') => [{ type: 'is-called', address }],
  ),
  match(['equestVote RPC'], /[Ff]ailed to make [Rr]equestVote RPC/, (text) => {
    const { id, address } = peerIn(text);
    const peer = id ?? address;
    return peer === undefined ? [] : [{ type: 'asks-vote', peer }, ...failCall(text, false)];
  }),
  match(
    [
      'ailed to heartbeat to',
      'ailed to appendEntries',
      'ailed to AppendEntries',
      'ailed to pipeline',
      'ailed to start pipeline',
    ],
    /heartbeat to|ppendEntries|pipeline replication/,
    (text) => failCall(text, true),
  ),
  match(
    ['ailed to contact'],
    /Failed to contact (\S+) in (\d\S*s)\b|failed to contact[:"].*server-id/,
    (text, id, oldTime) => {
      const time = oldTime ?? fieldIn(text, 'time') ?? '';
      // JSON has nanoseconds without a unit.
      const ms = durationMs(text.includes('"time":') ? `${time}ns` : time) ?? durationMs(time);
      return [{ type: 'unreachable', peer: id ?? fieldIn(text, 'server-id'), reason: 'silent', ms, isLeader: true }];
    },
  ),
  {
    words: ['pipelining replication'],
    read: (text) => {
      const { id, address } = peerIn(text);
      return [...linkNames({ id, address }), { type: 'reaches', peer: id, address }];
    },
  },
  { words: ['aborting pipeline replication'], read: (text) => linkNames(peerIn(text)) },
  {
    words: ['sending older logs'],
    read: (text) => {
      const { id, address } = peerIn(text);
      const peer = id ?? address;
      if (peer === undefined) return [];
      return [...linkNames({ id, address }), { type: 'reaches', peer: id, address }, { type: 'catching-up', peer }];
    },
  },
  {
    words: ['ailed to get previous log'],
    read: (text) => {
      const [, previous = fieldIn(text, 'previous-index'), last = fieldIn(text, 'last-index')] =
        /previous log: (\d+) .*\(last: (\d+)\)/.exec(text) ?? [];
      // A follower that is ahead writes this line about an entry that it has compacted.
      return Number(previous) <= Number(last) ? [] : [{ type: 'catching-up' }];
    },
  },
  {
    words: ['log term mis-match', 'Installed remote snapshot', 'network transfer progress'],
    read: () => [{ type: 'catching-up' }],
  },
  { words: ['network transfer progress'], read: () => [{ type: 'snapshot', isArriving: true }] },
  {
    words: [
      ' to local snapshot',
      'Installed remote snapshot',
      'ailed to copy snapshot',
      'ailed to receive whole snapshot',
    ],
    read: () => [{ type: 'snapshot', isArriving: false }],
  },
];

const lifecycle: readonly FactPattern[] = [
  match(['nitial configuration'], /nitial configuration(?:: index=| \(index=|","@module)/, (text) => [
    { type: 'starts' },
    ...listMembers(text),
  ]),
  { words: ['pdating configuration'], read: listMembers },
  match(['emoved peer'], /[Rr]emoved peer(?: (\S+))?, stopping replication/, (text, id) => {
    const peer = id ?? fieldIn(text, 'peer');
    return peer === undefined ? [] : [{ type: 'removes', peer }];
  }),
  match(
    ['andidate state', 'eader state', 'ollower state'],
    /Node at (?!0\.0\.0\.0:|\[::\]:|:)(\S+) \[/,
    (_, address) => [{ type: 'self', address }],
  ),
  match(['voting for self'], /voting for self[:"]/, (text) => [{ type: 'self', id: fieldIn(text, 'id') }]),
  match(['creating Raft'], /LocalID:\\*"([^"\\]+)/, (_, id) => [{ type: 'self', id }]),
  generic(match(['Node name:'], /Node name: '([^']+)'/, (_, name) => [{ type: 'self', name }])),
  generic(match(['  Node ID:'], /Node ID: '([^']+)'/, (_, id) => [{ type: 'self', id }])),
  match(['dding LAN server', 'adding server'], /[ "]([^\s"]+) \(Addr: (?:tcp\/)?([^\s)]+)\)/, (_, name, address) => [
    { type: 'peer', name, address },
  ]),
  {
    words: ['join possible raft leader', 'retry join raft cluster', 'failed to join raft cluster'],
    read: () => [{ type: 'joining' }],
  },
  generic(
    match(['Caught signal: ', 'Caught: signal='], /signal(?:: +|=)(?:terminated|interrupt)/, () => [{ type: 'stops' }]),
  ),
  // Vault's "pre-seal teardown" is no stop: it also follows each loss of leadership.
  generic({
    words: ['racefully shutting down agent', 'equesting shutdown', 'Vault shutdown triggered', 'marked as sealed'],
    read: () => [{ type: 'stops' }],
  }),
  match(
    ['ailed to start Raft', 'storage of type raft'],
    /ailed to start Raft: |rror initializing storage of type raft/,
    () => [{ type: 'fatal' }],
  ),
];

const restore = (stage: 'begins' | 'continues' | 'ends', word: string): FactPattern =>
  generic({ words: [word], read: (text) => [{ type: 'restores', stage, sizeBytes: numberIn(text, 'size-in-bytes') }] });

const restores: readonly FactPattern[] = [
  restore('begins', 'starting restore from snapshot'),
  restore('continues', 'snapshot restore progress'),
  restore('ends', 'estored from snapshot'),
];

const departures: readonly FactPattern[] = [
  generic(
    match(['EventMemberLeave'], /EventMemberLeave(?: \(forced\))?: (\S+)/, (_, name = '') => [
      { type: 'agent-leaves', name },
    ]),
  ),
  generic(
    match(['emoving LAN server', 'removing server'], /[ "]([^\s"]+) \(Addr: /, (_, name = '') => [
      { type: 'drops-server', name },
    ]),
  ),
];

const processStarts: readonly FactPattern[] = [
  generic({
    // Vault prints its banner only after it has opened its storage.
    words: [
      '==> Starting Consul agent...',
      '==> Starting Nomad agent...',
      '==> Vault server started!',
      'Error initializing storage of type raft',
    ],
    read: () => [{ type: 'starts', isBeforeRaft: true }],
  }),
  // A sealed server has no other line that tells of Raft.
  { words: ['Storage: raft (HA'], read: () => [{ type: 'self' }] },
];

const seal = (state: SealState, ...words: readonly string[]): FactPattern =>
  generic({ words, read: () => [{ type: 'seal', state }] });

const seals: readonly FactPattern[] = [
  // The banner goes to standard output, so a log file lacks it.
  seal('started', '==> Vault server started!', 'Initializing version history cache'),
  seal('logged', 'proxy environment', 'Initializing version history cache'),
  // Only Vault writes these, and they can be all that such a server logs.
  {
    ...seal('uninitialized', 'security barrier not initialized', 'seal configuration missing, not initialized'),
    isGeneric: false,
  },
  { ...seal('no-stored-keys', 'keys are supported, but none were found'), isGeneric: false },
  seal('no-stored-keys', 'is the server initialized'),
  seal(
    'initializing',
    'security barrier initialized',
    'raft retry join initiated',
    'get raft challenge',
    'raft bootstrap init call',
    'waiting for unseal keys',
    'joined the raft cluster',
  ),
  seal('unsealing', 'stored unseal keys supported, attempting'),
  seal('unseal-failed', 'failed to unseal core'),
  seal('unsealed', 'vault is unsealed', 'unsealed with stored key', 'post-unseal setup', 'entering standby mode'),
  // The same words in an error are about another server.
  seal('sealed', 'core: vault is sealed', '"@message":"vault is sealed"'),
  seal('stopping', 'Vault shutdown triggered'),
];

/** Turns the lines of hashicorp/raft, Consul, Nomad and Vault into facts. */
export const facts: readonly FactPattern[] = [
  ...processStarts,
  ...seals,
  ...lifecycle,
  ...restores,
  ...departures,
  ...elections,
  ...leaders,
  ...replication,
];

/** Reads the server that a line about a call names: `{Voter ID ADDRESS}`, a JSON object, or only an address. */
function peerIn(text: string, address = OLD_ADDRESS.exec(text)?.[1]): Server {
  const whole = /\{(?:Voter|Nonvoter|Staging) (\S+) (?:([^\s}]+)\})?/.exec(text);
  if (whole !== null) return { id: whole[1], address: whole[2] };
  if (text.includes('"Suffrage"')) return { id: fieldIn(text, 'ID'), address: fieldIn(text, 'Address') };
  const field = fieldIn(text, 'peer');
  return { address: field === undefined || field.startsWith('{') ? address : field };
}

function linkNames({ id, address }: Server): readonly Fact[] {
  return id === undefined || address === undefined ? [] : [{ type: 'peer', id, address }];
}

function learnLeader(server: Server, how: { readonly isMention?: boolean } = {}): readonly Fact[] {
  const leader = server.address ?? server.id;
  return leader === undefined ? [] : [...linkNames(server), { type: 'learns-leader', leader, ...how }];
}

function failCall(text: string, isLeader: boolean): readonly Fact[] {
  if (OWN_ERROR.test(text)) return [];
  const { id, address } = peerIn(text);
  const reason = networkReasonIn(text);
  const mayBeSealed = reason === 'refused' && /\b(?:storage|ha)\.raft\b/.test(text);
  return [
    ...linkNames({ id, address }),
    { type: 'unreachable', peer: id, address, reason, isLeader, ...(mayBeSealed && { mayBeSealed }) },
  ];
}

function listMembers(text: string): readonly Fact[] {
  // A list that is cut off would give a wrong majority.
  const servers = /\[\{Suffrage:.*\}\]/.exec(text)?.[0] ?? '';
  const list = [...servers.matchAll(/\{Suffrage:(\w+) ID:(\S+) Address:([^\s}]+)\}/g)].map(
    ([, suffrage, id, address]) => ({
      id,
      address,
      isVoter: suffrage === 'Voter',
    }),
  );
  return list.length === 0 ? [] : [{ type: 'members', list }];
}
