import { describe, expect, it } from 'vitest';
import { regionPresets } from '../../../../src/core/run/region-presets.ts';
import { publishedTable } from '../../../../src/core/regions/published-table.ts';
import { type Regions, tableOf } from '../../../../src/core/regions/regions.ts';
import { findDropRegion, placeDropSpots } from '../../../../src/ui/views/map/drop-spots.ts';
import { layOutMap } from '../../../../src/ui/views/map/map-layout.ts';
import { stageLayoutOfMap } from '../../../../src/ui/views/map/map-stage.ts';
import { centerOf } from '../../../../src/ui/views/map/spread.ts';
import {
  between,
  contains,
  distance,
  distanceToSegment,
  laneOf,
  overlaps,
  pointOn,
  squareAround,
  targetAt,
} from '../../../../src/ui/views/stage/geometry.ts';
import { roomOf } from '../../../../src/ui/views/stage/room.ts';

function place(names: readonly string[], clients: string): Regions {
  return { nodes: Object.fromEntries(names.map((name, at) => [`n${at + 1}`, name])), clients };
}

function draw(regions: Regions, width = 900, height = 600) {
  const room = roomOf(width, height, { hasTools: true });
  const mapLayout = layOutMap(Object.keys(regions.nodes), regions, { room, width, height });
  return { mapLayout, layout: stageLayoutOfMap(mapLayout, ['c1'], room) };
}

const ownNames = ['Basement', 'eu-west-1', 'us-east-1'];
const own = {
  ...place(ownNames, 'Basement'),
  table: { regions: ownNames, roundTripsMs: ownNames.map(() => [9, 9, 9]) },
};
const placements = [
  ...regionPresets,
  {
    title: 'Near cities on a map of the world',
    regions: place(['London', 'Frankfurt', 'Madrid', 'Tokyo', 'Osaka'], 'Osaka'),
  },
  { title: 'A node in every city', regions: place(publishedTable.regions, 'London') },
  {
    title: 'Nine nodes in one city',
    regions: place(
      Array.from({ length: 9 }, () => 'Tokyo'),
      'Dallas',
    ),
  },
  { title: 'An unknown region', regions: own },
];

describe.each([
  [900, 600],
  [860, 470],
  [390, 610],
])('On a map of %i by %i', (width, height) => {
  it.each(placements)('$title: all marks are in sight and cover no other', ({ regions }) => {
    const { mapLayout, layout } = draw(regions, width, height);
    const marks = [
      ...layout.nodes.map((node) => squareAround(node, layout.nodeRadius)),
      ...mapLayout.sites.map(({ sign }) => sign),
      squareAround(mapLayout.clients, 16),
    ];
    expect(marks.filter((mark) => !contains({ x: 0, y: 0, width, height }, mark))).toEqual([]);
    expect(marks.filter((mark) => marks.some((other) => other !== mark && overlaps(mark, other)))).toEqual([]);
  });

  it.each(placements)('$title: a drag reaches every region', ({ regions }) => {
    const spots = placeDropSpots(draw(regions, width, height).mapLayout).filter(({ sign }) =>
      contains({ x: 0, y: 0, width, height }, sign),
    );
    expect(spots.map(({ sign }) => findDropRegion(spots, centerOf(sign)))).toEqual(tableOf(regions).regions);
  });
});

it('messages in both directions follow the arc of their link', () => {
  const { layout } = draw(place(['Washington', 'London', 'Tokyo'], 'Sydney'));
  const lanes = [laneOf(layout, 'n1', 'n3'), laneOf(layout, 'n3', 'n1')].filter((lane) => lane !== undefined);
  expect(lanes).toHaveLength(2);
  for (const lane of lanes) {
    expect(distance(pointOn(lane, 0.5), between(lane.from, lane.to, 0.5))).toBeGreaterThan(20);
    expect(targetAt(layout, pointOn(lane, 0.5), [])).toEqual({ type: 'link', link: { from: 'n1', to: 'n3' } });
  }
});

it('the map names a region whose location it does not know', () => {
  expect(draw(own).mapLayout.notes).toEqual(['Location unknown: Basement', 'Round trips: your own table']);
});

it('clients in Toronto stay north of the nodes in Washington on a small map', () => {
  const { mapLayout, layout } = draw(
    place(['Washington', 'Washington', 'Dallas', 'Dallas', 'London'], 'Toronto'),
    620,
    480,
  );
  expect(mapLayout.clients.y).toBeLessThan(layout.places.get('n1')?.y ?? 0);
});

it('five nodes in three regions stand on their cities on a laptop', () => {
  const { mapLayout } = draw(place(['Washington', 'Washington', 'Dallas', 'Dallas', 'London'], 'Toronto'), 860, 424);
  for (const { region, center } of mapLayout.sites) {
    expect(distance(center, mapLayout.locations.get(region) ?? { x: 0, y: 0 })).toBeLessThanOrEqual(
      mapLayout.nodeRadius,
    );
  }
});

it('a drop on the dot of a city chooses that city, also if the node of another city lies under the dot', () => {
  const { mapLayout } = draw(place(['Washington', 'London', 'Tokyo'], 'São Paulo'), 860, 520);
  const spots = placeDropSpots(mapLayout);
  expect([...mapLayout.locations.values()].map((dot) => findDropRegion(spots, dot))).toEqual([
    ...mapLayout.locations.keys(),
  ]);
});

it.each(['Washington', 'London', 'Tokyo'])('clients in %s stand off the lines between three continents', (region) => {
  const { mapLayout } = draw(place(['Washington', 'London', 'Tokyo'], region));
  const distances = mapLayout.sites
    .filter((site) => site.region === region)
    .flatMap((home) => mapLayout.sites.map(({ center }) => distanceToSegment(mapLayout.clients, home.center, center)));
  expect(distances.map((one) => one > 60)).toEqual([true, true, true]);
});
