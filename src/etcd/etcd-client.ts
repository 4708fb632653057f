import * as v from 'valibot';
import type { ClientReply } from '../kv/client-message.ts';
import type { Operation, OperationResult } from '../kv/command.ts';
import type { NodeId, Role } from '../raft/types.ts';
import { HttpClient, type HttpClientOptions, type HttpResponse } from '../server/net/http-client.ts';
import type { RaftStatus } from './member-state.ts';

/** etcd gives up a write without a leader after 7 s, with its default timeouts. */
const REQUEST_TIMEOUT_MS = 15_000;
const STATUS_TIMEOUT_MS = 1_500;
/** How often an append is tried again because another client has changed the key meanwhile. */
const MAX_APPEND_TRIES = 100;

/** A refusal of etcd. `message` is its own text. */
export class EtcdError extends Error {
  /** The gRPC code. */
  readonly code: number;

  constructor(message: string, code: number) {
    super(message);
    this.code = code;
  }
}

const UNAUTHENTICATED = 16;
const NAMED_CERTIFICATE =
  'While users need passwords, the JSON gateway of etcd accepts only client certificates without a CommonName. Use such a certificate.';

const errorSchema = v.object({ message: v.string(), code: v.number() });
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

export interface EtcdClientOptions extends Pick<HttpClientOptions, 'urls' | 'tls'> {
  /** The user, if the cluster has users with passwords. */
  readonly login?: { readonly name: string; readonly password: string } | undefined;
}

/** The JSON gateway of one member. */
export class EtcdClient {
  readonly #requests: HttpClient;
  readonly #status: HttpClient;
  readonly #login: EtcdClientOptions['login'];
  /** The token that etcd has given for the password. It expires after some minutes without requests. */
  #token: string | undefined;
  /** Called when the connection over which it reports its state ends. */
  onDisconnected = (): void => undefined;

  constructor({ login, ...options }: EtcdClientOptions) {
    this.#login = login;
    this.#requests = new HttpClient({ ...options, timeoutMs: REQUEST_TIMEOUT_MS });
    const onDisconnected = (): void => this.onDisconnected();
    this.#status = new HttpClient({ ...options, timeoutMs: STATUS_TIMEOUT_MS, onDisconnected });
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
      commitIndex: raft.commit,
      lastApplied: raft.applied,
      progress,
      transferTo: nodeOf(raft.leadtransferee),
    };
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
        return { type: 'ok', value: kvs[0]?.value.toString() };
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
    const hadToken = this.#token !== undefined;
    if (this.#login !== undefined) this.#token ??= await this.#authenticate(this.#login);
    try {
      return await this.#post(path, body);
    } catch (error) {
      const isExpired = hadToken && error instanceof EtcdError && error.code === UNAUTHENTICATED;
      if (!isExpired) throw error;
      this.#token = undefined;
      return this.call(path, body);
    }
  }

  close(): void {
    this.#requests.close();
    this.#status.close();
  }

  async #authenticate(login: NonNullable<EtcdClientOptions['login']>): Promise<string> {
    return v.parse(v.object({ token: v.string() }), await this.#post('auth/authenticate', login)).token;
  }

  async #post(path: string, body: object): Promise<unknown> {
    const headers = this.#token === undefined ? {} : { authorization: this.#token };
    const request = { method: 'POST', path: `/v3/${path}`, headers, body: JSON.stringify(body) };
    const response = await this.#requests.send(request);
    if (response.status !== 200) throw errorIn(response);
    return JSON.parse(response.body);
  }

  /** Writes the longer value only if the key did not change meanwhile. */
  async #append({ key, value }: Extract<Operation, { readonly type: 'append' }>): Promise<OperationResult> {
    for (let tries = 0; tries < MAX_APPEND_TRIES; tries += 1) {
      const { kvs } = await this.#call('kv/range', { key: encode(key) }, rangeSchema);
      const longer = Buffer.concat([kvs[0]?.value ?? Buffer.alloc(0), Buffer.from(value)]);
      const compare = { key: encode(key), target: 'MOD', mod_revision: kvs[0]?.mod_revision ?? 0 };
      if ((await this.#putIf(key, longer, compare)).isDone) return { type: 'ok', value: longer.toString() };
    }
    throw new EtcdError('Other clients changed the key each time.', 10);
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
    return { isDone: succeeded, actual: responses[0]?.response_range?.kvs[0]?.value.toString() };
  }

  async #call<Answer>(path: string, body: object, schema: v.GenericSchema<unknown, Answer>): Promise<Answer> {
    return v.parse(schema, await this.call(path, body));
  }
}

function encode(content: string | Buffer): string {
  return Buffer.from(content).toString('base64');
}

function errorIn({ body, status }: HttpResponse): EtcdError {
  try {
    const { message, code } = v.parse(errorSchema, JSON.parse(body));
    return new EtcdError(message, code);
  } catch {
    const isNamed = body.startsWith('CommonName of client');
    return new EtcdError(isNamed ? NAMED_CERTIFICATE : `etcd answered with status ${status}.`, 2);
  }
}

/** Why a command may have been executed after all, or why not. */
export function outcomeOfError(error: unknown): ClientReply['outcome'] | undefined {
  if (!(error instanceof EtcdError)) return undefined;
  const { code, message } = error;
  // UNAVAILABLE and DEADLINE_EXCEEDED: etcd has given up, and does not know either.
  if (code === 14 || code === 4 || code === 2) return undefined;
  if (message.includes('too many requests')) return { type: 'busy' };
  return { type: 'applied', index: 0, result: { type: 'refused', message: `etcd refused it: ${message}.` } };
}
