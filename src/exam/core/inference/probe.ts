import type { NodeId } from '../../../core/raft/types.ts';
import { Director, NotReached } from '../director.ts';
import { PlayEnded } from '../exam-play.ts';
import { awaitLeader, awaitRoles, commitWrites, findLeader } from '../partial/moves.ts';
import { Dialect, type Mapping, noShifts } from '../program/dialect.ts';
import { opaqueLayout } from '../program/layout.ts';
import type { Program } from '../program/protocol.ts';
import { sendsOf, type Step } from '../program/step.ts';
import { MAX_ELECTION_MS, scenarioConfig, SECOND_CAMPAIGN_MS, SURVEY_SEED, unknownSubject } from '../subject.ts';

/**
 * The probe plays one history without reading a message. It is made so that the exam knows the right value of each field, and so that no
 * two fields have the same values throughout.
 *
 * - `alone`: no node reaches another. All messages ask for votes, and terms rise above the numbers of the nodes.
 * - `electing`: the nodes elect the first leader.
 * - `steady`: the leader commits writes, which its followers accept. One follower misses the later ones, and the other takes a snapshot.
 * - `refused`: the leader is cut off. The follower that is behind asks for a vote, and does not get it.
 * - `repairing`: the other follower wins, and sends the missing entries of the earlier term. Another `steady` phase follows.
 * - `stale`: the first leader reaches a node of the later term, which refuses it.
 */
export type Phase = 'alone' | 'electing' | 'steady' | 'refused' | 'repairing' | 'stale';

export interface Probe {
  readonly director: Director;
  /** Each begins at a place in the steps of the play. `sender` is the node whose requests it is about. */
  readonly phases: readonly { readonly phase: Phase; readonly from: number; readonly sender: NodeId | undefined }[];
  /** A node has saved something in answer to a snapshot. */
  readonly hasCompacted: boolean;
  /** The play in which the program has failed, which can be an earlier try. */
  readonly failed: Director | undefined;
}

/** The clocks that should not time out still creep, because some programs handle messages only at their ticks. */
const IDLE_PPM = -900_000;

/** So many writes lift the indexes above the terms. */
const MISSED_WRITES = 9;

/** Nodes that send more than this while they are alone do not only ask for votes. */
const MAX_LONE_MESSAGES = 1_000;

export function playProbe(program: Program, mapping: Mapping, hasSnapshot = true): Probe {
  const subject = { ...unknownSubject(program, new Dialect(mapping, noShifts, opaqueLayout)), isPartial: true };
  const config = scenarioConfig(subject, 3);
  const director = new Director({ subject, seed: SURVEY_SEED, config, isJudged: false }, IDLE_PPM);
  const { play, nodes } = director;
  const phases: Probe['phases'][number][] = [];
  const begin = (phase: Phase, sender?: NodeId): void => void phases.push({ phase, from: play.steps.length, sender });
  const meet = (running: readonly NodeId[], idle: readonly NodeId[] = []): void => {
    director.connect([...running, ...idle]);
    director.runClocks(...running);
  };
  const ask = (asker: NodeId, asked: NodeId): void => {
    meet([asker], [asked]);
    // A wrong answer must not change the history.
    const answers = director.drop(({ to }) => to === asker);
    director.waitFor(({ input }) => input.type === 'message' && input.from === asker, 8 * subject.electionMs);
    director.wait(subject.heartbeatMs);
    answers.end();
  };
  let hasCompacted = false;
  try {
    begin('alone');
    subject.electionMs = campaignAlone(director);
    subject.heartbeatMs = Math.ceil(subject.electionMs / 3);
    begin('electing');
    meet(nodes);
    const [leader, current, behind] = awaitRoles(director);
    begin('steady', leader);
    commitWrites(director, leader, nodes);
    commitWrites(director, leader, nodes);
    meet([leader, current]);
    commitWrites(director, leader, [leader, current], MISSED_WRITES);
    hasCompacted = hasSnapshot && compacts(director, current);
    commitWrites(director, leader, [leader, current], 2);
    begin('refused', behind);
    ask(behind, current);
    begin('repairing');
    meet([current], [behind]);
    const intended = findLeader(director, [current, behind], 5);
    meet([current, behind]);
    const next = intended ?? awaitLeader(director, [current, behind]);
    commitWrites(director, next, [current, behind], 4);
    begin('steady', next);
    commitWrites(director, next, [current, behind]);
    begin('stale', leader);
    ask(leader, next === behind ? current : behind);
  } catch (error) {
    if (!(error instanceof PlayEnded || error instanceof NotReached)) throw error;
    // A mistake in the code for snapshots must not hide the other fields.
    const isSuspect = play.finding?.isCostly !== true && play.steps.some(({ input }) => input.type === 'snapshot');
    if (isSuspect) {
      const again = playProbe(program, mapping, false);
      return error instanceof PlayEnded
        ? { ...again, hasCompacted: true, failed: director }
        : { ...again, hasCompacted };
    }
  }
  return { director, phases, hasCompacted, failed: play.finding && director };
}

/** Waits for two campaigns, and a few timeouts more. Returns a little more than the longest time before or between campaigns. */
function campaignAlone(director: Director): number {
  const campaigns = new Map<NodeId, Step>();
  let [longestUs, messages] = [director.subject.electionMs * 800, 0];
  const repeaters = new Set<NodeId>();
  const isTooMuch = (step: Step): boolean => {
    // A greeting at the start says nothing about timeouts.
    if (sendsOf(step).length === 0 || step.input.type === 'start') return false;
    const last = campaigns.get(step.node);
    const isRetry = last !== undefined && last.after.term > last.before.term && last.after.term === step.after.term;
    if (!isRetry) {
      longestUs = Math.max(longestUs, step.atUs - (last?.atUs ?? 0));
      campaigns.set(step.node, step);
      if (last !== undefined) repeaters.add(step.node);
    }
    messages += sendsOf(step).length;
    return messages > MAX_LONE_MESSAGES;
  };
  director.connect();
  director.waitFor((step) => isTooMuch(step) || campaigns.size === director.nodes.length, MAX_ELECTION_MS);
  if (campaigns.size === 0 || director.waitFor(isTooMuch, (3 * longestUs) / 1_000)) {
    throw new NotReached('The nodes do not ask for votes');
  }
  // The first timer can be much shorter than the later ones.
  if (repeaters.size === 0 && director.waitFor((step) => isTooMuch(step) || repeaters.size > 0, SECOND_CAMPAIGN_MS)) {
    director.waitFor(isTooMuch, (3 * longestUs) / 1_000);
  }
  return Math.ceil(longestUs / 800);
}

function compacts(director: Director, node: NodeId): boolean {
  const readDisk = (): string => JSON.stringify(director.play.machineOf(node).disk);
  const before = readDisk();
  director.act({ type: 'snapshot', node });
  director.wait(director.subject.heartbeatMs);
  return readDisk() !== before;
}
