import * as fc from 'fast-check';
import { parse } from 'valibot';
import { assert, describe, expect, it } from 'vitest';
import { unknownNode } from '../../../../src/core/run-input/validate-action.ts';
import { type Action, movedBy, withoutMoved } from '../../../../src/core/run/action.ts';
import { inverseOf } from '../../../../src/core/run/inverse.ts';
import { isAlone, linksBetween, linksOfKeys, sideOf, sidesOf } from '../../../../src/core/run/links.ts';
import { actionSchema } from '../../../../src/core/run/run-schema.ts';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { changeWorld, nextNode, type World, worldAfter } from '../../../../src/core/run/world.ts';
import type { ActionEvent } from '../../../../src/core/timeline/events/event.ts';
import { fold, initialView } from '../../../../src/core/timeline/view/fold.ts';
import type { View } from '../../../../src/core/timeline/view/view.ts';
import { itemOfKey } from '../../../../src/ui/views/actions/action-list.ts';
import { cutOff } from '../../../../src/ui/views/stage/cut-off.ts';
import { joinSide } from '../../../../src/ui/views/stage/gestures/join-side.ts';
import { planDrag } from '../../../../src/ui/views/stage/gestures/plan-drag.ts';
import { seedOr } from '../../../support/scale.ts';
import { LAPTOP, stageOf } from '../stage/gestures/drawn-stage.ts';

const start = (nodes: number): View => initialView({ ...defaultRunConfig, nodes });
const record = (view: View, event: Omit<ActionEvent, 'type'>): View =>
  fold(view, [{ atUs: 1, actor: 'cluster', event: { type: 'action', ...event } }]);

const simulated = (view: View, action: Action): View => record(view, { action });

/** Each node of a real cluster reports the change of its own links, with the command. */
const real = (view: View, action: Action): View => reportParts(view, action, {});

