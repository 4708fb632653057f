import { change, look } from '../../model/step.ts';
import type { Quote } from '../../model/answer.ts';
import { addressOf } from '../../facts/members.ts';
import { type Phrase, say } from '../../model/phrase.ts';
import { adviceOfMessage, type Context, fetchLog, follow, type Verdict } from './verdict.ts';

interface Kind {
  readonly id: string;
  readonly system: 'etcd' | 'hashicorp';
  /** Can capture the address of the server. */
  readonly pattern: RegExp;
  /** Other programs print the same, so the line or its command must match this, too. */
  readonly client?: RegExp;
  readonly health?: Verdict['health'];
  readonly shows: (server: Phrase) => Phrase;
  /** By default, the step is to fetch the log. */
  readonly steps?: (context: Context, server: Phrase) => NonNullable<Verdict['steps']>;
}

export interface ClientError {
  readonly kind: Kind;
  readonly address: string | undefined;
  readonly product: string | undefined;
  readonly quote: Quote;
}

const ETCDCTL = /etcdctl|retry_interceptor|:2379\b/;
const HASHICORP = /\b(?:vault|consul|nomad)\b|:(?:8200|850[01]|4646)\b/i;

/** The first that fits counts. */
const kinds: readonly Kind[] = [
  // A call to the API server comes first, because its command line or its phase can name etcd.
  {
    id: 'client-api-certificate',
    system: 'etcd',
    pattern: /(?:^Unable to connect to the server|\/api\/v1\/\S*): (?:remote error: )?(?:x509|tls): /,
    client: /etcd/,
    shows: () =>
      say`The client and the API server did not accept each other's certificate. The request did not reach etcd.`,
    steps: () => [
      look(say`Check the CA, the dates and the names in the kubeconfig and in the certificate of the API server.`),
    ],
  },
  {
    id: 'client-no-api-server',
    system: 'etcd',
    pattern: /execution phase .*https:\/\/([^\s/]+)\/api\/v1\/\S* dial tcp /,
    client: /etcd/,
    shows: (server) =>
      say`kubeadm could not reach the API server at ${server}, which can have a cause in etcd or elsewhere.`,
    steps: (context, server) => [
      look(say`Check that the API server runs, and that ${server} leads to it from this machine.`),
      fetchLog(say`etcd on a node of the control plane`, context),
    ],
  },
  {
    id: 'client-no-api-server',
    system: 'etcd',
    pattern: /^(?:The connection to the server|Unable to connect to the server: dial tcp) (\S+:6443)/,
    shows: (server) =>
      say`kubectl could not reach the API server at ${server}, which can have a cause in etcd or elsewhere.`,
    steps: (context) => [fetchLog(say`etcd on a node of the control plane`, context)],
  },
  {
    id: 'client-credentials',
    system: 'etcd',
    pattern: /x509: |tls: |etcdserver: (?:permission denied|user name is empty|authentication failed)/,
    client: /etcd|retry_interceptor|:2379\b/,
    shows: () => say`The client and etcd did not accept each other's certificate or credentials.`,
    steps: () => [
      look(say`Check the CA, certificate, key and user of the client, and the dates and names in the certificates.`),
    ],
  },
  {
    id: 'client-join-member-silent',
    system: 'etcd',
    pattern: /etcd cluster is not healthy: failed to dial endpoint (\S+)/,
    health: 'degraded',
    shows: (server) => say`kubeadm has stopped, because ${server} is in the member list of etcd and does not answer.`,
    steps: (context, server) => [
      change(
        say`If the machine of ${server} still exists, start etcd there and check that its port is open. Then run kubeadm again.`,
      ),
      fetchLog(server, context),
      ...follow(context.system.guide?.lostPeer, context),
    ],
  },
  {
    id: 'client-quota',
    system: 'etcd',
    pattern: /mvcc: database space exceeded/,
    health: 'down',
    shows: () => say`etcd refuses writes, because its database has reached the quota.`,
    steps: (context, server) => [...adviceOfMessage('etcd-quota', context).steps, fetchLog(server, context)],
  },
  {
    id: 'client-corrupt',
    system: 'etcd',
    pattern: /etcdserver: corrupt cluster/,
    health: 'down',
    shows: () => say`etcd refuses requests, because it has found that the data of its members differs.`,
  },
  {
    id: 'client-no-leader',
    system: 'etcd',
    pattern: /etcdserver: no leader/,
    health: 'degraded',
    shows: () => say`The member of etcd that got the request had no leader.`,
  },
  {
    id: 'client-leader-changed',
    system: 'etcd',
    pattern: /etcdserver: leader changed/,
    shows: () => say`The leader of etcd changed during the request.`,
  },
  {
    id: 'client-timeout',
    system: 'etcd',
    pattern: /etcdserver: (?:request timed out|too many requests)/,
    health: 'degraded',
    shows: () => say`etcd got the request, but did not complete it in time.`,
  },
  {
    id: 'client-change-refused',
    system: 'etcd',
    pattern: /etcdserver: (?:unhealthy cluster|re-configuration failed)/,
    shows: () => say`etcd refused a change of members, because too few members are connected.`,
  },
  {
    id: 'client-address-taken',
    system: 'etcd',
    pattern: /etcdserver: Peer URLs already exists/,
    shows: () => say`etcd refused a member, because another one in its list has the same peer address.`,
  },
  {
    id: 'client-learner',
    system: 'etcd',
    pattern: /etcdserver: (?:can only promote a learner member which|too many learner|rpc not supported for learner)/,
    shows: () => say`etcd refused the request, because a new member is still a learner.`,
  },
  {
    id: 'client-join-failed',
    system: 'etcd',
    pattern: /phase (?:check-etcd|control-plane-join\/etcd|etcd-join)/,
    shows: () => say`kubeadm has stopped, because it could not check or join the cluster of etcd.`,
  },
  {
    id: 'client-no-answer',
    system: 'etcd',
    pattern: /dial tcp (\S+:\d+): |context deadline exceeded|etcd cluster is unavailable/,
    client: ETCDCTL,
    shows: (server) => say`The client of etcd got no answer from ${server}.`,
  },
  {
    id: 'client-no-leader',
    system: 'hashicorp',
    pattern: /No cluster leader|active cluster node not found/,
    health: 'degraded',
    shows: () => say`The server that got the request knew no leader.`,
  },
  {
    id: 'client-leader-changed',
    system: 'hashicorp',
    pattern: /leadership lost while committing log|node is not the leader/,
    shows: () => say`The server that handled the request was no longer the leader.`,
  },
  {
    id: 'client-no-servers',
    system: 'hashicorp',
    pattern: /No known Consul servers|No path to (?:region|datacenter)/,
    shows: () => say`The agent knew no server to which it could pass the request.`,
  },
  {
    id: 'client-join-failed',
    system: 'hashicorp',
    pattern: /failed to join raft cluster/,
    shows: () => say`This server of Vault could not join the cluster.`,
    steps: (context) => [fetchLog(say`the joining server`, context)],
  },
  {
    id: 'client-sealed',
    system: 'hashicorp',
    pattern: /Vault is sealed/,
    health: 'degraded',
    shows: () => say`The server of Vault that got the request is sealed, so it takes no part in Raft.`,
    steps: (context) => [
      change(say`Unseal it, unless it should unseal itself.`, say`vault operator unseal`),
      fetchLog(say`that server`, context),
    ],
  },
  {
    id: 'client-no-answer',
    system: 'hashicorp',
    pattern: /dial tcp (\S+:\d+): |context deadline exceeded/,
    client: HASHICORP,
    shows: (server) => say`The client got no answer from ${server}.`,
  },
];

