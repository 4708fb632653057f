import { listed } from '../../core/base/text.ts';
import type { NodeId } from '../../core/raft/types.ts';
import { Director, NotReached } from './director.ts';
import { type ExamPlay, PlayEnded } from './exam-play.ts';
import { shiftsOf } from './inference/numbering.ts';
import { findUnknown, hasNumbers, omittedFields, type Unknown } from './message-fields.ts';
import { hasChunks } from './program/chunks.ts';
import { Dialect, type Mapping } from './program/dialect.ts';
import type { Layout } from './program/layout.ts';
import { describeUnread } from './program/node-state.ts';
import { type Program, readAnswer, StandInError } from './program/protocol.ts';
import { MARGIN, readRpc, shapeOf } from './program/rpc.ts';
import { sendsOf, type Step } from './program/step.ts';
import { applies, asksForVotes, elect, is, receives, restart, sends, startsElection } from './scenarios/moves.ts';
import {
  MAX_ELECTION_MS,
  scenarioConfig,
  SECOND_CAMPAIGN_MS,
  type Subject,
  SURVEY_SEED,
  unknownSubject,
} from './subject.ts';
import { untilEnded } from './trial.ts';

/** A node that sends so many other messages first never asks for votes. Waiting longer would fill the play. */
const MAX_UNANSWERED = 10_000;

export interface Survey {
  readonly subject: Subject;
  /** Its play has a finding if the program has failed. */
  readonly director: Director;
  /** The program has failed before all stages were seen. */
  readonly isCutShort: boolean;
  /** A field or a message that the program uses, and that the exam cannot read. */
  readonly unknown: Unknown | undefined;
  readonly notes: readonly string[];
  /** Why stages seem not to have begun, if the program may well have their code. */
  readonly hint?: string;
  /** Nodes ask for votes, but none was elected. So it is unknown what a leader would do. */
  readonly isLeaderless?: boolean;
}

/**
 * Watches a program without judging it, to learn its timeouts, its numbering and the stages that it has begun. `probedMs` is the time
 * between two campaigns in the probe.
 */
export function survey(program: Program, mapping: Mapping, layout: Layout, probedMs: number): Survey {
  const margins = { log: MARGIN, vote: MARGIN, apply: MARGIN };
  const dialect = new Dialect(mapping, margins, layout);
  const assumed = unknownSubject(program, dialect);
  const has = { ...assumed.has };
  // The director keeps this object, so each later move waits by the times that were measured before it.
  const learned = { ...assumed, has };
  const director = new Director({
    subject: learned,
    seed: SURVEY_SEED,
    config: scenarioConfig(learned, 5),
    isJudged: false,
  });
  const { steps } = director.play;
  let reaching: keyof typeof has = 'elections';
  let isLeaderless = false;
  try {
    const firstMs = Math.max(assumed.electionMs, measureTimeouts(director, director.nodes, MAX_ELECTION_MS) ?? 0);
    const hasCandidates = steps.some(asksForVotes);
    // A timer that starts at zero ends at once. Then only the time between two campaigns shows the timeout.
    const startsEarly = hasCandidates && (firstMs === assumed.electionMs || probedMs > 1.5 * firstMs);
    const secondMs = startsEarly
      ? measureTimeouts(director, director.nodes, Math.max(probedMs, SECOND_CAMPAIGN_MS))
      : 0;
    learned.electionMs = Math.max(firstMs, secondMs ?? 0);
    // A node that deadlocks has begun the stage. Its scenarios will name the deadlock.
    const isBlocked = (node: NodeId): boolean => director.play.machineOf(node).blocked !== undefined;
    has.elections = hasCandidates || director.nodes.some(isBlocked);
    if (hasCandidates) {
      isLeaderless = true;
      const leader = findLeader(director);
      isLeaderless = false;
      const followers = director.nodes.filter((node) => node !== leader);
      learned.heartbeatMs = measureHeartbeats(director, leader);
      reaching = 'replication';
      // A leader that is off by one sends its first entry only after a second write.
      has.replication = replicates(director, leader) || isBlocked(leader) || replicates(director, leader);
      reaching = 'snapshots';
      has.snapshots =
        has.replication && !isBlocked(leader) && (compacts(director, leader, followers) || isBlocked(leader));
      director.runClocks(...director.nodes);
      // Followers show it best, because a candidate may also wait for its lost requests.
      const followerMs = measureTimeouts(director, followers, 20 * learned.electionMs);
      learned.electionMs = Math.max(firstMs, followerMs ?? learned.electionMs);
    }
  } catch (error) {
    // The scenarios of that stage will meet the same error.
    if (error instanceof PlayEnded) has[reaching] = true;
    else if (!(error instanceof NotReached)) throw error;
  }
  has.crashes = steps.some(({ outputs }) => outputs.some(({ type }) => type === 'save'));
  has.random = has.elections;
  const reportsLog = steps.some(({ reported }) => reported.log !== undefined);
  const isCutShort = director.play.finding !== undefined;
  const bodies = steps.flatMap(sendsOf).map(({ body }) => body);
  const shapes = bodies.map((body) => shapeOf(body, dialect));
  const omitted = omittedFields(shapes);
  const withZeros = new Dialect(mapping, { ...margins, omitted }, layout);
  const rpcs = bodies.map((body) => readRpc(body, withZeros));
  const subject = {
    ...learned,
    reportsLog,
    sendsChunks: hasChunks(steps.flatMap(sendsOf)),
    canHoldService: director.play.machineOf('n1').service !== undefined,
    dialect: new Dialect(mapping, { ...shiftsOf(rpcs, steps), omitted }, layout),
  };
  const appliers = director.nodes.filter((node) => steps.some(applies(node, 'x=1'))).length;
  const unknown = findUnknown({ shapes, appliers, isCutShort }, dialect);
  const notes = describeUnread(statesOf(director.play), dialect);
  if (has.crashes && !isCutShort) restartAll(director);
  const names = [
    ...new Set(steps.flatMap(sendsOf).flatMap(({ rpc }) => (rpc.kind === 'other' ? [rpc.name] : []))),
  ].slice(0, 3);
  const hint = `The nodes send ${listed(names)}, without the fields of Figure 2.${hasNumbers(shapes) ? ' A mapping file can name them.' : ''}`;
  return {
    subject,
    director,
    isCutShort,
    unknown,
    notes,
    ...(!has.elections && names.length > 0 && { hint }),
    ...(isLeaderless && { isLeaderless, hint: 'No node becomes the leader, so this stage cannot be examined yet.' }),
  };
}

