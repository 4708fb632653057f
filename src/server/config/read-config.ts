import { open } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import * as v from 'valibot';
import { type Document, isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from 'yaml';
import type { NodeId } from '../../raft/types.ts';
import { configSchema, faultOf } from '../../timeline/run/run-schema.ts';
import { impossibleTiming } from '../../timeline/analysis/diagnosis.ts';
import {
  type ClusterConfig,
  type ClusterFile,
  clusterSchema,
  defaultLimits,
  didYouMean,
  fieldsAt,
  raftFieldNames,
} from './cluster-config.ts';
import { byteCount, listed } from '../../base/text.ts';
import { describeReadError } from '../system/system-errors.ts';
import { MAX_ALIASES, MAX_APPEND_ENTRIES_BYTES, MAX_CONFIG_BYTES } from './limits.ts';
import { defaultRun } from '../../host/real-node-config.ts';
import { formatHostPort, isLoopback } from './addresses.ts';

/** `error` is a message with the position in the file. */
export type ReadConfig = { readonly config: ClusterConfig } | { readonly error: string };

export type Environment = Readonly<Record<string, string | undefined>>;

/** Reads cluster.yml. Environment variables override its fields. */
export async function readConfigFile(path: string, environment: Environment): Promise<ReadConfig> {
  let text: string;
  try {
    const file = await open(path);
    try {
      const { size } = await file.stat();
      if (size > MAX_CONFIG_BYTES) return { error: `${path} is larger than ${byteCount(MAX_CONFIG_BYTES)}.` };
      text = await file.readFile('utf8');
    } finally {
      await file.close();
    }
  } catch (error) {
    return { error: describeReadError(path, error) };
  }
  return parseConfig(text, path, environment);
}

/** Parses the text of cluster.yml. `path` is used in messages, and as the base of relative paths. */
export function parseConfig(text: string, path: string, environment: Environment): ReadConfig {
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false });
  const positionAt = (offset: number): string => {
    const { line, col } = lines.linePos(offset);
    return `${path}:${line}:${col}: `;
  };
  const [problem] = [...document.errors, ...document.warnings];
  if (problem !== undefined) return { error: `${positionAt(problem.pos[0])}invalid YAML: ${problem.message}.` };
  let value: unknown;
  try {
    value = document.toJS({ maxAliasCount: MAX_ALIASES });
  } catch (error) {
    if (error instanceof ReferenceError) return { error: `${path}: too many YAML aliases.` };
    throw error;
  }
  const describePosition: DescribePosition = (keys, isKey) => positionAt(offsetAt(document, keys, isKey));
  return buildConfig(value ?? {}, dirname(resolve(path)), environment, describePosition);
}

/** The start of a message about the value at `keys`, or with `isKey` about the last key itself. */
type DescribePosition = (keys: readonly unknown[], isKey: boolean) => string;

