import { MAX_KEY_BYTES, MAX_VALUE_BYTES, READ_MODES } from '../../../core/kv/command.ts';
import { supervisionVerbs } from '../node/supervised-process.ts';
import { type ProblemType, problemTypes, problemUri } from '../net/problem.ts';
import { countOf } from '../../../core/base/text.ts';
import { MAX_ADDRESSES, MAX_LISTED_ENTRIES, MAX_LISTED_KEYS } from '../config/limits.ts';

type Json = Readonly<Record<string, unknown>>;

const text = { type: 'string' };
const object = { type: 'object' };
const positive = { type: 'integer', minimum: 1 };
const node = { type: 'string', pattern: '^n[1-9][0-9]{0,5}$' };
const role = { enum: ['voter', 'learner'] };

const objectWith = (properties: Json): Json => ({ ...object, properties });

const autoLeave = { type: 'boolean', description: 'Whether the leader leaves the joint configuration by itself.' };
const configuration = objectWith({ autoLeave });
const pendingRequests = { type: 'integer', description: 'Requests of local clients that wait for a reply.' };
const nodeStatus = objectWith({
  configuration,
  pendingRequests,
  failure: objectWith({ reason: text, message: text }),
});
const reason = { ...text, description: 'With words: the rule that explains the event.' };
const event = objectWith({ reason });

const inPath = (name: string, schema: Json, description?: string): Json => ({
  name,
  in: 'path',
  required: true,
  ...(description !== undefined && { description }),
  schema,
});
const inQuery = (name: string, schema: Json, description: string): Json => ({ name, in: 'query', description, schema });
const header = (name: string, schema: Json, description: string): Json => ({ name, in: 'header', description, schema });

const key = inPath('key', text, `The key, percent-encoded: 1 to ${MAX_KEY_BYTES} bytes of UTF-8.`);
const routeHeader = header(
  'Whitewater-Route',
  { enum: ['forward', 'redirect'] },
  'redirect: answer with the address of the leader (307) instead of forwarding the request.',
);
const readHeaders = [
  header(
    'Whitewater-Read',
    { enum: READ_MODES },
    'Read consistency. Default: the setting of the cluster, which is linearizable.',
  ),
  header('Whitewater-Not-Before', { type: 'integer', minimum: 0 }, 'The answer includes all writes up to this index.'),
  routeHeader,
];
const writeHeaders = [
  header('Whitewater-Client', text, 'With Whitewater-Sequence: a repeated pair is executed only once.'),
  header('Whitewater-Sequence', positive, 'The number of this write, counted by the client.'),
  header(
    'Whitewater-First-Unanswered',
    positive,
    'The lowest number without an answer. Concurrent writes need it. Default: this number.',
  ),
  routeHeader,
];

const json = (schema: Json): Json => ({ 'application/json': { schema } });
const body = (properties: Json, ...required: readonly string[]): Json => ({
  requestBody: {
    required: true,
    content: json({ type: 'object', properties, required, additionalProperties: false }),
  },
});
const value = { 'text/plain': { schema: { type: 'string', maxLength: MAX_VALUE_BYTES } } };
const headers = { 'Whitewater-Index': { description: 'The log index of the result.', schema: { type: 'integer' } } };
const redirect = { '307': { description: 'The address of the leader is in Location.' } };

const general: readonly ProblemType[] = ['bad-request', 'unauthorized', 'forbidden-origin', 'forbidden-host'];
const undecided: readonly ProblemType[] = ['not-executed', 'no-member', 'outcome-unknown'];

/** The error responses, one for each status. */
function problems(types: readonly ProblemType[]): Json {
  const byStatus = Map.groupBy(types, (type) => problemTypes[type].status);
  const describe = (type: ProblemType): string => `${problemUri(type)}: ${problemTypes[type].title}.`;
  const content = { 'application/problem+json': { schema: { $ref: '#/components/schemas/Problem' } } };
  return Object.fromEntries(
    [...byStatus].map(([status, all]) => [String(status), { description: all.map(describe).join(' '), content }]),
  );
}

/** An operation that answers with status 200. */
function query(summary: string, content: Json, types: readonly ProblemType[], ...parameters: readonly Json[]): Json {
  const done = { '200': { description: 'Success.', content }, ...(parameters.includes(routeHeader) && redirect) };
  return { summary, parameters, responses: { ...done, ...problems(types) } };
}

function write(summary: string, requestBody: Json, ...types: readonly ProblemType[]): Json {
  const errors = problems([...general, 'refused', 'too-large', 'not-text', 'no-space', ...undecided, ...types]);
  const done = { '204': { description: 'The write is durable on a majority and applied.', headers } };
  return {
    summary,
    parameters: [key, ...writeHeaders],
    ...requestBody,
    responses: { ...done, ...redirect, ...errors },
  };
}

/** An operation that the leader starts. */
function change(
  summary: string,
  requestBody: Json,
  types: readonly ProblemType[],
  ...parameters: readonly Json[]
): Json {
  const started = { '202': { description: 'The leader has started the change.', content: json(object) } };
  const responses = { ...started, ...redirect, ...problems([...general, ...undecided, ...types]) };
  return { summary, parameters: [...parameters, routeHeader], ...requestBody, responses };
}

const membership: readonly ProblemType[] = ['membership-refused', 'no-such-member'];
const force = inQuery('force', { type: 'boolean' }, 'Change the members even if no majority answers afterwards.');
const address = { oneOf: [text, { type: 'array', items: text, maxItems: MAX_ADDRESSES }] };

