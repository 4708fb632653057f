import { cp, mkdtemp, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { RunningCommand } from '../cli/run-whitewater.ts';
import { eventually } from '../support/eventually.ts';
import { reservePorts } from '../support/free-ports.ts';
import { spellInstalled } from './guide-blocks.ts';

const NODE_PORT = 4101;
const PAGE_PORT = 5173;
/** The ports that a guide can name. The nodes of a hosted cluster listen 100 above its pages. */
const SHOWN_PORTS = [...Array.from({ length: 109 }, (_, at) => NODE_PORT + at), PAGE_PORT];

/** What a reader waits for before typing the next command. */
const readyLines: Readonly<Record<string, RegExp>> = {
  play: /Ctrl-C.*\n/,
  host: /Ctrl-C.*\n/,
  join: /Ctrl-C.*\n/,
  cluster: /Leader: .*\n/,
};

/** Runs the commands of one guide in a home folder of its own, on reserved ports of loopback. */
export class GuideTerminal {
  readonly #home: string;
  readonly #firstPort: number;
  readonly #background: RunningCommand[] = [];
  #machineCount = 0;
  #invitation = '';
  /** True once real nodes run, whose elections have no seed. */
  hasRealNodes = false;

  private constructor(home: string, firstPort: number) {
    this.#home = home;
    this.#firstPort = firstPort;
  }

  /** `project` has the package in its node_modules, and the command in its folder bin. */
  static async open(project: string): Promise<GuideTerminal> {
    const home = await mkdtemp(join(project, 'home-'));
    await cp(join(project, 'node_modules/whitewater/examples'), join(home, 'examples'), { recursive: true });
    return new GuideTerminal(home, await reservePorts(SHOWN_PORTS.length));
  }

  save(name: string, text: string): Promise<void> {
    return writeFile(join(this.#home, name), this.#movePorts(text));
  }

  async run(command: string): Promise<{ readonly code: number | null; readonly output: string }> {
    if (verbOf(command) in readyLines) throw new Error(`"${command}" needs <!-- keeps running -->.`);
    const { code, out, note } = await this.#spawn(command).ended;
    return { code, output: this.#anonymize(code === 0 ? out : out + note) };
  }

  /** Resolves to what the command prints until it is ready. Other programs than our servers show no output. */
  async start(command: string): Promise<string> {
    const verb = verbOf(command);
    this.hasRealNodes ||= verb !== 'play';
    const running = this.#spawn(`exec ${this.#confine(command.replace(/ +#.*/, ''))}`);
    this.#background.push(running);
    const ready = readyLines[verb];
    if (ready === undefined) return '';
    await eventually(`"${command}" is ready`, () => ready.test(running.out) || hasEnded(running) || undefined);
    const match = ready.exec(running.out);
    if (match === null) throw new Error(`"${command}" has ended: ${running.out}${running.note}`);
    if (verb === 'host') this.#invitation = /http:\S+/.exec(running.out)?.[0] ?? '';
    return this.#anonymize(running.out.slice(0, match.index + match[0].length));
  }

  /** Returns the output of each background command that has ended by itself. */
  findEnded(): readonly string[] {
    return this.#background.filter(hasEnded).map(({ out, note }) => out + note);
  }

  async close(): Promise<void> {
    await Promise.all(this.#background.map((running) => running.end()));
  }

  /** Spells out the defaults that would reach beyond this test. */
  #confine(command: string): string {
    const verb = verbOf(command);
    const unlessGiven = (flag: string, value: string | number): string =>
      command.includes(flag) ? '' : ` ${flag} ${value}`;
    if (verb === 'play') return `${command} --no-open${unlessGiven('--port', PAGE_PORT)}`;
    if (verb === 'cluster') return command + unlessGiven('--port', NODE_PORT);
    if (verb !== 'host' && verb !== 'join') return command;
    const count = this.#machineCount++;
    return [
      command.replace('INVITATION', this.#invitation),
      ' --address 127.0.0.1',
      unlessGiven('--port', NODE_PORT + count),
      unlessGiven('--name', verb === 'host' ? 'lectern' : `laptop-${count}`),
    ].join('');
  }

  #spawn(command: string): RunningCommand {
    // Each guest is another machine.
    const guest = verbOf(command) === 'join' ? `guest-${this.#machineCount}` : '';
    const env = {
      PATH: join(this.#home, '../bin') + delimiter + process.env['PATH'],
      XDG_STATE_HOME: join(this.#home, guest, '.local/state'),
      WHITEWATER_URL: [0, 1, 2].map((at) => `http://127.0.0.1:${this.#firstPort + at}`).join(','),
      // As scripts/machine.mjs sets it.
      SPELL_WHITEWATER_AS: command.includes('npm run ') ? 'npm run' : undefined,
      FORCE_COLOR: undefined,
      LC_ALL: 'C',
      TZ: 'UTC',
    };
    const line = this.#movePorts(spellInstalled(command)).replaceAll('npx whitewater', 'whitewater');
    // The warnings of real nodes depend on the machine's memory and load.
    return new RunningCommand([this.hasRealNodes ? line : `exec 2>&1; ${line}`], env, '', this.#home, ['sh', '-c']);
  }

  #movePorts(text: string): string {
    return text.replaceAll(/(?<=127\.0\.0\.1:|localhost:|--port[ =])\d+/g, (port) => {
      const at = SHOWN_PORTS.indexOf(Number(port));
      return at < 0 ? port : String(this.#firstPort + at);
    });
  }

  /** Removes the ports, paths and secrets of this run, and shortens links. A QR code contains a secret too. */
  #anonymize(output: string): string {
    return output
      .replaceAll(/(?<=127\.0\.0\.1:|localhost:)\d+/g, (port) =>
        String(SHOWN_PORTS[Number(port) - this.#firstPort] ?? port),
      )
      .replaceAll(this.#home, '~')
      .replaceAll(/~\/guest-\d+/g, '~')
      .replaceAll(/(?<=#token=)\S+/g, 'TOKEN')
      .replaceAll(/\b[\da-f]{32}\b/g, 'SECRET')
      .replaceAll(/(?:^[ █▀▄]{20,}\n)+/gm, '  [QR code]\n')
      .replaceAll(/(?<=#run=)[\w.-]+/g, '…')
      .replaceAll('\r\n', '\n')
      .replaceAll(/ +$/gm, '')
      .trimEnd();
  }
}

function verbOf(command: string): string {
  return /\bwhitewater (\w+)/.exec(spellInstalled(command))?.[1] ?? '';
}

function hasEnded({ child }: RunningCommand): boolean {
  return (child.exitCode ?? child.signalCode) !== null;
}
