import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { PlaygroundActions } from '../../state/store.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import './story.css';

interface StoryErrors {
  readonly title: string;
  readonly advice: string;
  /** One error a line. */
  readonly lines: string;
}

const errorsStore = createStore<StoryErrors | undefined>(() => undefined);

export function showErrors(actions: PlaygroundActions, errors: StoryErrors): void {
  errorsStore.setState(errors, true);
  actions.show('story-errors');
}

export function closeErrors(): void {
  errorsStore.setState(undefined, true);
}

/** Says why a story does not open. */
export function ErrorsDialog() {
  const errors = useStore(errorsStore);
  if (errors === undefined) return null;
  return (
    <ModalDialog isOpen setOpen={closeErrors} title={errors.title} lead={errors.advice}>
      <ErrorList lines={errors.lines} />
    </ModalDialog>
  );
}

export function ErrorList({ lines }: Pick<StoryErrors, 'lines'>) {
  return (
    <div className="story-errors" role="alert">
      {[...new Set(lines.split('\n'))].map((line) => (
        <p key={line}>{line}</p>
      ))}
    </div>
  );
}
