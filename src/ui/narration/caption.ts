import { majorityOf } from '../../base/majority.ts';
import { ruleCatalog, type RuleId } from '../../raft/rule-catalog.ts';
import type { NodeId } from '../../raft/types.ts';
import type { Action } from '../../timeline/run/action.ts';
import { describeAction, explainAction } from '../../timeline/describe/describe-action.ts';
import { describeResult } from '../../timeline/describe/describe-message.ts';
import { countCopies } from '../../timeline/analysis/entry-copies.ts';
import { summarizeOldMessages } from '../../timeline/analysis/old-messages.ts';
import { summarizeSnapshotLoop } from '../../timeline/analysis/snapshot-loop.ts';
import { sidesOf } from '../../timeline/run/links.ts';
import { describeRemedy, spellRemedy } from '../../timeline/analysis/timing-warnings.ts';
import { obstacleOf, presentConfiguration, workingLeader } from '../../timeline/view/membership.ts';
import { nodesOf } from '../../timeline/view/selectors.ts';
import {
  lastIndexOf,
  type LeaderChange,
  type NodeView,
  type RequestView,
  termAt,
  type View,
} from '../../timeline/view/view.ts';
import { isFlooded } from '../state/busy.ts';
import { chipLabel, followedWrites, isCommitted, personalOperation } from './followed-writes.ts';
import { diagnoseShown, type Narrated } from './headline.ts';
import { countVotes, leaderTrouble } from './node-status.ts';
import { capitalize, durationOf, listed, pluralize, shown } from '../../base/text.ts';

/** The latest news in plain words, and the exact rules behind it. */
export interface CaptionText {
  readonly text: string;
  readonly why: readonly string[];
  /** The election that the caption is about, which a person can watch again. */
  readonly change?: LeaderChange;
  /** A leader that cannot commit, to which a person can send a write. */
  readonly oldLeader?: NodeId;
}

/** A caption, and the virtual moment from which it holds. */
type News = CaptionText & { readonly atUs: number };

function cite(...rules: readonly RuleId[]): readonly string[] {
  return rules.map((rule) => `${ruleCatalog[rule].text.slice(0, -1)} (${ruleCatalog[rule].section}).`);
}

/** Returns the caption of a moment. It follows from the view and the actions alone, so the past and pictures have the same one. */
export function captionOf(narrated: Narrated): CaptionText {
  const { view, clock } = narrated;
  if (clock.file?.invariants.length === 0) return { text: 'The nodes of this file send each other messages.', why: [] };
  if (presentConfiguration(view).voters.length === 0) {
    return { text: 'The nodes start, and read their disks.', why: [] };
  }
  const { advice = '', problem } = diagnoseShown(narrated);
  if (problem?.type === 'old-messages') {
    return { text: summarizeOldMessages(problem), why: [advice, ...cite('election-timeout')] };
  }
  if (problem?.type === 'short-lease' || problem?.type === 'short-timeout') {
    const command = clock.real === undefined ? ` The command is “${spellRemedy(problem.remedy)}”.` : '';
    return {
      // The figures would need a third line.
      text: `${capitalize(problem.cause)}. ${describeRemedy(problem.remedy)}`,
      why: [
        advice + command,
        ...(problem.type === 'short-lease' ? cite('lease', 'lease-lost') : cite('election-timeout')),
      ],
    };
  }
  if (problem?.type === 'no-quorum') {
    return { text: tellStuck(view, advice), why: [advice, ...cite('majority', 'commit-majority')] };
  }
  const action = lastAction(narrated);
  if (view.leadership.state !== 'leader') return tellLeaderless(view, action);
  const all = [
    tellElection(view, clock.program !== undefined),
    tellInterruption(view),
    tellOverwrite(view),
    tellRequest(view),
    action && tellAction(view, action),
    problem?.type === 'snapshot-loop'
      ? { atUs: problem.installedUs, text: summarizeSnapshotLoop(problem), why: [advice] }
      : undefined,
  ];
  const latest = all.reduce(
    (best, news) => (news !== undefined && news.atUs >= (best?.atUs ?? -1) ? news : best),
    undefined,
  );
  return (
    latest ?? {
      text: 'The leader sends heartbeats, so that no other node starts an election.',
      why: cite('election-timeout'),
    }
  );
}

