import { leaderOf } from '../../../cluster/cluster-control.ts';
import { usePlayground } from '../../shell/hooks.ts';
import { cellId, COLUMN_PX, columnLeft, entryBrief, isCommitted, type LogPlace, NAMES_PX } from './log-details.tsx';
import { memo } from 'react';
import type { ReplicationState } from '../../../raft/state.ts';
import { termColor, type TermHues } from '../../../timeline/term-hues.ts';
import { entryAt, lastIndexOf, type NodeView, type View } from '../../../timeline/view.ts';
import type { Machine } from '../../../timeline/world.ts';
import { pluralize, shareOf } from '../../../timeline/words.ts';
import { isRemoved } from '../stage/node-mark.tsx';
import { RoleMark, roleWord } from './role-mark.tsx';
import type { Entry } from '../../../raft/types.ts';

/** Overwritten entries fade in steps of this virtual time. */
const FADE_STEP_US = 100_000;

interface LogRowsProps {
  readonly from: number;
  readonly to: number;
  readonly width: number;
  readonly active: LogPlace | undefined;
}

/** One row per node, with the leader's match and next index. */
export function LogRows({ from, to, width, active }: LogRowsProps) {
  const view = usePlayground((playground) => playground.view);
  const shownUs = usePlayground((playground) => Math.floor(playground.shownUs / FADE_STEP_US) * FADE_STEP_US);
  const leaderId = leaderOf(view);
  const leader = leaderId === undefined ? undefined : view.nodes[leaderId];
  return view.world.nodes.map((id) => {
    const node = view.nodes[id];
    const machine = view.world.machines[id];
    if (node === undefined || machine === undefined) return null;
    const known = leader?.progress[id];
    const newestGone = node.overwritten.last()?.atUs;
    const fading = newestGone !== undefined && shownUs - newestGone < GHOST_US;
    return (
      <LogRow
        key={id}
        node={node}
        machine={machine}
        from={from}
        to={to}
        width={width}
        hues={view.termHues}
        committed={machine.status === 'down' ? view.committed : undefined}
        isGone={isRemoved(view, id)}
        knownTerm={known === undefined ? undefined : leader?.term}
        matchIndex={known?.matchIndex}
        nextIndex={known?.nextIndex}
        state={known?.state}
        fadingAtUs={fading ? Math.max(shownUs, 1) : 0}
        activeIndex={active?.node === id ? active.index : undefined}
      />
    );
  });
}

/** How long an overwritten entry stays to be seen, in virtual microseconds. */
const GHOST_US = 2_000_000;

export interface LogRowProps {
  readonly node: NodeView;
  readonly machine: Machine;
  /** The part of the log to draw: the first index, and the one after the last. */
  readonly from: number;
  readonly to: number;
  readonly width: number;
  readonly hues: TermHues;
  /** The entries that the cluster has committed. A stopped node has no commit index. */
  readonly committed: View['committed'] | undefined;
  /** The node was removed from the cluster. */
  readonly isGone: boolean;
  /** The leader's progress for this node; undefined if it has no leader. Separate values, so that `memo` can compare them. */
  readonly knownTerm: number | undefined;
  readonly matchIndex: number | undefined;
  readonly nextIndex: number | undefined;
  readonly state: ReplicationState | undefined;
  /** The moment shown, in steps of 0.1 s, while an overwritten entry fades; otherwise 0. */
  readonly fadingAtUs: number;
  readonly activeIndex: number | undefined;
}

