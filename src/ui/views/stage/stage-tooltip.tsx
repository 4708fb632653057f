import { HoverCard } from 'radix-ui';
import { useEffect, useState } from 'react';
import { describeMessage } from '../../../core/timeline/describe/describe-message.ts';
import type { MessageView, View } from '../../../core/timeline/view/view.ts';
import { usePlayground, usePlaygroundStore, useThrottledSelector } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { CarriedChanges } from '../carried-changes.tsx';
import { MessageFields } from '../message-fields.tsx';
import { describeClick, describeKeys } from './click-hints.ts';
import type { StageLayout, Target } from './geometry.ts';
import { labelLease } from './lease-label.ts';
import { describePending, findPendingMembership, listCountedVoters } from './member-facts.ts';
import { linkFacts, summarizeNode } from './node-facts.ts';
import type { Pointed } from './stage-pointer.ts';
import { membershipNow, nodeLabel } from '../../../play/narration/moment/node-status.ts';
import { describeSilence, findDeviceName, isUnreachable } from '../../../play/narration/names/devices.ts';
import { nameMessage } from './pointed-messages.ts';
import { type Emphasis, useEmphasis } from '../../state/emphasis.ts';
import { hasOnlyMessages } from '../../state/hidden-details.ts';
import { Translatable } from '../../widgets/translatable.tsx';

interface TooltipProps {
  readonly layout: StageLayout;
  readonly isGuided: boolean;
  readonly onClose: () => void;
}

/** The distance of a tooltip from the rim of its node, or from the pointer, in pixels. */
const GAP = 14;
/** A narrower stage has no room for a tooltip beside a node. */
const MIN_WIDTH_FOR_SIDES = 580;
/** A pointer that passes by or clicks sooner gets no tooltip, and does not wait for its drawing. Real milliseconds. */
const TOOLTIP_DELAY_MS = 350;

/** Explains the target under the pointer. */
export function StageTooltip({ pointed, ...props }: TooltipProps & { readonly pointed: Pointed | undefined }) {
  return pointed && <Tooltip key={JSON.stringify(pointed.target)} {...pointed} {...props} />;
}

function Tooltip({ target, at, isByKey = false, layout, isGuided, onClose }: Pointed & TooltipProps) {
  const emphasis = useEmphasis();
  const selectText = (playground: Playground): string =>
    (isGuided ? explainPlainly(target, playground.view, emphasis) : explain(target, playground)).join('\n');
  const [firstText, setFirstText] = useState('');
  const text = usePlayground((playground) => (firstText === '' ? selectText(playground) : firstText));
  if (text !== firstText) setFirstText(text);
  const store = usePlaygroundStore();
  // The fields stay after the arrival of the message, like the text above them.
  const [message] = useState(() =>
    target.type === 'message' ? store.getState().view.messages.get(target.messageId) : undefined,
  );
  const [isDue, setDue] = useState(isByKey);
  useEffect(() => {
    const timer = setTimeout(() => setDue(true), TOOLTIP_DELAY_MS);
    return () => clearTimeout(timer);
  }, []);
  if (text === '' || !isDue) return null;
  const node = target.type === 'node' ? layout.places.get(target.node) : undefined;
  const { x, y } = node ?? at;
  const reach = GAP + (node ? layout.nodeRadius : 0);
  const { box } = layout;
  const outward = x < box.x + box.width / 2 - reach ? 'left' : 'right';
  return (
    <HoverCard.Root open>
      <HoverCard.Trigger asChild>
        <span
          className="stage-anchor"
          style={{ left: x - reach, top: y - reach, width: 2 * reach, height: 2 * reach }}
        />
      </HoverCard.Trigger>
      {/* Outside of the stage, which would clip it. */}
      <HoverCard.Portal>
        <HoverCard.Content
          className="tooltip stage-tooltip"
          role="tooltip"
          data-target={target.type}
          side={node && box.width >= MIN_WIDTH_FOR_SIDES ? outward : 'bottom'}
          // The numbers in the text change in every frame, and a centered box would move with them.
          align="start"
          collisionPadding={4}
          onEscapeKeyDown={onClose}
        >
          <Explanation selectText={selectText} firstText={text} />
          {!isGuided && message !== undefined && <PointedFields {...message} />}
          {!isGuided && <ClickHint key={String(isByKey)} target={target} isByKey={isByKey} />}
        </HoverCard.Content>
      </HoverCard.Portal>
    </HoverCard.Root>
  );
}

