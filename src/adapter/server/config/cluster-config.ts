import type { NodeId } from '../../../core/raft/types.ts';
import type { RunConfig } from '../../../core/run/run.ts';
import * as v from 'valibot';
import { configFields, wholeWithin } from '../../../core/run/run-schema.ts';
import { countOf } from '../../../core/base/text.ts';
import {
  DEFAULT_BODY_BYTES,
  DEFAULT_CONNECTIONS,
  DEFAULT_REQUEST_MS,
  DEFAULT_WAITING_REQUESTS,
  MAX_ADDRESSES,
  MAX_TEXT_LENGTH,
  MIN_TOKEN_LENGTH,
} from './limits.ts';
import { formatHostPort, type HostPorts, parseHostPort } from './addresses.ts';
import { mustHave } from '../../../core/base/must-have.ts';

/** The file that `init` writes and `serve` reads, unless `--config` names another. */
export const DEFAULT_CONFIG = 'cluster.yml';

const NODE_NAME = /^n[1-9]\d{0,5}$/;

export function isNodeName(value: unknown): value is NodeId {
  return typeof value === 'string' && NODE_NAME.test(value);
}

interface NodeAddresses {
  /** Where other nodes and clients connect. More than one if the node is in several networks. */
  readonly addresses: HostPorts;
  readonly listenAddresses: HostPorts;
}

/** Paths of PEM files. `{id}` in a path stands for the node's id. */
export interface TlsFiles {
  readonly cert: string;
  readonly key: string;
  /** The CA that signs the certificates of nodes, and of clients without a token. */
  readonly ca: string;
}

/** The certificate and the key of a certificate authority, as PEM. */
export interface Authority {
  readonly cert: string;
  /** Only a node that issues its certificate needs it. */
  readonly key?: string;
}

export interface ServerLimits {
  /** The largest request body. */
  readonly bodyBytes: number;
  /** Open connections of clients. */
  readonly connections: number;
  /** Time in which a client must send a request, milliseconds. */
  readonly requestMs: number;
  /** Requests that wait for the cluster. */
  readonly waiting: number;
}

/** The content of cluster.yml with all defaults. It is the same for every node. */
export interface ClusterConfig {
  /** Nodes refuse connections from clusters with another name. */
  readonly cluster: string;
  readonly nodes: ReadonlyMap<NodeId, NodeAddresses>;
  /** The voters of a new cluster. Other nodes wait until a member adds them. */
  readonly members: readonly NodeId[];
  /** An absolute path. Each node has a folder in it. */
  readonly dataFolder: string;
  /** If `data` starts with `~`: the path in which that is the name of a folder. See `chooseDataFolder`. */
  readonly literalDataFolder?: string | undefined;
  /** The variable that the file names as `token: ${NAME}`. */
  readonly tokenVariable?: string | undefined;
  /** Warnings about values that the author may have meant differently. */
  readonly warnings?: readonly string[];
  /** The secret of clients. */
  readonly token: string | undefined;
  /** The secret of the nodes. Undefined: nodes with `tls` use their certificates, others a secret in the data folder. */
  readonly peerSecret: string | undefined;
  readonly tls: TlsFiles | undefined;
  /** In place of `tls`: each node issues its certificate from it. */
  readonly authority?: Authority | undefined;
  /** Origins of other websites that may send requests. `*` stands for all. */
  readonly origins: readonly string[];
  readonly limits: ServerLimits;
  /** Allows clients to cut and slow links, and `run` to slow links and disks, for tests. */
  readonly faults: boolean;
  readonly run: RunConfig;
}

export const defaultLimits: ServerLimits = {
  bodyBytes: DEFAULT_BODY_BYTES,
  connections: DEFAULT_CONNECTIONS,
  requestMs: DEFAULT_REQUEST_MS,
  waiting: DEFAULT_WAITING_REQUESTS,
};

// Messages are predicates: an error consists of the field, the message and the invalid value.
const object = 'must be an object';

const notAnAddress = 'must be an address such as 127.0.0.1:4101';
const address = v.pipe(
  v.string(notAnAddress),
  v.rawTransform(({ dataset, addIssue, NEVER }) => {
    const place = parseHostPort(dataset.value);
    if (place !== undefined) return place;
    addIssue({ message: notAnAddress });
    return NEVER;
  }),
);
const oneAddress = v.pipe(
  address,
  v.transform((place): HostPorts => [place]),
);
const addressList = v.pipe(
  v.array(v.unknown()),
  v.minLength(1, mustHave('at least one address')),
  v.maxLength(MAX_ADDRESSES, mustHave(`at most ${MAX_ADDRESSES} addresses`)),
  v.tupleWithRest([address], address),
  v.checkItems(
    (place, at, places) => places.findIndex((other) => formatHostPort(other) === formatHostPort(place)) === at,
    mustHave('each address once'),
  ),
);
/** A `host:port`, or a list of 1 to {@link MAX_ADDRESSES} different ones. */
export const addressesSchema: v.GenericSchema<unknown, HostPorts> = v.lazy((input) =>
  Array.isArray(input) ? addressList : oneAddress,
);

