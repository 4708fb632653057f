import { Globe, Pentagon } from 'lucide-react';
import { IconButton } from '../widgets/button.tsx';
import { Segmented } from '../widgets/segmented.tsx';
import { usePlayground, usePlaygroundStore } from '../state/hooks.ts';
import { chooseStageView, type StageView, stageViewOf } from '../state/stage-view.ts';

const choices = [
  { value: 'ring', label: 'Ring' },
  { value: 'map', label: 'Map' },
] as const;

/** Chooses between the ring and the map. A narrow stage has room for one button. */
export function StageSwitch({ isNarrow }: { readonly isNarrow: boolean }) {
  const store = usePlaygroundStore();
  const shown = usePlayground(stageViewOf);
  const other = shown === 'map' ? 'ring' : 'map';
  const choose = (view: StageView): void => chooseStageView(store, view);
  return (
    <div className="stage-switch floating">
      {isNarrow ? (
        <IconButton
          icon={other === 'map' ? Globe : Pentagon}
          label={`Show the ${other}`}
          onClick={() => choose(other)}
        />
      ) : (
        <Segmented label="View of the stage" choices={choices} value={shown} onChange={choose} />
      )}
    </div>
  );
}