/** Validates the fields of cluster.yml and adds the defaults. `folder` is the base of relative paths. */
export function buildConfig(
  value: unknown,
  folder: string,
  environment: Environment,
  describePosition: DescribePosition,
): ReadConfig {
  const start = describePosition([], false);
  if (Array.isArray(value)) return { error: `${start}The configuration must be an object, but is a list.` };
  const parsed = v.safeParse(clusterSchema, value);
  if (!parsed.success) {
    // A misspelt field often explains why another one is missing, so it is reported first.
    const unknown = parsed.issues.find(({ expected }) => expected === 'never');
    const issue = unknown ?? parsed.issues[0];
    const keys = (issue.path ?? []).map(({ key }) => key);
    const hint = unknown ? didYouMean(String(keys.at(-1)), fieldsAt(clusterSchema, keys.slice(0, -1))) : '';
    const position = describePosition(keys, unknown !== undefined);
    return { error: `${position}${faultOf([issue], 'The configuration')}${hint}` };
  }
  const overridden = applyEnvironment(parsed.output, environment);
  if ('error' in overridden) return overridden;
  const config = addDefaults(overridden.file, folder);
  const { run, members, nodes } = config;
  const validated = v.safeParse(configSchema, run, { abortEarly: true });
  if (!validated.success) return { error: `${start}${faultOf(validated.issues, 'The configuration')}` };
  const impossible = impossibleTiming(run);
  if (impossible !== undefined) {
    const field = overridden.file.heartbeatMs === undefined ? 'electionTimeoutMs' : 'heartbeatMs';
    return { error: `${describePosition([field], false)}${impossible}` };
  }
  if ((run.maxBytesPerAppend ?? 0) > MAX_APPEND_ENTRIES_BYTES) {
    const position = describePosition(['maxBytesPerAppend'], false);
    return {
      error: `${position}maxBytesPerAppend must be at most ${MAX_APPEND_ENTRIES_BYTES}, so that an append fits into a frame.`,
    };
  }
  const slowed = (['network', 'disk'] as const).find((field) => overridden.file[field] !== undefined);
  if (slowed !== undefined && !config.faults) {
    return { error: `${describePosition([slowed], true)}${slowed} slows the nodes down, so it needs faults: true.` };
  }
  const unknownMember = members.findIndex((id) => !nodes.has(id));
  if (unknownMember >= 0) {
    const position = describePosition(['members', unknownMember], false);
    return { error: `${position}members names ${members[unknownMember]}, which is not among the nodes.` };
  }
  const repeatedMember = members.findIndex((id, at) => members.indexOf(id) < at);
  if (repeatedMember >= 0) {
    const position = describePosition(['members', repeatedMember], false);
    return { error: `${position}members names ${members[repeatedMember]} twice.` };
  }
  if (config.peerSecret !== undefined && config.peerSecret === config.token) {
    const position = describePosition(['peerSecret'], false);
    return { error: `${position}peerSecret must differ from token, because clients know the token.` };
  }
  const duplicate = findDuplicateAddress(config);
  if (duplicate === undefined) return { config };
  return { error: `${describePosition(duplicate.keys, false)}${duplicate.message}` };
}

function addDefaults(file: ClusterFile, folder: string): ClusterConfig {
  const nodes = new Map(Object.entries(file.nodes));
  const raftFields = Object.fromEntries(Object.entries(file).filter(([name]) => raftFieldNames.has(name)));
  const { tls } = file;
  return {
    cluster: file.cluster ?? 'whitewater',
    nodes,
    members: file.members ?? [...nodes.keys()],
    dataFolder: resolve(folder, file.data ?? 'whitewater-data'),
    token: file.token,
    peerSecret: file.peerSecret,
    tls: tls && { cert: resolve(folder, tls.cert), key: resolve(folder, tls.key), ca: resolve(folder, tls.ca) },
    origins: file.origins ?? [],
    limits: { ...defaultLimits, ...file.limits },
    faults: file.faults ?? false,
    run: {
      ...defaultRun,
      ...raftFields,
      snapshot: { ...defaultRun.snapshot, ...withoutUndefined(file.snapshot ?? {}) },
      client: { ...defaultRun.client, ...withoutUndefined(file.client ?? {}) },
      nodes: nodes.size,
    },
  };
}

function findDuplicateAddress({
  nodes,
}: ClusterConfig): { readonly message: string; readonly keys: readonly unknown[] } | undefined {
  const owners = new Map<string, NodeId>();
  for (const [id, { addresses }] of nodes) {
    for (const [at, address] of addresses.entries()) {
      const text = formatHostPort(address);
      const owner = owners.get(text);
      if (owner !== undefined) {
        return { message: `${owner} and ${id} have the same address ${text}.`, keys: ['nodes', id, 'address', at] };
      }
      owners.set(text, id);
    }
  }
  return undefined;
}

/**
 * The offset of the value at a path, or with `isKey` of the last key. Returns the closest parent if the document has no such
 * value. Ignores keys that a short form implies, such as `address` if a node is only an address.
 */
function offsetAt(document: Document.Parsed, path: readonly unknown[], isKey: boolean): number {
  let node: unknown = document.contents;
  let offset = offsetOf(node) ?? 0;
  for (const [depth, key] of path.entries()) {
    if (isMap(node)) {
      const pair = node.items.find((item) => isScalar(item.key) && String(item.key.value) === String(key));
      if (pair === undefined) break;
      const isLast = depth === path.length - 1;
      offset = offsetOf(isLast && isKey ? pair.key : (pair.value ?? pair.key)) ?? offset;
      node = pair.value;
    } else if (isSeq(node) && typeof key === 'number') {
      node = node.items[key];
      offset = offsetOf(node) ?? offset;
    }
  }
  return offset;
}

