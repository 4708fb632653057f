import { Columns2, Ellipsis, GitBranch } from 'lucide-react';
import { DropdownMenu } from 'radix-ui';
import { type ReactNode, useCallback, useEffect, useId, useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import { Button, IconButton } from '../../widgets/button.tsx';
import { NO_PROGRAM_RUN } from '../../../exam/browser/program-limits.ts';
import type { ListedRun } from '../../../play/control/run/run-list.ts';
import { isHostedPage } from '../../../play/control/remote/served-page.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { lazyPart } from '../../state/lazy-part.tsx';
import { openSavedRun } from '../../state/runs/open-saved.ts';
import { savedRunsOf, type SavedRuns } from '../../state/runs/saved-runs.ts';
import { deleteEntry } from '../../state/runs/slot-runs.ts';
import { momentOf, pluralize } from '../../../core/base/text.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { keepMovedFocus } from '../../widgets/keep-moved-focus.ts';
import { useKeptFocus } from '../../widgets/use-kept-focus.ts';
import { useReturnCount } from '../../widgets/use-return-count.ts';
import { hasRun } from '../../../play/control/clock-status.ts';
import { useRecordings } from '../../state/use-recordings.ts';
import { DeletedNote } from './deleted-note.tsx';
import { shownDate, shownSize } from './entry-facts.ts';
import { RecordingEntries } from './recording-entries.tsx';
import './runs.css';

const CompareDialog = lazyPart('The comparison', async () => (await import('./compare-dialog.tsx')).CompareDialog);

type ReadList = Awaited<ReturnType<SavedRuns['list']['read']>>;

/** The recordings of real clusters, and all saved runs as a tree: each branch is below the run from which it comes. */
export function RunsPanel() {
  const { saved, read, problem, change } = useRunList();
  const presentId = usePlayground(() => saved.presentId);
  const recorded = useRecordings();
  const [deleted, setDeleted] = useState<ListedRun>();
  const [compared, setCompared] = useState<readonly [string, string]>();
  const keptFocus = useKeptFocus();
  const runs = read?.runs ?? [];
  const damaged = read?.damaged ?? [];
  const row = (run: ListedRun): ReactNode => (
    <RunRow
      run={run}
      isPresent={run.id === presentId}
      change={change}
      onDelete={() => change(async () => setDeleted(await deleteEntry(saved.list, run)))}
      counterpart={counterpartOf(run, runs, presentId)}
      onCompare={(pair) => {
        // The present run may have come further.
        change(
          () => saved.savePresent(),
          () => setCompared(pair),
        );
      }}
    />
  );
  return (
    <section className="panel runs" aria-label="Saved runs">
      <div className="runs-scroll" {...keptFocus}>
        {problem !== undefined && (
          <p className="runs-problem" role="alert">
            {problem}
          </p>
        )}
        {deleted !== undefined && (
          <DeletedNote
            key={deleted.id}
            sentence={`“${deleted.name}” is deleted.`}
            onUndo={() =>
              change(async () => {
                // If that fails, the note still has the only copy of the run.
                await saved.list.restore(deleted);
                setDeleted((shown) => (shown === deleted ? undefined : shown));
              })
            }
          />
        )}
        <RecordingEntries {...recorded} />
        <RunTree runs={runs} row={row} />
        {damaged.length > 0 && (
          <p>
            {`${pluralize(damaged.length, 'saved run')} cannot be read. `}
            <Button look="link" onClick={() => change(() => Promise.all(damaged.map((id) => saved.list.delete(id))))}>
              Delete
            </Button>
          </p>
        )}
        <Advice runCount={runs.length} />
      </div>
      {compared !== undefined && (
        <CompareDialog
          runs={runs}
          compared={compared}
          choose={setCompared}
          close={() => setCompared(undefined)}
          onFailed={() => setCompared(undefined)}
        />
      )}
    </section>
  );
}

function Advice({ runCount }: { readonly runCount: number }) {
  const { clusters } = useActions();
  const advice = usePlayground(({ clock, challenge }) => {
    if (clock.program !== undefined) return NO_PROGRAM_RUN;
    if (clusters.isAttached) {
      const own = isHostedPage() ? 'lesson' : 'recording';
      if (clock.real === undefined) return 'An entry opens beside the real cluster, which keeps running.';
      return `The current ${own} is not listed here, because it continues in Timeline.`;
    }
    if (challenge !== undefined) {
      return 'A challenge keeps your solution with the fewest moves, and your last unsolved attempt.';
    }
    if (!hasRun(clock)) return undefined;
    return runCount > 1
      ? 'Opening a run saves the current one. A run replays exactly, so you can continue from any moment.'
      : 'Select an event and ask “What if…” to start a second run. Then compare the two.';
  });
  return advice !== undefined && <p className="note">{advice}</p>;
}

/** Reads the list, after the present run is saved, and again after each change. */
function useRunList() {
  const store = usePlaygroundStore();
  const actions = useActions();
  const timeline = usePlayground((playground) => playground.timeline);
  const isStarted = usePlayground(({ clock }) => clock.busy === undefined);
  const saved = savedRunsOf(store, actions);
  const [read, setRead] = useState<ReadList>();
  const [problem, setProblem] = useState<string>();
  const change = useCallback(
    (work: () => Promise<unknown>, onRead?: () => void) => {
      const attempt = async (): Promise<void> => {
        try {
          await work();
          setProblem(undefined);
        } catch (error) {
          setProblem(errorMessage(error));
        }
        setRead(await saved.list.read());
        onRead?.();
      };
      attempt().catch((error: unknown) => setProblem(errorMessage(error)));
    },
    [saved],
  );
  const returns = useReturnCount();
  // Another run on the screen has changed the list, and so can a tab that was closed.
  useEffect(() => {
    if (isStarted) change(() => Promise.all([saved.savePresent(), saved.saveClosedTabs()]));
  }, [change, saved, timeline, isStarted, returns]);
  return { saved, read, problem, change };
}

interface RunTreeProps {
  readonly runs: readonly ListedRun[];
  readonly row: (run: ListedRun) => ReactNode;
  /** Undefined for the runs that are no branches of others in the list. */
  readonly parent?: string;
}

function RunTree({ runs, row, parent }: RunTreeProps) {
  const ids = new Set(runs.map(({ id }) => id));
  const own = runs.filter((run) => {
    const known = run.parent !== undefined && ids.has(run.parent.id) ? run.parent.id : undefined;
    return known === parent;
  });
  if (own.length === 0) return null;
  return (
    <ul className="run-tree">
      {own.map((run) => (
        <li key={run.id}>
          {row(run)}
          <RunTree runs={runs} row={row} parent={run.id} />
        </li>
      ))}
    </ul>
  );
}

/** The run with which a run is compared first: its parent, or else the present run, or else the latest other one. */
function counterpartOf(run: ListedRun, runs: readonly ListedRun[], presentId: string | undefined): string | undefined {
  const others = runs.filter(({ id }) => id !== run.id).map(({ id }) => id);
  return [run.parent?.id, presentId].find((id) => id !== undefined && others.includes(id)) ?? others[0];
}

interface RunRowProps {
  readonly run: ListedRun;
  readonly isPresent: boolean;
  readonly change: (work: () => Promise<unknown>) => void;
  readonly onDelete: () => void;
  readonly counterpart: string | undefined;
  readonly onCompare: (runs: readonly [string, string]) => void;
}

function RunRow({ run, isPresent, change, onDelete, counterpart, onCompare }: RunRowProps) {
  const store = usePlaygroundStore();
  const actions = useActions();
  const saved = savedRunsOf(store, actions);
  const [isRenaming, setRenaming] = useState(false);
  const menuButton = useRef<HTMLButtonElement>(null);
  const nameId = useId();
  const { id, name, parent } = run;
  const end = momentOf(run.run.untilUs, 3);
  // The name of an attempt has its moves, and its run also has the actions of the challenge's start.
  const actionCount = run.attempt === undefined && pluralize(run.run.actions.length, 'action');
  const rename = (text: string): void => {
    setRenaming(false);
    if (text.trim() !== name) change(() => saved.list.rename(id, text));
  };
  return (
    <div className="run-row" data-present={isPresent ? '' : undefined}>
      <div className="run-name">
        {isRenaming ? (
          <input
            type="text"
            className="field-input"
            aria-label={`New name of “${name}”`}
            autoComplete="off"
            defaultValue={name}
            ref={selectText}
            onBlur={({ target }) => rename(target.value)}
            onKeyDown={(event) => {
              if (event.key !== 'Enter' && event.key !== 'Escape') return;
              // The key must not press the button that takes the focus.
              if (event.key === 'Enter') event.preventDefault();
              // The field goes first, because it renames the run when it loses the focus.
              flushSync(() => (event.key === 'Enter' ? rename(event.currentTarget.value) : setRenaming(false)));
              menuButton.current?.focus();
            }}
          />
        ) : (
          <strong id={nameId}>
            {parent !== undefined && <GitBranch size={16} aria-hidden="true" />}
            {name}
          </strong>
        )}
      </div>
      <div className="run-buttons">
        {!isPresent && (
          <Button aria-describedby={nameId} onClick={() => change(() => openSavedRun({ store, actions }, run))}>
            Open
          </Button>
        )}
        <Button
          look="quiet"
          icon={Columns2}
          aria-describedby={nameId}
          disabled={counterpart === undefined}
          title={counterpart === undefined ? 'There is no other run yet.' : undefined}
          onClick={() => counterpart !== undefined && onCompare([counterpart, id])}
        >
          Compare
        </Button>
        <DropdownMenu.Root modal={false}>
          <DropdownMenu.Trigger asChild>
            <IconButton ref={menuButton} icon={Ellipsis} label={`More for “${name}”`} />
          </DropdownMenu.Trigger>
          <DropdownMenu.Portal>
            <DropdownMenu.Content
              className="menu"
              align="end"
              collisionPadding={8}
              // The name or Undo takes the focus.
              onCloseAutoFocus={(event) => (isRenaming ? event.preventDefault() : keepMovedFocus(event))}
            >
              <DropdownMenu.Item className="menu-item" onSelect={() => setRenaming(true)}>
                <span className="menu-item-label">Rename</span>
              </DropdownMenu.Item>
              <DropdownMenu.Item className="menu-item" disabled={isPresent} onSelect={onDelete}>
                <span className="menu-item-label">Delete</span>
                {isPresent && <span className="menu-item-reason">The page shows this run.</span>}
              </DropdownMenu.Item>
            </DropdownMenu.Content>
          </DropdownMenu.Portal>
        </DropdownMenu.Root>
      </div>
      <span className="note">
        {[
          isPresent && 'Shown now',
          parent !== undefined && `branch at ${momentOf(parent.untilUs, 3)}`,
          // The present run goes on after it was saved.
          isPresent ? `saved at ${end}` : `${end} long`,
          actionCount,
          shownDate(run.savedMs),
          shownSize(run.sizeBytes),
        ]
          .filter((fact) => fact !== false)
          .join(' · ')}
      </span>
    </div>
  );
}

function selectText(field: HTMLInputElement | null): void {
  field?.focus();
  field?.select();
}
