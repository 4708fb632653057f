import type { Command } from '../../cluster/commands/command.ts';
import { describeUndone, runCommand } from '../../cluster/commands/run.ts';
import type { Playground, PlaygroundActions } from './store.ts';

/** Runs a command. Before another run replaces the present one, that is saved. */
export function runOnPage(
  { control, challenge }: Playground,
  actions: PlaygroundActions,
  command: Command,
): Promise<string> {
  if (command.type === 'undo' && challenge !== undefined) return challenge.undo().then(describeUndone);
  const run = (): Promise<string> => runCommand(control, command, actions.clusters);
  return command.type === 'reset' ? actions.replaceRun(run) : run();
}
