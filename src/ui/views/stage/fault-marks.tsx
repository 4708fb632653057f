import { linkKey, linkState, sidesOf } from '../../../timeline/links.ts';
import { presentConfiguration } from '../../../timeline/membership.ts';
import { qualityFault } from '../../../timeline/world.ts';
import { usePlayground } from '../../shell/hooks.ts';
import type { NodeId } from '../../../raft/types.ts';
import {
  angleOf,
  between,
  cutShare,
  distance,
  findSectors,
  type Lane,
  type NodePlace,
  type Point,
  type Scene,
} from './geometry.ts';
import { majorityOf } from './node-mark.tsx';

/** How far the tint reaches beyond the ring, in pixels. */
const REACH = 44;
/** The place of a name between the center and the ring. */
const NAME_SHARE = 0.42;
const NAME_STAGGER = 0.1;

/** Tints and names the sides into which cuts split the network. */
export function SplitSides({ scene }: { readonly scene: Scene }) {
  const sides = usePlayground(({ view }) => sidesOf(view.world));
  if (sides.length < 2) return null;
  const { center, ringRadius, nodeRadius } = scene;
  const radius = ringRadius + nodeRadius + REACH;
  const pointAt = (angle: number, far: number): Point => ({
    x: center.x + far * Math.sin(angle),
    y: center.y - far * Math.cos(angle),
  });
  return (
    <g className="sides">
      {findSectors(scene, sides).map(({ side, from, to }, place, all) => {
        const [start, end] = [pointAt(from, radius), pointAt(to, radius)];
        // A side whose nodes are not neighbours has several narrow sectors, whose names would touch at the same distance.
        const stagger = all.length === sides.length ? 0 : place % 2 === 0 ? -NAME_STAGGER : NAME_STAGGER;
        const name = pointAt((from + to) / 2, ringRadius * (NAME_SHARE + stagger));
        const arc = `A${radius},${radius} 0 ${to - from > Math.PI ? 1 : 0} 1 ${end.x},${end.y}`;
        return (
          <g key={from} data-tint={side % 3}>
            <path className="split-side" d={`M${center.x},${center.y} L${start.x},${start.y} ${arc} Z`} />
            <line className="split-reach" x1={center.x} y1={center.y} x2={start.x} y2={start.y} />
            <text className="split-text" x={name.x} y={name.y + 4} textAnchor="middle">
              {sides[side]?.join(' ')}
            </text>
          </g>
        );
      })}
    </g>
  );
}

/** Longer than any stage, in pixels. */
const FAR = 4_000;

interface SplitLineProps {
  readonly drag: Lane;
  readonly sides: readonly [readonly NodeId[], readonly NodeId[]] | undefined;
}

/** The line along which a person splits the ring, with its two sides tinted. */
export function SplitLine({ drag: { from, to }, sides }: SplitLineProps) {
  return (
    <g aria-hidden="true" transform={`translate(${from.x} ${from.y}) rotate(${angleOf(from, to)})`}>
      {sides !== undefined && (
        <>
          <rect className="split-left" x={-FAR} y={-FAR} width={2 * FAR} height={FAR} />
          <rect className="split-right" x={-FAR} y={0} width={2 * FAR} height={FAR} />
          <line className="split-reach" x1={-FAR} x2={FAR} />
        </>
      )}
      <line className="split-drawn" x1={0} x2={distance(from, to)} />
    </g>
  );
}

/** Names the nodes on each side, above all other marks. */
export function SplitText({ drag: { to }, sides }: SplitLineProps) {
  return (
    <text className="split-text" x={to.x + 16} y={to.y - 14} aria-hidden="true">
      {sides === undefined ? 'draw between nodes' : `${sides[0].join(' ')} | ${sides[1].join(' ')}`}
    </text>
  );
}

/** The average width of a character, and the space beside the nodes, in pixels. */
const CHARACTER_WIDTH = 7.2;
const CAPTION_MARGIN = 14;

