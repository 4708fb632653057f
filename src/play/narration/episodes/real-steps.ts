import { isJoint, membersOf, type NodeId } from '../../../core/raft/types.ts';
import { RecentCommands } from '../../../core/timeline/events/command-tag.ts';
import type { ActionEvent } from '../../../core/timeline/events/event.ts';
import type { Row } from '../../../core/timeline/export/excerpt.ts';
import { listChanged } from '../words/membership-words.ts';

/** `same`: the event continues a step. `action`, `members`: it begins one. Undefined: it says nothing about that. */
export type StepPlace = 'same' | 'action' | 'members' | undefined;

/**
 * Finds the events of a real cluster that are one step for a person, however far apart they are. The parts of a command have its id.
 * A change of members has no action, because it can come from any terminal. It begins with the leader's new configuration, or when
 * the page learns of the new node, in either order. The promotion of a joining node and the end of a joint configuration continue it.
 */
export class RealSteps {
  /** A restart, a join or a joint configuration of this episode lacks its last step. */
  isUnfinished = false;
  readonly #commands = new RecentCommands<true>();
  #commandId: string | undefined;
  /** The nodes that have appeared in this episode, and those whose membership it has changed. */
  readonly #appeared = new Set<NodeId>();
  readonly #changed = new Set<NodeId>();

  place(row: Row): StepPlace {
    const { event } = row.event;
    if (event.type === 'action') return this.#placeAction(event);
    const change = findMemberChange(row);
    if (change === undefined) return undefined;
    const { from, to } = change;
    const isArriving = (id: NodeId): boolean =>
      membersOf(from).includes(id)
        ? this.#changed.has(id) && from.joining?.includes(id) === true && to.voters.includes(id)
        : this.#appeared.has(id);
    return (isJoint(from) && this.#changed.size > 0) || listChanged(change).some(isArriving) ? 'same' : 'members';
  }

  /** Call it for each event, after {@link place}. */
  note(row: Row, beginsEpisode: boolean): void {
    const { event } = row.event;
    if (beginsEpisode) {
      this.#appeared.clear();
      this.#changed.clear();
      this.isUnfinished = false;
    }
    const change = findMemberChange(row);
    if (change !== undefined) {
      for (const id of listChanged(change)) this.#changed.add(id);
      this.isUnfinished = isJoint(change.to) || (change.to.joining ?? []).length > 0;
    }
    if (event.type !== 'action' || event.isInitial === true) return;
    if (event.action.type === 'start-node') {
      this.#appeared.add(event.action.node);
      this.isUnfinished ||= !this.#changed.has(event.action.node);
    }
    if (event.command === undefined) return;
    if (event.command.action.type === 'restart') this.isUnfinished = event.action.type !== 'revive';
    this.#commandId = event.command.id;
    this.#commands.set(event.command, true);
  }

  #placeAction({ action, command }: ActionEvent): StepPlace {
    if (action.type === 'start-node' && this.#changed.has(action.node)) return 'same';
    if (action.type === 'start-node' && this.#appeared.size > 0 && this.#changed.size === 0) return 'same';
    if (command === undefined) return undefined;
    return command.id === this.#commandId || this.#commands.get(command) === true ? 'same' : 'action';
  }
}

/** Undefined unless a leader changes the members with this event. */
export function findMemberChange(row: Row): Parameters<typeof listChanged>[0] | undefined {
  const { actor, event } = row.event;
  if (event.type !== 'configuration-changed') return undefined;
  const leader = row.before.nodes[actor];
  if (leader?.role !== 'leader' || leader.configuration.voters.length === 0) return undefined;
  const change = { from: leader.configuration, to: event.configuration };
  return listChanged(change).length > 0 ? change : undefined;
}
