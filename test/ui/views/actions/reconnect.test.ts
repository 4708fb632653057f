import * as fc from 'fast-check';
import { assert, describe, expect, it } from 'vitest';
import type { Action } from '../../../../src/core/run/action.ts';
import { inverseOf } from '../../../../src/core/run/inverse.ts';
import { isAlone, linksBetween, linksOfKeys, sideOf, sidesOf } from '../../../../src/core/run/links.ts';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { changeWorld, nextNode, type World, worldAfter } from '../../../../src/core/run/world.ts';
import type { ActionEvent } from '../../../../src/core/timeline/events/event.ts';
import { fold, initialView } from '../../../../src/core/timeline/view/fold.ts';
import type { View } from '../../../../src/core/timeline/view/view.ts';
import { itemOfKey } from '../../../../src/ui/views/actions/action-list.ts';
import { seedOr } from '../../../support/scale.ts';

const start = (nodes: number): View => initialView({ ...defaultRunConfig, nodes });
const record = (view: View, event: Omit<ActionEvent, 'type'>): View =>
  fold(view, [{ atUs: 1, actor: 'cluster', event: { type: 'action', ...event } }]);

const simulated = (view: View, action: Action): View => record(view, { action });

/** Each node of a real cluster reports the change of its own links, with the command. */
const real = (view: View, action: Action): View => reportParts(view, action, {});

function reportParts(view: View, action: Action, tag: { readonly id?: string; readonly isUndo?: true }): View {
  if (action.type === 'flap' || action.type === 'start-node') return simulated(view, action);
  const command = { id: String(view.eventCount), action, ...tag };
  const [was, is] = [view.world.cuts, changeWorld(view.world, action, 1).cuts];
  const parts = view.world.nodes.flatMap((node) =>
    (
      [
        ['cut', is.difference(was)],
        ['heal', was.difference(is)],
      ] as const
    ).map(([type, keys]) => ({ type, links: linksOfKeys([...keys]).filter(({ from }) => from === node) })),
  );
  return parts.reduce((next, part) => (part.links.length > 0 ? record(next, { action: part, command }) : next), view);
}

function reconnect(view: View, node: string, perform = simulated): View {
  const item = itemOfKey(view, node, 'H', {});
  assert(item?.label === 'Reconnect' && item.reason === undefined, item?.reason);
  return [item.action, ...(item.followUps ?? [])].reduce(perform, view);
}

const isolate = (node: string): Action => ({ type: 'isolate', node });
const cut = (node: string, ...others: string[]): Action => ({ type: 'cut', links: linksBetween(node, others) });
const split = (...groups: string[]): Action => ({ type: 'split', groups: groups.map((group) => group.split(' ')) });
const play = (...actions: Action[]): View => actions.reduce(simulated, start(5));
const sides = ({ world }: View): string =>
  sidesOf(world)
    .map((side) => side.toSorted().join(' '))
    .join(' | ');
const linksOf = ({ cuts, flaps }: World) => ({
  cuts: [...cuts].sort(),
  flaps: Object.entries(flaps)
    .map(([key, { downMs }]) => `${key} ${downMs}`)
    .sort(),
});

/** Plays the clicks without some isolations. Such a node is cut from an added one only if that starts on another side than its own. */
function playWithout(nodes: number, clicks: readonly Action[], leftOut: ReadonlySet<Action>): World {
  let [world, open] = [start(nodes).world, start(nodes).world];
  for (const click of clicks) {
    if (click.type === 'isolate') {
      if (!leftOut.has(click)) world = changeWorld(world, click, 1);
      continue;
    }
    let played = click;
    if (click.type === 'start-node') {
      const { cutFrom = [] } = click;
      const side = sidesOf(open)
        .filter((group) => group.some((id) => !cutFrom.includes(id)))
        .flat();
      const isolated = isolatedAt.get(click) ?? new Map<string, Action>();
      const isHome = (id: string): boolean => isolated.has(id) && side.includes(id);
      open = changeWorld(open, { ...click, cutFrom: cutFrom.filter((id) => !isHome(id)) }, 1);
      played = { ...click, cutFrom: cutFrom.filter((id) => !(isHome(id) && leftOut.has(isolated.get(id) ?? click))) };
    } else open = changeWorld(open, click, 1);
    world = changeWorld(world, played, 1);
  }
  return world;
}

/** The isolations that stood when a node was added. */
const isolatedAt = new WeakMap<Action, ReadonlyMap<string, Action>>();

