import type { Quote } from '../../model/answer.ts';
import type { TlsFault } from './tls-fault.ts';

/** The commands whose outputs are read, each with its system and the pattern of its command line. */
export const commands = {
  status: { system: 'etcd', pattern: /\bendpoint (?:-\S+ )*status\b/ },
  health: { system: 'etcd', pattern: /\bendpoint (?:-\S+ )*health\b/ },
  hashes: { system: 'etcd', pattern: /\bendpoint (?:-\S+ )*hashkv\b/ },
  members: { system: 'etcd', pattern: /\bmember list\b/ },
  alarms: { system: 'etcd', pattern: /\balarm list\b/ },
  peers: { system: 'hashicorp', pattern: /\braft -?list-peers\b/ },
  autopilot: { system: 'hashicorp', pattern: /\bautopilot[ /](?:state|health)\b/ },
  gossip: { system: 'hashicorp', pattern: /\b(?:server[ -]|consul )members\b/ },
  self: { system: 'hashicorp', pattern: /\b(?:vault status|consul info|nomad agent-info)\b/ },
} as const;

export type Command = keyof typeof commands;

export function commandIn(text: string): Command | undefined {
  return Object.keys(commands)
    .filter((key): key is Command => key in commands)
    .find((command) => commands[command].pattern.test(text));
}

export type Failure = 'refused' | 'no-route' | 'no-name' | 'credentials' | 'no-answer';
export type Alarm = 'NOSPACE' | 'CORRUPT';
type VaultRole = 'active' | 'standby' | 'unsealed' | 'sealed' | 'uninitialized' | 'removed';
export type Role = VaultRole | 'leader' | 'follower' | 'candidate' | 'shutdown' | 'client';

/** What a row of an output says about one member. A field is undefined if the row does not tell it. */
export interface Row {
  readonly command: Command;
  readonly product?: string | undefined;
  readonly version?: string | undefined;
  readonly region?: string | undefined;
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  /** The addresses for clients. */
  readonly endpoints?: readonly string[] | undefined;
  /** The address for peers. */
  readonly address?: string | undefined;
  readonly clusterId?: string | undefined;
  readonly isLeader?: boolean | undefined;
  readonly leaderId?: string | undefined;
  readonly hasNoLeader?: boolean | undefined;
  readonly isVoter?: boolean | undefined;
  readonly isHealthy?: boolean | undefined;
  /** `unstarted`: added, but never run. `unknown`: in Raft's list, but not in that of gossip. */
  readonly absence?: 'unstarted' | 'unknown' | 'failed' | 'left' | undefined;
  readonly failure?: Failure | undefined;
  readonly term?: number | undefined;
  readonly index?: number | undefined;
  readonly appliedIndex?: number | undefined;
  readonly revision?: number | undefined;
  readonly sizeBytes?: number | undefined;
  /** Those of the whole cluster. */
  readonly alarms?: readonly { readonly type: Alarm; readonly id: string | undefined }[] | undefined;
  readonly hasOtherError?: boolean | undefined;
  readonly tlsFault?: TlsFault | undefined;
  readonly hash?: number | undefined;
  readonly compactRevision?: number | undefined;
  readonly role?: Role | undefined;
  readonly leaderAddress?: string | undefined;
  readonly lastLogTerm?: number | undefined;
  readonly hasNoMembers?: boolean | undefined;
  /** This Vault does not store its data with Raft. */
  readonly hasOtherStorage?: boolean | undefined;
  /** The machine on which the command was typed. */
  readonly promptHost?: string | undefined;
  /** The namespace, context and local address in the command line. They tell servers of one name apart. */
  readonly scope?: string | undefined;
  /** Counts the servers of the input from 1, if it has several. */
  readonly place?: number | undefined;
}

export interface Observation extends Row {
  readonly quote: Quote;
}

/** The output of one call of a command. */
export interface Output {
  readonly command: Command;
  readonly rows: Observation[];
  /** The command line asks every member. */
  readonly asksAll: boolean;
  /** The command line has a pipe or a redirection that can drop rows. */
  readonly isFiltered: boolean;
  /** It is cut or masked. */
  isDamaged: boolean;
  /** It has more than {@link MAX_MEMBERS} members. Only its first row is kept. */
  readonly isHuge?: boolean;
}

/** Far more than a cluster has. Each member is compared with each other one. */
export const MAX_MEMBERS = 100;

const failures: readonly (readonly [Failure, RegExp])[] = [
  ['credentials', /x509:|tls:|handshake failed|permission denied|user name is empty|authentication failed/i],
  ['refused', /connection refused/],
  ['no-route', /no route to host|network is unreachable/],
  ['no-name', /no such host/],
];

export function failureIn(error: string): Failure {
  return failures.find(([, pattern]) => pattern.test(error))?.[0] ?? 'no-answer';
}

/** etcd prints an ID as a decimal number in JSON and in alarms, and in hex everywhere else. */
export const toHex = (decimal: string): string => BigInt(decimal).toString(16);

/** Reads the errors that a member of etcd reports about itself. */
export function readErrors(errors: string): Pick<Row, 'alarms' | 'hasNoLeader' | 'hasOtherError'> {
  const alarms = [...errors.matchAll(/(?:memberID: ?(\d{1,20})\s+alarm: ?)?(NOSPACE|CORRUPT)/g)].map(
    ([, id, type]) => ({
      type: type === 'NOSPACE' ? ('NOSPACE' as const) : ('CORRUPT' as const),
      id: id === undefined ? undefined : toHex(id),
    }),
  );
  const hasNoLeader = errors.includes('no leader');
  return { alarms, hasNoLeader, hasOtherError: alarms.length === 0 && !hasNoLeader && /\w/.test(errors) };
}

export function healthRow(endpoint: string, isHealthy: boolean, error: string): Row {
  const { alarms = [] } = readErrors(error);
  // etcdctl asks for alarms only after a read through the leader has succeeded.
  if (alarms.length > 0) return { command: 'health', endpoints: [endpoint], isHealthy: true, alarms };
  return { command: 'health', endpoints: [endpoint], isHealthy, failure: isHealthy ? undefined : failureIn(error) };
}

const productsByPort: Readonly<Record<string, string>> = { 8300: 'consul', 4647: 'nomad', 8201: 'vault' };

/** Tells HashiCorp's programs apart by their default ports. */
export const productAt = (address: string | undefined): string | undefined =>
  productsByPort[/:(\d+)$/.exec(address ?? '')?.[1] ?? ''];
