import * as v from 'valibot';
import { sabotageNames } from '../raft/rules.ts';
import { type Operation, READ_MODES } from '../kv/command.ts';
import type { MembershipChange } from '../raft/membership-change.ts';
import { regionName, regionsSchema } from '../regions/regions-schema.ts';
import type { Action } from './action.ts';
import { MAX_LOAD_CLIENTS, MAX_LOAD_INTERVAL_MS, MAX_PENDING_LOAD } from './load.ts';
import { MAX_DRIFT_PPM, MAX_JUMP_MS, nodeIds, STOPPED_PPM } from './world.ts';
import { MAX_ACTIONS, MAX_SEED, type RunConfig } from './run.ts';
import { countOf, cutAfter } from '../base/text.ts';
import { describeRequirement } from './schema-requirement.ts';
import { mustHave, type ValuelessIssue } from '../base/must-have.ts';

export const MAX_NODES = 64;
/** The most clients that a run may have; they are named c1, c2, ... */
export const MAX_CLIENTS = 64;
/** The highest mean latency of a link or a disk, virtual milliseconds. */
export const MAX_DELAY_MS = 60_000;
/** The longest timeout, deadline or heartbeat, virtual milliseconds. */
export const MAX_TIMEOUT_MS = 600_000;
/** The highest limit for entries in one append, for uncommitted entries, and for appends in flight. */
export const MAX_ENTRIES_LIMIT = 100_000;
/** The highest value of a limit in bytes. */
export const MAX_BYTES_LIMIT = 2 ** 30;
/** The most bytes of a snapshot that one message may carry. */
export const MAX_CHUNK_BYTES = 1_048_576;
/** The most acknowledged writes of a disk that are not durable. */
export const MAX_UNSYNCED = 1_000;
/** The last save of a step that a crash can choose by its number. */
export const MAX_FAILING_SAVE = 100;
/** The longest name of a request, and the longest reason of a crash, in UTF-16 code units. */
export const MAX_REQUEST_ID_LENGTH = 100;
export const MAX_REASON_LENGTH = 2_000;

// Messages are predicates: an error consists of the field, the message and the invalid value.

const text = v.string('must be a string');
export const nodeName: v.GenericSchema<string> = v.pipe(text, v.regex(/^n[1-9]\d{0,5}$/, 'must be a node such as n1'));
const node = nodeName;
const client = v.pipe(
  text,
  v.check(
    (name) => /^c[1-9]\d?$/.test(name) && Number(name.slice(1)) <= MAX_CLIENTS,
    `must be a client from c1 to c${MAX_CLIENTS}`,
  ),
);
const actor = v.pipe(text, v.regex(/^[nc][1-9]\d{0,5}$/, 'must be a node or a client'));
const shortText = (limit: number) =>
  v.pipe(
    text,
    v.minLength(1, 'must not be empty'),
    v.maxLength(limit, mustHave(`at most ${countOf(limit)} characters`)),
  );

function numberWithin(least: number, most: number): v.GenericSchema<unknown, number> {
  const message = `must be a number from ${countOf(least)} to ${countOf(most)}`;
  return v.pipe(v.number(message), v.minValue(least, message), v.maxValue(most, message));
}

export function wholeWithin(least: number, most: number): v.GenericSchema<unknown, number> {
  const message = `must be a whole number from ${countOf(least)} to ${countOf(most)}`;
  return v.pipe(v.number(message), v.integer(message), v.minValue(least, message), v.maxValue(most, message));
}

export const seed: v.GenericSchema<unknown, number> = wholeWithin(0, MAX_SEED);

/** Virtual microseconds. */
export const moment: v.GenericSchema<unknown, number> = wholeWithin(0, Number.MAX_SAFE_INTEGER);

const object = 'must be an object';
const list = 'must be a list';

/** An object with this type and no fields but these. */
function strictOf<Type extends string, Fields extends v.ObjectEntries>(
  type: Type,
  fields: Fields,
): v.StrictObjectSchema<{ readonly type: v.LiteralSchema<Type, undefined> } & Fields, string> {
  return v.strictObject({ type: v.literal(type), ...fields }, object);
}

