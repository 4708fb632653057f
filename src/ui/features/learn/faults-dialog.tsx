import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type { PlaygroundActions } from '../../state/store.ts';
import { ModalDialog } from '../../widgets/modal-dialog.tsx';
import './story.css';

interface Faults {
  readonly title: string;
  readonly advice: string;
  /** One fault a line. */
  readonly lines: string;
}

const faultsStore = createStore<Faults | undefined>(() => undefined);

export function showFaults(actions: PlaygroundActions, faults: Faults): void {
  faultsStore.setState(faults, true);
  actions.show('story-faults');
}

export function closeFaults(): void {
  faultsStore.setState(undefined, true);
}

/** Says why a story does not open. */
export function FaultsDialog() {
  const faults = useStore(faultsStore);
  if (faults === undefined) return null;
  return (
    <ModalDialog isOpen setOpen={closeFaults} title={faults.title} lead={faults.advice}>
      <FaultList lines={faults.lines} />
    </ModalDialog>
  );
}

export function FaultList({ lines }: Pick<Faults, 'lines'>) {
  return (
    <div className="story-faults" role="alert">
      {[...new Set(lines.split('\n'))].map((line) => (
        <p key={line}>{line}</p>
      ))}
    </div>
  );
}
