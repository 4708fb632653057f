import type { RuleId } from '../../raft/rule-catalog.ts';
import { membersOf, type NodeId } from '../../raft/types.ts';
import { findLeaders } from '../../timeline/account/leaders.ts';
import { listReached } from '../../timeline/account/network.ts';
import type { Situation } from '../../timeline/account/situation.ts';
import type { Row } from '../../timeline/export/excerpt.ts';
import { nodesOf } from '../../timeline/view/selectors.ts';
import type { NodeView, View } from '../../timeline/view/view.ts';
import type { NoteFact, StepDownCause } from './fact.ts';

/** Finds out why a leader stepped down, or why nodes that returned did not depose it. */
export class StepDownReader {
  readonly #note: NoteFact;
  readonly #run: Pick<Situation, 'config' | 'origin'>;
  /** The nodes that actions have brought into the reach of the working leader of `term`, with a higher term. */
  #returned: { readonly term: number; readonly nodes: readonly NodeId[]; readonly index: number } | undefined;

  constructor(note: NoteFact, run: Pick<Situation, 'config' | 'origin'>) {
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
      event.type === 'term-advanced' ? this.#explainTerm(row.before, leader, event) : this.#explainRule(leader, event.rule);
    this.#note({ type: 'step-down', node: actor, term: leader.term, cause }, cause.type === 'return' ? [this.#returned?.index] : []);
  }

  #seeReturns({ index, before, after }: Row): void {
    const { config, origin } = this.#run;
    const leader = findLeaders({ config, view: before }).find(({ state }) => state === 'working');
    if (leader === undefined || origin !== 'simulator') return;
    const { id, term } = leader;
    const [stayed, reached] = [listReached(before, id), listReached(after, id)];
    const arrived = reached.flatMap((node) => (stayed.includes(node) ? [] : (after.nodes[node] ?? [])));
    const earlier = this.#returned?.term === term ? this.#returned.nodes.filter((node) => reached.includes(node)) : [];
    const higher = arrived.filter((node) => node.term > term).map((node) => node.id);
    const nodes = [...earlier, ...higher];
    this.#returned = { term, nodes, index: higher.length > 0 ? index : (this.#returned?.index ?? index) };
    const quiet = arrived.filter((node) => node.role === 'pre-candidate' && node.term === term).map((node) => node.id);
    if (quiet.length > 0 && nodes.length === 0) this.#note({ type: 'quiet-return', nodes: quiet, leader: id, term });
  }

  /** The sender of a term need not have begun it, so the cause is the node that won it, returned with it, or campaigns in it. */
  #explainTerm(view: View, leader: NodeView, { term, from }: { readonly term: number; readonly from: NodeId }): StepDownCause {
    const winner = view.leaderChanges.find((change) => change.term === term);
    if (winner !== undefined) return { type: 'new-leader', by: winner.leader, term };
    const returned = this.#returned?.term === leader.term ? this.#returned.nodes : [];
    const by = [from, ...returned].find((id) => returned.includes(id) && view.nodes[id]?.term === term);
    if (by !== undefined) return { type: 'return', by, term, returned };
    const sender = view.nodes[from];
    if (sender === undefined || sender === leader || this.#run.origin === 'program') return { type: 'unknown' };
    const candidate = [sender, ...nodesOf(view)].find((node) => node.term === term && node.votedFor === node.id);
    if (candidate === undefined) return { type: 'higher-term', by: from, term };
    if (candidate.id === leader.transferTo) return { type: 'transfer', by: candidate.id, term };
    const isRemoved = !membersOf(leader.configuration).includes(candidate.id) && candidate.commitIndex <= leader.commitIndex;
    return { type: isRemoved ? 'removed-node' : 'candidate', by: candidate.id, term };
  }

  #explainRule({ id, configuration }: NodeView, rule: RuleId): StepDownCause {
    if (this.#run.origin === 'program') return { type: 'unknown' };
    if (rule === 'removed-leader') return { type: 'own-removal', isLearner: configuration.learners.includes(id) };
    return { type: rule === 'quorum-lost' || rule === 'lease-lost' ? rule : 'unknown' };
  }
}
