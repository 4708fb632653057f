import { AlarmClock, Bandage, Ellipsis, HeartPulse, Pause, Play, Power, ScanSearch, Unplug, Vote } from 'lucide-react';
import { Toolbar } from 'radix-ui';
import { useEffect, useLayoutEffect, useRef } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import { useActions, usePlayground, useThrottledSelector } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { Button, IconButton } from '../../widgets/button.tsx';
import { isFocusByPointer } from '../../widgets/focus-origin.ts';
import { itemOfKey, nameTimerAction } from '../actions/action-list.ts';
import { useReviveAll } from '../actions/use-revive-all.ts';
import { listNodeButtons } from './click-hints.ts';
import { listCountedVoters } from './member-facts.ts';
import { placeToolbar } from './free-spot.ts';
import type { Point, StageLayout } from './geometry.ts';
import { useInspection } from '../../state/inspection.ts';
import { hasStoppedTimers } from '../../../core/timeline/run/world.ts';

interface NodeToolbarProps {
  readonly node: NodeId;
  readonly layout: StageLayout;
  /** Opens the menu of the node at that place of the window. */
  readonly onMore: (at: Point) => void;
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
  Pause,
  Resume: Play,
};

/** The most common actions on a node, at the node. It closes after an action, so that Kill does not become Revive under the pointer. */
export function NodeToolbar({ node, layout, onMore, onClose }: NodeToolbarProps) {
  const actions = useActions();
  const bar = useRef<HTMLDivElement>(null);
  const world = usePlayground(({ view }) => view.world);
  const view = useThrottledSelector((playground) => playground.view, 250, selectWorld);
  const clock = useThrottledSelector((playground) => playground.clock, 250);
  const canInspect = useInspection(({ hasTab }) => hasTab);
  const reviveAll = useReviveAll();
  const offersAll = reviveAll !== undefined && world.machines[node]?.status === 'down';
  const timer = { key: 'T', label: nameTimerAction(view, node) };
  const buttons = [...(hasStoppedTimers(world) ? [timer] : []), ...listNodeButtons({ world }, node)]
    // "Revive all" takes the place of Pause, which a node that is down does not need.
    .filter(({ key }) => !offersAll || key !== 'P')
    // By hand every node waits anyway.
    .filter(({ label }) => world.byHand !== true || label !== 'Pause');
  const voters = usePlayground((playground) => listCountedVoters(playground.view, node).join('\n'));
  // The labels decide the width.
  const labels = buttons.map(({ label }) => label).join();

  useLayoutEffect(() => {
    const [element, stage] = [bar.current, bar.current?.parentElement];
    if (!element || !stage) return;
    const size = { width: element.offsetWidth, height: element.offsetHeight };
    const frame = stage.getBoundingClientRect();
    const chips = [...stage.querySelectorAll('.chip-target')]
      .map((chip) => chip.getBoundingClientRect())
      .map(({ x, y, width, height }) => ({ x: x - frame.x, y: y - frame.y, width, height }));
    const box = placeToolbar(
      layout,
      node,
      size,
      { width: stage.clientWidth, height: stage.clientHeight },
      chips.length > 0 ? chips : undefined,
    );
    if (box === undefined) return;
    element.style.left = `${box.x}px`;
    element.style.top = `${box.y}px`;
  }, [layout, node, labels, voters]);
  useEffect(() => {
    // The focus follows only a person who uses the keyboard.
    if (!isFocusByPointer() && document.activeElement?.matches('[data-node]') === true) {
      bar.current?.querySelector('button')?.focus();
    }
  }, [node]);
  useEffect(() => {
    const onKeyDown = ({ key }: KeyboardEvent): void => {
      if (key === 'Escape') onClose(bar.current?.contains(document.activeElement) === true);
    };
    const closeIfOutside = ({ target }: Event): void => {
      if (target instanceof Element && target.closest('.stage, .node-toolbar') === null) onClose(false);
    };
    addEventListener('keydown', onKeyDown);
    addEventListener('pointerdown', closeIfOutside);
    addEventListener('input', closeIfOutside);
    return () => {
      removeEventListener('keydown', onKeyDown);
      removeEventListener('pointerdown', closeIfOutside);
      removeEventListener('input', closeIfOutside);
    };
  }, [onClose]);

  return (
    <Toolbar.Root ref={bar} className="node-toolbar floating" aria-label={`Actions on ${node}`}>
      <b>{node}</b>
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
                if (item !== undefined) actions.act(item.action);
                onClose(!isFocusByPointer());
              }}
            >
              {label}
            </Button>
          </Toolbar.Button>
        );
      })}
      {offersAll && (
        <Toolbar.Button asChild>
          <Button
            look="quiet"
            onClick={() => {
              reviveAll();
              onClose(!isFocusByPointer());
            }}
          >
            Revive all
          </Button>
        </Toolbar.Button>
      )}
      {canInspect && (
        <Toolbar.Button asChild>
          <IconButton
            icon={ScanSearch}
            label="Look inside"
            onClick={() => {
              onClose(!isFocusByPointer());
              actions.show('node');
            }}
          />
        </Toolbar.Button>
      )}
      <Toolbar.Button asChild>
        <IconButton
          icon={Ellipsis}
          label="More actions"
          aria-haspopup="menu"
          onClick={({ currentTarget }) => {
            const { left, top } = currentTarget.getBoundingClientRect();
            onMore({ x: left, y: top });
          }}
        />
      </Toolbar.Button>
      {voters !== '' && (
        <p className="counted-voters" role="status">
          {voters}
        </p>
      )}
    </Toolbar.Root>
  );
}

function selectWorld({ view }: Playground): unknown {
  return view.world;
}
