import { type KeyboardEvent, useCallback, useEffect, useEffectEvent, useId, useRef, useState } from 'react';
import { type Completion, completeLine } from '../../../cluster/commands/complete.ts';
import { commandHelp } from '../../../cluster/commands/help.ts';
import { readHelp } from '../../../cluster/commands/arguments.ts';
import { type Command, parseCommandLine } from '../../../cluster/commands/parse.ts';
import { type ClusterControl, leaderOf } from '../../../cluster/cluster-control.ts';
import { useControl, useActions, usePlayground, usePlaygroundStore } from '../../shell/hooks.ts';
import { nameOf, runCommand } from '../../../cluster/commands/run.ts';
import { errorMessage } from '../../../timeline/words.ts';
import { isSameData } from '../../../timeline/world.ts';
import type { PlaygroundActions } from '../../shell/store.ts';

export function CommandInput({ editing }: { readonly editing: CommandEditing }) {
  const { line, offers, chosen } = editing;
  const list = useId();
  const input = useRef<HTMLInputElement>(null);
  const draft = usePlayground((playground) => playground.draft);
  const store = usePlaygroundStore();
  const takeDraft = useEffectEvent((text: string): void => {
    editing.type(text);
    store.setState({ draft: undefined });
    // The input has the text by then.
    requestAnimationFrame(() => {
      const start = text.indexOf('=') + 1;
      input.current?.focus();
      input.current?.setSelectionRange(start, text.indexOf(' ', start));
    });
  });
  useEffect(() => {
    if (draft !== undefined) takeDraft(draft);
  }, [draft]);
  const take = (offer: Completion): void => {
    editing.type(offer.line);
    input.current?.focus();
  };
  return (
    <div className="command-line">
      <span className="prompt" aria-hidden="true">
        ›
      </span>
      <input
        ref={input}
        type="text"
        role="combobox"
        aria-label="Command line. Type help for a list of commands."
        aria-expanded={offers.length > 0}
        aria-controls={list}
        aria-autocomplete="list"
        aria-activedescendant={chosen === undefined ? undefined : `${list}-${chosen}`}
        placeholder="x=5, get x, kill 3, help"
        autoComplete="off"
        autoCapitalize="none"
        autoCorrect="off"
        spellCheck={false}
        enterKeyHint="send"
        value={line}
        onChange={(event) => editing.type(event.target.value)}
        onKeyDown={(event) => {
          if (pressed(event, editing)) event.preventDefault();
        }}
        onBlur={editing.close}
      />
      <Offers id={list} offers={offers} chosen={chosen} onTake={take} />
    </div>
  );
}

/** Handles a key. Returns false if the browser should handle it. */
function pressed(event: KeyboardEvent<HTMLInputElement>, editing: CommandEditing): boolean {
  const { offers, chosen } = editing;
  switch (event.key) {
    case 'Enter':
      editing.submit();
      return true;
    case 'Tab': {
      const [only, second] = offers;
      if (only === undefined) return false;
      if (second === undefined) editing.type(only.line);
      else if (event.shiftKey) editing.choose(((chosen ?? 0) - 1 + offers.length) % offers.length);
      else editing.choose(chosen === undefined ? 0 : (chosen + 1) % offers.length);
      return true;
    }
    case 'Escape':
      if (offers.length === 0) return false;
      editing.close();
      return true;
    case 'ArrowUp':
      editing.older();
      return true;
    case 'ArrowDown':
      if (editing.past !== undefined) editing.newer();
      else if (offers.length === 0) editing.offer();
      return true;
    default:
      return false;
  }
}

interface OffersProps {
  readonly id: string;
  readonly offers: readonly Completion[];
  readonly chosen: number | undefined;
  readonly onTake: (offer: Completion) => void;
}

