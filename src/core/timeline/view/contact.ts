import type { NodeId } from '../../raft/types.ts';
import type { NodeStateReport, TimelineEvent } from '../events/event.ts';
import { followAbsence } from './absence.ts';
import { type Draft, nodeDraft, type View } from './view.ts';

// The record of what a page has heard is part of its timeline, so views and exports have it too. A node is heard from its state report
// on, until an event `stream-changed` says that its events are late or lost. A kill ends the silence, because it explains it.
// The record begins before the first report, and has each node that the page has not heard yet as lost: see `Hearing.begin`.
// Each claim that something did not happen must hold whatever the nodes out of sight did.
// etcd and the files of 0.8.0 have no such events. There a silence begins only when the page gives up the node.

/** Returns true for the event with which the page stops waiting for a node. */
export function isOverdueNote({ event }: TimelineEvent): boolean {
  return event.type === 'stream-changed' && event.state === 'late';
}

/** Returns true for a real node whose state the page does not know: its events are late, or lost until its next report. It may be running. */
export function isOutOfSight({ nodes, world }: Pick<View, 'nodes' | 'world'>, id: NodeId): boolean {
  const machine = world.machines[id];
  return machine?.isUnreachable === true || (machine?.status === 'up' && nodes[id]?.silence !== undefined);
}

/** Returns true if the node has an entry of a leader. The entries with which a cluster is founded have term 0. */
export function showsFormerLeader({ base, entries }: NodeStateReport): boolean {
  return (entries.at(-1) ?? base).term > 0;
}

/** Notes when the page loses a node, and what the other nodes prove about it. */
export function foldContact(draft: Draft, timed: TimelineEvent): void {
  const { actor, event, happenedUs } = timed;
  draft.absence = followAbsence(draft.absence, timed);
  const { atUs, nodes, leadership, world } = draft;
  // The page can know of a node's end before it has the events from before that. They give it no role.
  const isPosthumous =
    happenedUs !== undefined && world.machines[actor]?.status === 'down' && !isOutOfSight(draft, actor);
  const stopped = isPosthumous ? nodeDraft(draft, actor) : undefined;
  if (stopped !== undefined) Object.assign(stopped, { role: 'follower', leader: undefined });
  switch (event.type) {
    case 'action': {
      const { action } = event;
      if (action.type === 'kill') endSilence(draft, action.node);
      if (action.type === 'crash' && action.isUnreachable === true) startSilence(draft, action.node, false);
      // A commit says nothing about the time after the next fault.
      if (action.type !== 'request' && leadership.proof !== undefined) {
        draft.leadership = { ...leadership, proof: undefined };
      }
      return;
    }
    case 'stream-changed':
      draft.hasHearing = true;
      return event.state === 'live' ? endSilence(draft, actor) : startSilence(draft, actor, event.state === 'late');
    case 'started':
    case 'state-report':
      // A late report says nothing about the present.
      if (nodes[actor]?.silence?.isLate !== true) endSilence(draft, actor);
      return;
    case 'message-received': {
      const silence = nodes[event.from]?.silence;
      if (silence === undefined || happenedUs !== undefined || event.messageType !== 'append-entries-reply') return;
      const node = nodeDraft(draft, event.from);
      if (node !== undefined) node.silence = { ...silence, answer: { leader: actor, atUs } };
      return;
    }
    case 'commit-advanced':
      if (
        leadership.state === 'unknown' &&
        nodes[actor]?.role === 'leader' &&
        happenedUs === undefined &&
        !isOutOfSight(draft, actor)
      ) {
        draft.leadership = { ...leadership, proof: { leader: actor, atUs } };
      }
      return;
    default:
  }
}

function startSilence(draft: Draft, id: NodeId, isLate: boolean): void {
  const machine = draft.world.machines[id];
  const node = machine?.status === 'down' && machine.isUnreachable !== true ? undefined : nodeDraft(draft, id);
  if (node === undefined) return;
  const known = draft.hasHearing && node.silence;
  node.silence = { ...known, sinceUs: known?.sinceUs ?? node.silentSinceUs ?? draft.atUs, isLate };
}

function endSilence(draft: Draft, id: NodeId): void {
  const node = draft.nodes[id]?.silence && nodeDraft(draft, id);
  if (node !== undefined) node.silence = undefined;
}
