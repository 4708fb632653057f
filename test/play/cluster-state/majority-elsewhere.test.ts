import { assert, expect, it } from 'vitest';
import type { Action } from '../../../src/core/run/action.ts';
import { linksBetween } from '../../../src/core/run/links.ts';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import { Simulator } from '../../../src/core/sim/simulator.ts';
import { fold, initialView } from '../../../src/core/timeline/view/fold.ts';
import { leaderOf } from '../../../src/core/timeline/view/selectors.ts';
import { hasMajorityElsewhere } from '../../../src/play/cluster-state/majority-elsewhere.ts';
import { electsAnother } from './oracle/continuation.ts';

const config = { ...defaultRunConfig, nodes: 5 };
const cut = (node: string, ...others: string[]): Action => ({ type: 'cut', links: linksBetween(node, others) });

type Faults = (leader: string, one: string, two: string, three: string, four: string) => readonly Action[];

it.each<readonly [string, boolean, Faults]>([
  ['an isolated leader', true, (leader) => [{ type: 'isolate', node: leader }]],
  [
    'stopped timers',
    false,
    (leader) => [
      { type: 'set-elections', isManual: true },
      { type: 'isolate', node: leader },
    ],
  ],
  [
    'a majority that only a voter with an old log reaches',
    false,
    (leader, behind, two, three, four) => [
      cut(leader, behind),
      { type: 'request', client: 'c1', requestId: 'write', operation: { type: 'delete', key: 'x', node: leader } },
      { type: 'isolate', node: leader },
      cut(two, three, four),
      cut(three, four),
    ],
  ],
])('another leader is promised only if one is elected: %s', (_, isElected, faults) => {
  const simulator = new Simulator({ seed: 1, config });
  simulator.advance(2_000_000);
  const start = fold(initialView(config), simulator.takeEvents());
  const leader = leaderOf(start);
  assert(leader !== undefined);
  const [one = '', two = '', three = '', four = ''] = start.world.nodes.filter((id) => id !== leader);
  for (const action of faults(leader, one, two, three, four)) {
    simulator.act(action);
    if (action.type === 'request') simulator.advance(simulator.nowUs + 80_000);
  }
  const view = fold(start, simulator.takeEvents());
  expect(electsAnother(simulator, leader)).toBe(isElected);
  expect(hasMajorityElsewhere(view, leader)).toBe(isElected);
});
