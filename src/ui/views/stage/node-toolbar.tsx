import { AlarmClock, Bandage, Ellipsis, HeartPulse, Power, Unplug, Vote } from 'lucide-react';
import { Toolbar } from 'radix-ui';
import type { ReactNode } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import { useActions, usePlayground, useThrottledSelector } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { isFocusByPointer } from '../../widgets/focus-origin.ts';
import { itemOfKey, nameTimerAction } from '../actions/action-list.ts';
import { listToolbarButtons } from './click-hints.ts';
import { findMarkedConfiguration, listCountedVoters } from './member-facts.ts';
import { NodePopover } from './node-popover.tsx';
import { useNodeLetters } from './use-node-letters.ts';
import type { Point, StageLayout } from './geometry.ts';
import { hasStoppedTimers } from '../../../core/run/world.ts';

interface NodeToolbarProps {
  readonly layout: StageLayout;
  /** Opens the menu of the node at that place of the window. Undefined on a stage without menus, which ignores letters. */
  readonly onMore: ((node: NodeId, at: Point) => void) | undefined;
  readonly onMessages: (node: NodeId) => void;
  /** `isByKey`: the focus should return to the node. */
  readonly onClose: (isByKey: boolean) => void;
}

const icons = {
  'Start election': Vote,
  'Time out': AlarmClock,
  Heartbeat: HeartPulse,
  Kill: Power,
  Revive: Power,
  Isolate: Unplug,
  Reconnect: Bandage,
};

/** Is there before a node is selected, so that the first click does not wait for its code. */
export function NodeToolbar({ node, ...props }: NodeToolbarProps & { readonly node: NodeId | undefined }): ReactNode {
  return node !== undefined && <OpenToolbar node={node} {...props} />;
}

/** The most common actions on a node, at the node. It closes after an action, so that Kill does not become Revive under the pointer. */
function OpenToolbar({
  node,
  layout,
  onMore,
  onMessages,
  onClose,
}: NodeToolbarProps & { readonly node: NodeId }): ReactNode {
  const actions = useActions();
  const onLetter = useNodeLetters(onMessages, () => onClose(true));
  const world = usePlayground(({ view }) => view.world);
  const view = useThrottledSelector((playground) => playground.view, 250, selectWorld);
  const clock = useThrottledSelector((playground) => playground.clock, 250);
  const timer = { key: 'T', label: nameTimerAction(view, node) };
  const buttons = [...(hasStoppedTimers(world) ? [timer] : []), ...listToolbarButtons({ world }, node)];
  const voters = usePlayground(({ view: now }) =>
    findMarkedConfiguration(now, node) === undefined ? '' : listCountedVoters(now, node).join('\n'),
  );
  const place = layout.places.get(node);
  if (place === undefined) return null;
  return (
    <NodePopover key={node} layout={layout} place={place} onClose={onClose}>
      <Toolbar.Root
        className="node-toolbar"
        aria-label={`Actions on ${node}`}
        onKeyDown={(event) => onMore !== undefined && !isFocusByPointer() && onLetter(event, node)}
      >
        {buttons.map(({ key, label }) => {
          const item = itemOfKey(view, node, key, clock);
          return (
            <Toolbar.Button key={key} asChild>
              <Button
                look="quiet"
                icon={icons[label]}
                className={label === 'Kill' ? 'harmful' : ''}
                data-key={key}
                aria-disabled={item?.reason !== undefined}
                title={item?.reason ?? `${label} ${key === 'T' ? 'on ' : ''}${node}`}
                onClick={() => {
                  if (item?.reason !== undefined) return actions.notify('info', item.reason);
                  if (item !== undefined) actions.act(item.action, item.followUps);
                  onClose(!isFocusByPointer());
                }}
              >
                {label}
              </Button>
            </Toolbar.Button>
          );
        })}
        {onMore && (
          <Toolbar.Button asChild>
            <IconButton
              icon={Ellipsis}
              label="More actions"
              aria-haspopup="menu"
              onClick={({ currentTarget }) => {
                const { left, top } = currentTarget.getBoundingClientRect();
                onMore(node, { x: left, y: top });
              }}
            />
          </Toolbar.Button>
        )}
        {voters !== '' && (
          <p className="counted-voters" role="status">
            {voters}
          </p>
        )}
      </Toolbar.Root>
    </NodePopover>
  );
}

function selectWorld({ view }: Playground): unknown {
  return view.world;
}
