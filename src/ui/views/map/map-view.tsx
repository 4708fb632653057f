import { useMemo } from 'react';
import { regionOf, type Regions } from '../../../core/regions/regions.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { StageDrawing, type StageDrawingProps } from '../stage/stage-drawing.tsx';
import type { Carry } from '../stage/gestures/read-pointer.ts';
import { useClients } from '../stage/use-stage-layout.ts';
import { useLand } from './land.ts';
import { MapGround } from './map-ground.tsx';
import { findDropRegion, placeDropSpots } from './drop-spots.ts';
import { layOutMap, type MapFrame } from './map-layout.ts';
import { stageLayoutOfMap } from './map-stage.ts';
import { MapRoutes } from './map-routes.tsx';
import { DropSigns, MapSigns } from './map-signs.tsx';
import { PresetOffer } from './preset-offer.tsx';
import { Translatable } from '../../widgets/translatable.tsx';

type MapViewProps = MapFrame & Pick<StageDrawingProps, 'zoom' | 'mode'>;

/** The stage as a map. */
export function MapView(props: MapViewProps) {
  const regions = usePlayground(({ view }) => view.world.regions);
  const { width, height, zoom } = props;
  return regions === undefined ? (
    <PresetOffer width={width * zoom} height={height * zoom} />
  ) : (
    <ClusterMap {...props} regions={regions} />
  );
}

function ClusterMap({ regions, room, width, height, zoom, mode }: MapViewProps & { readonly regions: Regions }) {
  const actions = useActions();
  const nodes = usePlayground(({ view }) => view.world.nodes);
  const clients = useClients();
  const mapLayout = useMemo(
    () => layOutMap(nodes, regions, { room, width, height }),
    [nodes, regions, room, width, height],
  );
  const layout = useMemo(() => stageLayoutOfMap(mapLayout, clients, room), [mapLayout, clients, room]);
  const land = useLand(mapLayout.projection);
  const drop = ({ actor, at }: Carry): void => {
    const region = findDropRegion(placeDropSpots(mapLayout), at);
    if (region === undefined) actions.advise('Nothing moved. Drop it on the name of a region.');
    else if (region !== regionOf(regions, actor)) actions.act({ type: 'move', actor, region });
  };
  return (
    <>
      <StageDrawing
        layout={layout}
        zoom={zoom}
        mode={mode}
        map={{
          ground: <MapGround mapLayout={mapLayout} land={land} />,
          routes: <MapRoutes mapLayout={mapLayout} layout={layout} />,
          renderSigns: (carried, onMenu) => (
            <>
              <MapSigns mapLayout={mapLayout} onMenu={mode === 'free' ? onMenu : undefined} />
              {carried && <DropSigns mapLayout={mapLayout} carried={carried} />}
            </>
          ),
          onDrop: drop,
        }}
      />
      {mode === 'free' && width > 760 && (
        <Translatable as="p" className="map-hint">
          Drag a node to move it.
          <br />
          Click a city to fail it.
        </Translatable>
      )}
    </>
  );
}
