import type { ReactNode } from 'react';
import { emptyRoom, stageLayoutOf } from '../../../../src/ui/views/stage/layout.ts';
import { IslandMark, NetworkLayer } from '../../../../src/ui/views/stage/network-layer.tsx';
import { DeviceLabel, LeaseBadge, WriteBadge } from '../../../../src/ui/views/stage/node-mark.tsx';
import { NodeLayer } from '../../../../src/ui/views/stage/node-layer.tsx';
import { usePlayground } from '../../../../src/ui/state/hooks.ts';

await Promise.all([IslandMark.load(), WriteBadge.load(), LeaseBadge.load(), DeviceLabel.load()]);

/** The drawing in a room of this size, because happy-dom has no layout. */
export function Drawing({ isGuided = false }: { readonly isGuided?: boolean }): ReactNode {
  const layout = stageLayoutOf(
    usePlayground((playground) => playground.view),
    { ...emptyRoom({ x: 0, y: 0, width: 900, height: 600 }), isGuided },
  );
  return (
    <>
      <NetworkLayer layout={layout} />
      <NodeLayer layout={layout} />
    </>
  );
}
