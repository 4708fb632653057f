import type { AddCommand } from '../../terminal/terminal.ts';
import { InvalidArgumentError } from 'commander';
import type { NodeId } from '../../../core/raft/types.ts';
import type { RecoverFlags, RestoreFlags } from './recover.ts';
import { isNodeName } from '../../../adapter/server/config/cluster-config.ts';
import { helpText } from '../../help/help-text.ts';
import { expandPatterns } from '../../files/file-patterns.ts';
import { expandNodeNumber } from '../../option-parsers.ts';

const recoverHelp = `
Use this if half of the voters or more have lost their disks for good, or if the term is so large that no leader can be elected. If
fewer disks are lost, use whitewater member replace instead, which loses nothing. That needs a leader, and an unfinished
membership change can prevent its election. The report then says so.

Stop all nodes first. Give the data folders that are left: of single nodes (data/n1), or a folder with several of them (data).

Without --into, it only reports what each folder holds, and which acknowledged or perhaps acknowledged writes it lacks. It never
changes the folders.

With --into, it creates a new cluster of one node that continues with the data of the best folder. Start that node, then add others
with empty folders. Nodes cannot join it with their old data.

Exit codes:
  0  done
  1  no folder can be used, a node still runs, or --from must name a folder
  2  invalid option or folder`;

const restoreHelp = `
Use this if all disks are lost, or to get the keys of an earlier time. If some disks are left, whitewater recover saves newer writes.

The new cluster has one node with all keys of the backup. So restore on one machine only. Start that node, then add others with empty folders.

Exit codes:
  0  done
  1  the file is damaged or not a backup
  2  invalid option, file or folder`;

/** `whitewater recover` and `restore`: create a new cluster from data folders or from a backup. */
export const addRecoverCommands: AddCommand = (program, terminal, exit) => {
  program
    .command('restore <file>')
    .description('Create a new cluster from a backup')
    .requiredOption('--into <folder>', 'the new data folder')
    .option('--node <node>', 'name of the node (default: n1)', parseNodeName)
    .option('--cluster <name>', 'name of the new cluster (default: that of the old one)')
    .option('--json', 'print JSON')
    .addHelpText('after', helpText(restoreHelp))
    .action(async (file: string, flags: RestoreFlags) => {
      // Other commands start faster without the modules of a node's disk.
      const { restore } = await import('./recover.ts');
      exit(await restore(file, flags, terminal));
    });
  program
    .command('recover <folders...>')
    .description('Create a new cluster from the data folders that are left after a majority is lost')
    .option('--into <folder>', 'create a new cluster in this new data folder')
    .option('--from <folder>', 'continue with this folder instead of the best one')
    .option('--node <node>', 'name of the new node (default: that of the old one)', parseNodeName)
    .option('--json', 'print JSON')
    .addHelpText('after', helpText(recoverHelp))
    .action(async (folders: readonly string[], flags: RecoverFlags) => {
      const { recover } = await import('./recover.ts');
      exit(await recover(await expandPatterns(folders), flags, terminal));
    });
};

function parseNodeName(text: string): NodeId {
  const name = expandNodeNumber(text);
  if (isNodeName(name)) return name;
  throw new InvalidArgumentError('It must be n and a number, such as n1.');
}
