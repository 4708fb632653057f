// Each situation is a short script with drawn nodes, terms and lengths. Every draw leads to its moment, so no search is
// needed that could be slow or fail. A script does not know the answer: the node gives it. Many are moments at which
// a broken rule decides otherwise, and a test checks that its decision is among the choices.
//
// The scripts avoid the cases that Figure 2 leaves open. A leader gets only a successful reply of its own term that
// raises a matchIndex. A follower is asked for its commitIndex only if it lacks the last entry of the message, so
// "the last new entry" has one meaning.
//
// A shared link holds only a topic and a seed. Any change to the order of situations or draws changes its questions.
import type { RunConfig } from '../../core/timeline/run/run.ts';
import type { MessageView } from '../../core/timeline/view/view.ts';
import type { Dice } from './dice.ts';
import type { Topic } from './question.ts';
import type { Scene } from './scene.ts';

interface Situation {
  readonly drawSettings?: (dice: Dice) => Partial<RunConfig>;
  /** Returns the message of the question, which still waits. */
  readonly play: (scene: Scene, dice: Dice) => MessageView;
}

/** Afterwards `a` leads, and all nodes have the same committed entries, of its term or an earlier one. */
function start(scene: Scene, dice: Dice, minEntries: number, maxEntries: number): void {
  const first = dice.pick(scene.a, scene.c);
  scene.timeOut(first, dice.roll(0, 1));
  scene.elect(first);
  scene.commit(first, dice.roll(minEntries, maxEntries));
  if (first !== scene.a) scene.elect(scene.a);
}

/** Afterwards `b` leads, and has committed entries with `c`. The log of the follower `a` is longer, and ends in an earlier term. */
function diverge(scene: Scene, dice: Dice): void {
  const committed = dice.roll(1, 2);
  start(scene, dice, 0, 1);
  scene.write(scene.a, dice.roll(committed + 1, 3));
  scene.timeOut(scene.b, dice.roll(0, 1));
  scene.elect(scene.b);
  scene.commit(scene.b, committed, [scene.c]);
}

/** Afterwards `a` leads, and only `c` lacks its last entries. */
function leaveBehind(scene: Scene, dice: Dice): void {
  start(scene, dice, 1, 2);
  scene.commit(scene.a, dice.roll(1, 2), [scene.b]);
}

/** Afterwards `a` leads again, and it alone has some entries of its earlier term. Returns their number. */
function leadAgain(scene: Scene, dice: Dice): number {
  const earlier = dice.roll(1, 2);
  start(scene, dice, 0, 1);
  scene.write(scene.a, earlier);
  scene.deliver(scene.requestVote(scene.c, scene.a));
  scene.elect(scene.a);
  return earlier;
}

const longerButOlderLog: Situation = {
  play: (scene, dice) => {
    diverge(scene, dice);
    return scene.requestVote(scene.a, dice.pick(scene.b, scene.c));
  },
};

const shorterButNewerLog: Situation = {
  play: (scene, dice) => {
    diverge(scene, dice);
    return scene.requestVote(scene.c, scene.a);
  },
};

const shorterLogOfSameTerm: Situation = {
  play: (scene, dice) => {
    start(scene, dice, 0, 1);
    scene.commit(scene.a, 1);
    scene.commit(scene.a, dice.roll(1, 2), [scene.b]);
    scene.timeOut(scene.c, dice.roll(0, 1));
    return scene.requestVote(scene.c, dice.pick(scene.a, scene.b));
  },
};

const voteOfEarlierTerm: Situation = {
  play: (scene, dice) => {
    leaveBehind(scene, dice);
    scene.timeOut(scene.b, dice.roll(0, 1));
    return scene.requestVote(scene.b, dice.pick(scene.a, scene.c));
  },
};

const voteTaken: Situation = {
  play: (scene, dice) => {
    start(scene, dice, 1, 2);
    scene.commit(scene.a, dice.roll(0, 2), dice.pick([scene.c], [scene.b, scene.c]));
    const reply = scene.deliver(scene.requestVote(scene.b, scene.a))?.message;
    const hasVoted = reply?.type === 'request-vote-reply' && reply.granted;
    return scene.requestVote(scene.c, hasVoted ? scene.a : scene.b);
  },
};

const repeatedRequest: Situation = {
  play: (scene, dice) => {
    leaveBehind(scene, dice);
    return scene.deliverAndCopy(scene.requestVote(scene.b, dice.pick(scene.a, scene.c)));
  },
};

const staleCandidate: Situation = {
  play: (scene, dice) => {
    leaveBehind(scene, dice);
    const late = scene.hold(scene.requestVote(scene.b, scene.a));
    scene.timeOut(scene.c, dice.roll(1, 2));
    scene.deliver(scene.requestVote(scene.c, scene.a));
    return late;
  },
};

const voteStillFree: Situation = {
  play: (scene, dice) => {
    leaveBehind(scene, dice);
    scene.deliver(scene.requestVote(scene.c, scene.a));
    return scene.requestVote(scene.b, scene.a);
  },
};

const staleLeader: Situation = {
  play: (scene, dice) => {
    start(scene, dice, 1, 3);
    scene.elect(scene.b, [scene.c]);
    scene.write(scene.a, dice.roll(1, 2));
    return scene.sendAppend(scene.a, scene.c);
  },
};

const missingPreviousEntry: Situation = {
  play: (scene, dice) => {
    leaveBehind(scene, dice);
    scene.elect(scene.b, [dice.pick(scene.a, scene.c)]);
    scene.write(scene.b, dice.roll(1, 2));
    return scene.sendAppend(scene.b, scene.c);
  },
};

