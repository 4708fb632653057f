import type { AddCommand } from './terminal/terminal.ts';

type CommandFile = readonly [names: readonly string[], load: () => Promise<AddCommand>];

export interface LoadedCommand {
  /** Its heading in the help. */
  readonly heading: string;
  readonly add: AddCommand;
}

const commandGroups: Readonly<Record<string, readonly CommandFile[]>> = {
  'Play with a simulated cluster:': [
    [['play'], async () => (await import('./commands/play-command.ts')).addPlayCommand],
  ],
  'Run a cluster between machines:': [
    [
      ['host', 'join', 'leave'],
      async () => (await import('./commands/machines/machine-commands.ts')).addMachineCommands,
    ],
  ],
  'Run nodes:': [
    [['cluster'], async () => (await import('./commands/cluster/cluster-command.ts')).addClusterCommand],
    [['init'], async () => (await import('./commands/init/init-command.ts')).addInitCommand],
    [['serve'], async () => (await import('./commands/serve/serve-command.ts')).addServeCommand],
  ],
  'Read and write keys:': [
    [
      ['put', 'set', 'get', 'keys', 'del', 'append', 'cas'],
      async () => (await import('./commands/kv-commands.ts')).addKvCommands,
    ],
    [['shell'], async () => (await import('./commands/shell/shell-command.ts')).addShellCommand],
  ],
  'Watch and manage a running cluster:': [
    [['status'], async () => (await import('./commands/status-command.ts')).addStatusCommand],
    [['member'], async () => (await import('./commands/member-commands.ts')).addMemberCommands],
    [['transfer'], async () => (await import('./commands/transfer-command.ts')).addTransferCommand],
    [['snapshot'], async () => (await import('./commands/snapshot-command.ts')).addSnapshotCommand],
    [['watch'], async () => (await import('./commands/watch-command.ts')).addWatchCommand],
    [['attach'], async () => (await import('./commands/attach/attach-command.ts')).addAttachCommand],
    [['dump'], async () => (await import('./commands/dump/dump-command.ts')).addDumpCommand],
  ],
  'Back up and recover:': [
    [['backup'], async () => (await import('./commands/backup-command.ts')).addBackupCommand],
    [['restore', 'recover'], async () => (await import('./commands/recovery/recovery-commands.ts')).addRecoverCommands],
    [['export-keys'], async () => (await import('./commands/export-keys-command.ts')).addExportKeysCommand],
  ],
  'Inspect logs, runs and other files:': [
    [['open', 'inspect'], async () => (await import('./commands/open/open-command.ts')).addOpenCommand],
    [['check'], async () => (await import('./commands/check/check-command.ts')).addCheckCommand],
    [['analyze'], async () => (await import('./commands/analyze-command.ts')).addAnalyzeCommand],
    [['export'], async () => (await import('./commands/export/export-command.ts')).addExportCommand],
  ],
  'Test and measure:': [
    [['test', 'exam'], async () => (await import('./commands/exam/test-command.ts')).addTestCommand],
    [['lab'], async () => (await import('./commands/lab/lab-command.ts')).addLabCommand],
    [['maelstrom'], async () => (await import('./commands/maelstrom-command.ts')).addMaelstromCommand],
  ],
};

/** Loads only the file of the named command, because all of them take as long as the start of a node. For any other word, loads all. */
export function loadCommands(word = ''): Promise<readonly LoadedCommand[]> {
  const files = Object.entries(commandGroups).flatMap(([heading, group]) =>
    group.map(([names, load]) => ({ heading, names, load })),
  );
  const named = files.filter(({ names }) => names.includes(word));
  return Promise.all(
    (named.length > 0 ? named : files).map(async ({ heading, load }) => ({ heading, add: await load() })),
  );
}
