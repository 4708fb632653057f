import { type CSSProperties, memo } from 'react';
import type { ReplicationState } from '../../../raft/state.ts';
import { leaderOf } from '../../../timeline/view/selectors.ts';
import { termColor } from '../../../timeline/view/term-hues.ts';
import { lastIndexOf, type NodeView, type View } from '../../../timeline/view/view.ts';
import { shareOf } from '../../../timeline/describe/words.ts';
import type { Machine } from '../../../timeline/run/world.ts';
import { isRemoved } from '../../narration/node-status.ts';
import { LogCells, type LogWindow } from './log-cells.tsx';
import type { LogPlace } from './log-details.tsx';
import { columnLeft } from './log-layout.ts';
import { isUnreachable } from '../../narration/devices.ts';
import { RoleMark, roleWord } from './role-mark.tsx';
import { cellId } from './use-log-pointing.tsx';
import { pluralize } from '../../../base/text.ts';
import { useEmphasis } from '../../state/emphasis.ts';
import { useHiddenDetails } from '../../state/hidden-details.ts';
import { usePlayground } from '../../state/hooks.ts';
import { tellsStorage } from '../../state/tells-storage.ts';
import { isNodePointed } from '../pointing.ts';

/** How long an overwritten entry stays to be seen, in virtual microseconds. */
const STRUCK_US = 2_000_000;

interface LogRowsProps {
  readonly view: View;
  readonly window: LogWindow;
  readonly active: LogPlace | undefined;
  /** True to draw the match, next and applied index of every node. Otherwise only a follower that the leader repairs has them. */
  readonly showsProgress: boolean;
}

/** One row per node. */
export function LogRows({ view, window, active, showsProgress }: LogRowsProps) {
  const leader = view.nodes[leaderOf(view) ?? ''];
  const { point } = useEmphasis();
  const hasStorage = usePlayground(tellsStorage);
  const staysStruck = window.isPlain || point.length > 0;
  return view.world.nodes.map((id) => {
    const node = view.nodes[id];
    const status = view.world.machines[id]?.status;
    if (node === undefined || status === undefined) return null;
    const progress = leader?.progress[id];
    const known = showsProgress || progress?.state !== 'replicate' ? progress : undefined;
    return (
      <LogRow
        key={id}
        node={node}
        status={status}
        window={window}
        committed={status === 'down' ? view.committed : undefined}
        isGone={isRemoved(view, id)}
        showsProgress={showsProgress}
        showsDisk={hasStorage}
        leaderTerm={known && leader?.term}
        matchIndex={known?.matchIndex}
        nextIndex={known?.nextIndex}
        state={known?.state}
        struck={node.overwritten.count(({ atUs }) => staysStruck || view.atUs - atUs < STRUCK_US)}
        activeIndex={active?.node === id ? active.index : undefined}
      />
    );
  });
}

interface LogRowProps {
  readonly node: NodeView;
  readonly status: Machine['status'];
  readonly window: LogWindow;
  /** The entries that the cluster has committed, for a stopped node, which has no commit index. */
  readonly committed: View['committed'] | undefined;
  /** The node was removed from the cluster. */
  readonly isGone: boolean;
  readonly showsDisk: boolean;
  readonly showsProgress: boolean;
  /** The leader's progress for this node, if it is drawn. Separate values, so that `memo` can compare them. */
  readonly leaderTerm: number | undefined;
  readonly matchIndex: number | undefined;
  readonly nextIndex: number | undefined;
  readonly state: ReplicationState | undefined;
  readonly struck: number;
  readonly activeIndex: number | undefined;
}

const LogRow = memo(function LogRow(props: LogRowProps) {
  const { node, window, isGone, leaderTerm, matchIndex = 0, nextIndex, state } = props;
  const { layout, hues, from } = window;
  const { hide } = useEmphasis();
  const leaderColor = leaderTerm === undefined ? undefined : termColor(leaderTerm, hues);
  return (
    <div className={isGone || props.status === 'down' ? 'log-row down' : 'log-row'} role="row" data-node={node.id}>
      <LogName {...props} />
      <LogCells
        id={node.id}
        base={node.base}
        log={node.log}
        overwritten={node.overwritten}
        commitIndex={node.commitIndex}
        durableIndex={props.showsDisk ? node.durableIndex : Infinity}
        committed={props.committed}
        window={window}
        struck={props.struck}
        activeIndex={props.activeIndex}
      />
      <LogSnapshot node={node} window={window} />
      {from > 1 && lastIndexOf(node) < from + HIDDEN_COLUMNS && node.receiving === undefined && (
        // The log ends before the visible columns, so that it would look empty.
        <div className="log-end" style={{ left: columnLeft(layout, lastIndexOf(node) + 1) }} aria-hidden="true">
          <span>{lastIndexOf(node) === 0 ? 'no entries' : `← ends at index ${lastIndexOf(node)}`}</span>
        </div>
      )}
      {node.commitIndex > 0 && !hide.includes('commits') && (
        <div className="log-commit" style={{ left: columnLeft(layout, node.commitIndex + 1) }} />
      )}
      {props.showsProgress && <div className="log-applied" style={{ width: node.lastApplied * layout.columnPx }} />}
      {matchIndex > 0 && (
        <span
          className="log-match"
          style={{ left: columnLeft(layout, matchIndex + 1), color: leaderColor }}
          data-mark="match"
        />
      )}
      {nextIndex !== undefined && (
        <span className={`log-next ${state}`} style={{ left: columnLeft(layout, nextIndex) }} data-mark="next" />
      )}
    </div>
  );
});

