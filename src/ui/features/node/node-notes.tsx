import type { ReactNode } from 'react';
import { listed } from '../../../base/text.ts';
import { noteOwnTermWait } from '../../../narration/moment/own-term-words.ts';
import { describeChance } from '../../../narration/moment/side-words.ts';
import type { NodeId } from '../../../raft/types.ts';
import { hasStoppedTimers, isSameData } from '../../../timeline/run/world.ts';
import { isOutOfSight } from '../../../timeline/view/contact.ts';
import { presentConfiguration } from '../../../timeline/view/membership.ts';
import { rulesIn } from '../../../timeline/view/quorum.ts';
import type { NodeView, View } from '../../../timeline/view/view.ts';
import { hasOnlyMessages } from '../../state/hidden-details.ts';
import { usePlayground } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { tellsStorage } from '../../state/tells-storage.ts';
import { diskSpeedFacts, nodeFacts } from '../../views/stage/node-facts.ts';

/** The state beyond Figure 2: members, timer, lease, snapshot and faults. */
export function NodeNotes({ node }: { readonly node: NodeId }): ReactNode {
  const text = usePlayground((playground) => listNotes(playground, node).join('\n'));
  return <p className="node-notes">{text}</p>;
}

function listNotes(playground: Playground, id: NodeId): readonly string[] {
  const { view, shownUs, config } = playground;
  const node = view.nodes[id];
  if (node === undefined || isOutOfSight(view, id) || hasOnlyMessages(playground)) return [];
  const machine = view.world.machines[id];
  return [
    ...nodeFacts(node, machine, shownUs, presentConfiguration(view), rulesIn(config), {
      hasStorage: tellsStorage(playground),
      isTimerStopped: hasStoppedTimers(view.world),
    }),
    ...(machine?.status === 'down' ? [] : describeMembers(node, view)),
    ...noteOwnTermWait(playground, id),
    ...describeChance(playground, id),
    ...diskSpeedFacts(id, view.world),
  ];
}

/** Empty if the node takes all nodes for voters. */
function describeMembers(
  { configuration: { voters, outgoing, learners } }: NodeView,
  { world }: View,
): readonly string[] {
  if (outgoing.length === 0 && isSameData([...voters].sort(), [...world.nodes].sort())) return [];
  return Object.entries({ Voters: voters, 'Old voters': outgoing, Learners: learners }).flatMap(([name, ids]) =>
    ids.length === 0 ? [] : `${name} in its own configuration: ${listed(ids)}.`,
  );
}
