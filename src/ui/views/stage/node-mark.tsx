import { type CSSProperties, useState } from 'react';
import { type Configuration, isVoter, membersOf, type NodeId } from '../../../raft/types.ts';
import { hasOtherDisk, type Membership, membershipIn, presentConfiguration } from '../../../timeline/membership.ts';
import type { NodeView, View } from '../../../timeline/view.ts';
import { isDiskBad, isSlow, type Machine } from '../../../timeline/world.ts';
import { usePlayground, useThrottledSelector } from '../../shell/hooks.ts';
import type { Playground } from '../../shell/store.ts';
import { termColor } from '../../../timeline/term-hues.ts';
import { fitsLabelBeside, type NodePlace, type Scene, SMALL_RADIUS, voteDots } from './geometry.ts';
import { shownDrift } from '../../../timeline/words.ts';

interface NodeMarkProps {
  readonly scene: Scene;
  readonly place: NodePlace;
  /** True for the node that takes the Tab key; the arrow keys move on from it. */
  readonly isTabStop: boolean;
  /** The side of the split that a person draws. */
  readonly side: 'left' | 'right' | undefined;
}

/** Below this radius the halves of a joint configuration leave no room for a second line. */
const ROOMY_RADIUS = 32;

/** Returns a function that gives the role, the term and the votes of a node at the moment shown, as one text. */
function outlookOf(id: NodeId): (playground: Playground) => string {
  return ({ view, cursor }) => {
    const { role, term, votes, halted } = view.nodes[id] ?? {};
    return [cursor, role, term, halted, ...Object.values(votes ?? {})].join();
  };
}

/** A node: the shape is the role, hue and number are the term, dots are votes. The scheduler draws its timer. */
export function NodeMark({ scene, place, isTabStop, side }: NodeMarkProps) {
  const { id } = place;
  const [outlook] = useState(() => outlookOf(id));
  // A busy node changes in every frame, and drawing text is slow.
  const node = useThrottledSelector(({ view }) => view.nodes[id], undefined, outlook);
  const machine = usePlayground(({ view }) => view.world.machines[id]);
  const membership = usePlayground(({ view }) => membershipNow(view, id));
  const isJoint = usePlayground(({ view }) => presentConfiguration(view).outgoing.length > 0);
  const isSelected = usePlayground(({ selection }) => selection?.type === 'node' && selection.node === id);
  const hue = usePlayground(({ view }) => termColor(node?.term ?? 0, view.termHues));
  if (node === undefined) return null;
  const status = statusOf(node, machine);
  const radius = scene.nodeRadius;
  const isEnded = status === 'down' && membership === 'removed';
  const word = status === 'follower' || isEnded ? (membershipWord(membership) ?? status) : status;
  return (
    <g
      className="node"
      data-node={id}
      data-status={status}
      data-role={node.role}
      data-membership={membership}
      data-side={side}
      data-selected={isSelected ? '' : undefined}
      transform={`translate(${place.x} ${place.y})`}
      style={{ '--hue': hue } as CSSProperties}
      tabIndex={isTabStop ? 0 : -1}
      role="button"
      aria-haspopup="menu"
      aria-label={nodeLabel(node, machine, membership)}
    >
      <circle className="node-halo" r={radius + 11} />
      <circle className="node-hull" r={radius} />
      {(membership === 'learner' || membership === 'joining') && <circle className="node-learning" r={radius - 5} />}
      {isJoint && <JointHalves membership={membership} radius={radius - 5} />}
      {status === 'candidate' && (
        <>
          <clipPath id={`hull-${id}`}>
            <circle r={radius - 3} />
          </clipPath>
          <rect
            className="node-votes"
            clipPath={`url(#hull-${id})`}
            x={-radius}
            width={radius * 2}
            y={radius - 2 * radius * voteShare(node)}
            height={2 * radius}
          />
        </>
      )}
      {status === 'paused' && (
        <circle r={radius - 1} fill={node.role === 'leader' ? 'url(#hatch-leader)' : 'url(#hatch)'} />
      )}
      <text className={radius < SMALL_RADIUS ? 'node-term small' : 'node-term'} y={radius < SMALL_RADIUS ? 4 : 0}>
        {node.term}
      </text>
      {radius >= (isJoint ? ROOMY_RADIUS : SMALL_RADIUS) && (
        <text className="node-term-caption" y={Math.min(15, radius * 0.55)}>
          term
        </text>
      )}
      <RimMarks node={node} machine={machine} isNewDisk={membership === 'new-disk'} radius={radius} />
      {(status === 'candidate' || status === 'pre-candidate') &&
        voteDots(scene, place, radius + 15)
          .filter((dot) => isVoter(node.configuration, dot.id))
          .map((dot) => <VoteDot key={dot.id} x={dot.x - place.x} y={dot.y - place.y} vote={node.votes[dot.id]} />)}
      <NodeLabel
        scene={scene}
        place={place}
        // Beside the node there is room for both; elsewhere the shape shows the role.
        status={status === 'paused' && scene.labels === 'beside' ? `${node.role}, paused` : word}
        // The disk of a dead node does not hold its commit index.
        commit={status === 'down' ? '' : `commit ${node.commitIndex}`}
      />
    </g>
  );
}

