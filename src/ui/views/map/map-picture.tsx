import type { ReactNode } from 'react';
import type { View } from '../../../core/timeline/view/view.ts';
import type { StageLayout } from '../stage/geometry.ts';
import { clientsOf } from '../stage/layout.ts';
import { drawLand, loadFineLand } from './land.ts';
import { MapGround } from './map-ground.tsx';
import { layOutMap, type MapFrame, type MapLayout } from './map-layout.ts';
import { stageLayoutOfMap } from './map-stage.ts';
import { MapRoutes } from './map-routes.tsx';
import { MapSigns } from './map-signs.tsx';

type MapPicture = Record<'ground' | 'routes' | 'signs', ReactNode> & { readonly layout: StageLayout };

/** Returns a function that gives the layers of the map for saved pictures of one size, or undefined for a moment without regions. */
export async function loadMapPicture(): Promise<(view: View, frame: MapFrame) => MapPicture | undefined> {
  const fine = await loadFineLand();
  // Most frames of an animation have the same land.
  let last: { readonly mapLayout: MapLayout; readonly land: string } | undefined;
  return (view, frame) => {
    const { nodes, regions } = view.world;
    if (regions === undefined) return undefined;
    const mapLayout = layOutMap(nodes, regions, frame);
    last = { mapLayout, land: last?.mapLayout.regions === regions ? last.land : drawLand(mapLayout.projection, fine) };
    const layout = stageLayoutOfMap(mapLayout, clientsOf(view), frame.room);
    return {
      layout,
      ground: <MapGround {...last} />,
      routes: <MapRoutes mapLayout={mapLayout} layout={layout} />,
      signs: <MapSigns mapLayout={mapLayout} />,
    };
  };
}
