import { nodesOf } from '../../../core/timeline/view/selectors.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { nameNodes } from './node-names.ts';

/** Undefined unless the opened file lacks the role of a member at this moment. */
export function tellUnknownRoles(view: View): string | undefined {
  const nodes = nodesOf(view).flatMap(({ id, isRoleUnknown }) => (isRoleUnknown === true ? id : []));
  return nodes.length === 0 ? undefined : `The file lacks the state of ${nameNodes(nodes, 2)}.`;
}
