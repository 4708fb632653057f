import { useRef, useState } from 'react';
import { parseLineInView } from '../../../play/control/commands/parse.ts';
import { usePlaygroundStore, useThrottledSelector } from '../../state/hooks.ts';
import { typedNamesOf } from '../../state/runs/typed-answer.ts';
import { type Suggestion, suggestCompletions, suggestStarters } from './suggestions.ts';

export const MAX_HISTORY = 100;

interface Editing {
  readonly line: string;
  /** The text that the open list continues; undefined while it is closed. */
  readonly prefix: string | undefined;
  /** The line of the highlighted suggestion. Its place can change with the cluster. */
  readonly chosenLine: string | undefined;
  /** The position in the history; undefined for a new line. */
  readonly past: number | undefined;
}

const empty: Editing = { line: '', prefix: undefined, chosenLine: undefined, past: undefined };

export interface LineEditing extends Pick<Editing, 'line' | 'past'> {
  readonly suggestions: readonly Suggestion[];
  /** The index of the highlighted suggestion. */
  readonly chosen: number | undefined;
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
  const { line, prefix, chosenLine, past } = editing;
  const suggestions = useSuggestions(prefix);
  const chosenPlace = suggestions.findIndex((suggestion) => suggestion.line === chosenLine);
  const chosen = chosenPlace === -1 ? undefined : chosenPlace;
  const parses = (text: string): boolean => {
    const { view } = store.getState();
    return (
      'command' in parseLineInView(text, view, typedNamesOf(store.getState()), store.getState().clock.real?.deviceNames)
    );
  };
  const close = (): void => setEditing((now) => ({ ...now, prefix: undefined, chosenLine: undefined }));
  const run = (text: string): void => {
    if (!runLine(text)) return close();
    history.current = remembered(history.current, text);
    setEditing(empty);
  };
  return {
    line,
    past,
    suggestions,
    chosen,
    close,
    type: (text) => setEditing({ ...empty, line: text, prefix: text === '' ? undefined : text }),
    suggest: () => setEditing((now) => ({ ...now, prefix: now.line, chosenLine: undefined })),
    move(direction) {
      const next = ((chosen ?? (direction === 1 ? -1 : 0)) + direction + suggestions.length) % suggestions.length;
      const text = suggestions[next]?.line;
      setEditing({ ...editing, chosenLine: text, line: line === '' ? '' : (text ?? line) });
    },
    take({ line: text, isImmediate, reason }) {
      if (reason !== undefined) return;
      // The options of a whole command follow a space, which a person with a mouse does not type.
      const following = parses(text) && !text.endsWith(' ') ? `${text} ` : text;
      if (isImmediate === true) run(text);
      else setEditing({ ...empty, line: text, prefix: following });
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

/** The open list follows the cluster. It is selected as a string, because each search makes new objects. */
function useSuggestions(prefix: string | undefined): readonly Suggestion[] {
  const json = useThrottledSelector((playground) => {
    if (prefix === undefined) return '[]';
    return JSON.stringify(prefix === '' ? suggestStarters(playground) : suggestCompletions(prefix, playground));
  });
  return JSON.parse(json) as readonly Suggestion[];
}

/** Adds a line to the history. A repeated line is kept once. */
export function remembered(lines: readonly string[], line: string): readonly string[] {
  return [...lines.filter((one) => one !== line), line].slice(-MAX_HISTORY);
}