/** The states in all answers that have become steps. */
function statesOf({ exchanges, nodes, steps }: ExamPlay): readonly unknown[] {
  return exchanges
    .slice(0, Math.min(steps.length, MAX_READ_STATES))
    .map(({ answer }) => readAnswer(answer, nodes).state);
}

/** The first steps show how a program writes its state. */
const MAX_READ_STATES = 50;

/** The survey is played twice, so this shows whether a start from a disk is deterministic. */
function restartAll(director: Director): void {
  try {
    untilEnded(() => {
      restart(director, ...director.nodes);
      director.wait(director.subject.electionMs);
    });
  } catch (error) {
    // Only the checks with such a restart cannot be judged.
    if (!(error instanceof StandInError)) throw error;
  }
}

/** Cuts all nodes off, and returns a little more than the longest time until one of these begins a campaign, if any does. */
function measureTimeouts(director: Director, nodes: readonly NodeId[], limitMs: number): number | undefined {
  const isCampaign = startsElection(director);
  const fromUs = director.play.nowUs;
  const waiting = new Set(nodes);
  let longestMs = 0;
  let messages = 0;
  director.connect();
  const isLast = (step: Step): boolean => {
    messages += sendsOf(step).length;
    if (isCampaign(step) && waiting.delete(step.node)) longestMs = Math.max(longestMs, (step.atUs - fromUs) / 1_000);
    return waiting.size === 0 || messages > MAX_UNANSWERED;
  };
  director.waitFor(isLast, limitMs);
  return waiting.size === nodes.length ? undefined : Math.ceil(1.25 * longestMs);
}

/** Lets the nodes elect one by themselves. If they cannot, or keep changing it, only the clock of n1 runs. */
function findLeader(director: Director): NodeId {
  const { electionMs } = director.subject;
  director.connect(director.nodes);
  director.waitFor(receives(is('append')), 10 * electionMs);
  director.wait(electionMs);
  const leader = director.nodes.find((node) => director.stateOf(node).role === 'leader');
  if (leader !== undefined && !director.waitFor(asksForVotes, 2 * electionMs)) return leader;
  elect(director, 'n1');
  return 'n1';
}

function measureHeartbeats(director: Director, leader: NodeId): number {
  const { electionMs } = director.subject;
  const steps = director.watch();
  director.wait(2 * electionMs);
  const moments = steps()
    .filter(receives(is('append', leader, leader === 'n1' ? 'n2' : 'n1')))
    .map(({ atUs }) => atUs);
  const gapsUs = moments.slice(1).map((atUs, place) => atUs - (moments[place] ?? 0));
  return Math.ceil(gapsUs.length === 0 ? electionMs / 3 : Math.max(...gapsUs) / 1_000);
}

function replicates(director: Director, leader: NodeId): boolean {
  const steps = director.watch();
  director.write(leader);
  director.wait(2 * director.subject.electionMs);
  const hasEntries = sends(({ rpc }) => rpc.kind === 'append' && rpc.entries.length > 0);
  return steps().some((step) => hasEntries(step) || step.after.log.entries.length > step.before.log.entries.length);
}

function compacts(director: Director, leader: NodeId, followers: readonly NodeId[]): boolean {
  const machine = director.play.machineOf(leader);
  const before = JSON.stringify(machine.disk);
  director.runClocks(leader, ...followers.slice(1));
  director.connect([leader, ...followers.slice(1)]);
  director.write(leader);
  director.wait(director.subject.electionMs);
  const written = JSON.stringify(machine.disk);
  const steps = director.watch();
  director.act({ type: 'snapshot', node: leader });
  director.connect(director.nodes);
  director.wait(director.subject.electionMs);
  const hasSaved = written !== before && JSON.stringify(machine.disk) !== written;
  return (
    hasSaved || steps().some((step) => sends(is('snapshot'))(step) || (step.reported.log?.base.index ?? 0) > MARGIN + 1)
  );
}
