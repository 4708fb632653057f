import { useRef, useState } from 'react';
import { parseLineInView } from '../../../play/control/commands/parse.ts';
import { usePlaygroundStore } from '../../state/hooks.ts';
import { recallTypedNames } from '../../state/runs/typed-run-memory.ts';
import { type Suggestion, suggestCompletions, suggestStarters } from './suggestions.ts';

export const MAX_HISTORY = 100;

interface Editing {
  readonly line: string;
  readonly suggestions: readonly Suggestion[];
  /** The index of the highlighted suggestion. */
  readonly chosen: number | undefined;
  /** The position in the history; undefined for a new line. */
  readonly past: number | undefined;
}

const empty: Editing = { line: '', suggestions: [], chosen: undefined, past: undefined };

export interface LineEditing extends Editing {
  readonly type: (line: string) => void;
  /** Shows the suggestions for the present line. */
  readonly suggest: () => void;
  readonly close: () => void;
  /** Highlights the next or previous suggestion. A completion also goes into the line. */
  readonly move: (direction: 1 | -1) => void;
  /** Runs a suggestion, or puts it into the line and shows what can follow it. */
  readonly take: (suggestion: Suggestion) => void;
  /** Goes through the history. After the newest line comes an empty one. */
  readonly recall: (direction: 1 | -1) => void;
  /** Returns true if the line is a whole command. */
  readonly isComplete: () => boolean;
  readonly submit: () => void;
}

/** The line of the write box, with its suggestions and its history. `runLine` returns false for an invalid line. */
export function useLineEditing(runLine: (line: string) => boolean): LineEditing {
  const store = usePlaygroundStore();
  const [editing, setEditing] = useState(empty);
  const history = useRef<readonly string[]>([]);
  const { line, suggestions, chosen, past } = editing;
  const complete = (text: string): readonly Suggestion[] => suggestCompletions(text, store.getState());
  const parses = (text: string): boolean => {
    const { view } = store.getState();
    return 'command' in parseLineInView(text, view, recallTypedNames(store.getState()));
  };
  const close = (): void => setEditing((now) => ({ ...now, suggestions: [], chosen: undefined }));
  const run = (text: string): void => {
    if (!runLine(text)) return close();
    history.current = remembered(history.current, text);
    setEditing(empty);
  };
  return {
    ...editing,
    close,
    type: (text) => setEditing({ ...empty, line: text, suggestions: text === '' ? [] : complete(text) }),
    suggest: () =>
      setEditing((now) => ({
        ...now,
        suggestions: now.line === '' ? suggestStarters(store.getState()) : complete(now.line),
        chosen: undefined,
      })),
    move(direction) {
      const next = ((chosen ?? (direction === 1 ? -1 : 0)) + direction + suggestions.length) % suggestions.length;
      setEditing({ ...editing, chosen: next, line: line === '' ? '' : (suggestions[next]?.line ?? line) });
    },
    take({ line: text, isImmediate, reason }) {
      if (reason !== undefined) return;
      // The options of a whole command follow a space, which a person with a mouse does not type.
      const following = complete(parses(text) && !text.endsWith(' ') ? `${text} ` : text);
      if (isImmediate === true) run(text);
      else setEditing({ ...empty, line: text, suggestions: following });
    },
    recall(direction) {
      const place = Math.max(0, (past ?? history.current.length) + direction);
      const text = history.current[place];
      if (text !== undefined) setEditing({ ...empty, line: text, past: place });
      else if (past !== undefined) setEditing(empty);
    },
    isComplete: () => parses(line),
    submit: () => run(line),
  };
}

/** Adds a line to the history. A repeated line is kept once. */
export function remembered(lines: readonly string[], line: string): readonly string[] {
  return [...lines.filter((one) => one !== line), line].slice(-MAX_HISTORY);
}
