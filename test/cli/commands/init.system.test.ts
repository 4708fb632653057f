import { spawn } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { appendFile, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { RaftClient } from '../../../src/adapter/server/library/raft-client.ts';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { type CommandResult, program, RunningCommand } from '../run-whitewater.ts';
import { hasTerminal } from '../typed-shell.ts';
import { quoteForSh } from '../../support/platform.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-init-'));
  onTestFinished(() => rm(folder, { recursive: true }));
});

function run(args: readonly string[], input = '', env: NodeJS.ProcessEnv = {}): Promise<CommandResult> {
  return new RunningCommand(args, env, input, folder).ended;
}

/** Returns the token. */
async function init(count: number): Promise<string> {
  const first = await reservePorts(count);
  const hosts = Array.from({ length: count }, (_, at) => `127.0.0.1:${first + at}`);
  expect((await run(['init', ...hosts])).code).toBe(0);
  return /^token: '(\w+)'/m.exec(await readFile(join(folder, 'cluster.yml'), 'utf8'))?.[1] ?? '';
}

async function serve(...args: readonly string[]): Promise<RunningCommand> {
  const node = new RunningCommand(['serve', ...args], {}, '', folder);
  onTestFinished(async () => void (await node.end()));
  await eventually('the node listens', () => (node.out.endsWith('\n') ? true : undefined));
  return node;
}

const config = ['--config', 'cluster.yml'];

