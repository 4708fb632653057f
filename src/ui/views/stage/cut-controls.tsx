import { Bandage, X } from 'lucide-react';
import { useEffect } from 'react';
import type { NodeId } from '../../../raft/types.ts';
import { linkKey } from '../../../timeline/run/links.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { halves } from '../actions/cluster-actions.ts';
import { cutShare, lineOf, linksOf, pointOn, type Scene } from './geometry.ts';
import { placeBesideCuts } from './free-spot.ts';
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
const MAX_TRIED_CUTS = 6;

/** Sits on the cut: on a border of a partition, or else beside a link that is cut. */
export function HealButton({ scene }: { readonly scene: Scene }) {
  const actions = useActions();
  const world = usePlayground(({ view }) => view.world);
  const isFile = usePlayground(({ clock }) => clock.file !== undefined);
  const cuts = linksOf(scene)
    .filter(({ from, to }) => world.cuts.has(linkKey(from.id, to.id)) || world.cuts.has(linkKey(to.id, from.id)))
    .slice(0, MAX_TRIED_CUTS)
    .map((link) => pointOn(lineOf(scene, link), cutShare(scene, link.from.id, link.to.id)));
  // Between small islands on a phone its word would cover their titles.
  const isTight = scene.borders.length > 0 && scene.labels === 'none' && scene.box.width < 600;
  const at =
    findSpotOnBorder(scene, isTight ? HEAL_HEIGHT : HEAL_WIDTH, HEAL_HEIGHT) ??
    placeBesideCuts(scene, cuts, { width: HEAL_WIDTH, height: HEAL_HEIGHT });
  if (at === undefined || isFile) return null;
  return (
    <Button
      className={isTight ? 'heal icon-button' : 'heal'}
      aria-label="Heal"
      icon={Bandage}
      title="Heal all cuts"
      style={{ left: at.x, top: at.y }}
      onClick={() => actions.act({ type: 'heal', links: undefined })}
    >
      {isTight ? undefined : 'Heal'}
    </Button>
  );
}
