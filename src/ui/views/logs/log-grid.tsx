import {
  type CSSProperties,
  memo,
  useCallback,
  useEffect,
  useId,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
} from 'react';
import type { Breakpoint } from '../../../timeline/analysis/breakpoint.ts';
import { nodesOf } from '../../../timeline/view/selectors.ts';
import { lastIndexOf, type View } from '../../../timeline/view/view.ts';
import { Button } from '../../widgets/button.tsx';
import { Tip } from '../../widgets/explained-text.tsx';
import { useScrolledSpan } from '../../widgets/scrolling.ts';
import { BreakMenu } from '../actions/action-menu.tsx';
import { isBusy } from '../../state/busy.ts';
import type { LogWindow } from './log-cells.tsx';
import type { LogPlace } from './log-details.tsx';
import { usePlayground } from '../../state/hooks.ts';
import { hasOnlyMessages } from '../../state/hidden-details.ts';
import { countFirstVoters } from './first-voters.ts';
import { columnLeft, countLetters, layOutLogs } from './log-layout.ts';
import { HIDDEN_COLUMNS, LogRows } from './log-rows.tsx';
import { cellId, useLogPointing } from './use-log-pointing.tsx';
import { usePacedView } from './use-paced-view.ts';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import { layOutPlainLogs } from './plain-layout.ts';
import { useEmphasis } from '../../state/emphasis.ts';
import { useTypeScale } from '../type-scale.ts';
import '../emphasis.css';

interface LogGridProps {
  /** The height of the grid with the line below it, in pixels. */
  readonly height: number;
  readonly showsProgress: boolean;
  /** True in a story: large type, no line below the grid, and no breakpoints. */
  readonly isPlain?: boolean;
}

/** One row per node, one column per index. It follows the end of the logs until a person scrolls back. */
export function LogGrid({ height, showsProgress, isPlain = false }: LogGridProps) {
  const { hide } = useEmphasis();
  const view = usePacedView();
  const entries = findLongestLog(view);
  const hasLoad = isBusy(view);
  const [showsNewest, setShowsNewest] = useState(false);
  // Under load the uncommitted entries alone would fill the panel.
  const last = hasLoad && !showsNewest ? Math.min(entries, findMedianCommit(view) + 1) : entries;
  const scroller = useRef<HTMLDivElement>(null);
  const { window, count, isFollowing, follow, reveal, onScroll } = useLogWindow(scroller, view, last, {
    height,
    showsProgress,
    isPlain,
  });
  const { layout } = window;
  const pointing = useLogPointing(scroller, last, reveal);
  const hint = useId();
  const style = {
    '--gutter': `${layout.gutterPx}px`,
    '--names': `${layout.namesPx}px`,
    '--column': `${layout.columnPx}px`,
    '--row': `${layout.rowPx}px`,
    '--font': `${layout.fontPx}px`,
  } as CSSProperties;
  const areLogsUnknown = usePlayground(hasOnlyMessages);
  const grid = (
    <div
      ref={scroller}
      className="log-grid"
      style={style}
      data-low={layout.isLow ? '' : undefined}
      data-animated={window.isAnimated ? '' : undefined}
      role="grid"
      aria-label="Logs: one row per node, one column per index"
      aria-describedby={hint}
      aria-rowcount={view.world.nodes.length}
      aria-colcount={entries + 1}
      aria-activedescendant={pointing.active && cellId(pointing.active.node, pointing.active.index)}
      tabIndex={0}
      onScroll={onScroll}
      {...pointing.handlers}
    >
      <div className="log-body" style={{ width: columnLeft(layout, count + 1) + layout.gutterPx }}>
        <LogHeads window={window} />
        <LogRows view={view} window={window} active={pointing.active} showsProgress={showsProgress} />
      </div>
    </div>
  );
  const help = (
    <>
      <p id={hint} className="visually-hidden">
        Arrow keys move from entry to entry.
      </p>
      {/* The explanation of an entry uses all the words of Raft. */}
      {hide.length === 0 && <Tip tip={pointing.tip} />}
    </>
  );
  if (isPlain) {
    return (
      <>
        {grid}
        {help}
      </>
    );
  }
  return (
    <>
      <BreakMenu offersFor={(target) => offerBreakpoints(target, entries, pointing.active)}>{grid}</BreakMenu>
      <div className="log-foot">
        {!isFollowing ? (
          <p>
            {'These are older entries. '}
            <Button look="link" onClick={follow}>
              Latest entry
            </Button>
          </p>
        ) : areLogsUnknown ? (
          <p>This file does not tell the logs.</p>
        ) : hasLoad ? (
          <p>
            {showsNewest ? 'The newest entries. ' : 'The latest commits. '}
            <Button look="link" className="log-newer" onClick={() => setShowsNewest(!showsNewest)}>
              {showsNewest ? 'Show committed' : 'Show newest'}
            </Button>
          </p>
        ) : (
          <p>
            {entries === 0
              ? 'Entries appear here when a leader appends them.'
              : 'Small number: term. Filled:\u00A0committed. Bar:\u00A0commit\u00A0index.'}
          </p>
        )}
      </div>
      {help}
    </>
  );
}

