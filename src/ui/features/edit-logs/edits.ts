import type { EntryPlace, Log, Position, PositionNode } from '../../../learn/typed-logs/position.ts';

/** An entry of the grid, or the free place after a log. */
export type Cell = EntryPlace;

export function changeNode(position: Position, node: number, change: Partial<PositionNode>): Position {
  return { nodes: position.nodes.map((one, place) => (place === node ? { ...one, ...change } : one)) };
}

/** Replaces `count` entries, from that cell on, with entries of these terms. */
export function spliceLog(position: Position, { node, index }: Cell, count: number, terms: Log = []): Position {
  const log = position.nodes[node]?.log ?? [];
  return changeNode(position, node, { log: [...log.slice(0, index - 1), ...terms, ...log.slice(index - 1 + count)] });
}

/** Adds a node with an empty log. Its name continues those of the others: n4 after n3, S6 after S5, g after f. */
export function addNode({ nodes }: Position): Position {
  const last = nodes.at(-1)?.name ?? '';
  const [, stem = 'n', number = nodes.length] = /^(\D*)(\d{1,3})$/.exec(last) ?? [];
  const names = [
    ...(/^[a-y]$/i.test(last) ? [String.fromCodePoint((last.codePointAt(0) ?? 0) + 1)] : []),
    ...Array.from({ length: nodes.length + 1 }, (_, step) => `${stem}${Number(number) + step + 1}`),
  ];
  const name = names.find((free) => nodes.every((node) => node.name.toLowerCase() !== free.toLowerCase())) ?? '';
  return { nodes: [...nodes, { name, log: [], isDown: false }] };
}

/** Nodes that are named n1, n2, … in order stay so, because a run names them that way. */
export function removeNode({ nodes }: Position, node: number): Position {
  const rest = nodes.filter((_, place) => place !== node);
  const isNumbered = nodes.every(({ name }, place) => name === `n${place + 1}`);
  return { nodes: isNumbered ? rest.map(numberNode) : rest };
}

function numberNode(node: PositionNode, place: number): PositionNode {
  return { ...node, name: `n${place + 1}` };
}
