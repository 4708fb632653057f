import type { Quote } from '../../model/answer.ts';
import { type TlsFault, tlsFaultIn } from './tls-fault.ts';

interface Kind<Name = (typeof kinds)[number]['name']> {
  readonly name: Name;
  readonly system: 'etcd' | 'hashicorp';
  /** Can capture the address of the server. */
  readonly pattern: RegExp;
  /** Other programs print the same, so the line or its command must match this, too. */
  readonly client?: RegExp;
}

export interface ClientError {
  readonly kind: Kind;
  readonly address: string | undefined;
  readonly product: string | undefined;
  readonly tlsFault: TlsFault | undefined;
  readonly quote: Quote;
}

const ETCDCTL = /etcdctl|retry_interceptor|:2379\b/;
const HASHICORP = /\b(?:vault|consul|nomad)\b|:(?:8200|850[01]|4646)\b/i;

/** The first that fits counts. */
const kinds = [
  // A call to the API server comes first, because its command line or its phase can name etcd.
  {
    name: 'etcd-api-certificate',
    system: 'etcd',
    pattern: /(?:^Unable to connect to the server|\/api\/v1\/\S*): (?:remote error: )?(?:x509|tls): /,
    client: /etcd/,
  },
  {
    name: 'kubeadm-no-api-server',
    system: 'etcd',
    pattern: /execution phase .*https:\/\/([^\s/]+)\/api\/v1\/\S* dial tcp /,
    client: /etcd/,
  },
  {
    name: 'kubectl-no-api-server',
    system: 'etcd',
    pattern: /^(?:The connection to the server|Unable to connect to the server: dial tcp) (\S+:6443)/,
  },
  {
    name: 'etcd-credentials',
    system: 'etcd',
    pattern: /x509: |tls: |etcdserver: (?:permission denied|user name is empty|authentication failed)/,
    client: /etcd|retry_interceptor|:2379\b/,
  },
  {
    name: 'etcd-join-member-silent',
    system: 'etcd',
    pattern: /etcd cluster is not healthy: failed to dial endpoint (\S+)/,
  },
  { name: 'etcd-quota', system: 'etcd', pattern: /mvcc: database space exceeded/ },
  { name: 'etcd-corrupt', system: 'etcd', pattern: /etcdserver: corrupt cluster/ },
  { name: 'etcd-no-leader', system: 'etcd', pattern: /etcdserver: no leader/ },
  { name: 'etcd-leader-changed', system: 'etcd', pattern: /etcdserver: leader changed/ },
  { name: 'etcd-timeout', system: 'etcd', pattern: /etcdserver: (?:request timed out|too many requests)/ },
  { name: 'etcd-change-refused', system: 'etcd', pattern: /etcdserver: (?:unhealthy cluster|re-configuration failed)/ },
  { name: 'etcd-address-taken', system: 'etcd', pattern: /etcdserver: Peer URLs already exists/ },
  {
    name: 'etcd-learner',
    system: 'etcd',
    pattern: /etcdserver: (?:can only promote a learner member which|too many learner|rpc not supported for learner)/,
  },
  { name: 'etcd-join-failed', system: 'etcd', pattern: /phase (?:check-etcd|control-plane-join\/etcd|etcd-join)/ },
  {
    name: 'etcd-no-answer',
    system: 'etcd',
    pattern: /dial tcp (\S+:\d+): |context deadline exceeded|etcd cluster is unavailable/,
    client: ETCDCTL,
  },
  { name: 'hashicorp-no-leader', system: 'hashicorp', pattern: /No cluster leader|active cluster node not found/ },
  {
    name: 'hashicorp-leader-changed',
    system: 'hashicorp',
    pattern: /leadership lost while committing log|node is not the leader/,
  },
  {
    name: 'hashicorp-no-servers',
    system: 'hashicorp',
    pattern: /No known Consul servers|No path to (?:region|datacenter)/,
  },
  { name: 'hashicorp-join-failed', system: 'hashicorp', pattern: /failed to join raft cluster/ },
  {
    name: 'hashicorp-credentials',
    system: 'hashicorp',
    pattern: /x509: |tls: |HTTP response to HTTPS client|HTTP request to an HTTPS server/,
    client: HASHICORP,
  },
  { name: 'hashicorp-sealed', system: 'hashicorp', pattern: /Vault is sealed/ },
  {
    name: 'hashicorp-no-answer',
    system: 'hashicorp',
    pattern: /dial tcp (\S+:\d+): |context deadline exceeded/,
    client: HASHICORP,
  },
] as const satisfies readonly Kind<string>[];

/** Servers log the same errors, but after a time or a level. */
const START =
  /^(?:Error[: ]|error(?::| execution phase)|Failed to (?:retrieve|query)|\* |The connection to|Unable to connect|Client sent an HTTP|No cluster leader$)/;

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
  const kind = kinds.find(({ pattern, client }: Kind) => pattern.test(text) && client?.test(whole) !== false);
  return (
    kind && {
      kind,
      tlsFault: tlsFaultIn(text),
      address: kind.pattern.exec(text)?.[1],
      product: products.find(([, pattern]) => pattern.test(whole))?.[0],
    }
  );
}