/** A field that may be undefined, which JSON leaves out. */
export function maybe<Output>(schema: v.GenericSchema<unknown, Output>): v.GenericSchema<unknown, Output | undefined> {
  return v.optional(schema, () => undefined);
}

// A spread may exceed its mean: what would be drawn below the floor is raised to it.
const delay = v.strictObject(
  { meanMs: numberWithin(0, MAX_DELAY_MS), spreadMs: numberWithin(0, MAX_DELAY_MS) },
  object,
);
const probability = numberWithin(0, 1);
const lateness = v.exactOptional(v.strictObject({ chance: probability, delay }, object));
const quality = { latency: delay, loss: probability, duplication: probability, reordering: lateness, replay: lateness };
const someQuality = v.strictObject(
  {
    latency: v.exactOptional(delay),
    loss: v.exactOptional(probability),
    duplication: v.exactOptional(probability),
    reordering: lateness,
    replay: lateness,
  },
  object,
);

const yesOrNo = v.boolean('must be true or false');
const timeout = numberWithin(1, MAX_TIMEOUT_MS);

const readMode = v.picklist(READ_MODES, 'must be log, read-index, lease, follower or stale');

const sabotage = v.picklist(sabotageNames, `must be one of the sabotages ${sabotageNames.join(', ')}`);

const electionTimeoutMs = v.pipe(
  v.strictObject({ min: timeout, max: timeout }, object),
  v.check(({ min, max }) => min <= max, mustHave('a min of at most its max')),
);

/** The fields of a configuration, each with its own schema. */
export const configFields = {
  nodes: wholeWithin(1, MAX_NODES),
  electionTimeoutMs,
  heartbeatMs: timeout,
  network: v.strictObject(quality, object),
  regions: v.exactOptional(regionsSchema),
  orderedLinks: v.exactOptional(yesOrNo),
  disk: delay,
  maxEntriesPerAppend: wholeWithin(1, MAX_ENTRIES_LIMIT),
  maxUncommittedEntries: wholeWithin(1, MAX_ENTRIES_LIMIT),
  manualElections: v.exactOptional(yesOrNo),
  noOp: v.exactOptional(yesOrNo),
  preVote: v.exactOptional(yesOrNo),
  checkQuorum: v.exactOptional(yesOrNo),
  leaderStickiness: v.exactOptional(yesOrNo),
  plainReplication: v.exactOptional(yesOrNo),
  pipelining: v.exactOptional(yesOrNo),
  maxInflightMessages: v.exactOptional(wholeWithin(1, MAX_ENTRIES_LIMIT)),
  maxInflightBytes: v.exactOptional(wholeWithin(1, MAX_BYTES_LIMIT)),
  maxBytesPerAppend: v.exactOptional(wholeWithin(1, MAX_BYTES_LIMIT)),
  maxUncommittedBytes: v.exactOptional(wholeWithin(1, MAX_BYTES_LIMIT)),
  quotaBytes: v.exactOptional(wholeWithin(1, Number.MAX_SAFE_INTEGER)),
  probeSilent: v.exactOptional(yesOrNo),
  eagerCommit: v.exactOptional(yesOrNo),
  commitDelayMs: v.exactOptional(numberWithin(0, MAX_DELAY_MS)),
  adaptiveWindows: v.exactOptional(yesOrNo),
  catchUpRounds: v.exactOptional(yesOrNo),
  transfersWhenRemoved: v.exactOptional(yesOrNo),
  dropsLateTimeoutNow: v.exactOptional(yesOrNo),
  batchesInputs: v.exactOptional(yesOrNo),
  maxAppliedPerStep: v.exactOptional(wholeWithin(1, MAX_ENTRIES_LIMIT)),
  maxPendingAppends: v.exactOptional(wholeWithin(1, MAX_ENTRIES_LIMIT)),
  defersLongReads: v.exactOptional(yesOrNo),
  writesTime: v.exactOptional(yesOrNo),
  stagedSnapshots: v.exactOptional(yesOrNo),
  snapshotBackpressure: v.exactOptional(yesOrNo),
  unlimitedSnapshots: v.exactOptional(yesOrNo),
  forwarding: v.exactOptional(yesOrNo),
  snapshot: v.exactOptional(
    v.strictObject(
      {
        everyEntries: v.exactOptional(wholeWithin(1, MAX_ENTRIES_LIMIT)),
        everyBytes: v.exactOptional(wholeWithin(1, MAX_BYTES_LIMIT)),
        minShare: v.exactOptional(numberWithin(0, 10)),
        keepEntries: wholeWithin(0, MAX_ENTRIES_LIMIT),
        keepBytes: v.exactOptional(wholeWithin(0, MAX_BYTES_LIMIT)),
        chunkBytes: v.exactOptional(wholeWithin(1, MAX_CHUNK_BYTES)),
      },
      object,
    ),
  ),
  reads: v.exactOptional(readMode),
  leases: v.exactOptional(v.strictObject({ durationMs: timeout, driftPpm: wholeWithin(0, MAX_DRIFT_PPM) }, object)),
  sessions: v.exactOptional(v.strictObject({ expiryMs: timeout }, object)),
  sabotages: v.exactOptional(
    v.pipe(
      v.array(sabotage, list),
      v.check((names) => new Set(names).size === names.length, mustHave('each sabotage once')),
    ),
  ),
  client: v.strictObject(
    { attemptTimeoutMs: timeout, deadlineMs: timeout, retryDelayMs: timeout, paced: v.exactOptional(yesOrNo) },
    object,
  ),
};

