import { type AnimationEvent, type CSSProperties, memo, useLayoutEffect, useRef } from 'react';
import type { Entry } from '../../../raft/types.ts';
import { termColor, type TermHues } from '../../../timeline/view/term-hues.ts';
import { entryAt, lastIndexOf, type NodeView, termAt, type View } from '../../../timeline/view/view.ts';
import { entryBrief, isCommitted } from './log-details.tsx';
import { columnLeft, type LogLayout } from './log-layout.ts';
import { isPlain, shortenCommand } from '../../narration/shorten.ts';
import { cellId } from './use-log-pointing.tsx';
import { findLabel, useEmphasis } from '../../state/emphasis.ts';
import { PointerMark } from '../pointer-mark.tsx';
import { findPointedIndexes } from '../pointing.ts';

/** The columns that are drawn, and how. */
export interface LogWindow {
  /** The first index, and the one after the last. */
  readonly from: number;
  readonly to: number;
  readonly layout: LogLayout;
  readonly hues: TermHues;
  /** False under load, where animations would never end. */
  readonly isAnimated: boolean;
  /** True in a story. */
  readonly isPlain: boolean;
  readonly firstVoters: number | undefined;
}

interface LogCellsProps extends Pick<NodeView, 'id' | 'base' | 'log' | 'overwritten' | 'commitIndex' | 'durableIndex'> {
  readonly window: LogWindow;
  /** The entries that the cluster has committed, for a stopped node, which has no commit index. */
  readonly committed: View['committed'] | undefined;
  /** How many of the last overwritten entries are still shown. */
  readonly struck: number;
  readonly activeIndex: number | undefined;
}

/** The visible entries of one log. They change only with the log, while the node changes with every heartbeat. */
export const LogCells = memo(function LogCells(props: LogCellsProps) {
  const { id, base, log, commitIndex, durableIndex, activeIndex } = props;
  const { from, to, layout, hues, isAnimated, firstVoters } = props.window;
  const { point, hide, labels } = useEmphasis();
  const box = useRef<HTMLDivElement>(null);
  const before = useRef({ base, log, commitIndex });
  useLayoutEffect(() => {
    if (isAnimated && box.current !== null) markChanges(box.current, before.current, { base, log, commitIndex });
    before.current = { base, log, commitIndex };
  }, [base, log, commitIndex, isAnimated]);

  const last = lastIndexOf(props);
  const source = { base, log, firstVoters };
  const pointed = new Set(findPointedIndexes(point, id));
  const place = (entry: Entry, brief: string) => ({
    entry,
    brief,
    label: findLabel(labels, brief),
    isPointed: pointed.has(entry.index),
    hasTerm: !hide.includes('terms'),
    color: termColor(entry.term, hues),
    left: (entry.index - from) * layout.columnPx,
  });
  // One index can be overwritten several times.
  const struck = new Map(props.overwritten.takeLast(props.struck).map(({ entry }) => [entry.index, entry] as const));
  const cells = [];
  for (let index = Math.max(from, base.index + 1); index < Math.min(to, last + 1); index += 1) {
    const entry = entryAt(props, index);
    if (entry === undefined) continue;
    const classes = [
      hide.includes('commits') ? 'neutral' : !isCommitted(entry, commitIndex, props.committed) && 'uncommitted',
      struck.has(index) && 'replacing',
      index > durableIndex && 'volatile',
      index === activeIndex && 'active',
    ];
    cells.push(
      <LogCell
        // Under load a cell keeps its place and gets a new text, which costs less than a new element.
        key={isAnimated ? index : index - from}
        id={cellId(id, index)}
        {...place(entry, entryBrief(entry, source))}
        letters={layout.letters}
        classes={classes.filter(Boolean).join(' ')}
      />,
    );
  }
  for (const [index, entry] of struck) {
    if (index < from || index >= to) continue;
    cells.push(
      <LogCell
        key={`gone ${index}`}
        id={`${cellId(id, index)}-gone`}
        {...place(entry, entryBrief(entry))}
        letters={layout.letters}
        classes={index <= last ? 'gone replaced' : 'gone'}
      />,
    );
  }
  return (
    <div ref={box} className="log-window" style={{ left: columnLeft(layout, from) }} onAnimationEnd={unmarkChange}>
      {cells}
      {[...pointed]
        .filter((index) => index <= last || struck.has(index))
        .map((index) => (
          <PointerMark key={index} className="log-pointer" style={{ left: (index - from) * layout.columnPx }} />
        ))}
    </div>
  );
});

type Log = Pick<NodeView, 'base' | 'log' | 'commitIndex'>;

/** Starts the animations of new and of newly committed entries. A cell that only scrolls into sight has none. */
function markChanges(box: Element, before: Log, now: Log): void {
  for (const cell of box.querySelectorAll('.log-cell:not(.gone)')) {
    const index = Number(cell.getAttribute('data-index'));
    if (termAt(before, index) !== termAt(now, index)) cell.setAttribute('data-change', 'lands');
    else if (before.commitIndex < index && index <= now.commitIndex) cell.setAttribute('data-change', 'locks');
  }
}

function unmarkChange({ target }: AnimationEvent): void {
  if (target instanceof Element) target.removeAttribute('data-change');
}

interface LogCellProps {
  readonly id: string;
  readonly entry: Entry;
  readonly brief: string;
  readonly label: string | undefined;
  readonly isPointed: boolean;
  readonly hasTerm: boolean;
  readonly color: string;
  /** Pixels from the first drawn column. */
  readonly left: number;
  readonly letters: number;
  readonly classes: string;
}

const LogCell = memo(function LogCell(props: LogCellProps) {
  const { id, entry, brief, label, isPointed, hasTerm, color, left, letters, classes } = props;
  // Two entries in one place have one line each, and plain.css fits their type to it.
  const isShared = /replaced|replacing/.test(classes);
  const text = label ?? shortenCommand(brief, letters);
  return (
    <div
      id={id}
      // Clipping is slow: 100 clipped cells cost 30 ms per frame, 100 shortened ones 2 ms.
      className={`log-cell ${classes}${isPlain(text) && text.length <= letters ? '' : ' clipped'}`}
      style={{ left, '--term': color, '--letters': isShared ? text.length : undefined } as CSSProperties}
      data-index={entry.index}
      data-pointed={isPointed ? '' : undefined}
      role="gridcell"
    >
      {hasTerm && <span className="log-term">{entry.term}</span>}
      <span className="log-text">{text}</span>
    </div>
  );
});
