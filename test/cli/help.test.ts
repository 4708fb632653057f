import { type Command, CommanderError } from 'commander';
import { describe, expect, it } from 'vitest';
import { createProgram } from '../../src/cli/command-line.ts';
import { loadCommands } from '../../src/cli/command-table.ts';
import { wrapHelp } from '../../src/cli/help/help-text.ts';
import { commandFile } from '../../src/adapter/server/system/installation.ts';
import { quoteForSh } from '../support/platform.ts';

const allCommands = await loadCommands();

const ignore = (): void => undefined;

function commandsOf(command: Command, name = command.name()): readonly (readonly [string, Command])[] {
  return [[name, command], ...command.commands.flatMap((one) => commandsOf(one, `${name} ${one.name()}`))];
}

/** The real program in a terminal of 80 columns. Its commands parse their arguments, and then do nothing. */
function createIdleProgram(out: (text: string) => void = ignore, commands = allCommands): Command {
  const readInput = (): Promise<Uint8Array> => Promise.resolve(new Uint8Array());
  const program = createProgram(commands, '', { out, note: ignore, dim: String, progress: ignore, readInput }, ignore);
  for (const [, command] of commandsOf(program)) command.configureOutput({ getOutHelpWidth: () => 80 });
  return program.hook('preAction', () => Promise.reject(new CommanderError(0, 'parsed', 'The arguments are valid.')));
}

/** Expects that the line is valid, and returns what it prints. */
async function parse(line: string): Promise<string> {
  const parts: string[] = [];
  const words = (line.match(/"[^"]*"|\S+/g) ?? []).slice(1).map((word) => word.replaceAll('"', ''));
  const parsed = createIdleProgram((text) => parts.push(text)).parseAsync(words, { from: 'user' });
  await expect(parsed, line).rejects.toMatchObject({ exitCode: 0 });
  return parts.join('');
}

it('whitewater --help begins with what Whitewater is, and says how to open the manual', async () => {
  const [introduction] = (await parse('whitewater --help')).replaceAll('\n', ' ').split('Usage:');
  expect(introduction).toMatch(/^Whitewater is a Raft playground/);
  expect(introduction).toMatch(/whitewater play.*http:\/\/localhost:5173\/manual\//);
});

describe.each(commandsOf(createIdleProgram()).map(([name]) => name))('The help of %s', (name) => {
  it('fits 80 columns', async () => {
    // The path of the installation can have any length, and must stay on one line.
    const help = (await parse(`${name} --help`)).replace(quoteForSh(commandFile), 'whitewater.mjs');
    expect(help.split('\n').filter((line) => line.length > 80)).toEqual([]);
  });

  it('has an example, and all its examples have valid arguments', async () => {
    const [, examples = ''] = (await parse(`${name} --help`)).split(/^Examples?:$/m);
    const lines = examples.replaceAll(/^ {2}#.*/gm, '').match(/whitewater [^>)\n]+/g) ?? [];
    expect(lines.some((line) => `${line} `.startsWith(`${name} `))).toBe(true);
    for (const line of lines) await parse(line);
  });
});

describe('A table in the help', () => {
  it('continues a long description in its column', () => {
    expect(wrapHelp('  3  no answer in time; the request may have been executed', 40)).toBe(
      '  3  no answer in time; the request may\n     have been executed',
    );
  });

  it('has its descriptions below terms that leave too little space', () => {
    expect(wrapHelp('  {"type":"ready","leader":"n1"}  a node leads\n  {"error":"…"}  it failed', 40)).toBe(
      '  {"type":"ready","leader":"n1"}\n      a node leads\n  {"error":"…"}\n      it failed',
    );
  });

  it('is told from a script, which stays as it is', () => {
    const script = "  #!/bin/sh\n  exec node '/a folder with  two spaces/whitewater.mjs' maelstrom";
    expect(wrapHelp(script, 40)).toBe(script);
  });
});

it('each command loads only its own file', async () => {
  const namesOf = ({ commands }: Command): readonly string[] => commands.map((command) => command.name());
  for (const name of namesOf(createIdleProgram()).filter((one) => one !== 'completion')) {
    const loaded = await loadCommands(name);
    expect(loaded, name).toHaveLength(1);
    expect(namesOf(createIdleProgram(ignore, loaded))).toContain(name);
  }
});
