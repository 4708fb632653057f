import { type CSSProperties, useMemo, useRef } from 'react';
import type { NodeId } from '../../../core/raft/types.ts';
import type { StageLayout } from '../../views/stage/geometry.ts';
import { useMotion } from '../../views/stage/motion.ts';
import { NodeLayer } from '../../views/stage/node-layer.tsx';
import { useBoxSize } from '../../widgets/use-box-size.ts';

/** The sizes before the drawing is enlarged, in pixels. They leave room for the timer and the badges. */
const RADIUS = 42;
const HEIGHT = 118;

/** One node with its timer, as the stage draws it, enlarged to the height of its box. */
export function LargeNode({ id }: { readonly id: NodeId }) {
  const area = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const { width, height } = useBoxSize(area);
  const zoom = height === 0 ? 1 : height / HEIGHT;
  const layout = useMemo((): StageLayout => {
    const box = { x: 0, y: 0, width: width / zoom, height: HEIGHT };
    const place = { id, x: box.width / 2, y: 61, labelAt: 'below' } as const;
    const ground = { islands: [], borders: [], clients: [], isGuided: false };
    return { ...ground, box, nodeRadius: RADIUS, labels: 'none', nodes: [place], places: new Map([[id, place]]) };
  }, [id, width, zoom]);
  useMotion(layout, canvas, zoom);
  return (
    <div ref={area} className="large-node" style={{ '--zoom': zoom } as CSSProperties}>
      {/* The sentences beside it say the same. */}
      <div className="stage" inert>
        <canvas ref={canvas} className="messages" />
        <NodeLayer layout={layout} hasClients={false} />
      </div>
    </div>
  );
}