function reportParts(view: View, action: Action, tag: { readonly id?: string; readonly isUndo?: true }): View {
  if (action.type === 'flap' || action.type === 'start-node') return simulated(view, action);
  const moved = movedBy(action);
  const command = { id: String(view.eventCount), action: withoutMoved(action), ...(moved && { moved }), ...tag };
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

const endsOf = (key: string): readonly string[] => key.split('>');
const keysBetween = (node: string, others: readonly string[]): ReadonlySet<string> =>
  new Set(others.flatMap((other) => (other === node ? [] : [`${node}>${other}`, `${other}>${node}`])));

/** Notes for each isolated node the links that it has left. It reads no action, and so no `moved`. */
class LeftLinks {
  readonly #links = new Map<string, ReadonlySet<string>>();

  get isolated(): readonly string[] {
    return [...this.#links.keys()];
  }

  isolate({ nodes, cuts }: World, node: string): void {
    const isLeft = (key: string): boolean => !cuts.has(key) || this.#links.values().some((left) => left.has(key));
    this.#links.set(node, new Set([...keysBetween(node, nodes)].filter(isLeft)));
  }

  /** The links that lead to no other isolated node. */
  listRemaining(node: string): ReadonlySet<string> {
    return (this.#links.get(node) ?? new Set<string>()).difference(keysBetween(node, this.isolated));
  }

  takeBack(node: string): void {
    this.#links.delete(node);
  }

  takeAway(gone: readonly string[]): void {
    for (const node of gone) this.#links.delete(node);
    for (const [node, left] of this.#links) this.#links.set(node, left.difference(keysBetween(node, gone)));
  }
}

const gesture = fc.record({
  kind: fc.constantFrom(
    ...(['loop', 'line', 'drag', 'drag', 'cut', 'isolate', 'isolate', 'isolate', 'reconnect', 'reconnect'] as const),
  ),
  one: fc.nat(),
  other: fc.nat(),
});

/** A layout takes milliseconds, so the nodes keep their places on the ring. */
const rings = [3, 4, 5, 6, 7, 8, 9].map((size) => stageOf([], size).layout);

/** The nodes on the smaller side of a line from the top of the stage to its bottom. */
function drawLine(world: World, one: number, other: number): readonly string[] {
  const layout = rings[world.nodes.length - 3];
  assert(layout !== undefined);
  const xOf = (choice: number): number => (layout.nodes[choice % layout.nodes.length]?.x ?? 0) + layout.nodeRadius;
  const points = [
    { x: xOf(one), y: 0 },
    { x: xOf(other), y: LAPTOP.height },
  ];
  const plan = planDrag({ type: 'line', points }, layout, world);
  return plan.type === 'line' ? plan.nodes : [];
}

it.each([
  ['a simulated cluster', simulated],
  ['a real cluster', real],
])(
  'after loops, lines and drags on %s, Reconnect opens only the links that the node has left and not lost',
  async (_, perform) => {
    const counts = { loop: 0, line: 0, drag: 0, chosen: 0 };
    const gestures = fc.array(gesture, { minLength: 12, maxLength: 24 });
    const property = fc.property(fc.integer({ min: 3, max: 9 }), gestures, (size, all) => {
      let view = start(size);
      const model = new LeftLinks();
      const outlasted = new Map<string, 'loop' | 'line' | 'drag'>();
      for (const { kind, one, other } of all) {
        const { world } = view;
        const pick = (nodes: readonly string[], choice: number) => nodes[choice % nodes.length];
        const connected = world.nodes.filter((id) => !isAlone(world, id));
        const node = pick(kind === 'reconnect' ? model.isolated : kind === 'drag' ? world.nodes : connected, one);
        if (node === undefined) continue;
        if (kind === 'isolate') {
          model.isolate(world, node);
          outlasted.delete(node);
          view = perform(view, isolate(node));
        } else if (kind === 'cut') {
          const to =
            pick(
              connected.filter((id) => id !== node),
              other,
            ) ?? '';
          view = perform(view, { type: 'cut', links: linksBetween(node, [to]).slice(one % 2) });
        } else if (kind === 'reconnect') {
          const remaining = model.listRemaining(node);
          view = reconnect(view, node, perform);
          const opened = world.cuts.difference(view.world.cuts);
          expect(view.world.cuts.difference(world.cuts)).toEqual(new Set());
          expect(opened.difference(keysBetween(node, world.nodes))).toEqual(new Set());
          if (remaining.size > 0) {
            expect(opened).toEqual(remaining);
            model.takeBack(node);
          } else model.takeAway([...opened].flatMap(endsOf).filter((id) => model.isolated.includes(id)));
          const counted = remaining.size > 0 ? outlasted.get(node) : 'chosen';
          if (counted !== undefined) counts[counted] += 1;
        } else if (kind === 'drag') {
          const onto = pick(
            world.nodes.filter((id) => !sideOf(world, node).includes(id)),
            other,
          );
          if (onto === undefined) continue;
          view = joinSide(world, node, sideOf(world, onto)).reduce(perform, view);
          const changed = world.cuts.symmetricDifference(view.world.cuts);
          const returned = model.isolated.find((id) => changed.symmetricDifference(model.listRemaining(id)).size === 0);
          if (returned === undefined) model.takeAway(model.isolated.includes(onto) ? [node, onto] : [node]);
          else model.takeBack(returned);
          for (const id of model.isolated) outlasted.set(id, kind);
        } else {
          const taken =
            kind === 'line'
              ? drawLine(world, one, other)
              : world.nodes.filter((_id, at) => Math.floor(other / 2 ** at) % 2 === 1);
          const action = cutOff(world, taken);
          if (action === undefined) continue;
          view = perform(view, action);
          const after = view.world;
          model.takeAway(taken.filter((id) => sideOf(after, id).length < sideOf(world, id).length));
          for (const id of model.isolated) outlasted.set(id, kind);
        }
      }
    });
    await fc.assert(property, { seed: seedOr(1), numRuns: 400 });
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(10);
  },
);

describe.each([
  ['a simulated cluster', simulated],
  ['a real cluster', real],
])('on %s', (_, perform) => {
  const played = (size: number, ...actions: Action[]): View => actions.reduce(perform, start(size));
  const loop = (view: View, ...nodes: string[]): View => [cutOff(view.world, nodes) ?? []].flat().reduce(perform, view);
  const drag = (view: View, node: string, onto: string): View =>
    joinSide(view.world, node, sideOf(view.world, onto)).reduce(perform, view);
  const apart = split('n1 n4 n5', 'n2 n3');

  it.each([
    ['n4', 'n1 | n2 n3 | n4 | n5 n6', 'n1 n5 n6 | n2 n3 | n4'],
    ['n5', 'n1 | n2 n3 | n4 n6 | n5', 'n1 n4 n6 | n2 n3 | n5'],
  ])('isolated nodes return to the node that a loop around %s has left', (taken, first, second) => {
    const added: Action = { type: 'start-node', node: 'n6', cutFrom: ['n2', 'n3'] };
    const view = reconnect(loop(played(5, apart, added, isolate('n6'), isolate('n1')), taken), 'n6', perform);
    expect([sides(view), sides(reconnect(view, 'n1', perform))]).toEqual([first, second]);
  });

  it('an isolated node does not follow a dragged node across an earlier partition', () => {
    const view = drag(played(5, apart, isolate('n1'), isolate('n2')), 'n4', 'n3');
    expect(sides(reconnect(view, 'n1', perform))).toBe('n1 n5 | n2 | n3 n4');
  });

  it('a node that is dragged back to its side is reached by a node that returns later', () => {
    const view = drag(played(5, isolate('n1'), isolate('n2')), 'n1', 'n3');
    expect(linksOf(reconnect(view, 'n2', perform).world).cuts).toEqual([]);
  });

  it('a new node that reaches an isolated node ends that isolation', () => {
    const added: Action = { type: 'start-node', node: 'n6', cutFrom: ['n2', 'n3', 'n4', 'n5'] };
    const view = played(5, isolate('n1'), isolate('n2'), added);
    expect(sides(reconnect(view, 'n2', perform))).toBe('n1 n6 | n2 n3 n4 n5');
    expect(sides(reconnect(perform(view, isolate('n1')), 'n1', perform))).toBe('n1 n6 | n2 | n3 n4 n5');
  });
});

it('a gesture names the nodes that it takes away, and only while another node is alone', () => {
  const { world } = play(split('n1 n4 n5', 'n2 n3'));
  const lone = changeWorld(world, isolate('n1'), 1);
  const listMoved = (from: World) =>
    [
      cutOff(from, ['n1', 'n2', 'n3', 'n4']) ?? [],
      joinSide(from, 'n4', ['n2', 'n3']),
      joinSide(from, 'n1', ['n2', 'n3']),
    ]
      .flat()
      .map(movedBy);
  expect(listMoved(world)).toEqual([undefined, undefined, undefined]);
  expect(listMoved(lone)).toEqual([['n4'], ['n4'], undefined]);
});

it.each<Action>([
  { type: 'split', groups: [['n1']], moved: ['n9'] },
  { type: 'heal', links: linksBetween('n1', ['n2']), moved: ['n9'] },
])('a stored $type keeps its moved nodes, which must exist', (action) => {
  expect(parse(actionSchema, JSON.parse(JSON.stringify(action)))).toEqual(action);
  expect(unknownNode(action, ['n1', 'n2'])).toBe('n9 is not a node of this cluster: it has n1 and n2.');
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
    ['a loop', isolated, [{ type: 'split', groups: [['n1'], ['n2'], ['n3'], ['n4'], ['n5']], moved: ['n5'] }]],
    ['a drag', isolated, [{ type: 'heal', links: linksBetween('n3', ['n1', 'n5']), moved: ['n3'] }]],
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

it('a late part of an Isolate does not bring it back after a later command has ended it', () => {
  const command = { id: 'isolate', action: isolate('n1') };
  const part = (from: string, ...others: string[]) =>
    ({ action: { type: 'cut', links: others.map((to) => ({ from, to })) }, command }) as const;
  const cutOffInPart = [part('n1', 'n2', 'n3'), part('n2', 'n1')].reduce(record, start(3));
  const healed = real(cutOffInPart, { type: 'heal', links: linksBetween('n1', ['n2']) });
  expect([cutOffInPart, healed, record(healed, part('n3', 'n1'))].map(({ isolations }) => isolations?.nodes)).toEqual([
    ['n1'],
    [],
    [],
  ]);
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
