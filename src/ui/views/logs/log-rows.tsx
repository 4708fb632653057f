import { type CSSProperties, memo } from 'react';
import type { ReplicationState } from '../../../core/raft/state.ts';
import { leaderOf } from '../../../core/timeline/view/selectors.ts';
import type { Membership } from '../../../core/timeline/view/membership.ts';
import { termColor } from '../../../core/timeline/view/term-hues.ts';
import { isInSnapshot, lastIndexOf, type NodeView, type View } from '../../../core/timeline/view/view.ts';
import { shareOf } from '../../../core/timeline/describe/words.ts';
import type { Machine } from '../../../core/run/world.ts';
import { isRemoved } from '../../../play/narration/moment/node-status.ts';
import { GAP_PX, LogCells, type LogDrawing } from './log-cells.tsx';
import type { LogPlace } from './log-details.tsx';
import { rightEdgeOf } from './log-columns.ts';
import { measureNote } from './log-layout.ts';
import type { ShownLog } from './log-places.ts';
import { findDeviceName, isUnreachable } from '../../../play/narration/names/devices.ts';
import { RoleMark, roleWord } from './role-mark.tsx';
import { cellId } from './use-log-pointing.tsx';
import { pluralize } from '../../../core/base/text.ts';
import { useEmphasis } from '../../state/emphasis.ts';
import { useHiddenDetails, wasNeverHeard } from '../../state/hidden-details.ts';
import { usePlayground } from '../../state/hooks.ts';
import { tellsStorage, toldIndex } from '../../state/tells-storage.ts';
import { isNodePointed } from '../pointing.ts';
import { describePending, findPendingMembership } from '../stage/member-facts.ts';
import { InspectionMarks } from './inspection-marks.tsx';

/** A row of this height has room for a word below the name. */
const TALL_ROW_PX = 40;

interface LogRowsProps {
  readonly view: View;
  readonly drawing: LogDrawing;
  readonly active: LogPlace | undefined;
}

/** One row per node. A follower that the leader repairs has marks for its match and next index. */
export function LogRows({ view, drawing, active }: LogRowsProps) {
  const leader = view.nodes[leaderOf(view) ?? ''];
  const hasStorage = usePlayground(tellsStorage);
  return drawing.content.logs.map((log) => {
    const { id } = log;
    const node = view.nodes[id];
    const status = view.world.machines[id]?.status;
    if (node === undefined || status === undefined) return null;
    const progress = leader?.progress[id];
    const known = status !== 'down' && progress?.state !== 'replicate' ? progress : undefined;
    return (
      <LogRow
        key={id}
        node={node}
        status={status}
        drawing={drawing}
        log={log}
        isGone={isRemoved(view, id)}
        pending={findPendingMembership(view, id)}
        showsDisk={hasStorage}
        leaderTerm={known && leader?.term}
        matchIndex={known?.matchIndex}
        nextIndex={known?.nextIndex}
        state={known?.state}
        activeIndex={active?.node === id ? active.index : undefined}
      />
    );
  });
}

interface LogRowProps {
  readonly node: NodeView;
  readonly status: Machine['status'];
  readonly drawing: LogDrawing;
  readonly log: ShownLog;
  /** The node was removed from the cluster. */
  readonly isGone: boolean;
  /** The membership that an uncommitted change gives the node. */
  readonly pending: Membership | undefined;
  readonly showsDisk: boolean;
  /** The leader's progress for this node, if it is drawn. Separate values, so that `memo` can compare them. */
  readonly leaderTerm: number | undefined;
  readonly matchIndex: number | undefined;
  readonly nextIndex: number | undefined;
  readonly state: ReplicationState | undefined;
  readonly activeIndex: number | undefined;
}

