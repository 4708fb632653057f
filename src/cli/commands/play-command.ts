import { createPageHandler } from '../../adapter/server/api/page.ts';
import { openBrowser } from '../page/open-browser.ts';
import {
  type AddCommand,
  EXIT,
  type OutputOptions,
  printResult,
  reportError,
  type Terminal,
} from '../terminal/terminal.ts';
import { MAX_PORT } from '../../adapter/server/config/addresses.ts';
import { DEFAULT_PAGE_PORT, describeListenError, NO_PLAYGROUND } from '../page/page-errors.ts';
import { builtPageFolder } from '../../adapter/server/system/installation.ts';
import { onStopSignal } from '../terminal/signals.ts';
import { manualHelp } from '../help/manual-help.ts';
import { helpText } from '../help/help-text.ts';
import { createFileListener } from '../../adapter/server/api/file-server.ts';
import { serveLocalhost } from '../page/serve-localhost.ts';
import { quoteWord } from '../terminal/shell-words.ts';

const help = `
The cluster is simulated and runs in the browser. This command only serves the page, and only to this machine. It opens the
browser if its output is a terminal. The browser keeps your cluster and your saved runs for each port.

A file opens beside your own cluster, which stays as it is. The file is read once, and only the printed address shows it.

${manualHelp}

Exit codes:
  0  stopped with Ctrl-C
  2  the file cannot be shown, the port is invalid or in use, or the playground is not built`;

interface PlayOptions extends OutputOptions {
  readonly port: string;
  /** False with `--no-open`. */
  readonly open: boolean;
}

/** `whitewater play`: serves the simulated playground. */
export const addPlayCommand: AddCommand = (program, terminal, exit) => {
  program
    .command('play')
    .description('Open the playground: a live Raft cluster in your browser')
    .argument(
      '[file]',
      'run, report, story, challenge, timeline, trace, typed logs or log of a server; - for standard input',
    )
    .option('--port <port>', 'port of the page', String(DEFAULT_PAGE_PORT))
    .option('--no-open', 'do not open the browser')
    .option('--json', 'print the address as a line of JSON')
    .addHelpText('after', helpText(help))
    .action(async (file: string | undefined, options: PlayOptions) =>
      exit(await servePlayground(file, options, terminal)),
    );
};

async function servePlayground(file: string | undefined, options: PlayOptions, terminal: Terminal): Promise<number> {
  const refuse = (message: string): number => reportError(terminal, options, message, EXIT.invalid);
  const port = Number(options.port);
  if (!/^\d+$/.test(options.port) || port < 1 || port > MAX_PORT) {
    return refuse(`--port must be a number from 1 to ${MAX_PORT}, but is "${options.port}".`);
  }
  const offered =
    file === undefined ? undefined : await (await import('../page/offer-file.ts')).offerFile(file, terminal);
  if (offered !== undefined && 'error' in offered) return refuse(offered.error);
  // This page holds no token, so slides may embed it.
  const handlePage = createPageHandler(builtPageFolder, (html) => html, {});
  if (handlePage === undefined) return refuse(NO_PLAYGROUND);
  let close: () => void;
  try {
    close = await serveLocalhost(port, createFileListener(offered?.handle, handlePage));
  } catch (error) {
    return refuse(
      describeListenError(error, port, file === undefined ? 'whitewater play' : `whitewater play ${quoteWord(file)}`),
    );
  }
  const { stopped } = onStopSignal();
  const page = `http://localhost:${port}/${offered?.hash ?? ''}`;
  printResult(terminal, options, { type: 'listening', page }, `Whitewater runs at ${page}\n`);
  terminal.note('Press Ctrl-C to stop.\n');
  if (options.open && process.stdout.isTTY) openBrowser(page);
  await stopped;
  close();
  return EXIT.ok;
}
