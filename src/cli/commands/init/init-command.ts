import { DEFAULT_PORT } from '../../../adapter/supervisor/local-defaults.ts';
import { DEFAULT_CONFIG } from '../../../adapter/server/config/cluster-config.ts';
import { helpText } from '../../help/help-text.ts';
import type { InitFlags } from './init.ts';
import type { AddCommand } from '../../terminal/terminal.ts';

const help = `
Each host becomes one node: n1, n2 and so on. A host is an IP address or a name, with an optional port (default: ${DEFAULT_PORT}). A repeated host gets the next port.

The file contains a new token and a new peer secret, so only you can read it. On Windows, it inherits the permissions of its folder instead. An existing file is never replaced.

Unless all hosts are loopback addresses, it also contains a certificate authority, and the nodes use TLS.

Output with --json: {"config":"cluster.yml","nodes":[{"node":"n1","address":"10.0.0.1:4101"},…]}. On failure: {"error":"…"}.

Exit codes:
  0  done
  2  invalid host, or the file exists or cannot be written`;

/** `whitewater init`: writes the configuration for `whitewater serve`. */
export const addInitCommand: AddCommand = (program, terminal, exit) => {
  program
    .command('init <host...>')
    .description('Write a cluster.yml with new secrets, for whitewater serve')
    .option('--config <file>', 'file to write', DEFAULT_CONFIG)
    .option('--faults', 'allow clients to cut and slow links, and tabs to be members')
    .option('--no-tls', 'do not encrypt the traffic between machines')
    .option('--json', 'print JSON')
    .addHelpText('after', helpText(help))
    .action(async (hosts: readonly string[], flags: InitFlags) => {
      const { init } = await import('./init.ts');
      exit(await init(hosts, flags, terminal));
    });
};
