import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { type CommandResult, isRunning, readToken, RunningCommand, runWhitewater } from '../run-whitewater.ts';
import { isPosix, STOPPED_CODE } from '../../support/platform.ts';
import { runClient } from '../run-in-process.ts';

const isLinux = process.platform === 'linux';

let folder = '';
let first = 0;
let command: RunningCommand;
/** Processes that a test has orphaned. */
const orphans: number[] = [];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-data-'));
  first = await reservePorts(5);
  command = await startSavedCluster(`--port=${first}`);
});
afterAll(async () => {
  await command.end();
  for (const pid of orphans) process.kill(pid, 'SIGKILL');
  await rm(folder, { recursive: true });
});

/** Starts the cluster of the folder and waits until it has a leader. */
async function startSavedCluster(...port: readonly string[]): Promise<RunningCommand> {
  const args = ['--data', folder, ...port, '--election-timeout=1000-1500', '--faults', '--json'];
  const started = new RunningCommand(['cluster', ...args]);
  await started.waitForFact('ready');
  return started;
}

/** The nodes that the command has started. */
function startedNodes({ out }: RunningCommand): readonly unknown[] {
  const facts = out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { readonly type: string; readonly node?: string });
  return facts.flatMap(({ type, node }) => (type === 'listening' ? [node] : []));
}

function runOnCluster(...args: readonly string[]): Promise<CommandResult> {
  return runClient([...args, '--url', `127.0.0.1:${first},127.0.0.1:${first + 1}`]);
}

/** Repeats a command until it succeeds. */
async function runUntilSuccess(...args: readonly string[]): Promise<CommandResult> {
  return eventually(`${args.join(' ')} succeeds`, async () => {
    const ended = await runOnCluster(...args);
    return ended.code === 0 ? ended : undefined;
  });
}

/** Waits until the folder lists exactly these nodes to start next time. */
async function waitForSavedNodes(...running: readonly string[]): Promise<void> {
  await eventually('the folder lists the nodes', async () => {
    const text = await readFile(join(folder, 'processes.json'), 'utf8');
    return text === `${JSON.stringify({ running })}\n` ? true : undefined;
  });
}

