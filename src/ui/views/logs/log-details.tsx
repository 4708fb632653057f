import { type KeyboardEvent, type PointerEvent, useCallback, useMemo, useRef, useState } from 'react';
import { useThrottledSelector, usePlaygroundStore } from '../../shell/hooks.ts';
import type { TipContent } from '../../widgets/explained-text.tsx';
import { describeConfiguration } from '../../../timeline/describe-membership.ts';
import { describeOperation } from '../../../timeline/describe-message.ts';
import type { Entry } from '../../../raft/types.ts';
import { type CommittedSpan, entryAt, type NodeView, type View } from '../../../timeline/view.ts';
import { byteCount, listed, oneLine } from '../../../timeline/words.ts';
import { leaderOf } from '../../../cluster/cluster-control.ts';
import { inFlightLimit } from '../../../raft/config.ts';
import type { Progress } from '../../../raft/state.ts';
import type { RunConfig } from '../../../timeline/run.ts';
import { nameOf } from '../../../cluster/commands/run.ts';
import { parseCommand } from '../../../kv/limits.ts';
import type { Operation } from '../../../kv/command.ts';

/** A position in one log. Index 0 is the name of the node. */
export interface LogPlace {
  readonly node: string;
  readonly index: number;
}

/** Explains the entry under the pointer, or the one that the arrow keys select, up to index `last`. */
export function useLogPointing(
  scroller: { readonly current: HTMLDivElement | null },
  last: number,
  reveal: (index: number) => void,
) {
  const [active, setActive] = useState<LogPlace>();
  const [tip, setTip] = useState<TipContent>();
  const explained = useRef<string>(undefined);
  const hide = useCallback(() => {
    explained.current = undefined;
    setTip(undefined);
  }, []);
  const explain = useCallback((place: LogPlace, element: Element) => {
    explained.current = element.id;
    setTip({ anchor: element.getBoundingClientRect(), content: <PlaceDetails place={place} /> });
  }, []);
  const move = useCallback(
    (place: LogPlace): void => {
      setActive(place);
      reveal(place.index);
      // Scrolling may have to draw the cell first.
      requestAnimationFrame(() =>
        requestAnimationFrame(() => {
          const cell = elementAt(scroller.current, place);
          if (cell instanceof Element) explain(place, cell);
          else hide();
        }),
      );
    },
    [explain, hide, reveal, scroller],
  );
  const onKeyDown = useArrowKeys(active, last, move);
  const handlers = useMemo(
    () => ({
      // Only a move of the pointer explains a cell. Scrolling does not.
      onPointerMove: (event: PointerEvent) => {
        const cell = event.target instanceof Element ? event.target.closest('[data-index]') : null;
        const node = cell?.closest('[data-node]')?.getAttribute('data-node');
        if (cell === null || node === null || node === undefined) hide();
        else if (cell.id !== explained.current) explain({ node, index: Number(cell.getAttribute('data-index')) }, cell);
      },
      onPointerLeave: hide,
      onWheel: hide,
      onBlur: () => {
        setActive(undefined);
        hide();
      },
      onKeyDown,
    }),
    [explain, hide, onKeyDown],
  );
  return { active, tip, handlers };
}

function useArrowKeys(active: LogPlace | undefined, last: number, move: (place: LogPlace) => void) {
  const store = usePlaygroundStore();
  return useCallback(
    (event: KeyboardEvent) => {
      const { nodes } = store.getState().view.world;
      const row = Math.max(0, nodes.indexOf(active?.node ?? ''));
      const index = active?.index ?? last;
      const next = {
        ArrowLeft: { row, index: index - 1 },
        ArrowRight: { row, index: index + 1 },
        ArrowUp: { row: row - 1, index },
        ArrowDown: { row: row + 1, index },
        PageUp: { row, index: index - 10 },
        PageDown: { row, index: index + 10 },
        Home: { row, index: 1 },
        End: { row, index: last },
      }[event.key];
      if (next === undefined) return;
      event.preventDefault();
      const node = nodes[Math.max(0, Math.min(next.row, nodes.length - 1))];
      if (node !== undefined) move({ node, index: Math.max(0, Math.min(next.index, last)) });
    },
    [active, last, move, store],
  );
}

