import { CornerDownLeft } from 'lucide-react';
import {
  type ClipboardEvent,
  type FocusEvent,
  type KeyboardEvent,
  useEffect,
  useEffectEvent,
  useId,
  useRef,
} from 'react';
import { findCommand } from '../../../play/control/commands/catalog.ts';
import { unformatLines } from '../../../play/control/commands/line-text.ts';
import { parseBoxLine } from '../../../play/control/commands/typed-line.ts';
import { usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { typedNamesOf } from '../../state/runs/typed-answer.ts';
import type { Playground } from '../../state/store.ts';
import { chooseSampleWrite } from '../../views/requests/sample-write.ts';
import { Button } from '../../widgets/button.tsx';
import type { Suggestion } from './suggestions.ts';
import type { Commands } from './use-commands.ts';
import { type LineEditing, useLineEditing } from './use-line-editing.ts';
import { useTypeToWrite } from './use-type-to-write.ts';

/** The field for writes and commands, with its suggestions and its button. */
export function CommandInput({ runLine, runPasted, clearProblem }: Omit<Commands, 'answer'>) {
  const editing = useLineEditing(runLine);
  const { line, suggestions, chosen } = editing;
  const list = useId();
  const input = useRef<HTMLInputElement>(null);
  /** True until the person takes the focus to something else on the page. */
  const isEntered = useRef(false);
  const store = usePlaygroundStore();
  const draft = usePlayground((playground) => playground.draft);
  useTypeToWrite(input);

  /** Focuses the field once it has the text, and selects the value of a write, so that typing replaces it. */
  const focusOn = (text: string): void => {
    requestAnimationFrame(() => {
      if (input.current?.value !== text) return;
      const [before = text, value = ''] = /^([^\s=]+ ?= ?)(\S*)/.exec(text)?.slice(1) ?? [];
      const isEditable = value !== '' && (line === '' || text === draft);
      input.current.focus();
      if (isEditable) input.current.setSelectionRange(before.length, before.length + value.length);
      else input.current.setSelectionRange(text.length, text.length);
    });
  };
  const takeDraft = useEffectEvent((text: string): void => {
    editing.type(text);
    // A maximised diagram hides the box.
    store.setState(({ maximized }) => ({
      draft: undefined,
      maximized: maximized === 'diagram' ? undefined : maximized,
    }));
    focusOn(text);
  });
  useEffect(() => {
    if (draft !== undefined) takeDraft(draft);
  }, [draft]);
  const take = (suggestion: Suggestion): void => {
    editing.take(suggestion);
    focusOn(suggestion.line);
  };
  const suggestIfEmpty = (): void => {
    if (line === '') editing.suggest();
  };
  // The focus also returns by itself: with the window, and after the page was hidden to open a run. The list would then cover the tabs.
  const enter = (): void => {
    if (!isEntered.current) suggestIfEmpty();
    isEntered.current = true;
  };
  const leave = ({ currentTarget: box }: FocusEvent): void => {
    isEntered.current = document.activeElement === box || box.getClientRects().length === 0;
    editing.close();
  };
  const submit = (): void => {
    if (line.trim() !== '') return editing.submit();
    input.current?.focus();
    editing.suggest();
  };
  const paste = (event: ClipboardEvent<HTMLInputElement>): void => {
    const text = event.clipboardData.getData('text/plain');
    const { selectionStart, selectionEnd } = event.currentTarget;
    const kept = line.slice(0, selectionStart ?? 0) + line.slice(selectionEnd ?? 0);
    // After `x = `, the text is a value.
    if (kept.trim() !== '') return;
    if (/[\r\n]/.test(text.trim())) {
      event.preventDefault();
      editing.type('');
      return runPasted(text);
    }
    const [plain = ''] = unformatLines([text]);
    if (plain === '' || plain === text.trim()) return;
    event.preventDefault();
    editing.type(plain);
  };
  const writeSample = (): void => {
    const { key, value, needsConfirmation } = chooseSampleWrite(store.getState());
    const sample = `${key}=${value}`;
    if (needsConfirmation) store.setState({ draft: sample });
    else runLine(sample);
  };
  return (
    <div className="command-line">
      <input
        ref={input}
        type="text"
        role="combobox"
        aria-label="Command line: key = value to write, a key to read, or a command"
        aria-expanded={suggestions.length > 0}
        aria-controls={list}
        aria-autocomplete="list"
        aria-activedescendant={chosen === undefined ? undefined : `${list}-${chosen}`}
        placeholder="x = 5 to write, x to read"
        autoComplete="off"
        autoCapitalize="none"
        autoCorrect="off"
        spellCheck={false}
        enterKeyHint="send"
        value={line}
        data-empty={line === '' ? '' : undefined}
        onChange={({ target: { value } }) => {
          editing.type(value);
          // The error stays while the person corrects the line.
          if (value === '') clearProblem();
        }}
        onKeyDown={(event) => {
          if (handleKey(event, { ...editing, take, submit })) event.preventDefault();
        }}
        onPaste={paste}
        onFocus={enter}
        onClick={suggestIfEmpty}
        onBlur={leave}
      />
      <Button look="primary" onClick={line.trim() === '' ? writeSample : submit}>
        {nameButton(line, store.getState())}
      </Button>
      <SuggestionList id={list} suggestions={suggestions} chosen={chosen} onTake={take} />
    </div>
  );
}

/** Names what the line will do. A key can have the name of a command. */
function nameButton(line: string, playground: Playground): 'Write' | 'Read' | 'Run' {
  const parsed = parseBoxLine(line, playground.view, typedNamesOf(playground), playground.clock.real?.deviceNames);
  const command = 'command' in parsed ? parsed.command : undefined;
  if (command?.type === 'operation' && command.operation.type === 'get') return 'Read';
  if (command?.type === 'action') return 'Run';
  const [, word = '', equals] = /^\s*([^\s=]*)\s*(=)?/.exec(line) ?? [];
  return equals === undefined && (findCommand(word)?.name ?? 'set') !== 'set' ? 'Run' : 'Write';
}

/** Returns false if the browser should handle the key. */
function handleKey(event: KeyboardEvent<HTMLElement>, editing: LineEditing): boolean {
  const { line, suggestions, chosen, past } = editing;
  const [first, second] = suggestions;
  switch (event.key) {
    case 'Enter': {
      const highlighted = suggestions[chosen ?? -1];
      if (highlighted !== undefined && !editing.isComplete()) editing.take(highlighted);
      else editing.submit();
      return true;
    }
    case 'Tab':
      // In an empty box, Tab moves the focus on.
      if (first === undefined || line === '') return false;
      if (second === undefined) editing.take(first);
      else editing.move(event.shiftKey ? -1 : 1);
      return true;
    case 'Escape':
      editing.close();
      if (first === undefined || line === '') event.currentTarget.blur();
      return first !== undefined;
    case 'ArrowUp':
      if (chosen === undefined) editing.recall(-1);
      else editing.move(-1);
      return true;
    case 'ArrowDown':
      if (past !== undefined) editing.recall(1);
      else if (first === undefined) editing.suggest();
      else editing.move(1);
      return true;
    default:
      return false;
  }
}

interface SuggestionListProps {
  readonly id: string;
  readonly suggestions: readonly Suggestion[];
  readonly chosen: number | undefined;
  readonly onTake: (suggestion: Suggestion) => void;
}

function SuggestionList({ id, suggestions, chosen, onTake }: SuggestionListProps) {
  return (
    <div
      id={id}
      role="listbox"
      className="offers"
      aria-label="Suggestions"
      hidden={suggestions.length === 0}
      tabIndex={-1}
      // The list closes when the field loses the focus.
      onMouseDown={(event) => event.preventDefault()}
    >
      {suggestions.map((suggestion, index) => (
        <button
          key={suggestion.line}
          type="button"
          tabIndex={-1}
          id={`${id}-${index}`}
          role="option"
          aria-selected={index === chosen}
          aria-disabled={suggestion.reason !== undefined}
          data-immediate={suggestion.isImmediate}
          title={suggestion.reason ?? suggestion.detail}
          onClick={() => onTake(suggestion)}
          ref={index === chosen ? (element) => element?.scrollIntoView({ block: 'nearest' }) : undefined}
        >
          <code className="offer-label one-line">{suggestion.label}</code>{' '}
          <span className="note one-line">{suggestion.reason ?? suggestion.detail}</span>
          {suggestion.isImmediate === true && suggestion.reason === undefined && (
            <CornerDownLeft size={14} aria-hidden="true" />
          )}
        </button>
      ))}
    </div>
  );
}
