import { type CSSProperties, type ReactNode, useId, useRef } from 'react';
import type { HostedStatus } from '../../../play/control/hosted-cluster.ts';
import { runCommand } from '../../../play/control/commands/run.ts';
import type { Entry, NodeId } from '../../../core/raft/types.ts';
import { presentConfiguration } from '../../../core/timeline/view/membership.ts';
import { termColor } from '../../../core/timeline/view/term-hues.ts';
import { lastIndexOf, type NodeView } from '../../../core/timeline/view/view.ts';
import { namesIn } from '../../../play/narration/names/devices.ts';
import { membershipNow } from '../../../play/narration/moment/node-status.ts';
import { shortenCommand } from '../../../play/narration/names/shorten.ts';
import { useActions, usePlayground, usePlaygroundStore, useThrottledSelector } from '../../state/hooks.ts';
import { itemOfKey } from '../../views/actions/action-list.ts';
import { countFirstVoters } from '../../views/logs/first-voters.ts';
import { entryBrief, isCommitted } from '../../views/logs/log-details.tsx';
import { listNodeButtons } from '../../views/stage/click-hints.ts';
import { Button } from '../../widgets/button.tsx';
import { useBoxSize } from '../../widgets/use-box-size.ts';
import { measureWidth } from '../../widgets/text-width.ts';
import { describeOwnNode, isJoinAbandoned, warnOfPromotion } from './hosted-words.ts';
import { LargeNode } from './large-node.tsx';
import { contextOf } from '../../../play/narration/narrated.ts';
import { Translatable } from '../../widgets/translatable.tsx';

interface OwnNodeProps {
  readonly hosted: HostedStatus;
  /** The write box, unless the page has it elsewhere. */
  readonly children?: ReactNode;
}

/** The node that runs in this tab: its state, its log, and the actions on it. */
export function OwnNode({ hosted, children }: OwnNodeProps) {
  const id = usePlayground(({ clock }) => clock.real?.member);
  const [title, detail] = useThrottledSelector((playground) => {
    if (id === undefined) return '';
    if (isJoinAbandoned(hosted, membershipNow(playground.view, id), id)) {
      return 'You have not joined\nThe host has not added your node.';
    }
    return describeOwnNode(contextOf(playground), id, namesIn(hosted)).join('\n');
  }).split('\n');
  if (id === undefined) return null;
  return (
    <section className="own-node" aria-label="Your node">
      <div className="own-words">
        <Translatable as="h2">{title}</Translatable>
        <Translatable as="p">{detail}</Translatable>
      </div>
      <LargeNode id={id} />
      <OwnLog id={id} />
      {children !== undefined && <div className="own-write">{children}</div>}
      <FaultButtons id={id} />
      <MemberButtons id={id} hosted={hosted} />
    </section>
  );
}

/** An entry with its padding and its gap is this much wider than its letters, in pixels. hosted.css has the same. */
const ENTRY_PX = 23;
const MIN_ENTRY_PX = 68;
const MAX_LETTERS = 14;
const FONT_PX = 14;
const MAX_TEXT_PX = measureWidth('0'.repeat(MAX_LETTERS), 'mono', FONT_PX);

function listLastEntries(
  { base, log }: NodeView,
  roomPx: number,
  firstVoters: number | undefined,
): readonly { entry: Entry; brief: string }[] {
  let leftPx = roomPx;
  return log
    .takeLast(Math.ceil(roomPx / MIN_ENTRY_PX))
    .toArray()
    .reverse()
    .map((entry) => ({ entry, brief: entryBrief(entry, { base, log, firstVoters }) }))
    .filter(({ brief }) => {
      leftPx -= Math.max(
        MIN_ENTRY_PX,
        ENTRY_PX + Math.ceil(Math.min(MAX_TEXT_PX, measureWidth(brief, 'mono', FONT_PX))),
      );
      return leftPx >= 0;
    })
    .reverse();
}

