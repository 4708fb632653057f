import { readdir, stat, writeFile } from 'node:fs/promises';
import type { EvidenceFile } from '../../postmortem/evidence.ts';
import { htmlReport } from '../../postmortem/html-report.ts';
import { redact } from '../../postmortem/redact.ts';
import { readEvidence } from '../../postmortem/report.ts';
import { explain, type Explained } from '../../postmortem/explain.ts';
import { traceOf } from '../../postmortem/trace.ts';
import { type AddCommand, EXIT, type OutputOptions, printResult, reportError, type Terminal } from '../terminal.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { REPORT_PAGE_MARK } from '../../attach/served-page-mark.ts';
import { matchesToken } from '../../server/config/read-config.ts';
import { createPageHandler } from '../../server/api/page.ts';
import { closeSync, openSync, readSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { unpack } from '../../postmortem/unpack.ts';
import { listed, pluralize } from '../../base/text.ts';
import { errorMessage } from '../../base/errors.ts';
import { summaryOf } from '../../postmortem/summary.ts';
import { describeEvidence, nameOfGroup } from '../../postmortem/describe-report.ts';
import { builtPageFolder } from '../../server/system/installation.ts';
import { onStopSignal } from '../signals.ts';
import { helpText } from '../help-text.ts';

const help = `
Takes log files and data folders of the servers of one cluster, in any mix, also in gzip, tar and zip archives:
  etcd 3.3 to 3.7 and Docker Swarm                  logs, and data folders with member/wal
  hashicorp/raft, as in Consul, Nomad and Vault     logs, and data folders with raft.db or wal
  canonical/raft, as in Incus, LXD and MicroK8s     data folders with metadata1, and logs with LIBRAFT_TRACE
  OVSDB, as in OVN and OpenStack                    logs, and database files
  NATS JetStream 2.9 to 2.15                        logs, best with -D, and data folders with jetstream
  RabbitMQ 3.10 to 4.2, quorum queues               logs, and data folders with quorum
  PySyncObj, as in Patroni                          journals and dumps; it logs nothing about Raft

The system is recognised by the content of the files. A member has the name that its files give it, or that of its folder or log file. Nothing is changed,
and nothing leaves this machine.

With --json, prints {"summary":{"system","members","leaders","recoverFrom"}}. A key is left out if the files do not tell it.
If there are several Raft groups, "groups" has all but the system of each, by its name.

With --follow, name the folder of the logs, so that rotated ones stay in the report.

Exit codes:
  0  the files were read
  2  no file was recognised, or a path cannot be read`;

/** `whitewater open`: reads what the servers of a Raft cluster have left behind. */
export const addOpenCommand: AddCommand = (program, terminal, exit) => {
  program
    .command('open')
    .description('Explain the logs and disks of a broken cluster, such as etcd, Consul, Vault, OVN, NATS or RabbitMQ')
    .argument('<path...>', 'log files and data folders')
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

/** The most of a line that is shown. */
const MAX_QUOTED_BYTES = 200;

interface OpenOptions extends OutputOptions {
  readonly redact?: boolean;
  readonly html?: string;
  readonly trace?: string;
  readonly group?: string;
  readonly follow?: boolean;
}

async function open(paths: readonly string[], options: OpenOptions, terminal: Terminal): Promise<number> {
  if (options.follow === true) {
    if ((options.html ?? options.trace) === undefined) return followFiles(paths, options, terminal);
    return reportError(terminal, options, '--follow writes no files. Save the report on the page.', EXIT.invalid);
  }
  let files: readonly EvidenceFile[];
  const unread: string[] = [];
  try {
    const found = await findFiles(paths);
    if (found.length === 0) {
      return reportError(terminal, options, `There is no file in ${listed(paths)}.`, EXIT.invalid);
    }
    files = await openFiles(found, (message) => {
      unread.push(message);
      terminal.note(`${message}\n`);
    });
    if (files.length === 0) return reportError(terminal, options, 'No file could be read.', EXIT.invalid);
  } catch (error) {
    return reportError(terminal, options, errorMessage(error), EXIT.invalid);
  }
  let shown = 0;
  const read = readEvidence(files, (share) => {
    const percent = Math.round(share * 100);
    if (percent > shown) terminal.progress(`Reading the files: ${percent} %`);
    shown = percent;
  });
  terminal.progress('');
  if (read === undefined) {
    const [first] = files;
    const [line = ''] = new TextDecoder().decode(first?.read(0, MAX_QUOTED_BYTES)).split('\n');
    const start = first === undefined || /[\0\uFFFD]/.test(line) ? '' : ` ${first.path} begins with: ${line}`;
    const subject = files.length === 1 ? (first?.path ?? '') : `these ${pluralize(files.length, 'file')}`;
    const message = `No line or data of a known Raft system is in ${subject}. whitewater open --help lists the known systems.${start}`;
    return reportError(terminal, options, message, EXIT.invalid);
  }
  const evidence = options.redact === true ? redact(read) : read;
  const place = options.group === undefined ? 0 : read.groups.findIndex(({ group }) => group === options.group);
  const drawn = evidence.groups[place];
  if (drawn === undefined) {
    const known = read.groups.map(({ group }) => group ?? '');
    return reportError(terminal, options, `There is no group ${options.group}, but ${listed(known)}.`, EXIT.invalid);
  }
  try {
    // Never over another file: it could be one of the logs.
    if (options.html !== undefined) {
      const html = htmlReport(evidence, options.redact === true ? [] : unread);
      await writeFile(options.html, html, { flag: 'wx' });
    }
    if (options.trace !== undefined) {
      await writeFile(options.trace, traceOf(drawn), { flag: 'wx' });
    }
  } catch (error) {
    return reportError(terminal, options, errorMessage(error), EXIT.invalid);
  }
  printResult(terminal, options, { summary: summaryOf(evidence) }, `${describeEvidence(evidence)}\n`);
  return EXIT.ok;
}

/** A file as it was found. It can grow afterwards. */
interface FoundFile {
  readonly path: string;
  /** Its name in the report, with the name of the given folder first. */
  readonly name: string;
  readonly sizeBytes: number;
  readonly changedMs: number;
}

/** Finds the files at the paths and below them. Rejects if a path does not exist. */
async function findFiles(paths: readonly string[]): Promise<readonly FoundFile[]> {
  const files: FoundFile[] = [];
  const collect = async (path: string, name: string): Promise<void> => {
    const found = await stat(path);
    if (found.isDirectory()) {
      const entries = await readdir(path);
      for (const entry of entries.sort()) await collect(join(path, entry), `${name}/${entry}`);
    } else if (found.isFile()) files.push({ path, name, sizeBytes: found.size, changedMs: found.mtimeMs });
  };
  for (const path of paths) await collect(resolve(path), basename(resolve(path)));
  return files;
}

/** Unpacks archives. `onUnread` is told which files are left out, or read only in part. */
async function openFiles(
  found: readonly FoundFile[],
  onUnread: (message: string) => void,
): Promise<readonly EvidenceFile[]> {
  const files: EvidenceFile[] = [];
  for (const file of found) {
    try {
      files.push(...(await unpack(fileOnDisk(file), onUnread)));
    } catch (error) {
      onUnread(`${file.name} is left out: it cannot be read (${errorMessage(error)}).`);
    }
  }
  return files;
}

function fileOnDisk({ path, name, sizeBytes }: FoundFile): EvidenceFile {
  return {
    path: name,
    sizeBytes,
    read: (from = 0, to = sizeBytes, buffer) => {
      const size = Math.max(0, Math.min(to, sizeBytes) - from);
      // A Buffer finds newlines twice as fast as a Uint8Array.
      const bytes = buffer === undefined ? new Uint8Array(size) : Buffer.from(buffer.buffer, 0, size);
      const file = openSync(path, 'r');
      try {
        let length = 0;
        while (length < bytes.length) {
          const read = readSync(file, bytes, length, bytes.length - length, from + length);
          if (read === 0) break;
          length += read;
        }
        return bytes.subarray(0, length);
      } finally {
        closeSync(file);
      }
    },
  };
}

/** How long a request for a newer report waits. The page then asks again. */
const WAIT_MS = 20_000;

/** Serves the playground to this machine, with a report that can be replaced. */
class ReportServer {
  /** The address of the page, with a token that the reports need. */
  readonly page: string;
  readonly #server: Server;
  readonly #waiting = new Set<() => void>();
  #version = 0;
  #report = '';

  private constructor(server: Server, page: string) {
    this.#server = server;
    this.page = page;
  }

  static async listen(): Promise<ReportServer> {
    const token = randomBytes(16).toString('hex');
    const handlePage = createPageHandler(builtPageFolder, (html) =>
      html.replace('<head>', `<head><meta name="${REPORT_PAGE_MARK}" content="">`),
    );
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    const port = typeof address === 'object' ? address?.port : undefined;
    const reports = new ReportServer(server, `http://127.0.0.1:${port}/#token=${token}`);
    server.on('request', (request: IncomingMessage, response: ServerResponse) => {
      // The URL parser would throw for some paths, and end the command.
      const [path, query] = (request.url ?? '').split('?');
      if (path !== '/report') {
        if (handlePage?.(request, response) !== true) response.writeHead(404).end();
      } else if (matchesToken(request.headers.authorization, `Bearer ${token}`)) {
        reports.#answer(Number(new URLSearchParams(query).get('after')), response);
      } else response.writeHead(401).end();
    });
    return reports;
  }

  /** Replaces the report, and sends it to the pages that wait. They draw the Raft group with this name first. */
  show(report: Explained, group: string | undefined): void {
    this.#version += 1;
    this.#report = JSON.stringify({ version: this.#version, report, group });
    for (const answer of this.#waiting) answer();
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #answer(after: number, response: ServerResponse): void {
    const answer = (): void => {
      clearTimeout(timer);
      this.#waiting.delete(answer);
      if (this.#version > after) response.writeHead(200, { 'content-type': 'application/json' }).end(this.#report);
      else response.writeHead(204).end();
    };
    const timer = setTimeout(answer, this.#version > after ? 0 : WAIT_MS);
    this.#waiting.add(answer);
    response.on('close', () => {
      clearTimeout(timer);
      this.#waiting.delete(answer);
    });
  }
}

const LEAST_PAUSE_MS = 1_000;
/** Large files are read less often, so that this takes at most a tenth of a processor from the servers on the machine. */
const PAUSE_FACTOR = 9;

/**
 * Reads all files again when one has changed, until a signal comes. So it does not matter how logs are rotated or truncated. Prints each
 * new report, and shows it on a page.
 */
async function followFiles(paths: readonly string[], options: OpenOptions, terminal: Terminal): Promise<number> {
  const { signal } = onStopSignal();
  try {
    await findFiles(paths);
  } catch (error) {
    return reportError(terminal, options, errorMessage(error), EXIT.invalid);
  }
  const server = await ReportServer.listen();
  printResult(terminal, options, { type: 'listening', page: server.page }, `${server.page}\n`);
  terminal.note(
    'The page shows the report and the ring. It contains a token, so do not share it. Press Ctrl-C to stop.\n',
  );
  let [known, shown] = ['', ''];
  while (!signal.aborted) {
    const startedMs = performance.now();
    // A log can be missing for a moment while it is rotated.
    const found = await findFiles(paths).catch(() => []);
    const state = JSON.stringify(found);
    if (state !== known) {
      const unread: string[] = [];
      const read = readEvidence(await openFiles(found, (message) => unread.push(message)));
      const report = read !== undefined && options.redact === true ? redact(read) : read;
      const text = report === undefined ? 'The files tell nothing about Raft yet.' : describeEvidence(report);
      if (text !== shown) {
        const summary = report === undefined ? undefined : summaryOf(report);
        printResult(terminal, options, { type: 'report', summary }, `\n${new Date().toLocaleTimeString()}\n${text}\n`);
        if (report !== undefined) {
          // It can have a pseudonym.
          const drawn = report.groups[read?.groups.findIndex(({ group }) => group === options.group) ?? -1];
          server.show(explain(report, options.redact === true ? [] : unread), drawn && nameOfGroup(drawn));
        }
      }
      [known, shown] = [state, text];
    }
    const pauseMs = Math.max(LEAST_PAUSE_MS, PAUSE_FACTOR * (performance.now() - startedMs));
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
  }
  server.close();
  return EXIT.ok;
}
