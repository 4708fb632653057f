import type { Command } from '../../cluster/commands/command.ts';
import { describeUndone, runCommand } from '../../cluster/commands/run.ts';
import type { Playground, PlaygroundActions } from './store.ts';

/** Runs a command at the moment shown. Before another run replaces the present one, that is saved. */
export function runOnPage(
  { challenge, clock }: Playground,
  actions: PlaygroundActions,
  command: Command,
): Promise<string> {
  if (command.type === 'undo' && challenge !== undefined) {
    return actions
      .whenShown(() => actions.outOfSight(challenge.undo))
      .then((undone) => describeUndone(undone, clock.lastGroup));
  }
  return actions.change(command, (control) => {
    const run = (): Promise<string> => runCommand(control, command, actions.clusters);
    return command.type === 'reset' ? actions.replaceRun(run) : run();
  });
}
