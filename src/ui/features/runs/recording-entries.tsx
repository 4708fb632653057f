import { Ellipsis } from 'lucide-react';
import { DropdownMenu } from 'radix-ui';
import { useId, useState } from 'react';
import { errorMessage } from '../../../core/base/errors.ts';
import { pluralize } from '../../../core/base/text.ts';
import type { ListedRecording, RecordingList } from '../../../play/control/remote/recording/recording-list.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { loadRecordings, type useRecordings } from '../../state/use-recordings.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { keepMovedFocus } from '../../widgets/keep-moved-focus.ts';
import { DeletedNote } from './deleted-note.tsx';
import { describeRecording, nameRecording } from './entry-facts.ts';
import { findShownRecording, showRecording } from './show-recording.ts';

/** The entries of Runs for the timelines of real clusters. */
export function RecordingEntries({ recordings, unreadable, problem, refresh }: ReturnType<typeof useRecordings>) {
  const page = { store: usePlaygroundStore(), actions: useActions() };
  const shownId = usePlayground(findShownRecording);
  const [failure, setFailure] = useState<string>();
  const [openingId, setOpeningId] = useState<string>();
  const [deleted, setDeleted] = useState<{
    readonly id: string;
    readonly sentence: string;
    readonly restore: () => Promise<void>;
  }>();
  const change = (work: (list: RecordingList) => Promise<unknown>): Promise<void> => {
    setFailure(undefined);
    return loadRecordings()
      .then(({ pageList }) => work(pageList))
      .catch((error: unknown) => setFailure(errorMessage(error)))
      .then(refresh);
  };
  const open = (recording: ListedRecording, isForExport: boolean): void => {
    setOpeningId(recording.id);
    void change(async (list) => {
      const isShown = recording.id === shownId || (await showRecording(page, list, recording));
      if (isShown && isForExport) page.actions.show('export-events');
    }).then(() => setOpeningId((id) => (id === recording.id ? undefined : id)));
  };
  const remove = (ids: readonly string[], tell: (count: number) => string): void =>
    void change(async (list) => {
      const restores: (() => Promise<void>)[] = [];
      const restore = async (): Promise<void> => void (await Promise.all(restores.map((one) => one())));
      // If one fails, those before it can still be undone.
      for (const id of ids) {
        restores.push(await list.delete(id));
        setDeleted({ id, sentence: tell(restores.length), restore });
      }
    });
  const tellUnreadable = (count: number): string =>
    `${pluralize(count, 'unreadable recording')} ${count === 1 ? 'is' : 'are'} deleted.`;
  return (
    <>
      {(failure ?? problem) !== undefined && (
        <p className="runs-problem" role="alert">
          {failure ?? problem}
        </p>
      )}
      {deleted !== undefined && (
        <DeletedNote
          key={deleted.id}
          sentence={deleted.sentence}
          onUndo={() => void change(() => deleted.restore().then(() => setDeleted(undefined)))}
        />
      )}
      {recordings.length > 0 && (
        <ul className="run-tree">
          {recordings.map((recording) => (
            <li key={recording.id}>
              <RecordingRow
                recording={recording}
                isShown={recording.id === shownId}
                isOpening={recording.id === openingId}
                onOpen={(isForExport) => open(recording, isForExport)}
                onDelete={() => remove([recording.id], () => `“${nameRecording(recording)}” is deleted.`)}
              />
            </li>
          ))}
        </ul>
      )}
      {unreadable.length > 0 && (
        <p>
          {`${pluralize(unreadable.length, 'recording')} cannot be read with the invitations that this browser knows. `}
          <Button look="link" onClick={() => remove(unreadable, tellUnreadable)}>
            Delete
          </Button>
        </p>
      )}
    </>
  );
}

interface RecordingRowProps {
  readonly recording: ListedRecording;
  readonly isShown: boolean;
  readonly isOpening: boolean;
  readonly onOpen: (isForExport: boolean) => void;
  readonly onDelete: () => void;
}

function RecordingRow({ recording, isShown, isOpening, onOpen, onDelete }: RecordingRowProps) {
  const name = nameRecording(recording);
  const nameId = useId();
  return (
    <div className="run-row" data-present={isShown ? '' : undefined}>
      <div className="run-name">
        <strong id={nameId}>{name}</strong>
      </div>
      <div className="run-buttons">
        {!isShown && (
          <Button aria-describedby={nameId} disabled={isOpening} onClick={() => onOpen(false)}>
            {isOpening ? 'Opening…' : 'Open'}
          </Button>
        )}
        <DropdownMenu.Root modal={false}>
          <DropdownMenu.Trigger asChild>
            <IconButton icon={Ellipsis} label={`More for “${name}”`} />
          </DropdownMenu.Trigger>
          <DropdownMenu.Portal>
            <DropdownMenu.Content className="menu" align="end" collisionPadding={8} onCloseAutoFocus={keepMovedFocus}>
              <DropdownMenu.Item className="menu-item" onSelect={() => onOpen(true)}>
                <span className="menu-item-label">Export</span>
              </DropdownMenu.Item>
              <DropdownMenu.Item className="menu-item" disabled={isShown} onSelect={onDelete}>
                <span className="menu-item-label">Delete</span>
                {isShown && <span className="menu-item-reason">The page shows this recording.</span>}
              </DropdownMenu.Item>
            </DropdownMenu.Content>
          </DropdownMenu.Portal>
        </DropdownMenu.Root>
      </div>
      <span className="note">{`${isShown ? 'Shown now · ' : ''}${describeRecording(recording)}`}</span>
    </div>
  );
}
