// A node never gives two votes in a term, however it learned of that term, whichever late replies arrive, and wherever it
// crashes. Each RPC and each reply has its own code for a new term, so one script plays a table of these histories.
//
// n1 promises its vote, to n2 or as the winner to itself. Then a late refusal arrives, or n1 crashes while it enters a
// later term. Then a rival, n4 or n5, asks for the vote of the first term.

import type { NodeId } from '../../../core/raft/types.ts';
import { type Director, type MessageFilter, NotApplicable } from '../director.ts';
import { endOf } from '../program/node-state.ts';
import { isAccepted } from '../program/rpc.ts';
import type { Send, Step } from '../program/step.ts';
import { replyKinds, type Request, requestNames } from '../situations/refusals.ts';
import { rivalAfter, type VoteHistory } from '../situations/second-votes.ts';
import { HeldNetwork, inTerm } from './held-network.ts';
import { canCallsExpire, holdNext } from './late-refusals.ts';
import { crashInSave, elect, exchange, is, restart, usesPreVote } from './moves.ts';
import type { Scenario } from './scenario.ts';
import { leaveBehind } from './snapshots.ts';

const refusedKinds: Partial<Record<VoteHistory['learnsFrom'], Request>> = {
  'vote-refusal': 'vote',
  'append-refusal': 'append',
};

/** n1 sends a request that will be outdated. */
function oldRequest(network: HeldNetwork, kind: Request, to: NodeId): Send {
  return network.get('n1', is(kind, 'n1', to), `n1 sent no ${requestNames[kind]} to ${to}`);
}

/** Delivers the old request of n1 to a node of that term, and returns the refusal. */
function refuse(network: HeldNetwork, kind: Request, request: Send, term: number): Send {
  network.deliver(request);
  const isRefusal: MessageFilter = ({ to, rpc }) =>
    to === 'n1' && replyKinds[kind].includes(rpc.kind) && !isAccepted(rpc);
  const refusal = network.find(request.to, inTerm(term, isRefusal));
  if (refusal !== undefined) return refusal;
  throw new NotApplicable(`a node does not answer an outdated ${requestNames[kind]} with its own term`);
}

/** All nodes enter one term, in which n1 sends requests of that kind. For a snapshot they are there already. */
function begin(director: Director, kind: Request): HeldNetwork {
  if (kind === 'append') elect(director, 'n1');
  const network = new HeldNetwork(director);
  if (kind === 'vote') network.campaign(director.nodes, []);
  return network;
}

/** n2 and the rivals become candidates of a new term, which is returned. */
function advance(network: HeldNetwork, rivals: readonly NodeId[]): number {
  return network.campaign(['n2', ...rivals], rivals.length > 0 ? ['n3'] : ['n3', 'n4']);
}

/** n2 refuses an old request of n1 in a new term, which is returned. */
function learnFromRefusal(network: HeldNetwork, kind: Request, rivals: readonly NodeId[]): number {
  const request = oldRequest(network, kind, 'n2');
  const term = advance(network, rivals);
  network.deliver(refuse(network, kind, request, term));
  network.awaitTerm('n1', term);
  return term;
}

/** n1 votes for n2, or wins. The rivals are candidates of that term, which is returned. */
function promiseVote(
  director: Director,
  network: HeldNetwork,
  { learnsFrom }: VoteHistory,
  rivals: readonly NodeId[],
): number {
  if (learnsFrom === 'election') {
    if (director.stateOf('n1').role === 'leader') {
      // A leader may ignore either candidates or the terms of replies.
      network.deliver(network.voteRequest('n2', 'n1', learnFromRefusal(network, 'append', rivals)));
    }
    const term = network.campaign(['n1', ...rivals], ['n2', 'n3']);
    network.win('n1', term, ['n2', 'n3'], 'n3');
    return term;
  }
  const kind = refusedKinds[learnsFrom];
  const term = kind === undefined ? advance(network, rivals) : learnFromRefusal(network, kind, rivals);
  network.ask('n2', 'n1', term);
  return term;
}

function askAgain(network: HeldNetwork, rival: NodeId, term: number): void {
  network.deliver(network.voteRequest(rival, 'n1', term));
  network.letReact(['n1']);
}

function holdSnapshot(director: Director): Send | undefined {
  leaveBehind(director);
  const snapshots = holdNext(director, is('snapshot', 'n1', 'n3'), 'n1 sent no snapshot');
  director.drop(is('snapshot'));
  // A leader may wait for the replies to its last heartbeats before it sends more.
  exchange(director);
  return snapshots.at(-1);
}

/** One rival asks before the late refusal, and one after it. */
function playLateRefusal(director: Director, history: Extract<VoteHistory, { lateRefusal: unknown }>): void {
  const { lateRefusal: kind, learnsFrom } = history;
  if (learnsFrom === 'election' && canCallsExpire(director.subject)) {
    throw new NotApplicable('a Call ends before its node can win another election');
  }
  const snapshot = kind === 'snapshot' ? holdSnapshot(director) : undefined;
  const network = begin(director, kind);
  const request = snapshot ?? oldRequest(network, kind, 'n3');
  const term = promiseVote(director, network, history, ['n4', 'n5']);
  askAgain(network, 'n4', term);
  // n3 needs the term for its refusal.
  network.deliver(network.voteRequest('n4', 'n3', term));
  network.awaitTerm('n3', term);
  network.deliver(refuse(network, kind, request, term));
  network.letReact(['n1']);
  askAgain(network, 'n5', term);
  if (endOf(director.stateOf('n1').log).term === term) {
    throw new NotApplicable('the no-op of a leader is another reason to refuse the candidates of its term');
  }
}