/** Servers log the same errors, but after a time or a level. */
const START =
  /^(?:Error[: ]|error(?::| execution phase)|Failed to (?:retrieve|query)|\* |The connection to|Unable to connect|No cluster leader$)/;

const products: readonly (readonly [string, RegExp])[] = [
  ['kubeadm', /execution phase/],
  ['vault', /vault|:8200\b|active cluster node|join raft cluster/i],
  ['nomad', /nomad|:4646\b|\bjobs?\b|to region/i],
  ['consul', /consul|:850[01]\b|to datacenter/i],
];

/** `before` is the command line, with what the client has logged. */
export function readClientError(line: string, before: string): Omit<ClientError, 'quote'> | undefined {
  if (!START.test(line)) return undefined;
  const whole = `${line} ${before}`;
  const text = line === 'Error: context deadline exceeded' ? `${before} ${line}` : line;
  const kind = kinds.find(({ pattern, client }) => pattern.test(text) && client?.test(whole) !== false);
  return (
    kind && {
      kind,
      address: kind.pattern.exec(text)?.[1],
      product: products.find(([, pattern]) => pattern.test(whole))?.[0],
    }
  );
}

export function judgeClientError({ kind, address, quote }: ClientError, context: Context): Verdict {
  const server = address === undefined ? say`the server` : addressOf(address);
  return {
    health: kind.health ?? 'unknown',
    state: { id: kind.id, text: kind.shows(server), basis: 'seen', lines: [quote] },
    more: say` The error of a client does not show the state of each member.`,
    problems: [],
    steps: kind.steps?.(context, server) ?? [
      fetchLog(address === undefined ? say`each member` : server, context),
      ...follow(context.system.guide?.askMembers, context),
    ],
    missing: address === undefined ? say`The log of a server.` : say`The log of ${server}.`,
  };
}
