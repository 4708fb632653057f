import { type CSSProperties, memo, type PointerEvent, useState } from 'react';
import { nodesOf } from '../../../timeline/view/selectors.ts';
import { termColor, type TermHues } from '../../../timeline/view/term-hues.ts';
import { entryAt, lastIndexOf, type NodeView, type View } from '../../../timeline/view/view.ts';
import { committedSpan, PlaceDetails } from './log-details.tsx';
import { isRemoved } from '../../narration/node-status.ts';
import { RoleMark } from './role-mark.tsx';
import { Tip, type TipContent } from '../../widgets/explained-text.tsx';
import { usePacedView } from './use-paced-view.ts';
import { countOf, pluralize } from '../../../base/text.ts';
import './dense-logs.css';

/** Up to this number of entries, lines between them can be seen. */
const FEW_ENTRIES = 60;

/** More logs are drawn in two columns, so that they fit without scrolling. */
const MAX_ROWS = 13;

/** All entries of all logs at once, each as a stripe in the colour of its term. */
export function DenseLogs() {
  const view = usePacedView();
  const [tip, setTip] = useState<TipContent>();
  const nodes = nodesOf(view);
  const first = Math.min(...nodes.map(({ base }) => base.index)) + 1;
  const last = Math.max(first, ...nodes.map(lastIndexOf));
  const columns = nodes.length > MAX_ROWS ? 2 : 1;
  const explain = (node: string, { currentTarget, clientX }: PointerEvent): void => {
    const { left, width, top, bottom } = currentTarget.getBoundingClientRect();
    const index = Math.min(last, first + Math.floor(((clientX - left) / width) * (last - first + 1)));
    const content = <PlaceDetails place={{ node, index }} />;
    setTip({ anchor: { left: clientX, width: 0, top, bottom }, content });
  };
  return (
    <div
      className="dense-logs"
      style={
        {
          '--rows': Math.ceil(nodes.length / columns),
          '--letters': Math.max(...nodes.map(({ id }) => id.length)),
        } as CSSProperties
      }
      data-few={last - first < FEW_ENTRIES ? '' : undefined}
      role="list"
      aria-label="Logs: one row per node, one stripe per entry"
    >
      {Array.from({ length: columns }, (_, place) => place + 1).map((column) => (
        <div key={column} className="dense-indexes" style={{ gridColumn: column }} aria-hidden="true">
          <span>{countOf(first)}</span>
          <span>{countOf(last)}</span>
        </div>
      ))}
      {nodes.map((node) => {
        const isDown = view.world.machines[node.id]?.status === 'down';
        const isGone = isRemoved(view, node.id);
        const status = isGone ? 'down' : (view.world.machines[node.id]?.status ?? 'down');
        const known = isDown ? '' : `, ${node.commitIndex} committed`;
        return (
          <div key={node.id} className="dense-row" role="listitem" data-status={status}>
            <span className="dense-name">
              {isGone ? <s>{node.id}</s> : node.id}
              <RoleMark role={node.role} status={status} color={termColor(node.term, view.termHues)} />
            </span>
            <span className="visually-hidden">
              {`${isGone ? 'removed, ' : ''}${pluralize(lastIndexOf(node), 'entry', 'entries')}${known}`}
            </span>
            <div
              className="dense-log"
              data-node={node.id}
              onPointerMove={(event) => explain(node.id, event)}
              onPointerLeave={() => setTip(undefined)}
            >
              <Stripes
                base={node.base}
                log={node.log}
                commitIndex={node.commitIndex}
                committed={isDown ? view.committed : undefined}
                first={first}
                last={last}
                hues={view.termHues}
              />
            </div>
          </div>
        );
      })}
      <Tip tip={tip} />
    </div>
  );
}

interface ShownLog extends Pick<NodeView, 'base' | 'log' | 'commitIndex'> {
  /** The entries that the cluster has committed. A stopped node has no commit index. */
  readonly committed: View['committed'] | undefined;
}

interface StripesProps extends ShownLog {
  readonly first: number;
  readonly last: number;
  readonly hues: TermHues;
}

const Stripes = memo(function Stripes({ first, last, hues, ...node }: StripesProps) {
  const share = (indexes: number): string => `${(100 * indexes) / (last - first + 1)}%`;
  return findStripes(node).map(({ from, to, term, isCommitted }) => (
    <span
      key={from}
      className={isCommitted ? 'stripe' : 'stripe uncommitted'}
      style={
        {
          left: share(from - first),
          width: share(to - from + 1),
          '--term': termColor(term, hues),
          '--entries': to - from + 1,
        } as CSSProperties
      }
    >
      {term}
    </span>
  ));
});

interface Stripe {
  readonly from: number;
  readonly to: number;
  readonly term: number;
  readonly isCommitted: boolean;
}

/** The most stripes of one log that are drawn, the newest. */
export const MAX_STRIPES = 300;

/** Groups neighbouring entries of the same term. Terms never decrease in a log, so the next group is found by bisection. */
export function findStripes(node: ShownLog): readonly Stripe[] {
  const stripes: Stripe[] = [];
  let to = lastIndexOf(node);
  while (to > node.base.index && stripes.length < MAX_STRIPES) {
    const term = entryAt(node, to)?.term ?? 0;
    const committed = committedSpan(term, node.commitIndex, node.committed);
    const isCommitted = committed.from <= to && to <= committed.to;
    const before = isCommitted ? committed.from - 1 : to > committed.to ? committed.to : 0;
    let [low, high] = [Math.max(node.base.index, before) + 1, to];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((entryAt(node, middle)?.term ?? 0) < term) low = middle + 1;
      else high = middle;
    }
    stripes.push({ from: low, to, term, isCommitted });
    to = low - 1;
  }
  return stripes;
}