const LogRow = memo(function LogRow(props: LogRowProps) {
  const { node, drawing, isGone, leaderTerm, matchIndex = 0, nextIndex, state } = props;
  const { columns, hues } = drawing;
  const { hide } = useEmphasis();
  const isUnheard = usePlayground((playground) => wasNeverHeard(playground, node.id)) || node.isRoleUnknown === true;
  const isTold = usePlayground(tellsStorage) && !isUnheard;
  const lastIndex = toldIndex(lastIndexOf(node), isTold);
  const commitIndex = props.status === 'down' ? undefined : toldIndex(node.commitIndex, isTold);
  const leaderColor = leaderTerm === undefined ? undefined : termColor(leaderTerm, hues);
  return (
    <div className={isGone || props.status === 'down' ? 'log-row down' : 'log-row'} role="row" data-node={node.id}>
      <LogName {...props} isUnheard={isUnheard} lastIndex={lastIndex} commitIndex={commitIndex} />
      {drawing.termPx > 0 && (
        <div className="log-terms" aria-hidden="true">
          {isUnheard ? '–' : <span style={{ '--term': termColor(node.term, hues) } as CSSProperties}>{node.term}</span>}
        </div>
      )}
      {drawing.commitPx > 0 && (
        <div className="log-commits" aria-hidden="true">
          {commitIndex ?? '–'}
        </div>
      )}
      <div className="log-window">
        <LogSnapshot node={node} drawing={drawing} />
        <LogCells
          log={props.log}
          drawing={drawing}
          durableIndex={props.showsDisk ? node.durableIndex : Infinity}
          activeIndex={props.activeIndex}
        />
        {node.commitIndex > 0 && !hide.includes('commits') && (
          <div className="log-commit" aria-hidden="true" style={{ left: rightEdgeOf(columns, node.commitIndex) }} />
        )}
        <InspectionMarks log={props.log} layout={drawing} />
        {matchIndex > 0 && (
          <span
            className="log-match"
            style={{ left: rightEdgeOf(columns, matchIndex), color: leaderColor }}
            data-mark="match"
          />
        )}
        {nextIndex !== undefined && (
          <span
            className={`log-next ${state}`}
            style={{ left: rightEdgeOf(columns, nextIndex - 1) }}
            data-mark="next"
          />
        )}
      </div>
    </div>
  );
});

interface LogNameProps extends LogRowProps {
  readonly isUnheard: boolean;
  /** Both indexes are undefined if they are unknown. */
  readonly lastIndex: number | undefined;
  readonly commitIndex: number | undefined;
}

function LogName(props: LogNameProps) {
  const { node, status, isGone, isUnheard, lastIndex, commitIndex, pending, drawing, activeIndex } = props;
  const color = termColor(node.term, drawing.hues);
  const { point } = useEmphasis();
  const hide = useHiddenDetails();
  const isLost = usePlayground((playground) => isUnreachable(playground, node.id));
  const device = usePlayground(({ clock }) => findDeviceName(clock, node.id));
  const state = node.isRoleUnknown === true ? 'unknown' : status === 'up' ? undefined : status;
  const absence = isGone ? 'removed' : isLost ? 'unreachable' : state;
  const facts = [
    isGone || isLost || state === 'unknown' || hide.includes('roles') ? absence : roleWord(node.role, status),
    isGone && (isLost ? 'unreachable' : status !== 'up' && status),
    pending && describePending(pending),
    !isUnheard && !hide.includes('terms') && `term ${node.term}`,
    lastIndex !== undefined && pluralize(lastIndex, 'entry', 'entries'),
    commitIndex !== undefined && !hide.includes('commits') && `${commitIndex} committed`,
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
        {isGone ? <s>{node.id}</s> : <span data-pending={pending}>{node.id}</span>}
        {device !== undefined && <bdi className="log-device">{device}</bdi>}
        <RoleMark
          role={hide.includes('roles') ? 'follower' : node.role}
          status={isLost ? 'unreachable' : status}
          color={color}
        />
      </span>
      {absence !== undefined && drawing.rowPx >= TALL_ROW_PX * drawing.scale && (
        <span className="log-role" aria-hidden="true">
          {isLost ? 'no news' : absence}
        </span>
      )}
      <span className="visually-hidden">{facts.filter(Boolean).join(', ')}</span>
    </div>
  );
}

/** The snapshot as a block in place of the entries that it replaces, and the snapshot that the node is receiving. */
function LogSnapshot({ node, drawing: { columns, hues, scale } }: Pick<LogRowProps, 'node' | 'drawing'>) {
  const { base, receiving } = node;
  const width = rightEdgeOf(columns, base.index);
  const words = describeSnapshot(node);
  const fits = (text: string): boolean => measureNote(text) * scale <= width;
  return (
    <>
      {base.index > 0 && (
        <div
          id={`log-${node.id}-snapshot`}
          className="log-snapshot"
          style={{ width: width - GAP_PX, '--term': termColor(base.term, hues) } as CSSProperties}
          role="gridcell"
          data-index={base.index}
          aria-label={words}
        >
          {[words, isInSnapshot(node, base.index) ? 'snapshot' : 'not loaded'].find(fits)}
        </div>
      )}
      {receiving !== undefined && (
        <div className="log-receiving" style={{ left: rightEdgeOf(columns, lastIndexOf(node)) }} role="gridcell">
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
  const savedIndex = snapshot?.index ?? 0;
  const saved = savedIndex > 0 ? [[`snapshot up to ${savedIndex}`, ...given].join(' ')] : [];
  const unloaded = savedIndex < base.index ? [`entries ${savedIndex + 1} to ${base.index}, not loaded`] : [];
  return [...saved, ...unloaded].join('; ');
}
