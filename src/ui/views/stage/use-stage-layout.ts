import { useEffect, useMemo, useState } from 'react';
import { useScheduler, useThrottledSelector } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import type { StageLayout } from './geometry.ts';
import { blend, clientsOf, enlarge, layOut, type Room } from './layout.ts';
import type { Network } from './use-network.ts';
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
export function useStageLayout({ nodes, sides }: Network, room: Room | undefined, zoom = 1): StageLayout | undefined {
  const clients = useClients();
  const target = useMemo(
    () => room && { room, zoom, sides, layout: layOut(nodes, sides, clients, room) },
    [room, zoom, nodes, sides, clients],
  );

  const scheduler = useScheduler();
  const isStepwise = useMedia('(prefers-reduced-motion: reduce)');
  const [move, setMove] = useState({ target, from: target?.layout, share: 1 });
  const shown = move.target && move.from && blend(move.from, move.target.layout, 1 - (1 - move.share) ** 3);
  if (move.target !== target) {
    const before = move.target;
    // Another network can also get another zoom, and with that another room.
    const glides = !isStepwise && shown && before && target && (before.room === target.room || before.sides !== sides);
    setMove({ target, from: glides ? enlarge(shown, before.zoom / zoom) : target?.layout, share: glides ? 0 : 1 });
  }
  const isMoving = move.share < 1;
  useEffect(() => {
    if (!isMoving) return undefined;
    let startMs: number | undefined;
    return scheduler.add('read', (frameMs) => {
      startMs ??= frameMs;
      const share = Math.min(1, (frameMs - startMs) / MOVE_MS);
      setMove((now) => ({ ...now, share }));
      return share < 1;
    });
  }, [scheduler, isMoving, move.target]);
  return shown;
}