/** In a joint configuration: one half of the rim for each configuration in which the node votes, the old one dashed. */
function JointHalves({ membership, radius }: { readonly membership: MembershipNow; readonly radius: number }) {
  const half = (sweep: 0 | 1): string => `M0,${-radius} A${radius},${radius} 0 0 ${sweep} 0,${radius}`;
  return (
    <>
      {(membership === 'voter' || membership === 'outgoing') && <path className="joint-half old" d={half(0)} />}
      {(membership === 'voter' || membership === 'incoming') && <path className="joint-half" d={half(1)} />}
    </>
  );
}

interface RimMarksProps {
  readonly node: NodeView;
  readonly machine: Machine | undefined;
  /** True if the cluster does not know the node's disk. */
  readonly isNewDisk: boolean;
  readonly radius: number;
}

/** Small symbols on the rim for the state of the machine. */
function RimMarks({ node, machine, isNewDisk, radius }: RimMarksProps) {
  const far = radius * 0.74;
  const isDown = statusOf(node, machine) === 'down';
  const isBad = isNewDisk || isDiskBad(node.id, machine);
  const driftPpm = machine?.clock.driftPpm ?? 0;
  return (
    <>
      {(isBad || (node.diskWrite !== undefined && !isDown)) && (
        <g transform={`translate(${far} ${far})`}>
          <DiskMark isBad={isBad} />
        </g>
      )}
      {isSlow(machine) && !isDown && (
        <g transform={`translate(${far} ${-far})`}>
          <SlowMark />
        </g>
      )}
      {driftPpm !== 0 && (
        <g transform={`translate(${-far} ${far})`}>
          <ClockMark isFast={driftPpm > 0} />
        </g>
      )}
    </>
  );
}

/** A cylinder: a write is in progress; struck through: the disk has a fault, or is a new one. */
export function DiskMark({ isBad }: { readonly isBad: boolean }) {
  return (
    <g className="disk-mark" data-bad={isBad ? '' : undefined}>
      <path d="M-6,-4 v8 a6,2.5 0 0 0 12,0 v-8" />
      <ellipse cy={-4} rx={6} ry={2.5} />
      {isBad && <path className="strike" d="M-7,7 L7,-8" />}
    </g>
  );
}

/** Three dots: messages wait, because the node handles them slowly. */
export function SlowMark() {
  return (
    <g className="slow-mark">
      <rect x={-9} y={-4.5} width={18} height={9} rx={4.5} />
      {[-4.5, 0, 4.5].map((x) => (
        <circle key={x} cx={x} r={1.25} />
      ))}
    </g>
  );
}

