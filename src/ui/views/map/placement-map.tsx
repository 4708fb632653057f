import { useMemo, useRef } from 'react';
import { listed } from '../../../core/base/text.ts';
import { coordinatesOf } from '../../../core/regions/coordinates.ts';
import { nodesIn, type Regions } from '../../../core/regions/regions.ts';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import { type Box, contains, overlaps, pathOf, squareAround } from '../stage/geometry.ts';
import { measureWidth } from '../../widgets/text-width.ts';
import { useLand } from './land.ts';
import { shorten } from './region-sign.ts';
import { fitProjection } from './projection.ts';
import { boxAround, centerOf, findFreeSpot, grow } from './spread.ts';
import './placement-map.css';

const DOT_RADIUS = 8;
const FONT_PX = 12;

/** A small map of a placement: the number of nodes in each region, and the clients as a ring. */
export function PlacementMap({ regions }: { readonly regions: Regions }) {
  const box = useRef<HTMLDivElement>(null);
  const { width, height } = useBoxSize(box);
  const used = useMemo(() => [...new Set([...Object.values(regions.nodes), regions.clients])], [regions]);
  const { projection, marks } = useMemo(() => layOut(used, { x: 0, y: 0, width, height }), [used, width, height]);
  const land = useLand(projection);
  const unknown = used.filter((region) => coordinatesOf(region) === undefined);
  return (
    <div ref={box} className="placement-map" hidden={unknown.length === used.length}>
      <svg role="img" aria-label={`Map of ${listed(used)}`}>
        <path className="placement-land" d={land} />
        {marks.map(({ region, at, dot }) => (
          <path key={region} className="placement-tie" d={pathOf({ from: at, to: dot })} />
        ))}
        {marks.map(({ region, dot, name }) => {
          const count = nodesIn(regions, region).length;
          return (
            <g key={region}>
              {region === regions.clients && (
                <circle className="placement-clients" cx={dot.x} cy={dot.y} r={count > 0 ? DOT_RADIUS + 3 : 5} />
              )}
              {count > 0 && <circle cx={dot.x} cy={dot.y} r={DOT_RADIUS} />}
              {count > 0 && (
                <text className="placement-count" x={dot.x} y={dot.y + 4}>
                  {count}
                </text>
              )}
              {name && (
                <text x={name.x} y={name.y + 4}>
                  {shorten(region)}
                </text>
              )}
            </g>
          );
        })}
      </svg>
      {unknown.length > 0 && <p className="visually-hidden">{`Location unknown: ${listed(unknown)}`}</p>}
    </div>
  );
}

/** Places the dots first, so that a name never pushes a dot away from its city. */
function layOut(used: readonly string[], area: Box) {
  const places = used.map(coordinatesOf).filter((place) => place !== undefined);
  if (places.length === 0 || area.width === 0) return { projection: undefined, marks: [] };
  const projection = fitProjection(places, grow(area, -44, -28)).clipExtent([
    [0, 0],
    [area.width, area.height],
  ]);
  const taken: Box[] = [];
  const take = (wanted: Box) => {
    const spot = findFreeSpot(wanted, taken, grow(area, -4));
    if (spot !== undefined) taken.push(spot);
    return spot && centerOf(spot);
  };
  const dots = used.flatMap((region) => {
    const place = coordinatesOf(region);
    const [x, y] = (place && projection(place)) ?? [];
    if (x === undefined || y === undefined) return [];
    return { region, at: { x, y }, dot: take(squareAround({ x, y }, DOT_RADIUS + 1)) ?? { x, y } };
  });
  const marks = dots.map(({ region, at, dot }) => {
    const width = measureWidth(shorten(region), 'sans', FONT_PX);
    const [aside, above] = [width / 2 + DOT_RADIUS + 5, DOT_RADIUS + 11];
    const sides = [
      [0, above],
      [0, -above],
      [aside, 0],
      [-aside, 0],
    ].map(([x = 0, y = 0]) => boxAround({ x: dot.x + x, y: dot.y + y }, width, 14));
    // A name near another dot would seem to belong to it.
    const isClear = (side: Box): boolean =>
      contains(area, side) &&
      taken.every((other) => contains(other, squareAround(dot, 1)) || !overlaps(grow(side, 4), other));
    const name = take(sides.find(isClear) ?? sides[0] ?? area);
    return { region, at, dot, name };
  });
  return { projection, marks };
}
