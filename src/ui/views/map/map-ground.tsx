import { memo } from 'react';
import { contains, overlaps, pathOf, type Point } from '../stage/geometry.ts';
import { boxOfVacantName, findVacantRegions, type MapLayout, NOTE_HEIGHT } from './map-layout.ts';
import './map.css';

/** The part of the map that changes only when something moves: the land, the places of the regions, and the source. */
export const MapGround = memo(function MapGround({
  mapLayout,
  land,
}: {
  readonly mapLayout: MapLayout;
  readonly land: string;
}) {
  const { sites, locations, regions, clients, area, notes } = mapLayout;
  return (
    <svg className="stage-drawing map-ground">
      <path className="map-land" d={land} />
      {sites.map(({ region, nodes, reach, center }) => (
        <g key={region}>
          {(nodes.length > 1 || !locations.has(region)) && (
            <path
              className="map-site"
              strokeWidth={2 * reach}
              d={`M${nodes.map(({ x, y }) => `${x},${y}`).join('L')}Z`}
            />
          )}
          <Pin mark={center} location={locations.get(region)} />
        </g>
      ))}
      {!sites.some(({ region }) => region === regions.clients) && (
        <Pin mark={clients} location={locations.get(regions.clients)} />
      )}
      <VacantRegions mapLayout={mapLayout} />
      {notes.map((note, line) => (
        <text
          key={note}
          className="map-note"
          x={area.x + area.width - 4}
          y={area.y + area.height + NOTE_HEIGHT * (line + 1) - 2}
        >
          {note}
        </text>
      ))}
    </svg>
  );
});

/** The regions that are not in use, with their names where there is room. */
function VacantRegions({ mapLayout }: { readonly mapLayout: MapLayout }) {
  const dots = findVacantRegions(mapLayout).map((dot) => ({
    ...dot,
    name: boxOfVacantName(dot),
  }));
  return dots.map(({ region, x, y, name }, at) => {
    const covered = [...mapLayout.taken, ...dots.slice(0, at).map((dot) => dot.name)];
    return (
      <g key={region} className="map-vacant">
        <circle cx={x} cy={y} r={3} />
        {contains(mapLayout.area, name) && !covered.some((box) => overlaps(box, name)) && (
          <text x={x} y={y + 17}>
            {region}
          </text>
        )}
      </g>
    );
  });
}

/** Ties a mark to the true place of its region. */
function Pin({ mark, location }: { readonly mark: Point; readonly location: Point | undefined }) {
  return (
    location && (
      <g className="map-pin">
        <path d={pathOf({ from: mark, to: location })} />
        <circle cx={location.x} cy={location.y} r={2.5} />
      </g>
    )
  );
}
