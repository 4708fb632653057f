import { constants, existsSync } from 'node:fs';
import { access, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { InvalidArgumentError, Option } from 'commander';
import type { NodeId } from '../../raft/types.ts';
import { containerWarning } from '../../server/system/memory-limits.ts';
import { HttpClient } from '../../server/net/http-client.ts';
import { LocalTokens } from '../local-tokens.ts';
import { MAX_PORT } from '../../server/config/cluster-config.ts';
import { Supervisor } from '../../tools/supervisor/supervisor.ts';
import { type AddCommand, EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../terminal.ts';
import { type ClusterFlags, ClusterFolder, DEFAULT_PORT, MAX_LOCAL_NODES } from '../cluster-folder.ts';
import { LocalEtcdCluster } from '../../etcd/local-cluster.ts';
import { errorMessage } from '../../base/errors.ts';
import { describeFolderError } from '../../server/system/system-errors.ts';
import { builtPageFolder } from '../../server/system/installation.ts';
import { onStopSignal } from '../signals.ts';
import { helpText } from '../help-text.ts';
import { parsePositiveInteger } from '../option-parsers.ts';

const help = `
Node n1 listens on 127.0.0.1 at --port, n2 at the next port, and so on. Each node serves the HTTP API and the playground. In the
playground you can kill and revive the nodes, and with --faults also cut links.

The cluster has a random token. Open one of the printed addresses, which contain the token behind #token=. Other commands of the
same user find it by themselves. Scripts can read it from cluster.yml in the data folder, or set it with WHITEWATER_TOKEN.

With --data, the next start continues with the same data and members. Without it, the data is deleted at the end. To add a
node, run whitewater member add; its process starts here. The nodes ignore WHITEWATER_DATA, WHITEWATER_CLUSTER and WHITEWATER_TLS_*.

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
  130  stopped at once by a second Ctrl-C`;

/** `whitewater cluster`: runs a cluster on this machine, one process per node. */
export const addClusterCommand: AddCommand = (program, terminal, exit) => {
  program
    .command('cluster')
    .description('Run a cluster on this machine, one process per node, until Ctrl-C')
    .option('--nodes <count>', 'number of nodes of a new cluster (default: 3)', parseUpTo(MAX_LOCAL_NODES))
    .option('--port <port>', `port of n1 (default: ${DEFAULT_PORT}, or as in the data folder)`, parseUpTo(MAX_PORT))
    .option('--data <folder>', 'data folder (default: a temporary folder)')
    .option('--faults', 'allow the playground and the shell to cut and slow links')
    .option('--election-timeout <min-max>', 'election timeout in milliseconds, such as 150-300', parseTimeout)
    .option('--leases', 'let leaders hold leases, so that they answer reads alone')
    .addOption(
      new Option('--engine <name>', 'program of the nodes').choices(['whitewater', 'etcd']).default('whitewater'),
    )
    .option('--etcd <file>', 'the etcd program (default: etcd on the PATH)')
    .option('--json', 'print events as JSON')
    .addHelpText('after', helpText(help))
    .action(async (flags: ClusterFlags) => {
      exit(await (flags.engine === 'etcd' ? runEtcdCluster : runCluster)(flags, terminal));
    });
};

function parseUpTo(max: number): (text: string) => number {
  return (text) => {
    const number = parsePositiveInteger(text);
    if (number <= max) return number;
    throw new InvalidArgumentError(`It must be at most ${max}.`);
  };
}

function parseTimeout(text: string): ClusterFlags['electionTimeout'] {
  const match = /^(\d{1,6})-(\d{1,6})$/.exec(text);
  const [min, max] = [Number(match?.[1]), Number(match?.[2])];
  if (min >= 1 && min <= max) return { min, max };
  throw new InvalidArgumentError('It must be a range such as 150-300.');
}

async function runCluster(flags: ClusterFlags, terminal: Terminal): Promise<number> {
  const { stopped, signal } = onStopSignal();
  const isTemporary = flags.data === undefined;
  const { port, faults = false, electionTimeout, leases } = flags;
  let path: string;
  try {
    path = isTemporary ? await mkdtemp(join(tmpdir(), 'whitewater-')) : resolve(flags.data);
  } catch (error) {
    return reportError(terminal, flags, describeFolderError(tmpdir(), error), EXIT.invalid);
  }
  try {
    const opened = await ClusterFolder.open(path, flags.nodes, { port, faults, electionTimeout, leases });
    if ('error' in opened) return reportError(terminal, flags, opened.error, EXIT.invalid);
    const cluster = new LocalCluster(opened.folder, flags, terminal);
    try {
      await Promise.race([stopped, cluster.start()]);
      if (!signal.aborted) {
        cluster.printAddresses(isTemporary);
        await Promise.race([stopped, cluster.reportLeader(signal)]);
        await stopped;
      }
      if (flags.json !== true) terminal.note('Stopping the cluster.\n');
      return EXIT.ok;
    } catch (error) {
      return reportError(terminal, flags, errorMessage(error), EXIT.invalid);
    } finally {
      await cluster.stop();
    }
  } finally {
    if (isTemporary) await rm(path, { recursive: true, force: true });
  }
}

/** How long {@link LocalCluster.reportLeader} waits for the first leader. */
const LEADER_TIMEOUT_MS = 30_000;
/**
 * Nodes on one machine share its memory and its processors. So the young generation has half of its default size in megabytes, because the
 * objects of most requests are short-lived anyway. Each node collects its garbage in one thread, which takes less processor time than several.
 */
const RUNTIME_OPTIONS = ['--max-semi-space-size=8', '--single-threaded-gc'];

/** Runs the node processes and reports what happens to them. */
class LocalCluster {
  readonly #folder: ClusterFolder;
  readonly #output: OutputOptions;
  readonly #terminal: Terminal;
  readonly #supervisor: Supervisor;
  /** The environment overrides cluster.yml for the nodes too. */
  readonly #token: string;
  readonly #localTokens: LocalTokens;
  #urls: ReadonlyMap<NodeId, string> = new Map();

  constructor(folder: ClusterFolder, output: OutputOptions, terminal: Terminal) {
    this.#folder = folder;
    this.#output = output;
    this.#terminal = terminal;
    this.#localTokens = new LocalTokens(folder.port);
    const { WHITEWATER_TOKEN: chosenToken = '' } = process.env;
    this.#token = chosenToken === '' ? folder.token : chosenToken;
    const [, program = ''] = process.argv;
    const serveArgs = [...RUNTIME_OPTIONS, program, 'serve', `--config=${folder.configPath}`, '--supervised'];
    this.#supervisor = new Supervisor({
      argsOf: (node, joins) => [...serveArgs, `--id=${node}`, ...(joins || folder.hasGrown ? ['--join'] : [])],
      env: { WHITEWATER_NODES_IN_CONTAINER: String(folder.running.length) },
      prepare: (node) => folder.addNode(node),
      onListening: (url, pid) => this.#saveToken(url, pid),
      onMembers: (index, members) => {
        folder.updateMembers(index, members).catch((error: unknown) => {
          terminal.note(`The members could not be saved: ${errorMessage(error)}\n`);
        });
      },
      onOutput: (_node, text) => terminal.note(text),
      onEnded: (node, how) => this.#print({ type: 'ended', node, how }, `${node} ended (${how}).`),
    });
  }

  async start(): Promise<void> {
    const { running, first } = this.#folder;
    const warning = containerWarning(running.length);
    if (warning !== undefined) this.#terminal.note(`${warning}\n`);
    this.#terminal.progress(`Starting ${running.length} nodes …`);
    const started = running.map(async (node) => {
      const url = await this.#supervisor.launch(node, !first.includes(node));
      return [node, url] as const;
    });
    try {
      this.#urls = new Map(await Promise.all(started));
    } finally {
      this.#terminal.progress('');
    }
  }

  printAddresses(isTemporary: boolean): void {
    for (const [node, url] of this.#urls) {
      // Browsers do not send what follows the # to any server.
      const page = `${url}/#token=${encodeURIComponent(this.#token)}`;
      const pid = this.#supervisor.states().find((state) => state.node === node)?.pid;
      this.#print(
        { type: 'listening', node, url, page, pid },
        `${node.padEnd(4)} ${page}  (process ${pid ?? 'ended'})`,
      );
    }
    const { path, configPath } = this.#folder;
    const hasPage = existsSync(join(builtPageFolder, 'index.html'));
    const message = [
      hasPage
        ? 'Open any address for the playground. It contains the token of the cluster, so do not share it.'
        : 'To get the playground at these addresses, run npm run build.',
      `Data: ${path}${isTemporary ? ' (deleted at the end)' : ''}. Press Ctrl-C to stop the cluster.`,
    ].join('\n');
    this.#print({ type: 'data', folder: path, config: configPath }, message);
  }

  /** Waits for a leader and prints it, unless `signal` aborts first. */
  async reportLeader(signal: AbortSignal): Promise<void> {
    const client = new HttpClient({ urls: [...this.#urls.values()] });
    const deadlineMs = performance.now() + LEADER_TIMEOUT_MS;
    while (performance.now() < deadlineMs) {
      const response = await client.send({ method: 'GET', path: '/ready' }).catch(() => undefined);
      if (signal.aborted) break;
      const leader = response?.status === 200 ? client.fieldOf(response, 'leader') : undefined;
      if (typeof leader === 'string') {
        this.#print({ type: 'ready', leader }, `The cluster is ready. Leader: ${leader}.`);
        break;
      }
      await sleep(50);
    }
    client.close();
  }

  async stop(): Promise<void> {
    await this.#supervisor.stop();
    await this.#localTokens.clear();
  }

  /** Lets the other commands of this user find the token. */
  async #saveToken(url: string, pid: number): Promise<void> {
    try {
      await this.#localTokens.save(url, this.#token, pid);
    } catch (error) {
      this.#terminal.note(
        `Other commands need --token-file, because the token could not be saved: ${errorMessage(error)}\n`,
      );
    }
  }

  #print(event: Readonly<Record<string, unknown>>, message: string): void {
    printResult(this.#terminal, this.#output, event, `${message}\n`);
  }
}

