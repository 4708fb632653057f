import { Search } from 'lucide-react';
import { Dialog } from 'radix-ui';
import { type KeyboardEvent, useEffect, useId, useMemo, useState } from 'react';
import { useActions, usePlaygroundStore } from '../../state/hooks.ts';
import { describeLoadFailure } from '../../state/load-failure.ts';
import { openPlace } from '../../state/places.ts';
import { glossary } from '../../widgets/explained-text.tsx';
import type { AnswerSearch } from './answers.ts';
import type { Definition } from './definitions.ts';
import { namesTopic } from './search-terms.ts';
import { findItems, type PaletteItem, paletteItems } from './palette-items.ts';
import { useCloseOnBack } from '../../widgets/use-close-on-back.ts';
import { describeLookalikes } from '../../../play/control/commands/lookalikes.ts';
import './palette.css';

interface CommandPaletteProps {
  readonly isOpen: boolean;
  readonly setOpen: (isOpen: boolean) => void;
  /** Returns the text that was typed before the palette was loaded. */
  readonly takeTyped: () => string;
}

/** Finds every action by name, and the chapters, incidents, challenges, examples, rules and passages of the manual on a topic. */
export function CommandPalette({ isOpen, setOpen, takeTyped }: CommandPaletteProps) {
  useCloseOnBack(isOpen, () => setOpen(false));
  return (
    <Dialog.Root open={isOpen} onOpenChange={setOpen}>
      <Dialog.Portal>
        <Dialog.Overlay className="scrim" />
        <Dialog.Content className="palette" aria-describedby={undefined} onOpenAutoFocus={focusAfterText}>
          <Dialog.Title className="visually-hidden">Commands</Dialog.Title>
          <Palette close={() => setOpen(false)} takeTyped={takeTyped} />
        </Dialog.Content>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

/** The dialog would select the text that was typed ahead, and the next letter would replace it. */
function focusAfterText(event: Event): void {
  const input = event.target instanceof Element ? event.target.querySelector('input') : null;
  if (input === null) return;
  event.preventDefault();
  input.focus();
  input.setSelectionRange(input.value.length, input.value.length);
}

interface PaletteProps {
  readonly close: () => void;
  readonly takeTyped: () => string;
}

interface Source {
  readonly find: AnswerSearch;
  readonly define?: (text: string) => Definition | undefined;
}

/** The course is large, so it loads only when the palette opens. Undefined until then. */
function useAnswerSearch(): Source | undefined {
  const actions = useActions();
  const [search, setSearch] = useState<Source>();
  useEffect(() => {
    Promise.all([
      import('./answers.ts').then(({ loadAnswerSearch }) => loadAnswerSearch()),
      import('./definitions.ts'),
    ]).then(
      ([find, { findDefinition }]) => setSearch({ find, define: findDefinition }),
      () => {
        actions.notify('problem', describeLoadFailure('The search of the course'));
        setSearch({ find: (_text, manual = []) => manual });
      },
    );
  }, [actions]);
  return search;
}

/** The text of the manual loads when a person has typed enough to search it. */
function useManualSearch(isNeeded: boolean): Source | 'failed' | undefined {
  const [search, setSearch] = useState<Source | 'failed'>();
  useEffect(() => {
    if (!isNeeded) return;
    import('./manual-search.ts')
      .then(({ loadManualSearch }) => loadManualSearch())
      .then(
        (find) => setSearch({ find }),
        () => setSearch('failed'),
      );
  }, [isNeeded]);
  return search;
}

function Palette({ close, takeTyped }: PaletteProps) {
  const store = usePlaygroundStore();
  const actions = useActions();
  const list = useId();
  const [text, setText] = useState(takeTyped);
  const [position, setPosition] = useState(0);
  // The list does not change while the palette is open. An action that has become impossible reports that when chosen.
  const [items] = useState(() => paletteItems(store.getState()));
  const search = useAnswerSearch();
  const manual = useManualSearch(namesTopic(text));
  const isLoading = search === undefined || (manual === undefined && namesTopic(text));
  const answers = useMemo(
    () => search?.find(text, typeof manual === 'object' ? manual.find(text) : []),
    [search, manual, text],
  );
  const found = findItems(text, items, store.getState(), answers);
  const term =
    glossary.find(({ forms }) => new RegExp(`^(?:${forms})$`, 'i').test(text.trim())) ?? search?.define?.(text);

  const choose = (item: PaletteItem | undefined): void => {
    if (item === undefined || item.reason !== undefined) return;
    close();
    if (item.keepsPlace !== true) openPlace('play');
    item.run({ store, actions });
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: -1, PageDown: 8, PageUp: -8 }[event.key];
    if (step !== undefined) {
      event.preventDefault();
      const next =
        Math.abs(step) === 1 ? (position + step + found.length) % Math.max(1, found.length) : position + step;
      setPosition(Math.max(0, Math.min(next, found.length - 1)));
    } else if (event.key === 'Enter') {
      event.preventDefault();
      choose(found[position]);
    }
  };
  return (
    <>
      <Search className="palette-icon" size={18} aria-hidden="true" />
      <input
        type="text"
        className="palette-input"
        role="combobox"
        aria-label="Find an action or a topic, or type a command"
        aria-expanded="true"
        aria-controls={list}
        aria-activedescendant={found.length === 0 ? undefined : `${list}-${position}`}
        placeholder="Find an action or a topic"
        autoComplete="off"
        autoCapitalize="none"
        autoCorrect="off"
        spellCheck={false}
        value={text}
        onChange={(event) => {
          setText(event.target.value);
          setPosition(0);
        }}
        onKeyDown={onKeyDown}
      />
      {term !== undefined && (
        <p className="palette-none" role="status">
          <strong>{term.name}</strong> {term.meaning}
        </p>
      )}
      <div id={list} className="palette-list" role="listbox" aria-label="Actions">
        {found.map((item, index) => (
          <button
            type="button"
            tabIndex={-1}
            key={`${item.group} ${item.label} ${item.excerpt?.join('') ?? ''}`}
            id={`${list}-${index}`}
            role="option"
            aria-selected={index === position}
            aria-disabled={item.reason !== undefined}
            title={item.label}
            onPointerMove={() => setPosition(index)}
            onClick={() => choose(item)}
            ref={index === position ? (element) => element?.scrollIntoView({ block: 'nearest' }) : undefined}
          >
            <span className="palette-label one-line">{item.label}</span>
            <span className="palette-note note one-line">{item.reason ?? item.group}</span>
            {item.excerpt !== undefined && <Excerpt parts={item.excerpt} />}
          </button>
        ))}
      </div>
      {found.length === 0 && term === undefined && (
        <p className="palette-none">
          {isLoading
            ? 'Searching…'
            : `Nothing was found. Try kill, x=5, split brain or figure 8. ${describeLookalikes(text) ?? ''}`.trim()}
        </p>
      )}
      {manual === 'failed' && <p className="palette-none">The manual could not be loaded, so it was not searched.</p>}
    </>
  );
}

function Excerpt({ parts }: { readonly parts: readonly string[] }) {
  return (
    <span className="palette-excerpt note">
      {parts.map((part, at) => (at % 2 === 0 ? part : <mark key={parts.slice(0, at).join('')}>{part}</mark>))}
    </span>
  );
}