/** Delivers the message, and n1 crashes in a save of that step, if it has one. Returns true if that was its first save. */
function crashInStep(director: Director, network: HeldNetwork, message: Send): boolean {
  const steps = director.watch();
  const awaitCrash = crashInSave(director, 'n1');
  const isCut = ({ isCutShort }: Step): boolean => isCutShort;
  network.deliver(message);
  if (!steps().some(isCut)) network.letReact(['n1'], isCut);
  if (steps().some(isCut)) awaitCrash();
  else {
    director.act({ type: 'set-disk', nodes: ['n1'], writes: 'kept' });
    restart(director, 'n1');
  }
  return steps().some(({ crash }) => crash?.save === 1);
}

function crashAfterStep(director: Director, network: HeldNetwork, message: Send): void {
  network.deliver(message);
  network.letReact(['n1']);
  restart(director, 'n1');
}

/**
 * A crash loses the messages on their way to n1, so the rival n5 campaigns only afterwards. A crash in the first save leaves
 * the disk as it was, so the same play goes on to a crash after the whole step.
 */
function playCrash(director: Director, history: Extract<VoteHistory, { crashesAt: unknown }>): void {
  const network = begin(director, refusedKinds[history.learnsFrom] ?? 'vote');
  const campaignLate = network.prepareCampaign('n5', ['n3', 'n4']);
  let term = promiseVote(director, network, history, []);
  const rivalAsks = (): void => {
    campaignLate(term);
    askAgain(network, 'n5', term);
  };
  switch (history.crashesAt) {
    case 'request':
      // No crash follows the whole step, because the vote in the later term would hide a lost one.
      crashInStep(director, network, network.voteRequest('n2', 'n1', advance(network, [])));
      break;
    case 'heartbeat': {
      const heartbeat = network.win('n2', advance(network, []), ['n3', 'n4'], 'n1');
      if (!crashInStep(director, network, heartbeat)) break;
      const next = network.next('n2', is('append', 'n2', 'n1'));
      if (next !== undefined) crashAfterStep(director, network, next);
      break;
    }
    case 'append-refusal': {
      const refusal = (): Send => refuse(network, 'append', oldRequest(network, 'append', 'n2'), advance(network, []));
      // The crash ends the open requests of n1, so it must win again. With pre-vote, the rival could not follow it.
      if (!crashInStep(director, network, refusal()) || usesPreVote(director)) break;
      if (director.stateOf('n1').role === 'leader') break;
      rivalAsks();
      network.prepareCampaign('n1', [])(term + 1);
      term = promiseVote(director, network, history, []);
      crashAfterStep(director, network, refusal());
    }
  }
  rivalAsks();
}

function scenarioOf(id: string, title: string, history: VoteHistory): Scenario {
  const shared = { id, title, situation: rivalAfter(history), nodes: 5 };
  if ('lateRefusal' in history) {
    return { ...shared, section: '§5.2', aim: 'votes-twice', play: (director) => playLateRefusal(director, history) };
  }
  return { ...shared, section: 'Figure 2', aim: 'vote-not-saved', play: (director) => playCrash(director, history) };
}

export const secondVotesAfterRefusals: readonly Scenario[] = [
  scenarioOf('votes-once-after-a-vote-refusal', 'Votes once in the term of a refused vote', {
    learnsFrom: 'vote-refusal',
    lateRefusal: 'vote',
  }),
  scenarioOf('votes-once-after-an-append-refusal', 'Votes once in the term of a refused heartbeat', {
    learnsFrom: 'append-refusal',
    lateRefusal: 'append',
  }),
  scenarioOf('keeps-its-vote-after-a-vote-refusal', 'Keeps its vote after a late refusal of a vote', {
    learnsFrom: 'request',
    lateRefusal: 'vote',
  }),
  scenarioOf('keeps-its-vote-as-a-leader', 'Keeps its own vote after a late refusal of a heartbeat', {
    learnsFrom: 'election',
    lateRefusal: 'append',
  }),
];

export const secondVotesAfterCrashes: readonly Scenario[] = [
  scenarioOf('crashes-at-a-later-heartbeat', 'Remembers its vote or the term of a later leader', {
    learnsFrom: 'request',
    crashesAt: 'heartbeat',
  }),
  scenarioOf('crashes-at-a-later-request', 'Remembers its vote or the term of a later candidate', {
    learnsFrom: 'append-refusal',
    crashesAt: 'request',
  }),
  scenarioOf('crashes-at-a-later-refusal', 'Remembers its own vote or the term of a refusal', {
    learnsFrom: 'election',
    crashesAt: 'append-refusal',
  }),
];

export const secondVoteAfterSnapshotRefusal = scenarioOf(
  'keeps-its-vote-after-a-snapshot-refusal',
  'Keeps its vote after a late refusal of a snapshot',
  { learnsFrom: 'append-refusal', lateRefusal: 'snapshot' },
);
