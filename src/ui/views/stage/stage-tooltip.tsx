import { useLayoutEffect, useRef, useState } from 'react';
import { describeMessage } from '../../../timeline/describe/describe-message.ts';
import { presentConfiguration } from '../../../timeline/view/membership.ts';
import type { View } from '../../../timeline/view/view.ts';
import { usePlayground } from '../../shell/hooks.ts';
import type { Target } from './geometry.ts';
import { diskSpeedFacts, linkFacts, nodeFacts } from './node-facts.ts';
import type { Pointed } from './stage-pointer.ts';

/** Explains the target under the pointer. */
export function StageTooltip({ pointed }: { readonly pointed: Pointed | undefined }) {
  return pointed && <Tooltip {...pointed} />;
}

function Tooltip({ target, at }: Pointed) {
  const box = useRef<HTMLDivElement>(null);
  const text = usePlayground(({ view, shownUs }) => explain(target, view, shownUs).join('\n'));
  // The text of a message stays after its arrival, until the pointer moves on.
  const [last, setLast] = useState(text);
  if (text !== '' && text !== last) setLast(text);
  useLayoutEffect(() => {
    const element = box.current;
    const stage = element?.parentElement;
    if (element === null || stage === null || stage === undefined) return;
    const room = stage.getBoundingClientRect();
    const { width, height } = element.getBoundingClientRect();
    const x = Math.min(at.x + 18, innerWidth - room.left - width - 8);
    const below = at.y + 18;
    const y = room.top + below + height + 8 > innerHeight ? at.y - height - 14 : below;
    element.style.transform = `translate(${Math.max(8 - room.left, x)}px, ${y}px)`;
  });
  const [title, ...lines] = last.split('\n');
  return (
    <div ref={box} className="tooltip" role="tooltip">
      <strong>{title}</strong>
      {lines.map((line) => (
        <p key={line}>{line}</p>
      ))}
    </div>
  );
}

/** Returns a title and sentences, or nothing if the target no longer exists. */
function explain(target: NonNullable<Target>, view: View, shownUs: number): readonly string[] {
  switch (target.type) {
    case 'node': {
      const node = view.nodes[target.node];
      if (node === undefined) return [];
      const machine = view.world.machines[node.id];
      const facts = nodeFacts(node, machine, shownUs, presentConfiguration(view));
      return [node.id, ...facts, ...diskSpeedFacts(node.id, view.world), 'Click to kill, isolate or pause it.'];
    }
    case 'message': {
      const found = view.messages.get(target.messageId);
      if (found === undefined) return [];
      const { from, to, message, delivery } = found;
      const outcomes = {
        sent: ['Click to drop, delay or duplicate it.'],
        lost: ['The network loses it.'],
        cut: ['Lost: the link is cut.'],
        down: [`Lost: ${to} is down.`],
      };
      return [`${from} → ${to}`, `${describeMessage(message, from, to)}.`, ...outcomes[delivery]];
    }
    case 'client': {
      const { client } = target;
      const pending = view.requests.count((request) => request.client === client && request.outcome === undefined);
      return [
        client === 'c1' ? 'You, the client' : client,
        pending === 0 ? 'No pending request.' : `${pending} pending ${pending === 1 ? 'request' : 'requests'}.`,
        'The client finds the leader and retries.',
      ];
    }
    case 'link':
      return linkFacts(target.link.from, target.link.to, view, shownUs);
  }
}
