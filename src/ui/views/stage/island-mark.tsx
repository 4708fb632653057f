import { describeSide } from '../../narration/side-words.ts';
import { useThrottledSelector } from '../../state/hooks.ts';
import type { Island } from './geometry.ts';
import { titleBox } from './layout.ts';
import { selectTurn, WORD_INTERVAL_MS } from './word-pace.ts';

/** One side of a partition, and whether it can commit new writes. */
export function IslandMark({ island, isGuided }: { readonly island: Island; readonly isGuided: boolean }) {
  const { x, y, width, height, nodes } = island;
  const [node = ''] = nodes;
  const verdict = useThrottledSelector(
    (playground) => describeSide(playground, node, isGuided).verdict,
    WORD_INTERVAL_MS,
    selectTurn,
  );
  const count = useThrottledSelector(
    (playground) => describeSide(playground, node, isGuided).count,
    WORD_INTERVAL_MS,
    selectTurn,
  );
  return (
    <g className="island" data-majority={verdict === 'Can commit' || verdict === 'Majority' ? '' : undefined}>
      <rect x={x} y={y} width={width} height={height} rx={Math.min(24, width / 4, height / 4)} />
      {titleBox(island) !== undefined && width > 48 && (
        <text x={x + width / 2} y={y + 24}>
          <tspan className="island-verdict">{width > 108 ? verdict : count}</tspan>
          {width > 170 && <tspan dx={8}>{count}</tspan>}
        </text>
      )}
    </g>
  );
}
