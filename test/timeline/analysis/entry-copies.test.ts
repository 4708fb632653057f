import { List } from 'immutable';
import { expect, test } from 'vitest';
import { type Configuration, configurationOf, type Entry } from '../../../src/raft/types.ts';
import { countCopies } from '../../../src/timeline/analysis/entry-copies.ts';
import { initialView } from '../../../src/timeline/view/fold.ts';
import { defaultRunConfig } from '../../../src/timeline/run/run.ts';
import type { NodeView, View } from '../../../src/timeline/view/view.ts';

const logOf = (term: number): List<Entry> => List<Entry>([{ type: 'no-op', index: 1, term }]);
const held = { log: logOf(2), durableIndex: 1 };

function viewWith(configuration: Configuration, changes: Readonly<Record<string, Partial<NodeView>>>): View {
  const view = initialView(defaultRunConfig);
  const nodes = Object.values(view.nodes).map(
    (node) => [node.id, { ...node, configuration, ...changes[node.id] }] as const,
  );
  return { ...view, nodes: Object.fromEntries(nodes) };
}

test('only voters that have the same entry on disk count', () => {
  const configuration = { ...configurationOf(['n1', 'n2', 'n3', 'n4']), learners: ['n5'] };
  const view = viewWith(configuration, { n1: held, n2: { log: logOf(2) }, n3: { ...held, log: logOf(1) }, n5: held });
  expect(countCopies(view, 1, 2)).toEqual({ held: 1, needed: 3, voters: 4 });
});

test('a snapshot counts for the committed entry, and not for one that was overwritten', () => {
  const compacted = viewWith(configurationOf(['n1', 'n2', 'n3']), { n1: { base: { index: 5, term: 2 } } });
  const view = { ...compacted, committed: [{ term: 2, from: 1, to: 5 }] };
  expect([2, 1].map((term) => countCopies(view, 1, term).held)).toEqual([1, 0]);
});

test('a joint configuration reports the voters that lack more copies (§6)', () => {
  const configuration = { ...configurationOf(['n1', 'n2', 'n3']), outgoing: ['n3', 'n4', 'n5'] };
  expect(countCopies(viewWith(configuration, { n1: held, n2: held }), 1, 2)).toEqual({ held: 0, needed: 2, voters: 3 });
});