const configWith = (leastNodes: number): v.GenericSchema<unknown, RunConfig> =>
  v.pipe(
    v.strictObject({ ...configFields, nodes: wholeWithin(leastNodes, MAX_NODES) }, object),
    v.check(
      ({ leases, heartbeatMs }) => leases === undefined || leases.durationMs > heartbeatMs,
      mustHave('leases.durationMs above heartbeatMs, or no leader could renew its lease'),
    ),
    v.check(
      ({ nodes, regions }) =>
        regions === undefined ||
        (Object.keys(regions.nodes).length === nodes && nodeIds(nodes).every((id) => id in regions.nodes)),
      (issue) =>
        mustHave(
          `one region for each of its ${issue.input.nodes} nodes, but regions.nodes names ${Object.keys(issue.input.regions?.nodes ?? {}).join(', ') || 'none'}`,
        )(issue),
    ),
  );

export const configSchema = configWith(1);
/** A timeline starts with the nodes from n1 on, so that of a real cluster without n1 starts with none. */
export const timelineConfigSchema = configWith(0);

const links = v.array(v.strictObject({ from: node, to: node }, object), list);
const nodeOrClients = v.pipe(text, v.regex(/^(n[1-9]\d{0,5}|clients)$/, 'must be a node such as n1'));
const cutLinks = v.array(v.strictObject({ from: nodeOrClients, to: nodeOrClients }, object), list);
const region = v.exactOptional(regionName);
const nodes = v.array(node, list);
export const movedSchema: v.ExactOptionalSchema<
  v.GenericSchema<unknown, readonly string[]>,
  undefined
> = v.exactOptional(v.pipe(nodes, v.maxLength(MAX_NODES, mustHave(`at most ${MAX_NODES} nodes`))));
const target = { key: text, node: v.exactOptional(node) };
const writeTarget = { ...target, once: v.exactOptional(v.literal(true, 'must be true')) };

const notBefore = v.union(
  [v.literal('seen'), wholeWithin(0, Number.MAX_SAFE_INTEGER)],
  'must be "seen" or the index of an entry',
);

const changeOptions = {
  force: v.exactOptional(v.literal(true, 'must be true')),
  disks: v.exactOptional(v.record(node, text)),
  reachable: v.exactOptional(v.array(node, 'must be a list')),
};

export const membershipChangeSchema: v.GenericSchema<unknown, MembershipChange> = v.variant(
  'type',
  [
    v.strictObject(
      {
        type: v.picklist(['add-learner', 'add-voter', 'promote', 'demote', 'remove', 'replace']),
        node,
        ...changeOptions,
      },
      object,
    ),
    strictOf('set-voters', { voters: nodes, autoLeave: yesOrNo, ...changeOptions }),
    strictOf('leave-joint', changeOptions),
  ],
  'must be add-learner, add-voter, promote, demote, remove, replace, set-voters or leave-joint',
);

