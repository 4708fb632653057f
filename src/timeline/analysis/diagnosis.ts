import { type Configuration, isJoint, type NodeId } from '../../raft/types.ts';
import { someOf } from '../describe/describe-membership.ts';
import {
  findShortage,
  missingVotes,
  type Obstacle,
  obstacleOf,
  presentConfiguration,
  runningVoters,
  type Shortage,
  workingLeader,
} from '../view/membership.ts';
import type { Leadership, View } from '../view/view.ts';
import { linkKey } from '../run/links.ts';
import type { RunConfig } from '../run/run.ts';
import { listed } from '../../base/text.ts';
import { describeOldMessages, findOldMessages, type OldMessages } from './old-messages.ts';
import { describeSnapshotLoop, findSnapshotLoop, type SnapshotLoop } from './snapshot-loop.ts';
import { findShortTiming, type ShortTiming } from './short-timing.ts';
import type { RoundTrips } from './timing-warnings.ts';

interface Diagnosis {
  /** The state of the cluster in one line: who leads, since when there is no leader, or why there can be none. */
  readonly state: string;
  /** What is wrong, and what a person can do about it. Undefined if the cluster works, or if an ordinary election will repair it. */
  readonly advice: string | undefined;
  /** The subject of the advice. */
  readonly problem?: { readonly type: 'no-quorum' } | OldMessages | SnapshotLoop | ShortTiming;
}

/** Says whether the cluster can commit. `nowUs` is the moment shown. `measured` has the round trips of a real cluster. */
export function diagnose(view: View, config: RunConfig, nowUs = view.atUs, measured?: RoundTrips): Diagnosis {
  const configuration = presentConfiguration(view);
  if (configuration.voters.length === 0) return { state: 'Starting', advice: undefined };
  const short = findShortTiming(view, config, nowUs, measured);
  if (short !== undefined) return { state: `No stable leader: ${short.cause}`, advice: short.advice, problem: short };
  const leader = workingLeader(view);
  const leaderShortage = leader && findShortage(view, configuration, leader.id);
  if (leader !== undefined && leaderShortage === undefined) {
    const state = `Leader ${leader.id}, term ${leader.term}`;
    const problem = findSnapshotLoop(view, leader);
    return problem === undefined
      ? { state, advice: undefined }
      : { state, advice: describeSnapshotLoop(problem), problem };
  }

  // With check quorum, such a leader steps down. Otherwise the nodes that hear it start no election.
  const hearsLeader = (id: NodeId): boolean =>
    leader !== undefined &&
    config.checkQuorum !== true &&
    (id === leader.id || !view.world.cuts.has(linkKey(leader.id, id)));
  const refusesVotes = config.preVote === true || config.leaderStickiness === true ? hearsLeader : () => false;
  const running = runningVoters(view, configuration);
  if (running.some((id) => !hearsLeader(id) && findShortage(view, configuration, id, refusesVotes) === undefined)) {
    const problem = findOldMessages(view);
    const state = describeLeaderless(view.leadership, nowUs, problem);
    return problem === undefined
      ? { state, advice: undefined }
      : { state, advice: describeOldMessages(problem), problem };
  }

  const shortages = running.flatMap((id) => findShortage(view, configuration, id) ?? []);
  if (leader !== undefined && leaderShortage !== undefined && shortages.length < running.length) {
    const state = `No quorum: leader ${leader.id} reaches ${countVoters(leaderShortage, configuration)}`;
    const advice = describeBlockingLeader(leader.id, leaderShortage, running.filter(hearsLeader));
    return { state, advice, problem: { type: 'no-quorum' } };
  }
  const smallest = [...shortages].sort((one, other) => one.needed - other.needed)[0];
  const shortage = leaderShortage ?? smallest ?? findShortage(view, configuration, configuration.voters[0] ?? '');
  return {
    state: `No quorum: ${describeQuorumLoss(view, configuration, smallest)}`,
    advice: shortage && describeShortage(configuration, leader?.id, shortage),
    ...(shortage && { problem: { type: 'no-quorum' } }),
  };
}

function describeLeaderless(
  { state, sinceUs, leaderlessUs = sinceUs }: Leadership,
  nowUs: number,
  old: OldMessages | undefined,
): string {
  const since = (us: number): string => `${(Math.max(0, nowUs - us) / 1_000_000).toFixed(1)} s`;
  if (old !== undefined) return `No leader for ${since(leaderlessUs)}: old messages of ${old.from} restart the timers`;
  if (state === 'electing') return `Electing for ${since(sinceUs)}`;
  return `No leader for ${since(leaderlessUs)}: election timers run`;
}