const LogRow = memo(function LogRow(props: LogRowProps) {
  const { node, machine, width, hues, isGone, knownTerm, matchIndex, nextIndex, state = 'replicate' } = props;
  const status = isGone ? 'down' : machine.status;
  const down = status === 'down';
  const word = isGone ? 'removed' : roleWord(node.role, status);
  const known = machine.status === 'down' ? '' : `, ${node.commitIndex} committed`;
  return (
    <div className={down ? 'log-row down' : 'log-row'} style={{ width }} role="row" data-node={node.id}>
      <div
        className={props.activeIndex === 0 ? 'log-name active' : 'log-name'}
        role="rowheader"
        id={cellId(node.id, 0)}
        data-index={0}
        // The name of a node in a tab leaves no room for marks beside it.
        data-long={node.id.length > 3 ? '' : undefined}
      >
        <span className="log-node">
          <RoleMark role={node.role} status={status} term={node.term} />
          {isGone ? <s>{node.id}</s> : node.id}
        </span>
        <span className="log-role">
          {down ? (
            word
          ) : (
            <>
              <span className="log-term-word">term </span>
              {node.term}
            </>
          )}
          {!down && node.role === 'leader' && (
            <LogProgress progress={node.progress} color={termColor(node.term, hues)} />
          )}
        </span>
        <span className="visually-hidden">
          {`${word}, ${pluralize(lastIndexOf(node), 'entry', 'entries')}${known}`}
        </span>
      </div>
      <LogCells
        id={node.id}
        base={node.base}
        log={node.log}
        overwritten={node.overwritten}
        hues={hues}
        commitIndex={node.commitIndex}
        committed={props.committed}
        durableIndex={node.durableIndex}
        from={props.from}
        to={props.to}
        fadingAtUs={props.fadingAtUs}
        activeIndex={props.activeIndex}
      />
      <LogSnapshot node={node} hues={hues} />
      {isBehind(props) && <LogEnd index={lastIndexOf(node)} />}
      <div
        className="log-commit"
        style={{ left: NAMES_PX, width: node.commitIndex * COLUMN_PX }}
        data-empty={node.commitIndex === 0}
      />
      <div className="log-applied" style={{ left: NAMES_PX, width: node.lastApplied * COLUMN_PX }} />
      {knownTerm !== undefined && matchIndex !== undefined && matchIndex > 0 && (
        <span
          className="log-match"
          style={{ left: columnLeft(matchIndex + 1), color: termColor(knownTerm, hues) }}
          data-mark="match"
        />
      )}
      {knownTerm !== undefined && nextIndex !== undefined && (
        <span
          className={`log-next ${state}`}
          style={{ left: columnLeft(nextIndex), color: termColor(knownTerm, hues) }}
          data-mark="next"
        />
      )}
    </div>
  );
});

/** The most columns that are drawn left of the visible ones. */
const HIDDEN_COLUMNS = 4;

/** Returns true if the log ends before the visible columns, so that it would look empty. */
function isBehind({ node, from }: LogRowProps): boolean {
  return from > 1 && lastIndexOf(node) < from + HIDDEN_COLUMNS && node.receiving === undefined;
}

function LogEnd({ index }: { readonly index: number }) {
  return (
    <div className="log-end" style={{ left: columnLeft(index + 1) }} aria-hidden="true">
      <span>{index === 0 ? 'no entries' : `← ends at index ${index}`}</span>
    </div>
  );
}

type LogCellsProps = Pick<NodeView, 'id' | 'base' | 'log' | 'overwritten' | 'commitIndex' | 'durableIndex'> &
  Pick<LogRowProps, 'hues' | 'committed' | 'from' | 'to' | 'fadingAtUs' | 'activeIndex'>;

/**
 * The visible entries. They change only with the log, while the node changes with every heartbeat. Cells are told apart by their
 * place in the box, so that a long log that grows only changes their texts.
 */
const LogCells = memo(function LogCells(props: LogCellsProps) {
  const { id, commitIndex, durableIndex, from, to, activeIndex } = props;
  const drawn = [];
  const last = Math.min(to, lastIndexOf(props) + 1);
  for (let index = Math.max(from, props.base.index + 1); index < last; index++) {
    const entry = entryAt(props, index);
    if (entry === undefined) continue;
    drawn.push(
      <LogCell
        key={index - from}
        id={cellId(id, index)}
        entry={entry}
        color={termColor(entry.term, props.hues)}
        left={(index - from) * COLUMN_PX}
        committed={isCommitted(entry, commitIndex, props.committed)}
        durable={index <= durableIndex}
        active={activeIndex === index}
        faded={undefined}
        beneath={false}
      />,
    );
  }
  return (
    <div className="log-window" style={{ left: columnLeft(from) }}>
      {drawn}
      {fadingCells(props)}
    </div>
  );
});

