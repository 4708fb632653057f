import { listFacts, type OutagePart } from '../../../../src/play/narration/facts/fact.ts';
import { isVoter } from '../../../../src/core/raft/types.ts';
import type { Checks, Claims } from './check.ts';
import { listUpTo, type Recording, type Step } from './recording.ts';
import { areQuorum, hasFollowers, listLeaders, listPeers, listRunning, type NodeState, type State } from './state.ts';

export const outageChecks: Checks<'outage' | 'leader-stay'> = {
  'leader-stay': {
    needsSafety: true,
    judge({ leader, term, evidence }, { recording, step, earlier: [repair = step], facts }) {
      const node = step.after.nodes.get(leader);
      return {
        outage: listFacts(facts, 'outage').some(({ index }) => index === evidence[0]),
        leads: node?.role === 'leader' && node.term === term && repair.after.nodes.get(leader)?.term === term,
        heard: node !== undefined && hasHeardMajority(recording, node, repair, step),
      };
    },
  },
  outage: {
    needsSafety: true,
    judge({ lengthUs, isLowerBound, cause, parts, evidence }, { recording, step, earlier, facts, fromIndex }) {
      const { steps, appends, applied, wins } = recording;
      const fromUs = step.atUs - lengthUs;
      const [start = step] = earlier;
      const during = steps.slice(Math.max(0, start.number - 1), step.number + 1);
      const isInside = ({ atUs }: { readonly atUs: number }): boolean => atUs > fromUs && atUs < step.atUs;
      const served = appends
        .filter(({ entry, step: { atUs } }) => entry.type === 'command' && atUs >= fromUs)
        .flatMap((append) => {
          const first = applied[append.entry.index - 1];
          return first?.entry.term === append.entry.term ? [{ append, first }] : [];
        });
      const leader = findReadyLeader(recording, step.after);
      const [win, ...lower] = [...listUpTo(wins, step)].sort((one, other) => other.node.term - one.node.term);
      // Late votes can elect a node in an old term. It was never the predecessor.
      const [formerWin] = listUpTo(lower, win?.step ?? step);
      const isElected =
        win !== undefined && win.node.term === leader?.term && (win.step.atUs >= fromUs || isLowerBound);
      const hasStayed = leader !== undefined && start.before.nodes.get(leader.id)?.term === leader.term;
      const causes = {
        'new-leader': isElected && formerWin?.node.id !== leader.id,
        'same-leader': isElected && formerWin?.node.id === leader.id,
        'no-quorum':
          leader !== undefined && (isLowerBound || during.some(({ after }) => lacksQuorum(recording, after))),
        'leader-stayed': hasStayed,
        'failed-transfer': hasStayed && step.before.nodes.get(leader.id)?.transfer !== undefined,
        unknown: leader !== undefined || applied.some((one) => one.step === step),
      };
      // A write that commits during an outage divides it.
      const continues = applied.some((one) => one.step === start);
      const repairs = listFacts(facts, 'outage')
        .filter((one) => one.evidence[0] === evidence[0])
        .flatMap(({ index }) => recording.stepOf[index] ?? []);
      // After a repair, a leader that is deposed before it hears a majority was never ready.
      const isServing = (one: Step): boolean => {
        const ready = findReadyLeader(recording, one.after);
        const repair = repairs.filter(({ number }) => number <= one.number).at(-1);
        return ready !== undefined && (repair === undefined || hasHeardMajority(recording, ready, repair, one));
      };
      return {
        start: isLowerBound
          ? fromIndex > 0 && start === recording.stepOf[fromIndex]
          : start.atUs === fromUs && (continues || findReadyLeader(recording, start.before) !== undefined),
        noLeader:
          lengthUs > 0 &&
          during.every((one) => !isInside(one) || steps[one.number + 1]?.atUs === one.atUs || !isServing(one)),
        noWrite: !served.some(({ append, first }) => isInside(append.step) && isInside(first.step)),
        cause: causes[cause],
        ...judgeParts(parts, lengthUs, during, recording),
      };
    },
    // The first commit of each leader but the first, if no other leader was ready just before it.
    listDue: (recording) =>
      recording.commits
        .filter(
          ({ entry, node, step }) =>
            entry.type === 'no-op' && entry.term === node.term && findReadyLeader(recording, step.after) === node,
        )
        // An outage goes on if the leader steps down at the moment of that commit.
        .filter(({ node, step }) =>
          recording.steps
            .slice(step.number)
            .every(({ atUs, after }) => atUs > step.atUs || after.nodes.get(node.id)?.role !== 'follower'),
        )
        .slice(1)
        .map(({ step }) => step),
  },
};