/** The columns that are drawn left of the visible ones. */
export const HIDDEN_COLUMNS = 1;

function LogName({ node, status, isGone, window, showsProgress, activeIndex }: LogRowProps) {
  const color = termColor(node.term, window.hues);
  const { point } = useEmphasis();
  const hide = useHiddenDetails();
  const isLost = usePlayground((playground) => isUnreachable(playground, node.id));
  const absence = isGone ? 'removed' : isLost ? 'unreachable' : status === 'up' ? undefined : status;
  const facts = [
    isGone || isLost || hide.includes('roles') ? absence : roleWord(node.role, status),
    !hide.includes('terms') && `term ${node.term}`,
    pluralize(lastIndexOf(node), 'entry', 'entries'),
    status !== 'down' && !hide.includes('commits') && `${node.commitIndex} committed`,
  ];
  return (
    <div
      className={activeIndex === 0 ? 'log-name active' : 'log-name'}
      role="rowheader"
      id={cellId(node.id, 0)}
      data-index={0}
      data-pointed={isNodePointed(point, node.id) ? '' : undefined}
    >
      <span className="log-node">
        {isGone ? <s>{node.id}</s> : node.id}
        <RoleMark
          role={hide.includes('roles') ? 'follower' : node.role}
          status={isGone ? 'down' : isLost ? 'unreachable' : status}
          color={color}
        />
      </span>
      {(absence !== undefined || showsProgress) && (
        <span className="log-role" aria-hidden="true">
          {(isLost ? 'no news' : absence) ?? `term ${node.term}`}
        </span>
      )}
      {showsProgress && absence === undefined && node.role === 'leader' && (
        <LogProgress progress={node.progress} color={color} />
      )}
      <span className="visually-hidden">{facts.filter(Boolean).join(', ')}</span>
    </div>
  );
}

const MOST_MARKS = 4;

/** Shows the replication state of each follower on the leader's row. With many followers, each state appears once. */
function LogProgress({ progress, color }: Pick<NodeView, 'progress'> & { readonly color: string }) {
  const peers = Object.entries(progress);
  const states = peers.map(([, { state }]) => state);
  const marks = states.length > MOST_MARKS ? [...new Set(states)] : states;
  return (
    <span className="log-progress" style={{ color }}>
      {marks.map((state, place) => (
        <span key={peers[place]?.[0]} className={`progress-mark ${state}`} data-state={state} aria-hidden="true" />
      ))}
      <span className="visually-hidden">{peers.map(([peer, { state }]) => `${peer}: ${state}`).join(', ')}</span>
    </span>
  );
}

/** The snapshot as a block in place of the entries that it replaces, and the snapshot that the node is receiving. */
function LogSnapshot({ node, window: { layout, hues } }: Pick<LogRowProps, 'node' | 'window'>) {
  const { base, receiving } = node;
  return (
    <>
      {base.index > 0 && (
        <div
          id={`log-${node.id}-snapshot`}
          className="log-snapshot"
          style={{ width: base.index * layout.columnPx - 4, '--term': termColor(base.term, hues) } as CSSProperties}
          role="gridcell"
          data-index={base.index}
        >
          <span>{describeSnapshot(node)}</span>
        </div>
      )}
      {receiving !== undefined && (
        <div className="log-receiving" style={{ left: columnLeft(layout, lastIndexOf(node) + 1) }} role="gridcell">
          <span>{`snapshot up to ${receiving.index}: ${shareOf(receiving)}`}</span>
        </div>
      )}
    </>
  );
}

/** `snapshot up to 40 → n3 25 %`: the snapshot, and how much of it each follower has received. */
function describeSnapshot({ base, snapshot, progress }: NodeView): string {
  const given = Object.entries(progress).flatMap(([peer, { sending }]) =>
    sending === undefined ? [] : [`→ ${peer} ${shareOf(sending)}`],
  );
  return [`snapshot up to ${snapshot?.index ?? base.index}`, ...given].join(' ');
}