function offsetOf(node: unknown): number | undefined {
  return isNode(node) ? node.range?.[0] : undefined;
}

/** The environment variables of a node. They override cluster.yml. */
export const environmentVariables = {
  WHITEWATER_CLUSTER: 'name of the cluster',
  WHITEWATER_DATA: 'data folder',
  WHITEWATER_TOKEN: 'token of the cluster',
  WHITEWATER_PEER_SECRET: 'secret by which the nodes recognise each other',
  WHITEWATER_TLS_CERT: 'certificate (PEM file)',
  WHITEWATER_TLS_KEY: 'private key (PEM file)',
  WHITEWATER_TLS_CA: 'CA certificate (PEM file)',
  WHITEWATER_ORIGINS: 'origins of other websites that may send requests, separated by commas',
  WHITEWATER_NODES_IN_CONTAINER: 'number of nodes that share the memory limit of the container (default: 1)',
  WHITEWATER_LOG_LEVEL: 'log level on standard error: error, warn, info (default), debug or silent',
} as const;

const overridesSchema = v.pick(clusterSchema, ['cluster', 'data', 'token', 'peerSecret', 'tls', 'origins']);

/** The variables of other commands, and those that Kubernetes sets for a service whose name starts with whitewater. */
const OTHER_VARIABLES = /^WHITEWATER_(?:URL$|ETCD_PASSWORD$|(?:\w+_)?(?:SERVICE_HOST|SERVICE_PORT|PORT)(?:_|$))/;

/** Rejects unknown variables that start with WHITEWATER_, as cluster.yml rejects unknown fields. */
function applyEnvironment(
  file: ClusterFile,
  environment: Environment,
): { readonly file: ClusterFile } | { readonly error: string } {
  const names = Object.keys(environmentVariables);
  const unknown = Object.keys(environment).find(
    (name) => name.startsWith('WHITEWATER_') && !names.includes(name) && !OTHER_VARIABLES.test(name),
  );
  if (unknown !== undefined) {
    return { error: `Unknown environment variable ${unknown}.${didYouMean(unknown, names)}` };
  }
  const read = (name: keyof typeof environmentVariables): string | undefined =>
    environment[name] === '' ? undefined : environment[name];
  const tls = withoutUndefined({
    cert: read('WHITEWATER_TLS_CERT'),
    key: read('WHITEWATER_TLS_KEY'),
    ca: read('WHITEWATER_TLS_CA'),
  });
  const overrides = withoutUndefined({
    cluster: read('WHITEWATER_CLUSTER'),
    data: read('WHITEWATER_DATA'),
    token: read('WHITEWATER_TOKEN'),
    peerSecret: read('WHITEWATER_PEER_SECRET'),
    tls: Object.keys(tls).length > 0 ? { ...file.tls, ...tls } : undefined,
    origins: read('WHITEWATER_ORIGINS')?.split(','),
  });
  const parsed = v.safeParse(overridesSchema, overrides, { abortEarly: true });
  if (!parsed.success) return { error: `Invalid environment variable: ${faultOf(parsed.issues, 'it')}` };
  return { file: { ...file, ...parsed.output } };
}

function withoutUndefined(values: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));
}

/** Returns an error message if other machines could reach the node without credentials, as a client or as a node. */
export function checkExposure({ nodes, token, peerSecret, tls }: ClusterConfig, id: NodeId): string | undefined {
  const exposed = nodes.get(id)?.listenAddresses.find(({ host }) => !isLoopback(host));
  if (exposed === undefined || tls !== undefined) return undefined;
  const missing = [
    ...(token === undefined ? ['token (or WHITEWATER_TOKEN) for clients'] : []),
    ...(peerSecret === undefined ? ['peerSecret (or WHITEWATER_PEER_SECRET) for the other nodes'] : []),
  ];
  if (missing.length === 0) return undefined;
  return `${id} would listen at ${formatHostPort(exposed)}, where other machines can reach it. Set ${listed(missing)}, or tls, in the configuration.`;
}
