import { afterEach, expect, it, vi } from 'vitest';
import { openBrowserStorage } from '../../../src/core/storage/browser-storage.ts';

interface MemberPorts {
  openDisk(seat: { node: string; cluster: string; database: string; hasBegun: boolean }): Promise<unknown>;
}

const seen = vi.hoisted(() => ({ durabilities: [] as unknown[], ports: [] as unknown[] }));

/** An empty database that records the durability of its transactions. */
vi.mock('browser-level', () => ({
  BrowserLevel: class {
    declare readonly _batch: (operations: unknown) => Promise<void>;
    readonly db = {
      transaction: (_store: string, _mode: string, options?: { readonly durability?: string }) => {
        seen.durabilities.push(options?.durability ?? 'default');
        const transaction = { oncomplete: (): void => undefined, objectStore: () => ({ put: () => undefined }) };
        queueMicrotask(() => transaction.oncomplete());
        return transaction;
      },
    };
    readonly open = (): Promise<void> => Promise.resolve();
    readonly iterator = () => ({ nextv: () => Promise.resolve([]), close: () => Promise.resolve() });
    readonly batch = (operations: unknown): Promise<void> => this._batch(operations);
  },
}));

vi.mock('../../../src/play/member-worker/member-service.ts', () => ({
  MemberService: vi.fn(function (ports: unknown) {
    seen.ports.push(ports);
  }),
}));

afterEach(() => {
  seen.durabilities = [];
});

it('the node of a real cluster in a tab asks for strict durability', async () => {
  vi.stubGlobal('addEventListener', () => undefined);
  // By its address, because it compiles only with the types of a worker.
  const entry = '../../../workers/member-worker.ts';
  await import(/* @vite-ignore */ entry);
  const [ports] = seen.ports as MemberPorts[];
  await ports?.openDisk({ node: 'n4', cluster: 'shop', database: 'member', hasBegun: false });
  expect(new Set(seen.durabilities)).toEqual(new Set(['strict']));
});

it('other disks in the browser keep its default durability, which is faster', async () => {
  await (await openBrowserStorage('simulated', { cluster: 'shop', node: 'n1' })).load();
  expect(new Set(seen.durabilities)).toEqual(new Set(['default']));
});
