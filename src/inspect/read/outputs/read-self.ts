// Reads the status of a single server: `vault status`, `consul info` and `nomad agent-info`.
import { productAt, type Role, type Row } from './observation.ts';
import { type Cells, numberOf } from './read-cells.ts';

/** Reads the fields of `vault status`, by their titles in its table. */
export function readVaultStatus(cells: Cells): Row | undefined {
  if (cells.sealed !== 'true' && cells.sealed !== 'false') return undefined;
  const index = numberOf(cells['raft committed index']);
  const active = cells['active node address'];
  const role = roleInVault(cells);
  return {
    command: 'self',
    product: 'vault',
    role,
    index,
    clusterId: /^[\da-f-]{36}$/.exec(cells['cluster id'] ?? '')?.[0],
    leaderAddress: /^\w+:\/\/\S+$/.exec(cells['ha cluster'] ?? '')?.[0],
    hasNoLeader: role === 'standby' && active === '<none>',
    hasOtherStorage: index === undefined && (cells['storage type'] ?? 'raft') !== 'raft',
  };
}

function roleInVault(cells: Cells): Role {
  if (cells['removed from cluster'] === 'true') return 'removed';
  if (cells.initialized === 'false') return 'uninitialized';
  if (cells.sealed === 'true') return 'sealed';
  return (['active', 'standby'] as const).find((mode) => mode === cells['ha mode']) ?? 'unsealed';
}

/** Reads the sections of `consul info` or `nomad agent-info`. Their keys come without underscores. */
export function readAgentInfo({
  consul,
  nomad,
  raft,
  client,
}: Readonly<Record<string, Cells | undefined>>): Row | undefined {
  if (consul?.server === 'false') return { command: 'self', product: 'consul', role: 'client' };
  if ((nomad ?? raft) === undefined && client?.knownservers !== undefined) {
    return { command: 'self', product: 'nomad', role: 'client' };
  }
  const role = (['leader', 'follower', 'candidate', 'shutdown'] as const).find(
    (state) => state === raft?.state?.toLowerCase(),
  );
  if (raft === undefined || role === undefined) return undefined;
  const leader = (nomad ?? consul)?.leaderaddr;
  return {
    command: 'self',
    product:
      (nomad && 'nomad') ??
      (consul && 'consul') ??
      productAt(/Address:([^\s}]+)/.exec(raft.latestconfiguration ?? '')?.[1]),
    role,
    index: numberOf(raft.lastlogindex),
    lastLogTerm: numberOf(raft.lastlogterm),
    leaderAddress: leader === '' ? undefined : leader,
    hasNoLeader: role === 'candidate' || role === 'shutdown' || (role === 'follower' && leader === ''),
    hasNoMembers: raft.latestconfiguration === '[]',
  };
}

/** Options of kubectl, docker and ssh, with the values of those that take one. */
const OPTIONS = / (?:-[nceulp]|--(?:namespace|container|context|env|user)) \S+| -\S+/g;
const SCOPES = / (?:-[ncp]|--(?:namespace|container|context))[= ](\S+)/g;

/** These outputs do not name their server, but the command line can. */
export function serverAskedBy(typed: string): Pick<Row, 'name' | 'endpoints' | 'promptHost' | 'scope'> {
  if (/\b(?:for|foreach|xargs) /i.test(typed)) return {};
  const address = /(?:-address|-http-addr|_ADDR)[= ]["']?([^\s"';]+)/.exec(typed)?.[1];
  if (address?.includes('$') === true) return {};
  if (address !== undefined && !/localhost|127\.0\.0\.1\b|\[::1\]/.test(address)) return { endpoints: [address] };
  const name = /\b(?:exec|ssh) (?:pod\/|\w+@)?([\w.-]+) (?:vault|consul|nomad) /.exec(
    typed.replaceAll(OPTIONS, ''),
  )?.[1];
  const scope = [...Array.from(typed.matchAll(SCOPES), ([, value]) => value), address].join(' ').trim();
  return { name, scope: name && scope, promptHost: /^\[?[\w.-]+@([\w.-]+)/.exec(typed)?.[1] };
}
