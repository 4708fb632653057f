import * as v from 'valibot';
import type { ClientReply } from '../../core/kv/client-message.ts';
import type { Operation, OperationResult } from '../../core/kv/command.ts';
import type { NodeId, Role } from '../../core/raft/types.ts';
import {
  HttpClient,
  type HttpClientOptions,
  type HttpResponse,
  NoResponseError,
} from '../../adapter/server/net/http-client.ts';
import type { ServerSignature } from '../../adapter/server/net/own-answers.ts';
import { formatValue } from './byte-text.ts';
import type { EtcdLogin, EtcdUser } from './etcd-login.ts';
import { describeOldEtcd } from './etcd-version.ts';
import type { RaftStatus } from './member-state.ts';

/** etcd gives up a write without a leader after 7 s, with its default timeouts. */
const REQUEST_TIMEOUT_MS = 15_000;
const STATUS_TIMEOUT_MS = 1_500;
/** How often an append is tried again because another client has changed the key meanwhile. */
const MAX_APPEND_TRIES = 100;
/** How long a member that has rejected a new token causes no further login, milliseconds. */
const LOGIN_PAUSE_MS = 60_000;

/** An error of etcd. `message` is its own text, and advice if there is any. It has no final period. */
export class EtcdError extends Error {
  /** The gRPC code. */
  readonly code: number;
  /** The HTTP status is 500 or above, so a write may have been executed, whether etcd or a proxy has answered. */
  readonly isServerError: boolean;

  constructor(message: string, code: number, isServerError = false) {
    super(message);
    this.code = code;
    this.isServerError = isServerError;
  }
}

const DEADLINE_EXCEEDED = 4;
const UNAVAILABLE = 14;
const UNAUTHENTICATED = 16;
/** A JWT is out of date after each change of users or roles. */
const OLD_TOKEN = /revision (?:of auth store|in header) is old/;
const NO_USER = 'user name is empty';

/** See scripts/upstream-quirks/etcd-gateway-refuses-names.sh. */
const NAMED_CERTIFICATE =
  'While users need passwords, the JSON gateway of etcd accepts only client certificates without a CommonName. Use such a certificate';
const NO_GATEWAY =
  'The address has no JSON gateway of etcd (status 404). Name the port for clients. If etcd starts with --config-file, add enable-grpc-gateway: true to that file';

const errorSchema = v.object({ message: v.string(), code: v.number() });
const versionSchema = v.object({ etcdserver: v.pipe(v.string(), v.regex(/^[\w.+-]{1,40}$/)) });
/** Numbers of 64 bits are texts. Zeros are left out. */
const number = v.optional(v.pipe(v.string(), v.transform(Number)), '0');
const id = v.pipe(
  v.optional(v.pipe(v.string(), v.regex(/^\d{1,20}$/)), '0'),
  v.transform((text) => BigInt(text).toString(16)),
);
/** Keys and values are bytes, and need not be UTF-8. */
const bytes = v.pipe(
  v.optional(v.string(), ''),
  v.transform((text) => Buffer.from(text, 'base64')),
);

const rangeSchema = v.object({
  kvs: v.optional(v.array(v.object({ value: bytes, mod_revision: number })), []),
});
const transactionSchema = v.object({
  succeeded: v.optional(v.boolean(), false),
  responses: v.optional(v.array(v.object({ response_range: v.optional(rangeSchema) })), []),
});
const memberSchema = v.object({
  ID: id,
  /** Empty until the member has started, like `clientURLs`. */
  name: v.optional(v.string(), ''),
  peerURLs: v.optional(v.array(v.string()), []),
  clientURLs: v.optional(v.array(v.string()), []),
  isLearner: v.optional(v.boolean(), false),
});
export type EtcdMember = v.InferOutput<typeof memberSchema>;
const membersSchema = v.object({ members: v.array(memberSchema) });
const addedSchema = v.object({ member: memberSchema });

const statesOfProgress = { StateProbe: 'probe', StateReplicate: 'replicate', StateSnapshot: 'snapshot' } as const;
const roles = {
  StateFollower: 'follower',
  StatePreCandidate: 'pre-candidate',
  StateCandidate: 'candidate',
  StateLeader: 'leader',
} as const satisfies Readonly<Record<string, Role>>;

