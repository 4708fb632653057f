import type { NodeId } from '../../raft/types.ts';
import type { Action } from '../../run/action.ts';

/**
 * Names the command that caused an action in a real cluster. There `isolate 2` is a `cut` on each node, and `restart 2` is a `kill`
 * and a `revive`. The page sends the tag with each part, and the nodes repeat it to all pages.
 */
export interface CommandTag {
  /** `kill 1 2` has one id for two actions. */
  readonly id: string;
  /** The action that the person asked for. */
  readonly action: Action;
  /** The action's field `moved`. It travels here, because older nodes refuse an action with an unknown field. */
  readonly moved?: readonly NodeId[];
  /** Set if the command is the switch _Slow motion_. */
  readonly slowMotion?: 'on' | 'off';
  /** Set if the action reverses an earlier one, for _Undo_. */
  readonly isUndo?: true;
  /** Set if no person asked: a machine restarts its node, because its address has changed. */
  readonly isNewAddress?: true;
}

/** The most commands whose later parts a reader of the timeline still recognizes. */
const MAX_RECENT_COMMANDS = 256;

/** Remembers a value for each of the last actions that people asked for. */
export class RecentCommands<Value> {
  readonly #values = new Map<string, Value>();

  get(command: CommandTag): Value | undefined {
    return this.#values.get(keyOf(command));
  }

  set(command: CommandTag, value: Value): void {
    this.#values.set(keyOf(command), value);
    const [oldest = ''] = this.#values.keys();
    if (this.#values.size > MAX_RECENT_COMMANDS) this.#values.delete(oldest);
  }
}

function keyOf({ id, action }: CommandTag): string {
  return `${id} ${action.type} ${'node' in action ? action.node : ''}`;
}
