import { useState } from 'react';
import type { Regions } from '../../../core/regions/regions.ts';
import { isSameData } from '../../../core/run/world.ts';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { RegionsFields } from '../../views/regions/regions-fields.tsx';
import { Button } from '../../widgets/button.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { useMapRegions } from './map-regions.ts';
import { openMap } from './start-on-map.ts';
import { PlacementMap } from '../../views/map/placement-map.tsx';

interface LabRegionsFieldsProps {
  readonly value: Regions | undefined;
  readonly onChange: (value: Regions | undefined) => void;
  readonly isRequired: boolean;
  readonly onStart: () => void;
}

/** The regions of a measurement, and the way to the map and back. */
export function LabRegionsFields({ value, onChange, isRequired, onStart }: LabRegionsFieldsProps) {
  const actions = useActions();
  const store = usePlaygroundStore();
  const onMap = useMapRegions();
  /** The fields start anew with the regions of the map, because they hold the text of a table. */
  const [takings, setTakings] = useState(0);
  const isShared = isSameData(value, onMap);
  const takeFromMap = (): void => {
    onChange(onMap);
    setTakings(takings + 1);
  };
  return (
    <RegionsFields key={takings} value={value} onChange={onChange} isRequired={isRequired}>
      {value !== undefined && <PlacementMap regions={value} />}
      {(value ?? onMap) !== undefined && (
        <p className="lab-map-links note">
          {isShared && <Translatable>As on the map in Play.</Translatable>}
          {isShared && (
            <Button look="link" onClick={() => openMap({ store, actions })}>
              Open the map
            </Button>
          )}
          {/* The cluster on the map can have the same regions, but other disks and timeouts. */}
          {value !== undefined && (
            <Button look="link" onClick={onStart}>
              Start this cluster on the map
            </Button>
          )}
          {onMap !== undefined && !isShared && (
            <Button look="link" onClick={takeFromMap}>
              Use the regions of the map
            </Button>
          )}
        </p>
      )}
    </RegionsFields>
  );
}