const click = fc.record({
  kind: fc.constantFrom(
    ...(['split', 'cut', 'one-way', 'flap', 'add', 'isolate', 'isolate', 'reconnect', 'reconnect'] as const),
  ),
  one: fc.nat(),
  other: fc.nat(),
});

it.each([
  ['a simulated cluster', simulated],
  ['a real cluster', real],
])('Reconnect leaves %s as the same clicks would without that Isolate', async (name, perform) => {
  const counts = { all: 0, besideOthers: 0, afterAdd: 0, withFlaps: 0 };
  const clickList = fc.array(click, { minLength: 8, maxLength: 24 });
  const property = fc.property(fc.integer({ min: 3, max: 9 }), clickList, (size, all) => {
    let view = start(size);
    const clicks: Action[] = [];
    const standing = new Map<string, Action>();
    const leftOut = new Set<Action>();
    for (const { kind, one, other } of all) {
      const { world } = view;
      const pick = (nodes: readonly string[], choice: number) => nodes[choice % nodes.length];
      const connected = world.nodes.filter((id) => !isAlone(world, id));
      const node = pick(kind === 'reconnect' ? [...standing.keys()] : connected, one);
      if (node === undefined) continue;
      const isolation = standing.get(node);
      if (isolation !== undefined) {
        const expected = playWithout(size, clicks, new Set([...leftOut, isolation]));
        // There is nothing to take back, so the button chooses a side.
        if (isAlone(expected, node)) continue;
        view = reconnect(view, node, perform);
        expect(linksOf(view.world)).toEqual(linksOf(expected));
        leftOut.add(isolation);
        standing.delete(node);
        counts.all += 1;
        if (standing.size > 0) counts.besideOthers += 1;
        if (clicks.slice(clicks.indexOf(isolation)).some(({ type }) => type === 'start-node')) counts.afterAdd += 1;
        if (Object.keys(world.flaps).some((key) => key.split('>').includes(node))) counts.withFlaps += 1;
        continue;
      }
      const others = (kind === 'flap' ? world.nodes : connected).filter((id) => id !== node);
      const links = linksBetween(node, [pick(others, other) ?? '']);
      const groups = [0, 1, 2].map((side) => world.nodes.filter((_, at) => Math.floor(other / 3 ** at) % 3 === side));
      const cutFrom = world.nodes.filter((id) => !sideOf(world, node).includes(id));
      const action = (
        {
          split: standing.size === 0 ? { type: 'split', groups } : undefined,
          cut: { type: 'cut', links },
          'one-way': { type: 'cut', links: links.slice(1) },
          // Real nodes have no flapping links.
          flap: perform === real ? undefined : { type: 'flap', links, downMs: 100 + (one % 2), upMs: 400 },
          add: world.nodes.length < 9 ? { type: 'start-node', node: nextNode(world), cutFrom } : undefined,
          isolate: isolate(node),
          reconnect: undefined,
        } satisfies Record<string, Action | undefined>
      )[kind];
      if (action === undefined || worldAfter(world, [action]) === world) continue;
      view = perform(view, action);
      clicks.push(action);
      if (kind === 'add') isolatedAt.set(action, new Map(standing));
      if (kind === 'isolate') standing.set(node, action);
    }
  });
  await fc.assert(property, { seed: seedOr(1), numRuns: 400 });
  expect(Math.min(counts.besideOthers, counts.afterAdd)).toBeGreaterThan(30);
  if (name === 'a simulated cluster') expect(counts.withFlaps).toBeGreaterThan(30);
});

it('Reconnect on a node that only isolations have left alone names the nodes to reconnect', () => {
  const view = play(split('n1 n5', 'n2 n3 n4'), isolate('n2'), isolate('n4'), isolate('n1'));
  expect(['n3', 'n5'].map((node) => itemOfKey(view, node, 'H', {})?.reason)).toEqual([
    'n3 is alone because n2 and n4 are isolated. Reconnect n2 or n4.',
    'n5 is alone because n1 is isolated. Reconnect n1.',
  ]);
});

it('a clog outlasts Isolate and Reconnect', () => {
  const view = play({ type: 'clog', links: linksBetween('n1', ['n2']), forMs: 500 }, isolate('n1'));
  expect(reconnect(view, 'n1').world.clogs).toEqual(view.world.clogs);
});

