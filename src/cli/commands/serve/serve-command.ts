import { Option } from 'commander';
import { DEFAULT_CONFIG } from '../../../adapter/server/config/cluster-config.ts';
import { environmentVariables } from '../../../adapter/server/config/environment-variables.ts';
import type { ServeFlags } from './serve.ts';
import type { AddCommand } from '../../terminal/terminal.ts';
import { helpText } from '../../help/help-text.ts';
import { expandNodeNumber } from '../../option-parsers.ts';

const nameWidth = Math.max(...Object.keys(environmentVariables).map((name) => name.length));
const variables = Object.entries(environmentVariables)
  .map(([name, meaning]) => `  ${name.padEnd(nameWidth)}  ${meaning}`)
  .join('\n');

const help = `
The configuration is a YAML file, the same for all nodes. whitewater init writes one, and docs/reference/cluster-yml.md describes all fields.

Environment variables override the file:
${variables}

A node that other machines can reach needs the secrets token and peerSecret, or TLS. On Ctrl-C, a leader transfers its leadership before it stops.

Output with --json: {"type":"listening","node":"n1","url":"…","urls":[…]}. On failure: {"error":"…"}.

Exit codes:
  0  stopped by Ctrl-C, SIGTERM or SIGHUP
  2  invalid configuration, folder or port
  4  the disk failed or the state is corrupt; the last line of the log says what to do`;

/** `whitewater serve`: runs one node in this process. */
export const addServeCommand: AddCommand = (program, terminal, exit, version) => {
  program
    .command('serve')
    .description('Run one node of a cluster, with its HTTP API and the playground')
    .option('--config <file>', 'configuration of the cluster', DEFAULT_CONFIG)
    .option(
      '--id <node>',
      'which node to run, such as n1 (default: the one with an address of this machine)',
      expandNodeNumber,
    )
    .option('--faults', 'allow clients to cut and slow links, and tabs to be members, like faults: true')
    .option('--join', 'start without a cluster and wait for whitewater member add')
    .addOption(new Option('--supervised <version>', 'exchange messages with whitewater cluster').hideHelp())
    .addOption(new Option('--hosted', 'run as a node of whitewater host or join').hideHelp())
    .option('--json', 'print the addresses as JSON')
    .addHelpText('after', helpText(help))
    .action(async (flags: ServeFlags) => {
      // Other commands start faster without the modules of the server.
      const { serve } = await import('./serve.ts');
      exit(await serve(flags, version, terminal));
    });
};
