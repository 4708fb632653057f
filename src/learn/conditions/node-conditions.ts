import { listed } from '../../core/base/text.ts';
import type { Entry, NodeId } from '../../core/raft/types.ts';
import { describeOperation } from '../../core/timeline/describe/describe-message.ts';
import { operationOf } from '../../core/timeline/view/selectors.ts';
import { entryAt, lastIndexOf, type NodeView, type View } from '../../core/timeline/view/view.ts';
import type { Condition, EntryClaim } from './condition.ts';
import { describeCondition } from './describe-condition.ts';
import { describeValue, type Finding, pointAt } from './evidence.ts';
import { listRunning } from './selectors.ts';

/** A condition that is tested on each of its nodes. */
type NodeCondition = Extract<Condition, { readonly node: unknown } | { readonly nodes: unknown }>;

/** `state` is a clause. */
interface NodeFinding {
  readonly holds: boolean;
  readonly state: string;
}

export function evaluateOnNodes(condition: NodeCondition, view: View): Finding {
  const nodes = 'node' in condition ? [condition.node] : condition.nodes;
  const isNamed = nodes !== 'all' && nodes !== 'any';
  const ids = isNamed ? nodes : view.world.nodes.filter((id) => !isDown(view, id));
  const failing = ids.map((id) => examine(condition, view, id)).filter(({ holds }) => !holds);
  // A claim about all running nodes would be true of none, whatever it says.
  const isEmpty = nodes === 'all' && listRunning(view).length === 0;
  if (nodes === 'any' ? failing.length < ids.length : failing.length === 0 && !isEmpty) {
    return { isMet: true, found: describeCondition(condition), targets: pointAt(isNamed ? nodes : []) };
  }
  const none = ids.length === 0 ? 'all nodes are down' : 'all nodes are down or halted';
  return { isMet: false, found: listed(failing.map(({ state }) => state)) || none, targets: [] };
}

function isDown({ world }: View, id: NodeId): boolean {
  return world.machines[id]?.status === 'down';
}

/** The term and the log are on the disk, so a node that is down still has them. */
function examine(condition: NodeCondition, view: View, id: NodeId): NodeFinding {
  const node = view.nodes[id];
  if (node === undefined) return { holds: false, state: `there is no node ${id}` };
  if (isDown(view, id) && condition.type !== 'in-term' && condition.type !== 'entry') {
    return { holds: condition.type === 'down', state: `${id} is down` };
  }
  switch (condition.type) {
    case 'down':
    case 'role':
      return { holds: condition.type === 'role' && node.role === condition.role, state: `${id} is a ${node.role}` };
    case 'in-term':
      return { holds: node.term === condition.term, state: `${id} is in term ${node.term}` };
    case 'committed':
      return { holds: node.commitIndex >= condition.index, state: `${id} has committed ${node.commitIndex}` };
    case 'log-ends': {
      const last = lastIndexOf(node);
      const entries = last === 0 ? 'no entries' : `entries up to ${last}`;
      return { holds: last === condition.index, state: `${id} has ${entries}` };
    }
    case 'entry':
      return examineEntry(node, condition.index, condition.claim);
    case 'stored': {
      const { key, value } = condition.pair;
      const stored = node.store.get(key);
      return { holds: (stored ?? '') === value, state: `${id} has ${describeValue(key, stored)}` };
    }
  }
}

function examineEntry(node: NodeView, index: number, claim: EntryClaim): NodeFinding {
  const entry = entryAt(node, index);
  if (entry === undefined) return { holds: false, state: `${node.id} has no entry ${index}` };
  const isCommitted = index <= node.commitIndex;
  const operation = operationOf(entry);
  const content = operation === undefined ? entry.type : describeOperation(operation);
  return {
    holds: isTrueOfEntry(claim, entry, isCommitted),
    state: `${node.id} has entry ${index} of term ${entry.term} (${content}, ${isCommitted ? 'committed' : 'not committed'})`,
  };
}

function isTrueOfEntry(claim: EntryClaim, entry: Entry, isCommitted: boolean): boolean {
  switch (claim.type) {
    case 'no-op':
      return entry.type === 'no-op';
    case 'committed':
      return isCommitted;
    case 'not-committed':
      return !isCommitted;
    case 'of-term':
      return entry.term === claim.term;
    case 'write': {
      const operation = operationOf(entry);
      return operation?.key === claim.pair.key && 'value' in operation && operation.value === claim.pair.value;
    }
  }
}
