import type { LogPlace, NodeId } from '../../../core/raft/types.ts';
import { type NodeView, termAt } from '../../../core/timeline/view/view.ts';
import type { Check, Decision } from './decision.ts';

/** An entry that a check has compared. A log may have changed since, so the mark holds only while the entry has that `term`. */
export interface ComparedEntry {
  readonly node: NodeId;
  /** 0 for a note without an entry. */
  readonly index: number;
  readonly term: number | undefined;
  readonly note?: string;
  /** The note is about the end of the log, and is false once the log goes past this index. */
  readonly maxLastIndex?: number;
}

export function listCompared({ turn, checks, before }: Decision): readonly ComparedEntry[] {
  return checks.flatMap((check) => entriesOf(check, turn.node, before.nodes[turn.node]));
}

function entriesOf({ kind, values }: Check, self: NodeId, state: NodeView | undefined): readonly ComparedEntry[] {
  switch (kind) {
    case 'up-to-date': {
      const { candidate, candidateEnd, ownEnd } = values;
      const mark = (node: NodeId, end: LogPlace): ComparedEntry => {
        const place = candidateEnd.term === ownEnd.term ? `at entry ${end.index}` : `in term ${end.term}`;
        return { node, ...end, maxLastIndex: end.index, note: end.index === 0 ? 'is empty' : `ends ${place}` };
      };
      return [mark(self, ownEnd), mark(candidate, candidateEnd)];
    }
    case 'prev-log': {
      const { leader, prev, ownTerm, result } = values;
      if (prev.index === 0 || result === 'compacted') return [];
      const own =
        ownTerm === undefined
          ? { index: 0, maxLastIndex: prev.index - 1, note: `has no entry ${prev.index}` }
          : { index: prev.index };
      return [
        { node: leader, ...prev },
        { node: self, term: ownTerm, ...own },
      ];
    }
    case 'entries': {
      const { leader, next, ownTerm } = values;
      if (next === undefined || ownTerm === undefined) return [];
      return [
        { node: leader, ...next },
        { node: self, ...next, note: `entry ${next.index} was of term ${ownTerm}` },
      ];
    }
    case 'replicas':
      return [...values.voters, ...values.learners].map((node) => ({
        node,
        index: values.index,
        term: state && termAt(state, values.index),
      }));
    case 'snapshot-log':
      return values.ownTerm === undefined ? [] : [{ node: self, index: values.last.index, term: values.ownTerm }];
    default:
      return [];
  }
}
