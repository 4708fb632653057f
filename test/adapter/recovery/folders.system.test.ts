import { cp, mkdir, mkdtemp, readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { encodeBackupStart } from '../../../src/adapter/server/disk/backup-file.ts';
import { NodeDisk, openDirectoryStorage } from '../../../src/adapter/server/disk/node-disk.ts';
import { KvStateMachine } from '../../../src/core/kv/state-machine.ts';
import { SnapshotWriter } from '../../../src/core/kv/store-snapshot.ts';
import { configurationOf, type Entry } from '../../../src/core/raft/types.ts';
import { runInProcess } from '../../cli/run-in-process.ts';
import { lockFolder } from '../../../src/adapter/server/system/locks.ts';
import { linkFolder } from '../../support/platform.ts';

let root = '';
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'whitewater-folders-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

const entryAt = (index: number): Entry => ({
  type: 'command',
  index,
  term: 1,
  command: {
    client: 'c1',
    sequence: index,
    firstUnanswered: index,
    operation: { type: 'set', key: `k${index}`, value: 'x'.repeat(200) },
  },
});

/** Writes the data folder of a node with entries 1 to `count`. */
async function writeDisk(node: string, count: number, clusterId = 'aaaa'): Promise<string> {
  const folder = join(root, 'data', node);
  const disk = await NodeDisk.open(folder, { cluster: 'shop', node, clusterId });
  for (let index = 1; index <= count; index++) {
    const write = { term: 1, votedFor: undefined, truncateFrom: undefined, atUs: index };
    await disk.write({ ...write, entries: [entryAt(index)] });
  }
  await disk.close();
  return folder;
}

async function damageEntry(node: string, index: number): Promise<void> {
  const storage = await openDirectoryStorage(join(root, 'data', node, 'disk'), { cluster: 'shop', node });
  await storage.damage({ type: 'flip-byte', record: 'entry', index });
  await storage.close();
}

describe('whitewater recover', () => {
  it('leaves a damaged folder out, and says why', async () => {
    const [one, other] = [await writeDisk('n1', 3), await writeDisk('n2', 2)];
    await rm(join(one, 'disk', 'CURRENT'));
    const { code, out } = await runInProcess(['recover', join(root, 'data')]);
    expect(code).toBe(0);
    expect(out).toContain(`${one} is left out. n1's disk is corrupt: the file CURRENT of its database is missing.\n`);
    expect(out).toContain(`${other} holds the most.`);
  });

  it('uses a disk whose records are intact although its last writes are gone', async () => {
    const folder = await writeDisk('n1', 3);
    await cp(folder, join(root, 'old'), { recursive: true });
    await writeDisk('n2', 2);
    const disk = await NodeDisk.open(folder, { cluster: 'shop', node: 'n1' });
    const write = { term: 1, votedFor: undefined, truncateFrom: undefined, atUs: 4 };
    await disk.write({ ...write, entries: [entryAt(4)] });
    await disk.close();
    await rm(join(folder, 'disk'), { recursive: true });
    await cp(join(root, 'old', 'disk'), join(folder, 'disk'), { recursive: true });
    const { out } = await runInProcess(['recover', join(root, 'data')]);
    expect(out).toContain(`${folder} may lack its last entries. n1's disk is corrupt: its last writes`);
    expect(out).toContain(`${folder} holds the most.`);
  });

  it('uses a disk up to its first damaged entry, and everything in its snapshot', async () => {
    const folder = await writeDisk('n1', 9);
    await damageEntry('n1', 7);
    const { out } = await runInProcess(['recover', folder]);
    expect(out).toMatch(/n1 +1 +6 +0 +6\n/);
    expect(out).toContain(`${folder} may lack its last entries. n1's disk is corrupt: log entry 7 does not match`);

    const store = new KvStateMachine();
    for (let index = 1; index <= 5; index++) store.apply(entryAt(index));
    const data = new SnapshotWriter(store.save()).step() ?? new Uint8Array();
    const other = await writeDisk('n2', 9);
    const disk = await NodeDisk.open(other, { cluster: 'shop', node: 'n2' });
    const snapshot = { index: 5, term: 1, configuration: configurationOf(['n2']), data };
    await disk.write({ term: 1, votedFor: undefined, truncateFrom: undefined, atUs: 10, entries: [], snapshot });
    await disk.close();
    await damageEntry('n2', 3);
    expect((await runInProcess(['recover', other])).out).toMatch(/n2 +1 +9 +5 +9\n/);
  });

  it('reports the cluster with the most folders, and continues one of several only if --from names it', async () => {
    const [n1, n2] = [await writeDisk('n1', 1, 'aaaa'), await writeDisk('n2', 2, 'aaaa')];
    const other = await writeDisk('n3', 3, 'bbbb');
    const { code, out } = await runInProcess(['recover', n1, other, n2]);
    expect(code).toBe(0);
    expect(out).toContain(`${other} is left out. It belongs to another cluster: shop (bbbb).\n`);
    expect(out).toContain(`${n2} holds the most.`);
    const into = join(root, 'new');
    expect(await runInProcess(['recover', n1, other, n2, '--into', into])).toMatchObject({
      code: 1,
      note: 'The folders belong to several clusters. Choose one with --from.\n',
    });
    const chosen = await runInProcess(['recover', n1, other, n2, '--into', into, '--from', other]);
    expect(chosen.out).toContain('n3 with 3 keys.');
    expect(chosen.out).toContain('must connect again');
  });

  it('refuses a target with files, and a missing folder', async () => {
    const [folder, other] = [await writeDisk('n1', 1), await writeDisk('n2', 1)];
    expect(await runInProcess(['recover', folder, '--into', other])).toMatchObject({
      code: 2,
      note: `${other} is not empty. Choose a new folder.\n`,
    });
    const none = join(root, 'none');
    expect(await runInProcess(['recover', none])).toEqual({ code: 2, out: '', note: `There is no file ${none}.\n` });
  });

  it('repairs a term that leaves no room for elections', async () => {
    const folder = await writeDisk('n1', 3);
    const disk = await NodeDisk.open(folder, { cluster: 'shop', node: 'n1' });
    const term = Number.MAX_SAFE_INTEGER;
    await disk.write({ term, votedFor: undefined, truncateFrom: undefined, atUs: 9, entries: [] });
    await disk.close();
    const into = join(root, 'new');
    const { out } = await runInProcess(['recover', folder, '--into', into]);
    expect(out).toContain(`${folder} is in term ${term}, which no cluster reaches by elections.`);
    const repaired = await NodeDisk.open(join(into, 'n1'), { cluster: 'shop', node: 'n1' });
    expect(repaired.recovered).toMatchObject({ term: 1, snapshot: { index: 3, term: 1 } });
    await repaired.close();
  });

  it('fills an empty folder behind a symbolic link, without replacing the folder', async () => {
    const folder = await writeDisk('n1', 3);
    const [volume, into] = [join(root, 'volume'), join(root, 'link')];
    await mkdir(volume);
    await linkFolder(volume, into);
    const { ino } = await stat(volume);
    expect(await runInProcess(['recover', folder, '--into', into])).toMatchObject({ code: 0, note: '' });
    expect(await readdir(volume)).toEqual(['n1']);
    expect(await stat(volume)).toMatchObject({ ino });
    const disk = await NodeDisk.open(join(into, 'n1'), { cluster: 'shop', node: 'n1' });
    expect(disk.recovered).toMatchObject({ snapshot: { index: 3 } });
    await disk.close();
  });

  it('accepts a new file system with the leftovers of an interrupted attempt', async () => {
    const folder = await writeDisk('n1', 3);
    const into = join(root, 'volume');
    await mkdir(join(into, 'lost+found'), { recursive: true });
    await mkdir(join(into, 'whitewater.incomplete', 'n2'), { recursive: true });
    expect(await runInProcess(['recover', folder, '--into', into])).toMatchObject({ code: 0, note: '' });
    expect((await readdir(into)).sort()).toEqual(['lost+found', 'n1']);
  });

  it('leaves the draft of another command alone', async () => {
    const folder = await writeDisk('n1', 3);
    const draft = join(root, 'new.incomplete');
    await mkdir(join(draft, 'n2'), { recursive: true });
    const unlock = await lockFolder(draft);
    const { code, note } = await runInProcess(['recover', folder, '--into', join(root, 'new')]);
    unlock?.();
    expect([code, note]).toEqual([2, expect.stringContaining('Another command is writing to')]);
    expect(await readdir(draft)).toEqual(['n2']);
  });

  it('deletes nothing behind a symbolic link that has the name of its draft', async () => {
    const folder = await writeDisk('n1', 3);
    await mkdir(join(root, 'other', 'kept'), { recursive: true });
    await linkFolder(join(root, 'other'), join(root, 'new.incomplete'));
    expect(await runInProcess(['recover', folder, '--into', join(root, 'new')])).toMatchObject({ code: 0 });
    expect(await readdir(join(root, 'other'))).toEqual(['kept']);
  });

  it('refuses a source in its own draft, which it would delete', async () => {
    const into = join(root, 'new');
    const source = join(into, 'whitewater.incomplete', 'n1');
    await cp(await writeDisk('n1', 3), source, { recursive: true });
    const { code, note } = await runInProcess(['recover', source, '--into', into]);
    expect([code, note]).toEqual([2, expect.stringContaining(`move ${source} out of it first.`)]);
    expect(await readdir(source)).toContain('disk');
  });

  it.each(['n1', 'n1/disk'])('refuses a source whose folder %s is a link into its own draft', async (name) => {
    await writeDisk('n1', 3);
    const [link, target] = [join(root, 'data', name), join(root, 'new.incomplete', 'moved')];
    await cp(link, target, { recursive: true });
    await rm(link, { recursive: true });
    await linkFolder(target, link);
    const { code, note } = await runInProcess(['recover', join(root, 'data'), '--into', join(root, 'new')]);
    expect([code, note]).toEqual([2, expect.stringContaining(`move ${link} out of it first.`)]);
    expect(await readdir(target)).not.toEqual([]);
  });

  it('begins again after an interrupted attempt', async () => {
    const folder = await writeDisk('n1', 3);
    const into = join(root, 'new');
    await mkdir(join(`${into}.incomplete`, 'n1', 'disk'), { recursive: true });
    await writeFile(join(`${into}.incomplete`, 'n1', 'disk', 'CURRENT'), 'half');
    expect(await runInProcess(['recover', folder, '--into', into])).toMatchObject({ code: 0, note: '' });
    expect((await readdir(root)).sort()).toEqual(['data', 'new']);
    const disk = await NodeDisk.open(join(into, 'n1'), { cluster: 'shop', node: 'n1' });
    expect(disk.recovered).toMatchObject({ term: 1, entries: [], snapshot: { index: 3, term: 1 } });
    await disk.close();
  });
});

/** Writes a backup of 3,000 keys, and returns its path. */
async function writeBackup(): Promise<string> {
  const store = new KvStateMachine();
  for (let index = 1; index <= 3_000; index++) store.apply(entryAt(index));
  const writer = new SnapshotWriter(store.save());
  let snapshot = writer.step();
  while (snapshot === undefined) snapshot = writer.step();
  const start = encodeBackupStart({
    cluster: 'shop',
    clusterId: 'aaaa',
    node: 'n1',
    index: 3_000,
    term: 1,
    createdMs: 0,
  });
  const path = join(root, 'backup');
  await writeFile(path, Buffer.concat([start, snapshot]));
  return path;
}

describe('whitewater restore', () => {
  const damages: Readonly<Record<string, readonly [(path: string) => Promise<void>, RegExp]>> = {
    'a file that ends too early': [(path) => truncate(path, 300_000), /it ends too early, after 300,000 bytes\.$/],
    'a file that ends after a whole slice': [
      async (path) => {
        const bytes = await readFile(path);
        const start = 'Whitewater backup\n'.length;
        await truncate(path, start + 4 + bytes.readUInt32BE(start));
      },
      /it ends too early, after \d+ bytes\.$/,
    ],
    'a flipped bit': [
      async (path) => {
        const bytes = await readFile(path);
        bytes.writeUInt8(bytes.readUInt8(400_000) ^ 1, 400_000);
        await writeFile(path, bytes);
      },
      /its slice 2 does not match its checksum, from byte [\d,]+ on\.$/,
    ],
    'a damaged length': [
      async (path) => {
        const bytes = await readFile(path);
        const start = 'Whitewater backup\n'.length;
        bytes.writeUInt8(0x40, start + 4 + bytes.readUInt32BE(start));
        await writeFile(path, bytes);
      },
      /the length of a slice is damaged, from byte \d+ on\.$/,
    ],
    'a file of another program': [(path) => writeFile(path, 'x'.repeat(99)), /it is not a backup of Whitewater\.$/],
  };

  it.each(Object.entries(damages))('refuses %s with one sentence, and creates nothing', async (_what, damage) => {
    const [change, message] = damage;
    const path = await writeBackup();
    await change(path);
    const { code, out, note } = await runInProcess(['restore', path, '--into', join(root, 'new')]);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(note.trim()).toMatch(message);
    expect(await readdir(root)).toEqual(['backup']);
  });

  it('names a missing file', async () => {
    const ended = await runInProcess(['restore', join(root, 'none'), '--into', join(root, 'new')]);
    expect(ended).toMatchObject({ code: 2, note: `There is no file ${root}/none.\n` });
  });
});
