import { memo, type ReactNode, useCallback, useId, useRef, useState } from 'react';
import { useActions, useBoxSize, usePlayground } from '../../shell/hooks.ts';
import { lastIndexOf, type View } from '../../../timeline/view.ts';
import { countOf } from '../../../timeline/words.ts';
import type { Breakpoint } from '../../../timeline/breakpoint.ts';
import { BreakMenu } from '../actions/action-menu.tsx';
import { cellId, COLUMN_PX, columnLeft, type LogPlace, NAMES_PX, useLogPointing } from './log-details.tsx';
import { LogRows } from './log-rows.tsx';
import { logMarks, Swatch } from './log-marks.tsx';
import { Tip } from '../../widgets/explained-text.tsx';
import { useScrolledSpan } from '../events/scrolling.ts';
import './logs.css';
import { lazyPart } from '../../shell/lazy-part.tsx';
import { recall, remember } from '../../widgets/memory.ts';

/** Columns drawn beyond the visible ones, and columns added at once. */
const OVERSCAN = 2;
const COLUMN_STEP = 2;

const DenseLogs = lazyPart('The dense view', async () => (await import('./dense-logs.tsx')).DenseLogs);

/** The height of the column heads and of a row, in pixels. If not all rows fit, they are drawn lower. */
const HEADS_PX = 20;
const ROW_PX = 40;

/** The logs of all nodes, entry by entry, or all entries at once as the colours of their terms. */
export function LogsPanel() {
  const [isDense, setDense] = useState(() => recall('dense-logs') === 'true');
  const toggle = (
    <button
      type="button"
      className="to-end"
      aria-pressed={isDense}
      title="All entries at once, as the colours of their terms"
      onClick={() => {
        setDense(!isDense);
        remember('dense-logs', String(!isDense));
      }}
    >
      All entries
    </button>
  );
  const untold = usePlayground(({ clock }) => clock.real?.unsupported.others?.['log']);
  if (untold !== undefined) return <CommitIndexes reason={untold} />;
  if (!isDense) return <DetailedLogs toggle={toggle} />;
  return (
    <section className="panel logs" aria-label="Logs">
      <DenseLogs showsLoadFailure />
      <div className="panel-foot">
        <span>Full colour: committed. Pale: not committed.</span>
        {toggle}
      </div>
    </section>
  );
}

/** The known facts about the logs of nodes that do not report their entries. */
function CommitIndexes({ reason }: { readonly reason: string }) {
  const nodes = usePlayground(({ view }) => view.nodes);
  return (
    <section className="panel logs" aria-label="Logs">
      <div className="empty">
        <p>{reason}</p>
        {Object.values(nodes).map(({ id, commitIndex }) => (
          <p key={id}>{`${id}: ${commitIndex === 0 ? 'unknown' : `committed up to index ${countOf(commitIndex)}`}`}</p>
        ))}
      </div>
    </section>
  );
}