/** Says in short why nothing can commit. `advice` is the long form: its first sentence is the problem, and the others say what helps. */
function tellStuck(view: View, advice: string): string {
  const [problem = '', ...remedies] = advice.split(/(?<=\.) /);
  if (problem.includes('leads but')) return problem;
  const start = 'Too few nodes can answer, so nothing new can commit.';
  const hopeless = remedies.find((remedy) => remedy.startsWith('Too many disks'));
  if (hopeless !== undefined) return `${start} ${hopeless}`;
  const [remedy = ''] = remedies;
  // The whole advice would not fit, and a part of it would not help.
  if (remedies.length > 1) return start;
  if (remedy.includes('cut off')) {
    return 'No group of connected nodes is a majority, so nothing new can commit. Heal the cut.';
  }
  return `${start} ${view.world.nodes.length > 9 ? remedy.replace(/^.*? (is|are) /, 'Too many are ') : remedy}`;
}

interface Acted {
  readonly action: Action;
  readonly atUs: number;
}

function lastAction({ timeline, view }: Narrated): Acted | undefined {
  const { actions } = timeline.outline;
  let place = actions.length - 1;
  while ((actions[place]?.index ?? -1) >= view.eventCount) place -= 1;
  return actions[place];
}

/** Lists a few nodes by name, and counts more of them. */
function nameNodes(ids: readonly NodeId[]): string {
  return ids.length > 4 ? `${ids.length} nodes` : listed(ids);
}

function tellLeaderless(view: View, acted: Acted | undefined): CaptionText {
  const campaigning = nodesOf(view).filter(
    ({ id, role }) => role.endsWith('candidate') && view.world.machines[id]?.status === 'up',
  );
  const term = Math.max(...campaigning.map((node) => node.term));
  const candidates = campaigning.filter((node) => node.term === term);
  const [first] = candidates;
  if (view.leadership.state === 'electing' && first !== undefined) {
    const { granted, needed } = countVotes(first);
    const why = [
      ...candidates.flatMap((node) => explainRefusals(view, node)),
      ...cite(first.role === 'candidate' ? 'election-timeout' : 'pre-vote', 'vote-free', 'majority'),
    ];
    if (candidates.length > 1) {
      return {
        text: `${capitalize(nameNodes(candidates.map(({ id }) => id)))} ask for votes at the same time. The first with ${needed} votes wins.`,
        why,
      };
    }
    const question =
      first.role === 'candidate' ? 'asks the others to vote for it' : 'asks whether the others would vote for it';
    return { text: `${first.id} ${question}. It has ${granted} of the ${needed} votes that it needs.`, why };
  }
  const next = 'The first node whose timer runs out asks for votes.';
  const why = cite('election-timeout');
  const former = view.leaderChanges.at(-1)?.leader;
  // The page can attach to a real cluster after its election.
  if (former === undefined && nodesOf(view).some((node) => node.term > 0)) {
    return { text: `No node leads. ${next}`, why };
  }
  if (former === undefined || acted?.action.type === 'power-return') {
    return { text: `The nodes have started, and none of them leads. ${next}`, why };
  }
  const status = view.world.machines[former]?.status;
  if (status !== 'up') {
    return { text: `The leader ${former} is ${status ?? 'gone'}, so its heartbeats have stopped. ${next}`, why };
  }
  if (leaderTrouble(view, former) === 'stuck') {
    return { text: `Most nodes cannot hear the leader ${former} any more. ${next}`, why };
  }
  return { text: `${former} has stopped leading. ${next}`, why };
}

/** Says why each voter that refused a candidate did so. */
function explainRefusals(view: View, candidate: NodeView): readonly string[] {
  const endOf = (node: NodeView) => ({ index: lastIndexOf(node), term: termAt(node, lastIndexOf(node)) ?? 0 });
  const own = endOf(candidate);
  return nodesOf(view)
    .filter(({ id }) => candidate.votes[id] === false)
    .slice(0, 3)
    .map((voter) => {
      const other = endOf(voter);
      const start = `${voter.id} rejected ${candidate.id}’s vote request`;
      if (other.term > own.term) {
        return `${start}: ${candidate.id}’s log ends in term ${own.term}, ${voter.id}’s in term ${other.term} (§5.4.1).`;
      }
      if (other.term === own.term && other.index > own.index) {
        return `${start}: ${candidate.id}’s log ends at index ${own.index}, ${voter.id}’s at ${other.index} (§5.4.1).`;
      }
      const hasVoted = voter.term === candidate.term && voter.votedFor !== undefined && voter.votedFor !== candidate.id;
      return hasVoted ? `${start}: it has voted for ${voter.votedFor} in term ${voter.term} (§5.2).` : `${start}.`;
    });
}

