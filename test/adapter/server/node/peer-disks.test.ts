import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { PeerDisks } from '../../../../src/adapter/server/node/peer-disks.ts';
import type { WriteGap } from '../../../../src/adapter/server/peers/handshake.ts';
import { identityOf } from '../peers/peer-identity.ts';
import { MAX_REMEMBERED_DISKS, MAX_WRITE_GAPS } from '../../../../src/adapter/server/config/limits.ts';

it('objects to an older copy of a disk after a restart of the peer, but not to a late request of the same process', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const disks = await PeerDisks.open(join(folder, 'peer-disks.json'));
  const peer = identityOf('n2', { disk: 'a disk', lastWrite: 10, incarnation: 1 });
  disks.record(peer, 20, 'a disk');
  expect([disks.objectTo(peer), disks.problemOf('n2')]).toEqual([undefined, undefined]);
  expect(disks.objectTo({ ...peer, incarnation: 2 })).toContain('older copy of its disk');
  const restarted = { ...peer, incarnation: 2, lastWrite: 20 };
  expect(disks.objectTo(restarted)).toBeUndefined();
  disks.record(restarted, 30, 'a disk');
  // A ping of the earlier process arrives late.
  disks.record(peer, 20, 'a disk');
  expect(disks.objectTo(restarted)).toBeUndefined();
  const withEarlierClock = { ...peer, incarnation: 0, lastWrite: 30 };
  disks.record(withEarlierClock, 40, 'a disk');
  expect(disks.objectTo(withEarlierClock)).toBeUndefined();
  await disks.close();
});

it('does not write its file after it is closed, although a late ping arrives', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'peer-disks.json');
  const disks = await PeerDisks.open(path);
  const peer = identityOf('n2', { disk: 'a disk' });
  disks.record(peer, 20, 'a disk');
  await disks.close();
  const saved = await readFile(path, 'utf8');
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  disks.record(peer, 30, 'a disk');
  vi.runAllTimers();
  // Waits for a save that has begun.
  await disks.close();
  expect(await readFile(path, 'utf8')).toBe(saved);
});

it('objects to a disk with a gap around a known write, but not to a gap that begins or ends with it', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const disks = await PeerDisks.open(join(folder, 'peer-disks.json'));
  disks.record(identityOf('n2', { disk: 'a disk' }), 20, 'a disk');
  const isRefused = (gap: WriteGap): boolean =>
    disks.objectTo({ id: 'n2', disk: 'a disk', lastWrite: 40, writeGaps: [[-1, 5], gap] }) !== undefined;
  expect([isRefused([10, 20]), isRefused([19, 21]), isRefused([20, 30])]).toEqual([false, true, false]);
  await disks.close();
});

it('remembers the latest gaps of its own disk across restarts, and none of another disk or database', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'peer-disks.json');
  const gaps = Array.from({ length: MAX_WRITE_GAPS + 1 }, (_, at): WriteGap => [10 * at, 10 * at + 5]);
  const disks = await PeerDisks.open(path);
  for (const gap of gaps) disks.addWriteGap('n1', 'a disk', gap);
  await disks.close();
  const reopened = await PeerDisks.open(path);
  const own = { id: 'n1', disk: 'a disk', lastWrite: 1_000 };
  expect([reopened.writeGapsOf(own), reopened.writeGapsOf({ ...own, disk: 'another' })]).toEqual([gaps.slice(1), []]);
  // The database was swapped for one whose last write lies in the second gap.
  reopened.addWriteGap('n1', 'a disk', [22, 900]);
  expect(reopened.writeGapsOf(own)).toEqual([gaps[1], [22, 900]]);
  await reopened.close();
});

it('objects to no peer after a digit in its file has changed, and still reads a file without a checksum', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'peer-disks.json');
  const disks = await PeerDisks.open(path);
  disks.record(identityOf('n2', { disk: 'a disk' }), 10, 'a disk');
  await disks.close();
  const saved = await readFile(path, 'utf8');
  const isRefusedWith = async (text: string): Promise<boolean> => {
    await writeFile(path, text);
    return (await PeerDisks.open(path)).objectTo({ id: 'n2', disk: 'a disk', lastWrite: 5 }) !== undefined;
  };
  expect(await isRefusedWith(saved)).toBe(true);
  expect(await isRefusedWith(saved.replace('"lastWrite":10', '"lastWrite":30'))).toBe(false);
  expect(await isRefusedWith('{"n2":{"disk":"a disk","lastWrite":10}}')).toBe(true);
});

it('remembers a limited number of disks of a peer across restarts, and always that of the member', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'peer-disks.json');
  const others = Array.from({ length: MAX_REMEMBERED_DISKS + 2 }, (_, at) => `disk ${at}`);
  const disks = await PeerDisks.open(path);
  for (const disk of ['member', ...others]) disks.record(identityOf('n2', { disk }), 20, 'member');
  for (const disk of others) disks.record(identityOf('n2', { disk: `empty ${disk}` }), -1, 'member');
  await disks.close();
  const reopened = await PeerDisks.open(path);
  const isRefused = (disk: string): boolean => reopened.objectTo({ id: 'n2', disk, lastWrite: 10 }) !== undefined;
  expect(['member', ...others].filter(isRefused)).toEqual(['member', ...others.slice(1 - MAX_REMEMBERED_DISKS)]);
});

it('does not excuse an older copy because a process with another disk started at the same time', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const disks = await PeerDisks.open(join(folder, 'peer-disks.json'));
  disks.record(identityOf('n2', { disk: 'a disk', incarnation: 1 }), 20, 'a disk');
  disks.record(identityOf('n2', { disk: 'another', incarnation: 2 }), 30, 'a disk');
  expect(disks.objectTo({ id: 'n2', disk: 'a disk', lastWrite: 10, incarnation: 2 })).toContain('older copy');
  await disks.close();
});

it('reads the file of 0.9.0 with its peers and its own gaps', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'peer-disks.json');
  await writeFile(
    path,
    '{"checksum":3740553296,"disks":{"n1":{"disk":"a","lastWrite":7,"writeGaps":[[3,7]]},"n2":{"disk":"b","lastWrite":20}}}',
  );
  const disks = await PeerDisks.open(path);
  expect(disks.objectTo({ id: 'n2', disk: 'b', lastWrite: 19 })).toContain('older copy');
  expect(disks.writeGapsOf({ id: 'n1', disk: 'a', lastWrite: 9 })).toEqual([[3, 7]]);
});

it('does not blame the connected disk of a peer for the older copy of another', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whitewater-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const disks = await PeerDisks.open(join(folder, 'peer-disks.json'));
  disks.record(identityOf('n2', { disk: 'replaced' }), 20, 'member');
  disks.objectTo({ id: 'n2', disk: 'replaced', lastWrite: 10 });
  expect(disks.problemOf('n2')).toContain('older copy');
  disks.record(identityOf('n2', { disk: 'member' }), 30, 'member');
  expect(disks.problemOf('n2')).toBeUndefined();
  await disks.close();
});
