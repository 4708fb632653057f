import { memo } from 'react';
import { majorityOf } from '../../../base/majority.ts';
import type { NodeId } from '../../../raft/types.ts';
import { linkKey } from '../../../timeline/run/links.ts';
import { obstacleOf, presentConfiguration } from '../../../timeline/view/membership.ts';
import type { View } from '../../../timeline/view/view.ts';
import { hasLinkFault } from '../../../timeline/run/world.ts';
import { usePlayground } from '../../state/hooks.ts';
import { type Island, lineOf, type Link, linksOf, pathOf, type Scene, SMALL_RADIUS } from './geometry.ts';
import { titleBox } from './layout.ts';
import { LinkMarks } from './link-marks.tsx';
import { useEmphasis } from '../../state/emphasis.ts';
import { isNodePointed } from '../pointing.ts';

/** The network: the islands of a partition, the cuts, and the links. */
export const NetworkLayer = memo(function NetworkLayer({ scene }: { readonly scene: Scene }) {
  const { point } = useEmphasis();
  return (
    <svg className="stage-drawing" data-arcs={scene.bendOf && ''}>
      {scene.islands.map((island) => (
        <IslandMark key={island.nodes.join()} island={island} isGuided={scene.isGuided} />
      ))}
      {scene.borders.map(({ from, to }) => (
        <line key={`${from.x} ${from.y} ${to.x}`} className="cut-line" x1={from.x} y1={from.y} x2={to.x} y2={to.y} />
      ))}
      <Links scene={scene} />
      {/* In this layer, so that the timer of a node lies on top. */}
      {scene.nodes
        .filter(({ id }) => isNodePointed(point, id))
        .map(({ id, x, y }) => (
          <circle
            key={id}
            className="node-highlight"
            cx={x}
            cy={y}
            r={scene.nodeRadius + (scene.nodeRadius < SMALL_RADIUS ? 7 : 12)}
          />
        ))}
    </svg>
  );
});

/** Says whether the running voters among these nodes are a majority; in a joint configuration, of both sets. */
function describeSide(view: View, side: readonly NodeId[]): { readonly hasMajority: boolean; readonly count: string } {
  const configuration = presentConfiguration(view);
  const sets = [configuration.voters, configuration.outgoing].filter((voters) => voters.length > 0);
  const counts = sets.map((voters) => ({
    running: voters.filter((id) => side.includes(id) && obstacleOf(view, configuration, id, id) === undefined).length,
    all: voters.length,
  }));
  const short = counts.find(({ running, all }) => running < majorityOf(all));
  const { running, all } = short ?? counts[0] ?? { running: 0, all: 0 };
  return { hasMajority: short === undefined && all > 0, count: `${running} of ${all}` };
}

function IslandMark({ island, isGuided }: { readonly island: Island; readonly isGuided: boolean }) {
  const { x, y, width, height, nodes } = island;
  const hasMajority = usePlayground(({ view }) => describeSide(view, nodes).hasMajority);
  const count = usePlayground(({ view }) => describeSide(view, nodes).count);
  // With a broken rule a minority may commit all the same.
  const isSabotaged = usePlayground(({ config }) => (config.sabotages ?? []).length > 0);
  // A story asks its reader which side can commit.
  const verdict =
    isSabotaged || isGuided ? (hasMajority ? 'Majority' : 'Minority') : hasMajority ? 'Can commit' : 'Cannot commit';
  return (
    <g className="island" data-majority={hasMajority ? '' : undefined}>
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

/** With more nodes than this, only the links of leaders are drawn. */
const MAX_FULLY_LINKED = 7;

const pathOfLinks = (scene: Scene, links: readonly Link[]): string =>
  links.map((link) => pathOf(lineOf(scene, link))).join('');

/** All links. Those without a fault are two shapes, because a large ring has hundreds. */
function Links({ scene }: { readonly scene: Scene }) {
  const world = usePlayground(({ view }) => view.world);
  const selected = usePlayground(({ selection }) => (selection?.type === 'link' ? selection.link : undefined));
  const leaders = usePlayground(({ view }) =>
    view.world.nodes.filter((id) => view.nodes[id]?.role === 'leader').join(),
  ).split(',');
  // A fault of the whole network would mark every link of a large ring.
  const calm = { ...world, network: { latency: world.network.latency, loss: 0, duplication: 0 } };
  const links = linksOf(scene).map((link) => {
    const ends = [link.from.id, link.to.id] as const;
    const isSelected = selected !== undefined && ends.includes(selected.from) && ends.includes(selected.to);
    const isSpecial =
      linkKey(ends[0], ends[1]) in world.linkQualities || linkKey(ends[1], ends[0]) in world.linkQualities;
    const isLed = ends.some((id) => leaders.includes(id));
    const isDrawn = isLed || scene.nodes.length <= MAX_FULLY_LINKED;
    const showsDistance = isLed && world.regions !== undefined;
    const isMarked = isSelected || showsDistance || isSpecial || hasLinkFault(isDrawn ? world : calm, ...ends);
    return { ...link, isSelected, isLed, isDrawn, isMarked };
  });
  const plain = links.filter(({ isDrawn, isMarked }) => isDrawn && !isMarked);
  return (
    <g aria-hidden="true">
      <path
        className="link-line idle"
        d={pathOfLinks(
          scene,
          plain.filter(({ isLed }) => !isLed),
        )}
      />
      <path
        className="link-line"
        d={pathOfLinks(
          scene,
          plain.filter(({ isLed }) => isLed),
        )}
      />
      <LinkMarks scene={scene} links={links.filter(({ isMarked }) => isMarked)} />
    </g>
  );
}