describe('A cluster from whitewater init', () => {
  it('starts with serve alone, answers commands with --config, and logs no secret', async () => {
    const token = await init(1);
    const node = await serve();
    expect(node.out).toMatch(/^n1 listens at \S+\nIts page .* asks for the token, which is in cluster.yml.\n$/);
    expect((await run(['put', 'x', '5', ...config])).code).toBe(0);
    // The option wins over the variable.
    const read = await run(['get', 'x', ...config], '', { WHITEWATER_URL: 'no address' });
    expect(read).toEqual({ code: 0, out: '5\n', note: '' });
    expect((await run(['get', 'x', ...config], '', { WHITEWATER_TOKEN: 'wrong' })).note).toMatch(/^The token is wrong/);
    const { out, note } = await node.end();
    expect(out + note).not.toContain(token);
  });

  it('refuses a partition until its nodes run with --faults', async () => {
    const token = await init(2);
    const cut = async (): Promise<CommandResult> => {
      expect((await run(['put', 'x', '5', ...config])).code).toBe(0);
      return run(['shell', ...config], 'cut n1 n2\n');
    };
    const nodes = await Promise.all([serve('--id=n1'), serve('--id=n2')]);
    expect((await cut()).note).toContain('Restart all nodes with --faults');
    await Promise.all(nodes.map((node) => node.end()));
    await appendFile(join(folder, 'cluster.yml'), 'disk: { meanMs: 1, spreadMs: 0 }\n');
    const [first] = await Promise.all([serve('--id=n1', '--faults', '--json'), serve('--id=n2', '--faults')]);
    expect(await cut()).toMatchObject({ code: 0 });
    expect(first.out).not.toContain(token);
  });

  it.runIf(hasTerminal)('shows the page with its token on a terminal', async () => {
    const token = await init(1);
    const child = spawn('script', ['-qec', `exec ${quoteForSh(process.execPath, program)} serve`, '/dev/null'], {
      cwd: folder,
    });
    onTestFinished(async () => {
      child.stdin.write('\u0003');
      await once(child, 'close');
    });
    let shown = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (shown += text));
    expect(await eventually('the address is shown', () => /\/#token=(\w+)\s/.exec(shown)?.[1])).toBe(token);
  });
});

describe('A cluster from whitewater init with addresses of other machines', () => {
  /** Moves the nodes to this machine, as for members at new addresses. Returns the first port. */
  async function initHere(...flags: readonly string[]): Promise<number> {
    expect((await run(['init', '192.0.2.1', '192.0.2.2', ...flags])).code).toBe(0);
    const port = await reservePorts(2);
    const text = await readFile(join(folder, 'cluster.yml'), 'utf8');
    const moved = text.replaceAll(/192\.0\.2\.(\d):4101/g, (_, last) => `127.0.0.1:${port + Number(last) - 1}`);
    // As an editor on Windows saves it.
    await writeFile(join(folder, 'cluster.yml'), `\uFEFF${moved.replaceAll('\n', '\r\n')}`);
    return port;
  }
  const readCertificate = (name: string) => readFile(join(folder, 'whitewater-data/certificates', name), 'utf8');

  it('uses TLS with nothing but its file, and keeps each certificate', async () => {
    const port = await initHere();
    const [first] = await Promise.all([serve('--id=n1'), serve('--id=n2')]);
    expect(first.out).toContain(`https://127.0.0.1:${port}`);
    expect((await run(['put', 'x', '5', ...config])).code).toBe(0);
    await expect(fetch(`http://127.0.0.1:${port}/health`)).rejects.toThrow();

    const [ca, own] = [await readCertificate('ca.pem'), await readCertificate('n1.pem')];
    expect(ca).not.toContain('PRIVATE');
    for (const pem of [ca, own]) expect(new Date(new X509Certificate(pem).validTo).getUTCFullYear()).toBe(9999);
    const token = /^token: '(\w+)'/m.exec(await readFile(join(folder, 'cluster.yml'), 'utf8'))?.[1];
    await first.end();
    await serve('--id=n1');
    expect(await readCertificate('n1.pem')).toBe(own);
    const client = await RaftClient.connect({ endpoints: `127.0.0.1:${port}`, token, tls: { ca } });
    onTestFinished(() => client.close());
    expect(await client.get('x')).toBe('5');
  });

  it('issues a new certificate for another authority', async () => {
    await initHere();
    await (await serve('--id=n1')).end();
    await rm(join(folder, 'cluster.yml'));
    await initHere();
    await serve('--id=n1');
    const [ca, own] = await Promise.all([readCertificate('ca.pem'), readCertificate('n1.pem')]);
    expect(new X509Certificate(own).verify(new X509Certificate(ca).publicKey)).toBe(true);
  });

  it('names a damaged key by its line, without showing it', async () => {
    await initHere();
    const text = await readFile(join(folder, 'cluster.yml'), 'utf8');
    await writeFile(join(folder, 'cluster.yml'), text.replace(/(?<=PRIVATE KEY-----\s+)\w{9}/, ''));
    const { code, note } = await run(['serve', '--id=n1']);
    expect([code, note.replace(/\d+:\d+/, 'LINE')]).toEqual([
      2,
      'cluster.yml:LINE: authority.key contains no unencrypted private key in PEM format.\n',
    ]);
  });

  it('takes the key of the authority from a variable, which only nodes need', async () => {
    await initHere();
    const text = await readFile(join(folder, 'cluster.yml'), 'utf8');
    const [rest, written = ''] = text.split('  key: |');
    await writeFile(join(folder, 'cluster.yml'), `${rest}  key: \${CA_KEY}\nmembers: [n1]\n`);
    expect((await run(['serve', '--id=n1'])).note).toContain('the variable CA_KEY, which is empty or not set');
    const node = new RunningCommand(['serve', '--id=n1'], { CA_KEY: written.replaceAll(/^ +/gm, '') }, '', folder);
    onTestFinished(async () => void (await node.end()));
    await eventually('the node listens', () => node.out.includes('https://') || undefined);
    expect((await run(['put', 'x', '5', ...config])).code).toBe(0);
  });

  it('has no TLS with --no-tls', async () => {
    const port = await initHere('--no-tls');
    expect((await serve('--id=n1')).out).toContain(`http://127.0.0.1:${port}`);
  });
});

describe('whitewater serve', () => {
  it('derives a token if the file has none, and says where it is', async () => {
    const port = await reservePorts(1);
    await writeFile(join(folder, 'cluster.yml'), `nodes: { n1: '127.0.0.1:${port}' }`);
    expect((await serve()).out).toMatch(/which is in \S+client-token\.\n$/);
    expect((await run(['put', 'x', '5', ...config])).code).toBe(0);
    const { code, note } = await run(['get', 'x', ...config], '', { XDG_STATE_HOME: folder });
    expect([code, note]).toEqual([2, expect.stringMatching(/^The cluster requires a token. It is in \S+client-token/)]);
  });

  it('points to init if there is no cluster.yml', async () => {
    const { code, note } = await run(['serve']);
    expect(code).toBe(2);
    expect(note).toContain('whitewater init');
  });

  it('names the candidates if several nodes have addresses of this machine', async () => {
    await writeFile(join(folder, 'cluster.yml'), 'nodes: { n1: 127.0.0.1:1, n2: 192.0.2.1:1, n3: 127.0.0.1:2 }');
    expect(await run(['serve'])).toMatchObject({
      code: 2,
      note: 'n1 (127.0.0.1:1) and n3 (127.0.0.1:2) have addresses of this machine, so choose one with --id.\n',
    });
  });

  it('leaves no data folder if the id belongs to another machine', async () => {
    // The node fails before it connects to anything.
    await run(['init', '192.0.2.1']);
    expect(await run(['serve', '--id', 'n1'])).toMatchObject({
      code: 2,
      note: 'n1 cannot listen at 192.0.2.1:4101: this machine does not have that address.\n',
    });
    expect(await readdir(folder)).toEqual(['cluster.yml']);
  });
});