export const operationSchema: v.GenericSchema<unknown, Operation> = v.variant(
  'type',
  [
    strictOf('get', { ...target, mode: v.exactOptional(readMode), notBefore: v.exactOptional(notBefore) }),
    strictOf('set', { ...writeTarget, value: text }),
    strictOf('delete', writeTarget),
    strictOf('append', { ...writeTarget, value: text }),
    strictOf('compare-and-set', { ...writeTarget, expected: maybe(text), value: text }),
  ],
  'must be get, set, delete, append or compare-and-set',
);

const entryIndex = wholeWithin(1, Number.MAX_SAFE_INTEGER);

const damage = v.variant(
  'type',
  [
    strictOf('flip-byte', {
      record: v.picklist(['entry', 'state', 'snapshot', 'identity'], 'must be entry, state, snapshot or identity'),
      index: v.exactOptional(entryIndex),
    }),
    strictOf('lose-entries', { from: entryIndex, to: entryIndex }),
    strictOf('torn-write', {}),
  ],
  'must be flip-byte, lose-entries or torn-write',
);

const load = v.strictObject(
  {
    clients: wholeWithin(1, MAX_LOAD_CLIENTS),
    intervalMs: numberWithin(1, MAX_LOAD_INTERVAL_MS),
    readShare: probability,
    reads: v.exactOptional(readMode),
    maxPending: v.exactOptional(wholeWithin(1, MAX_PENDING_LOAD)),
  },
  object,
);

const messageChange = v.variant(
  'type',
  [
    strictOf('drop', {}),
    strictOf('hold', {}),
    strictOf('delay', { byMs: numberWithin(0.001, MAX_DELAY_MS) }),
    strictOf('duplicate', {
      byMs: numberWithin(0.001, MAX_DELAY_MS),
      copy: v.exactOptional(wholeWithin(2, MAX_ACTIONS)),
      requestId: v.exactOptional(shortText(MAX_REQUEST_ID_LENGTH)),
    }),
  ],
  'must be drop, hold, delay or duplicate',
);

/** A node can be in several groups, so only the number of groups is limited. */
const groups = v.pipe(v.array(nodes, list), v.maxLength(MAX_NODES, mustHave(`at most ${MAX_NODES} groups`)));

/**
 * Checks the fields and numbers of an action. `unknownNode` checks whether its nodes exist. JSON omits undefined fields, so
 * `links` and `nodes` can be absent, which means all.
 */