function Offers({ id, offers, chosen, onTake }: OffersProps) {
  return (
    <div id={id} role="listbox" className="offers" aria-label="Completions" hidden={offers.length === 0}>
      {offers.map((offer, index) => (
        <button
          key={offer.line}
          type="button"
          tabIndex={-1}
          id={`${id}-${index}`}
          role="option"
          aria-selected={index === chosen}
          // The list closes when the input loses the focus.
          onPointerDown={(event) => event.preventDefault()}
          onClick={() => onTake(offer)}
          ref={index === chosen ? (element) => element?.scrollIntoView({ block: 'nearest' }) : undefined}
        >
          <span className="offer-label one-line">{offer.label}</span>
          <span className="note one-line">{offer.detail}</span>
        </button>
      ))}
    </div>
  );
}

/** The commands, each with an example to run. It covers the requests until it is closed. */
export function CommandHelpList({
  topic,
  tryLine,
  close,
}: {
  readonly topic: string | undefined;
  readonly tryLine: (line: string) => void;
  readonly close: () => void;
}) {
  const listed = topic === undefined ? commandHelp : commandHelp.filter(({ name }) => name === topic);
  return (
    <div className="command-help" role="region" aria-label="Commands">
      <div className="command-help-head">
        <span>Write a node as 3, n3 or leader. Quote text that contains spaces.</span>
        <button type="button" onClick={close}>
          Close help
        </button>
      </div>
      <ul>
        {listed.map(({ name, usage, example, summary }) => (
          <li key={name}>
            <code>{usage}</code>
            <span>{summary}</span>
            <button type="button" onClick={() => tryLine(example)} title={`Run ${example}`}>
              {example}
            </button>
          </li>
        ))}
        {topic === 'get' &&
          readHelp.map(([way, meaning]) => (
            <li key={way}>
              <code>{way}</code>
              <span>{meaning}</span>
            </li>
          ))}
      </ul>
    </div>
  );
}

export const MAX_HISTORY = 100;
/** Completion offers only the first keys of a store. */
const MAX_KEYS = 200;

interface Editing {
  readonly line: string;
  /** The completions, and the index of the one in the line. */
  readonly offers: readonly Completion[];
  readonly chosen: number | undefined;
  /** Position in the history; undefined for a new line. */
  readonly past: number | undefined;
}

const empty: Editing = { line: '', offers: [], chosen: undefined, past: undefined };

export function useCommandEditing(runLine: (line: string) => boolean) {
  const store = usePlaygroundStore();
  const [editing, setEditing] = useState(empty);
  const history = useRef<readonly string[]>([]);
  const { line, offers, past } = editing;

  const offersFor = (text: string): readonly Completion[] => {
    const { view } = store.getState();
    const leader = leaderOf(view);
    const keys = view.nodes[leader ?? view.world.nodes[0] ?? '']?.store.keySeq().take(MAX_KEYS).toArray();
    return completeLine(text, view.world.nodes, { leader, keys });
  };
  const recall = (place: number | undefined): void => {
    setEditing({ ...empty, line: place === undefined ? '' : (history.current[place] ?? ''), past: place });
  };

  return {
    ...editing,
    type: (text: string): void => {
      setEditing({ ...empty, line: text, offers: text === '' ? [] : offersFor(text) });
    },
    choose: (index: number): void => {
      const offer = offers[index];
      if (offer !== undefined) setEditing({ ...editing, line: offer.line, chosen: index });
    },
    /** Shows the completions of the present line. */
    offer: (): void => setEditing({ ...editing, offers: offersFor(line), chosen: undefined }),
    close: (): void => setEditing({ ...editing, offers: [], chosen: undefined }),
    older: (): void => {
      const { length } = history.current;
      if (length > 0) recall(Math.max(0, (past ?? length) - 1));
    },
    /** Goes to the next line of the history; after the newest, to an empty line. */
    newer: (): void => {
      if (past !== undefined) recall(past + 1 < history.current.length ? past + 1 : undefined);
    },
    submit: (): void => {
      if (line.trim() === '') return;
      if (!runLine(line)) {
        setEditing({ ...editing, offers: [], chosen: undefined });
        return;
      }
      history.current = remembered(history.current, line);
      setEditing(empty);
    },
  };
}

