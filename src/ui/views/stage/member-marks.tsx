import type { Membership } from '../../../core/timeline/view/membership.ts';
import type { VoterSets } from './member-facts.ts';

/** The old voters have the left half of a circle, and the new ones the right half. */
function halfOf(set: 'old' | 'new', radius: number): string {
  const [x, y] = [(set === 'old' ? -1 : 1) * 2, Math.sqrt(radius * radius - 4)];
  return `M${x},${-y} A${radius},${radius} 0 0 ${set === 'old' ? 0 : 1} ${x},${y}`;
}

interface SetsProps {
  readonly sets: VoterSets | undefined;
  readonly radius: number;
}

function Halves({ sets, radius, name }: SetsProps & { readonly name: string }) {
  return (
    <>
      {(sets === 'both' || sets === 'old') && <path className={`${name} old`} d={halfOf('old', radius)} />}
      {(sets === 'both' || sets === 'new') && <path className={name} d={halfOf('new', radius)} />}
    </>
  );
}

/** Inside a node whose own configuration is joint: a half for each set in which it votes. */
export function JointHalves(props: SetsProps) {
  return <Halves {...props} name="joint-half" />;
}

/** Around a voter that the selected node counts: a ring, or a half for each set of a joint configuration. */
export function CountedRing({ sets, radius }: SetsProps) {
  return sets === 'only' ? (
    <circle className="counted-ring" r={radius} />
  ) : (
    <Halves sets={sets} radius={radius} name="counted-ring" />
  );
}

const [MINUS, PLUS] = ['M-4,0h8', 'M-4,0h8M0,-4v8'];
const pendingSigns: Readonly<Record<Membership, string>> = {
  voter: PLUS,
  incoming: PLUS,
  outgoing: MINUS,
  outsider: MINUS,
  // A learner can be new or demoted, so it has a sign of its own.
  learner: 'M-2,-4v8h5',
};

/** A dashed circle with the sign of the membership that an uncommitted change gives the node. */
export function PendingMark({ membership }: { readonly membership: Membership }) {
  return (
    <g className="member-mark pending">
      <circle r={9} pathLength={32} />
      <path d={pendingSigns[membership]} />
    </g>
  );
}

/** The sign ≠: the node has other members in its configuration. */
export function DissentMark() {
  return (
    <g className="member-mark dissent">
      <circle r={9} />
      <path d="M-4,-2h8M-4,2h8M2,-5L-2,5" />
    </g>
  );
}

interface MemberMarksProps {
  readonly pending: Membership | undefined;
  readonly hasOtherMembers: boolean;
  readonly radius: number;
}

/** The marks on the upper rim, beside the badges of writes and votes. */
export function MemberMarks({ pending, hasOtherMembers, radius }: MemberMarksProps) {
  const placeAt = (side: 1 | -1): string =>
    `translate(${side * (radius * 0.8 + 3)} ${-Math.max(radius * 0.6, 11)}) scale(${Math.min(1, Math.max(0.7, radius / 24))})`;
  return (
    <>
      {pending !== undefined && (
        <g transform={placeAt(1)}>
          <PendingMark membership={pending} />
        </g>
      )}
      {hasOtherMembers && (
        <g transform={placeAt(-1)}>
          <DissentMark />
        </g>
      )}
    </>
  );
}
