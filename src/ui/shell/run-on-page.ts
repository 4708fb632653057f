import type { ClusterControl } from '../../cluster/cluster-control.ts';
import type { Command } from '../../cluster/commands/parse.ts';
import { runCommand } from '../../cluster/commands/run.ts';
import type { PlaygroundActions } from './store.ts';

/** Runs a command. Before another run replaces the present one, that is saved. */
export function runOnPage(control: ClusterControl, actions: PlaygroundActions, command: Command): Promise<string> {
  const run = (): Promise<string> => runCommand(control, command, actions.clusters);
  return command.type === 'reset' ? actions.replaceRun(run) : run();
}
