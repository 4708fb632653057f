import { isDeepStrictEqual } from 'node:util';
import type { DrawnLog, DrawnPanel, Look } from './drawn-state.ts';
import type { TrueNode, TrueState } from './true-state.ts';

/** Names each thing that the page draws otherwise than the nodes have it. */
export function findDifferences({ stage, panel, run }: Look, state: TrueState): readonly string[] {
  const differences: string[] = [];
  const compare: Compare = (what, drawn, real) => {
    if (isDeepStrictEqual(drawn, real)) return;
    differences.push(`${what}: drawn ${JSON.stringify(drawn)}, but it is ${JSON.stringify(real)}`);
  };
  const isSteady = [...state.values()].every((node) => node !== undefined);
  if (isSteady) compare('the nodes on the stage', stage.map(({ id }) => id).sort(), [...state.keys()].sort());
  for (const [id, node] of state) {
    if (node === undefined) continue;
    const mark = stage.find((one) => one.id === id);
    compare(`the status of ${id}`, mark?.status, node.status === 'up' ? node.role : node.status);
    if (node.role !== undefined) compare(`the role of ${id}`, mark?.role, node.role);
    if (mark?.term !== undefined) compare(`the term of ${id}`, mark.term, node.term);
    const log = panel?.logs.find((one) => one.id === id);
    if (panel !== undefined) compareLog(compare, id, log, panel.indexes, node);
  }
  if (panel === undefined) return differences;
  const asked = run.actions.flatMap(({ action }) =>
    action.type === 'change-membership' && 'node' in action.change ? [action.change.node] : [],
  );
  const neverChanged = panel.removed.filter((id) => !asked.includes(id));
  compare('the nodes that are struck out without a change of members', neverChanged, []);
  if (isSteady) compareKeys(compare, panel, state);
  return differences;
}

type Compare = (what: string, drawn: unknown, real: unknown) => void;

function compareLog(
  compare: Compare,
  id: string,
  drawn: DrawnLog | undefined,
  indexes: readonly number[],
  { log, baseIndex, commitIndex, status }: TrueNode,
): void {
  const visible = log.filter(({ index }) => indexes.includes(index));
  const places = (entries: readonly { index: number; term: number }[] = []): readonly string[] =>
    entries.map(({ index, term }) => `${index} in term ${term}`);
  compare(`the entries of ${id}`, places(drawn?.cells), places(visible));
  compare(`the end of the log of ${id} has a column`, (indexes.at(-1) ?? 0) >= (log.at(-1)?.index ?? 0), true);
  compare(`the commit bar of ${id}`, drawn?.commitIndex, commitIndex);
  compare(`the snapshot of ${id}`, drawn?.baseIndex, baseIndex);
  for (const { index, text, isFilled } of drawn?.cells ?? []) {
    const command = visible.find((entry) => entry.index === index)?.command;
    if (command !== undefined && text !== '' && !text.includes('…')) compare(`entry ${index} of ${id}`, text, command);
    // A node that is down has no commit index.
    if (status !== 'down') compare(`entry ${index} of ${id} is filled`, isFilled, index <= commitIndex);
  }
}

function compareKeys(compare: Compare, { rows, removed, summary, hasNote }: DrawnPanel, state: TrueState): void {
  const shown = new Map(
    [...state].flatMap(([id, node]) =>
      node === undefined || node.status === 'down' || removed.includes(id) ? [] : [[id, node] as const],
    ),
  );
  const nodes = [...shown.values()];
  const keys = [...new Set(nodes.flatMap(({ store }) => Object.keys(store)))].sort();
  compare(
    'the listed keys that no node has',
    rows.filter(({ key }) => !keys.includes(key)),
    [],
  );
  if (!hasNote) compare('a key is listed', rows.length > 0, keys.length > 0);
  const newest = nodes.find((node) => nodes.every(({ lastApplied }) => lastApplied <= node.lastApplied))?.store ?? {};
  for (const { key, groups } of rows) {
    compare(`the newest value of ${key}`, groups[0]?.value, newest[key]);
    // Nodes without the key form two groups if some of them have its entry: "not applied" and "missing".
    const byValue = Map.groupBy(groups, ({ value }) => value);
    const drawnCount = groups.filter(({ value }) => value !== undefined).length + Number(byValue.has(undefined));
    compare(`the number of values of ${key}`, drawnCount, new Set(nodes.map(({ store }) => store[key])).size);
    for (const [value, same] of byValue) {
      const real = [...shown].flatMap(([id, { store }]) => (store[key] === value ? id : [])).sort();
      const drawn = same.map(({ holders }) => holders.match(/n\d+/g) ?? Number(/\d+/.exec(holders)?.[0] ?? shown.size));
      const count = drawn.reduce<number>((sum, one) => sum + (typeof one === 'number' ? one : one.length), 0);
      const names = drawn.flatMap((one) => (typeof one === 'number' ? [] : one)).sort();
      const areNamed = names.length === count;
      compare(`the nodes with ${key}=${value}`, areNamed ? names : count, areNamed ? real : real.length);
    }
  }

  const differing = [...shown].flatMap(([id, { store }]) => {
    const count = keys.filter((key) => store[key] !== newest[key]).length;
    return count === 0 ? [] : [{ id, count }];
  });
  const says = (pattern: RegExp): void => compare(`"${summary}" matches ${pattern}`, pattern.test(summary), true);
  if (nodes.length === 0) says(/^(All nodes are down|No keys are known)/);
  else if (differing.length > 0) {
    for (const { id, count } of differing) says(new RegExp(`(${id}|\\d nodes)\\b[^;.]* in ${count} key`));
  } else if (keys.length > 0) {
    const who = nodes.length === 1 ? '' : `(${nodes.length === 2 ? 'Both' : `All ${nodes.length}`}) [a-z ]*agree on `;
    says(new RegExp(`^${who}${keys.length} key`));
  } else says(/^(No keys\.|The keys return|Entry \d+ is committed, but)/);
  if (nodes.some(({ status }) => status === 'paused')) says(/^(?!.*running nodes)/);
}
