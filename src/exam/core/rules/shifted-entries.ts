import { shown } from '../../../core/base/text.ts';
import type { Entry, NodeId } from '../../../core/raft/types.ts';
import { entryAt, type Log } from '../program/node-state.ts';
import { commandIn } from '../program/rpc.ts';
import { parseWrite } from '../program/service-data.ts';
import type { Finding } from './exam-rules.ts';

const cause =
  'The slice of the log does not begin right after prevLogIndex. Check how an index becomes a position in the list, also after a snapshot.';

/**
 * Finds a write that a leader sends at another index than it has in its log. `log` must be of the term of the message.
 *
 * A leader only appends, so a message that it has built earlier in its term still fits its log. A difference alone proves nothing,
 * because the entry can be compacted by now, and a state can show commands in another form. So the log must have that write elsewhere.
 */
export function findShiftedEntry(
  node: NodeId,
  sent: readonly Entry[],
  log: Log,
): { readonly own: Entry; readonly finding: Finding } | undefined {
  for (const entry of sent) {
    const command = commandIn(entry);
    if (command === undefined || command === commandIn(entryAt(log, entry.index))) continue;
    if (entry.index <= log.base.index || parseWrite(command) === undefined) continue;
    const own = log.entries.find((one) => one.term === entry.term && commandIn(one) === command);
    if (own === undefined) continue;
    const what = `${node} sends ${shown(command)} as entry ${entry.index}, but that is entry ${own.index} of its log.`;
    return { own, finding: { rule: 'wrong-previous-entry', node, what, clues: { cause } } };
  }
  return undefined;
}
