import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { eventually } from '../../../support/eventually.ts';
import { ListeningNodes } from '../node/listening-nodes.ts';
import { silentLogger } from '../../../../src/adapter/server/system/logger.ts';
import { SpaceMonitor } from '../../../../src/adapter/server/disk/space-monitor.ts';

const GIGABYTE = 2 ** 30;

let monitor: SpaceMonitor | undefined;
afterEach(() => monitor?.close());

it('a node warns once when its disk is nearly full or its store near the quota, and again after there was space', async () => {
  const logged: string[] = [];
  const log = (_fields: object, message: string): void => void logged.push(message.split(':')[0] ?? '');
  let [freeBytes, storeBytes] = [GIGABYTE, 0];
  const checked = new SpaceMonitor({
    folder: '/data/n1',
    quotaBytes: 1_000,
    storeBytes: () => storeBytes,
    logger: { ...silentLogger, warn: log, error: log },
    onChecked: () => undefined,
    readSpace: () => Promise.resolve({ freeBytes, totalBytes: 100 * GIGABYTE }),
  });
  monitor = checked;
  const isLowWith = async (free: number, store: number): Promise<boolean> => {
    [freeBytes, storeBytes] = [free, store];
    await checked.check();
    return checked.isDiskLow;
  };
  expect(await isLowWith(GIGABYTE, 799)).toBe(false);
  expect(logged).toEqual([]);
  expect(await isLowWith(1_000, 800)).toBe(true);
  expect(await isLowWith(2_000, 900)).toBe(true);
  expect(logged).toEqual([
    'The store uses 800 bytes of its quota of 1,000 bytes. Beyond it the leader refuses writes. Delete keys, or raise quotaBytes and the heap.',
    'The disk with /data/n1 is nearly full',
  ]);
  expect(await isLowWith(GIGABYTE, 0)).toBe(false);
  expect(await isLowWith(0, 0)).toBe(true);
  expect(logged).toHaveLength(3);
});

it('a node whose store is mostly sessions does not advise to delete keys', async () => {
  const warn = vi.fn<(fields: object, message: string) => void>();
  monitor = new SpaceMonitor({
    folder: '/data/n1',
    quotaBytes: 1_000,
    isQuotaFixed: true,
    storeBytes: () => 900,
    keyBytes: () => 50,
    logger: { ...silentLogger, warn },
    onChecked: () => undefined,
    readSpace: () => Promise.resolve({ freeBytes: GIGABYTE, totalBytes: 100 * GIGABYTE }),
  });
  await monitor.check();
  expect(warn.mock.calls[0]?.[1]).toMatch(/5 minutes after their last command\. Wait and use fewer clients\.$/);
});

it('a disk without room for snapshots of the store is nearly full', async () => {
  const [freeBytes, totalBytes] = [10 * GIGABYTE, 100 * GIGABYTE];
  const isLowWith = async (storeBytes: number, localNodes = 1): Promise<boolean> => {
    monitor?.close();
    monitor = new SpaceMonitor({
      folder: '/data/n1',
      quotaBytes: Infinity,
      storeBytes: () => storeBytes,
      countLocalNodes: () => localNodes,
      logger: silentLogger,
      onChecked: () => undefined,
      readSpace: () => Promise.resolve({ freeBytes, totalBytes }),
    });
    await monitor.check();
    return monitor.isDiskLow;
  };
  expect(await isLowWith(3 * GIGABYTE)).toBe(false);
  expect(monitor?.hasRoomForSnapshot).toBe(true);
  expect(await isLowWith(3.3 * GIGABYTE)).toBe(true);
  expect(monitor?.hasRoomForSnapshot).toBe(false);
  expect(await isLowWith(2 * GIGABYTE, 5)).toBe(true);
});

it('a disk needs room for a snapshot in progress although the store has shrunk, and for compactions of the log', async () => {
  let logAndSnapshotBytes = 0;
  monitor = new SpaceMonitor({
    folder: '/data/n1',
    quotaBytes: Infinity,
    storeBytes: () => 0,
    logAndSnapshotBytes: () => logAndSnapshotBytes,
    logger: silentLogger,
    onChecked: () => undefined,
    readSpace: () => Promise.resolve({ freeBytes: 400_000_000, totalBytes: 100 * GIGABYTE }),
  });
  const areLow: boolean[] = [];
  const check = async (): Promise<void> => {
    await monitor?.check();
    areLow.push(monitor?.isDiskLow === true);
  };
  await monitor.reserveFor(50_000_000, Promise.resolve().then(check));
  await check();
  logAndSnapshotBytes = 50_000_000;
  await check();
  expect(areLow).toEqual([true, false, true]);
});

it('a node checks its disk after each half megabyte that it writes', () => {
  const readSpace = vi.fn<() => Promise<never>>(() => Promise.reject(new Error('Unknown.')));
  const options = { folder: '/data/n1', quotaBytes: Infinity, logger: silentLogger, readSpace };
  monitor = new SpaceMonitor({ ...options, storeBytes: () => 0, onChecked: () => undefined });
  for (let count = 0; count < 23; count += 1) monitor.countWrite(65_536);
  expect(readSpace).toHaveBeenCalledTimes(2);
});

it('a leader refuses writes if one follower is down and the disk of the other is nearly full', async () => {
  const cluster = new ListeningNodes(['n1', 'n2', 'n3']);
  onTestFinished(() => cluster.end());
  await cluster.startAll();
  await cluster.stop('n3');
  for (const { id, transport } of cluster.nodes.values()) {
    vi.spyOn(transport, 'hasLowDisk').mockImplementation((other) => other !== id && other !== 'n3');
  }
  let sequence = 0;
  const outcome = await eventually('a leader that has noticed the absence answers', async () => {
    const leader = cluster.findLeader();
    if (leader === undefined || leader.transport.findNode('n3') !== undefined) return undefined;
    sequence += 1;
    const command = {
      client: 'c',
      sequence,
      firstUnanswered: 1,
      operation: { type: 'set', key: 'k', value: '' },
    } as const;
    const type = await new Promise<string>((resolve) => {
      leader.request({ type: 'client-request', requestId: `r${sequence}`, command }, (reply) => resolve(reply.type));
    });
    return type === 'full' || type === 'applied' ? type : undefined;
  });
  expect(outcome).toBe('full');
});

it('idle sessions, which do not count towards the quota, cause no warning about it', async () => {
  const warn = vi.fn<(fields: object, message: string) => void>();
  let usedBytes = 799;
  monitor = new SpaceMonitor({
    folder: '/data/n1',
    quotaBytes: 1_000,
    storeBytes: () => 950,
    usedBytes: () => usedBytes,
    logger: { ...silentLogger, warn },
    onChecked: () => undefined,
    readSpace: () => Promise.resolve({ freeBytes: GIGABYTE, totalBytes: 100 * GIGABYTE }),
  });
  await monitor.check();
  expect(warn).not.toHaveBeenCalled();
  usedBytes = 800;
  await monitor.check();
  expect(warn.mock.calls[0]?.[1]).toContain('The store uses 800 bytes');
});
