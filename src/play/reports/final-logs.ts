import { isAwaited } from '../../core/timeline/view/absence.ts';
import { oneLine } from '../../core/base/text.ts';
import type { Entry, NodeId } from '../../core/raft/types.ts';
import { configurationBrief } from '../../core/timeline/describe/configuration-brief.ts';
import { nodesOf, operationOf } from '../../core/timeline/view/selectors.ts';
import { entryAt, isInSnapshot, lastIndexOf, type NodeView, type View } from '../../core/timeline/view/view.ts';
import { type Excerpt, isActorExported } from '../../core/timeline/export/excerpt.ts';
import { nameOperation } from '../../core/timeline/describe/name-operation.ts';
import { isSilentLeader } from '../../core/timeline/view/outside-faults.ts';

/** The ends of all logs at one moment, as a table. */
export interface FinalLogs {
  readonly indexes: readonly number[];
  readonly rows: readonly LogRow[];
}

export interface LogRow {
  readonly node: NodeId;
  readonly state: 'leader' | 'down' | 'unreachable' | 'unheard' | 'paused' | 'halted' | undefined;
  readonly term: number;
  readonly lastIndex: number;
  /** Undefined for a node that is down, because it has forgotten it. */
  readonly commitIndex: number | undefined;
  /** One for each index. */
  readonly cells: readonly (LogCell | 'snapshot' | 'not loaded' | undefined)[];
}

export interface LogCell {
  readonly term: number;
  readonly text: string;
  readonly isCommitted: boolean;
}

const MAX_LOG_COLUMNS = 5;
const MAX_CELL_LENGTH = 40;

/** Undefined if all logs are empty. */
export function findFinalLogs(view: View, excerpt: Excerpt): FinalLogs | undefined {
  const { provenance, config } = excerpt;
  const nodes = nodesOf(view);
  const last = Math.max(0, ...nodes.map(lastIndexOf));
  if (last === 0) return undefined;
  const count = Math.min(last, MAX_LOG_COLUMNS);
  const indexes = Array.from({ length: count }, (_, place) => last - count + 1 + place);
  const firstVoters = provenance.origin === 'simulator' ? config.nodes : undefined;
  const isNamed = namesWrites(excerpt);
  const rows = nodes.map((node): LogRow => {
    const state = stateOf(view, node);
    const commitIndex = state === 'down' ? undefined : node.commitIndex;
    const cells = indexes.map((index) => {
      const entry = entryAt(node, index);
      if (index <= node.base.index) return isInSnapshot(node, index) ? 'snapshot' : 'not loaded';
      if (entry === undefined) return undefined;
      const isCommitted =
        commitIndex === undefined
          ? view.committed.some(({ term, from, to }) => term === entry.term && from <= index && index <= to)
          : index <= commitIndex;
      return {
        term: entry.term,
        text: oneLine(textOf(entry, node, firstVoters, isNamed), MAX_CELL_LENGTH),
        isCommitted,
      };
    });
    const isSilent = view.world.machines[node.id]?.isUnreachable === true;
    const silence = isAwaited(view.absence, node.id) ? 'unheard' : 'unreachable';
    return {
      node: node.id,
      state: isSilent ? silence : state,
      term: node.term,
      lastIndex: lastIndexOf(node),
      commitIndex,
      cells,
    };
  });
  return { indexes, rows };
}

/** The logs of a real cluster have the writes of other clients. A filter that hides how they are applied hides their keys and values. */
function namesWrites({ provenance, filter, nodes }: Excerpt): boolean {
  if (provenance.origin !== 'real') return true;
  return filter.kinds?.includes('store') !== false && nodes.some((node) => isActorExported(filter, node));
}

function stateOf({ world, nodes }: View, { id, role, halted }: NodeView): LogRow['state'] {
  const status = world.machines[id]?.status;
  if (status !== 'up') return status;
  if (halted !== undefined) return 'halted';
  return role === 'leader' && !isSilentLeader({ world, nodes }, id) ? role : undefined;
}

function textOf(entry: Entry, { base, log }: NodeView, firstVoters: number | undefined, isNamed: boolean): string {
  if (entry.type === 'no-op') return 'no-op';
  if (entry.type === 'configuration') return configurationBrief(entry, { base, log, firstVoters });
  const operation = operationOf(entry);
  if (operation !== undefined) return isNamed ? nameOperation(operation, oneLine) : operation.type;
  // The traces of other programs have commands of any form, as text.
  if (typeof entry.command !== 'string') return 'session';
  return isNamed ? entry.command : 'command';
}
