import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { vi } from 'vitest';

/** Tries again until `attempt` no longer throws, because an election can come at any moment. */
export const eventually = <Result>(attempt: () => Result | Promise<Result>): Promise<Result> =>
  vi.waitFor(attempt, { timeout: 90_000, interval: 200 });

/** A real server of Vault on loopback. It takes `port` and the next one. */
export class VaultServer {
  readonly name: string;
  readonly url: string;
  token = '';
  readonly #folder: string;
  #child: ChildProcess | undefined;

  constructor(root: string, name: string, port: number) {
    this.name = name;
    this.url = `http://127.0.0.1:${port}`;
    this.#folder = join(root, name);
    mkdirSync(this.#folder);
    const config = {
      disable_mlock: true,
      api_addr: this.url,
      cluster_addr: `https://127.0.0.1:${port + 1}`,
      storage: {
        raft: { path: this.#folder, node_id: name, performance_multiplier: '2', autopilot_reconcile_interval: '3s' },
      },
      listener: { tcp: { address: `127.0.0.1:${port}`, tls_disable: true } },
    };
    writeFileSync(join(this.#folder, 'config.json'), JSON.stringify(config));
  }

  get isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null;
  }

  /** Leaves out the settings and the token of the user's own Vault. */
  get env(): NodeJS.ProcessEnv {
    return { PATH: process.env['PATH'], HOME: this.#folder, USERPROFILE: this.#folder };
  }

  readLog(): Buffer {
    return readFileSync(join(this.#folder, 'log'));
  }

  async start(): Promise<void> {
    const log = openSync(join(this.#folder, 'log'), 'a');
    const { length } = this.readLog();
    this.#child = spawn('vault', ['server', '-config=config.json'], {
      cwd: this.#folder,
      env: this.env,
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    await this.waitForLine(/server started![^]*\[INFO\]/, length);
  }

  async waitForLine(pattern: RegExp, fromByte: number): Promise<void> {
    await eventually(() => {
      const text = this.readLog().toString('utf8', fromByte);
      if (!pattern.test(text)) throw new Error(`${this.name} has not logged ${pattern.source}, but: ${text}`);
    });
  }

  async kill(): Promise<void> {
    if (this.#child === undefined || !this.isRunning) return;
    this.#child.kill('SIGKILL');
    await once(this.#child, 'exit');
  }

  /** Repeats the request until it succeeds. */
  ask<Reply>(path: string, body?: object): Promise<Reply> {
    return eventually(async () => {
      const response = await fetch(`${this.url}/v1/${path}`, {
        headers: { 'X-Vault-Token': this.token },
        ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(`${this.name} answers ${path} with ${text}`);
      return JSON.parse(text || '{}') as Reply;
    });
  }
}
