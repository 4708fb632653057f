import { existsSync } from 'node:fs';
import { StorageError } from '../../../core/driver/ports.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { DEFAULT_CONFIG } from '../../../adapter/server/config/cluster-config.ts';
import { chooseDataFolder } from '../../../adapter/server/disk/choose-data-folder.ts';
import { checkExposure, readConfigFile } from '../../../adapter/server/config/read-config.ts';
import { followParent } from '../../../adapter/server/node/hosting.ts';
import { describeReplacement } from '../../../adapter/server/node/peer-disks.ts';
import { SupervisedProcess, SUPERVISION_VERSION } from '../../../adapter/server/node/supervised-process.ts';
import { EXIT, reportError, type Terminal } from '../../terminal/terminal.ts';
import { ListenError } from '../../../adapter/server/net/listen-errors.ts';
import { NodeServer, type NodeServerOptions } from '../../../adapter/server/node-server.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { checkListenName, findOwnNode } from './own-node.ts';
import { tuneV8 } from './tune-v8.ts';
import { onStopSignal } from '../../terminal/signals.ts';
import { createNodeLogger, logLevels } from '../../../adapter/server/system/node-logger.ts';
import { SharedFileError } from '../../../adapter/server/credentials/credential-files.ts';
import type { NodeConfig } from '../../../adapter/server/credentials/credentials.ts';
import { TlsFileError } from '../../../adapter/server/credentials/resolve-credentials.ts';
import { formatHostPort } from '../../../adapter/server/config/addresses.ts';

/** How long a node that has stopped waits until its log is read, milliseconds. */
const LOG_TIMEOUT_MS = 1_000;

/** How often a node that stops checks for a hung disk, milliseconds. It has answered its clients and handed over before the first check. */
const HUNG_CHECK_MS = 3_000;
/** The last writes and compactions of a stopping node may take this long, milliseconds. */
const MAX_CLOSE_MS = 60_000;

const OTHER_SUPERVISOR =
  'Whitewater was updated while this cluster was running. Stop whitewater cluster, host or join on all machines, and start it again with the same version.';

/** The options of `whitewater serve`. */
export interface ServeFlags {
  readonly config: string;
  readonly id?: NodeId;
  readonly faults?: true;
  readonly join?: true;
  readonly json?: true;
  /** The parent process is a supervisor, whose messages have this version. */
  readonly supervised?: string;
  /** That parent is `whitewater host` or `whitewater join`. */
  readonly hosted?: true;
}

/** Runs one node until it is asked to stop or fails. Resolves to the exit code. */
export async function serve(flags: ServeFlags, version: string, terminal: Terminal): Promise<number> {
  if (flags.supervised !== undefined && flags.supervised !== SUPERVISION_VERSION) {
    return reportError(terminal, flags, OTHER_SUPERVISOR, EXIT.invalid);
  }
  tuneV8();
  const { stopped, stop } = onStopSignal((name) => {
    // `process.exit` would wait for a thread that hangs on the disk.
    process.removeAllListeners(name).kill(process.pid, name);
  });
  const supervisor = SupervisedProcess.create(flags.supervised !== undefined, stop);
  const failToStart = (message: string, code: number = EXIT.invalid): number => {
    supervisor?.disconnect();
    return reportError(terminal, flags, message, code);
  };
  const prepared = await prepare(flags, version, supervisor);
  if ('error' in prepared) return failToStart(prepared.error);
  const { config, id, logger } = prepared;
  let server: NodeServer;
  try {
    server = await NodeServer.start(prepared);
  } catch (error) {
    if (error instanceof StorageError && error.reason === 'corrupt') {
      const recover = 'Without a majority of intact disks, use whitewater recover.';
      return failToStart(`${error.message} ${describeReplacement(id)} ${recover}`, EXIT.stopped);
    }
    const isExplained = [StorageError, ListenError, TlsFileError, SharedFileError].some(
      (kind) => error instanceof kind,
    );
    return failToStart(isExplained ? errorMessage(error) : `${id} could not be started: ${errorMessage(error)}`);
  }
  const scheme = server.config.tls === undefined ? 'http' : 'https';
  const urls = (config.nodes.get(id)?.addresses ?? []).map((address) => `${scheme}://${formatHostPort(address)}`);
  const [url = ''] = urls;
  if (flags.json === true) terminal.out(`${JSON.stringify({ type: 'listening', node: id, url, urls })}\n`);
  else if (supervisor === undefined) {
    terminal.out(`${id} listens at ${urls.join(' and ')}\n${describePage(url, server.config, flags.config)}`);
  }
  void checkListenName(config, id).then((warning) => warning !== undefined && logger.warn({}, warning));
  const unfollow = supervisor && followParent(server.node, supervisor);
  supervisor?.reportListening(url);
  supervisor?.reportMembersOf(server.node);
  let code: number = EXIT.ok;
  server.node.onFailure(({ message }) => {
    code = EXIT.stopped;
    reportError(terminal, flags, message, code);
    stop();
  });
  await stopped;
  unfollow?.();
  const deadlineMs = performance.now() + MAX_CLOSE_MS;
  setInterval(() => {
    if (!server.node.isWriteOverdue && performance.now() < deadlineMs) return;
    reportError(terminal, flags, `${id} kills its process, because a write to its disk hangs. Check the disk.`, code);
    // `process.exit` would wait for the blocked thread. The write is not acknowledged, so this is as safe as a crash.
    process.kill(process.pid, 'SIGKILL');
  }, HUNG_CHECK_MS).unref();
  await server.close().catch((error: unknown) => {
    if (!(error instanceof StorageError)) throw error;
    code = reportError(terminal, flags, error.message, EXIT.stopped);
  });
  supervisor?.disconnect();
  // The process ends when the log is read to its end.
  setTimeout(() => process.exit(), LOG_TIMEOUT_MS).unref();
  return code;
}

