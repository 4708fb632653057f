import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { open, stat } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { setInterval as every } from 'node:timers/promises';
import { LocalTokens } from '../local-tokens.ts';
import { WatchedEtcdCluster } from '../../etcd/watched-cluster.ts';
import { type AddCommand, EXIT, printResult, reportError, type Terminal } from '../terminal.ts';
import { CommandError, type ConnectionFlags, readAccess } from '../connection.ts';
import { errorMessage } from '../../base/errors.ts';
import { describeReadError } from '../../server/system/system-errors.ts';
import { onStopSignal } from '../signals.ts';
import { helpText } from '../help-text.ts';
import { parsePositiveInteger } from '../option-parsers.ts';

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

The password of --user is read from WHITEWATER_ETCD_PASSWORD. Certificates and the password stay in this process.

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
    cluster = await WatchedEtcdCluster.open({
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
    for (const path of flags.logs ?? []) await followFile(path, logs);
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
    return reportError(terminal, flags, errorMessage(error), code);
  } finally {
    stop();
    cluster?.close();
    await tokens.clear();
  }
}

interface LogReader {
  readonly onLine: (line: string) => void;
  /** Takes a sentence. */
  readonly onProblem: (problem: string) => void;
  readonly signal: AbortSignal;
}

const FOLLOW_EVERY_MS = 50;
const CHUNK_BYTES = 262_144;

/** Reads the lines that are added to a file from now on, also if it is emptied or replaced when logs are rotated. */
async function followFile(path: string, { onLine, onProblem, signal }: LogReader): Promise<void> {
  let file = await open(path).catch((error: unknown) => {
    throw new CommandError(describeReadError(path, error), EXIT.invalid);
  });
  let position = (await file.stat()).size;
  let rest = '';
  const buffer = Buffer.alloc(CHUNK_BYTES);
  const beginFile = (): void => {
    position = 0;
    rest = '';
  };
  const readLines = async (): Promise<void> => {
    const { size } = await file.stat();
    if (size < position) beginFile();
    while (position < size) {
      const { bytesRead } = await file.read(buffer, 0, CHUNK_BYTES, position);
      if (bytesRead === 0) return;
      position += bytesRead;
      const lines = (rest + buffer.toString('latin1', 0, bytesRead)).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) onLine(line);
    }
  };
  const follow = async (): Promise<void> => {
    try {
      for await (const _ of every(FOLLOW_EVERY_MS, undefined, { signal })) {
        // Looked up first, because the old file is complete once another one has its name.
        const named = await stat(path).catch(() => undefined);
        await readLines();
        if (named === undefined || named.ino === (await file.stat()).ino) continue;
        await file.close();
        file = await open(path);
        beginFile();
      }
    } catch (error) {
      if (!signal.aborted) onProblem(describeReadError(path, error));
    } finally {
      await file.close();
    }
  };
  void follow();
}

/** Reads the lines that a systemd unit logs from now on. */
async function followJournal(unit: string, { onLine, onProblem, signal }: LogReader): Promise<void> {
  const args = ['--follow', '--lines=0', '--output=cat', `--unit=${unit}`];
  const child = spawn('journalctl', args, { stdio: ['ignore', 'pipe', 'pipe'], signal });
  child.on('error', () => undefined);
  let problem = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    problem = text.trim().split('\n').at(-1) ?? '';
  });
  createInterface({ input: child.stdout }).on('line', onLine);
  child.on('close', () => signal.aborted || onProblem(`journalctl has ended. ${problem}`));
  await once(child, 'spawn').catch(() => {
    throw new CommandError('There is no journalctl here. Name the log files with --logs.', EXIT.invalid);
  });
}
