import type { RuleId } from '../../../core/raft/rule-catalog.ts';
import { isVoter, membersOf, type NodeId } from '../../../core/raft/types.ts';
import { endOfLog } from '../../cluster-state/elections.ts';
import { findLeaders } from '../../cluster-state/leaders.ts';
import { listReached } from '../../cluster-state/network.ts';
import type { ViewContext } from '../../cluster-state/view-context.ts';
import type { Row } from '../../../core/timeline/export/excerpt.ts';
import { nodesOf } from '../../../core/timeline/view/selectors.ts';
import type { NodeView, View } from '../../../core/timeline/view/view.ts';
import type { NoteFact, StepDownCause } from './fact.ts';

/** The action `index` brought a node with `term` into the reach of the working leader of the lower `leaderTerm`. */
interface Return {
  readonly id: NodeId;
  readonly term: number;
  readonly leaderTerm: number;
  readonly index: number;
}

/** Finds out why a leader stepped down, or why nodes that returned did not depose it. */
export class StepDownReader {
  readonly #note: NoteFact;
  readonly #run: Pick<ViewContext, 'config' | 'origin'>;
  #returns: readonly Return[] = [];

  constructor(note: NoteFact, run: Pick<ViewContext, 'config' | 'origin'>) {
    this.#note = note;
    this.#run = run;
  }

  see(row: Row): void {
    const { actor, event } = row.event;
    if (event.type === 'action' && event.action.type !== 'request') this.#seeReturns(row);
    if (event.type !== 'term-advanced' && event.type !== 'became-follower') return;
    const leader = row.before.nodes[actor];
    if (leader?.role !== 'leader') return;
    const cause =
      event.type === 'term-advanced'
        ? this.#explainTerm(row.before, leader, event)
        : this.#explainRule(row.before, leader, event.rule);
    const arrival = this.#returns.find(({ id }) => cause.type === 'return' && id === cause.by);
    this.#note({ type: 'step-down', node: actor, term: leader.term, cause }, [arrival?.index]);
  }

  #seeReturns({ index, before, after }: Row): void {
    const { config, origin } = this.#run;
    const leader = findLeaders({ config, view: before }).find(({ state }) => state === 'working');
    if (leader === undefined || origin !== 'simulator') return;
    const { id, term } = leader;
    const [stayed, reached] = [listReached(before, id), listReached(after, id)];
    const arrived = reached.flatMap((node) => (stayed.includes(node) ? [] : (after.nodes[node] ?? [])));
    this.#returns = [
      ...this.#returns.filter((one) => one.leaderTerm === term && stayed.includes(one.id) && reached.includes(one.id)),
      ...arrived
        .filter((node) => node.term > term)
        .map((node) => ({ id: node.id, term: node.term, leaderTerm: term, index })),
    ];
    const quiet = arrived.filter((node) => node.role === 'pre-candidate' && node.term === term).map((node) => node.id);
    if (quiet.length > 0 && this.#returns.length === 0) {
      this.#note({ type: 'quiet-return', nodes: quiet, leader: id, term });
    }
  }

  /** The sender of a term need not have begun it, so the cause is the node that won it, returned with it, or campaigns in it. */
  #explainTerm(
    view: View,
    leader: NodeView,
    { term, from }: { readonly term: number; readonly from: NodeId | undefined },
  ): StepDownCause {
    const winner = view.leaderChanges.find((change) => change.term === term);
    const sender = view.nodes[from ?? ''];
    if (winner !== undefined && !hasVotedForLoser(sender, winner.leader, term)) {
      return { type: 'new-leader', by: winner.leader, term };
    }
    const returns = this.#returns.filter(({ leaderTerm }) => leaderTerm === leader.term);
    const carriers = returns.filter(
      (one) => one.term <= term && (one.id === from || view.nodes[one.id]?.term === term),
    );
    const by = carriers.find(({ id }) => id === from) ?? carriers[0];
    if (by !== undefined) return { type: 'return', by: by.id, term: by.term, returned: returns.map(({ id }) => id) };
    if (sender === undefined || sender === leader || this.#run.origin === 'program') return { type: 'unknown' };
    const candidate = [view.nodes[sender.votedFor ?? sender.id] ?? sender, ...(winner ? [] : nodesOf(view))].find(
      (node) => node.term === term && node.votedFor === node.id,
    );
    if (candidate === undefined) return { type: 'higher-term', by: sender.id, term };
    if (candidate.id === leader.transferTo) return { type: 'transfer', by: candidate.id, term };
    // A later leader can have added a node that this one does not know.
    const isRemoved =
      !membersOf(leader.configuration).includes(candidate.id) && endOfLog(candidate).term <= leader.term;
    return { type: isRemoved ? 'removed-node' : 'candidate', by: candidate.id, term };
  }

  #explainRule(view: View, { id, configuration, log, commitIndex }: NodeView, rule: RuleId): StepDownCause {
    if (this.#run.origin === 'program') return { type: 'unknown' };
    // With this rule broken, it may have dropped the entry that made it a voter.
    if (view.sabotages?.includes('new-leader-drops-tail') === true && !isVoter(configuration, id)) {
      return { type: 'unknown' };
    }
    // With a broken rule, it leaves before the commit.
    if (rule === 'removed-leader' && !log.some(({ type, index }) => type === 'configuration' && index > commitIndex)) {
      return { type: 'own-removal', isLearner: configuration.learners.includes(id) };
    }
    return { type: rule === 'quorum-lost' || rule === 'lease-lost' ? rule : 'unknown' };
  }
}

/** Returns true if a node has voted for another candidate of that term, and knows no leader. Both sides of a partition can begin the same term. */
function hasVotedForLoser(node: NodeView | undefined, winner: NodeId, term: number): boolean {
  return node?.term === term && (node.votedFor ?? winner) !== winner && node.leader === undefined;
}