/** The last entries that fit. A bar follows the last committed one. */
function OwnLog({ id }: { readonly id: NodeId }) {
  const box = useRef<HTMLDivElement>(null);
  const { width } = useBoxSize(box);
  const view = useThrottledSelector((playground) => playground.view);
  const firstVoters = usePlayground(countFirstVoters);
  const node = view.nodes[id];
  const isDown = view.world.machines[id]?.status === 'down';
  const entries = node === undefined ? [] : listLastEntries(node, width, firstVoters);
  const first = entries[0]?.entry.index ?? 1;
  return (
    <div ref={box} className="own-log">
      <p className="note">Your log{node !== undefined && first > 1 && `, entries ${first} to ${lastIndexOf(node)}`}</p>
      <ol aria-label="Your log" start={first}>
        {node !== undefined &&
          entries.map(({ entry, brief }) => {
            const isSafe = isCommitted(entry, node.commitIndex, isDown ? view.committed : undefined);
            return (
              <li
                key={entry.index}
                title={`Entry ${entry.index} of term ${entry.term}, ${isSafe ? 'committed' : 'not committed'}: ${brief}`}
                data-committed={isSafe ? '' : undefined}
                data-commit-index={entry.index === node.commitIndex && !isDown ? '' : undefined}
                style={{ '--hue': termColor(entry.term, view.termHues) } as CSSProperties}
              >
                {shortenCommand(brief, MAX_LETTERS)}
              </li>
            );
          })}
      </ol>
    </div>
  );
}

/** Each has its own place, so that none becomes its opposite under a finger. */
const faultButtons = ['Kill', 'Revive', 'Isolate', 'Reconnect', 'Resume'] as const;

function FaultButtons({ id }: { readonly id: NodeId }) {
  const actions = useActions();
  const store = usePlaygroundStore();
  const world = usePlayground(({ view }) => view.world);
  const act = (key: string): void => {
    const { view, clock } = store.getState();
    const item = itemOfKey(view, id, key, clock);
    if (item?.reason !== undefined) actions.notify('info', item.reason);
    else if (item !== undefined) actions.act(item.action, item.followUps);
  };
  const buttons = listNodeButtons({ world }, id);
  return (
    <div className="own-faults large-buttons">
      {faultButtons.map((label) => {
        const key = buttons.find((button) => button.label === label)?.key;
        // Only another device can pause this node.
        if (label === 'Resume' && key === undefined) return null;
        return (
          <Button
            key={label}
            className={label === 'Kill' && key !== undefined ? 'harmful' : ''}
            aria-disabled={key === undefined}
            onClick={() => key !== undefined && act(key)}
          >
            {label === 'Reconnect' ? 'Heal' : label}
          </Button>
        );
      })}
    </div>
  );
}

function MemberButtons({ id, hosted }: { readonly id: NodeId; readonly hosted: HostedStatus }) {
  const { attempt, change, clusters } = useActions();
  const warningId = useId();
  const membership = usePlayground(({ view }) => membershipNow(view, id));
  const warning = usePlayground(({ view }) => warnOfPromotion(hosted, presentConfiguration(view).voters));
  // The leader then promotes the node once it has caught up. `promote` needs that at this very moment.
  const promotion = { type: 'add-node', node: id, voter: true } as const;
  return (
    <div className="own-membership">
      {membership === 'learner' && (
        <Button
          aria-describedby={warning && warningId}
          onClick={() => attempt(() => change(promotion, (control) => runCommand(control, promotion)))}
        >
          Become a voter
        </Button>
      )}
      {membership === 'removed' || isJoinAbandoned(hosted, membership, id) ? (
        <Button onClick={() => attempt(() => clusters.join(false))}>Join again</Button>
      ) : (
        <Button
          look="quiet"
          title="Remove your node, and delete its data"
          onClick={() => attempt(() => clusters.leave())}
        >
          Leave
        </Button>
      )}
      {membership === 'learner' && warning !== undefined && (
        <p id={warningId} className="hosted-warning">
          {warning}
        </p>
      )}
    </div>
  );
}