/** The variables of the process, which contain the state of its Raft node once that runs. */
const variablesSchema = v.object({
  'raft.status': v.object({
    term: v.number(),
    vote: v.string(),
    commit: v.number(),
    lead: v.string(),
    raftState: v.picklist(['StateFollower', 'StatePreCandidate', 'StateCandidate', 'StateLeader']),
    applied: v.number(),
    progress: v.record(
      v.string(),
      v.object({
        match: v.number(),
        next: v.number(),
        state: v.picklist(['StateProbe', 'StateReplicate', 'StateSnapshot']),
      }),
    ),
    leadtransferee: v.string(),
  }),
});

const identitySchema = v.object({ 'raft.status': v.object({ id: v.string(), lead: v.string() }) });

interface EtcdAlarm {
  readonly member: string;
  readonly alarm: string;
}

/** Reads the alarms among the errors of a status, such as `memberID:1 alarm:NOSPACE`. */
function parseAlarms(errors: readonly string[]): readonly EtcdAlarm[] {
  return errors.flatMap((error) => {
    const [, member, alarm] = /^memberID:(\d{1,20}) +alarm:(\w+)/.exec(error) ?? [];
    return member === undefined || alarm === undefined ? [] : [{ member: BigInt(member).toString(16), alarm }];
  });
}

const detailsSchema = v.pipe(
  v.object({
    header: v.object({ member_id: id }),
    version: v.optional(v.string(), ''),
    dbSize: number,
    dbSizeInUse: number,
    errors: v.optional(v.array(v.string()), []),
  }),
  v.transform(({ errors, ...details }) => ({ ...details, alarms: parseAlarms(errors) })),
);
export type EtcdDetails = v.InferOutput<typeof detailsSchema>;

/** A member tells its version without a login, a leader or the gateway. */
const signature: ServerSignature = {
  name: 'etcd',
  path: '/version',
  isOwnAnswer: ({ body }) => v.safeParse(v.pipe(v.string(), v.parseJson(), versionSchema), body).success,
};

export interface EtcdClientOptions extends Pick<HttpClientOptions, 'urls' | 'tls'> {
  /** Left out if the command has no option for a user. */
  readonly login?: EtcdLogin | undefined;
}

/** The JSON gateway of one member. */
export class EtcdClient {
  readonly #requests: HttpClient;
  readonly #status: HttpClient;
  readonly #login: EtcdClientOptions['login'];
  #nextLoginMs = 0;
  /** Called when the connection over which it reports its state ends. */
  onDisconnected = (): void => undefined;

  constructor({ login, ...options }: EtcdClientOptions) {
    this.#login = login;
    this.#requests = new HttpClient({ ...options, signature, timeoutMs: REQUEST_TIMEOUT_MS });
    const onDisconnected = (): void => this.onDisconnected();
    this.#status = new HttpClient({ ...options, signature, timeoutMs: STATUS_TIMEOUT_MS, onDisconnected });
  }

  /** Rejects if the member does not answer, or if its Raft node does not run yet. */
  async status(nodeOf: (member: string) => NodeId | undefined): Promise<RaftStatus> {
    const response = await this.#status.send({ method: 'GET', path: '/debug/vars' });
    const { 'raft.status': raft } = v.parse(variablesSchema, JSON.parse(response.body));
    const progress: Record<NodeId, RaftStatus['progress'][string]> = {};
    for (const [member, { match, next, state }] of Object.entries(raft.progress)) {
      const node = nodeOf(member);
      if (node !== undefined) {
        progress[node] = { matchIndex: match, nextIndex: next, state: statesOfProgress[state] };
      }
    }
    return {
      term: raft.term,
      role: roles[raft.raftState],
      votedFor: nodeOf(raft.vote),
      leader: nodeOf(raft.lead),
      knowsLeader: raft.lead !== '0',
      commitIndex: raft.commit,
      lastApplied: raft.applied,
      progress,
      transferTo: nodeOf(raft.leadtransferee),
    };
  }