/** Says how to open a page that needs a token. The token itself goes only to a terminal, because other output ends up in logs. */
function describePage(url: string, { token, tokenVariable, tokenFile }: NodeConfig, path: string): string {
  if (token === undefined) return '';
  // Containers get their secrets from variables, and Docker logs even the output to a terminal.
  const variable = token === process.env['WHITEWATER_TOKEN'] ? 'WHITEWATER_TOKEN' : tokenVariable;
  if (process.stdout.isTTY && variable === undefined) {
    return `Open its page: ${url}/#token=${encodeURIComponent(token)}\n`;
  }
  return `Its page at that address asks for the token, which is in ${variable ?? tokenFile ?? path}.\n`;
}

async function prepare(
  flags: ServeFlags,
  version: string,
  supervision: SupervisedProcess | undefined,
): Promise<NodeServerOptions | { readonly error: string }> {
  const read = await readConfigFile(flags.config, process.env, flags.faults && { faults: true });
  if ('error' in read) {
    const isMissing = flags.config === DEFAULT_CONFIG && !existsSync(flags.config);
    return isMissing ? { error: `${read.error} Write one with whitewater init, or name one with --config.` } : read;
  }
  const { config } = read;
  const own = flags.id === undefined ? await findOwnNode(config, flags.config) : { id: flags.id };
  if ('error' in own) return own;
  const { id } = own;
  if (!config.nodes.has(id)) {
    return { error: `${flags.config} has no node ${id}. Its nodes are ${[...config.nodes.keys()].join(', ')}.` };
  }
  const exposure = checkExposure(config, id);
  if (exposure !== undefined) return { error: exposure };
  const { WHITEWATER_LOG_LEVEL: level = '' } = process.env;
  if (level !== '' && !logLevels.includes(level)) {
    return { error: `WHITEWATER_LOG_LEVEL must be one of ${logLevels.join(', ')}, but is ${JSON.stringify(level)}.` };
  }
  const logger = createNodeLogger(id, level);
  for (const warning of config.warnings ?? []) logger.warn({}, warning);
  const { dataFolder, warning } = chooseDataFolder(config, id);
  if (warning !== undefined) logger.warn({}, warning);
  return {
    config: { ...config, dataFolder },
    id,
    joins: flags.join === true,
    // Only a start that issues a certificate loads that code.
    issueCertificate: async (...request) =>
      (await import('../../../adapter/server/config/authority.ts')).issueCertificate(...request),
    version,
    supervision,
    isHosted: flags.hosted === true,
    logger,
  };
}
