import type { Operation } from '../../../core/kv/command.ts';
import { countOf, listed, momentOf, oneLine, shown } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { hasBrokenRules } from '../../cluster-state/view-context.ts';
import type { Excerpt } from '../../../core/timeline/export/excerpt.ts';
import { nameOperation } from '../../../core/timeline/describe/name-operation.ts';

type Source = Pick<Excerpt, 'provenance' | 'config'>;

export function nameRequest(operation: Operation): string {
  return nameOperation(operation, nameText);
}

/** Formats a key or value for prose, where a word of any script needs no quotes. Commands and stored texts use `shown`. */
export function nameText(text: string): string {
  return shown(text).replace(/^"((?:[\p{L}\p{N}_.:/-]\p{M}*)+…?)"$/u, '$1');
}

/** `once`, `twice`, `3 times`. */
export function timesOf(count: number): string {
  return ['once', 'twice'][count - 1] ?? `${countOf(count)} times`;
}

/** Lists the first few, and counts the others: `a, b and 3 more`. */
export function listedFew(items: readonly string[], most: number): string {
  return listed(
    items.length <= most ? items : [...items.slice(0, most - 1), `${countOf(items.length - most + 1)} more`],
  );
}

/** A moment with as many digits as a reader needs: `1.25 s`. */
export function reportMoment(us: number): string {
  return momentOf(us, 2);
}

/** A moment in seconds alone, for a reader who compares it with the clock or types it. */
export function clockMoment(us: number): string {
  return `${(us / 1_000_000).toFixed(2)} s`;
}

/**
 * Returns true if a cluster without a working leader is known to commit nothing. With a broken rule a minority may commit, another
 * program has rules of its own, and a real leader can work where the page does not see it.
 */
export function stopsWrites({ provenance, config }: Source): boolean {
  return provenance.origin === 'simulator' && !hasBrokenRules({ config });
}

/** Names an outage that is not known to stop all writes. */
export function nameLeaderless(excerpt: Source): string {
  if (excerpt.provenance.origin === 'real') return 'The cluster had no working leader';
  return `No leader was ready with a ${nameQuorum(excerpt)}`;
}

/** A broken rule can let a leader work without a majority. */
export function nameQuorum(excerpt: Source): string {
  return hasBrokenRules(excerpt) ? 'quorum' : 'majority';
}

/** `n2` before `n10`. */
export function inOrder(nodes: Iterable<NodeId>): readonly NodeId[] {
  return [...new Set(nodes)].sort((one, other) => one.localeCompare(other, 'en', { numeric: true }));
}

/** `lab-07 (n2)`. The id stays, because the events and the diagram use it, and two devices can have one name. */
export function nameNode({ provenance }: Pick<Source, 'provenance'>, id: NodeId): string {
  const device = provenance.deviceNames?.[id];
  return typeof device === 'string' ? `${oneLine(device)} (${id})` : id;
}

/** Lists nodes in their order, and counts those beyond `most`. */
export function listNodes(source: Pick<Source, 'provenance'>, ids: readonly NodeId[], most: number): string {
  return listedFew(
    inOrder(ids).map((id) => nameNode(source, id)),
    most,
  );
}
