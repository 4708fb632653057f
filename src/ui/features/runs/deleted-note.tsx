import { Button } from '../../widgets/button.tsx';
import { isFocusByPointer } from '../../widgets/focus-origin.ts';

interface DeletedNoteProps {
  readonly sentence: string;
  readonly onUndo: () => void;
}

/** Reports a deletion. Its Undo takes the focus, because the entry that had it is gone. Give each deletion its own key. */
export function DeletedNote({ sentence, onUndo }: DeletedNoteProps) {
  return (
    <p role="status">
      {`${sentence} `}
      <Button look="link" ref={takeFocus} onClick={onUndo}>
        Undo
      </Button>
    </p>
  );
}

function takeFocus(button: HTMLButtonElement | null): void {
  // With a mouse, a person can go on deleting further down in the list.
  button?.focus({ preventScroll: isFocusByPointer() });
}
