import { angleOf, distance, type Lane } from './geometry.ts';

/** Longer than any stage, in pixels. */
const FAR = 4_000;

/** The line that a person draws across the stage. Once it passes between nodes, it reaches across the whole stage. */
export function CutPreview({
  drag: { from, to },
  isSplitting,
}: {
  readonly drag: Lane;
  readonly isSplitting: boolean;
}) {
  return (
    <svg className="stage-drawing" aria-hidden="true">
      <g transform={`translate(${from.x} ${from.y}) rotate(${angleOf(from, to)})`}>
        {isSplitting && <line className="cut-line" x1={-FAR} x2={FAR} />}
        <line className="cut-drawn" x1={0} x2={distance(from, to)} />
      </g>
    </svg>
  );
}
