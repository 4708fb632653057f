import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { errorMessage } from '../../../core/base/errors.ts';
import type { ClusterFlags } from './cluster-flags.ts';
import { findProgram } from './find-program.ts';
import { LocalTokens } from '../../../adapter/server/system/local-tokens.ts';
import { onStopSignal } from '../../terminal/signals.ts';
import { EXIT, printResult, reportError, type Terminal } from '../../terminal/terminal.ts';
import { describeOldEtcd } from '../../../inspect/etcd/etcd-version.ts';
import { LocalEtcdCluster } from '../../../inspect/etcd/local-cluster.ts';
import { Supervisor } from '../../../adapter/supervisor/supervisor.ts';
import { DEFAULT_PORT } from '../../../adapter/supervisor/local-defaults.ts';
import { type EngineFiles, TEMPORARY_REMARK, TemporaryFolder } from './temporary-folder.ts';
import { isUnusedEtcdMember } from './unused-etcd-member.ts';

const DEFAULT_NODES = 3;
/** The defaults of etcd. */
const ELECTION_TIMEOUT_MS = 1_000;
const HEARTBEAT_MS = 100;
const VERSION_TIMEOUT_MS = 10_000;
const NO_ETCD =
  'There is no etcd on the PATH. Install it with your package manager (Debian: etcd-server, macOS: brew install etcd), or name the program with --etcd.';

/** `whitewater cluster --engine etcd`: runs a cluster of etcd on this machine until Ctrl-C. */
export async function runEtcdCluster(flags: ClusterFlags, terminal: Terminal): Promise<number> {
  const { min = ELECTION_TIMEOUT_MS, max = min * 2 } = flags.electionTimeout ?? {};
  if (max !== min * 2) {
    const message = `etcd draws election timeouts between a time and twice that time: --election-timeout ${min}-${min * 2}`;
    return reportError(terminal, flags, message, EXIT.invalid);
  }
  if (flags.lease !== undefined) {
    return reportError(terminal, flags, 'etcd has no leader lease to set. Leave out --lease.', EXIT.invalid);
  }
  const etcd = flags.etcd === undefined ? await findProgram('etcd') : resolve(flags.etcd);
  if (etcd === undefined) return reportError(terminal, flags, NO_ETCD, EXIT.invalid);
  const tooOld = describeOldEtcd(etcd, await readVersion(etcd));
  if (tooOld !== undefined) {
    return reportError(terminal, flags, `${tooOld}. Name another program with --etcd.`, EXIT.invalid);
  }
  const { stopped, signal } = onStopSignal();
  const print = (event: Readonly<Record<string, unknown>>, text: string): void =>
    printResult(terminal, flags, event, `${text}\n`);
  const files: EngineFiles = {
    prefix: 'whitewater-etcd-',
    options: ['--engine', 'etcd', ...(flags.etcd === undefined ? [] : ['--etcd', etcd])],
    ownFiles: ['etcd.json'],
    isUnused: isUnusedEtcdMember,
  };
  const temporary = flags.data === undefined ? await TemporaryFolder.create(files, terminal) : undefined;
  const folder = temporary?.path ?? resolve(flags.data ?? '');
  const tokens = new LocalTokens();
  let cluster: LocalEtcdCluster | undefined;
  try {
    terminal.progress('Starting etcd …');
    const { WHITEWATER_TOKEN: token = '' } = process.env;
    cluster = await LocalEtcdCluster.start({
      etcd,
      supervise: (options) => new Supervisor(options),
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
      await tokens.save(url, cluster.token, process.pid).catch((error: unknown) => {
        terminal.note(
          `Other commands need --token-file, because the token could not be saved: ${errorMessage(error)}\n`,
        );
      });
      const page = `${url}/#token=${encodeURIComponent(cluster.token)}`;
      print({ type: 'listening', node: id, url, page }, `${id.padEnd(4)} ${page}`);
    }
    const endpoints = cluster.endpoints.join(',');
    const texts = [
      'Open any address for the playground. It contains a token, so do not share it.',
      `For etcdctl: --endpoints=${endpoints}`,
      `Data: ${folder}${temporary === undefined ? '' : TEMPORARY_REMARK}. Press Ctrl-C to stop the cluster.`,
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
    await temporary?.close();
  }
}

/** Empty if the program does not tell it. If the program cannot run, its start says why. */
async function readVersion(etcd: string): Promise<string> {
  try {
    const { stdout } = await promisify(execFile)(etcd, ['--version'], { timeout: VERSION_TIMEOUT_MS });
    return /^etcd Version: (\S+)/m.exec(stdout)?.[1] ?? '';
  } catch {
    return '';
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
