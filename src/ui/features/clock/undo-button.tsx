import { Undo2 } from 'lucide-react';
import { describeUndo } from '../../../timeline/describe/describe-action.ts';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { commandKey } from '../../state/shortcuts.ts';
import { Button } from '../../widgets/button.tsx';

/** Undoes the last action, and names it. Absent while there is nothing to undo. */
export function UndoButton() {
  const actions = useActions();
  const name = usePlayground(({ clock, challenge }) =>
    challenge === undefined
      ? clock.undoable && describeUndo(clock.undoable, clock.undoBackToUs)
      : challenge.lastMove && 'move',
  );
  if (name === undefined) return null;
  return (
    <Button
      look="quiet"
      className="undo"
      icon={Undo2}
      title={`Undo ${name} (${commandKey('Z')})`}
      onClick={actions.undo}
    >
      <span className="one-line clock-word">{`Undo ${name}`}</span>
    </Button>
  );
}