const conflictingPreviousEntry: Situation = {
  play: (scene, dice) => {
    diverge(scene, dice);
    scene.elect(scene.c, [dice.pick(scene.a, scene.b)]);
    scene.write(scene.c, 1);
    return scene.sendAppend(scene.c, scene.a);
  },
};

const conflictingEntries: Situation = {
  play: (scene, dice) => {
    start(scene, dice, 1, 1);
    scene.write(scene.a, dice.roll(2, 3));
    scene.elect(scene.b, dice.pick([scene.c], [scene.a, scene.c]));
    scene.write(scene.b, dice.roll(1, 2));
    return scene.sendAppend(scene.b, scene.a);
  },
};

const lateAppend: Situation = {
  play: (scene, dice) => {
    const early = dice.roll(1, 2);
    start(scene, dice, 0, 1);
    scene.write(scene.a, early);
    const late = scene.hold(scene.sendAppend(scene.a, scene.b));
    scene.write(scene.a, dice.roll(1, 3 - early));
    scene.replicate(scene.a, scene.b);
    return late;
  },
};

const partlyKnownEntries: Situation = {
  play: (scene, dice) => {
    const known = dice.roll(1, 2);
    start(scene, dice, 0, 1);
    scene.write(scene.a, known);
    scene.acknowledge(scene.a, scene.b);
    scene.write(scene.a, dice.roll(1, 3 - known));
    return scene.sendAppend(scene.a, scene.b);
  },
};

const appendToCandidate: Situation = {
  play: (scene, dice) => {
    start(scene, dice, 1, 3);
    // After three timeouts, the candidate's term is higher than the leader's.
    scene.timeOut(scene.c, dice.pick(1, 3));
    scene.timeOut(scene.b, dice.roll(0, 1));
    scene.elect(scene.b, [scene.a]);
    scene.write(scene.b, dice.roll(1, 2));
    return scene.sendAppend(scene.b, scene.c);
  },
};

const heartbeatBeforeEnd: Situation = {
  play: (scene, dice) => {
    start(scene, dice, 1, 2);
    scene.write(scene.a, dice.roll(1, 2));
    scene.elect(scene.b);
    return scene.sendAppend(scene.b, scene.a);
  },
};

const completedMajority: Situation = {
  drawSettings: (dice) => ({ nodes: dice.pick(3, 5) }),
  play: (scene, dice) => {
    const later = dice.pick(0, dice.roll(0, 2));
    start(scene, dice, 0, 1);
    scene.write(scene.a, 3 - later);
    const reply = scene.hold(scene.acknowledge(scene.a, scene.b));
    scene.write(scene.a, later);
    if (scene.timeline.config.nodes === 5) scene.replicate(scene.a, scene.c);
    return reply;
  },
};

const noMajority: Situation = {
  drawSettings: (dice) => ({ nodes: dice.pick(4, 5) }),
  play: (scene, dice) => {
    start(scene, dice, 0, 1);
    scene.write(scene.a, dice.roll(2, 3));
    return scene.acknowledge(scene.a, scene.b);
  },
};

const majorityForFewerEntries: Situation = {
  drawSettings: (dice) => ({ nodes: dice.pick(4, 5) }),
  play: (scene, dice) => {
    const shared = dice.roll(1, 2);
    start(scene, dice, 0, 1);
    scene.write(scene.a, shared);
    scene.replicate(scene.a, scene.c);
    scene.write(scene.a, dice.roll(1, 3 - shared));
    return scene.acknowledge(scene.a, scene.b);
  },
};

const majorityOfEarlierTerm: Situation = {
  play: (scene, dice) => {
    const earlier = leadAgain(scene, dice);
    const reply = scene.hold(scene.acknowledge(scene.a, scene.b));
    scene.write(scene.a, dice.roll(2, 3) - earlier);
    return reply;
  },
};

const indirectCommit: Situation = {
  play: (scene, dice) => {
    const earlier = leadAgain(scene, dice);
    scene.write(scene.a, dice.roll(1, 3 - earlier));
    return scene.acknowledge(scene.a, scene.b);
  },
};

const leaderCommitWithinMessage: Situation = {
  play: (scene, dice) => {
    const entries = dice.roll(2, 3);
    const committed = dice.pick(0, dice.roll(1, entries));
    start(scene, dice, 1, 3);
    scene.commit(scene.a, committed, [scene.b]);
    scene.write(scene.a, entries - committed);
    return scene.sendAppend(scene.a, scene.c);
  },
};

const leaderCommitPastMessage: Situation = {
  drawSettings: (dice) => ({ maxEntriesPerAppend: dice.roll(1, 2) }),
  play: (scene, dice) => {
    start(scene, dice, 1, 2);
    scene.commit(scene.a, dice.roll(scene.timeline.config.maxEntriesPerAppend + 1, 3), [scene.b]);
    return scene.sendAppend(scene.a, scene.c);
  },
};

/** A set has each situation of its topic once. */
export const situations: Readonly<Record<Topic, readonly Situation[]>> = {
  votes: [
    longerButOlderLog,
    shorterButNewerLog,
    shorterLogOfSameTerm,
    voteOfEarlierTerm,
    voteTaken,
    repeatedRequest,
    staleCandidate,
    voteStillFree,
  ],
  appends: [
    staleLeader,
    missingPreviousEntry,
    conflictingPreviousEntry,
    conflictingEntries,
    lateAppend,
    partlyKnownEntries,
    appendToCandidate,
    heartbeatBeforeEnd,
  ],
  commits: [
    completedMajority,
    noMajority,
    majorityForFewerEntries,
    majorityOfEarlierTerm,
    indirectCommit,
    leaderCommitWithinMessage,
    leaderCommitPastMessage,
    conflictingPreviousEntry,
  ],
};