/** The leader of a program need not commit anything before it gets a write, so its first commit does not end an outage. */
function tellElection(view: View, isProgram: boolean): News | undefined {
  const change = view.leaderChanges.at(-1);
  if (change === undefined) return undefined;
  const { leader, term, electedUs: atUs, lostUs, committedUs } = change;
  const old = nodesOf(view).find(
    ({ id }) => leaderTrouble(view, id) === 'old' && view.world.machines[id]?.status === 'up',
  );
  if (old !== undefined) {
    const text = `${leader} won the election for term ${term}. ${old.id} has not heard of it, and still believes that it leads.`;
    return { atUs, text, why: cite('commit-majority', 'higher-term'), change, oldLeader: old.id };
  }
  if (lostUs === 0) {
    const rest =
      view.world.nodes.length === 1
        ? 'It needed only its own vote.'
        : 'Its heartbeats keep the timers of the others from running out.';
    return { atUs, text: `${leader} won the election. ${rest}`, why: cite('majority', 'election-timeout'), change };
  }
  const cause = change.noQuorumUs === undefined ? 'The change of leader' : 'A lost quorum';
  const cost =
    committedUs === undefined || isProgram
      ? ''
      : ` ${cause} stopped all writes for ${durationOf(committedUs - lostUs)}.`;
  return {
    atUs,
    text: `${leader} won the election for term ${term}.${cost}`,
    why: cite('majority', 'log-behind'),
    change,
  };
}

/** An outage after which the leader stayed. */
function tellInterruption({ interruptions }: View): News | undefined {
  const last = interruptions.at(-1);
  if (last === undefined) return undefined;
  const { fromUs, toUs: atUs, transferTo } = last;
  const cause = transferTo === undefined ? 'The outage' : `The failed transfer to ${transferTo}`;
  const text = `${cause} stopped all writes for ${durationOf(atUs - fromUs)}. The leader did not change.`;
  return { atUs, text, why: transferTo === undefined ? cite('commit-majority') : cite('transfer', 'transfer-timeout') };
}

function tellOverwrite(view: View): News | undefined {
  const atUs = Math.max(...nodesOf(view).map(({ overwritten }) => overwritten.last()?.atUs ?? -1));
  const node = nodesOf(view).find(({ overwritten }) => overwritten.last()?.atUs === atUs);
  if (node === undefined) return undefined;
  const entries = node.overwritten.filter((one) => one.atUs === atUs).map(({ entry }) => entry);
  const write = entries.map(personalOperation).find((operation) => operation !== undefined && operation.type !== 'get');
  const what = write === undefined ? pluralize(entries.size, 'entry', 'entries') : chipLabel(write);
  return {
    atUs,
    text: entries.some((entry) => isCommitted(view, entry))
      ? `${node.id} drops ${what}, although it was committed. Raft forbids that.`
      : `${node.id} drops ${write === undefined ? `${what} without a commit` : `its uncommitted copy of ${what}`}, and takes the leader’s entries.`,
    why: cite('overwrite-conflict'),
  };
}

function tellRequest(view: View): News | undefined {
  const request = view.requests.last();
  if (request === undefined) return undefined;
  if (isFlooded(view)) {
    const text = 'Requests arrive faster than one can follow. The leader copies each write to the others.';
    return { atUs: request.submittedUs, text, why: cite('pipelining', 'commit-majority') };
  }
  const { operation, outcome, submittedUs, endedUs = submittedUs } = request;
  const label = chipLabel(operation);
  if (outcome?.type === 'failed') {
    return {
      atUs: endedUs,
      text: `${label} failed, and changed nothing.`,
      why: [capitalize(outcome.reason).replace(/\.?$/, '.')],
    };
  }
  if (operation.type === 'get') return tellRead(request);
  const [{ entry } = { entry: undefined }] = followedWrites(view);
  const copies = entry && countCopies(view, entry.index, entry.term);
  const holder = nodesOf(view).find(({ role, term }) => role === 'leader' && term === entry?.term);
  if (outcome?.type === 'committed') {
    const why = [`It is entry ${outcome.index} of the log.`, ...cite('commit-majority')];
    if (outcome.result.type !== 'ok') {
      return { atUs: endedUs, text: `${label} changed nothing: ${describeResult(outcome.result)}.`, why };
    }
    const where =
      copies === undefined || copies.held < copies.needed
        ? 'a majority has'
        : copies.voters === 1
          ? 'the only node has'
          : `${copies.held} of ${copies.voters} nodes have`;
    return { atUs: endedUs, text: `${label} is safe: ${where} it on disk.`, why };
  }
  if (holder !== undefined && copies !== undefined && leaderTrouble(view, holder.id) !== undefined) {
    const text = `${holder.id} took ${label}, but cannot commit it: it gets only ${copies.held} of the ${copies.needed} copies that it needs.`;
    return { atUs: endedUs, text, why: cite('commit-majority', 'overwrite-conflict') };
  }
  if (outcome !== undefined) {
    const why = [
      'A write succeeds when its entry is committed and applied. Without an answer its outcome is unknown (§8).',
    ];
    return {
      // If its entry was overwritten since, that says more.
      atUs: entry === undefined ? submittedUs : endedUs,
      text: `${label} got no answer in time, so you cannot know whether it was written.`,
      why,
    };
  }
  if (holder === undefined || copies === undefined) {
    return {
      atUs: submittedUs,
      text: `${label} is on its way to ${operation.node ?? 'the leader'}.`,
      why: ['Clients send writes to the leader. A node that does not lead names the leader (§8).'],
    };
  }
  const text =
    holder.commitIndex >= (entry?.index ?? 0)
      ? `${label} is safe: ${copies.held} of ${copies.voters} nodes have it on disk.`
      : `${holder.id} copies ${label} to the others. It is safe when ${copies.needed} of ${copies.voters} nodes have it on disk.`;
  return { atUs: submittedUs, text, why: cite('log-matches', 'commit-majority') };
}