/** `2 of 5 voters running, 3 needed`. `smallest` is the shortage of the node that reaches the most voters. */
function describeQuorumLoss(view: View, configuration: Configuration, smallest: Shortage | undefined): string {
  for (const voters of [configuration.outgoing, configuration.voters]) {
    const obstacles = new Map<NodeId, Obstacle>();
    for (const id of voters) {
      const obstacle = obstacleOf(view, configuration, id, id);
      if (obstacle !== undefined) obstacles.set(id, obstacle);
    }
    const needed = missingVotes(voters, obstacles.size);
    if (voters.length === 0 || needed <= 0) continue;
    // A node that lost its disk may run, but does not count.
    const word = [...obstacles.values()].includes('lost-disk') ? 'able to vote' : 'running';
    return countVoters(
      { voters, isOld: voters === configuration.outgoing, obstacles, needed },
      configuration,
      ` ${word}`,
    );
  }
  return smallest === undefined
    ? 'no voter is running'
    : `the largest connected group has ${countVoters(smallest, configuration)}`;
}

/** `3 of 9 voters, 5 needed`. In a joint configuration it names the voter set. */
function countVoters({ voters, isOld, obstacles }: Shortage, configuration: Configuration, word = ''): string {
  const kind = isJoint(configuration) ? (isOld ? 'old ' : 'new ') : '';
  const noun = voters.length === 1 ? 'voter' : 'voters';
  return `${voters.length - obstacles.size} of ${voters.length} ${kind}${noun}${word}, ${missingVotes(voters, voters.length)} needed`;
}

/** The leader has lost its majority, but keeps another node from being elected. */
function describeBlockingLeader(leader: NodeId, { obstacles }: Shortage, followers: readonly NodeId[]): string {
  const silent = listed([...obstacles.keys()]);
  const others = followers.filter((id) => id !== leader);
  return (
    `${leader} leads but cannot commit, because ${silent} cannot answer it. ${listed(others)} still ` +
    `${others.length === 1 ? 'hears' : 'hear'} ${leader}, so no other node is elected. ` +
    `Heal the links of ${leader}. With check quorum, ${leader} would step down.`
  );
}

function describeShortage(
  configuration: Configuration,
  leader: NodeId | undefined,
  { voters, isOld, obstacles, needed }: Shortage,
): string {
  const kind = isJoint(configuration) ? (isOld ? 'old voters ' : 'new voters ') : '';
  const problem = leader === undefined ? 'No node can be elected' : `${leader} cannot commit`;
  const answering = voters.filter((id) => !obstacles.has(id));
  const present =
    answering.length === 0 ? 'none does' : `only ${listed(answering)} ${answering.length === 1 ? 'does' : 'do'}`;
  const groups = [...new Set(obstacles.values())].map((obstacle) => {
    const nodes = [...obstacles].flatMap(([id, other]) => (other === obstacle ? [id] : []));
    return describeObstacle(obstacle, nodes, needed);
  });
  const lost = [...obstacles.values()].filter((obstacle) => obstacle === 'lost-disk').length;
  const remedy =
    obstacles.size - lost < needed
      ? ' Too many disks are lost, so only a new cluster helps. For real nodes, whitewater recover creates it from the disks that are left.'
      : '';
  return `${problem}: a majority of the ${kind || 'voters '}${listed(voters)} must answer, but ${present}. ${groups.join(' ')}${remedy}`;
}

/** `n5 and n6 are down: revive one of them.` */
function describeObstacle(obstacle: Obstacle, nodes: readonly NodeId[], needed: number): string {
  const subject = `${listed(nodes)} ${nodes.length === 1 ? 'is' : 'are'}`;
  const some = someOf(nodes.length, needed);
  const texts: Readonly<Record<Obstacle, string>> = {
    down: `${subject} down: revive ${some}.`,
    paused: `${subject} paused: resume ${some}.`,
    halted: `${subject} halted: restart ${some}.`,
    'cut-off': `${subject} cut off: heal the links.`,
    'lost-disk': `${listed(nodes)} lost ${nodes.length === 1 ? 'its disk and does' : 'their disks and do'} not count now.`,
  };
  return texts[obstacle];
}

type ElectionConfig = Pick<RunConfig, 'preVote' | 'checkQuorum' | 'leaderStickiness'>;

/** Warns of election settings with which a connected majority can stay without a leader; undefined if there is no such risk. */
export function electionWarning({ preVote, checkQuorum, leaderStickiness }: ElectionConfig): string | undefined {
  if (checkQuorum === true || (preVote !== true && leaderStickiness !== true)) return undefined;
  const setting = preVote === true ? 'Pre-vote' : 'Leader stickiness';
  return (
    `${setting} without check quorum can stop all writes: a leader that lost its majority stays, ` +
    'and the nodes that still hear it let no other win. Turn on check quorum, too.'
  );
}