function fadingCells(props: LogCellsProps) {
  const { id, overwritten, from, to, fadingAtUs } = props;
  if (fadingAtUs === 0) return [];
  const drawn = [];
  for (const { entry, atUs } of overwritten) {
    const age = (fadingAtUs - atUs) / GHOST_US;
    if (age >= 1 || entry.index < from || entry.index >= to) continue;
    drawn.push(
      <LogCell
        key={`gone ${entry.index} ${entry.term}`}
        id={`${cellId(id, entry.index)}-gone-${entry.term}`}
        entry={entry}
        color={termColor(entry.term, props.hues)}
        left={(entry.index - from) * COLUMN_PX}
        committed={false}
        durable
        active={false}
        faded={Math.max(0, age)}
        beneath={entry.index <= lastIndexOf(props)}
      />,
    );
  }
  return drawn;
}

export interface LogCellProps {
  readonly id: string;
  readonly entry: Entry;
  readonly color: string;
  /** Pixels from the first visible column. */
  readonly left: number;
  readonly committed: boolean;
  readonly durable: boolean;
  readonly active: boolean;
  /** How far an overwritten entry has faded, 0 to 1; undefined for an entry of the log. */
  readonly faded: number | undefined;
  /** Drawn below the entry that replaced it. */
  readonly beneath: boolean;
}

const LogCell = memo(function LogCell(props: LogCellProps) {
  const { id, entry, color, left, committed, durable, active, faded, beneath } = props;
  const brief = entryBrief(entry);
  const command = shortenToFit(brief, lettersBeside(entry));
  const classes = ['log-cell'];
  if (faded !== undefined) classes.push('gone');
  else if (!committed) classes.push('uncommitted');
  if (!durable) classes.push('volatile');
  if (beneath) classes.push('beneath');
  if (active) classes.push('active');
  if (entry.type === 'no-op') classes.push('no-op');
  if (command === undefined) classes.push('clipped');
  const style = {
    left,
    '--term': color,
    ...(faded === undefined ? {} : { opacity: 1 - 0.75 * faded }),
  };
  return (
    <div
      id={id}
      className={classes.join(' ')}
      style={style}
      data-index={entry.index}
      role="gridcell"
      aria-label={`${brief}, term ${entry.term}`}
    >
      <span className="log-term">{entry.term}</span>
      {command ?? brief}
    </div>
  );
});

/** Letters of a command that fit beside a term of one digit. Each further digit takes the room of one letter. */
const MAX_LETTERS = 5;

function lettersBeside({ term, type }: Entry): number {
  // The letters of a no-op are narrower.
  return Math.max(1, MAX_LETTERS + (type === 'no-op' ? 2 : 1) - String(term).length);
}

/**
 * Shortens a text to a number of letters. Returns undefined for letters of unknown width, which the browser has to clip.
 * Clipping is slow: 100 clipped cells cost 30 ms per frame, 100 shortened ones 2 ms.
 */
export function shortenToFit(text: string, places: number): string | undefined {
  if (!/^[\u0020-\u007E]*$/.test(text)) return undefined;
  return text.length <= places ? text : `${text.slice(0, places - 1)}…`;
}

const MOST_MARKS = 4;

/** Shows the replication state of each follower on the leader's row. With many followers, each state appears once. */
const LogProgress = memo(function LogProgress({
  progress,
  color,
}: Pick<NodeView, 'progress'> & { readonly color: string }) {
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
});

/** The snapshot as a block in place of the entries that it replaces, and the snapshot that the node is receiving. */
function LogSnapshot({ node, hues }: Pick<LogRowProps, 'node' | 'hues'>) {
  const { base, receiving } = node;
  const style = { left: columnLeft(1), width: base.index * COLUMN_PX - 4, '--term': termColor(base.term, hues) };
  return (
    <>
      {base.index > 0 && (
        <div
          id={`log-${node.id}-snapshot`}
          className="log-snapshot"
          style={style}
          role="gridcell"
          data-index={base.index}
        >
          <span>{words(node)}</span>
        </div>
      )}
      {receiving !== undefined && (
        <div className="log-receiving" style={{ left: columnLeft(lastIndexOf(node) + 1) }}>
          <span>{`snapshot up to ${receiving.index}: ${shareOf(receiving)}`}</span>
        </div>
      )}
    </>
  );
}

/** `snapshot up to 40 → n3 25 %`: the snapshot, and how much of it each follower has received. */
function words({ base, snapshot, progress }: NodeView): string {
  const given = Object.entries(progress).flatMap(([peer, { sending }]) =>
    sending === undefined ? [] : [`→ ${peer} ${shareOf(sending)}`],
  );
  return [`snapshot up to ${snapshot?.index ?? base.index}`, ...given].join(' ');
}
