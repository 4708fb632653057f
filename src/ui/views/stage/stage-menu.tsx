import { DropdownMenu } from 'radix-ui';
import { type KeyboardEvent, useEffect, useState } from 'react';
import { isSimulated } from '../../../play/control/clock-status.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { nameMessage } from '../../../core/timeline/describe/describe-message.ts';
import { linkActions, nodeActions } from '../actions/action-list.ts';
import { type ActionGroups, withLimits } from '../actions/cluster-actions.ts';
import { FaultItems, MemberItems } from '../actions/cluster-items.tsx';
import { ActionMenu, MenuFold, NodeBreakItems } from '../actions/action-menu.tsx';
import { useActions, useControl, usePlayground, usePlaygroundStore } from '../../state/hooks.ts';
import { MessageFields } from '../message-fields.tsx';
import { clientItems, moveItems, regionItems } from './region-items.ts';
import type { Point, Target } from './geometry.ts';
import { MESSAGE_KEY, WRITE_KEY, writeLineFor } from './node-letters.ts';
import { useNodeLetters } from './use-node-letters.ts';
import { useMedia } from '../../widgets/use-media.ts';
import { useInspection } from '../../state/inspection.ts';
import { useReviveAll } from '../actions/use-revive-all.ts';
import { messageActions } from '../actions/message-actions.ts';
import { shortcutKeyOf } from '../../widgets/keyboard.ts';

/** The target of a menu and its place, in CSS pixels of the window. */
export interface MenuRequest {
  readonly target: Target;
  readonly at: Point;
  /** Gets the focus back. Left out: a node does. */
  readonly opener?: SVGElement;
}

interface StageMenuProps {
  readonly request: MenuRequest | undefined;
  readonly onClose: () => void;
  /** Called when the menu has closed, to restore the focus. */
  readonly onReturnFocus: () => void;
  /** Opens the menu of a message that the node has sent or will receive. */
  readonly onMessages: (node: NodeId) => void;
}

/** The context menu of a right click, a long press, a key, or of More on the toolbar of a node. */
export function StageMenu({ request, onClose, onReturnFocus, onMessages }: StageMenuProps) {
  const isNarrow = useMedia('(--narrow)');
  const onLetter = useNodeLetters(onMessages, onClose);
  if (request === undefined) return null;
  const { target, at } = request;
  const onKeyDown = (event: KeyboardEvent<HTMLElement>): void => {
    chooseByKey(event);
    // Also the letters of the lines under More, and of those that are left out.
    const isInMainMenu = event.target instanceof Element && event.target.closest('[role=menu]') === event.currentTarget;
    if (target?.type === 'node' && isInMainMenu && !event.defaultPrevented) onLetter(event, target.node);
  };
  return (
    <DropdownMenu.Root key={`${at.x} ${at.y}`} open modal={false} onOpenChange={(isOpen) => !isOpen && onClose()}>
      <DropdownMenu.Trigger asChild>
        <span className="menu-anchor" style={{ left: at.x, top: at.y }} aria-hidden="true" tabIndex={-1} />
      </DropdownMenu.Trigger>
      <DropdownMenu.Portal>
        <DropdownMenu.Content
          className="menu"
          // Beside the pointer, the menu moves up as far as it must to show all its lines. Below it, the last ones would be cut off.
          side={isNarrow ? 'bottom' : 'right'}
          align="start"
          sideOffset={2}
          collisionPadding={8}
          aria-label="Actions"
          onKeyDown={onKeyDown}
          onCloseAutoFocus={(event) => {
            event.preventDefault();
            // The command line or a popover may have taken the focus.
            if (document.activeElement === document.body) onReturnFocus();
          }}
        >
          <PastNote />
          <StageMenuItems target={target} onMessages={onMessages} />
        </DropdownMenu.Content>
      </DropdownMenu.Portal>
    </DropdownMenu.Root>
  );
}

/** Chooses the line that shows the pressed key. */
function chooseByKey(event: KeyboardEvent<HTMLElement>): void {
  // React also passes on the keys of an open submenu.
  const menu = event.target instanceof Element ? event.target.closest('[role=menu]') : null;
  if (menu === null || event.ctrlKey || event.metaKey || event.altKey) return;
  const keys = menu.querySelectorAll('[role=menuitem]:not([data-disabled]) > kbd');
  const chosen = [...keys].find(({ textContent }) => textContent.toLowerCase() === shortcutKeyOf(event).toLowerCase());
  if (!(chosen?.parentElement instanceof HTMLElement)) return;
  event.preventDefault();
  chosen.parentElement.click();
}

function PastNote() {
  const isPast = usePlayground(({ cursor, clock }) => cursor !== undefined && isSimulated(clock));
  return isPast && <p className="menu-note">This is the past: an action here starts a branch.</p>;
}

