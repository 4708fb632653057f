import { Redo2, Undo2 } from 'lucide-react';
import { useActions, usePlayground } from '../../state/hooks.ts';
import { commandKey } from '../../state/shortcuts.ts';
import { describeRedo, describeUndo } from '../../state/undo-labels.ts';
import { Button, IconButton } from '../../widgets/button.tsx';

/** Undo, which names its action, and Redo. Each is absent while it has nothing to do. */
export function UndoButton() {
  const actions = useActions();
  const undo = usePlayground(describeUndo);
  const redo = usePlayground(describeRedo);
  return (
    <>
      {undo !== undefined && (
        <Button
          look="quiet"
          className="undo"
          icon={Undo2}
          title={`${undo} (${commandKey('Z')})`}
          onClick={actions.undo}
        >
          <span className="one-line clock-word">{undo}</span>
        </Button>
      )}
      {redo !== undefined && (
        <IconButton
          className="redo"
          icon={Redo2}
          label={redo}
          title={`${redo} (${commandKey('Shift Z')})`}
          onClick={actions.redo}
        />
      )}
    </>
  );
}