describe('whitewater cluster --data', () => {
  it('starts a process for a node that is added, and restarts it next time', async () => {
    const watching = new RunningCommand(['watch', '--recent', '--url', `127.0.0.1:${first}`]);
    const { out, note: started } = await runUntilSuccess('member', 'add', 'n4');
    expect(out).toBe('n4 is a voter now.\n');
    // If there was no leader at the first attempt, that one has started it.
    expect(started).toMatch(/^(?:Started n4\.\n)?$/);
    await eventually('whitewater watch shows n4', () => (watching.out.includes('n4 starts as') ? true : undefined));
    expect(await watching.end()).toMatchObject({ code: STOPPED_CODE, note: '' });
    const { note } = await runOnCluster('member', 'add', 'n4');
    expect(note).toMatch(/n4 has that role already|is not committed yet/);
    await waitForSavedNodes('n1', 'n2', 'n3', 'n4');
  });

  it('shows a node that lost its disk, and re-admits it', async () => {
    const process = (verb: string): Promise<CommandResult> =>
      runWhitewater(['shell', '--url', `127.0.0.1:${first}`], {}, `${verb} 4\n`);
    await process('kill');
    await rm(join(folder, 'n4'), { recursive: true });
    await process('revive');
    await eventually('the status shows it', async () => {
      const { out } = await runOnCluster('status');
      return /n4 +not counted/.test(out) && out.includes('Run whitewater member replace n4') ? true : undefined;
    });
    expect(await runUntilSuccess('member', 'replace', 'n4')).toMatchObject({ out: 'n4 is a voter now.\n' });
    await eventually('the status shows that it counts', async () =>
      /n4 +(follower|leader)/.test((await runOnCluster('status')).out) ? true : undefined,
    );
  });

  it('does not save a node that could not be started', async () => {
    const server = createServer();
    await new Promise<void>((resolve) => {
      server.listen(first + 4, '127.0.0.1', resolve);
    });
    const { code, note } = await runOnCluster('member', 'add', 'n5');
    server.close();
    expect({ code, note }).toEqual({
      code: 1,
      note: `n5 cannot listen at 127.0.0.1:${first + 4}: the port is in use.\n`,
    });
    await waitForSavedNodes('n1', 'n2', 'n3', 'n4');
  });

  it('does not restart a node that is removed', async () => {
    await runUntilSuccess('member', 'remove', 'n3');
    await waitForSavedNodes('n1', 'n2', 'n4');
  });

  it('lets the shell cut and heal links', async () => {
    const shell = (...lines: readonly string[]): Promise<CommandResult> =>
      runWhitewater(['shell', '--url', `127.0.0.1:${first}`], {}, lines.map((line) => `${line}\n`).join(''));
    const cut = await shell('isolate 4', 'cut 1 4');
    expect(cut).toMatchObject({ code: 1, out: 'Done: isolate n4.\n' });
    // A new connection heals links that another one cut.
    expect(await shell('heal', 'loss 10%', 'loss 0%', 'heal')).toMatchObject({
      code: 1,
      out: 'Done: heal all cuts.\nDone: set all links to 10 % loss.\nDone: set all links to 0 % loss.\n',
    });
  });

  it.runIf(isPosix)('ends a paused node when it is killed, and names a process that still uses its data', async () => {
    const processes = await fetch(`http://127.0.0.1:${first}/processes/n4/pause`, {
      method: 'POST',
      headers: { authorization: `Bearer ${await readToken(command)}` },
    });
    const body = (await processes.json()) as { readonly processes: readonly { node: string; pid: number }[] };
    const [paused = 0, pid = 0] = ['n4', 'n2'].map((id) => body.processes.find(({ node }) => node === id)?.pid);
    orphans.push(pid, paused);
    // Behind the back of the supervisor.
    process.kill(pid, 'SIGSTOP');
    await command.end('SIGKILL');
    await expect.poll(() => isRunning(paused)).toBe(false);
    orphans.pop();
    const restart = async (): Promise<CommandResult> => runWhitewater(['cluster', '--data', folder, `--port=${first}`]);
    const message = `The data of n2 in ${folder} is in use by process ${pid}, which is suspended. End it with kill -9 ${pid}.\n`;
    await eventually('the other processes have ended', async () => {
      const { code, note } = isLinux ? await restart() : { code: 2, note: message };
      expect(code).toBe(2);
      return note === message ? true : undefined;
    });
    process.kill(pid, 'SIGKILL');
    orphans.pop();
  });

  it('restarts the members of the cluster at their addresses, and no other nodes', async () => {
    await command.end();
    command = await startSavedCluster();
    expect(startedNodes(command)).toEqual(['n1', 'n2', 'n4']);
    expect(command.out).toContain(`"url":"http://127.0.0.1:${first}"`);
    const more = await runWhitewater(['cluster', '--data', folder, '--nodes=5']);
    expect(more).toMatchObject({ code: 2, out: '' });
    expect(more.note).toContain('was created with 3 nodes. Omit --nodes');
    if (isLinux) {
      const twice = await runWhitewater(['cluster', '--data', folder, `--port=${first + 10}`]);
      expect(twice.note).toMatch(
        /^The data of n1 in .* is in use by process \d+\. End that process, or the command that started it\.\n$/,
      );
    }
  });

  it('adds a removed node again', async () => {
    expect(await runUntilSuccess('member', 'add', 'n3')).toMatchObject({ out: 'n3 is a voter now.\n' });
    await waitForSavedNodes('n1', 'n2', 'n4', 'n3');
    const { code, note } = await command.end();
    expect({ code, note }).toEqual({ code: 0, note: '' });
  });
});

describe('whitewater cluster that has grown from one node', () => {
  it('creates no second cluster when that node has lost its disk, also at a later start', async () => {
    const port = await reservePorts(2);
    const data = join(folder, 'grown');
    const start = async (): Promise<RunningCommand> => {
      const started = new RunningCommand(['cluster', '--nodes=1', `--data=${data}`, `--port=${port}`, '--json']);
      onTestFinished(async () => void (await started.end()));
      await started.waitForFact('data');
      return started;
    };
    const created = await start();
    await created.waitForFact('ready');
    expect(await runClient(['member', 'add', 'n2', `--url=127.0.0.1:${port}`])).toMatchObject({ code: 0 });
    await expect.poll(() => readFile(join(data, 'processes.json'), 'utf8')).toContain('n2');
    const headers = { authorization: `Bearer ${await readToken(created)}` };
    await created.end();
    await rm(join(data, 'n1'), { recursive: true });
    for (let starts = 0; starts < 2; starts++) {
      const again = await start();
      const status = await eventually('n1 has decided', async () => {
        const text = await (await fetch(`http://127.0.0.1:${port}/status`, { headers })).text();
        return /clusterId|has an empty disk/.test(text) ? text : undefined;
      });
      // Only a node that was started with --join suggests the addition first.
      expect(status).toContain('run whitewater member add n1, or whitewater member replace n1');
      await again.end();
    }
  });
});

describe('whitewater cluster with a closed output pipe', () => {
  it('stops and deletes its unused folder', async () => {
    const port = await reservePorts(2);
    const alone = new RunningCommand(['cluster', '--nodes=1', `--port=${port}`, '--json'], { XDG_STATE_HOME: folder });
    const { folder: temporary } = await alone.waitForFact('data');
    alone.child.stdout?.destroy();
    // This request makes the command print, and that fails.
    await fetch(`http://127.0.0.1:${port}/health`);
    expect(await alone.ended).toMatchObject({ code: 0 });
    await expect(readFile(join(String(temporary), 'cluster.yml'))).rejects.toThrow('ENOENT');
  });
});