/** The actions on a node, a link, a message or the whole cluster. */
function StageMenuItems({ target, onMessages }: { readonly target: Target } & Pick<StageMenuProps, 'onMessages'>) {
  const actions = useActions();
  const view = usePlayground((playground) => playground.view);
  const clock = usePlayground((playground) => playground.clock);
  const limited = (groups: ActionGroups): ActionGroups => groups.map((group) => withLimits(group, clock));
  const { regions } = view.world;
  if (target?.type === 'region') {
    return (
      <ActionMenu title={target.region} groups={limited(regionItems(view, target.region))} onChoose={actions.act} />
    );
  }
  if (target?.type === 'client' && regions !== undefined) {
    return (
      <ActionMenu
        title={`Clients in ${regions.clients}`}
        groups={limited(clientItems(view, regions.clients))}
        onChoose={actions.act}
      />
    );
  }
  if (target?.type === 'node') return <NodeMenuItems node={target.node} onMessages={onMessages} />;
  if (target?.type === 'message') return <MessageMenuItems messageId={target.messageId} />;
  if (target?.type === 'link') {
    const title = `Link between ${target.link.from} and ${target.link.to}`;
    return <ActionMenu title={title} groups={limited(linkActions(view, target.link))} onChoose={actions.act} />;
  }
  return (
    <>
      <MemberItems />
      <DropdownMenu.Separator className="menu-separator" />
      <FaultItems />
    </>
  );
}

/** The common actions that are possible on a node. The rare ones are in a submenu. */
function NodeMenuItems({ node, onMessages }: { readonly node: NodeId } & Pick<StageMenuProps, 'onMessages'>) {
  const actions = useActions();
  const view = usePlayground((playground) => playground.view);
  const clock = usePlayground((playground) => playground.clock);
  const groups = nodeActions(view, node).map((group) => withLimits(group, clock));
  const moves: ActionGroups =
    view.world.regions === undefined
      ? []
      : [withLimits([{ type: 'submenu', label: 'Move to', items: moveItems(view, node) }], clock)];
  // Chosen once, so that no line moves under the pointer. Kill stays, because its reason says why a node cannot be changed.
  const [leftOut] = useState(() =>
    groups
      .flat()
      .flatMap((entry) =>
        entry.type === 'item' && entry.reason !== undefined && entry.key !== 'K' ? [entry.key] : [],
      ),
  );
  const common = groups
    .slice(0, -1)
    .map((group) => group.filter((entry) => entry.type !== 'item' || !leftOut.includes(entry.key)));
  const canInspect = useInspection(({ hasTab }) => hasTab);
  const reviveAll = useReviveAll();
  const isByHand = view.world.byHand === true;
  const messages = (
    <DropdownMenu.Item className="menu-item" onSelect={() => onMessages(node)}>
      <span className="menu-item-label">{isByHand ? 'Waiting messages…' : 'Messages in flight…'}</span>
      <kbd aria-hidden="true">{MESSAGE_KEY}</kbd>
    </DropdownMenu.Item>
  );
  return (
    <>
      <ActionMenu title={node} groups={[...common, ...moves]} onChoose={actions.act} />
      <DropdownMenu.Separator className="menu-separator" />
      {reviveAll && view.world.machines[node]?.status === 'down' && (
        <DropdownMenu.Item className="menu-item" onSelect={reviveAll}>
          Revive all
        </DropdownMenu.Item>
      )}
      {canInspect && (
        <DropdownMenu.Item className="menu-item" onSelect={() => actions.show('node')}>
          Look inside
        </DropdownMenu.Item>
      )}
      {isByHand && messages}
      <DropdownMenu.Item className="menu-item" onSelect={() => actions.draft(writeLineFor(node))}>
        <span className="menu-item-label">Write here…</span>
        <kbd aria-hidden="true">{WRITE_KEY}</kbd>
      </DropdownMenu.Item>
      <MenuFold label="More">
        <ActionMenu groups={groups.slice(-1)} onChoose={actions.act} />
        {!isByHand && messages}
        <NodeBreakItems node={node} />
      </MenuFold>
    </>
  );
}

/** The actions on the selected message. The clock is paused meanwhile, so that the message does not arrive. */
function MessageMenuItems({ messageId }: { readonly messageId: string }) {
  const actions = useActions();
  const control = useControl();
  const store = usePlaygroundStore();
  const playground = usePlayground((all) => all);
  const { view } = playground;
  const [message, setMessage] = useState(() => view.messages.get(messageId));
  useEffect(() => {
    const { playing, real } = store.getState().clock;
    if (!playing || real !== undefined) return undefined;
    actions.attempt(() => control.pause());
    return () => actions.attempt(() => control.play({ staysByHand: true }));
  }, [actions, control, store]);
  if (message === undefined) return <p className="menu-note">The message has arrived.</p>;
  const { from, to } = message;
  const showNext = (): void => {
    const all = view.messages.toList();
    const next = all.get((all.findIndex((one) => one.messageId === message.messageId) + 1) % all.size) ?? message;
    setMessage(next);
    actions.select({ type: 'message', messageId: next.messageId });
  };
  return (
    <>
      <DropdownMenu.Label className="menu-label">{`${from} → ${to}: ${nameMessage(message.message)}`}</DropdownMenu.Label>
      <MessageFields from={from} message={message.message} />
      <ActionMenu groups={[messageActions(playground, message)]} onChoose={actions.act} />
      <DropdownMenu.Separator className="menu-separator" />
      <DropdownMenu.Item
        className="menu-item"
        disabled={view.messages.size < 2}
        onSelect={(event) => {
          event.preventDefault();
          showNext();
        }}
      >
        Next message
      </DropdownMenu.Item>
    </>
  );
}
