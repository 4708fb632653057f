import { ClipboardPaste, Lock, Plus, X } from 'lucide-react';
import { type ClipboardEvent as FieldClipboardEvent, useEffect, useRef } from 'react';
import { flushSync } from 'react-dom';
import { useStore } from 'zustand';
import { countOf } from '../../../base/text.ts';
import { recognizePastedFile } from '../../../cluster/files/open-file.ts';
import { requestOpen } from '../../state/open-requests.ts';
import { commandKey } from '../../state/shortcuts.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { exampleLogs } from './example-logs.ts';
import { addPaste, editPaste, isBlank, nameOfPaste, removePaste, setPastes } from './pastes.ts';
import { type Paste, reportStore } from './report-store.ts';
import './paste-boxes.css';

/** A browser needs seconds to lay out megabytes in a field. A longer text is read whole, but only its end is shown. */
const MAX_EDITABLE_LENGTH = 200_000;
const PREVIEW_LENGTH = 10_000;
const TYPING_PAUSE_MS = 150;

/** The boxes for the logs of servers. While they are shown, the whole page takes pasted text and files. */
export function PasteBoxes() {
  const { pastes, remark, explained, share } = useStore(reportStore);
  const boxes = useRef<HTMLDivElement>(null);
  useEffect(() => {
    document.addEventListener('paste', pasteOnPage);
    return () => document.removeEventListener('paste', pasteOnPage);
  }, []);
  // The pressed button disappears, so the focus needs a new place.
  const changeBoxes = (change: () => void): void => {
    flushSync(change);
    boxes.current?.lastElementChild?.querySelector('textarea')?.focus();
  };
  return (
    <div className={(explained ?? share) === undefined ? 'paste' : 'paste answered'}>
      <div ref={boxes} className="paste-boxes">
        {pastes.map((paste) => (
          <PasteBox
            key={paste.number}
            paste={paste}
            isAlone={pastes.length === 1}
            onRemove={() => changeBoxes(() => removePaste(paste.number))}
          />
        ))}
      </div>
      <p className={remark === undefined ? 'visually-hidden' : 'paste-remark'} role="status">
        {remark ?? explained?.answer[0]?.head?.headline}
      </p>
      <div className="paste-tools">
        {!pastes.some(isBlank) && (
          <Button className="paste-add" icon={Plus} onClick={() => changeBoxes(addPaste)}>
            Add another server’s log
          </Button>
        )}
        {pastes.every((paste) => isBlank(paste) || isExample(paste)) && <Examples />}
      </div>
    </div>
  );
}

const isExample = (paste: Paste): boolean => exampleLogs.some(({ text }) => text === paste.text);

function Examples() {
  return (
    <div className="paste-examples">
      <span>Try an example:</span>
      {exampleLogs.map(({ name, text }) => (
        <Button key={name} look="link" onClick={() => setPastes([{ number: 1, text }])}>
          {name}
        </Button>
      ))}
    </div>
  );
}

interface PasteBoxProps {
  readonly paste: Paste;
  readonly isAlone: boolean;
  readonly onRemove: () => void;
}

function PasteBox({ paste, isAlone, onRemove }: PasteBoxProps) {
  const { number, text } = paste;
  const isLong = text.length > MAX_EDITABLE_LENGTH;
  const pasteInBox = (event: FieldClipboardEvent<HTMLTextAreaElement>): void => {
    const log = takeLog(event.nativeEvent);
    if (log === undefined) return;
    const shouldReplace = isLong || isExample(paste);
    // The browser inserts a short text itself, so that Undo works.
    if (!shouldReplace && log.length <= MAX_EDITABLE_LENGTH) return;
    event.preventDefault();
    const { value, selectionStart, selectionEnd } = event.currentTarget;
    editPaste(number, shouldReplace ? log : value.slice(0, selectionStart) + log + value.slice(selectionEnd));
  };
  return (
    <div className="paste-box">
      <textarea
        aria-label={isAlone ? 'Paste a log' : `Paste log ${number}`}
        wrap="off"
        spellCheck={false}
        autoComplete="off"
        autoCapitalize="off"
        readOnly={isLong}
        value={isLong ? text.slice(-PREVIEW_LENGTH).replace(/^.*\r?\n(?=.)/, '') : text}
        onChange={({ target }) => editPaste(number, target.value, text === '' ? 0 : TYPING_PAUSE_MS)}
        onPaste={pasteInBox}
      />
      {text === '' && (
        <p className="paste-prompt">
          <ClipboardPaste size={32} strokeWidth={1.5} aria-hidden="true" />
          <strong>{isAlone ? 'Paste the end of a server’s log' : 'Paste another server’s log'}</strong>
          <span>
            Twenty lines are often enough.{' '}
            <span className="paste-key">{commandKey('V')} works anywhere on this page.</span>
          </span>
        </p>
      )}
      <div className="paste-foot">
        <Lock size={14} aria-hidden="true" />
        <span>
          Nothing leaves your browser.
          {isLong && ` All ${countOf(text.length)} characters are read. The box shows only their end.`}
        </span>
        {!isAlone && <code>{nameOfPaste(paste)}</code>}
        {(text !== '' || !isAlone) && (
          <IconButton icon={X} label={isAlone ? 'Clear the log' : `Remove log ${number}`} onClick={onRemove} />
        )}
      </div>
    </div>
  );
}

/** Opens pasted files, runs and traces. Returns any other text. */
function takeLog(event: ClipboardEvent): string | undefined {
  const text = event.clipboardData?.getData('text/plain') ?? '';
  // Office programs copy a picture of the text beside the text.
  const files = [...(event.clipboardData?.files ?? [])].filter(({ type }) => text === '' || !type.startsWith('image/'));
  const known = files.length === 0 ? recognizePastedFile(text) : undefined;
  if (files.length === 0 && known === undefined) return text === '' ? undefined : text;
  event.preventDefault();
  requestOpen(known === undefined ? files : [known]);
  return undefined;
}

/** Fills an empty box, or adds one. It replaces only an example, so that no text of the person is lost. */
function pasteOnPage(event: ClipboardEvent): void {
  const others = 'textarea, input:not([type="checkbox"]), [contenteditable], [role="dialog"]';
  if (event.target instanceof Element && event.target.closest(others) !== null) return;
  const log = takeLog(event);
  if (log === undefined) return;
  event.preventDefault();
  const { pastes } = reportStore.getState();
  const box = pastes.find(({ text }) => text === log) ?? pastes.find((paste) => isBlank(paste) || isExample(paste));
  editPaste(box?.number ?? addPaste(), log);
  scrollTo(0, 0);
}
