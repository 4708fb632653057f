import { type Fact, type FactPattern, type NetworkReason, isMachineReason } from '../../model/fact.ts';
import { durationMs, fieldIn, networkReasonIn } from '../../facts/fields.ts';
import { isOfProxy, TO_PROXY } from './web-proxy.ts';

export const QUOTA_WORDS: readonly string[] = [
  'database space exceeded',
  'exceeded backend quota',
  'etcdserver: no space',
  'alarm:NOSPACE',
  '"alarm":"NOSPACE',
  'alarm NOSPACE',
  'ALARM NOSPACE',
  'Alarm on etcd ',
  'NOSPACE disarm failed',
];
export const QUOTA =
  /database space exceeded|exceeded backend quota|etcdserver: no space|(?:alarm|ALARM)\W+NOSPACE|Alarm on etcd (?:server|member \d+): NOSPACE|NOSPACE disarm failed/;

/** Older releases of k3s and RKE2 disarm all alarms at once, and do not name them. */
export const DISARMED_WORDS: readonly string[] = [
  'alarm disarmed',
  'NOSPACE disarmed',
  'Alarms disarmed on etcd',
  'alarms on etcd cluster',
];
export const QUOTA_DISARMED = /NOSPACE|Alarms disarmed on etcd|Disarmed \d+ alarms on etcd/;

/** A line of the Raft library. The first group of `pattern` is the member that wrote it, and `read` gets the others. */
function fromRaft(
  words: readonly string[],
  pattern: RegExp,
  read: (...groups: (string | undefined)[]) => Fact | Fact[],
): FactPattern {
  return {
    words,
    read: (text) => {
      const match = pattern.exec(text);
      if (match === null) return [];
      const [, id, ...groups] = match;
      const found = read(...groups);
      const facts = Array.isArray(found) ? found : [found];
      // An ID at the very start of a line can be cut off.
      const isWhole = !text.startsWith(`${id} `) || id?.length === ID_DIGITS;
      return isWhole ? [{ type: 'self', id }, ...facts] : facts;
    },
  };
}

/** A line of the server around the library. Its JSON form often names the member that wrote it. */
function fromServer(words: readonly string[], read: (text: string) => Fact | undefined): FactPattern {
  return {
    words,
    read: (text) => {
      const fact = read(text);
      if (fact === undefined) return [];
      const id = findIn(text, OWN_ID);
      return id === undefined ? [fact] : [{ type: 'self', id }, fact];
    },
  };
}

const ID_DIGITS = 16;
const OWN_ID = /"local-member-id": ?"([\da-f]+)"/;
const PEER_ID =
  /(?:peer|remote-member)-id": ?"([\da-f]+)"|\b(?:peer|member|remote|with|dial|read|write)[ []([\da-f]+)[ \]]/;
/** The other end of a failed call. `read tcp` is left out, because it also names the port from which a peer has called. */
const CALLED_ADDRESS =
  /https?:\/\/([\w.:[\]-]+:\d+)|dial tcp ([\w.:[\]-]+:\d+): |\blookup ([\w.-]+)[ :]|is valid for .*, not ([\w.:-]+)/;

/** Returns the first group that has matched. */
const findIn = (text: string, pattern: RegExp): string | undefined => pattern.exec(text)?.slice(1).find(Boolean);
const toNumber = (digits: string | undefined): number | undefined =>
  digits === undefined ? undefined : Number(digits);

