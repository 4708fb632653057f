import { ChevronLeft, ChevronRight } from 'lucide-react';
import { useEffect, useState } from 'react';
import { useClicker } from '../../state/clicker.ts';
import { useActions, useControl, usePlaygroundStore } from '../../state/hooks.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { MomentPlayer } from './moment-player.ts';

/** Moves between the key moments of the run, by a click or with a clicker. */
export function MomentButtons() {
  const store = usePlaygroundStore();
  const actions = useActions();
  const control = useControl();
  const [player] = useState(() => new MomentPlayer(store, actions));
  useEffect(() => () => player.stop(), [player, control]);
  const next = (): void => player.next();
  const back = (): void => player.back();
  useClicker({ next, back });
  return (
    <div className="clock-moments">
      <IconButton
        icon={ChevronLeft}
        label="Previous moment"
        title="Previous moment (Page Up)"
        aria-keyshortcuts="PageUp"
        onClick={back}
      />
      <Button
        look="quiet"
        title="Play to the next election, leader, commit or fault (Page Down)"
        aria-keyshortcuts="PageDown"
        onClick={next}
      >
        <span>Next moment</span>
        <ChevronRight size={18} aria-hidden="true" />
      </Button>
    </div>
  );
}