/** Adds a line to the history. A repeated line is kept once. */
export function remembered(lines: readonly string[], line: string): readonly string[] {
  return [...lines.filter((one) => one !== line), line].slice(-MAX_HISTORY);
}

export type CommandEditing = ReturnType<typeof useCommandEditing>;

export interface StatusMessage {
  readonly tone: 'info' | 'problem';
  readonly text: string;
  /** The command that it answers. */
  readonly command?: Command;
  /** The request has no outcome yet. */
  readonly isPending?: boolean;
}

export interface CommandLine {
  readonly said: StatusMessage | undefined;
  /** Returns false if the line is not a valid command. */
  readonly runLine: (line: string) => boolean;
  readonly run: (command: Command) => void;
  readonly say: (said: StatusMessage | undefined) => void;
}

/** Runs a command. Before another run replaces the present one, that is saved. */
export function runOnPage(control: ClusterControl, actions: PlaygroundActions, command: Command): Promise<string> {
  const run = (): Promise<string> => runCommand(control, command, actions.clusters);
  return command.type === 'reset' ? actions.replaceRun(run) : run();
}

/** Runs commands on the cluster and keeps the message of the last one. The caller shows help. */
export function useCommandLine(onHelp: (command: Extract<Command, { readonly type: 'help' }>) => void): CommandLine {
  const control = useControl();
  const actions = useActions();
  const store = usePlaygroundStore();
  const [said, say] = useState<StatusMessage>();
  const latest = useRef(0);
  // The message is about the previous run.
  useEffect(() => control.subscribe(({ type }) => type === 'started' && say(undefined)), [control]);
  // The message is old when its action is undone or followed by another one, and when the screen leaves the present.
  useEffect(() => {
    if (said === undefined) return undefined;
    const action = said.command?.type === 'action' ? said.command.action : undefined;
    return store.subscribe(({ clock: { undoable }, cursor }, { clock: before, cursor: cursorBefore }) => {
      const hasChanged = action !== undefined && undoable !== before.undoable;
      const isReplaced = hasChanged && isSameData(before.undoable, action) && !isSameData(undoable, action);
      if (isReplaced || (cursor !== undefined && cursorBefore === undefined)) say(undefined);
    });
  }, [store, said]);

  const run = useCallback(
    (command: Command) => {
      latest.current += 1;
      const mine = latest.current;
      if (command.type === 'help') {
        onHelp(command);
        return;
      }
      if (command.type === 'fuzz' || command.type === 'runs') {
        say(undefined);
        actions.show(command.type);
        return;
      }
      if (command.type === 'branch') {
        const { timeline, cursor } = store.getState();
        const index = command.atUs === undefined ? cursor : timeline.indexAt(command.atUs);
        say(undefined);
        actions.branch({ index: index ?? timeline.length - 1 });
        return;
      }
      // A command acts on the present cluster, so the screen returns to it.
      if (command.type !== 'pause' && command.type !== 'speed') actions.rewind(undefined);
      else if (store.getState().cursor !== undefined) {
        if (command.type === 'speed') actions.playback.setSpeed(command.timesRealTime);
        else actions.playback.pause();
      }
      const answer = (tone: StatusMessage['tone'], text: string): void => {
        if (latest.current === mine) say({ tone, text, command });
      };
      if (command.type === 'operation') {
        say({ tone: 'info', text: `Sent: ${nameOf(command.operation)}.`, command, isPending: true });
      }
      runOnPage(control, actions, command).then(
        (text) => answer('info', text),
        (error: unknown) => answer('problem', errorMessage(error)),
      );
    },
    [control, actions, onHelp, store],
  );

  const runLine = useCallback(
    (line: string) => {
      const { view } = store.getState();
      const parsed = parseCommandLine(line, view.world.nodes, leaderOf(view));
      if ('error' in parsed) {
        latest.current += 1;
        say({ tone: 'problem', text: parsed.error });
        return false;
      }
      run(parsed.command);
      return true;
    },
    [run, store],
  );
  return { said, runLine, run, say };
}