  /** The ID of the member, and whether it knows a leader. Like {@link status}, it needs no login. */
  async identify(): Promise<{ readonly id: string; readonly knowsLeader: boolean }> {
    const response = await this.#status.send({ method: 'GET', path: '/debug/vars' });
    const { 'raft.status': raft } = v.parse(identitySchema, JSON.parse(response.body));
    return { id: raft.id, knowsLeader: raft.lead !== '0' };
  }

  async members(): Promise<readonly EtcdMember[]> {
    return (await this.#call('cluster/member/list', {}, membersSchema)).members;
  }

  /** Adds a learner with that address for its peers. It has not started yet. */
  async addLearner(peerUrl: string): Promise<EtcdMember> {
    return (await this.#call('cluster/member/add', { peerURLs: [peerUrl], isLearner: true }, addedSchema)).member;
  }

  /**
   * The version, the size of the database, and the alarms of all members. `maintenance/alarm` lists alarms too, but etcd appends each
   * such request to its log.
   */
  async details(): Promise<EtcdDetails> {
    return this.#call('maintenance/status', {}, detailsSchema);
  }

  /** Carries out an operation. Rejects with an {@link EtcdError}, or with a NoResponseError. */
  async run(operation: Operation, isSerializable = false): Promise<OperationResult> {
    const key = encode(operation.key);
    switch (operation.type) {
      case 'get': {
        const { kvs } = await this.#call('kv/range', { key, serializable: isSerializable }, rangeSchema);
        return { type: 'ok', value: kvs[0] && formatValue(kvs[0].value) };
      }
      case 'set':
        await this.call('kv/put', { key, value: encode(operation.value) });
        return { type: 'ok', value: operation.value };
      case 'delete':
        await this.call('kv/deleterange', { key });
        return { type: 'ok', value: undefined };
      case 'append':
        return this.#append(operation);
      case 'compare-and-set': {
        const { expected, value } = operation;
        const compare =
          expected === undefined
            ? { key, target: 'CREATE', create_revision: 0 }
            : { key, target: 'VALUE', value: encode(expected) };
        const { isDone, actual } = await this.#putIf(operation.key, value, compare);
        return isDone ? { type: 'ok', value } : { type: 'mismatch', actual };
      }
    }
  }

  /** Rejects with an {@link EtcdError}, or with a NoResponseError. */
  async call(path: string, body: object): Promise<unknown> {
    const token = await this.#getToken();
    try {
      return await this.#post(path, body, token);
    } catch (error) {
      if (token === undefined || !isTokenRefusal(error) || performance.now() < this.#nextLoginMs) throw error;
      this.#login?.forget(token);
    }
    try {
      return await this.#post(path, body, await this.#getToken());
    } catch (error) {
      // Otherwise a member that accepts no token would add a login to the log with each request.
      if (isTokenRefusal(error)) this.#nextLoginMs = performance.now() + LOGIN_PAUSE_MS;
      throw error;
    }
  }

  close(): void {
    this.#requests.close();
    this.#status.close();
  }

  async #getToken(): Promise<string | undefined> {
    return this.#login?.getToken(async (user: EtcdUser) => {
      return v.parse(v.object({ token: v.string() }), await this.#post('auth/authenticate', user, undefined)).token;
    });
  }

  async #post(path: string, body: object, token: string | undefined): Promise<unknown> {
    const headers = token === undefined ? {} : { authorization: token };
    const request = { method: 'POST', path: `/v3/${path}`, headers, body: JSON.stringify(body) };
    const response = await this.#requests.send(request);
    if (response.status === 200) return JSON.parse(response.body);
    const tooOld = response.status === 404 ? describeOldEtcd('this member', await this.#readVersion()) : undefined;
    throw tooOld === undefined ? errorIn(response, this.#login) : new EtcdError(tooOld, 2);
  }

  /** Needs no gateway. Empty if the address does not tell a version. */
  async #readVersion(): Promise<string> {
    try {
      const { body } = await this.#requests.send({ method: 'GET', path: '/version' });
      return v.parse(versionSchema, JSON.parse(body)).etcdserver;
    } catch {
      return '';
    }
  }

  /** Writes the longer value only if the key did not change meanwhile. */
  async #append({ key, value }: Extract<Operation, { readonly type: 'append' }>): Promise<OperationResult> {
    for (let tries = 0; tries < MAX_APPEND_TRIES; tries += 1) {
      const { kvs } = await this.#call('kv/range', { key: encode(key) }, rangeSchema);
      const longer = Buffer.concat([kvs[0]?.value ?? Buffer.alloc(0), Buffer.from(value)]);
      const compare = { key: encode(key), target: 'MOD', mod_revision: kvs[0]?.mod_revision ?? 0 };
      if ((await this.#putIf(key, longer, compare)).isDone) return { type: 'ok', value: formatValue(longer) };
    }
    throw new EtcdError('Other clients changed the key each time', 10);
  }

  /** `actual` is the value of the key if it was not written. */
  async #putIf(
    key: string,
    value: string | Buffer,
    compare: object,
  ): Promise<{ readonly isDone: boolean; readonly actual: string | undefined }> {
    const encoded = encode(key);
    const transaction = {
      compare: [{ result: 'EQUAL', ...compare }],
      success: [{ request_put: { key: encoded, value: encode(value) } }],
      failure: [{ request_range: { key: encoded } }],
    };
    const { succeeded, responses } = await this.#call('kv/txn', transaction, transactionSchema);
    const actual = responses[0]?.response_range?.kvs[0]?.value;
    return { isDone: succeeded, actual: actual && formatValue(actual) };
  }

  async #call<Answer>(path: string, body: object, schema: v.GenericSchema<unknown, Answer>): Promise<Answer> {
    return v.parse(schema, await this.call(path, body));
  }
}

