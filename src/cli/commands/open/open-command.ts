import { helpText } from '../../help/help-text.ts';
import type { AddCommand } from '../../terminal/terminal.ts';
import type { OpenOptions } from './run-open.ts';

const help = `
Reports the state at the end of the logs, its likely cause, the lines that show it, and one next step. The last lines of one log are often enough.

Takes log files and data folders of the servers of one cluster, in any mix, also in gzip, tar and zip archives:
  etcd 3.3 to 3.7 and Docker Swarm                  logs, and data folders with member/wal
  hashicorp/raft, as in Consul, Nomad and Vault     logs, and data folders with raft.db or wal
  canonical/raft, as in Incus, LXD and MicroK8s     data folders with metadata1, and logs with LIBRAFT_TRACE
  OVSDB, as in OVN and OpenStack                    logs, and database files
  NATS JetStream 2.9 to 2.15                        logs, best with -D, and data folders with jetstream
  RabbitMQ 3.10 to 4.2, quorum queues               logs, and data folders with quorum
  Kafka with KRaft                                  logs
  NuRaft, as in ClickHouse Keeper                   logs
  PySyncObj, as in Patroni                          journals and dumps; it logs nothing about Raft

Also takes what these commands print, as text or JSON, alone or with logs. Of two outputs, the later one counts as newer:
  etcdctl               endpoint status, endpoint health, member list, alarm list
  consul, nomad, vault  raft list-peers, autopilot state, server members
For an error of one of these, of kubeadm or of kubectl, it says what the error shows and which log to fetch.

The system is recognised by the content of the files. A member has the name that its files give it, or that of its folder or log file. Nothing is changed,
and nothing leaves this machine.

With --json, prints {"summary":{"system","members","leaders","recoverFrom"}}. A key is left out if the files do not show it.
If there are several Raft groups, "groups" has all but the system of each, by its name.
"diagnosis" beside "summary" has the state, its cause, the quoted lines and the next step.
If files or lines are left out, "leftOut" beside "summary" has {"reason","fileCount","lineCount","files"} for each reason.

With --follow, name the folder of the logs, so that rotated ones stay in the report.

Exit codes:
  0  the files were read
  2  no file was recognised, or a path cannot be read`;

/** `whitewater open`: reads what the servers of a Raft cluster have left behind. */
export const addOpenCommand: AddCommand = (program, terminal, exit) => {
  program
    .command('open')
    .alias('inspect')
    .description('Explain the logs and disks of a broken cluster, such as etcd, Consul, Vault, OVN, NATS or RabbitMQ')
    .argument('<path...>', 'log files, data folders, patterns such as logs/*.log, or - for standard input')
    .option('--json', 'print the result as JSON')
    .option('--redact', 'replace names, IDs and keys by pseudonyms, to show the result to others')
    .option('--html <file>', 'write the report as one HTML page, for a ticket or a post-mortem')
    .option('--trace <file>', 'write a trace that the playground draws')
    .option('--group <name>', 'the Raft group to draw, if there are several (default: the first)')
    .option('--follow', 'read growing logs until Ctrl-C, and show each new report on a page')
    .addHelpText('after', helpText(help))
    .action(async (paths: readonly string[], options: OpenOptions) => {
      const { runOpen } = await import('./run-open.ts');
      exit(await runOpen(paths, options, terminal));
    });
};
