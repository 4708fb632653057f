import { listed } from '../../core/base/text.ts';
import type { TypedLogsNode } from './typed-logs.ts';
import type { Facts } from './read-facts.ts';
import { joinFacts, quote, type Reading, refuse, type TypedStatement } from './reading.ts';

type Stated = Extract<TypedStatement, { type: 'facts' }>;

/** Gives each node the facts of its own line and of the statements about it. */
export function withFacts(nodes: readonly TypedLogsNode[], reading: Reading): readonly TypedLogsNode[] {
  if (nodes.length === 0) return nodes;
  const known = reading.nodes.map(({ line, facts }) => joinFacts(line, facts));
  const add = (node: number, { line, facts }: Stated): void => {
    known[node] = joinFacts(line, [known[node] ?? {}, ...facts]);
  };
  const stated = reading.statements.filter((one) => one.type === 'facts');
  for (const one of stated) {
    if (one.name !== undefined) add(findNode(nodes, one.name, one.line, reading.notes), one);
  }
  const leaders = nodes.filter((_, node) => known[node]?.role === 'leader');
  const loose = stated.filter(({ name }) => name === undefined);
  const keys = loose.flatMap(({ facts }) => facts.flatMap((fact) => Object.keys(fact)));
  // The term and the commit index of a cluster are those of its leader. Other nodes can lag.
  const only = leaders.length === 1 && new Set(keys).size === keys.length ? leaders[0] : undefined;
  for (const one of loose) {
    const leader = only !== undefined && isBelowOther(one, nodes.indexOf(only), reading) ? undefined : only;
    const start = `Line ${one.line}, ${quote(one.text)},`;
    if (leader !== undefined) add(nodes.indexOf(leader), one);
    reading.notes.push(
      leader === undefined
        ? `${start} was left out, because it names no node. Write facts after a name, as in “${nodes[0]?.name} (term 4, commit 1)”.`
        : `${start} was read as a fact about the leader, ${leader.name}.`,
    );
  }
  const result = nodes.map((node, place) => nodeWith(node, known[place] ?? {}, reading));
  reading.notes.push(...noteRoles(result, known));
  return result;
}

function findNode(nodes: readonly TypedLogsNode[], name: string, line: number, notes: string[]): number {
  const exact = nodes.findIndex((node) => node.name === name);
  const place =
    exact >= 0 ? exact : nodes.findIndex((node) => [name.toLowerCase(), `n${name}`].includes(node.name.toLowerCase()));
  if (place >= 0) return place;
  const alike = nodes.findIndex((node) => shortName(node.name) === shortName(name));
  if (alike < 0) refuse(line, `no node is named ${quote(name)}. If its log is unknown, add the line “${name}: ?”.`);
  notes.push(`${quote(name)} in line ${line} was read as ${nodes[alike]?.name}.`);
  return alike;
}

/** `Server 2`, `S2` and `n2` are all `2`. */
export function shortName(name: string): string {
  return name.replace(/^(?:[ns]|node|server) ?(?=\d+$)/i, '');
}

/** Between the logs, a line belongs to the node above it rather than to the cluster. */
function isBelowOther({ line }: Stated, node: number, { nodes }: Reading): boolean {
  const next = nodes.findIndex((one) => one.line > line);
  return next > 0 && next - 1 !== node;
}

function nodeWith(node: TypedLogsNode, { role, ...facts }: Facts, { firstIndex, notes }: Reading): TypedLogsNode {
  const result = { ...node, ...facts, ...(role === 'leader' ? { isLeader: true } : {}) };
  if (facts.commitIndex === undefined || firstIndex === 1) return result;
  const commitIndex = Math.max(0, facts.commitIndex - firstIndex + 1);
  notes.push(`The commit index ${facts.commitIndex} is ${commitIndex} here.`);
  return { ...result, commitIndex };
}

function noteRoles(nodes: readonly TypedLogsNode[], known: readonly Facts[]): readonly string[] {
  const unused = nodes.flatMap(({ name }, node) => {
    const role = known[node]?.role;
    return role === undefined || role === 'leader' ? [] : [`${name} is a ${role}`];
  });
  const named = nodes.find(({ name, isDown }) => /\bleader\b/i.test(name) && !isDown);
  return [
    ...(unused.length > 0 ? [`The answers do not use that ${listed(unused)}.`] : []),
    ...(named !== undefined && nodes.every(({ isLeader }) => isLeader !== true)
      ? [`${quote(named.name)} is only a name here. To say that the node leads, write “${named.name} (leader)”.`]
      : []),
  ];
}
