import { Crown, Power, TriangleAlert, WifiOff } from 'lucide-react';
import { type CSSProperties, memo, useState } from 'react';
import { describeTallies, type Tallies } from '../../../core/base/tally.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { termColor } from '../../../core/timeline/view/term-hues.ts';
import { usePlayground, useThrottledSelector } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { isBusy } from '../../../core/timeline/view/busy.ts';
import { badgeRoom } from './badge-room.ts';
import { type NodePlace, type StageLayout, SMALL_RADIUS } from './geometry.ts';
import { NodeLabel } from './node-label.tsx';
import { MIN_TERM_RADIUS } from './ring.ts';
import { TermBadge, VoteBadge } from './node-badges.tsx';
import {
  leaderTrouble,
  membershipNow,
  membershipWord,
  nodeLabel,
  shownStatusOf,
  tallyVotes,
  voteShare,
} from '../../../play/narration/moment/node-status.ts';
import { hasTermWord } from './term-badge.ts';
import { RimMarks } from './rim-marks.tsx';
import {
  countOwnVoters,
  describePending,
  describeVoterSets,
  findMarkedConfiguration,
  findPendingMembership,
  findVoterSets,
  isDissenting,
  type VoterSets,
} from './member-facts.ts';
import { CountedRing, JointHalves, MemberMarks } from './member-marks.tsx';
import { capitalize } from '../../../core/base/text.ts';
import { hasOnlyMessages, useHiddenDetails, wasNeverHeard } from '../../state/hidden-details.ts';
import { describeSilence, findDevice, findDeviceName } from '../../../play/narration/names/devices.ts';
import { rulesIn } from '../../../core/timeline/view/quorum.ts';
import { lazyPart } from '../../state/lazy-part.tsx';

export const DeviceLabel = lazyPart('The device', async () => (await import('./device-label.tsx')).DeviceLabel);
export const WriteBadge = lazyPart('The write on a node', async () => (await import('./write-badge.tsx')).WriteBadge);
export const LeaseBadge = lazyPart('The lease', async () => (await import('./lease-badge.tsx')).LeaseBadge);

interface NodeMarkProps {
  readonly layout: StageLayout;
  readonly place: NodePlace;
  /** True for the node that takes the Tab key; the arrow keys move on from it. */
  readonly isTabStop: boolean;
  /** True if the cut that a person prepares would take this node from the others. */
  readonly isPicked: boolean;
}

/** Returns a function that gives the role, the term and the votes of a node at the moment shown, as one text. */
function outlookOf(id: NodeId): (playground: Playground) => string {
  return ({ view, cursor }) => {
    const { role, term, votes, halted, isRoleUnknown } = view.nodes[id] ?? {};
    return `${cursor} ${role} ${term} ${halted} ${isRoleUnknown} ${role === 'follower' ? '' : Object.values(votes ?? {}).join()}`;
  };
}

function findSelectedNode({ selection }: Playground): NodeId | undefined {
  return selection?.type === 'node' ? selection.node : undefined;
}

const jointSetNames: Partial<Record<VoterSets, string>> = {
  old: 'in old set',
  new: 'in new set',
  both: 'in both sets',
};

/** How often a busy node is drawn, in real milliseconds. */
const BUSY_INTERVAL_MS = 400;

