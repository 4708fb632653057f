import { usePacedCaption } from '../views/stage/word-pace.ts';
import { Translatable } from '../widgets/translatable.tsx';

/** Gives screen readers the caption while a maximised panel hides the stage. */
export function Announcer() {
  return (
    <p className="visually-hidden" aria-live="polite">
      <Translatable>{usePacedCaption().text}</Translatable>
    </p>
  );
}
