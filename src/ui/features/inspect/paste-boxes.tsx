import { ClipboardPaste, Files, Lock, Plus, RotateCcw, X } from 'lucide-react';
import { type ClipboardEvent as FieldClipboardEvent, useEffect, useRef } from 'react';
import { flushSync } from 'react-dom';
import { useStore } from 'zustand';
import { countOf, listed } from '../../../core/base/text.ts';
import { recognizePastedFile } from '../../../play/control/files/open-file.ts';
import { requestOpen } from '../../state/open-requests.ts';
import { commandKey } from '../../state/shortcuts.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { Translatable } from '../../widgets/translatable.tsx';
import { nameOfDrop, separateDrops } from './drops.ts';
import { exampleLogs } from './example-logs.ts';
import {
  addPaste,
  editPaste,
  explainRestored,
  isBlank,
  isExample,
  nameOfPaste,
  removePaste,
  setDrops,
  setPastes,
  startAnew,
} from './pastes.ts';
import { type Paste, reportStore } from './report-store.ts';
import './paste-boxes.css';

/** A browser needs seconds to lay out megabytes in a field. A longer text is read whole, but only its end is shown. */
const MAX_EDITABLE_LENGTH = 200_000;
const PREVIEW_LENGTH = 10_000;
const TYPING_PAUSE_MS = 150;

/** The boxes for the logs of servers. While they are shown, the whole page takes pasted text and files. */
export function PasteBoxes() {
  const { pastes, drops, remark, explained, isKept } = useStore(reportStore);
  const boxes = useRef<HTMLDivElement>(null);
  const status = useRef<HTMLParagraphElement>(null);
  useEffect(() => {
    explainRestored();
    document.addEventListener('paste', pasteOnPage);
    return () => document.removeEventListener('paste', pasteOnPage);
  }, []);
  // The pressed button disappears, so the focus needs a new place.
  const changeBoxes = (change: () => void): void => {
    flushSync(change);
    const fields = [...(boxes.current?.querySelectorAll('textarea') ?? [])];
    (fields.find(({ value }) => value === '') ?? fields.at(-1))?.focus();
  };
  // The focus leaves the box, so that the next paste gets its own box and a phone closes its keyboard.
  const showAnswer = (): void => {
    status.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  };
  const unused = pastes.map(nameOfPaste).filter((name) => explained?.unusedPaths.includes(name));
  const count = drops.length + pastes.filter((paste) => !isBlank(paste)).length;
  return (
    <div className="paste">
      <p ref={status} tabIndex={-1} className={remark === undefined ? 'visually-hidden' : 'paste-remark'} role="status">
        <Translatable>{remark ?? explained?.answer[0]?.head?.headline}</Translatable>
      </p>
      {count > 0 && (
        <div className="paste-tools">
          <Button icon={Plus} onClick={() => changeBoxes(() => pastes.some(isBlank) || addPaste())}>
            Add log or output
          </Button>
          <Button icon={RotateCcw} onClick={() => changeBoxes(startAnew)}>
            Start over
          </Button>
          {count > 1 ? (
            <Translatable as="p">{count} inputs are read together.</Translatable>
          ) : (
            !pastes.some(isExample) && (
              <Translatable as="p" className="paste-key">
                <span className="notranslate">{commandKey('V')}</span> or a dropped file adds to this input.
              </Translatable>
            )
          )}
          {!isKept && !pastes.every(isBlank) && <Translatable as="p">A reload loses the pasted text.</Translatable>}
          {unused.length > 0 && (
            <p role="alert">
              <Translatable>
                Nothing about this cluster was understood in <span className="notranslate">{listed(unused)}</span>.
              </Translatable>
            </p>
          )}
        </div>
      )}
      <div className="paste-inputs">
        {separateDrops(drops).map((drop) => (
          <div key={drop.number} className="paste-foot paste-drop">
            <Files size={14} aria-hidden="true" />
            <span>{nameOfDrop(drop)}</span>
            <IconButton
              icon={X}
              label={`Remove ${nameOfDrop(drop)}`}
              onClick={() => changeBoxes(() => setDrops(drops.filter(({ number }) => number !== drop.number)))}
            />
          </div>
        ))}
        <div ref={boxes} className="paste-boxes">
          {pastes.map((paste) => (
            <PasteBox
              key={paste.number}
              paste={paste}
              isAlone={pastes.length === 1}
              isAddition={count > 0}
              onFill={showAnswer}
              onRemove={() => changeBoxes(() => removePaste(paste.number))}
            />
          ))}
        </div>
        {drops.length === 0 && pastes.every((paste) => isBlank(paste) || isExample(paste)) && <Examples />}
      </div>
    </div>
  );
}

function showExample(text: string): void {
  setPastes([{ number: 1, text }]);
  scrollTo(0, 0);
}

function Examples() {
  return (
    <div className="paste-examples">
      <Translatable>Try an example:</Translatable>
      {exampleLogs.map(({ name, text }) => (
        <Button key={name} look="link" onClick={() => showExample(text)}>
          {name}
        </Button>
      ))}
    </div>
  );
}

interface PasteBoxProps {
  readonly paste: Paste;
  readonly isAlone: boolean;
  readonly isAddition: boolean;
  readonly onFill: () => void;
  readonly onRemove: () => void;
}

function PasteBox({ paste, isAlone, isAddition, onFill, onRemove }: PasteBoxProps) {
  const { number, text } = paste;
  const isLong = text.length > MAX_EDITABLE_LENGTH;
  const pasteInBox = (event: FieldClipboardEvent<HTMLTextAreaElement>): void => {
    const log = takeLog(event.nativeEvent);
    if (log === undefined) return;
    const shouldReplace = isLong || isBlank(paste) || isExample(paste);
    // The browser inserts a short text itself, so that Undo works.
    if (!shouldReplace && log.length <= MAX_EDITABLE_LENGTH) return;
    event.preventDefault();
    const { value, selectionStart, selectionEnd } = event.currentTarget;
    editPaste(number, shouldReplace ? log : value.slice(0, selectionStart) + log + value.slice(selectionEnd));
    if (shouldReplace) onFill();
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
          <Translatable as="strong">
            {isAddition ? 'Paste another log, or a command’s output' : 'Paste the end of a server’s log'}
          </Translatable>
          <Translatable>
            Twenty lines are often enough.{' '}
            <span className="paste-key">
              <span className="notranslate">{commandKey('V')}</span> works anywhere on this page.
            </span>
          </Translatable>
        </p>
      )}
      <div className="paste-foot">
        {isAlone && <Lock size={14} aria-hidden="true" />}
        <Translatable>
          {isAlone ? 'Nothing leaves your browser.' : <code>{nameOfPaste(paste)}</code>}
          {isLong && ` All ${countOf(text.length)} characters are read. The box shows only their end.`}
        </Translatable>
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
