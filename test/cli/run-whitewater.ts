import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isBundleFresh } from '../../scripts/build/check-bundle.mjs';
import { stateFolder } from '../../src/adapter/server/system/local-tokens.ts';
import { eventually } from '../support/eventually.ts';
import { reservePorts } from '../support/free-ports.ts';

export const program = fileURLToPath(new URL('../../bin/whitewater.mjs', import.meta.url));
/** It starts sooner than {@link program}, but builds neither itself nor the site. */
export const builtProgram = fileURLToPath(new URL('built-command.mjs', import.meta.url));
const COMMANDS_THAT_BUILD_SITE = new Set(['play', 'host', 'join']);

if (!(await isBundleFresh())) execFileSync(process.execPath, [program, '--version']);

/** The exit code, standard output and standard error of a command. */
export interface CommandResult {
  readonly code: number | null;
  readonly out: string;
  readonly note: string;
}

/** A running `whitewater` command in its own process. */
export class RunningCommand {
  readonly child: ChildProcess;
  readonly ended: Promise<CommandResult>;
  out = '';
  note = '';

  constructor(
    args: readonly string[],
    env: NodeJS.ProcessEnv = {},
    input: string | Uint8Array = '',
    cwd?: string,
    [file, ...before]: readonly [string, ...string[]] = [
      process.execPath,
      COMMANDS_THAT_BUILD_SITE.has(args[0] ?? '') ? program : builtProgram,
    ],
  ) {
    // Without --data, a cluster leaves its folder in the state folder that the tests share, if a client has written.
    const mayKeepFolder =
      args[0] === 'cluster' && !args.some((arg) => arg.startsWith('--data')) && env['XDG_STATE_HOME'] === undefined;
    this.child = spawn(file, [...before, ...args], { cwd, env: { ...withoutSettings(), ...env } });
    this.child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      this.out += text;
    });
    this.child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.note += text;
    });
    // Even an empty write fails with EPIPE if a short command has already ended.
    if (input.length > 0) this.child.stdin?.write(input);
    this.child.stdin?.end();
    this.ended = new Promise<number | null>((resolve) => {
      this.child.on('close', resolve);
    }).then(async (code) => {
      const name = mayKeepFolder ? /clusters[/\\]+(whitewater-[\w-]+)/.exec(this.out + this.note)?.[1] : undefined;
      // The nodes of a killed command can still be writing.
      if (name !== undefined) {
        await rm(join(stateFolder(), 'clusters', name), { recursive: true, force: true, maxRetries: 10 });
      }
      return { code, out: this.out, note: this.note };
    });
  }

  /** Waits for the first line of JSON with that type. */
  waitForFact(type: string): Promise<Readonly<Record<string, unknown>>> {
    return eventually(`the command prints ${type}`, () => {
      const lines = this.out.split('\n').slice(0, -1);
      return lines.map((line) => JSON.parse(line) as Record<string, unknown>).find((fact) => fact['type'] === type);
    }).catch((error: unknown) => {
      const state = this.child.exitCode === null ? 'has not exited' : `has exited with ${this.child.exitCode}`;
      throw new Error(`The command has not printed ${type}, and ${state}: ${this.out}${this.note}`, { cause: error });
    });
  }

  async end(signal: NodeJS.Signals = 'SIGINT'): Promise<CommandResult> {
    this.child.kill(signal);
    return this.ended;
  }
}

/** Runs a command in its own process until it exits. */
export function runWhitewater(
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
  input: string | Uint8Array = '',
): Promise<CommandResult> {
  return new RunningCommand(args, env, input).ended;
}

/** A cluster of processes. */
export interface StartedCluster {
  readonly command: RunningCommand;
  /** The address of each node. */
  readonly urls: readonly string[];
  /** The address of each node's page, with the token. */
  readonly pages: readonly string[];
  readonly leader: string;
  readonly token: string;
  /** The headers of requests that need the token. */
  readonly authorized: { readonly authorization: string };
}

/** Starts a cluster of processes on free ports and waits until it has a leader. */
export async function startCluster(
  nodes: number,
  args: readonly string[] = [],
  env: NodeJS.ProcessEnv = {},
): Promise<StartedCluster> {
  const first = await reservePorts(nodes + 1);
  const command = new RunningCommand(['cluster', `--nodes=${nodes}`, `--port=${first}`, '--json', ...args], env);
  const { leader } = await command.waitForFact('ready');
  const urls = Array.from({ length: nodes }, (_, at) => `http://127.0.0.1:${first + at}`);
  const token = await readToken(command);
  return {
    command,
    urls,
    pages: urls.map((url) => `${url}/#token=${token}`),
    leader: String(leader),
    token,
    authorized: { authorization: `Bearer ${token}` },
  };
}

/** The token in the page addresses that `whitewater cluster --json` prints. */
export async function readToken(command: RunningCommand): Promise<string> {
  const { page } = await command.waitForFact('listening');
  return decodeURIComponent(new URL(String(page)).hash.replace('#token=', ''));
}

/** The environment without the variables that configure `whitewater`, and without the certificates that Node.js would parse at each start. */
function withoutSettings(): NodeJS.ProcessEnv {
  const variables = Object.entries(process.env).filter(([name]) => !name.startsWith('WHITEWATER_'));
  return { ...Object.fromEntries(variables), NODE_EXTRA_CA_CERTS: undefined };
}

export function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