const DEFAULT_NODES = 3;
/** The defaults of etcd. */
const ELECTION_TIMEOUT_MS = 1_000;
const HEARTBEAT_MS = 100;
const NO_ETCD =
  'There is no etcd on the PATH. Install it with your package manager (Debian: etcd-server, macOS: brew install etcd), or name the program with --etcd.';

/** `whitewater cluster --engine etcd`: runs a cluster of etcd on this machine until Ctrl-C. */
async function runEtcdCluster(flags: ClusterFlags, terminal: Terminal): Promise<number> {
  const { min = ELECTION_TIMEOUT_MS, max = min * 2 } = flags.electionTimeout ?? {};
  if (max !== min * 2) {
    const message = `etcd draws election timeouts between a time and twice that time: --election-timeout ${min}-${min * 2}`;
    return reportError(terminal, flags, message, EXIT.invalid);
  }
  const etcd = flags.etcd === undefined ? await findOnPath('etcd') : resolve(flags.etcd);
  if (etcd === undefined) return reportError(terminal, flags, NO_ETCD, EXIT.invalid);
  const { stopped, signal } = onStopSignal();
  const print = (event: Readonly<Record<string, unknown>>, text: string): void =>
    printResult(terminal, flags, event, `${text}\n`);
  const isTemporary = flags.data === undefined;
  const folder = isTemporary ? await mkdtemp(join(tmpdir(), 'whitewater-etcd-')) : resolve(flags.data);
  const tokens = new LocalTokens();
  let cluster: LocalEtcdCluster | undefined;
  try {
    terminal.progress('Starting etcd …');
    const { WHITEWATER_TOKEN: token = '' } = process.env;
    cluster = await LocalEtcdCluster.start({
      etcd,
      folder,
      nodes: flags.nodes ?? DEFAULT_NODES,
      port: flags.port,
      defaultPort: DEFAULT_PORT,
      electionTimeoutMs: min,
      // As often as the nodes of Whitewater. etcd allows no less.
      heartbeatMs: flags.electionTimeout === undefined ? HEARTBEAT_MS : Math.max(1, Math.floor(min / 5)),
      token: token === '' ? undefined : token,
      onEnded: (node, how) => print({ type: 'ended', node, how }, `${node} ended (${how}).`),
    });
    terminal.progress('');
    for (const { id } of cluster.nodes) {
      const url = cluster.pageUrl(id);
      await tokens.save(url, cluster.token, process.pid);
      const page = `${url}/#token=${encodeURIComponent(cluster.token)}`;
      print({ type: 'listening', node: id, url, page }, `${id.padEnd(4)} ${page}`);
    }
    const endpoints = cluster.endpoints.join(',');
    const texts = [
      'Open any address for the playground. It contains a token, so do not share it.',
      `For etcdctl: --endpoints=${endpoints}`,
      `Data: ${folder}${isTemporary ? ' (deleted at the end)' : ''}. Press Ctrl-C to stop the cluster.`,
    ];
    print({ type: 'data', folder, endpoints }, texts.join('\n'));
    const leader = await waitForLeader(cluster, signal);
    if (leader !== undefined) print({ type: 'ready', leader }, `The cluster is ready. Leader: ${leader}.`);
    await stopped;
    if (flags.json !== true) terminal.note('Stopping the cluster.\n');
    return EXIT.ok;
  } catch (error) {
    terminal.progress('');
    return reportError(terminal, flags, errorMessage(error), EXIT.invalid);
  } finally {
    await cluster?.stop();
    await tokens.clear();
    if (isTemporary) await rm(folder, { recursive: true, force: true });
  }
}

async function waitForLeader({ nodes }: LocalEtcdCluster, signal: AbortSignal): Promise<string | undefined> {
  while (!signal.aborted) {
    const leader = nodes.find(({ state }) => state.role === 'leader' && !state.isNewLeader);
    if (leader !== undefined) return leader.id;
    await sleep(20);
  }
  return undefined;
}

async function findOnPath(name: string): Promise<string | undefined> {
  for (const folder of (process.env['PATH'] ?? '').split(delimiter)) {
    const path = join(folder, name);
    const isFound = await access(path, constants.X_OK).then(
      () => folder !== '',
      () => false,
    );
    if (isFound) return path;
  }
  return undefined;
}
