import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import type { DiskId, NodeId } from '../../../core/raft/types.ts';
import { isNodeName } from '../config/cluster-config.ts';
import { listed } from '../../../core/base/text.ts';
import { MAX_ADDRESSES } from '../config/limits.ts';
import { areNodeAddresses } from '../config/addresses.ts';

/** Version of the peer protocol (docs/reference/peer-protocol.md). Nodes with different versions do not connect. */
export const PEER_PROTOCOL = 4;
export const PEER_PATH = '/peer';

/** The numbers of the last write before a start of a node, and of the first one after it. This copy of its disk has no write in between. */
export type WriteGap = readonly [before: number, after: number];

/** The identity that a node sends when it connects to a peer. */
export interface PeerIdentity {
  /** The cluster's name, from its configuration. */
  readonly cluster: string;
  /** The cluster's random identity. Undefined until the cluster is created, or until it has taken in the node. */
  readonly clusterId?: string | undefined;
  readonly id: NodeId;
  /** The name of its disk. Undefined if its identity record was created with version 1. */
  readonly disk?: DiskId | undefined;
  /** The number of the last write on its disk. -1 if there was none. */
  readonly lastWrite: number;
  readonly writeGaps: readonly WriteGap[];
  /** The voters of a new cluster according to its configuration. Empty for a node that joins one. */
  readonly members: readonly NodeId[];
  /** When the node started, milliseconds since 1970. It differs after a restart. */
  readonly incarnation: number;
  /** Where the node listens, `host:port` each, the preferred one first. Undefined if it cannot be dialled. */
  readonly addresses?: readonly string[] | undefined;
}

/** The HTTP status with which a node refuses a node of another cluster. */
export const OTHER_CLUSTER = 403;

/** Why a node refuses a peer. `status` is an HTTP status. */
export interface Rejection {
  readonly status: 400 | 401 | 403 | 409 | 421 | 426 | 503;
  readonly message: string;
  /** The peer has to prove with this challenge that it knows the peer secret. */
  readonly challenge?: string;
  /** The nodes have another connection, or are opening one. */
  readonly isConnected?: true;
  /** The peer has an older copy of its disk. */
  readonly isOutdated?: true;
  /** Another process runs with a copy of the peer's disk. */
  readonly isDuplicate?: true;
  /** The two nodes have no common peer secret. */
  readonly hasOtherSecret?: true;
}

const PREFIX = 'whitewater-';
const PROTOCOL = 'whitewater-protocol';
const CLUSTER = 'whitewater-cluster';
const CLUSTER_ID = 'whitewater-cluster-id';
const NODE = 'whitewater-node';
const DISK = 'whitewater-disk';
const LAST_WRITE = 'whitewater-last-write';
const WRITE_GAPS = 'whitewater-write-gaps';
const MEMBERS = 'whitewater-members';
const TARGET = 'whitewater-target';
const INCARNATION = 'whitewater-incarnation';
const ADDRESSES = 'whitewater-addresses';
export const CHALLENGE = 'whitewater-challenge';
/** Tells a node that it is refused because of its peer secret. */
export const OTHER_SECRET = 'whitewater-other-secret';
export const CONNECTED = 'whitewater-connected';
/** Tells a node that it has an older copy of its disk. */
export const OUTDATED = 'whitewater-outdated';
/** The WebSocket close code that tells the same to a node that was dialled. */
export const OUTDATED_CLOSE_CODE = 4009;
/** Tells a process that another one runs as its node. */
export const DUPLICATE = 'whitewater-duplicate';
/** The WebSocket close code that tells the same to a process that was dialled. */
export const DUPLICATE_CLOSE_CODE = 4010;
const NONCE = 'whitewater-nonce';
const PROOF = 'whitewater-proof';

type Headers = Readonly<Record<string, string>>;

/** Challenges are as unguessable as the peer secret, and short enough for a header. */
const CHALLENGE_BYTES = 32;

export function createNonce(): string {
  return randomBytes(CHALLENGE_BYTES).toString('base64url');
}

/** The first request to a node that may require a proof. It says nothing about the dialling node. */
export const openingHeaders: Headers = { [PROTOCOL]: String(PEER_PROTOCOL) };

/** The headers of the request with which `self` dials `target`. `challenge` is the target's, if it requires a proof. */
export function dialHeaders(
  self: PeerIdentity,
  target: NodeId,
  proof?: { readonly secret: string; readonly challenge: string; readonly nonce: string },
): Headers {
  const headers = {
    ...identityHeaders(self),
    [TARGET]: target,
    ...(self.addresses !== undefined && { [ADDRESSES]: self.addresses.join(',') }),
  };
  if (proof === undefined) return headers;
  const { secret, challenge, nonce } = proof;
  const signed = { ...headers, [CHALLENGE]: challenge, [NONCE]: nonce };
  return { ...signed, [PROOF]: proofOf(secret, ['dial'], signed) };
}