const notTooLong = v.maxLength<string, number, ReturnType<typeof mustHave>>(
  MAX_TEXT_LENGTH,
  mustHave(`at most ${countOf(MAX_TEXT_LENGTH)} characters`),
);
const text = v.pipe(v.string('must be a string'), v.minLength(1, 'must not be empty'), notTooLong);
const pem = v.string('must be a string');
const token = v.pipe(
  v.string('must be a string'),
  v.minLength(MIN_TOKEN_LENGTH, mustHave(`at least ${MIN_TOKEN_LENGTH} characters`)),
  notTooLong,
  v.regex(/^[\x21-\x7e]+$/, mustHave('printable ASCII characters only, and no space')),
);
/** A node id: `n` and a number. */
export const nodeIdSchema = v.pipe(
  v.string('must be a string'),
  v.regex(/^n[1-9]\d{0,5}$/, 'must be a node such as n1'),
);

/** `{ address, listen }`, or the address alone. */
const nodeAddresses = v.pipe(
  v.unknown(),
  v.transform((node) => (typeof node === 'string' || Array.isArray(node) ? { address: node } : node)),
  v.strictObject({ address: addressesSchema, listen: v.exactOptional(addressesSchema) }, object),
  v.transform(({ address: addresses, listen = addresses }) => ({ addresses, listenAddresses: listen })),
);

const raftFields = {
  electionTimeoutMs: v.exactOptional(configFields.electionTimeoutMs),
  heartbeatMs: v.exactOptional(configFields.heartbeatMs),
  preVote: configFields.preVote,
  checkQuorum: configFields.checkQuorum,
  leaderStickiness: configFields.leaderStickiness,
  pipelining: configFields.pipelining,
  eagerCommit: configFields.eagerCommit,
  probeSilent: configFields.probeSilent,
  maxEntriesPerAppend: v.exactOptional(configFields.maxEntriesPerAppend),
  maxBytesPerAppend: configFields.maxBytesPerAppend,
  maxInflightMessages: configFields.maxInflightMessages,
  maxInflightBytes: configFields.maxInflightBytes,
  maxUncommittedEntries: v.exactOptional(configFields.maxUncommittedEntries),
  maxUncommittedBytes: configFields.maxUncommittedBytes,
  quotaBytes: configFields.quotaBytes,
  snapshot: v.exactOptional(v.partial(configFields.snapshot.wrapped)),
  reads: configFields.reads,
  leases: configFields.leases,
  client: v.exactOptional(v.partial(v.omit(configFields.client, ['paced']))),
  network: v.exactOptional(configFields.network),
  disk: v.exactOptional(configFields.disk),
};

/** The fields that cluster.yml shares with the config of a run. */
export const raftFieldNames: ReadonlySet<string> = new Set(Object.keys(raftFields));

const limits = v.strictObject(
  {
    bodyBytes: v.exactOptional(wholeWithin(1_024, 2 ** 30)),
    connections: v.exactOptional(wholeWithin(1, 100_000)),
    requestMs: v.exactOptional(wholeWithin(100, 600_000)),
    waiting: v.exactOptional(wholeWithin(1, 1_000_000)),
  },
  object,
);

/** The content of cluster.yml, without defaults. */
export const clusterSchema = v.strictObject(
  {
    cluster: v.exactOptional(text),
    nodes: v.pipe(
      v.record(nodeIdSchema, nodeAddresses, object),
      v.check((nodes) => Object.keys(nodes).length > 0, mustHave('at least one node')),
    ),
    members: v.exactOptional(
      v.pipe(v.array(nodeIdSchema, 'must be a list'), v.nonEmpty(mustHave('at least one node'))),
    ),
    data: v.exactOptional(text),
    token: v.exactOptional(token),
    peerSecret: v.exactOptional(token),
    tls: v.exactOptional(v.strictObject({ cert: text, key: text, ca: text }, object)),
    authority: v.exactOptional(v.strictObject({ cert: pem, key: v.exactOptional(pem) }, object)),
    origins: v.exactOptional(v.array(text, 'must be a list')),
    limits: v.exactOptional(limits),
    faults: v.exactOptional(v.boolean('must be true or false')),
    ...raftFields,
  },
  object,
);

export type ClusterFile = v.InferOutput<typeof clusterSchema>;
