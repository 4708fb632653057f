import { Option } from 'commander';
import type { AddCommand } from '../../terminal/terminal.ts';
import { DEFAULT_PORT, MAX_LOCAL_NODES } from '../../../adapter/supervisor/local-defaults.ts';
import { helpText } from '../../help/help-text.ts';
import { parseTimeoutRange, parseUpTo } from '../../option-parsers.ts';
import type { ClusterFlags } from './cluster-flags.ts';
import { MAX_PORT } from '../../../adapter/server/config/addresses.ts';

const MAX_TIMEOUT_MS = 999_999;
const MAX_LEASE_MS = 600_000;

const help = `
Node n1 listens on 127.0.0.1 at --port, n2 at the next port, and so on. Each node serves the HTTP API and the playground. In the
playground you can kill and revive the nodes, and with --faults also cut links.

The cluster has a random token. Open one of the printed addresses, which contain the token behind #token=. Other commands of the
same user find it automatically. Scripts can read it from cluster.yml in the data folder, or set it with WHITEWATER_TOKEN.

With --data, the next start continues with the same data and members. Without it, the cluster starts empty in a new folder below
$XDG_STATE_HOME/whitewater/clusters (default: ~/.local/state), or in a temporary folder if that cannot be written or synced.
If a client has written, the command keeps that folder, and prints how to continue or delete it. Otherwise it deletes the folder at the end.

To add a node, run whitewater member add; its process starts here. The nodes ignore WHITEWATER_DATA, WHITEWATER_CLUSTER and WHITEWATER_TLS_*.

With --engine etcd, the nodes are real etcd processes on the same page. Links can always be cut and slowed down, because the members
reach each other through proxies. So they use no TLS.

Output with --json, one line per event:
  {"type":"listening","node":"n1","url":"…","page":"…","pid":123}    page: the address with the token; pid: not for etcd
  {"type":"data","folder":"…","config":"…"}
  {"type":"ready","leader":"n1"}
  {"type":"ended","node":"n1","how":"SIGKILL"}    a node ended unexpectedly
  {"error":"…"}                                   the command failed

Exit codes:
  0    stopped by Ctrl-C
  2    invalid option, folder or port
  4    all nodes have ended (not with etcd)
  130  stopped at once by a second Ctrl-C`;

/** `whitewater cluster`: runs a cluster on this machine, one process per node. */
export const addClusterCommand: AddCommand = (program, terminal, exit) => {
  program
    .command('cluster')
    .description('Run a cluster on this machine, one process per node, until Ctrl-C')
    .option('--nodes <count>', 'number of nodes of a new cluster (default: 3)', parseUpTo(MAX_LOCAL_NODES))
    .option('--port <port>', `port of n1 (default: ${DEFAULT_PORT}, or as in the data folder)`, parseUpTo(MAX_PORT))
    .option('--data <folder>', 'data folder (default: a new one below ~/.local/state)')
    .option('--faults', 'allow the playground and the shell to cut and slow links')
    .option(
      '--election-timeout <min-max>',
      'election timeout in milliseconds, such as 150-300',
      parseTimeoutRange(MAX_TIMEOUT_MS),
    )
    .option('--leases', 'let leaders hold leases, so that they answer reads alone')
    .option('--lease <ms>', 'length of a lease in milliseconds; implies --leases', parseUpTo(MAX_LEASE_MS))
    .addOption(
      new Option('--engine <name>', 'program of the nodes').choices(['whitewater', 'etcd']).default('whitewater'),
    )
    .option('--etcd <file>', 'the etcd program (default: etcd on the PATH)')
    .option('--json', 'print events as JSON')
    .addHelpText('after', helpText(help))
    .action(async (flags: ClusterFlags) => {
      const run =
        flags.engine === 'etcd'
          ? (await import('./run-etcd-cluster.ts')).runEtcdCluster
          : (await import('./run-cluster.ts')).runCluster;
      exit(await run(flags, terminal));
    });
};