/** The headers of the response of a node that was dialled, to a request with these headers. The proof covers `notes` too. */
export function acceptHeaders(
  self: PeerIdentity,
  secret: string | undefined,
  request: IncomingHttpHeaders,
  notes: Headers = {},
): Headers {
  const headers = { ...identityHeaders(self), ...notes };
  if (secret === undefined) return headers;
  return { ...headers, [PROOF]: proofOf(secret, ['accept', request[CHALLENGE], request[NONCE]], headers) };
}

function identityHeaders(self: PeerIdentity): Headers {
  return {
    [PROTOCOL]: String(PEER_PROTOCOL),
    [CLUSTER]: encodeURIComponent(self.cluster),
    ...(self.clusterId !== undefined && { [CLUSTER_ID]: self.clusterId }),
    [NODE]: self.id,
    ...(self.disk !== undefined && { [DISK]: self.disk }),
    [LAST_WRITE]: String(self.lastWrite),
    [WRITE_GAPS]: self.writeGaps.map((gap) => gap.join(':')).join(','),
    [MEMBERS]: self.members.join(','),
    [INCARNATION]: String(self.incarnation),
  };
}

/**
 * Proves knowledge of the peer secret without sending it: a keyed hash of the sender's headers and of the other node's random
 * text. `context` says which side sends it, so that a proof cannot be sent back.
 */
function proofOf(secret: string, context: readonly unknown[], headers: IncomingHttpHeaders): string {
  const signed = Object.entries(headers)
    .filter(([name]) => name.startsWith(PREFIX) && name !== PROOF)
    .sort(([one], [other]) => (one < other ? -1 : 1));
  return createHmac('sha256', secret)
    .update(JSON.stringify([context, signed]))
    .digest('base64url');
}

function isProof(given: unknown, expected: string): boolean {
  const bytes = Buffer.from(typeof given === 'string' ? given : '');
  return bytes.length === expected.length && timingSafeEqual(bytes, Buffer.from(expected));
}

/** How long a challenge can be answered, milliseconds. */
const CHALLENGE_LIFETIME_MS = 10_000;
/**
 * The challenges of a node. Each can be answered once. Strangers can ask for any number, so a challenge carries its own expiry and a
 * signature, and the node remembers only those that a peer has answered.
 */
export class Challenges {
  readonly #key = randomBytes(CHALLENGE_BYTES);
  /** When the answered challenges expire. */
  readonly #answered = new Map<string, number>();

  create(): string {
    const text = `${Math.ceil(performance.now() + CHALLENGE_LIFETIME_MS)}.${createNonce()}`;
    return `${text}.${this.#sign(text)}`;
  }