describe('Reconnect does the same again on a real cluster after Undo of', () => {
  const heal = (node: string, ...others: string[]): Action => ({ type: 'heal', links: linksBetween(node, others) });
  const apart = split('n1 n5', 'n2 n3 n4');
  const isolated = [apart, isolate('n2'), isolate('n4')];
  const buttons = (view: View) => view.world.nodes.map((node) => itemOfKey(view, node, 'H', {}));

  it.each<readonly [string, readonly Action[], readonly Action[]]>([
    ['Reconnect', [cut('n1', 'n2'), isolate('n1'), isolate('n3')], [heal('n1', 'n4', 'n5')]],
    ['each click on a side of two', [apart], [isolate('n5'), heal('n5', 'n1'), isolate('n1'), heal('n1', 'n5')]],
    ['Heal all', isolated, [{ type: 'heal', links: undefined }]],
    ['a split', isolated, [split('n1 n2 n4', 'n3 n5')]],
    ['a heal of one link', isolated, [heal('n2', 'n1'), cut('n1', 'n5')]],
  ])('%s', (_, earlier, clicks) => {
    const undoAfter = (before: View, [action, ...later]: readonly Action[]): View => {
      if (action === undefined) return before;
      const after = undoAfter(real(before, action), later);
      const tag = { id: `undo ${after.eventCount}`, isUndo: true } as const;
      const undone = inverseOf(before.world, action, 1).reduce((view, one) => reportParts(view, one, tag), after);
      expect(buttons(undone)).toEqual(buttons(before));
      return undone;
    };
    undoAfter(earlier.reduce(real, start(5)), clicks);
  });
});

it('the part of a real node that falls silent during an Isolate belongs to it, although it names no command', () => {
  const command = { id: 'isolate', action: isolate('n1') };
  const links = linksBetween('n1', ['n2', 'n3', 'n4', 'n5']);
  const answered = record(start(5), {
    action: { type: 'cut', links: links.filter(({ from }) => from !== 'n3') },
    command,
  });
  const view = record(answered, { action: { type: 'cut', links: [{ from: 'n3', to: 'n1' }] } });
  expect(linksOf(reconnect(view, 'n1', real).world).cuts).toEqual([]);
});

it('a node that reports an unknown cut together with its part of an isolation adds only that cut', () => {
  const links = ['n1', 'n2'].map((to) => ({ from: 'n3', to }));
  const view = record(real(start(5), isolate('n1')), { action: { type: 'cut', links }, isInitial: true });
  expect(linksOf(reconnect(view, 'n1', real).world).cuts).toEqual(['n3>n2']);
});

it('cuts that a node reports again after a reload change no isolation', () => {
  const view = record(play(cut('n1', 'n2'), isolate('n1')), { action: cut('n1', 'n2', 'n3'), isInitial: true });
  expect(linksOf(reconnect(view, 'n1').world).cuts).toEqual(['n1>n2', 'n2>n1']);
});

describe('Reconnect chooses a side, but no isolated node,', () => {
  it.each([
    ['for a node that cuts have left alone', [split('n1 n2', 'n3 n4 n5'), cut('n1', 'n2')], 'n1 n2 | n3 n4 n5'],
    ['after a later split', [isolate('n1'), split('n1', 'n2 n3', 'n4 n5')], 'n1 n2 n3 | n4 n5'],
    [
      'after a heal of one of its links',
      [cut('n1', 'n2'), isolate('n1'), { type: 'heal', links: linksBetween('n1', ['n3']) }, cut('n1', 'n3')],
      'n1 n2 n3 n4 n5',
    ],
    [
      'where taking back would heal nothing',
      [split('n1 n2 n3', 'n4 n5'), cut('n1', 'n3'), isolate('n1'), isolate('n2')],
      'n1 n3 | n2 | n4 n5',
    ],
    [
      'although its former side is one',
      [split('n1 n2 n3', 'n4 n5'), cut('n1', 'n3'), cut('n1', 'n2'), isolate('n2'), isolate('n4')],
      'n1 n3 | n2 | n4 | n5',
    ],
  ] as const)('%s', (_, actions, expected) => {
    expect(sides(reconnect(play(...actions), 'n1'))).toBe(expected);
  });
});

it('a node that was dropped on another side stays apart from a node that returns to its former side', () => {
  const drop: Action = { type: 'heal', links: linksBetween('n2', ['n1', 'n5']) };
  const view = play(split('n1 n5', 'n2 n3 n4'), isolate('n2'), isolate('n4'), drop);
  expect(sides(reconnect(view, 'n4'))).toBe('n1 n2 n5 | n3 n4');
});
