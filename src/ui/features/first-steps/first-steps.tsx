import { GraduationCap, type LucideIcon, PenLine, Power, Scissors, X } from 'lucide-react';
import { useEffect, useState } from 'react';
import { hasRun } from '../../../cluster/cluster-control.ts';
import { useActions, usePlayground, usePlaygroundStore, useShown } from '../../state/hooks.ts';
import { openPlace } from '../../state/places.ts';
import type { Playground } from '../../state/store.ts';
import { halves } from '../../views/actions/cluster-actions.ts';
import { type Point, type Scene, SMALL_RADIUS } from '../../views/stage/geometry.ts';
import { IconButton } from '../../widgets/button.tsx';
import { recall, remember } from '../../widgets/memory.ts';
import { nextOffer, type Step, steps, stepsTaken } from './next-step.ts';
import './first-steps.css';

/** The key under which the browser remembers the steps that a person has taken. */
const MEMORY = 'tried';

const texts: Readonly<Record<Step, { readonly title: string; readonly hint: string; readonly Icon: LucideIcon }>> = {
  write: { title: 'Write x=5', hint: 'and watch it spread', Icon: PenLine },
  kill: { title: 'Kill the leader', hint: 'or click any node', Icon: Power },
  revive: { title: 'Revive', hint: 'and see it catch up', Icon: Power },
  split: { title: 'Partition the network', hint: 'or drag a line across', Icon: Scissors },
  learn: { title: 'Learn how it works', hint: 'in short stories', Icon: GraduationCap },
};

/** Only a person's own cluster with the standard rules gets hints, and only at its live end. */
function isOwnCluster({ clock, opened, cursor, config, view }: Playground): boolean {
  return (
    hasRun(clock) &&
    view.world.byHand !== true &&
    clock.busy === undefined &&
    clock.replay === undefined &&
    opened === undefined &&
    cursor === undefined &&
    (config.sabotages ?? []).length === 0
  );
}

/** One thing for a first visitor to try. */
export function FirstSteps({ scene }: { readonly scene: Scene }) {
  const store = usePlaygroundStore();
  const actions = useActions();
  const [done, setDone] = useState<readonly string[]>(() =>
    (recall(MEMORY) ?? '').split(' ').filter((step) => step !== ''),
  );
  useEffect(() => {
    remember(MEMORY, done.join(' '));
  }, [done]);
  useShown('first-steps', () => setDone([]));
  useEffect(
    () =>
      store.subscribe((now, before) => {
        if (now.liveTimeline !== before.liveTimeline || !isOwnCluster(now) || !isOwnCluster(before)) return;
        const taken = stepsTaken(before.view, now.view);
        if (taken.length > 0) setDone((earlier) => [...new Set([...earlier, ...taken])]);
      }),
    [store],
  );
  const offered = usePlayground((playground) => {
    const offer =
      isOwnCluster(playground) && playground.cutting === undefined ? nextOffer(playground.view, done) : undefined;
    return offer && `${offer.step} ${offer.node ?? ''}`;
  });
  if (offered === undefined) return null;
  const [step, node] = offered.split(' ') as [Step, string];
  const { title, hint, Icon } = texts[step];
  const accept = (): void => {
    const { view, clock } = store.getState();
    if (step === 'learn') {
      setDone(steps);
      openPlace('learn');
      return;
    }
    if (step === 'write') {
      const operation = { type: 'set', key: 'x', value: '5' } as const;
      actions.attempt(() => actions.change({ type: 'operation', operation }, (cluster) => cluster.set('x', '5')));
    } else actions.act(step === 'split' ? { type: 'split', groups: halves(view) } : { type: step, node });
    if (!clock.playing) actions.playback.play({ staysByHand: true });
  };
  const place = scene.places.get(node);
  return (
    <>
      <svg className="first-step-hint" aria-hidden="true">
        {place && <path d={arcAround(place, scene.nodeRadius)} />}
      </svg>
      <div key={step} className="first-step floating" role="group" aria-label="First steps">
        <button type="button" onClick={accept}>
          <Icon size={18} aria-hidden="true" />
          <b>{step === 'revive' ? `${title} ${node}` : title}</b> <span>{hint}</span>
        </button>
        {/* The first screen has only the hint. */}
        {step !== 'write' && <IconButton icon={X} label="Hide the first steps" onClick={() => setDone(steps)} />}
      </div>
    </>
  );
}

/** Returns the sides of a ring between a node and its label. The badges of the node are above and below them. */
function arcAround({ x, y }: Point, nodeRadius: number): string {
  const radius = nodeRadius + (nodeRadius < SMALL_RADIUS ? 7 : 12);
  const [out, up] = [radius * 0.8, radius * 0.6];
  const arc = `A${radius},${radius} 0 0 1`;
  return `M${x - out},${y + up} ${arc} ${x - out},${y - up} M${x + out},${y - up} ${arc} ${x + out},${y + up}`;
}
