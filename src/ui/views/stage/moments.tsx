import { useEffect, useState } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import { termColor } from '../../../core/timeline/view/term-hues.ts';
import type { View } from '../../../core/timeline/view/view.ts';
import { usePlaygroundStore } from '../../state/hooks.ts';
import type { Timeline } from '../../../core/timeline/timeline.ts';
import { followedWrites } from '../../../play/narration/names/followed-writes.ts';
import type { StageLayout } from './geometry.ts';

/** A wave that spreads from a node. */
interface Wave {
  readonly node: NodeId;
  readonly kind: 'crash' | 'elected' | 'commit';
  readonly color: string;
}

/** Finds the crashes, the won elections and the commits of followed writes between two views. */
export function findWaves(before: View, after: View, timeline: Timeline): readonly Wave[] {
  if (after.eventCount <= before.eventCount) return [];
  return after.world.nodes.flatMap((id): Wave[] => {
    const [was, is] = [before.nodes[id], after.nodes[id]];
    if (was === undefined || is === undefined) return [];
    const hasStopped = after.world.machines[id]?.status === 'down' && before.world.machines[id]?.status !== 'down';
    if (hasStopped || (is.halted !== undefined && was.halted === undefined)) {
      return [{ node: id, kind: 'crash', color: 'var(--broken)' }];
    }
    if (is.role !== 'leader') return [];
    const color = termColor(is.term, after.termHues);
    if (was.role !== 'leader' || was.term !== is.term) return [{ node: id, kind: 'elected', color }];
    if (is.commitIndex === was.commitIndex) return [];
    const isFollowed = followedWrites({ timeline, view: after }).some(
      ({ entry }) => entry !== undefined && entry.index > was.commitIndex && entry.index <= is.commitIndex,
    );
    return isFollowed ? [{ node: id, kind: 'commit', color }] : [];
  });
}

/** The most waves at once; the oldest make room. */
const MAX_WAVES = 8;

/** Marks the moments that a person must not miss. */
export function Moments({ layout }: { readonly layout: StageLayout }) {
  const store = usePlaygroundStore();
  const [waves, setWaves] = useState<readonly (Wave & { readonly key: string })[]>([]);
  useEffect(
    () =>
      store.subscribe((now, before) => {
        if (now.liveTimeline !== before.liveTimeline) return;
        const found = findWaves(before.view, now.view, now.timeline).map((wave) => ({
          ...wave,
          key: `${now.view.eventCount} ${wave.node}`,
        }));
        if (found.length === 0) return;
        setWaves((older) =>
          [...older.filter(({ key }) => !found.some((wave) => wave.key === key)), ...found].slice(-MAX_WAVES),
        );
      }),
    [store],
  );
  return waves.map(({ key, node, kind, color }) => {
    const place = layout.places.get(node);
    const style = place && { left: place.x, top: place.y, width: 2 * layout.nodeRadius, '--hue': color };
    return (
      style && (
        <div
          key={key}
          className="wave"
          data-kind={kind}
          style={style}
          onAnimationEnd={() => setWaves((all) => all.filter((wave) => wave.key !== key))}
        />
      )
    );
  });
}
