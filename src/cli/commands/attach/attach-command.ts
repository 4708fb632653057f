import { randomBytes } from 'node:crypto';
import { LocalTokens } from '../../../adapter/server/system/local-tokens.ts';
import { EtcdError } from '../../../inspect/etcd/etcd-client.ts';
import type { WatchedEtcdCluster } from '../../../inspect/etcd/watched-cluster.ts';
import { type AddCommand, EXIT, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { CommandError, type ConnectionFlags, readAccess } from '../../client/connection.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { onStopSignal } from '../../terminal/signals.ts';
import { helpText } from '../../help/help-text.ts';
import { parsePositiveInteger } from '../../option-parsers.ts';
import { followFile, followJournal, type LogReader } from './follow-log.ts';
import { expandPatterns } from '../../files/file-patterns.ts';

interface AttachFlags extends Omit<ConnectionFlags, 'url' | 'tokenFile'> {
  readonly etcd: string;
  readonly write?: true;
  readonly logs?: readonly string[];
  readonly journal?: string;
  readonly port?: number;
  readonly user?: string;
}

const help = `
Prints the address of a playground that shows the cluster: members, leader, terms, votes, commit indexes, database sizes, alarms and
latencies. Nothing is changed without --write. The members are asked once a second, and ten times a second while none leads. With their
logs, elections are shown as they happen.

The password of --user is read from WHITEWATER_ETCD_PASSWORD. Certificates and the password stay in this process. etcd appends an
entry to its log for each login. Watching appends no others.

Output with --json, one line per event:
  {"type":"listening","node":"n1","url":"…","page":"…"}    page: the address with the token
  {"error":"…"}                                            the command failed

Exit codes:
  0  stopped by Ctrl-C
  2  invalid option, or no member answers`;

const NO_USER_IN_URL =
  'Name the user with --user, and give its password in WHITEWATER_ETCD_PASSWORD, because others can read the address.';

/** `whitewater attach`: shows a cluster of etcd that runs already. */
export const addAttachCommand: AddCommand = (program, terminal, exit) => {
  program
    .command('attach')
    .description('Show a running etcd cluster in the playground, until Ctrl-C')
    .requiredOption(
      '--etcd <addresses>',
      'client addresses of members, such as https://10.0.0.1:2379, separated by commas',
    )
    .option('--write', 'allow the playground to write keys, transfer leadership and change members')
    .option('--logs <file...>', 'log files of members, from now on')
    .option('--journal <unit>', 'the log of a systemd unit on this machine, such as etcd')
    .option('--port <port>', 'port of the first page (default: a free one)', parsePositiveInteger)
    .option('--json', 'print events as JSON')
    .optionsGroup('Connection:')
    .option('--user <name>', 'user of etcd')
    .option('--ca <file>', 'CA certificate (PEM)')
    .option('--cert <file>', 'client certificate (PEM)')
    .option('--key <file>', 'private key of the client certificate (PEM)')
    .addHelpText('after', helpText(help))
    .action(async (flags: AttachFlags) => {
      exit(await attach(flags, terminal));
    });
};

async function attach(flags: AttachFlags, terminal: Terminal): Promise<number> {
  const { stopped, signal, stop } = onStopSignal();
  const tokens = new LocalTokens();
  let cluster: WatchedEtcdCluster | undefined;
  try {
    const { urls, tls } = await readAccess({ ...flags, url: flags.etcd });
    if (urls.some((url) => /\/\/[^/]*@/.test(url))) throw new CommandError(NO_USER_IN_URL, EXIT.invalid);
    const [first = '', ...others] = urls;
    const { WHITEWATER_ETCD_PASSWORD: password = '' } = process.env;
    const token = randomBytes(24).toString('base64url');
    const watched = await import('../../../inspect/etcd/watched-cluster.ts');
    cluster = await watched.WatchedEtcdCluster.open({
      urls: [first, ...others],
      tls,
      login: flags.user === undefined ? undefined : { name: flags.user, password },
      canWrite: flags.write === true,
      hasLogs: flags.logs !== undefined || flags.journal !== undefined,
      token,
      port: flags.port,
    });
    const { nodes } = cluster;
    const logs: LogReader = {
      onLine: (line) => cluster?.addLogLine(line),
      onProblem: (problem) => terminal.note(`${problem}\n`),
      signal,
    };
    for (const path of await expandPatterns(flags.logs ?? [])) await followFile(path, logs);
    if (flags.journal !== undefined) await followJournal(flags.journal, logs);
    for (const { id } of nodes) {
      const url = cluster.pageUrl(id);
      await tokens.save(url, token, process.pid);
      const page = `${url}/#token=${token}`;
      const event = { type: 'listening', node: id, url, page };
      printResult(terminal, flags, event, `${id.padEnd(4)} ${page}\n`);
    }
    if (flags.json !== true) terminal.note('Open any address for the playground. Press Ctrl-C to end.\n');
    await stopped;
    return EXIT.ok;
  } catch (error) {
    const code = error instanceof CommandError ? error.code : EXIT.invalid;
    return reportError(terminal, flags, error instanceof EtcdError ? `${error.message}.` : errorMessage(error), code);
  } finally {
    stop();
    cluster?.close();
    await tokens.clear();
  }
}
