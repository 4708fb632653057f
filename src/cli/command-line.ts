import { Command, CommanderError } from 'commander';
import { type AddCommand, EXIT, type Terminal } from './terminal/terminal.ts';
import { formatExamples } from './help/help-examples.ts';
import { cleanForTerminal } from './terminal/control-characters.ts';
import { helpText } from './help/help-text.ts';
import { addCheckCommand } from './commands/check/check-command.ts';
import { addAttachCommand } from './commands/attach/attach-command.ts';
import { addRecoverCommands } from './commands/recovery/recovery-commands.ts';
import { addClusterCommand } from './commands/cluster/cluster-command.ts';
import { addCompletionCommand } from './commands/completion-command.ts';
import { addDumpCommand } from './commands/dump/dump-command.ts';
import { addAnalyzeCommand } from './commands/analyze-command.ts';
import { addExportCommand } from './commands/export/export-command.ts';
import { addInitCommand } from './commands/init/init-command.ts';
import { addKvCommands } from './commands/kv-commands.ts';
import { addLabCommand } from './commands/lab/lab-command.ts';
import { addMachineCommands } from './commands/machines/machine-commands.ts';
import { addMaelstromCommand } from './commands/maelstrom-command.ts';
import { addMemberCommands } from './commands/member-commands.ts';
import { addOpenCommand } from './commands/open/open-command.ts';
import { addPlayCommand, manualHelp } from './commands/play-command.ts';
import { addServeCommand } from './commands/serve/serve-command.ts';
import { addShellCommand } from './commands/shell/shell-command.ts';
import { addWatchCommand } from './commands/watch-command.ts';
import { addStatusCommand } from './commands/status-command.ts';
import { addTransferCommand } from './commands/transfer-command.ts';
import { addSnapshotCommand } from './commands/snapshot-command.ts';
import { addExportKeysCommand } from './commands/export-keys-command.ts';
import { addTestCommand } from './commands/exam/test-command.ts';
import { addBackupCommand } from './commands/backup-command.ts';
import { restoreDashes } from './commands/exam/restore-dashes.ts';

const commandGroups: Readonly<Record<string, readonly AddCommand[]>> = {
  'Play with a simulated cluster:': [addPlayCommand],
  'Run a cluster between machines:': [addMachineCommands],
  'Run nodes:': [addClusterCommand, addInitCommand, addServeCommand],
  'Read and write keys:': [addKvCommands, addShellCommand],
  'Inspect and manage a cluster:': [
    addStatusCommand,
    addMemberCommands,
    addTransferCommand,
    addSnapshotCommand,
    addWatchCommand,
    addAttachCommand,
    addDumpCommand,
  ],
  'Back up and recover:': [addBackupCommand, addRecoverCommands, addExportKeysCommand],
  'Test a system:': [
    addTestCommand,
    addOpenCommand,
    addCheckCommand,
    addExportCommand,
    addAnalyzeCommand,
    addLabCommand,
    addMaelstromCommand,
  ],
};

const introduction = `Whitewater is a Raft playground: it runs a live cluster and lets you break it. It also examines your own Raft,
explains the logs of a broken cluster, and runs as a small key-value store.

${manualHelp}
`;

/** Their arguments can start with a hyphen. */
const COMMANDS_WITH_FREE_TEXT = new Set(['test', 'put', 'get', 'keys', 'del', 'append', 'cas']);

/** Parses the arguments and runs the command. Returns the exit code. Throws only unexpected errors. */
export async function runCommandLine(args: readonly string[], version: string, terminal: Terminal): Promise<number> {
  let code: number = EXIT.ok;
  const program = createProgram(version, terminal, (chosen) => {
    code = chosen;
  });
  const [first, topic] = args;
  // Commander answers `help` on an unknown command with the general help. Parsing the name alone reports the error.
  const isUnknown = first === 'help' && topic !== undefined && program.commands.every((one) => one.name() !== topic);
  const command = program.commands.find((one) => one.name() === first);
  const words = command?.name() === 'test' ? ['test', ...restoreDashes(command, args.slice(1))] : args;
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

export function createProgram(version: string, terminal: Terminal, exit: (code: number) => void): Command {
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
  for (const [heading, group] of Object.entries(commandGroups)) {
    program.commandsGroup(heading);
    for (const add of group) add(program, terminal, exit, version);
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
