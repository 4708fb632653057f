import { useEffect, useMemo, useState } from 'react';
import { sidesOf } from '../../../timeline/run/links.ts';
import { usePlayground, useScheduler, useThrottledSelector } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import type { Scene } from './geometry.ts';
import { blend, clientsOf, layOut, type Room } from './layout.ts';
import { useMedia } from '../../widgets/use-media.ts';

/** The time in which nodes move to their new places, in real milliseconds. */
const MOVE_MS = 500;

const knownClients = new WeakMap<object, string>();

function selectClients({ view }: Playground): string {
  const clients = knownClients.get(view.requests) ?? JSON.stringify(clientsOf(view));
  knownClients.set(view.requests, clients);
  return clients;
}

/** The ids of the clients, as the same array until one is added. */
export function useClients(): readonly string[] {
  // This reads all requests, which is too slow for every frame.
  const clients = useThrottledSelector(selectClients);
  return useMemo(() => JSON.parse(clients) as string[], [clients]);
}

/** Lays the cluster out in a room; undefined until there is one. The nodes glide when the network splits or heals. */
export function useScene(room: Room | undefined): Scene | undefined {
  // As texts, so that the layout stays while other parts of the world change.
  const world = usePlayground(({ view }) => view.world);
  const network = useMemo(() => JSON.stringify([world.nodes, sidesOf(world)]), [world]);
  const clients = useClients();
  const target = useMemo(() => {
    const [nodes, sides] = JSON.parse(network) as [string[], string[][]];
    return room && { room, scene: layOut(nodes, sides, clients, room) };
  }, [room, network, clients]);

  const scheduler = useScheduler();
  const isStepwise = useMedia('(prefers-reduced-motion: reduce)');
  const [move, setMove] = useState({ target, from: target?.scene, share: 1 });
  const shown = move.target && move.from && blend(move.from, move.target.scene, 1 - (1 - move.share) ** 3);
  if (move.target !== target) {
    const glides = !isStepwise && move.target?.room === target?.room;
    setMove({ target, from: glides ? shown : target?.scene, share: glides ? 0 : 1 });
  }
  const isMoving = move.share < 1;
  useEffect(() => {
    if (!isMoving) return undefined;
    let startMs: number | undefined;
    return scheduler.add('read', (frameMs) => {
      startMs ??= frameMs;
      const share = Math.min(1, (frameMs - startMs) / MOVE_MS);
      setMove((now) => ({ ...now, share }));
    });
  }, [scheduler, isMoving, move.target]);
  return shown;
}
