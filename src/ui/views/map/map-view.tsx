import { useMemo } from 'react';
import { regionOf, type Regions } from '../../../core/timeline/regions/regions.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { StageDrawing, type StageDrawingProps } from '../stage/stage-drawing.tsx';
import type { Carried } from '../stage/stage-pointer.ts';
import { useClients } from '../stage/use-scene.ts';
import { useLand } from './land.ts';
import { MapGround } from './map-ground.tsx';
import { findDropRegion, layOutMap, type MapFrame, placeDropSpots, sceneOfMap } from './map-layout.ts';
import { MapRoutes } from './map-routes.tsx';
import { DropSigns, MapSigns } from './map-signs.tsx';
import { PresetOffer } from './preset-offer.tsx';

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
  const layout = useMemo(
    () => layOutMap(nodes, regions, { room, width, height }),
    [nodes, regions, room, width, height],
  );
  const scene = useMemo(() => sceneOfMap(layout, clients, room), [layout, clients, room]);
  const land = useLand(layout.projection);
  const drop = ({ actor, at }: Carried): void => {
    const region = findDropRegion(placeDropSpots(layout), at);
    if (region === undefined) actions.notify('info', 'Nothing moved. Drop it on the name of a region.');
    else if (region !== regionOf(regions, actor)) actions.act({ type: 'move', actor, region });
  };
  return (
    <>
      <StageDrawing
        scene={scene}
        zoom={zoom}
        mode={mode}
        map={{
          ground: <MapGround layout={layout} land={land} />,
          routes: <MapRoutes layout={layout} scene={scene} />,
          renderSigns: (carried, onMenu) => (
            <>
              <MapSigns layout={layout} onMenu={mode === 'free' ? onMenu : undefined} />
              {carried && <DropSigns layout={layout} carried={carried} />}
            </>
          ),
          onDrop: drop,
        }}
      />
      {mode === 'free' && width > 760 && (
        <p className="map-hint">
          Drag a node to move it.
          <br />
          Click a city to fail it.
        </p>
      )}
    </>
  );
}
