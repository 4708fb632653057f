import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { Readable } from 'node:stream';
import { NotTextError } from '../../../core/base/decode-text.ts';
import { removeComment, unformatLines } from '../../../play/control/commands/line-text.ts';
import type { HttpClient } from '../../../adapter/server/net/http-client.ts';
import { makeFolder, replaceFile } from '../../../adapter/server/system/durable-writes.ts';
import { addConnectionOptions, type ConnectionFlags, withClient } from '../../client/connection.ts';
import { stateFolder } from '../../../adapter/server/system/local-tokens.ts';
import { type AddCommand, EXIT, reportError, type Terminal } from '../../terminal/terminal.ts';
import { completeShellLine, listVerbs } from './shell-help.ts';
import { openSession } from './shell-session.ts';
import { decodeScript, withoutEchoQuotes } from './piped-script.ts';
import { limitLines, LineTooLongError, MAX_SCRIPT_LINE_LENGTH } from '../../terminal/limit-lines.ts';

const help = `
Commands are those of the playground, one per line, such as x=5, get x on 2 or split 1 2 | 3 4 5:
${listVerbs()}

Only whitewater cluster can stop and start its nodes. The network commands need a cluster that runs with --faults.

At the prompt, a key alone reads it, and the rest of the line after = is the value. A script needs get and quotes.

Tab completes commands. The history is in $XDG_STATE_HOME/whitewater/shell-history (default: ~/.local/state). If the input is
not a terminal, the shell stops at the first command that fails and returns its exit code.
`;
const json =
  'one line per command, as the command of that name prints it. Commands on processes print {"processes":[…]}, commands on links {"done":…} with the action, help {"commands":[…]}.';

/** `whitewater shell`: runs commands in the language of the playground. */
export const addShellCommand: AddCommand = (program, terminal, exit) => {
  const command = program.command('shell').description('Run commands from a prompt or from standard input');
  addConnectionOptions(command, json, help).action(async (flags: ConnectionFlags) => {
    exit(await withClient(flags, terminal, (client) => runShell(client, flags, terminal)));
  });
};

const MAX_HISTORY_LINES = 1_000;

async function runShell(client: HttpClient, flags: ConnectionFlags, terminal: Terminal): Promise<number> {
  const isTerminal = process.stdin.isTTY && process.stdout.isTTY;
  const session = await openSession(client, flags, terminal, isTerminal);
  const history = isTerminal ? await readHistory() : [];
  const lines = createInterface({
    input: isTerminal ? process.stdin : Readable.from(limitLines(decodeScript(process.stdin), MAX_SCRIPT_LINE_LENGTH)),
    ...(isTerminal ? { output: process.stdout } : {}),
    prompt: 'whitewater> ',
    history: history.toReversed(),
    historySize: MAX_HISTORY_LINES,
    completer: (line: string): [string[], string] => [completeShellLine(line, session.members()), line],
  });
  // The input can end while a command runs, and a prompt then throws.
  let canPrompt = isTerminal;
  lines.once('close', () => {
    canPrompt = false;
  });
  if (isTerminal) {
    const members = session.members();
    const leader = members.leader === null ? 'no leader' : `leader ${members.leader}`;
    const summary = `${members.members.length} members, ${leader}. Type help for the commands, exit to quit.`;
    if (flags.json !== true) terminal.out(`${summary}\n`);
    lines.prompt();
  }
  let code: number = EXIT.ok;
  const refuse = (message: string): void => {
    code = reportError(terminal, flags, message, EXIT.invalid);
  };
  for await (const line of untilRefused(lines, refuse)) {
    // A line runs before the next one arrives, so its marks are removed whatever the other lines have.
    const [text = ''] = unformatLines([isTerminal ? line : withoutEchoQuotes(line.trim())]);
    if (['exit', 'quit'].includes(removeComment(text))) break;
    if (text !== '') {
      const ended = await session.run(text);
      if (isTerminal) {
        history.push(line);
        // Saved after each command, because the terminal may be closed at any time.
        await writeHistory(history);
      } else if (ended !== EXIT.ok) {
        code = ended;
        break;
      }
    }
    // `true` keeps the cursor behind what was typed while the command ran.
    if (canPrompt) lines.prompt(true);
  }
  lines.close();
  // The writer of a pipe may keep it open.
  if (!isTerminal) process.stdin.destroy();
  await session.close();
  return code;
}

async function* untilRefused(
  lines: AsyncIterable<string>,
  refuse: (message: string) => void,
): AsyncGenerator<string, void, void> {
  try {
    yield* lines;
  } catch (error) {
    if (error instanceof NotTextError) refuse(`The script ${error.message}.`);
    else if (error instanceof LineTooLongError) refuse(error.message);
    else throw error;
  }
}

function historyPath(): string {
  return join(stateFolder(), 'shell-history');
}

async function readHistory(): Promise<string[]> {
  const text = await readFile(historyPath(), 'utf8').catch(() => '');
  return text
    .split('\n')
    .filter((line) => line !== '')
    .slice(-MAX_HISTORY_LINES);
}

/** Ignores errors: the shell works without a history. */
async function writeHistory(lines: readonly string[]): Promise<void> {
  const path = historyPath();
  const text = `${lines.slice(-MAX_HISTORY_LINES).join('\n')}\n`;
  await makeFolder(dirname(path))
    .then(() => replaceFile(path, text))
    .catch(() => undefined);
}
