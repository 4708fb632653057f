import { Bandage, X } from 'lucide-react';
import { useEffect } from 'react';
import type { NodeId } from '../../../raft/types.ts';
import { linkKey } from '../../../timeline/run/links.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { halves } from '../actions/cluster-actions.ts';
import { cutShare, lineOf, linksOf, pointOn, type Scene } from './geometry.ts';
import { findSpotOnBorder } from './layout.ts';
import { cutOff } from './cut-off.ts';
import { listed } from '../../../base/text.ts';

/** Takes the place of the caption while the tool that cuts the network is active. */
export function CutBar({ picked }: { readonly picked: readonly NodeId[] }) {
  const actions = useActions();
  const store = usePlaygroundStore();
  const world = usePlayground(({ view }) => view.world);
  useEffect(() => {
    const cancel = (event: KeyboardEvent): void => {
      if (event.key === 'Escape') store.setState({ cutting: undefined });
    };
    addEventListener('keydown', cancel);
    return () => removeEventListener('keydown', cancel);
  }, [store]);
  const split = cutOff(world, picked);
  const readyMade = usePlayground(({ view }) => halves(view)[0]?.join() ?? '');
  const action = split ?? cutOff(world, readyMade.split(','));
  return (
    <div className="cut-bar floating" role="group" aria-label="Cut the network">
      <p>Drag a line between the nodes, or pick some.</p>
      <Button
        disabled={action === undefined}
        onClick={() => {
          store.setState({ cutting: undefined });
          if (action !== undefined) actions.act(action);
        }}
      >
        {split === undefined
          ? 'Split in two'
          : `Cut off ${picked.length > 3 ? `${picked.length} nodes` : listed(picked)}`}
      </Button>
      <IconButton icon={X} label="Cancel the cut" onClick={() => store.setState({ cutting: undefined })} />
    </div>
  );
}

/** The size of the button, in pixels. */
const HEAL_WIDTH = 80;
const HEAL_HEIGHT = 36;

/** Sits on the cut: on a border of a partition, or else beside the first link that is cut. */
export function HealButton({ scene }: { readonly scene: Scene }) {
  const actions = useActions();
  const world = usePlayground(({ view }) => view.world);
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const link = linksOf(scene).find(
    ({ from, to }) => world.cuts.has(linkKey(from.id, to.id)) || world.cuts.has(linkKey(to.id, from.id)),
  );
  const cut = link && pointOn(lineOf(scene, link), cutShare(scene, link.from.id, link.to.id));
  const at = findSpotOnBorder(scene, HEAL_WIDTH, HEAL_HEIGHT) ?? (cut && { x: cut.x, y: cut.y + HEAL_HEIGHT });
  if (at === undefined || isFile) return null;
  return (
    <Button
      className="heal"
      icon={Bandage}
      title="Heal all cuts"
      style={{ left: at.x, top: at.y }}
      onClick={() => actions.act({ type: 'heal', links: undefined })}
    >
      Heal
    </Button>
  );
}
