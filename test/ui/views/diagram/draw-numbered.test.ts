import { expect, it } from 'vitest';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { placeDiscs } from '../../../../src/ui/views/diagram/draw-numbered.ts';
import { EventTables } from '../../../../src/ui/views/diagram/event-tables.ts';
import { layOutLanes } from '../../../../src/ui/views/diagram/lanes.ts';
import { scaleOf } from '../../../../src/ui/views/diagram/pen.ts';

const RADIUS_PX = 8.5;
const endUs = 1_000_000;
const window = { fromUs: 0, toUs: endUs, follows: true };

it.each([3, 5, 9])('the numbers of the steps cover neither each other nor the lanes of %i nodes', (nodes) => {
  const tables = new EventTables(new Timeline({ ...defaultRunConfig, nodes }));
  // The network and all nodes take a step at the same moment, again and again.
  const steps = Array.from({ length: 40 }, (_, place) => ({
    atUs: 100_000 * Math.floor(place / (nodes + 1)),
    text: 'A step',
    ...(place % (nodes + 1) > 0 && { node: `n${place % (nodes + 1)}` }),
  }));
  for (const width of [320, 384, 1_024]) {
    for (let height = 80; height < 400; height += 4) {
      const lanes = layOutLanes(tables, width, height, { hasOnlyNodes: true });
      expect(lanes.nodes).toHaveLength(nodes);
      const discs = placeDiscs({ lanes, window, endUs, x: scaleOf(window, lanes) }, { steps, isFailure: true }).flat();
      const covering = discs.filter(
        (disc) =>
          lanes.nodes.some(({ y }) => Math.abs(y - disc.y) < RADIUS_PX + 3) ||
          discs.some((other) => other !== disc && Math.hypot(other.x - disc.x, other.y - disc.y) < 2 * RADIUS_PX),
      );
      expect(covering, `${width} x ${height}`).toEqual([]);
      expect(discs.map(({ number }) => number)).toEqual(expect.arrayContaining([36, 37, 38, 39, 40]));
    }
  }
});
