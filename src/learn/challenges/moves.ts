import { commandRecords } from '../../cluster/commands/catalog.ts';
import type { CommandRecord } from '../../cluster/commands/command-record.ts';
import { commandOf, printCommand } from '../../cluster/commands/print.ts';
import type { Action } from '../../timeline/run/action.ts';

/** The moves of actions that no command writes. Any other such action is no move, because it follows from another one. */
const movesWithoutCommand: Readonly<Partial<Record<Action['type'], string>>> = {
  'set-regions': 'regions',
  'change-message': 'message',
  // Without a region.
  'power-failure': 'kill',
  // Without a property to set.
  'set-links': 'network',
};

function moveOf({ name, move = name, places }: CommandRecord): string | undefined {
  return places.includes('challenge') ? move : undefined;
}

/** The names in `allow` and `forbid`. */
export const moveNames: readonly string[] = [
  ...new Set([...commandRecords.map(moveOf), ...Object.values(movesWithoutCommand)]),
].filter((name) => name !== undefined);

/** Returns undefined if the action is no move of a person. */
export function nameMove(action: Action): string | undefined {
  const printed = printCommand(commandOf(action));
  return printed === undefined ? movesWithoutCommand[action.type] : moveOf(printed.record);
}
