import { useLayoutEffect, useRef } from 'react';
import type { ClockStatus } from '../../../../play/control/clock-status.ts';
import type { World } from '../../../../core/run/world.ts';
import { useActions, usePlayground, usePlaygroundStore } from '../../../state/hooks.ts';
import { performAsOne } from '../../../state/perform-as-one.ts';
import { limitOf } from '../../actions/cluster-actions.ts';
import type { Sides } from '../../side-order.ts';
import type { StageLayout } from '../geometry.ts';
import { arrangeSides } from './arrange-sides.ts';
import { type Plan, planDrag, planRelease } from './plan-drag.ts';
import type { Drag } from './read-pointer.ts';

interface DragPlan {
  /** For the preview. Undefined without a drag. */
  readonly plan: Plan | undefined;
  /** Changes the network, or says what to try. */
  readonly release: (drag: Drag) => void;
}

/** Plans the drag that is under way, and remembers the plan that the page has drawn. `onArrange` gets the sides that a release makes. */
export function useDragPlan(drag: Drag | undefined, layout: StageLayout, onArrange?: (sides: Sides) => void): DragPlan {
  const actions = useActions();
  const store = usePlaygroundStore();
  const world = usePlayground(({ view }) => (drag === undefined ? undefined : view.world));
  const plan = drag && world && planWithin(store.getState().clock, drag, layout, world);
  const shown = useRef<Plan>(undefined);
  // A passive effect can run after the release, which would then be refused although its preview is on the screen.
  useLayoutEffect(() => {
    shown.current = plan;
  });
  const release = (ended: Drag): void => {
    const { view, clock } = store.getState();
    const released = planRelease(planWithin(clock, ended, layout, view.world), shown.current);
    if (released.type === 'nothing') return actions.advise(released.advice);
    const [action] = released.actions;
    if (action === undefined) return;
    onArrange?.(arrangeSides(released, layout, view.world));
    store.setState({ cutting: undefined, selection: undefined });
    if (released.type !== 'join') return actions.act(action);
    actions.attempt(() =>
      actions.change({ type: 'action', action }, (cluster) => performAsOne(cluster, released.actions)),
    );
  };
  return { plan, release };
}

/** A cluster that refuses the change, such as a file or a real one without faults, gets no preview of it. */
function planWithin(clock: ClockStatus, drag: Drag, layout: StageLayout, world: World): Plan {
  const plan = planDrag(drag, layout, world);
  if (plan.type === 'nothing') return plan;
  const advice = plan.actions.map((action) => limitOf(action, clock)).find((reason) => reason !== undefined);
  return advice === undefined ? plan : { type: 'nothing', advice };
}