const paths: Readonly<Record<string, Readonly<Record<string, Json>>>> = {
  '/kv': {
    get: query(
      `List keys in order, at most ${countOf(MAX_LISTED_KEYS)}. The field more says whether others follow`,
      json({ type: 'object', properties: { keys: { type: 'array', items: text }, more: { type: 'boolean' } } }),
      [...general, ...undecided],
      inQuery('prefix', text, 'Only keys that start with this text.'),
      inQuery('after', text, 'Only keys after this one.'),
      inQuery('limit', positive, 'The number of keys.'),
      ...readHeaders,
    ),
  },
  '/kv/{key}': {
    get: {
      summary: 'Read a key',
      parameters: [key, ...readHeaders],
      responses: {
        '200': { description: 'The value.', content: value, headers },
        ...redirect,
        ...problems([...general, 'no-such-key', 'too-large', ...undecided]),
      },
    },
    put: write('Set a key to the body', { requestBody: { content: value } }),
    delete: write('Delete a key', {}),
  },
  '/kv/{key}/append': { post: write('Append the body to a value', { requestBody: { content: value } }) },
  '/kv/{key}/compare-and-set': {
    post: write(
      'Set a key if it has the expected value (null: if it is absent)',
      body({ expected: { type: ['string', 'null'] }, value: text }, 'expected', 'value'),
      'mismatch',
    ),
  },
  '/status': { get: query('State of this node and its peers', json(nodeStatus), general) },
  '/members': {
    get: query('Members of the cluster, as this node knows them', json(objectWith({ configuration })), general),
    post: change(
      'Add a node. It announces its address, unless address is given before it connects',
      body({ node, role, address }, 'node'),
      membership,
      force,
    ),
    put: change(
      'Replace the voters. Uses a joint configuration if more than one changes',
      body({ voters: { type: 'array', items: node } }, 'voters'),
      ['membership-refused'],
      force,
    ),
  },
  '/members/{node}': {
    patch: change(
      'Promote a learner or demote a voter',
      body({ role }, 'role'),
      membership,
      inPath('node', node),
      force,
    ),
    delete: change('Remove a node', {}, membership, inPath('node', node), force),
  },
  '/members/{node}/replace': {
    post: change('Re-admit a node with its new disk', {}, membership, inPath('node', node), force),
  },
  '/members/{node}/status': {
    get: query(
      'The state of a member that runs in a browser tab',
      json(object),
      [...general, 'not-ready'],
      inPath('node', node),
    ),
  },
  '/transfer': { post: change('Transfer leadership', body({ to: node }, 'to'), ['transfer-refused']) },
  '/snapshot': {
    post: query('Take a snapshot of this node and compact its log', json(object), [
      ...general,
      'snapshot-refused',
      'not-executed',
    ]),
  },
  '/backup': {
    get: query(
      'Download a backup: all keys at one moment, for whitewater restore',
      { 'application/octet-stream': { schema: text } },
      [...general, 'not-executed', 'no-member', 'too-many-backups'],
    ),
  },
  '/log': {
    get: query(
      `Log entries of this node, at most ${countOf(MAX_LISTED_ENTRIES)}`,
      json(objectWith({ entries: { type: 'array', items: objectWith({ configuration }) } })),
      general,
      inQuery('from', { type: 'integer' }, 'The first index. Default: the start of the log.'),
      inQuery('limit', { type: 'integer' }, 'The number of entries.'),
    ),
  },
  '/events': {
    get: query(
      'Events of this node as they happen, as lines of JSON or as server-sent events',
      { 'application/x-ndjson': { schema: event }, 'text/event-stream': { schema: text } },
      [...general, 'too-many-listeners'],
      inQuery('quiet', text, 'Omit heartbeats and timers.'),
      inQuery('recent', text, 'Start with recent events.'),
      inQuery('end', text, 'End after the recent events.'),
      inQuery('words', text, 'Describe each event in words.'),
    ),
  },
  '/processes': { get: query('Processes of whitewater cluster', json(object), [...general, 'no-supervisor']) },
  '/processes/{node}/{verb}': {
    post: query(
      `Change a process of whitewater cluster: ${supervisionVerbs.join(', ')}`,
      json(object),
      [...general, 'no-supervisor', 'supervisor-refused'],
      inPath('node', node),
      inPath('verb', { enum: supervisionVerbs }),
    ),
  },
  '/health': { get: query('Succeeds unless the node has stopped', json(object), ['not-ready']) },
  '/ready': {
    get: query('Succeeds if the node has caught up with a leader, and no disk write is overdue', json(object), [
      'not-ready',
    ]),
  },
  '/metrics': { get: query('Metrics for Prometheus', { 'text/plain': { schema: text } }, general) },
  '/openapi.json': { get: query('This description', json(object), []) },
};

const problem = {
  type: 'object',
  properties: {
    type: { enum: Object.keys(problemTypes).map((type) => `urn:whitewater:problem:${type}`) },
    title: text,
    status: { type: 'integer' },
    detail: text,
    outcome: {
      enum: ['not-executed', 'unknown'],
      description: 'For requests without a result: not executed, or possibly executed.',
    },
  },
  required: ['type', 'title', 'status', 'detail'],
};

/** The description of the API in OpenAPI 3.1. */
export function buildOpenApi(version: string): Json & { readonly paths: typeof paths } {
  return {
    openapi: '3.1.0',
    info: { title: 'Whitewater', version, description: 'A replicated key-value store. Every node serves this API.' },
    security: [{ token: [] }],
    paths,
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      schemas: { Problem: problem },
    },
  };
}
