import { isInspectPage } from '../../../check/own-files.ts';
import type { EvidenceFile } from '../../../postmortem/model/evidence.ts';
import { htmlReport } from '../../../postmortem/report/html-report.ts';
import { describeLeftOut, type LeftOut, leftOutField } from '../../../postmortem/model/left-out.ts';
import { findText } from '../../../postmortem/read/logs/log-text.ts';
import { redact } from '../../../postmortem/report/redact.ts';
import { readEvidence } from '../../../postmortem/report/report.ts';
import { isTraceOfReport, traceOf } from '../../../postmortem/report/trace.ts';
import { describeUnreadOutput } from '../../../postmortem/read/outputs/unread-output.ts';
import { type AddCommand, EXIT, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { listed, pluralize } from '../../../base/text.ts';
import { errorMessage } from '../../../base/errors.ts';
import { summaryOf } from '../../../postmortem/report/summary.ts';
import { answerOf } from '../../../postmortem/report/describe-diagnosis.ts';
import { describeEvidence } from '../../../postmortem/report/describe-report.ts';
import { helpText } from '../../help/help-text.ts';
import { findFiles, openFiles } from './evidence-files.ts';
import { findRefusal, writeOutput } from '../../files/output-files.ts';
import { followFiles, type ReportOptions } from './follow-report.ts';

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
      exit(await open(paths, options, terminal));
    });
};

interface OpenOptions extends ReportOptions {
  readonly html?: string;
  readonly trace?: string;
  readonly follow?: boolean;
}

// In `open --html *.log`, the first log becomes the name of the report. So no other files than these are replaced.
const OWN_PAGE = { what: 'a report of whitewater open', matches: isInspectPage };
const OWN_TRACE = { what: 'a trace of whitewater open', matches: isTraceOfReport };

async function open(paths: readonly string[], options: OpenOptions, terminal: Terminal): Promise<number> {
  if (options.follow === true) {
    if (paths.includes('-')) {
      const message = '--follow cannot read standard input, so name the log file or its folder.';
      return reportError(terminal, options, message, EXIT.invalid);
    }
    if ((options.html ?? options.trace) === undefined) return followFiles(paths, options, terminal);
    return reportError(terminal, options, '--follow writes no files. Save the report on the page.', EXIT.invalid);
  }
  let files: readonly EvidenceFile[];
  let inputs: readonly string[];
  let unopened: readonly LeftOut[];
  try {
    const found = await findFiles(paths);
    if (found.length === 0) {
      return reportError(terminal, options, `There is no file in ${listed(paths)}.`, EXIT.invalid);
    }
    inputs = found.map(({ path }) => path);
    ({ files, unopened } = await openFiles(found));
  } catch (error) {
    return reportError(terminal, options, errorMessage(error), EXIT.invalid);
  }
  let shown = 0;
  const showProgress = (share: number): void => {
    const percent = Math.round(share * 100);
    if (percent > shown) terminal.progress(`Reading the files: ${percent} %`);
    shown = percent;
  };
  const read = readEvidence(files, showProgress, unopened);
  terminal.progress('');
  if (read === undefined) {
    const areAllKnown = files.length === 0 && unopened.some(({ reason }) => reason === 'not-a-log');
    const message = [...describeLeftOut(unopened), ...(areAllKnown ? [] : [describeUnknownFiles(files, paths)])].join(
      '\n',
    );
    return reportError(terminal, options, message, EXIT.invalid);
  }
  const evidence = options.redact === true ? redact(read) : read;
  const place = options.group === undefined ? 0 : read.groups.findIndex(({ group }) => group === options.group);
  const drawn = evidence.groups[place];
  if (drawn === undefined) {
    const known = read.groups.map(({ group }) => group ?? '');
    return reportError(terminal, options, `There is no group ${options.group}, but ${listed(known)}.`, EXIT.invalid);
  }
  const outputs = [
    { path: options.html, replaces: OWN_PAGE, print: () => htmlReport(evidence) },
    { path: options.trace, replaces: OWN_TRACE, print: () => traceOf(drawn) },
  ].flatMap(({ path, ...rest }) => (path === undefined ? [] : [{ path, inputs, ...rest }]));
  let problem = outputs.map(findRefusal).find((refusal) => refusal !== undefined);
  for (const output of outputs) problem ??= writeOutput(output, output.print());
  if (problem !== undefined) return reportError(terminal, options, problem, EXIT.invalid);
  const result = { summary: summaryOf(evidence), diagnosis: answerOf(evidence), ...leftOutField(evidence.leftOut) };
  printResult(terminal, options, result, `${describeEvidence(evidence)}\n`);
  return EXIT.ok;
}

function describeUnknownFiles(files: readonly EvidenceFile[], paths: readonly string[]): string {
  const [first] = files;
  if (first === undefined) return 'No file could be read.';
  const cause = describeUnreadOutput(files);
  if (cause !== undefined) return cause;
  const isPiped = paths.every((path) => path === '-');
  if (files.length === 1 && findText(first) === 'empty') {
    return isPiped
      ? 'Standard input is empty; if the program logs to standard error, put 2>&1 before the pipe.'
      : `${first.path} is empty, or has only NUL bytes.`;
  }
  const subject = files.length === 1 ? first.path : `these ${pluralize(files.length, 'file')}`;
  return `No line or data of a known Raft system is in ${isPiped ? 'standard input' : subject}; whitewater open --help lists the known systems.`;
}