/** Its hand is ahead if the node's clock runs fast, and behind if it runs slow. */
export function ClockMark({ isFast }: { readonly isFast: boolean }) {
  return (
    <g className="clock-mark" data-clock={isFast ? 'fast' : 'slow'}>
      <circle r={7} />
      <path d={`M0,-4.5 V0 L${isFast ? 3.6 : -3.6},-2.1`} />
    </g>
  );
}

export function VoteDot({
  x,
  y,
  vote,
}: {
  readonly x: number;
  readonly y: number;
  readonly vote: boolean | undefined;
}) {
  const name = vote === undefined ? 'none' : vote ? 'granted' : 'refused';
  return (
    <g className="vote" data-vote={name} transform={`translate(${x} ${y})`}>
      <circle r={4} />
      {vote === false && <path d="M-4.5,-4.5 L4.5,4.5 M-4.5,4.5 L4.5,-4.5" />}
    </g>
  );
}

/** With more nodes than this, a label between two nodes is close to both. */
const CROWDED = 5;

interface NodeLabelProps {
  readonly scene: Scene;
  readonly place: NodePlace;
  readonly status: string;
  /** Empty if unknown. */
  readonly commit: string;
}

/** Name, status and commit index, outside of the ring where no message flies. */
function NodeLabel({ scene: { labels, nodes, nodeRadius }, place, status, commit }: NodeLabelProps) {
  const [right, up] = [Math.sin(place.angle), Math.cos(place.angle)];
  const isSmall = nodeRadius < SMALL_RADIUS;
  const isCrowded = nodes.length > CROWDED;
  const isAlwaysNamed = status === 'leader' || status === 'down';
  if (!isSmall && fitsLabelBeside(place.angle) && (labels === 'beside' || (isCrowded && labels === 'above-below'))) {
    const x = Math.sign(right) * (nodeRadius + 24);
    return (
      <text textAnchor={right > 0 ? 'start' : 'end'} y={up > 0.2 ? -8 : up < -0.2 ? 4 : -2}>
        <tspan className="node-name" x={x}>
          {place.id}
        </tspan>
        {labels === 'beside' && (
          <tspan className="node-role" dx={6}>
            {status}
          </tspan>
        )}
        <tspan className="node-commit" x={x} dy={17}>
          {commit}
        </tspan>
      </text>
    );
  }
  if (isSmall || (isCrowded && labels === 'short')) {
    // Clear of the dot for a candidate's own vote.
    const far = nodeRadius + (isSmall ? 20 : 30);
    const isBeside = fitsLabelBeside(place.angle);
    const x = right * far - (isBeside ? Math.sign(right) * 7 : 0);
    return (
      <text textAnchor={!isBeside ? 'middle' : right > 0 ? 'start' : 'end'} x={x} y={-up * far + 4}>
        <tspan className={isSmall ? 'node-name small' : 'node-name'}>{place.id}</tspan>
        {isAlwaysNamed && (
          <tspan className="node-role" x={x} dy={up > 0.5 ? -16 : 14}>
            {status}
          </tspan>
        )}
      </text>
    );
  }
  // Clear of the lines to the neighbours, and of the label of the node beside it.
  const isMiddle = labels === 'short' || !isCrowded || Math.abs(right) < 0.05;
  const far = nodeRadius + 24;
  return (
    <text
      textAnchor={isMiddle ? 'middle' : right > 0 ? 'start' : 'end'}
      x={labels === 'short' ? 0 : isMiddle ? right * 28 : -Math.sign(right) * nodeRadius}
      y={up > -0.1 ? -far : far + 10}
    >
      <tspan className="node-name">{place.id}</tspan>
      {(labels !== 'short' || isAlwaysNamed) && (
        <tspan className="node-role" dx={5}>
          {commit === '' || labels === 'short' ? status : `${status},`}
        </tspan>
      )}
      {(labels !== 'short' || !isAlwaysNamed) && (
        <tspan className="node-commit" dx={5}>
          {commit}
        </tspan>
      )}
    </text>
  );
}