/** Names both majorities of a joint configuration in the middle of the ring, in as many words as fit. */
export function JointCaption({ scene: { center, ringRadius, nodeRadius } }: { readonly scene: Scene }) {
  // As one text, so that it is redrawn only when the configuration changes.
  const names = usePlayground(({ view }) => {
    const { voters, outgoing } = presentConfiguration(view);
    return outgoing.length === 0 ? '' : `${outgoing.join(' ')}|${voters.join(' ')}`;
  });
  if (names === '') return null;
  const sets = names.split('|').map((voters, place) => ({
    title: place === 0 ? 'Old' : 'New',
    voters,
    count: voters.split(' ').length,
  }));
  const characters = (2 * (ringRadius - nodeRadius - CAPTION_MARGIN)) / CHARACTER_WIDTH;
  const lines = [
    sets.map(({ title, voters, count }) => `${title}: ${majorityOf(count)} of ${voters}`),
    sets.map(({ title, count }) => `${title}: ${majorityOf(count)} of ${count}`),
  ].find((some) => some.every((line) => line.length <= characters));
  if (lines === undefined) return null;
  return (
    <text className="joint-caption" y={center.y} textAnchor="middle">
      <tspan className="joint-title" x={center.x} dy={-15}>
        Joint (§6)
      </tspan>
      {lines.map((line, place) => (
        <tspan key={line} x={center.x} dy={place === 0 ? 20 : 18}>
          {line}
        </tspan>
      ))}
    </text>
  );
}

interface MarkedLink {
  readonly from: NodePlace;
  readonly to: NodePlace;
  readonly isSelected: boolean;
}

/** The links that have a fault, or are selected. */
export function LinkMarks({ scene, links }: { readonly scene: Scene; readonly links: readonly MarkedLink[] }) {
  return links.map((link) => <LinkMark key={`${link.from.id}-${link.to.id}`} scene={scene} {...link} />);
}

/** Half of the gap that a cut leaves in the line, in pixels. */
const GAP = 9;

/** The link between two nodes: a faint line that shows cuts and faults. */
function LinkMark({ scene, from, to, isSelected }: MarkedLink & { readonly scene: Scene }) {
  const world = usePlayground(({ view }) => view.world);
  const state = usePlayground(
    ({ view, shownUs }) =>
      linkState(view.world, from.id, to.id, shownUs) ?? linkState(view.world, to.id, from.id, shownUs),
  );
  const isCut = world.cuts.has(linkKey(from.id, to.id));
  const isCutBack = world.cuts.has(linkKey(to.id, from.id));
  const fault = qualityFault(world, from.id, to.id);
  // The sides of a split have marks of their own. On a single cut link a mark says more.
  const sides = sidesOf(world);
  const isBetweenSides =
    sides.length > 1 && world.nodes.length > 2 && !sides.some((side) => side.includes(from.id) && side.includes(to.id));
  const at = between(from, to, cutShare(scene, from.id, to.id));
  const angle = angleOf(from, to);
  const isOpen = !isCut && !isCutBack;
  const isCutBothWays = isCut && isCutBack;
  return (
    <g
      className="link"
      data-fault={fault}
      data-state={state}
      data-selected={isSelected ? '' : undefined}
      data-severed={isBetweenSides ? '' : undefined}
    >
      {isCutBothWays && !isBetweenSides ? (
        <>
          <LinkLine from={from} to={towards(at, from)} />
          <LinkLine from={towards(at, to)} to={to} />
        </>
      ) : (
        <LinkLine from={from} to={to} />
      )}
      {state === 'clogged' && isOpen && (
        <path
          className="clog"
          transform={`translate(${at.x} ${at.y}) rotate(${angle})`}
          d="M-7,-6 L0,-2 L7,-6 V6 L0,2 L-7,6 Z"
        />
      )}
      {!isOpen && !isBetweenSides && (
        <g className="cut" transform={`translate(${at.x} ${at.y}) rotate(${isCut ? angle : angle + 180})`}>
          {isCutBothWays ? (
            <path d="M-6,-7 V7 M6,-7 V7" />
          ) : (
            <>
              <rect className="cut-gap" x={-9} y={-6} width={18} height={12} />
              <path d="M-8,0 H3 M-2,-4.5 L3.5,0 L-2,4.5 M7,-7 V7" />
            </>
          )}
        </g>
      )}
    </g>
  );
}

function LinkLine({ from, to }: { readonly from: Point; readonly to: Point }) {
  return <line className="link-line" x1={from.x} y1={from.y} x2={to.x} y2={to.y} />;
}

/** Returns the edge of the gap at `at` on the way to `end`. */
function towards(at: Point, end: Point): Point {
  return between(at, end, Math.min(1, GAP / (distance(at, end) || 1)));
}