/** A node with its name. Shape and fill are the role, and the hue is the term. The scheduler draws its timer. */
export const NodeMark = memo(function NodeMark({ layout, place, isTabStop, isPicked }: NodeMarkProps) {
  const { id } = place;
  const hide = useHiddenDetails();
  const isUntold = usePlayground(hasOnlyMessages);
  const [outlook] = useState(() => outlookOf(id));
  // A busy node changes in every frame, and drawing text is slow.
  const isHurried = usePlayground(({ view, clock }) => clock.playing && isBusy(view));
  const node = useThrottledSelector(({ view }) => view.nodes[id], isHurried ? BUSY_INTERVAL_MS : 0, outlook);
  const machine = usePlayground(({ view }) => view.world.machines[id]);
  const membership = usePlayground(({ view }) => membershipNow(view, id));
  const trouble = usePlayground((playground) => (hide.includes('roles') ? undefined : leaderTrouble(playground, id)));
  const pending = usePlayground(({ view }) => findPendingMembership(view, id));
  const hasOtherMembers = usePlayground(({ view }) => isDissenting(view, id));
  const ownVoters = usePlayground(({ view }) => countOwnVoters(view, id));
  // Each is selected by itself, so that a selection redraws only the nodes that it changes.
  const isSelected = usePlayground((playground) => findSelectedNode(playground) === id);
  const counted = usePlayground((playground) => {
    const other = findSelectedNode(playground);
    return other === undefined ? undefined : findVoterSets(findMarkedConfiguration(playground.view, other), id);
  });
  const selected = usePlayground((playground) => (counted === undefined ? undefined : findSelectedNode(playground)));
  const isUnheard = usePlayground((playground) => wasNeverHeard(playground, id));
  const hue = usePlayground(({ view }) =>
    termColor(node?.isRoleUnknown === true ? 0 : (node?.term ?? 0), view.termHues),
  );
  const config = usePlayground((playground) => playground.config);
  const silence = usePlayground((playground) => describeSilence(playground, id));
  const device = usePlayground(({ clock }) => findDevice(clock, id));
  const deviceName = usePlayground(({ clock }) => findDeviceName(clock, id)) ?? device?.name;
  if (node === undefined) return null;
  // A silent leader looks like any unreachable node, because it may have stepped down.
  const status = silence === undefined || node.halted !== undefined ? shownStatusOf(node, machine, hide) : 'down';
  const role = hide.includes('roles') || silence !== undefined ? undefined : node.role;
  const radius = layout.nodeRadius;
  const isLarge = radius >= SMALL_RADIUS;
  const isEnded = status === 'down' && membership === 'removed';
  const isCampaigning = status === 'candidate' || status === 'pre-candidate';
  const votes = isCampaigning ? tallyVotes(node, rulesIn(config)) : [];
  const unit = status === 'candidate' ? 'vote' : 'pre-vote';
  const word =
    status === 'leader' && trouble !== undefined
      ? `${trouble} leader`
      : status === 'follower' || isEnded
        ? (membershipWord(membership) ?? status)
        : status;
  const shownWord = status === 'running' ? '' : status === 'paused' && role === 'leader' ? 'paused leader' : word;
  const state = silence === undefined ? capitalize(shownWord) : 'Unreachable';
  const hasLease = role === 'leader' && (node.lease.heldUntilUs ?? node.lease.waitUntilUs) !== undefined;
  const haloRadius = radius + (isLarge ? 12 : 7);
  const symbol = status === 'down' || status === 'halted' ? status : role === 'leader' ? 'leader' : undefined;
  return (
    <g
      className="node"
      data-status={status}
      data-role={role}
      data-membership={membership}
      data-trouble={trouble}
      data-unreachable={silence === undefined ? undefined : ''}
      transform={`translate(${place.x} ${place.y})`}
      style={{ '--hue': hue } as CSSProperties}
      data-node={id}
      data-picked={isPicked ? '' : undefined}
      data-selected={isSelected ? '' : undefined}
      data-pending={pending}
      data-counted={counted}
      tabIndex={isTabStop ? 0 : -1}
      role="button"
    >
      <desc>
        {(isUntold
          ? id
          : silence === undefined
            ? nodeLabel(node, machine, membership, hide)
            : `${id}, unreachable for ${silence}`) +
          (deviceName === undefined ? '' : `, on ${deviceName}`) +
          (votes.length === 0 ? '' : `, ${describeTallies(votes, unit)}`) +
          (trouble === undefined || hide.includes('commits') ? '' : ', cannot commit new writes') +
          (pending === undefined ? '' : `, ${describePending(pending)}`) +
          (hasOtherMembers ? ', has other members in its configuration' : '') +
          (selected === undefined || counted === undefined ? '' : `, ${describeVoterSets(counted, selected)}`)}
      </desc>
      <circle className="node-halo" r={haloRadius} />
      <CountedRing sets={counted} radius={haloRadius} />
      {isLarge && !hide.includes('timers') && role !== 'leader' && status !== 'down' && (
        <circle className="node-track" r={radius + 7} />
      )}
      <circle className="node-hull" r={radius} />
      {(membership === 'learner' || membership === 'joining') && <circle className="node-learning" r={radius - 5} />}
      {status !== 'down' && membership !== 'removed' && (
        <JointHalves sets={findVoterSets(node.configuration, id)} radius={radius - 5} />
      )}
      {status === 'candidate' && votes.length > 0 && <VoteFill votes={votes} radius={radius - 1} />}
      {status === 'paused' && (
        <circle
          r={radius - 1}
          fill={role === 'leader' && trouble === undefined ? 'url(#hatch-leader)' : 'url(#hatch)'}
        />
      )}
      <NodeFace
        id={id}
        radius={radius}
        hasSymbol={radius >= (layout.isGuided || layout.signs !== undefined ? 15 : 18)}
        symbol={silence === undefined ? symbol : 'unreachable'}
      />
      {radius >= MIN_TERM_RADIUS && !hide.includes('terms') && !isUnheard && status !== 'unknown' && (
        <TermBadge term={node.term} radius={radius} hasWord={hasTermWord(layout)} />
      )}
      <RimMarks node={node} machine={machine} isNewDisk={membership === 'new-disk'} radius={radius} />
      <MemberMarks pending={pending} hasOtherMembers={hasOtherMembers} radius={radius} />
      {hasLease && radius >= MIN_TERM_RADIUS && !hide.includes('timers') && (
        <LeaseBadge id={id} radius={radius} maxWidth={badgeRoom(layout, place)} />
      )}
      {isLarge &&
        (isCampaigning
          ? votes.length > 0 && (
              <VoteBadge votes={votes} unit={unit} radius={radius} maxWidth={badgeRoom(layout, place)} />
            )
          : status !== 'down' && (
              <WriteBadge id={id} isGuided={layout.isGuided} radius={radius} maxWidth={badgeRoom(layout, place)} />
            ))}
      {layout.labels.includes('device') ? (
        <DeviceLabel
          layout={layout}
          place={place}
          name={deviceName ?? id}
          kind={device?.kind}
          state={silence !== undefined && layout.labels === 'device' ? `${state}, ${silence}` : state}
        />
      ) : (
        <NodeLabel
          layout={layout}
          place={place}
          word={state}
          detail={jointSetNames[counted ?? 'none'] ?? ownVoters ?? (silence && `for ${silence}`)}
        />
      )}
    </g>
  );
});

