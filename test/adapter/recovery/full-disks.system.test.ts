import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { runInProcess } from '../../cli/run-in-process.ts';
import { type RunningServer, startServer } from '../server/api/running-server.ts';
import { mountSmallDisk } from '../server/process/small-disk.ts';
import { fetchAsUser } from '../server/api/as-user.ts';

const small = mountSmallDisk(1_048_576);
const full = small?.path ?? '';

let root = '';
let server: RunningServer;
let backup = '';
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'whitewater-full-'));
  backup = join(root, 'backup');
  server = await startServer();
  for (let key = 0; key < 40; key += 1) {
    await fetchAsUser(`${server.url}/kv/${key}`, { method: 'PUT', body: String(key % 10).repeat(60_000) });
  }
  expect(await runInProcess(['backup', backup, '--url', server.url])).toMatchObject({ code: 0 });
});
afterEach(() => vi.unstubAllEnvs());
afterAll(async () => {
  await server.close();
  await rm(root, { recursive: true });
  small?.unmount();
});

describe.skipIf(small === undefined)('A full disk', () => {
  it('is reported by whitewater backup, which leaves no file', async () => {
    const ended = await runInProcess(['backup', join(full, 'backup'), '--url', server.url]);
    expect(ended).toEqual({ code: 2, out: '', note: `The disk of the folder ${full} is full.\n` });
    expect(await readdir(full)).toEqual([]);
  });

  it('is reported by whitewater restore, which leaves no folder', async () => {
    const into = join(full, 'new');
    const ended = await runInProcess(['restore', backup, '--into', into]);
    const note = `No cluster was created. The disk of the folder ${into} is full.\n`;
    expect(ended).toEqual({ code: 2, out: '', note });
    expect(await readdir(full)).toEqual([]);
  });

  it('stops whitewater recover, which would otherwise miss a folder that it cannot copy', async () => {
    const data = join(root, 'data');
    expect(await runInProcess(['restore', backup, '--into', data])).toMatchObject({ code: 0 });
    vi.stubEnv('TMPDIR', full);
    const ended = await runInProcess(['recover', data]);
    const note = `The disk of ${full} has no space for a copy of the folders. Set TMPDIR to a folder on a larger disk.\n`;
    expect(ended).toEqual({ code: 2, out: '', note });
    expect(await readdir(full)).toEqual([]);
  });
});

describe('whitewater backup', () => {
  it('replaces no file', async () => {
    const file = join(root, 'notes');
    await writeFile(file, 'kept');
    const note = `${file} exists already. Choose a new name.\n`;
    expect(await runInProcess(['backup', file, '--url', server.url])).toEqual({ code: 2, out: '', note });
    expect(await readFile(file, 'utf8')).toBe('kept');
  });
});