  /**
   * Call it only with a valid proof. Returns false for a challenge that this node did not send, that has expired, or that was answered
   * before.
   */
  take(challenge: unknown): boolean {
    if (typeof challenge !== 'string') return false;
    const end = challenge.lastIndexOf('.');
    const expiresMs = Number.parseInt(challenge, 10);
    const nowMs = performance.now();
    for (const [answered, untilMs] of this.#answered) if (untilMs < nowMs) this.#answered.delete(answered);
    const isOwn = isProof(challenge.slice(end + 1), this.#sign(challenge.slice(0, end)));
    if (!isOwn || expiresMs < nowMs || this.#answered.has(challenge)) return false;
    this.#answered.set(challenge, expiresMs);
    return true;
  }

  #sign(text: string): string {
    return createHmac('sha256', this.#key).update(text).digest('base64url');
  }
}

/** Checks the request of a node that dials `self`. Checks the proof first, so that a stranger learns nothing else. */
export function checkDialer(
  headers: IncomingHttpHeaders,
  self: PeerIdentity,
  secret: string | undefined,
  challenges: Challenges,
): PeerIdentity | Rejection {
  if (headers[PROTOCOL] !== String(PEER_PROTOCOL)) return wrongVersion(self, headers);
  if (secret !== undefined) {
    const { [PROOF]: proof } = headers;
    if (proof === undefined) {
      const message = `${self.id} requires proof of the peer secret.`;
      return { status: 401, message, hasOtherSecret: true, challenge: challenges.create() };
    }
    if (!isProof(proof, proofOf(secret, ['dial'], headers)) || !challenges.take(headers[CHALLENGE])) {
      return {
        status: 401,
        message: `The other node has another peer secret than ${self.id}. Set the same on both.`,
        hasOtherSecret: true,
      };
    }
  } else if (headers[NODE] === undefined) {
    return {
      status: 401,
      message: `${self.id} has no peer secret, but the other node has one. Set the same on both.`,
      hasOtherSecret: true,
    };
  }
  const peer = readIdentity(headers, self);
  if ('status' in peer) return peer;
  const target = headers[TARGET];
  if (target !== self.id) {
    return { status: 421, message: `This is ${self.id}, but ${peer.id} dialled ${String(target)}. Check its address.` };
  }
  const text = headers[ADDRESSES];
  if (text === undefined) return peer;
  const addresses: readonly unknown[] = typeof text === 'string' ? text.split(',') : [];
  if (areNodeAddresses(addresses)) return { ...peer, addresses };
  return { status: 400, message: `${peer.id} must send 1 to ${MAX_ADDRESSES} addresses of the form host:port.` };
}

/** Checks the response of a node that `self` has dialled with `request`. */
export function checkAcceptor(
  headers: IncomingHttpHeaders,
  self: PeerIdentity,
  secret: string | undefined,
  request: Headers,
): PeerIdentity | Rejection {
  if (headers[PROTOCOL] !== String(PEER_PROTOCOL)) return wrongVersion(self, headers);
  if (secret !== undefined) {
    const expected = proofOf(secret, ['accept', request[CHALLENGE], request[NONCE]], headers);
    if (!isProof(headers[PROOF], expected)) {
      return {
        status: 401,
        message: `The other node does not know the peer secret of ${self.id}. Set the same on both.`,
        hasOtherSecret: true,
      };
    }
  }
  return readIdentity(headers, self);
}

function wrongVersion(self: PeerIdentity, { [PROTOCOL]: version }: IncomingHttpHeaders): Rejection {
  const other = /^\d{1,6}$/.test(String(version)) ? `uses version ${String(version)}` : 'does not';
  const message = `${self.id} uses version ${PEER_PROTOCOL} of the peer protocol, and the other node ${other}. Update all nodes to the same version of Whitewater.`;
  return { status: 426, message };
}

function readIdentity(headers: IncomingHttpHeaders, self: PeerIdentity): PeerIdentity | Rejection {
  const id = headers[NODE];
  const incarnation = Number(headers[INCARNATION]);
  const lastWrite = Number(headers[LAST_WRITE]);
  const members = splitList(headers[MEMBERS]);
  const [disk, clusterId] = [headers[DISK], headers[CLUSTER_ID]].map((value) => value?.toString());
  const writeGaps = splitList(headers[WRITE_GAPS]).map(parseWriteGap);
  const areNumbers = [incarnation, lastWrite, ...writeGaps.flat()].every(
    (value) => Number.isSafeInteger(value) && value >= -1,
  );
  if (!isNodeName(id) || !areNumbers || !members.every(isNodeName) || disk === '' || clusterId === '') {
    return { status: 400, message: 'The other node does not say correctly who it is.' };
  }
  if (headers[CLUSTER] !== encodeURIComponent(self.cluster)) {
    const message = `${self.id} belongs to cluster ${JSON.stringify(self.cluster)}, and ${id} does not.`;
    return { status: OTHER_CLUSTER, message };
  }
  if (id === self.id) return { status: 409, message: `Two nodes have the name ${id}.` };
  const peer = { cluster: self.cluster, clusterId, id, disk, lastWrite, writeGaps, members, incarnation };
  return checkCluster(self, peer) ?? peer;
}

function splitList(header: IncomingHttpHeaders[string]): readonly string[] {
  return typeof header === 'string' ? header.split(',').filter((item) => item !== '') : [];
}

function parseWriteGap(text: string): WriteGap {
  const [before, after] = text.split(':');
  return [Number(before), Number(after)];
}

/** Two clusters may have the same name. Their nodes exchange no messages. */
function checkCluster(self: PeerIdentity, peer: PeerIdentity): Rejection | undefined {
  const name = JSON.stringify(self.cluster);
  if (self.clusterId !== undefined && peer.clusterId !== undefined) {
    if (self.clusterId === peer.clusterId) return undefined;
    const [own, other] = [self.clusterId, peer.clusterId].map((id) => id.slice(0, 8));
    const message = `${self.id} and ${peer.id} belong to different clusters that are both called ${name} (${own} and ${other}). To move a node to the other cluster, start it with an empty data folder and --join. Then run whitewater member add, or member replace if it is a member there.`;
    return { status: OTHER_CLUSTER, message };
  }
  // Before a cluster is created, its members have to agree on who they are.
  const [one, other] = [self.members, peer.members].map((members) => members.toSorted());
  const isCreating = self.clusterId === undefined && peer.clusterId === undefined;
  if (!isCreating || one?.length === 0 || other?.length === 0 || String(one) === String(other)) return undefined;
  const message = `${self.id} would create cluster ${name} with ${listed(self.members)}, but ${peer.id} with ${listed(peer.members)}. Use the same members on both.`;
  return { status: 409, message };
}

/** Reading a certificate takes longer than a request. */
const verifiedSockets = new WeakSet<Duplex>();

/** Returns true if the other end has presented a certificate, and the cluster's CA has signed it. `authorized` alone does not prove both. */
export function hasVerifiedCertificate(socket: Duplex): boolean {
  if (!(socket instanceof TLSSocket && socket.authorized) || socket.destroyed) return false;
  if (verifiedSockets.has(socket)) return true;
  const certificate = socket.getPeerCertificate();
  // A resumed session keeps the result of its first handshake, also after the certificate has expired.
  if ('raw' in certificate && Date.parse(certificate.valid_to) >= Date.now()) verifiedSockets.add(socket);
  return verifiedSockets.has(socket);
}
