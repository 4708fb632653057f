import type { ReactNode } from 'react';
import type { View } from '../../../core/timeline/view/view.ts';
import type { Scene } from '../stage/geometry.ts';
import { clientsOf } from '../stage/layout.ts';
import { drawLand, loadFineLand } from './land.ts';
import { MapGround } from './map-ground.tsx';
import { layOutMap, type MapFrame, type MapLayout, sceneOfMap } from './map-layout.ts';
import { MapRoutes } from './map-routes.tsx';
import { MapSigns } from './map-signs.tsx';

type MapPicture = Record<'ground' | 'routes' | 'signs', ReactNode> & { readonly scene: Scene };

/** Returns a function that gives the layers of the map for saved pictures of one size, or undefined for a moment without regions. */
export async function loadMapPicture(): Promise<(view: View, frame: MapFrame) => MapPicture | undefined> {
  const fine = await loadFineLand();
  // Most frames of an animation have the same land.
  let last: { readonly layout: MapLayout; readonly land: string } | undefined;
  return (view, frame) => {
    const { nodes, regions } = view.world;
    if (regions === undefined) return undefined;
    const layout = layOutMap(nodes, regions, frame);
    last = { layout, land: last?.layout.regions === regions ? last.land : drawLand(layout.projection, fine) };
    const scene = sceneOfMap(layout, clientsOf(view), frame.room);
    return {
      scene,
      ground: <MapGround {...last} />,
      routes: <MapRoutes layout={layout} scene={scene} />,
      signs: <MapSigns layout={layout} />,
    };
  };
}
