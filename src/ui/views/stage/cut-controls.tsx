import { X } from 'lucide-react';
import { useEffect, useRef } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { stageViewOf } from '../../state/stage-view.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { halves } from '../actions/cluster-actions.ts';
import { isFocusByPointer } from '../../widgets/focus-origin.ts';
import { focusRingFrom } from './use-node-keys.ts';
import { cutOff } from './cut-off.ts';
import { RepairButtons } from './repair-buttons.tsx';
import { listed } from '../../../core/base/text.ts';
import { Translatable } from '../../widgets/translatable.tsx';

interface CutBarProps {
  readonly picked: readonly NodeId[];
  readonly onCut: () => void;
}

/** Takes the place of the caption while the tool that cuts the network is active. */
function CutBar({ picked, onCut }: CutBarProps) {
  const actions = useActions();
  const store = usePlaygroundStore();
  const world = usePlayground(({ view }) => view.world);
  // There a dragged node changes its region.
  const isMap = usePlayground((playground) => stageViewOf(playground) === 'map');
  const bar = useRef<HTMLDivElement>(null);
  useEffect(() => focusRingFrom(bar.current), []);
  const close = (): void => {
    focusRingFrom(bar.current);
    store.setState({ cutting: undefined });
  };
  useEffect(() => {
    const cancel = (event: KeyboardEvent): void => {
      if (event.key === 'Escape') close();
    };
    addEventListener('keydown', cancel);
    return () => removeEventListener('keydown', cancel);
  });
  const split = cutOff(world, picked);
  const readyMade = usePlayground(({ view }) => halves(view)[0]?.join() ?? '');
  const action = split ?? cutOff(world, readyMade.split(','));
  return (
    <div
      ref={bar}
      className="cut-bar floating"
      data-has-picks={split === undefined ? undefined : ''}
      role="group"
      aria-label="Partition the network"
    >
      <Translatable as="p">
        {isMap ? 'Draw a line or a loop, or pick nodes.' : 'Draw a line or a loop, drag a node, or pick some.'}
      </Translatable>
      <Button
        disabled={action === undefined}
        onClick={() => {
          close();
          onCut();
          if (action !== undefined) actions.act(action);
        }}
      >
        {split === undefined
          ? 'Split in two'
          : `Cut off ${picked.length > 3 ? `${picked.length} nodes` : listed(picked)}`}
      </Button>
      <IconButton icon={X} label="Cancel the partition" onClick={close} />
    </div>
  );
}

/** The bar of the tool Partition, and the buttons that repair. They follow the nodes in the order of the Tab key. */
export function CutControls() {
  const picked = usePlayground(({ cutting }) => cutting);
  const cuts = usePlayground(({ view }) => view.world.cuts);
  const heal = useRef<HTMLButtonElement>(null);
  const isCutByKey = useRef(false);
  useEffect(() => {
    if (isCutByKey.current) heal.current?.focus();
    isCutByKey.current = false;
  }, [cuts]);
  return (
    <>
      {picked !== undefined && (
        <CutBar
          picked={picked}
          onCut={() => {
            isCutByKey.current = !isFocusByPointer();
          }}
        />
      )}
      <RepairButtons healRef={heal} />
    </>
  );
}