/** Finds the cell of an entry, or the block of the snapshot that replaces it. */
function elementAt(grid: Element | null, { node, index }: LogPlace): Element | null | undefined {
  const block = grid?.querySelector(`[data-node=${node}] .log-snapshot`);
  const isInBlock = index > 0 && index <= Number(block?.getAttribute('data-index') ?? 0);
  return isInBlock ? block : grid?.querySelector(`#${cellId(node, index)}`);
}

export function PlaceDetails({ place: { node, index } }: { readonly place: LogPlace }) {
  const words = useThrottledSelector(({ view, config }) =>
    (index === 0 ? explainProgress(view, config, node) : explainPlace(view, node, index)).join('\n'),
  );
  const [head, ...rest] = words.split('\n');
  return (
    <>
      <strong>{head}</strong>
      {rest.map((line) => (
        <span key={line}>{line}</span>
      ))}
    </>
  );
}

/** Describes one entry in the log of one node, line by line. */
export function explainPlace(view: View, nodeId: string, index: number): readonly string[] {
  const node = view.nodes[nodeId];
  if (node === undefined) return [];
  const entry = entryAt(node, index);
  const gone = node.overwritten.findLast((one) => one.entry.index === index)?.entry;
  if (entry === undefined && index <= node.base.index) return describeCompacted(node, index);
  if (entry === undefined) {
    return gone === undefined
      ? [`${nodeId} has no entry ${index}`]
      : [
          `${nodeId}: entry ${index} of term ${gone.term} was overwritten`,
          `It was ${commandOf(gone)}, and was ${isCommitted(gone, 0, view.committed) ? '' : 'never '}committed.`,
        ];
  }
  const lines = [`Entry ${index} of term ${entry.term}: ${commandOf(entry)}`, describeCommit(view, entry)];
  const durable = index <= node.durableIndex ? `On the disk of ${nodeId}` : `Not yet on the disk of ${nodeId}`;
  lines.push(`${durable}${index <= node.lastApplied ? ', applied' : ''}.`);
  if (gone !== undefined && gone.term !== entry.term) {
    lines.push(`It replaced an entry of term ${gone.term}: ${commandOf(gone)}.`);
  }
  return lines;
}

function commandOf(entry: Entry): string {
  if (entry.type === 'configuration') return `configuration: ${describeConfiguration(entry.configuration)}`;
  const operation = operationOf(entry);
  if (operation !== undefined) return describeOperation(operation);
  return foreignCommand(entry) ?? 'no-op (first entry of a new leader)';
}

function describeCompacted(node: NodeView, index: number): readonly string[] {
  const { snapshot } = node;
  const until =
    snapshot === undefined ? '' : ` The snapshot ends at entry ${snapshot.index} and has ${byteCount(snapshot.bytes)}.`;
  return [
    `${node.id}: entry ${index} is in the snapshot (§7)`,
    `The log starts after entry ${node.base.index}.${until}`,
  ];
}

/** Entries in a snapshot are committed, so all nodes have the same ones. */
function hasEntry(node: NodeView | undefined, entry: Entry): boolean {
  if (node === undefined) return false;
  return entry.index <= node.base.index || entryAt(node, entry.index)?.term === entry.term;
}

function describeCommit(view: View, entry: Entry): string {
  const holders = view.world.nodes.filter((id) => hasEntry(view.nodes[id], entry));
  const knowing = holders.filter((id) => entry.index <= (view.nodes[id]?.commitIndex ?? 0));
  const held = `On ${holders.length} of ${view.world.nodes.length} nodes`;
  if (knowing.length === 0) {
    const isKnown = isCommitted(entry, 0, view.committed);
    return `${held}; ${isKnown ? 'committed, but no running node knows it' : 'not known to be committed'}.`;
  }
  if (knowing.length === view.world.nodes.length) return `${held}; committed, and all nodes know it.`;
  return `${held}; committed, and ${listed(knowing)} ${knowing.length === 1 ? 'knows' : 'know'} it.`;
}