/** What the lines of etcd 2 to 3.6 say, in their plain and their JSON wording. Docker Swarm writes those of the Raft library, too. */
export const etcdFacts: readonly FactPattern[] = [
  // Elections. A round counts at its second line, which tells whether it is a pre-vote.
  fromRaft(['is starting a new election'], /\b([\da-f]+) is starting a new election/, () => ({ type: 'no-leader' })),
  fromRaft(
    ['became candidate', 'became pre-candidate'],
    /\b([\da-f]+) became (pre-)?candidate at term (\d+)/,
    (pre, term) => ({ type: 'campaigns', term: toNumber(term), isPreVote: pre !== undefined }),
  ),
  fromRaft(
    ['Vote request to', 'vote request to'],
    /\b([\da-f]+) \[logterm: (\d+), index: (\d+)\] sent (\w+) request to ([\da-f]+) (?:at term (\d+))?/,
    (...[lastTerm, lastIndex, request, peer = '', term]) => {
      const log = { lastLogTerm: Number(lastTerm), lastLogIndex: Number(lastIndex) };
      if (request === 'MsgPreVote') return { type: 'asks-vote', peer, log };
      return { type: 'asks-vote', peer, term: toNumber(term), log };
    },
  ),
  fromRaft(
    ['cast MsgVote for ', 'rejected MsgVote from '],
    /\b([\da-f]+) \[logterm: [^\]]*\] (cast|rejected) MsgVote \w+ ([\da-f]+) \[[^\]]*\] at term (\d+)/,
    (...[answer, peer = '', term]) => [
      { type: 'is-asked', peer, term: Number(term) },
      { type: 'answers-vote', term: Number(term), isGranted: answer === 'cast' },
    ],
  ),
  fromRaft(
    ['MsgVoteResp ', 'MsgPreVoteResp ', 'received vote '],
    /\b([\da-f]+) received (\w+VoteResp|vote) (rejection )?from ([\da-f]+) at(?: term (\d+))?/,
    (answer, rejection, peer, term) => ({
      type: 'gets-vote',
      peer,
      isGranted: rejection === undefined,
      term: answer === 'MsgVoteResp' ? toNumber(term) : undefined,
    }),
  ),
  fromRaft(['] has received'], /\b([\da-f]+) \[q(?:uorum)?:(\d+)\] has received/, (count) => ({
    type: 'needs-votes',
    count: Number(count),
  })),
  fromRaft(['lease is not expired'], /\b([\da-f]+) \[logterm: [^\]]*\] ignored \w+ from ([\da-f]+) /, (peer) => ({
    type: 'refuses-vote',
    peer,
    reason: 'has-leader',
  })),
  fromRaft(
    ['] rejected Msg', '] rejected vote'],
    /\b([\da-f]+) \[logterm: (\d+), index: (\d+), vote: \w+\] rejected (\w+) from ([\da-f]+) \[logterm: (\d+), index: (\d+)\]/,
    (...[term, index, request, peer, peerTerm, peerIndex]) => {
      // The line gives no reason, but it has the ends of both logs (§5.4.1).
      const isBehind = (Number(peerTerm) - Number(term) || Number(peerIndex) - Number(index)) < 0;
      const otherReason = request === 'MsgPreVote' ? 'old-term' : 'voted';
      return { type: 'refuses-vote', peer, reason: isBehind ? 'log-behind' : otherReason };
    },
  ),

  // Leaders
  fromRaft(['became leader'], /\b([\da-f]+) became leader at term (\d+)/, (term) => ({
    type: 'leads',
    term: toNumber(term),
  })),
  fromRaft(
    ['elected leader', 'changed leader from'],
    /node: ([\da-f]+) (?:elected leader|changed leader from ([\da-f]+) to) ([\da-f]+) (?:at term (\d+))?/,
    (previous, leader, term) => ({ type: 'learns-leader', leader, term: toNumber(term), previous }),
  ),
  fromRaft(
    ['lost leader', 'no leader at term'],
    /\b([\da-f]+) (?:lost leader ([\da-f]+) |no leader at term)/,
    (previous) => ({ type: 'no-leader', previous }),
  ),
  fromServer(
    ['etcdserver: no leader', 'false; no leader', 'error; no leader', 'RAFT NO LEADER', 'swarm does not have a leader'],
    () => ({ type: 'no-leader' }),
  ),
  fromRaft(['stepped down to follower'], /\b([\da-f]+) stepped down to follower since/, () => ({
    type: 'steps-down',
    reason: 'no-majority',
  })),
  fromRaft(
    ['message with higher term'],
    /\b([\da-f]+) \[term: \d+\] received a (\w+) message with higher term from ([\da-f]+) /,
    (message, peer) => ({
      type: 'steps-down',
      reason: 'newer-term',
      peer,
      isPeerLeader: message === 'MsgApp' || message === 'MsgHeartbeat',
    }),
  ),
  fromRaft(['starts to transfer'], /\b([\da-f]+) \[term \d+\] starts to transfer leadership to ([\da-f]+)/, (peer) => ({
    type: 'steps-down',
    reason: 'transfer',
    peer,
  })),
  fromRaft(['became follower'], /\b([\da-f]+) became follower at term(?: (\d+))?/, (term) => ({
    type: 'steps-down',
    reason: 'unknown',
    term: toNumber(term),
  })),

  // Peers
  fromServer(
    [
      'prober detected unhealthy',
      'health check for peer',
      'failed to reach the peer',
      'get cluster response',
      'request sent was ignored',
    ],
    readFailedCall,
  ),
  // These repeat the error of another line, but a paste can have them alone.
  fromServer(['cannot get the version of member', 'failed to get version'], (text) =>
    isOfProxy(text) ? readFailedCall(text) : undefined,
  ),
  fromServer(['became inactive', ' on stream M', ' on pipeline', 'the connection to peer'], (text) =>
    /peer became inactive|rafthttp|(?:peer|with|dial|read|write) [\da-f]{12,16} /.test(text)
      ? readFailedCall(text)
      : undefined,
  ),
  fromServer(['lost TCP streaming', 'lost the TCP streaming'], (text) =>
    isCanceled(text)
      ? undefined
      : {
          type: 'unreachable',
          peer: findIn(text, PEER_ID),
          reason: networkReasonIn(text) === 'timeout' ? 'timeout' : 'closed',
        },
  ),
  fromServer(['became active', 'established TCP streaming', 'established a TCP streaming'], (text) => {
    const peer = findIn(text, PEER_ID);
    return peer === undefined ? undefined : { type: 'reaches', peer };
  }),
  fromServer(['request cluster ID mismatch'], (text) => {
    const peer = fieldIn(text, 'remote-peer-server-name');
    return peer === undefined
      ? undefined
      : { type: 'rejects-stranger', peer, cluster: fieldIn(text, 'remote-peer-cluster-id') };
  }),

  // Members
  fromRaft(
    ['switched to configuration'],
    /\b([\da-f]+) switched to configuration voters=\(([\d ]+)\)(?!&)(?: learners=\(([\d ]+)\))?/,
    (voters, learners) => ({
      type: 'members',
      list: [...parseIds(voters).map((id) => ({ id })), ...parseIds(learners).map((id) => ({ id, isVoter: false }))],
    }),
  ),
  fromServer(['added member', 'added local member', 'added remote peer', 'updated member'], (text) => {
    const [peer, address] = [findIn(text, PEER_ID), findIn(text, /\["?(https?:\/\/[^\s"]+:\d+)[" \]]/)];
    return peer === undefined || address === undefined ? undefined : { type: 'peer', id: peer, address };
  }),
  fromServer(['removed member'], (text) => {
    const peer = findIn(text, /removed member ([\da-f]+) from cluster|"removed-remote-peer-id": ?"([\da-f]+)"/);
    return peer === undefined ? undefined : { type: 'removes', peer };
  }),
  // The advertised peer URL is not its address: a member with data ignores it, and k3s then logs the default.
  fromServer(
    ['starting an etcd server', 'embed: name = ', 'etcdserver: name = ', 'local-member-attributes', 'published {Name:'],
    (text) => {
      const name = findIn(text, /"name": ?"([^"]+)"|: name = (\S+)|\{Name:(\S+) /);
      return name === undefined || name === 'default' ? undefined : { type: 'self', name };
    },
  ),
  {
    words: ['starting an etcd server', 'initial advertise peer URLs = '],
    read: (text) => {
      const urls = findIn(text, /"initial-advertise-peer-urls": ?\[([^\]]*(?:\]:[^\]]*)*)\]|peer URLs = (\S+)/);
      return urls === undefined ? [] : [{ type: 'advertises', urls: urls.match(/https?:\/\/[^\s",]+/g) ?? [] }];
    },
  },
  {
    words: ['starting an etcd server', 'initial cluster = '],
    read: (text) => {
      const entries = [
        ...(findIn(text, /"initial-cluster": ?"([^"]+)"|initial cluster = (\S+)/) ?? '').matchAll(/([^,=]+)=([^,]+)/g),
      ];
      // A list of one can be the default.
      return entries.length < 2 ? [] : entries.map(([, name, address]) => ({ type: 'peer', name, address }));
    },
  },

  // Load
  fromServer(['slow fdatasync', 'sync duration of'], (text) => ({
    type: 'slow',
    what: 'disk',
    ms: durationMs(fieldIn(text, 'took') ?? findIn(text, /duration of ([^\s,]+)/)),
  })),
  fromServer(['failed to send out heartbeat'], (text) => ({
    type: 'slow',
    what: 'heartbeat',
    ms: durationMs(fieldIn(text, 'exceeded-duration') ?? findIn(text, /(?:timeout|exceeded) for (\S+?)[,)]/)),
  })),
  fromServer(['apply request took too long', ') to execute', 'apply entries took too long'], (text) => {
    // A request that has failed was waiting for a leader, so it does not show a slow server.
    if (!text.includes('took too long') || /"error(?:":|:)/.test(text)) return undefined;
    return {
      type: 'slow',
      what: 'request',
      ms: durationMs(fieldIn(text, 'took') ?? findIn(text, /too long [([]([^\s)]+)/)),
    };
  }),
  fromServer(QUOTA_WORDS, (text) =>
    !QUOTA.test(text) || /disarmed|DEACTIVATE|excluded/.test(text) ? undefined : { type: 'full', what: 'quota' },
  ),
  fromServer(DISARMED_WORDS, (text) => (QUOTA_DISARMED.test(text) ? { type: 'has-room' } : undefined)),
  fromRaft(
    ['starts to restore snapshot', '] restored snapshot'],
    /\b([\da-f]+) \[commit: [^\]]*\] (?:starts to restore|restored) snapshot/,
    () => ({ type: 'catching-up' }),
  ),
  fromServer(['receiving database snapshot'], () => ({ type: 'catching-up' })),
  fromServer(['receiving database snapshot'], () => ({ type: 'snapshot', isArriving: true })),
  fromServer(
    [
      'received and saved database snapshot',
      'failed to save incoming database',
      'failed to save KV snapshot',
      '] restored snapshot',
      'applied snapshot',
    ],
    () => ({ type: 'snapshot', isArriving: false }),
  ),
  fromServer(['sending database snapshot', 'start to send database snapshot'], (text) => {
    // A snapshot for a client is a backup.
    const peer = fieldIn(text, 'remote-peer-id') ?? findIn(text, /, to ([\da-f]+)[,\]]/);
    return peer === undefined ? undefined : { type: 'catching-up', peer };
  }),

  // The process
  fromRaft(
    [' [peers: ['],
    /\bnewRaft ([\da-f]+) \[peers:(?:.*?\bterm: (\d+))?(?:.*lastindex: (\d+),)?/,
    (term, index) => ({ type: 'starts', term: toNumber(term), lastIndex: toNumber(index) }),
  ),
  fromServer(['starting an etcd server'], () => ({ type: 'starts', isBeforeRaft: true })),
  // A member serves clients only after a leader has committed its first entry.
  fromServer(['ready to serve client requests'], () => ({ type: 'learns-leader', isMention: true })),
  fromServer(['starting an etcd server'], (text) =>
    fieldIn(text, 'member-initialized') === 'false' && fieldIn(text, 'initial-cluster-state') === 'existing'
      ? { type: 'joining' }
      : undefined,
  ),
  {
    ...fromServer(['signal, shutting down', 'signal; shutting down'], (text) => ({
      type: 'stops',
      signal: text.includes('terminated') ? 'SIGTERM' : undefined,
    })),
    isGeneric: true,
  },
];

