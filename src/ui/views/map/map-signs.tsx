import { Users } from 'lucide-react';
import { type KeyboardEvent, memo, type MouseEvent, type SVGProps, useMemo } from 'react';
import { usePlayground } from '../../state/hooks.ts';
import { type Box, CLIENT_RADIUS, contains, pathOf, squareAround, type Target } from '../stage/geometry.ts';
import { hasRegionFailed, isRegionCutOff } from '../../../core/run/region-actions.ts';
import type { MenuRequest } from '../stage/stage-menu.tsx';
import type { Carry } from '../stage/gestures/read-pointer.ts';
import { findDropRegion, placeDropSpots } from './drop-spots.ts';
import type { MapLayout } from './map-layout.ts';
import { shorten } from './region-sign.ts';
import { centerOf } from './spread.ts';

interface MapSignsProps {
  readonly mapLayout: MapLayout;
  /** Undefined where the map has no menus. */
  readonly onMenu?: ((request: MenuRequest) => void) | undefined;
}

/** The names of the regions, and the clients. */
export const MapSigns = memo(function MapSigns({
  mapLayout: { sites, clients, regions, locations },
  onMenu,
}: MapSignsProps) {
  const world = usePlayground(({ view }) => view.world);
  const isWaiting = usePlayground(({ view }) => view.traffic.pending > 0);
  /** The stage handles the pointer. This adds the keys, and the clicks of screen readers. */
  const asButton = (label: string, target: Target): SVGProps<SVGGElement> => {
    if (onMenu === undefined) return {};
    const open = (event: KeyboardEvent<SVGGElement> | MouseEvent<SVGGElement>): void => {
      event.preventDefault();
      event.stopPropagation();
      const { right, top } = event.currentTarget.getBoundingClientRect();
      onMenu({ target, at: { x: right, y: top }, opener: event.currentTarget });
    };
    return {
      role: 'button',
      tabIndex: 0,
      'aria-label': label,
      'aria-haspopup': 'menu',
      onKeyDown: (event) => {
        if (event.key === 'Enter' || event.key === ' ') open(event);
      },
      onClick: (event) => {
        if (event.detail === 0) open(event);
      },
    };
  };
  return (
    <svg className="stage-drawing map-signs">
      {sites.map(({ region, sign }) => {
        const fault = hasRegionFailed(world, region) ? 'failed' : isRegionCutOff(world, region) ? 'cut off' : undefined;
        return (
          <g
            key={region}
            className="map-sign"
            data-fault={fault}
            data-unknown={locations.has(region) ? undefined : ''}
            {...asButton(fault ? `${region}, ${fault}` : region, { type: 'region', region })}
          >
            <Name region={region} box={sign} />
          </g>
        );
      })}
      <g
        className="client-mark map-clients"
        data-fault={isRegionCutOff(world, regions.clients) ? 'cut off' : undefined}
        data-waiting={isWaiting ? '' : undefined}
        data-unknown={locations.has(regions.clients) ? undefined : ''}
        transform={`translate(${clients.x} ${clients.y})`}
        {...asButton(`Clients in ${regions.clients}`, { type: 'client', client: 'c1' })}
      >
        <circle className="client-hull" r={CLIENT_RADIUS} />
        <Users x={-9} y={-9} size={18} />
        <text className="map-clients-name" y={CLIENT_RADIUS + 16}>
          {'Clients '}
        </text>
        <text y={CLIENT_RADIUS + 32}>{`in ${shorten(regions.clients)}`}</text>
      </g>
    </svg>
  );
});

function Name({ region, box }: { readonly region: string; readonly box: Box }) {
  const { x, y } = centerOf(box);
  return (
    <>
      <rect {...box} rx={8} />
      <text x={x} y={y + 5}>
        {shorten(region)}
      </text>
    </>
  );
}

/** During a drag: all regions, and the mark that the pointer carries. */
export function DropSigns({
  mapLayout,
  carried: { actor, at },
}: {
  readonly mapLayout: MapLayout;
  readonly carried: Carry;
}) {
  const spots = useMemo(() => placeDropSpots(mapLayout), [mapLayout]);
  const chosen = findDropRegion(spots, at);
  return (
    <svg className="stage-drawing map-drops" aria-hidden="true">
      {spots.map(({ region, sign }) => {
        const to = mapLayout.locations.get(region);
        const isTied =
          to !== undefined &&
          contains(mapLayout.area, squareAround(to, 1)) &&
          !mapLayout.sites.some((site) => site.region === region);
        return (
          isTied && (
            <g key={region} className="map-pin">
              <path d={pathOf({ from: centerOf(sign), to })} />
              <circle cx={to.x} cy={to.y} r={2.5} />
            </g>
          )
        );
      })}
      {spots.map(({ region, sign }) => (
        <g key={region} className="map-sign" data-chosen={region === chosen ? '' : undefined}>
          <Name region={region} box={sign} />
        </g>
      ))}
      {/* Above the pointer, so that neither a finger hides it nor it hides a name. */}
      <g className="map-carried" transform={`translate(${at.x} ${at.y - 34})`}>
        <circle r={20} />
        {actor === 'clients' ? <Users x={-9} y={-9} size={18} /> : <text y={5}>{actor}</text>}
      </g>
    </svg>
  );
}