/** The committed entries of a term in the log of a node. `committed` is that of the view if the node is down. */
export function committedSpan(
  term: number,
  commitIndex: number,
  committed: View['committed'] | undefined,
): Pick<CommittedSpan, 'from' | 'to'> {
  return committed?.find((span) => span.term === term) ?? { from: 0, to: commitIndex };
}

/** Returns true if the node knows that the entry is committed. For a node that is down: if any node ever knew it. */
export function isCommitted(
  { index, term }: Entry,
  commitIndex: number,
  committed: View['committed'] | undefined,
): boolean {
  const { from, to } = committedSpan(term, commitIndex, committed);
  return from <= index && index <= to;
}

type Known = Pick<Progress, 'matchIndex' | 'nextIndex' | 'state' | 'inFlight'>;

/** Describes the progress of replication: of a leader, each follower; of a follower, what its leader knows. */
export function explainProgress(view: View, config: RunConfig, nodeId: string): readonly string[] {
  const node = view.nodes[nodeId];
  if (node === undefined) return [];
  const limit = inFlightLimit(config);
  if (node.role === 'leader' && view.world.machines[nodeId]?.status !== 'down') {
    const peers = Object.entries(node.progress);
    const lines = peers.map(([peer, known]) => describePeer(peer, known, limit));
    return [`${nodeId}, leader of term ${node.term}`, ...(lines.length === 0 ? ['It has no followers.'] : lines)];
  }
  const leader = leaderFor(view, nodeId);
  const known = leader?.progress[nodeId];
  return leader === undefined || known === undefined
    ? [`${nodeId}, ${node.role} in term ${node.term}`, 'No leader replicates to it.']
    : [`${nodeId}, seen by the leader ${leader.id}`, describePeer(nodeId, known, limit)];
}

function leaderFor(view: View, nodeId: string): NodeView | undefined {
  const id = leaderOf(view);
  return id === undefined || id === nodeId ? undefined : view.nodes[id];
}

function describePeer(peer: string, { matchIndex, nextIndex, state, inFlight }: Known, limit: number): string {
  const agrees = `${peer}: matches up to ${matchIndex}, next index ${nextIndex}`;
  switch (state) {
    case 'probe':
      return `${agrees}; probing, one append at a time.`;
    case 'snapshot':
      return `${agrees}; receives the snapshot first.`;
    case 'replicate': {
      const bytes = inFlight.bytes > 0 ? `, ${byteCount(inFlight.bytes)}` : '';
      return `${agrees}; ${inFlight.messages} of ${limit} appends in flight${bytes}.`;
    }
  }
}

const briefs = new WeakMap<Entry, string>();

/** An entry's command, short enough for a cell. */
export function entryBrief(entry: Entry): string {
  const known = briefs.get(entry);
  if (known !== undefined) return known;
  const operation = operationOf(entry);
  const brief = operation === undefined ? nameOfOther(entry) : operationBrief(operation);
  briefs.set(entry, brief);
  return brief;
}

/** The traces of other programs have commands of any form, as text. */
function foreignCommand(entry: Entry): string | undefined {
  return entry.type === 'command' && typeof entry.command === 'string' ? oneLine(entry.command) : undefined;
}

function nameOfOther(entry: Entry): string {
  const { type } = entry;
  if (type === 'command') return foreignCommand(entry)?.slice(0, 20) ?? 'session';
  return type === 'configuration' ? 'members' : 'no-op';
}

function operationOf(entry: Entry): Operation | undefined {
  return entry.type === 'command' ? parseCommand(entry.command)?.operation : undefined;
}

function operationBrief(operation: Operation): string {
  const key = operation.key.slice(0, 20);
  switch (operation.type) {
    case 'set':
      return `${key}=${operation.value.slice(0, 20)}`;
    case 'append':
      return `${key}+${operation.value.slice(0, 20)}`;
    default:
      return nameOf(operation);
  }
}

export const COLUMN_PX = 68;
export const NAMES_PX = 88;

/** Pixels from the left edge. */
export function columnLeft(index: number): number {
  return NAMES_PX + (index - 1) * COLUMN_PX;
}

export function cellId(node: string, index: number): string {
  return `log-${node}-${index}`;
}