/** Finds the sizes of the grid, and the columns to draw of those up to index `last`. */
function useLogWindow(
  scroller: { readonly current: HTMLDivElement | null },
  view: View,
  last: number,
  { height, showsProgress, isPlain = false }: LogGridProps,
) {
  const { width } = useBoxSize(scroller);
  const { point, labels } = useEmphasis();
  const scale = useTypeScale();
  const firstVoters = usePlayground(countFirstVoters);
  const wanted = countLetters(view, last, labels, firstVoters);
  // Only the plain layout depends on it. The other one stays the same object while the logs grow.
  const entries = isPlain ? Math.max(last, findLastOverwritten(view)) : 0;
  const [letters, setLetters] = useState(wanted);
  const ids = view.world.nodes;
  const nameLetters = Math.max(...ids.map((id) => id.length));
  const termDigits = String(Math.max(...ids.map((id) => view.nodes[id]?.term ?? 0))).length;
  const layout = useMemo(
    () =>
      (isPlain ? layOutPlainLogs : layOutLogs)(width, height, {
        nodes: ids.length,
        entries,
        scale,
        nameLetters,
        letters,
        termDigits,
        showsProgress,
      }),
    [isPlain, width, height, ids.length, entries, scale, nameLetters, letters, termDigits, showsProgress],
  );
  const count = Math.max(last, entries, layout.columns);
  const span = useScrolledSpan(scroller, {
    direction: 'horizontal',
    count,
    itemPx: layout.columnPx,
    headPx: layout.namesPx + layout.gutterPx,
    overscan: HIDDEN_COLUMNS,
  });
  const { isFollowing, follow, reveal: revealPlace } = span;
  // Another width would move the entries that a person has scrolled to.
  if (isFollowing && letters !== wanted) setLetters(wanted);
  useLayoutEffect(() => {
    if (isFollowing) follow();
  }, [isFollowing, follow, layout]);
  const pointedIndex = point.find((target) => target.type === 'entry')?.index;
  const isScrolling = count > layout.columns;
  useEffect(() => {
    if (pointedIndex === undefined || !isScrolling) return undefined;
    revealPlace(pointedIndex - 1);
    return follow;
  }, [pointedIndex, isScrolling, revealPlace, follow]);
  const [from, to, hues, isAnimated] = [span.from + 1, span.to + 1, view.termHues, !isBusy(view)];
  const window = useMemo(
    (): LogWindow => ({ from, to, layout, hues, isAnimated, isPlain, firstVoters }),
    [from, to, layout, hues, isAnimated, isPlain, firstVoters],
  );
  const reveal = useCallback((index: number) => revealPlace(index - 1), [revealPlace]);
  return { ...span, count, window, reveal };
}

/** Breakpoints for the entry under the pointer, or for the one that the arrow keys have selected, and for the next entry. */
function offerBreakpoints(target: Element, entries: number, active: LogPlace | undefined): readonly Breakpoint[] {
  const cell = target.closest('[data-index]');
  const index = Number(cell?.getAttribute('data-index') ?? active?.index ?? 0);
  const actor = cell?.closest('[data-node]')?.getAttribute('data-node') ?? active?.node;
  const next = { event: 'entries-appended', index: entries + 1 } as const;
  if (index === 0 || actor === undefined) return [next];
  return [{ event: 'commit-advanced', actor, index }, { event: 'entries-truncated', actor, index }, next];
}

/** Nodes whose commit index is further behind do not hold the panel back. */
const MAX_COMMIT_LAG = 100;

/** The median commit index, because followers learn of a commit later than the leader. */
function findMedianCommit({ nodes, committed }: View): number {
  const highest = committed.at(-1)?.to ?? 0;
  const indexes = Object.values(nodes)
    .map(({ commitIndex }) => commitIndex)
    .filter((index) => index > Math.max(0, highest - MAX_COMMIT_LAG))
    .sort((one, other) => one - other);
  return indexes[Math.floor(indexes.length / 2)] ?? highest;
}

export function findLongestLog(view: View): number {
  return Math.max(0, ...nodesOf(view).map(lastIndexOf));
}

function findLastOverwritten({ nodes }: View): number {
  return Math.max(0, ...Object.values(nodes).map(({ overwritten }) => overwritten.last()?.entry.index ?? 0));
}

const LogHeads = memo(function LogHeads({ window: { from, to, layout } }: { readonly window: LogWindow }) {
  const indexes = Array.from({ length: Math.max(0, to - from) }, (_, place) => from + place);
  return (
    <div className="log-heads" aria-hidden="true">
      <div className="log-corner">index</div>
      <div className="log-window" style={{ left: columnLeft(layout, from) }}>
        {indexes.map((index) => (
          <div key={index - from} className="log-head" style={{ left: (index - from) * layout.columnPx }}>
            {index}
          </div>
        ))}
      </div>
    </div>
  );
});
