import type { CSSProperties } from 'react';
import type { StageLayout } from './geometry.ts';

/** The nodes with their names, until the drawing has loaded. That loads with the engine, before which no node does anything. */
export function FirstPicture({ layout: { nodes, nodeRadius } }: { readonly layout: StageLayout }) {
  const fontSize = Math.round(Math.max(nodeRadius * 0.56, Math.min(14, nodeRadius)));
  return (
    <svg
      className="stage-drawing first-picture"
      style={{ '--hue': 'var(--ink-soft)' } as CSSProperties}
      aria-hidden="true"
    >
      {nodes.map(({ id, x, y }) => (
        <g key={id} transform={`translate(${x} ${y})`}>
          <circle className="node-hull" r={nodeRadius} />
          <text className="node-name" y={fontSize * 0.35 - 1} fontSize={fontSize}>
            {id}
          </text>
        </g>
      ))}
    </svg>
  );
}