function tellRead({ operation: { key }, outcome, submittedUs, endedUs = submittedUs }: RequestView): News {
  const why = [
    'A read must see every write that was committed before it, so the leader first confirms that it still leads (§8).',
  ];
  if (outcome?.type !== 'committed') {
    return {
      atUs: endedUs,
      text: outcome === undefined ? `You ask for ${shown(key)}.` : `The read of ${shown(key)} got no answer in time.`,
      why,
    };
  }
  const { result, via } = outcome;
  const answer =
    result.type !== 'ok'
      ? `${capitalize(describeResult(result))}.`
      : result.value === undefined
        ? `${shown(key)} has no value.`
        : `${shown(key)} is ${shown(result.value)}.`;
  if (via === 'stale') {
    return { atUs: endedUs, text: `${answer} One node answered alone, so that may be out of date.`, why };
  }
  return { atUs: endedUs, text: `You read: ${answer}`, why: via === 'lease' ? cite('lease') : why };
}

function tellAction(view: View, { action, atUs }: Acted): News {
  const why = [explainAction(action)];
  const leader = workingLeader(view);
  const { voters } = presentConfiguration(view);
  const enough = `The others go on, because ${majorityOf(voters.length)} of ${voters.length} are enough.`;
  switch (action.type) {
    case 'kill':
    case 'pause':
      return {
        atUs,
        text: `${action.node} is ${action.type === 'kill' ? 'down' : 'paused'}. ${enough}`,
        why: [...why, ...cite('commit-majority')],
      };
    case 'revive':
    case 'restart':
    case 'resume': {
      const node = view.nodes[action.node];
      if (node?.halted !== undefined) {
        return {
          atUs,
          text: `${action.node} refuses to start, because it cannot trust its state.`,
          why: [node.halted],
        };
      }
      if (leader !== undefined && obstacleOf(view, presentConfiguration(view), action.node, leader.id) === 'cut-off') {
        return { atUs, text: `${action.node} is back, but cut off from the leader.`, why };
      }
      const isBehind = node?.leader !== leader?.id || (node?.commitIndex ?? 0) < (leader?.commitIndex ?? 0);
      const state =
        isBehind && view.world.load === undefined
          ? 'It waits for the leader to send what it has missed.'
          : `It follows ${leader?.id} and has what it missed.`;
      const text =
        action.node === leader?.id
          ? `${action.node} is back, and still leads.`
          : `${action.node} is back. ${view.world.load === undefined ? state : 'The leader sends it what it has missed.'}`;
      return { atUs, text, why: [...why, ...cite('next-index-back-off')] };
    }
    case 'split':
    case 'isolate': {
      const away = sidesOf(view.world).flatMap((side) => (side.includes(leader?.id ?? '') ? [] : side));
      if (away.length === 0) break;
      return {
        atUs,
        text: `${capitalize(nameNodes(away))} ${away.length === 1 ? 'is' : 'are'} cut off, and cannot win an election. ${leader?.id} keeps its majority.`,
        why: cite('majority', 'commit-majority'),
      };
    }
    case 'heal':
      if (view.world.cuts.size > 0) break;
      return {
        atUs,
        text: 'The links work again. The running nodes learn of the newest term, and the leader repairs their logs.',
        why: cite('higher-term', 'overwrite-conflict'),
      };
    case 'set-load':
      return {
        atUs,
        text:
          action.load === undefined
            ? 'The load has stopped.'
            : `${pluralize(action.load.clients, 'client')} keep the cluster busy. Kill the leader to see what that costs them.`,
        why,
      };
    default:
  }
  return { atUs, text: `Last action: ${describeAction(action)}.`, why };
}
