import { memo } from 'react';
import type { NodePlace, StageLayout } from './geometry.ts';
import { fitLabel } from './label-lines.ts';
import { labelBox } from './ring.ts';

interface NodeLabelProps {
  readonly layout: StageLayout;
  readonly place: NodePlace;
  readonly word: string;
  /** A second fact, such as the number of voters that the node counts. */
  readonly detail: string | undefined;
}

/** The role of a node, outside of the ring where no message flies. */
export const NodeLabel = memo(function NodeLabel({ layout, place, word, detail }: NodeLabelProps) {
  if (layout.labels === 'none') return null;
  const { labelAt } = place;
  const box = labelBox({ ...place, x: 0, y: 0 }, layout);
  const x = labelAt === 'left' ? box.x + box.width : labelAt === 'right' ? box.x : 0;
  const textAnchor = labelAt === 'left' ? 'end' : labelAt === 'right' ? 'start' : 'middle';
  const fontPx = layout.labels === 'small-role' ? 12 : 14;
  const lines = fitLabel(word, detail, box, fontPx);
  return lines.map((line, row) => (
    <text
      key={line.text}
      className={line.isDetail ? 'node-detail' : 'node-role'}
      textAnchor={textAnchor}
      fontSize={line.fontPx}
      x={x}
      y={box.y + box.height / 2 + fontPx * 0.35 + (fontPx + 2) * (row - (lines.length - 1) / 2)}
    >
      {line.text}
    </text>
  ));
});