function encode(content: string | Buffer): string {
  return Buffer.from(content).toString('base64');
}

function errorIn({ body, status }: HttpResponse, login: EtcdLogin | undefined): EtcdError {
  const isServerError = status >= 500;
  try {
    const { message, code } = v.parse(errorSchema, JSON.parse(body));
    const advice = login && findAdvice(message, login);
    return new EtcdError(advice === undefined ? message : `${message}. ${advice}`, code, isServerError);
  } catch {
    if (body.startsWith('CommonName of client')) return new EtcdError(NAMED_CERTIFICATE, 2);
    return new EtcdError(status === 404 ? NO_GATEWAY : `etcd answered with status ${status}`, 2, isServerError);
  }
}

function findAdvice(message: string, { user }: EtcdLogin): string | undefined {
  if (message.includes(NO_USER)) {
    return user === undefined
      ? 'Name a user with --user, and give its password in WHITEWATER_ETCD_PASSWORD'
      : 'The login waits until the cluster has a leader';
  }
  if (message.includes('authentication failed')) return 'Check --user, and the password in WHITEWATER_ETCD_PASSWORD';
  if (message.includes('authentication is not enabled')) return 'Leave out --user';
  if (message.includes('permission denied')) return 'Name a user with that permission with --user, such as root';
  return message.includes('not supported for learner') ? 'Add the address of a voter to --etcd' : undefined;
}

function isTokenRefusal(error: unknown): boolean {
  return error instanceof EtcdError && (error.code === UNAUTHENTICATED || OLD_TOKEN.test(error.message));
}

/** A learner answers only requests for its status, and serializable reads. */
export function isLearnerRefusal(error: unknown): boolean {
  return error instanceof EtcdError && error.message.includes('not supported for learner');
}

/** Returns true if the same request can succeed later, or on another member. */
export function isTemporary(error: unknown): boolean {
  if (error instanceof NoResponseError || isLearnerRefusal(error)) return true;
  return error instanceof EtcdError && (error.code === UNAVAILABLE || error.code === DEADLINE_EXCEEDED);
}

/** Why a command may have been executed after all, or why not. */
export function outcomeOfError(error: unknown): ClientReply['outcome'] | undefined {
  if (!(error instanceof EtcdError)) return undefined;
  const { code, message, isServerError } = error;
  // etcd has given up, and does not know either.
  if (isServerError || code === UNAVAILABLE || code === DEADLINE_EXCEEDED || code === 2) return undefined;
  if (message.includes('too many requests')) return { type: 'busy' };
  return { type: 'applied', index: 0, result: { type: 'refused', message: `etcd refused it: ${message}.` } };
}