/** One row per node, one column per index. */
function DetailedLogs({ toggle }: { readonly toggle: ReactNode }) {
  const entries = usePlayground((playground) => longestLog(playground.view));
  const hasLoad = usePlayground(({ view }) => view.world.load !== undefined);
  const [showsNewest, setShowsNewest] = useState(false);
  // Under load the uncommitted entries alone would fill the panel.
  const isShortened = hasLoad && !showsNewest;
  const shown = usePlayground(({ view }) =>
    Math.min(longestLog(view), isShortened ? findMedianCommit(view) + 1 : Infinity),
  );
  const nodes = usePlayground((playground) => playground.view.world.nodes.length);
  const scroller = useRef<HTMLDivElement>(null);
  const { height } = useBoxSize(scroller);
  const columns = useColumns(scroller, shown);
  const { from, to, width, isFollowing, reveal } = columns;
  const pointing = useLogPointing(scroller, shown, reveal);
  const hint = useId();

  return (
    <section className="panel logs" aria-label="Logs">
      <BreakMenu offersFor={(target) => entryBreakpoints(target, entries, pointing.active)}>
        <div
          ref={scroller}
          className="log-grid"
          data-low={height < HEADS_PX + nodes * ROW_PX ? '' : undefined}
          data-shortened={isShortened ? '' : undefined}
          role="grid"
          aria-label="Logs: one row per node, one column per index"
          aria-describedby={hint}
          aria-rowcount={nodes}
          aria-colcount={entries}
          aria-activedescendant={pointing.active && cellId(pointing.active.node, pointing.active.index)}
          tabIndex={0}
          onScroll={columns.onScroll}
          {...pointing.handlers}
        >
          <LogHeads from={from} to={to} entries={entries} width={width} />
          <LogRows from={from} to={to} width={width} active={pointing.active} />
        </div>
      </BreakMenu>
      <p id={hint} className="visually-hidden">
        Arrow keys move from entry to entry.
      </p>
      <div className="panel-foot">
        {entries === 0 ? <span>Entries appear here when there is a leader.</span> : <LogLegend />}
        <button type="button" className="to-end" onClick={columns.follow} hidden={isFollowing}>
          Latest entry
        </button>
        {hasLoad && isFollowing && (
          <button
            type="button"
            className="to-end log-newer"
            title="Under load the panel follows the commit index, or the end of the longest log"
            onClick={() => setShowsNewest(!showsNewest)}
          >
            {showsNewest ? 'Show committed' : 'Show newest'}
          </button>
        )}
        {toggle}
      </div>
      <Tip tip={pointing.tip} />
    </section>
  );
}

/** Returns the indexes to draw (`to` is exclusive), and the width of all columns. */
function useColumns(scroller: { readonly current: HTMLDivElement | null }, entries: number) {
  const span = useScrolledSpan(scroller, {
    direction: 'horizontal',
    // One column more, for the next entry.
    count: entries + 1,
    fillsBox: true,
    itemPx: COLUMN_PX,
    headPx: NAMES_PX,
    overscan: OVERSCAN,
    step: COLUMN_STEP,
  });
  const { reveal: revealPlace } = span;
  const reveal = useCallback((index: number) => revealPlace(index - 1), [revealPlace]);
  return { ...span, from: span.from + 1, to: span.to + 1, width: NAMES_PX + span.count * COLUMN_PX, reveal };
}

/** Breakpoints for the entry under the pointer, or for the one that the arrow keys have selected, and for the next entry. */
function entryBreakpoints(target: Element, entries: number, active: LogPlace | undefined): readonly Breakpoint[] {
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

function longestLog({ world, nodes }: View): number {
  return Math.max(0, ...world.nodes.flatMap((id) => nodes[id] ?? []).map(lastIndexOf));
}

interface LogHeadsProps {
  /** The first index to draw, and the one after the last. */
  readonly from: number;
  readonly to: number;
  /** Length of the longest log. */
  readonly entries: number;
  readonly width: number;
}

export const LogHeads = memo(function LogHeads({ from, to, entries, width }: LogHeadsProps) {
  const indexes = Array.from({ length: Math.max(0, to - from) }, (_, place) => from + place);
  return (
    <div className="log-heads" style={{ width }} aria-hidden="true">
      <div className="log-corner">index</div>
      <div className="log-window" style={{ left: columnLeft(from) }}>
        {indexes.map((index) => (
          <div
            key={index - from}
            className={index <= entries ? 'log-head' : 'log-head ahead'}
            style={{ left: (index - from) * COLUMN_PX }}
          >
            {index}
          </div>
        ))}
      </div>
    </div>
  );
});

const LogKey = lazyPart('The key to the marks', async () => (await import('./log-key.tsx')).LogKey);

/** The marks that fit, and a button that shows all of them. */
export const LogLegend = memo(function LogLegend() {
  const actions = useActions();
  const placeholder = (
    <button type="button" className="key-button" onClick={() => actions.show('log-key')}>
      Key
    </button>
  );
  return (
    <>
      <LogKey load="later" placeholder={placeholder} requests={['log-key']} />
      <ul className="legend" aria-hidden="true">
        {logMarks.map(({ swatch, label }) => (
          <li key={swatch}>
            <Swatch of={swatch} />
            {label}
          </li>
        ))}
      </ul>
    </>
  );
});
