import { useMemo } from 'react';
import type { Regions } from '../../../core/regions/regions.ts';
import { usePlayground } from '../../state/hooks.ts';
import { regionsOfVoters } from '../../state/lab-regions.ts';
import { MAX_NODES } from './lab-address.ts';

/** The regions of the cluster in Play, if it has some and the lab can measure that many nodes. */
export function useMapRegions(): Regions | undefined {
  // As text, so that the lab is drawn only when they change.
  const text = usePlayground(({ view }) => JSON.stringify(regionsOfVoters(view) ?? null));
  return useMemo(() => {
    const regions = JSON.parse(text) as Regions | null;
    return regions === null || Object.keys(regions.nodes).length > MAX_NODES ? undefined : regions;
  }, [text]);
}
