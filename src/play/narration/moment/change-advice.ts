import type { LeaderChange } from '../../../core/timeline/view/view.ts';
import { readFacts } from '../episodes/shared-episodes.ts';
import { listFacts } from '../facts/fact.ts';
import { type Narrated, sourceOf } from '../narrated.ts';
import { wordingOf } from '../words/fact-words.ts';

/** Says what prevents or shortens a change of leader that began with a step-down. Undefined if its cause suggests nothing. */
export function adviseOnChange(narrated: Narrated, { lostUs, electedUs, leader }: LeaderChange): string | undefined {
  const { timeline, config } = narrated;
  const facts = readFacts({ ...narrated, view: timeline.viewAfter(timeline.indexAt(electedUs)) });
  const fact = listFacts(facts, 'step-down').find(({ atUs }) => atUs >= lostUs && atUs <= electedUs);
  if (fact === undefined) return undefined;
  const { cause } = fact;
  if (cause.type === 'transfer' && cause.by === leader) {
    return 'The leader handed over to a node that had its whole log (thesis §3.10), which is the fastest change.';
  }
  if (cause.type === 'own-removal') {
    return 'The leader lost its vote, and the others noticed that it was gone only by their timeouts. Transfer leadership first: that takes much less time.';
  }
  const source = sourceOf(narrated);
  const isPreventable = source.provenance.origin === 'simulator' && config.preVote !== true;
  return isPreventable && (cause.type === 'return' || cause.type === 'removed-node')
    ? `${wordingOf(fact).long(fact, source)} Pre-vote and check quorum (under Advanced in New cluster…) prevent this.`
    : undefined;
}
