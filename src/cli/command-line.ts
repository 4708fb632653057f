import { Command, CommanderError } from 'commander';
import { EXIT, type Terminal } from './terminal/terminal.ts';
import { formatExamples } from './help/help-examples.ts';
import { cleanForTerminal } from './terminal/control-characters.ts';
import { helpText } from './help/help-text.ts';
import { addCompletionCommand } from './commands/completion-command.ts';
import { loadCommands, type LoadedCommand } from './command-table.ts';
import { manualHelp } from './help/manual-help.ts';
import { findHint, normalizeArguments, refuseJoinedOutput } from './first-guesses.ts';
import { addOptionAliases } from './option-aliases.ts';

const introduction = `Whitewater is a Raft playground: it runs a live cluster and lets you break it. It also examines your own Raft,
explains the logs of a broken cluster, and runs as a small key-value store.

${manualHelp}
`;

/** Their arguments can start with a hyphen. */
const COMMANDS_WITH_FREE_TEXT = new Set(['test', 'put', 'get', 'keys', 'del', 'append', 'cas']);
const DASHES_HINT = 'If it is not meant for whitewater, put "--" before it. PowerShell needs those quotes.';

const COMMANDS_WITH_REPORTS = new Set(['open', 'check', 'export', 'analyze', 'dump', 'test', 'lab']);
const sharingHelp = `
Only you can read the files that this command creates, because they can hold keys, values or addresses. To share one with other users
of this machine or with a web server, run chmod a+r on a copy in a folder that they can open. On Windows, the files inherit the
permissions of their folder instead.`;

/** Parses the arguments and runs the command. Returns the exit code. Throws only unexpected errors. */
export async function runCommandLine(args: readonly string[], version: string, terminal: Terminal): Promise<number> {
  let code: number = EXIT.ok;
  let words = normalizeArguments(args);
  const program = createProgram(await loadCommands(words[0]), version, terminal, (chosen) => {
    code = chosen;
  });
  if (words[0] === 'help' && words.length > 1) {
    // Commander's `help` reads one name, and gives the general help for an unknown one. Parsing that name alone reports the error.
    const topic = findCommand(program, words.slice(1));
    const isUnknown = topic.command.commands.length > 0 && words.length > topic.depth + 1;
    words = isUnknown ? words.slice(1, topic.depth + 2) : [...words.slice(1, topic.depth + 1), '--help'];
  }
  const { command } = findCommand(program, words);
  if (command.name() === 'test') {
    const { restoreDashes } = await import('./commands/exam/restore-dashes.ts');
    words = ['test', ...restoreDashes(command, words.slice(1))];
    if (!args.includes('--') && words.includes('--') && words.includes('-o', words.indexOf('--'))) {
      terminal.note('Note: -o goes to your program. If it is meant for whitewater, put it before the program.\n');
    }
  }
  const ownWords = words.includes('--') ? words.slice(0, words.indexOf('--')) : words;
  const hint = findHint(command, ownWords);
  command.showSuggestionAfterError(hint === undefined);
  try {
    refuseJoinedOutput(command, ownWords);
    await program.parseAsync(words, { from: 'user' });
    return code;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    // --help and --version throw as well, with exit code 0.
    if (error.exitCode === 0) return EXIT.ok;
    const isUnknown = ['commander.unknownOption', 'commander.unknownCommand'].includes(error.code);
    const canBeText = COMMANDS_WITH_FREE_TEXT.has(command.name()) && !args.includes('--');
    const advice = isUnknown ? (hint ?? (canBeText ? DASHES_HINT : undefined)) : undefined;
    if (advice !== undefined) terminal.note(`${advice}\n`);
    if (ownWords.includes('--json')) {
      const problem = error.code === 'commander.help' ? 'missing command' : error.message.replace(/^error: /, '');
      terminal.out(`${JSON.stringify({ error: advice === undefined ? problem : `${problem}\n${advice}` })}\n`);
    }
    return EXIT.invalid;
  }
}

/** Follows the words as far as they name subcommands. `depth` is the number of those words. */
function findCommand(group: Command, words: readonly string[], depth = 0): { command: Command; depth: number } {
  const next = group.commands.find((one) => [one.name(), ...one.aliases()].includes(words[depth] ?? ''));
  return next === undefined ? { command: group, depth } : findCommand(next, words, depth + 1);
}

export function createProgram(
  commands: readonly LoadedCommand[],
  version: string,
  terminal: Terminal,
  exit: (code: number) => void,
): Command {
  const program = new Command('whitewater')
    .version(version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this help')
    .addHelpText('before', helpText(introduction))
    .configureHelp({
      subcommandTerm: (command) =>
        `${[command.name(), ...command.aliases()].join('|')} ${command.usage().replace(/^\[options\] ?/, '')}`.trimEnd(),
    })
    .exitOverride()
    .configureOutput({
      writeOut: terminal.out,
      writeErr: terminal.note,
      // It repeats invalid arguments, and a pipe can end at a terminal too.
      outputError: (text, write) => write(cleanForTerminal(text)),
    });
  for (const { heading, add } of commands) {
    program.commandsGroup(heading);
    add(program, terminal, exit, version);
  }
  for (const command of program.commands) {
    addOptionAliases(command);
    if (COMMANDS_WITH_REPORTS.has(command.name())) command.addHelpText('after', helpText(sharingHelp));
  }
  program.commandsGroup('Help:').helpCommand('help [command]', 'Show the help of a command');
  addCompletionCommand(program, terminal, exit, version);
  finishCommand(program, program.name());
  return program;
}

/** Passes the settings on to all subcommands, and adds their examples. Errors point to the help of the command that was typed. */
function finishCommand(group: Command, name: string): void {
  group.showHelpAfterError(`Run ${name} --help for usage.`).addHelpText('after', formatExamples(name));
  for (const command of group.commands) {
    command.copyInheritedSettings(group);
    finishCommand(command, `${name} ${command.name()}`);
  }
}
