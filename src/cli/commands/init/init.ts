import { randomBytes } from 'node:crypto';
import { isIPv6 } from 'node:net';
import { basename } from 'node:path';
import { DEFAULT_PORT } from '../../../adapter/supervisor/local-defaults.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import {
  formatHostPort,
  type HostPort,
  isLoopback,
  MAX_PORT,
  parseHostPort,
} from '../../../adapter/server/config/addresses.ts';
import { createAuthority } from '../../../adapter/server/config/authority.ts';
import { type Authority, DEFAULT_CONFIG } from '../../../adapter/server/config/cluster-config.ts';
import { parseConfig } from '../../../adapter/server/config/read-config.ts';
import { writeOutput } from '../../files/output-files.ts';
import { EXIT, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { describeOtherShells, quoteWord } from '../../terminal/shell-words.ts';

const SECRET_BYTES = 24;

/** The options of `whitewater init`. */
export interface InitFlags {
  readonly config: string;
  readonly faults?: true;
  /** False with `--no-tls`. */
  readonly tls: boolean;
  readonly json?: true;
}

interface PlannedNode extends HostPort {
  readonly id: NodeId;
}

/** Writes a new cluster.yml with one node for each host, and prints the next steps. Returns the exit code. */
export async function init(hosts: readonly string[], flags: InitFlags, terminal: Terminal): Promise<number> {
  const fail = (message: string): number => reportError(terminal, flags, message, EXIT.invalid);
  const planned = planNodes(hosts);
  if ('error' in planned) return fail(planned.error);
  const hasTls = flags.tls && planned.nodes.some(({ host }) => !isLoopback(host));
  const text =
    formatConfig(planned.nodes, flags.faults === true) + (hasTls ? formatAuthority(await createAuthority()) : '');
  // The reader knows further limits, such as the number of nodes.
  const read = parseConfig(text, flags.config, {});
  if ('error' in read) return fail(`These hosts give an invalid configuration: ${read.error}`);
  const problem = writeOutput({ path: flags.config, inputs: [], replaces: 'nothing', option: '--config' }, text);
  if (problem !== undefined) return fail(problem);
  const nodes = planned.nodes.map((node) => ({ node: node.id, address: formatHostPort(node) }));
  printResult(terminal, flags, { config: flags.config, nodes }, describeNextSteps(planned.nodes, flags.config, hasTls));
  return EXIT.ok;
}

function planNodes(hosts: readonly string[]): { readonly nodes: readonly PlannedNode[] } | { readonly error: string } {
  const places = [];
  for (const text of hosts) {
    const place = parseHost(text);
    if ('error' in place) return place;
    places.push(place);
  }
  const local = places.find(({ host }) => isLoopback(host));
  const remote = places.find(({ host }) => !isLoopback(host));
  if (local !== undefined && remote !== undefined) {
    return { error: `${remote.host} cannot reach a node at ${local.host}, so give its address in the network.` };
  }
  const keyOf = (host: string, port: number): string =>
    formatHostPort({ host: host === 'localhost' ? '127.0.0.1' : host, port });
  const given = places.flatMap(({ host, port, hasPort }) => (hasPort ? [keyOf(host, port)] : []));
  const repeated = given.find((key, at) => given.indexOf(key) < at);
  if (repeated !== undefined) return { error: `${repeated} is given twice, but each node needs its own port.` };
  const taken = new Set(given);
  const nodes = places.map(({ host, port, hasPort }, at) => {
    let free = port;
    if (!hasPort) while (taken.has(keyOf(host, free))) free += 1;
    taken.add(keyOf(host, free));
    return { id: `n${at + 1}`, host, port: free };
  });
  return { nodes };
}

function parseHost(text: string): (HostPort & { readonly hasPort: boolean }) | { readonly error: string } {
  const hasPort = !isIPv6(text) && /:\d+$/.test(text);
  const withPort = hasPort ? text : `${isIPv6(text) ? `[${text}]` : text}:${DEFAULT_PORT}`;
  const place = parseHostPort(withPort);
  // URLs read `3` as 0.0.0.3 and `10.0.1` as 10.0.0.1, but a person has meant something else.
  const isRewritten = place !== undefined && /^[\d.]+$/.test(place.host) && !withPort.startsWith(`${place.host}:`);
  if (place === undefined || isRewritten || !/^[\w:]/.test(place.host)) {
    const forms = `10.0.0.1, db1.example or 10.0.0.1:${DEFAULT_PORT} (with a port from 1 to ${MAX_PORT})`;
    return { error: `${JSON.stringify(text)} is not a host such as ${forms}.` };
  }
  if (place.host === '0.0.0.0' || place.host === '::') {
    return { error: `Other nodes cannot connect to ${place.host}, so give the address of one machine.` };
  }
  return { ...place, hasPort };
}

function formatConfig(nodes: readonly PlannedNode[], hasFaults: boolean): string {
  const createSecret = (): string => randomBytes(SECRET_BYTES).toString('hex');
  return `# All nodes use the same file. Keep it private, because it contains secrets.
# docs/reference/cluster-yml.md describes all fields.
nodes:
${nodes.map((node) => `  ${node.id}: '${formatHostPort(node)}'`).join('\n')}
# Clients and pages need the token.
token: '${createSecret()}'
# Only nodes need the peer secret.
peerSecret: '${createSecret()}'
# true allows clients to cut and slow links, and tabs to be members.
faults: ${hasFaults}
`;
}

function formatAuthority({ cert, key }: Required<Authority>): string {
  const indent = (pem: string): string => pem.replaceAll(/^(?=.)/gm, '    ');
  return `# TLS: each node issues its own certificate from this authority.
# Never install it in a browser or a system, because every node has its key.
authority:
  cert: |
${indent(cert)}  key: |
${indent(key)}`;
}

function describeNextSteps(nodes: readonly PlannedNode[], path: string, hasTls: boolean): string {
  const hosts = new Set(nodes.map(({ host }) => (isLoopback(host) ? '' : host)));
  const isLocal = hosts.has('');
  const pathOnHosts = isLocal ? path : basename(path);
  const serve = `whitewater serve${pathOnHosts === DEFAULT_CONFIG ? '' : ` --config ${quoteWord(pathOnHosts)}`}`;
  const width = Math.max(...nodes.map(({ host }) => host.length));
  const starts = nodes.map(({ id, host }) => {
    const command = hosts.size === nodes.length ? serve : `${serve} --id ${id}`;
    return isLocal ? `     ${command}` : `     on ${`${host}:`.padEnd(width + 1)}  ${command}`;
  });
  const first = nodes.slice(0, 1).map(formatHostPort).join('');
  const steps = [
    ...(isLocal ? [] : ['Copy the file to each machine. scp -p keeps it private.']),
    [isLocal ? 'Start each node in its own terminal:' : 'Start all nodes:', ...starts].join('\n'),
    `Check the cluster:\n     whitewater status --config ${quoteWord(path)}${describeOtherShells(path).replaceAll('\n', '\n   ')}`,
    hasTls
      ? `Open https://${first}, accept its certificate, and enter the token from the file.`
      : `Open http://${first} and enter the token from the file.`,
  ];
  return [
    `Wrote ${path}, with a new token${hasTls ? ', peer secret and certificate authority' : ' and a new peer secret'}.\n`,
    ...steps.map((step, at) => `${at + 1}. ${step}`),
    ...(isLocal || hasTls
      ? []
      : ['\nThe traffic is not encrypted, so others on the network can read the token and the values.']),
    '',
  ].join('\n');
}
