import { ChevronLeft, ChevronRight } from 'lucide-react';
import { jumpKinds } from '../../state/clock-keys.ts';
import { useActions } from '../../state/hooks.ts';
import { IconButton } from '../../widgets/button.tsx';

/** Shows the previous or the next event of a kind. */
export function JumpButtons() {
  const { playback } = useActions();
  return (
    <div className="jumps" role="group" aria-label="Jump to">
      <p className="note">Jump to</p>
      {jumpKinds.map(({ id, label, key }) => (
        <div key={id} className="time-tools-row">
          <span>{label}</span>
          <IconButton
            icon={ChevronLeft}
            label={`Previous ${id}`}
            title={`Previous ${id} (Shift ${key}, after Tab to the playhead)`}
            onClick={() => playback.jump(id, -1)}
          />
          <IconButton
            icon={ChevronRight}
            label={`Next ${id}`}
            title={`Next ${id} (${key}, after Tab to the playhead)`}
            onClick={() => playback.jump(id, 1)}
          />
        </div>
      ))}
    </div>
  );
}
