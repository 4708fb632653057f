import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { builtProgram, type CommandResult, RunningCommand } from '../../cli/run-whitewater.ts';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { runClient } from '../../cli/run-in-process.ts';
import { ensureSite } from '../../../scripts/test/run-tests.ts';

/** On loopback these commands need no process of their own. */
const CLIENT_COMMANDS = new Set(['put', 'get', 'status', 'member', 'transfer']);

// The machines serve the site.
if ((await ensureSite()).failed > 0) throw new Error('The site could not be built.');

/** The machines of one hosted cluster. Each has a name, and a home folder of its own. */
export class Room {
  readonly folder = mkdtempSync(join(tmpdir(), 'whitewater-room-'));
  readonly commands = new Map<string, RunningCommand>();
  invitation = '';
  hostPage = '';
  localPage = '';
  /** The command that starts `whitewater` on a machine. Without it, all machines are this one, on loopback. */
  launcherOf: ((machine: string) => readonly [string, ...string[]]) | undefined;
  readonly #ports = new Map<string, number>();

  async host(...args: readonly string[]): Promise<void> {
    const { invitation, page, localPage } = await this.#waitFor(
      await this.start('lectern', ['host', '--no-open', ...args]),
      'hosting',
    );
    [this.invitation, this.hostPage, this.localPage] = [String(invitation), String(page), String(localPage)];
  }

  /** Resolves to the id of its node. */
  async join(machine: string, ...args: readonly string[]): Promise<string> {
    const { node } = await this.#waitFor(await this.start(machine, ['join', this.invitation, ...args]), 'joined');
    return String(node);
  }

  /** Starts `host` or `join`, and does not wait for it. */
  async start(machine: string, args: readonly string[], input = ''): Promise<RunningCommand> {
    const port = this.#ports.get(machine) ?? (await reservePorts(1));
    this.#ports.set(machine, port);
    const place = this.launcherOf === undefined ? ['--address=127.0.0.1', `--port=${port}`] : [];
    const [verb = '', ...rest] = args;
    const command = this.#spawn(machine, [verb, '--json', `--name=${machine}`, ...place, ...rest], input);
    this.commands.set(machine, command);
    return command;
  }

  /** Runs another command as the user of that machine. */
  run(machine: string, ...args: readonly string[]): Promise<CommandResult> {
    if (this.launcherOf === undefined && CLIENT_COMMANDS.has(args[0] ?? '')) {
      return runClient(args, { XDG_STATE_HOME: join(this.folder, machine) });
    }
    return this.#spawn(machine, args, '').ended;
  }

  /** The role of each member, as a machine sees it. Empty if it gets no answer. */
  async readRoles(machine: string): Promise<Readonly<Record<string, string>>> {
    const { members = [] } = JSON.parse((await this.run(machine, 'member', 'list', '--json')).out) as {
      members?: { node: string; role: string }[];
    };
    return Object.fromEntries(members.map(({ node, role }) => [node, role]));
  }

  get secret(): string {
    return this.invitation.replace(/.*=/, '');
  }

  /** Resolves when the `host` or `join` of that machine has printed the text. */
  async waitForText(machine: string, text: string): Promise<void> {
    await eventually(`${machine} prints ${text}`, () => {
      const { out = '', note = '' } = this.commands.get(machine) ?? {};
      return (out + note).includes(text) || undefined;
    });
  }

  /** Repeats a command until it succeeds, because an election may be in progress. */
  runUntilDone(machine: string, ...args: readonly string[]): Promise<string> {
    return eventually(`${args.join(' ')} succeeds`, async () => {
      const { code, out } = await this.run(machine, ...args);
      return code === 0 ? out : undefined;
    });
  }

  async stop(machine: string, signal: NodeJS.Signals = 'SIGINT'): Promise<void> {
    await this.commands.get(machine)?.end(signal);
    this.commands.delete(machine);
  }

  async end(): Promise<void> {
    await Promise.all([...this.commands.keys()].map((machine) => this.stop(machine)));
    await rm(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  #spawn(machine: string, args: readonly string[], input: string): RunningCommand {
    const launcher = this.launcherOf?.(machine) ?? [process.execPath, builtProgram];
    return new RunningCommand(args, { XDG_STATE_HOME: join(this.folder, machine) }, input, undefined, launcher);
  }

  async #waitFor(command: RunningCommand, type: string): Promise<Readonly<Record<string, unknown>>> {
    const isOver = (): boolean => command.out.includes(`"type":"${type}"`) || command.child.exitCode !== null;
    await eventually(`the command prints ${type}`, () => isOver() || undefined);
    if (command.child.exitCode !== null) throw new Error(`The command has failed: ${(await command.ended).note}`);
    return command.waitForFact(type);
  }
}