export const actionSchema: v.GenericSchema<unknown, Action> = v.variant(
  'type',
  [
    strictOf('kill', { node, reason: v.exactOptional(v.literal('removed', 'must be "removed"')) }),
    v.strictObject({ type: v.picklist(['revive', 'restart', 'pause', 'resume']), node }, object),
    v.strictObject({ type: v.picklist(['time-out-now', 'heartbeat', 'isolate', 'snapshot']), node }, object),
    strictOf('start-node', { node, cutFrom: v.exactOptional(nodes) }),
    v.strictObject({ type: v.picklist(['copy-disk', 'restore-copy', 'empty-disk']), node }, object),
    strictOf('transfer', { from: node, to: node }),
    strictOf('change-membership', { from: node, change: membershipChangeSchema }),
    strictOf('move', { actor: nodeOrClients, region: regionName }),
    strictOf('set-regions', { regions: maybe(regionsSchema) }),
    strictOf('cut', { links: cutLinks, region }),
    strictOf('heal', { links: maybe(cutLinks), region, moved: movedSchema }),
    strictOf('split', { groups, moved: movedSchema }),
    strictOf('set-links', { links: maybe(links), quality: someQuality }),
    strictOf('clog', { links, forMs: numberWithin(0, MAX_DELAY_MS) }),
    strictOf('flap', { links, downMs: numberWithin(0, MAX_DELAY_MS), upMs: numberWithin(1, MAX_DELAY_MS) }),
    strictOf('change-message', {
      messageId: shortText(MAX_REQUEST_ID_LENGTH),
      from: actor,
      to: actor,
      change: messageChange,
    }),
    strictOf('set-disk', {
      nodes: maybe(nodes),
      latency: v.exactOptional(delay),
      writes: v.exactOptional(v.picklist(['kept', 'fail-next', 'full'], 'must be kept, fail-next or full')),
      failingSave: v.exactOptional(wholeWithin(1, MAX_FAILING_SAVE)),
      unsynced: v.exactOptional(wholeWithin(0, MAX_UNSYNCED)),
    }),
    strictOf('damage-disk', { node, damage }),
    strictOf('swap-disks', { node, with: node }),
    strictOf('set-handling', { nodes: maybe(nodes), delay }),
    strictOf('set-timing', {
      nodes: maybe(nodes),
      electionTimeoutMs: v.exactOptional(electionTimeoutMs),
      heartbeatMs: v.exactOptional(timeout),
      leaseMs: v.exactOptional(timeout),
    }),
    strictOf('set-service', { node, holdAfter: v.exactOptional(wholeWithin(1, 1_000)) }),
    strictOf('set-elections', { isManual: yesOrNo }),
    strictOf('set-clock', { nodes: maybe(nodes), driftPpm: wholeWithin(STOPPED_PPM, MAX_DRIFT_PPM) }),
    strictOf('jump-clock', { nodes: maybe(nodes), byMs: numberWithin(0.001, MAX_JUMP_MS) }),
    strictOf('request', {
      client,
      requestId: shortText(MAX_REQUEST_ID_LENGTH),
      operation: operationSchema,
      to: v.exactOptional(node),
    }),
    strictOf('set-by-hand', {
      isOn: yesOrNo,
      dropped: v.exactOptional(v.array(shortText(MAX_REQUEST_ID_LENGTH), list)),
    }),
    strictOf('deliver', {
      messageId: shortText(MAX_REQUEST_ID_LENGTH),
      from: actor,
      to: actor,
      part: v.exactOptional(wholeWithin(0, MAX_ACTIONS)),
    }),
    strictOf('drop-waiting', {}),
    strictOf('resend', { client, requestId: shortText(MAX_REQUEST_ID_LENGTH), to: v.exactOptional(node) }),
    strictOf('wait', { forMs: numberWithin(0.001, MAX_DELAY_MS) }),
    strictOf('set-load', { load: v.exactOptional(load) }),
    strictOf('power-failure', { nodes, clients: yesOrNo, region }),
    strictOf('power-return', { nodes, region }),
    strictOf('crash', {
      node,
      reason: shortText(MAX_REASON_LENGTH),
      isUnreachable: v.exactOptional(v.literal(true, 'must be true')),
    }),
  ],
  'must be the name of an action, such as kill or split',
);

/** The most characters of the wrong value that a message repeats. */
const MAX_FOUND = 60;

/** Describes the first issue in one sentence: the field, what it must be, and what it is. */
export function describeSchemaError(
  issues: readonly [v.BaseIssue<unknown>, ...v.BaseIssue<unknown>[]],
  whole: string,
  nullName = 'null',
): string {
  const issue: v.BaseIssue<unknown> & ValuelessIssue = issues[0];
  const path = pathOf(issue) || whole;
  if (issue.expected === 'never') return `${path} is not a known field.`;
  if (issue.received === 'undefined') return `${path} is missing.`;
  if (issue.hidesValue === true) return `${path} ${issue.message}.`;
  return `${path} ${describeRequirement(issue)}, but is ${issue.input === null ? nullName : found(issue.input)}.`;
}

/** `actions[3].action.node`; empty for the value itself. */
function pathOf(issue: v.BaseIssue<unknown>): string {
  let path = '';
  for (const { key } of issue.path ?? []) {
    if (typeof key === 'number') path += `[${key}]`;
    else path += path === '' ? String(key) : `.${String(key)}`;
  }
  return cutAfter(path, MAX_FOUND * 2);
}

function found(value: unknown): string {
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object' && value !== null) return 'an object';
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return cutAfter(text, MAX_FOUND);
}
