import type { NodeId } from '../../../core/raft/types.ts';
import { listNodes } from '../names/report-names.ts';
import type { Source } from '../words/wording.ts';
import type { NotedAction } from './chronicle.ts';
import { type Clause, namedClause, plainClause } from './clause.ts';
import { type ContactChange, findContactChange } from './contact.ts';

/** The page only observes that it loses or regains contact, so these are not listed or counted as actions. */
export function omitContactChanges(actions: readonly NotedAction[]): readonly NotedAction[] {
  return actions.filter(
    ({ action, before, absence }) => absence === undefined && findContactChange(action, before) === undefined,
  );
}

/** Empty unless all actions are such changes. The page's absence is none, because it concerns no node. */
export function listContactChanges(actions: readonly NotedAction[]): readonly ContactChange[] {
  const changes = actions.flatMap(({ action, before, absence }) =>
    absence ? [] : (findContactChange(action, before) ?? []),
  );
  return changes.length === actions.length ? changes : [];
}

/** `the page loses contact with n1 and n2, and hears n1 again`. */
export function nameContactChanges(changes: readonly ContactChange[], source: Source): Clause {
  const lost = listLost(changes);
  const lastChanges = [...new Map(changes.map((change) => [change.node, change])).values()];
  const regained = lastChanges.filter(({ isLoss }) => !isLoss).map(({ node }) => node);
  const loses = `loses contact with ${listNodes(source, lost, 4)}`;
  const hears = `hears ${listNodes(source, regained, 4)} again`;
  if (lost.length === 0) return plainClause(`the page ${hears}`);
  if (regained.length === 0) return plainClause(`the page ${loses}`);
  const areSameNodes = lost.length === regained.length && lost.every((node) => regained.includes(node));
  return plainClause(areSameNodes ? `the page ${loses} for a time` : `the page ${loses}, and ${hears}`);
}

/** `n1 becomes unreachable`. Undefined if the page has only regained contact. */
export function nameUnreachable(changes: readonly ContactChange[], source: Source): Clause | undefined {
  const lost = listLost(changes);
  if (lost.length === 0) return undefined;
  return namedClause(`${listNodes(source, lost, 4)} ${lost.length === 1 ? 'becomes' : 'become'} unreachable`);
}

function listLost(changes: readonly ContactChange[]): readonly NodeId[] {
  return [...new Set(changes.filter(({ isLoss }) => isLoss).map(({ node }) => node))];
}