/** A member logs the result of its last probe on a timer, so the peer can be back by then. */
const PROBE = /prober detected unhealthy|health check for peer/;
const PROBE_INTERVAL_MS = 5000;

/** A connection that has worked has ended. Each peer that dies causes these lines. */
const LOST_CONNECTION = /failed to (?:read|write) \S+ on (?:stream|pipeline)/;
/** A port with TLS has answered with an alert of TLS, or a port without it has answered in HTTP. */
const OTHER_SCHEME =
  /malformed HTTP response [\\"]+x15|does not look like a TLS handshake|HTTP response to HTTPS client|oversized record received/;

/** A port with TLS can also just close a call without it. Returns undefined if the line does not tell how a new call ends. */
function fitsScheme(text: string, reason: NetworkReason): boolean | undefined {
  if (reason === 'proxy') return undefined;
  if (OTHER_SCHEME.test(text)) return true;
  const isOwnError = reason === 'open-files' || isMachineReason(reason);
  if (reason === 'unknown' || isOwnError || (reason === 'closed' && LOST_CONNECTION.test(text))) {
    return undefined;
  }
  return reason === 'closed';
}

function readFailedCall(text: string): Fact | undefined {
  if (isCanceled(text)) return undefined;
  const error = networkReasonIn(text);
  // The way to a proxy fails with the same errors as the way to a peer.
  const reason = isOfProxy(text) && error !== 'open-files' && !isMachineReason(error) ? 'proxy' : error;
  const [aboutPeer = ''] = text.split(TO_PROXY);
  return {
    type: 'unreachable',
    peer: findIn(text, PEER_ID),
    address: findIn(aboutPeer, CALLED_ADDRESS),
    reason,
    ...(PROBE.test(text) && { ageMs: PROBE_INTERVAL_MS }),
    fitsScheme: fitsScheme(text, reason),
  };
}

/** The member has ended the call itself, because it stops or has removed the peer. */
function isCanceled(text: string): boolean {
  return text.includes('context canceled');
}

/** A configuration has its IDs in decimal digits, unlike all other lines. */
function parseIds(list = ''): readonly string[] {
  return (list.match(/\d+/g) ?? []).map((id) => BigInt(id).toString(16));
}
