import { networkInterfaces, type NetworkInterfaceInfo } from 'node:os';
import { afterEach, expect, it, vi } from 'vitest';
import { AddressWatch } from '../../../src/adapter/hosted/address-watch.ts';

vi.mock('node:os', () => ({ networkInterfaces: vi.fn() }));
afterEach(() => void vi.useRealTimers());

type Adapters = Readonly<Record<string, string>>;

function setAdapters(adapters: Adapters): void {
  const entries = Object.entries(adapters).map(([name, address]): [string, NetworkInterfaceInfo[]] => [
    name,
    [{ address, family: 'IPv4', internal: false } as NetworkInterfaceInfo],
  ]);
  vi.mocked(networkInterfaces).mockReturnValue(Object.fromEntries(entries));
}

/** Gives a machine at 10.0.0.2 on eth0 these adapters, each for 20 s. Returns its moves and news. */
async function play(
  steps: readonly Adapters[],
  { isFixed = false, isAlone = false, failures = 0 } = {},
): Promise<string[]> {
  vi.useFakeTimers();
  const told: string[] = [];
  let [host, tries] = ['10.0.0.2', 0];
  setAdapters({ eth0: host });
  const watch = new AddressWatch({
    isFixed,
    getHost: () => host,
    isAlone: () => isAlone,
    move: async (next) => {
      [host, tries] = [next, tries + 1];
      if (tries <= failures) throw new Error('The disk is full.');
      told.push(next);
    },
    onNews: ({ type }) => told.push(type),
  });
  watch.start();
  for (const adapters of steps) {
    setAdapters(adapters);
    await vi.advanceTimersByTimeAsync(20_000);
  }
  watch.stop();
  return told;
}

it('a machine stays while it has its address, and then prefers its adapter', async () => {
  const wlan0 = '192.168.1.2';
  expect(
    await play([
      { wlan0, eth0: '10.0.0.2' },
      { wlan0, eth0: '10.0.0.3' },
    ]),
  ).toEqual(['10.0.0.3']);
});

it.each<Adapters>([{}, { docker0: '172.17.0.1' }, { eth0: '203.0.113.5' }, { eth0: '169.254.3.4' }])(
  'a machine that has only %j says so once, and waits',
  async (adapters) => {
    expect(await play([adapters, { eth0: '10.0.0.2' }])).toEqual(['address-gone', 'address-back']);
  },
);

it('a machine keeps an address that the person has chosen', async () => {
  expect(await play([{ eth0: '10.0.0.3' }], { isFixed: true })).toEqual(['address-gone']);
});

it('a machine returns to its cable only if it has found nobody on the Wi-Fi', async () => {
  const steps = [{ wlan0: '192.168.1.2' }, { wlan0: '192.168.1.2', eth0: '10.0.0.2' }];
  expect(await play(steps)).toEqual(['192.168.1.2']);
  expect(await play(steps, { isAlone: true })).toEqual(['192.168.1.2', 'alone', '10.0.0.2', 'alone']);
});

it('a move that fails halfway is told once, and repeated', async () => {
  expect(await play([{ eth0: '10.0.0.3' }], { failures: 3 })).toEqual(['move-failed', '10.0.0.3']);
});