/** The role of a node that runs, or why it does not run. */
type NodeStatus = 'leader' | 'candidate' | 'pre-candidate' | 'follower' | 'paused' | 'down' | 'halted';

function statusOf(node: NodeView, machine: Machine | undefined): NodeStatus {
  if (node.halted !== undefined) return 'halted';
  if (machine === undefined || machine.status === 'down') return 'down';
  return machine.status === 'paused' ? 'paused' : node.role;
}

/** Returns the label for screen readers: "n3, leader of term 2, commit index 4". */
function nodeLabel(node: NodeView, machine: Machine | undefined, membership: MembershipNow): string {
  const driftPpm = machine?.clock.driftPpm ?? 0;
  const parts = [
    node.id,
    roleText(node, machine),
    membershipWord(membership),
    `commit index ${node.commitIndex}`,
    driftPpm === 0 ? undefined : `its clock ${shownDrift(driftPpm)}`,
  ];
  return parts.filter((part) => part !== undefined).join(', ');
}

/** Describes the status of a node: `leader of term 2`. */
export function roleText(node: NodeView, machine: Machine | undefined): string {
  const role = node.role === 'leader' ? `leader of term ${node.term}` : `${node.role} in term ${node.term}`;
  switch (statusOf(node, machine)) {
    case 'halted':
      return `halted in term ${node.term}`;
    case 'down':
      return `down, its disk holds term ${node.disk.term}`;
    case 'paused':
      return `paused as ${role}`;
    default:
      return role;
  }
}

/** Returns the collected share of the votes that a candidate needs, 0 to 1; in a joint configuration the smaller share. */
export function voteShare({ configuration, votes }: Pick<NodeView, 'configuration' | 'votes'>): number {
  const shareOf = (members: readonly NodeId[]): number =>
    members.length === 0 ? 1 : members.filter((id) => votes[id] === true).length / majorityOf(members.length);
  return Math.min(1, shareOf(configuration.voters), shareOf(configuration.outgoing));
}

/**
 * `starting`: no node has reported a configuration yet. `new-disk`: a member whose disk the cluster does not know, so that it does not
 * count. `joining`: a learner that gets a vote once it has caught up. `removed`: an outsider that was a member.
 */
type MembershipNow = Membership | 'starting' | 'new-disk' | 'joining' | 'removed';

function membershipNow(view: View, id: NodeId): MembershipNow {
  return membershipOf(view.nodes[id], id, presentConfiguration(view));
}

/** Returns true for a node that was a member of the cluster. */
export function isRemoved(view: View, id: NodeId): boolean {
  return membershipNow(view, id) === 'removed';
}

/** `present` is the cluster's configuration. */
export function membershipOf(node: NodeView | undefined, id: NodeId, present: Configuration): MembershipNow {
  if (present.voters.length === 0) return 'starting';
  if (node !== undefined && hasOtherDisk({ nodes: { [id]: node } }, present, id)) return 'new-disk';
  if (present.joining?.includes(id) === true) return 'joining';
  const membership = membershipIn(present, id);
  // Only members receive a configuration. That of a removed leader no longer names it.
  const wasMember = node !== undefined && (node.isRemoved || membersOf(node.configuration).length > 0);
  return membership === 'outsider' && wasMember ? 'removed' : membership;
}

/** Returns the word for a membership that the role does not imply. */
function membershipWord(membership: MembershipNow): string | undefined {
  const words: Partial<Record<MembershipNow, string>> = {
    starting: 'starting',
    'new-disk': 'new disk',
    joining: 'joining',
    removed: 'removed',
    learner: 'learner',
    outsider: 'not a member',
  };
  return words[membership];
}

export function majorityOf(members: number): number {
  return Math.floor(members / 2) + 1;
}