/** Fills a candidate from below with its share of the votes for a majority. */
function VoteFill({ votes, radius }: { readonly votes: Tallies; readonly radius: number }) {
  const level = radius * (1 - 2 * Math.min(0.999, voteShare(votes)));
  const half = Math.sqrt(radius * radius - level * level);
  return (
    <path
      className="node-votes"
      d={`M${-half},${level} A${radius},${radius} 0 ${level < 0 ? 1 : 0} 0 ${half},${level} Z`}
    />
  );
}

const symbols = { leader: Crown, down: Power, halted: TriangleAlert, unreachable: WifiOff };

interface NodeFaceProps {
  readonly id: NodeId;
  readonly radius: number;
  readonly hasSymbol: boolean;
  readonly symbol: keyof typeof symbols | undefined;
}

/** The name of a node, below the symbol of its state if there is room for one. A leader without that room wears its crown on its rim. */
const NodeFace = memo(function NodeFace({ id, radius, hasSymbol, symbol }: NodeFaceProps) {
  const Icon = symbol === undefined || !hasSymbol ? undefined : symbols[symbol];
  const fontSize = Math.round(Math.min(Math.max(radius * 0.56, Math.min(14, radius)), (radius * 2.9) / id.length));
  const size = Math.max(radius < 18 ? 10 : 12, Math.round(radius * 0.46));
  return (
    <>
      {Icon && (
        <Icon className="node-symbol" x={-size / 2} y={-Math.max(radius < 18 ? 14 : 16, radius * 0.66)} size={size} />
      )}
      {symbol === 'leader' && !hasSymbol && <Crown className="node-crown" x={-7} y={-radius - 10} size={14} />}
      <text
        className="node-name"
        y={fontSize * 0.35 + (Icon ? Math.min(radius * 0.17, (radius - 14) / 2) : -1)}
        fontSize={fontSize}
      >
        {id}
      </text>
    </>
  );
});
