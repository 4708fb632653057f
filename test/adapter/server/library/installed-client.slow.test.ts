import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { HistoryOperation } from '../../../../src/core/check/linearizability/compiled-history.ts';
import {
  checkHistory,
  DEFAULT_SEARCH_LIMITS,
} from '../../../../src/core/check/linearizability/linearizability-checker.ts';
import type { NodeStatus } from '../../../../src/adapter/server/node/node-status.ts';
import { eventually } from '../../../support/eventually.ts';
import { reservePorts } from '../../../support/free-ports.ts';
import { installPackage, installWithoutLevel } from '../../../support/installed-package.ts';
import { isPosix } from '../../../support/platform.ts';
import { runClients } from './appending-clients.ts';

const token = 'the-token-of-this-test';
const firstMembers = ['n1', 'n2', 'n3'];
let serverFolder = '';
/** It has the package, but no LevelDB. */
let clientFolder = '';
let command = '';

beforeAll(async () => {
  serverFolder = await mkdtemp(join(tmpdir(), 'whitewater-servers-'));
  clientFolder = await mkdtemp(join(tmpdir(), 'whitewater-clients-'));
  command = await installPackage(serverFolder);
  await installWithoutLevel(clientFolder);
});
afterAll(() => Promise.all([serverFolder, clientFolder].map((folder) => rm(folder, { recursive: true }))));

async function kill(child: ChildProcess | undefined): Promise<void> {
  if (child?.kill('SIGKILL') === true) await once(child, 'exit');
}

/** Processes of the installed `whitewater serve`, with room for six nodes. */
class Cluster {
  readonly processes = new Map<string, ChildProcess>();
  #port = 0;

  async open(): Promise<void> {
    this.#port = await reservePorts(6);
    const nodes = Object.fromEntries([...firstMembers, 'n4', 'n5', 'n6'].map((id) => [id, this.addressOf(id)]));
    const config = {
      nodes,
      members: firstMembers,
      token,
      electionTimeoutMs: { min: 1_000, max: 2_000 },
      data: `data-${this.#port}`,
    };
    await writeFile(join(serverFolder, 'cluster.yml'), JSON.stringify(config));
    await Promise.all(firstMembers.map((id) => this.start(id)));
  }

  addressOf(id: string): string {
    return `127.0.0.1:${this.#port + Number(id.slice(1)) - 1}`;
  }

  async start(id: string, ...flags: readonly string[]): Promise<void> {
    const child = spawn(process.execPath, [command, 'serve', '--id', id, ...flags], {
      cwd: serverFolder,
      stdio: 'ignore',
    });
    this.processes.set(id, child);
    onTestFinished(() => kill(child));
    await eventually(`${id} listens`, () => this.#ask(id, '/health'));
  }

  async kill(id: string): Promise<void> {
    await kill(this.processes.get(id));
    this.processes.delete(id);
  }

  leader(): Promise<NodeStatus> {
    return eventually('a leader', async () => {
      const all = (await Promise.all([...this.processes.keys()].map((id) => this.#ask(id, '/status')))) as NodeStatus[];
      return all.find(({ role }) => role === 'leader');
    });
  }

  /** Repeats each step until it is committed, because an election can undo it. */
  async replace(old: string, added: string): Promise<void> {
    await this.start(added, '--join');
    await eventually(`${added} replaces ${old}`, async () => {
      const { id, configuration, configurationIndex, commitIndex } = await this.leader();
      const { voters, outgoing } = configuration;
      if (!voters.includes(added)) {
        await this.#ask(id, '/members', { method: 'POST', body: JSON.stringify({ node: added }) });
      } else if (voters.includes(old)) await this.#ask(id, `/members/${old}`, { method: 'DELETE' });
      else if (outgoing.length === 0 && commitIndex >= configurationIndex) return true;
      return undefined;
    });
  }

  async #ask(id: string, path: string, request: RequestInit = {}): Promise<unknown> {
    const headers = { authorization: `Bearer ${token}` };
    return (await fetch(`http://${this.addressOf(id)}${path}`, { ...request, headers })).json();
  }
}

function expectEachAppendOnce(history: readonly HistoryOperation[]): void {
  const stored = history.flatMap(({ client, outcome }) =>
    client === 'reader' && outcome.type === 'saw' ? (outcome.value as string).split(/(?<=;)/) : [],
  );
  const distinct = new Set(stored);
  const appends = history.flatMap(({ call, outcome }) =>
    call.type === 'append' && outcome.type === 'saw' ? [call.value] : [],
  );
  expect(stored.length - distinct.size, 'repeated appends').toBe(0);
  expect(appends.length).toBeGreaterThan(400);
  expect(
    appends.filter((value) => !distinct.has(value)),
    'lost appends',
  ).toEqual([]);
}

it.each([
  ['import', 3, 'clients.mjs', "import * as library from 'whitewater';"],
  ['require', 1, 'clients.cjs', "const library = require('whitewater/client');"],
])(
  '16 clients by %s append once and read linearizably while leaders are killed and %i of 3 members are replaced',
  async (_way, replaced, file, head) => {
    const cluster = new Cluster();
    await cluster.open();
    const options = {
      endpoints: firstMembers.slice(0, replaced).map((id) => cluster.addressOf(id)),
      token,
      client: { deadlineMs: 60_000 },
    };
    await writeFile(
      join(clientFolder, file),
      `${head}\n(${runClients.toString()})(library, ${JSON.stringify(options)});\n`,
    );
    const clients = fork(join(clientFolder, file), { execArgv: ['--no-addons'], silent: true });
    onTestFinished(() => kill(clients));
    const ended = Promise.all([once(clients, 'close'), clients.stderr && text(clients.stderr)]);
    const messages: unknown[] = [];
    clients.on('message', (message) => messages.push(message));
    const waitForProgress = async (): Promise<void> => {
      for (let count = 0; count < 2; count++) {
        expect(await Promise.race([once(clients, 'message'), ended])).toContain('progress');
      }
    };

    await waitForProgress();
    for (const [at, old] of firstMembers.slice(0, replaced).entries()) {
      const { id } = await cluster.leader();
      // The connections to a frozen process stay open.
      if (at === 1 && isPosix) cluster.processes.get(id)?.kill('SIGSTOP');
      else await cluster.kill(id);
      await waitForProgress();
      await cluster.kill(id);
      await cluster.start(id);
      await cluster.replace(old, `n${at + 4}`);
      await waitForProgress();
      await cluster.kill(old);
    }
    await cluster.kill((await cluster.leader()).id);
    await waitForProgress();
    clients.send('stop');
    expect(await ended, 'the process ends by itself').toEqual([[0, null], '']);

    const history = (messages.at(-1) as HistoryOperation[]).sort((one, other) => one.invokedAt - other.invokedAt);
    expect
      .soft(checkHistory(history, { initial: undefined, limits: DEFAULT_SEARCH_LIMITS }))
      .toMatchObject({ type: 'linearizable' });
    expectEachAppendOnce(history);
    expect(
      history.filter(({ outcome }) => outcome.type !== 'saw'),
      'calls that failed',
    ).toEqual([]);
  },
);
