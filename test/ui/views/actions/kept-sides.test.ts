import * as fc from 'fast-check';
import { assert, expect, it } from 'vitest';
import { type Action, withoutMoved } from '../../../../src/core/run/action.ts';
import { isAlone, sideOf, sidesOf } from '../../../../src/core/run/links.ts';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { nextNode, nodeIds, type World, worldAfter } from '../../../../src/core/run/world.ts';
import { fold, initialView } from '../../../../src/core/timeline/view/fold.ts';
import type { View } from '../../../../src/core/timeline/view/view.ts';
import { planStarts } from '../../../../src/play/control/commands/plan-starts.ts';
import { itemOfKey } from '../../../../src/ui/views/actions/action-list.ts';
import { joinSide } from '../../../../src/ui/views/stage/gestures/join-side.ts';
import { seedOr } from '../../../support/scale.ts';

const nodes = nodeIds(7);
const node = fc.constantFrom(...nodes);
const start = initialView({ ...defaultRunConfig, nodes: nodes.length });

const fault = fc.oneof(
  node.map((one): Action => ({ type: 'isolate', node: one })),
  node.map((one): Action => ({ type: 'kill', node: one })),
  fc
    .uniqueArray(node, { minLength: 2, maxLength: 2 })
    .map(([from = '', to = '']): Action => ({ type: 'cut', links: [{ from, to }] })),
);
const split = fc.array(fc.nat(3), { minLength: nodes.length, maxLength: nodes.length }).map((sides): Action => ({
  type: 'split',
  groups: [0, 1, 2, 3].map((side) => nodes.filter((_, at) => sides[at] === side)),
}));

/** The sides of all nodes but one. A path through that node counts. */
function listSidesWithout(world: World, leftOut: string): readonly string[] {
  const sides = sidesOf(world).map((side) => side.filter((id) => id !== leftOut).sort());
  return sides.flatMap((side) => (side.length === 0 ? [] : side.join())).sort();
}

it('Add and Reconnect join no two sides of a partition, apart from the reconnected node', async () => {
  const counts = { additions: 0, reconnections: 0 };
  const clicks = fc.array(fc.record({ isAdd: fc.boolean(), choice: fc.nat() }), { minLength: 1, maxLength: 5 });
  const property = fc.property(split, fc.array(fault, { maxLength: 4 }), clicks, (first, faults, all) => {
    let world = worldAfter(start.world, [first, ...faults]);
    for (const { isAdd, choice } of all) {
      const before = world;
      const choices = isAdd ? world.nodes : world.nodes.filter((id) => isAlone(before, id));
      const chosen = choices[choice % choices.length];
      if (chosen === undefined) continue;
      const moved = isAdd ? nextNode(world) : chosen;
      if (isAdd) {
        world = worldAfter(world, planStarts(world, { type: 'add-voter', node: moved }, chosen, { keepsSides: true }));
        expect(sideOf(world, moved)).toContain(chosen);
        if (sidesOf(before).length > 1) counts.additions += 1;
      } else {
        const item = itemOfKey({ ...start, world }, moved, 'H', {});
        assert(item?.label === 'Reconnect' && item.reason === undefined);
        world = worldAfter(world, [item.action]);
        const side = sideOf(world, moved);
        const joined = world.nodes.filter((id) => id !== moved && side.includes(id));
        expect(joined).not.toEqual([]);
        if (sidesOf(before).length > 2) {
          expect([item.action]).toEqual(joinSide(before, moved, joined).map(withoutMoved));
          counts.reconnections += 1;
        }
      }
      expect(listSidesWithout(world, moved)).toEqual(listSidesWithout(before, moved));
    }
  });
  await fc.assert(property, { seed: seedOr(1), numRuns: 100 });
  expect(Math.min(counts.additions, counts.reconnections)).toBeGreaterThan(20);
});

function after(view: View, actions: readonly Action[], more = {}): View {
  return fold(
    view,
    actions.map((action) => ({ atUs: 1, actor: 'cluster', event: { type: 'action', action, ...more } })),
  );
}

function reconnect(view: View, lone: string): View {
  const item = itemOfKey(view, lone, 'H', {});
  assert(item?.label === 'Reconnect');
  return after(view, [item.action]);
}

it('isolating a node and reconnecting it restores the sides', async () => {
  const property = fc.property(split, fc.uniqueArray(node, { maxLength: 4 }), node, (first, killed, chosen) => {
    const before = after(start, [first, ...killed.map((one): Action => ({ type: 'kill', node: one }))]);
    fc.pre(!isAlone(before.world, chosen));
    const { world } = reconnect(after(before, [{ type: 'isolate', node: chosen }]), chosen);
    expect(world.cuts).toEqual(before.world.cuts);
  });
  await fc.assert(property, { seed: seedOr(1), numRuns: 200 });
});

it('a node that a page has found alone in a real cluster joins the largest side', () => {
  const groups = [nodes.slice(0, 2), nodes.slice(2)];
  const found = after(
    start,
    [
      { type: 'split', groups },
      { type: 'isolate', node: 'n1' },
    ],
    { isInitial: true },
  );
  expect(sideOf(reconnect(found, 'n1').world, 'n1')).toHaveLength(6);
});
