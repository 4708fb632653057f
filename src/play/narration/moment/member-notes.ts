import { majorityOf } from '../../../core/base/majority.ts';
import { listed, pluralize } from '../../../core/base/text.ts';
import { type Configuration, isJoint, type NodeId } from '../../../core/raft/types.ts';
import { findDisagreement, findUncommittedEntry } from '../../cluster-state/configurations.ts';
import { isSameData } from '../../../core/run/world.ts';
import { membershipIn, presentConfiguration } from '../../../core/timeline/view/membership.ts';
import type { NodeView, View } from '../../../core/timeline/view/view.ts';
import { nameNodes, verbFor } from '../names/node-names.ts';
import { membershipNow } from './node-status.ts';

/** Says what a node is to the cluster, and then what its own configuration says. The two can differ (thesis §4.1). */
export function describeMembership(view: View, node: NodeView): readonly string[] {
  const standing = describeStanding(view, node);
  if (node.configuration.voters.length === 0) return [standing ?? describePart(node.id, presentConfiguration(view))];
  const isDown = view.world.machines[node.id]?.status === 'down';
  const leadsAsLearner = !isDown && node.role === 'leader' && membershipIn(node.configuration, node.id) === 'learner';
  const part =
    standing ??
    (leadsAsLearner
      ? 'Has no vote, but leads until it commits its demotion (thesis §4.2.2).'
      : describePart(node.id, node.configuration));
  // A crash can have lost the entry of the configuration that the node last used.
  if (isDown) return [part];
  return [part, ...listMembers(view, node), ...describeCommit(view, node), ...describeOthers(view, node.id)];
}

/** Undefined for a member that counts, because its own configuration then says the rest. */
function describeStanding(view: View, node: NodeView): string | undefined {
  switch (membershipNow(view, node.id)) {
    case 'starting':
      return 'Starting: no configuration is known yet.';
    case 'new-disk':
      return 'Has a disk that the cluster does not know, so it neither votes nor counts. To re-admit it, use Membership in its menu.';
    case 'leaving':
      return 'Its removal is not committed yet.';
    case 'removed':
      return node.isRemoved
        ? 'Removed from the cluster. It knows that, so it starts no elections (thesis §4.2.3).'
        : 'Removed from the cluster.';
    case 'outsider':
      return 'Not a member. Waits for a leader that adds it.';
    case 'joining':
    case 'learner':
    case 'voter':
    case 'incoming':
    case 'outgoing':
      return undefined;
  }
}

function describePart(id: NodeId, configuration: Configuration): string {
  const { voters, outgoing, joining = [] } = configuration;
  const joint = `It needs ${nameMajority(outgoing)} and ${nameMajority(voters)} for a decision (§6).`;
  switch (membershipIn(configuration, id)) {
    case 'outsider':
      return 'Its own configuration does not name it.';
    case 'learner':
      return joining.includes(id)
        ? 'Receives the log, and gets a vote once it has caught up (thesis §4.2.1).'
        : 'Receives the log as a learner (thesis §4.2.1).';
    case 'voter':
      return isJoint(configuration)
        ? `Votes in both configurations. ${joint}`
        : `One of ${pluralize(voters.length, 'voter')}; a majority is ${majorityOf(voters.length)}.`;
    case 'incoming':
      return `Votes only in the new configuration. ${joint}`;
    case 'outgoing':
      return `Votes only in the old configuration. ${joint}`;
  }
}

function nameMajority(voters: readonly NodeId[]): string {
  return `${majorityOf(voters.length)} of ${listed(voters)}`;
}

/** Empty if the node takes all nodes for voters, and is right. */
function listMembers(view: View, { id, configuration }: NodeView): readonly string[] {
  const { voters, outgoing, learners } = configuration;
  const countsAll = outgoing.length === 0 && isSameData(voters.toSorted(), view.world.nodes.toSorted());
  if (countsAll && membershipNow(view, id) === 'voter') return [];
  return Object.entries({ Voters: voters, 'Old voters': outgoing, Learners: learners }).flatMap(([name, ids]) =>
    ids.length === 0 ? [] : `${name} in its own configuration: ${listed(ids)}.`,
  );
}

function describeCommit(view: View, node: NodeView): readonly string[] {
  const entry = findUncommittedEntry(view, node);
  return entry === undefined ? [] : [`It uses the configuration of entry ${entry.index}, which is not committed.`];
}

function describeOthers(view: View, id: NodeId): readonly string[] {
  const camps = findDisagreement(view);
  if (!camps.some(({ nodes }) => nodes.includes(id))) return [];
  const others = camps.flatMap(({ nodes }) => (nodes.includes(id) ? [] : nodes));
  return [`Its configuration differs from ${verbFor(others, 'that', 'those')} of ${nameNodes(others, 5)}.`];
}
