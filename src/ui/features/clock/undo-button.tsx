import { Redo2, Undo2 } from 'lucide-react';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { commandKey } from '../../state/shortcuts.ts';
import { describeRedo, describeUndo } from '../../state/undo-labels.ts';
import { IconButton } from '../../widgets/button.tsx';

/**
 * Undo and Redo, which appear with the first action. Each then keeps its place and the focus while it has nothing to do, so that a repeated
 * click never hits the other.
 */
export function UndoButton() {
  const actions = useActions();
  const undo = usePlayground(describeUndo);
  const redo = usePlayground(describeRedo);
  const unused = (undo ?? redo) === undefined ? ' unused' : '';
  return (
    <>
      <IconButton
        className={`undo${unused}`}
        icon={Undo2}
        label={undo ?? 'Nothing to undo'}
        title={`${undo ?? 'Undo'} (${commandKey('Z')})`}
        aria-disabled={undo === undefined}
        onClick={undo === undefined ? undefined : actions.undo}
      />
      <IconButton
        className={`redo${unused}`}
        icon={Redo2}
        label={redo ?? 'Nothing to redo'}
        title={`${redo ?? 'Redo'} (${commandKey('Shift Z')})`}
        aria-disabled={redo === undefined}
        onClick={redo === undefined ? undefined : actions.redo}
      />
    </>
  );
}