/** Returns true if answers that were sent in the leader's term since the step `from` have reached it from a quorum by the step `to`. */
export function hasHeardMajority({ rules, steps }: Recording, leader: NodeState, from: Step, to: Step): boolean {
  const heard = steps.slice(from.number, to.number + 1).flatMap(({ received }) => {
    if (received?.to !== leader.id || received.sent.number < from.number) return [];
    const { message } = received;
    const isAnswer = message.type === 'append-entries-reply' || message.type === 'install-snapshot-reply';
    return isAnswer && message.term === leader.term ? (received.sent.after.nodes.get(received.from) ?? []) : [];
  });
  return areQuorum(rules, leader.configuration, [leader, ...heard]);
}

/** No cause gets more time than it has lasted. An election gets none of the time that surely has another cause. */
function judgeParts(
  parts: readonly OutagePart[],
  lengthUs: number,
  steps: readonly Step[],
  recording: Recording,
): Claims {
  const { rules, wins } = recording;
  const fromUs = (steps.at(-1)?.atUs ?? 0) - lengthUs;
  const measure = (holds: (state: State, atUs: number) => boolean): number =>
    steps.reduce((sumUs, { atUs, after }, place) => {
      const spanUs = (steps[place + 1]?.atUs ?? atUs) - Math.max(atUs, fromUs);
      return spanUs > 0 && holds(after, atUs) ? sumUs + spanUs : sumUs;
    }, 0);
  const hasOtherCause = (state: State, atUs: number): boolean => {
    const [leader] = listLeaders(state);
    if (leader !== undefined && hasFollowers(rules, state, leader)) return waitsForLease(rules, leader, atUs);
    const mayRecover = ({ id, configuration }: NodeState): boolean =>
      areQuorum(rules, configuration, listPeers(state, id));
    return !listRunning(state).some(mayRecover);
  };
  const limitsUs = {
    'no-quorum': () => measure((state) => lacksQuorum(recording, state)),
    lease: () => measure((state) => listLeaders(state).some((one) => one.leaseWaitUntilUs > 0)),
    transfer: () => measure((state) => listLeaders(state).some((one) => one.transfer !== undefined)),
    election: () => (wins.some(({ step }) => steps.includes(step)) ? lengthUs - measure(hasOtherCause) : 0),
    unknown: () => lengthUs - measure(hasOtherCause),
  };
  return {
    sum: parts.length === 0 || parts.reduce((sumUs, part) => sumUs + part.lengthUs, 0) === lengthUs,
    parts: parts.every((part) => part.lengthUs <= limitsUs[part.cause]()),
  };
}

function waitsForLease(rules: Recording['rules'], { leaseWaitUntilUs }: NodeState, atUs: number): boolean {
  return leaseWaitUntilUs > 0 && !rules.isEarlierLeaseOver(atUs, leaseWaitUntilUs);
}

/** The newest leader, if a quorum follows it, its no-op is committed, it takes writes, and it waits for no lease. */
export function findReadyLeader({ rules }: Recording, state: State): NodeState | undefined {
  const [leader] = listLeaders(state);
  if (leader === undefined || leader.transfer !== undefined || !hasFollowers(rules, state, leader)) return undefined;
  // The wait lasts until the leader notices its end.
  if (waitsForLease(rules, leader, 0)) return undefined;
  return leader.log.some(
    ({ type, term, index }) => type === 'no-op' && term === leader.term && index > leader.commitIndex,
  )
    ? undefined
    : leader;
}

/** Returns true if no voter reaches a quorum, in the configuration of some node. A voter with a replaced disk cannot lead. */
export function lacksQuorum({ rules }: Recording, state: State): boolean {
  const known = [...state.nodes.values()]
    .map(({ configuration }) => configuration)
    .filter(({ voters }) => voters.length > 0);
  return (
    known.length === 0 ||
    known.some(
      (one) =>
        !listRunning(state).some(
          ({ id, disk }) => isVoter(one, id) && one.disks?.[id] === disk && areQuorum(rules, one, listPeers(state, id)),
        ),
    )
  );
}