interface ExplanationProps {
  readonly selectText: (playground: Playground) => string;
  readonly firstText: string;
}

/** A component of its own, because its numbers change in every frame, and the card around it takes long to draw. */
function Explanation({ selectText, firstText }: ExplanationProps) {
  const text = usePlayground(selectText);
  // The text of a message stays after its arrival, until the pointer moves on.
  const [last, setLast] = useState(firstText);
  if (text !== '' && text !== last) setLast(text);
  const [title, ...lines] = last.split('\n');
  return (
    <>
      <strong>{title}</strong>
      {lines.map((line) => (
        <p key={line}>{line}</p>
      ))}
    </>
  );
}

function PointedFields({ from, message }: MessageView) {
  return (
    <>
      <CarriedChanges message={message} />
      <MessageFields from={from} message={message} />
    </>
  );
}

/** Finding the possible actions is too slow for every frame. */
const HINT_INTERVAL_MS = 250;

const selectWorld = ({ view }: Playground): unknown => view.world;

function ClickHint({ target, isByKey }: Required<Pick<Pointed, 'target' | 'isByKey'>>) {
  const hint = useThrottledSelector(
    ({ view, clock, challenge }) =>
      isByKey && target.type === 'node'
        ? describeKeys(target.node, view, clock)
        : describeClick(target, view, clock, challenge),
    HINT_INTERVAL_MS,
    selectWorld,
  );
  return hint === undefined ? null : <Translatable as="p">{hint}</Translatable>;
}

/** Names the target with only the words that a story has introduced. */
function explainPlainly(target: NonNullable<Target>, view: View, { hide, labels }: Emphasis): readonly string[] {
  if (target.type === 'message') {
    const found = view.messages.get(target.messageId);
    return found === undefined ? [] : [`${found.from} → ${found.to}`, nameMessage(found.message, labels)];
  }
  const node = target.type === 'node' ? view.nodes[target.node] : undefined;
  if (node === undefined) return [];
  return [nodeLabel(node, view.world.machines[node.id], membershipNow(view, node.id), hide)];
}

/** Returns a title and sentences, or nothing if the target no longer exists. */
function explain(target: NonNullable<Target>, playground: Playground): readonly string[] {
  if (target.type === 'node' && hasOnlyMessages(playground)) return [target.node, 'The file does not tell its state.'];
  const { view, shownUs } = playground;
  switch (target.type) {
    case 'node': {
      const node = view.nodes[target.node];
      if (node === undefined) return [];
      const machine = view.world.machines[node.id];
      const device = findDeviceName(playground.clock, node.id);
      const title = device === undefined ? node.id : `${node.id} on ${device}`;
      const silence = describeSilence(playground, node.id);
      if (silence !== undefined) {
        return [title, `Unreachable for ${silence}.`, machine?.failure ?? '', 'This page cannot tell whether it runs.'];
      }
      const pending = findPendingMembership(view, node.id);
      const clauses = [pending && describePending(pending), labelLease(view, shownUs, node.id)?.description];
      return [
        title,
        ...summarizeNode(node, machine),
        ...clauses.flatMap((clause) => (clause === undefined ? [] : `It ${clause}.`)),
        ...listCountedVoters(view, node.id),
      ];
    }
    case 'message': {
      const found = view.messages.get(target.messageId);
      if (found === undefined) return [];
      const { from, to, message, delivery } = found;
      const outcomes = {
        sent: [],
        lost: ['The network loses it.'],
        cut: ['Lost: the link is cut.'],
        down: [isUnreachable(playground, to) ? `${to} is unreachable.` : `Lost: ${to} is down.`],
      };
      return [`${from} → ${to}`, `${describeMessage(message, from, to)}.`, ...outcomes[delivery]];
    }
    case 'client': {
      const { client } = target;
      const pending = view.requests.count((request) => request.client === client && request.outcome === undefined);
      return [
        client === 'c1' ? 'You, the client' : client,
        pending === 0 ? 'No pending request.' : `${pending} pending ${pending === 1 ? 'request' : 'requests'}.`,
        view.world.byHand === true
          ? 'By hand, only Send again repeats a request.'
          : 'The client finds the leader and retries.',
      ];
    }
    case 'region':
      return [target.region];
    case 'link':
      return linkFacts(target.link.from, target.link.to, view, shownUs);
  }
}
