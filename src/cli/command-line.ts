import { Command, CommanderError } from 'commander';
import { EXIT, type Terminal } from './terminal/terminal.ts';
import { formatExamples } from './help/help-examples.ts';
import { cleanForTerminal } from './terminal/control-characters.ts';
import { helpText } from './help/help-text.ts';
import { addCompletionCommand } from './commands/completion-command.ts';
import { loadCommands, type LoadedCommand } from './command-table.ts';
import { manualHelp } from './help/manual-help.ts';

const introduction = `Whitewater is a Raft playground: it runs a live cluster and lets you break it. It also examines your own Raft,
explains the logs of a broken cluster, and runs as a small key-value store.

${manualHelp}
`;

/** Their arguments can start with a hyphen. */
const COMMANDS_WITH_FREE_TEXT = new Set(['test', 'put', 'get', 'keys', 'del', 'append', 'cas']);

/** Parses the arguments and runs the command. Returns the exit code. Throws only unexpected errors. */
export async function runCommandLine(args: readonly string[], version: string, terminal: Terminal): Promise<number> {
  let code: number = EXIT.ok;
  const [first, topic] = args;
  const program = createProgram(await loadCommands(first), version, terminal, (chosen) => {
    code = chosen;
  });
  // Commander answers `help` on an unknown command with the general help. Parsing the name alone reports the error.
  const isUnknown = first === 'help' && topic !== undefined && program.commands.every((one) => one.name() !== topic);
  const command = program.commands.find((one) => one.name() === first);
  let words = args;
  if (command?.name() === 'test') {
    const { restoreDashes } = await import('./commands/exam/restore-dashes.ts');
    words = ['test', ...restoreDashes(command, args.slice(1))];
  }
  try {
    await program.parseAsync(isUnknown ? [topic] : words, { from: 'user' });
    return code;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.code === 'commander.unknownOption' && COMMANDS_WITH_FREE_TEXT.has(first ?? '') && !args.includes('--')) {
      terminal.note('If it is not meant for whitewater, put "--" before it. PowerShell needs those quotes.\n');
    }
    // --help and --version throw as well, with exit code 0.
    return error.exitCode === 0 ? EXIT.ok : EXIT.invalid;
  }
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
      subcommandTerm: (command) => `${command.name()} ${command.usage().replace(/^\[options\] ?/, '')}`.trimEnd(),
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
