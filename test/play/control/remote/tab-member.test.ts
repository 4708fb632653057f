import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { TabMember } from '../../../../src/play/control/remote/tab-member.ts';
import { defaultRunConfig } from '../../../../src/core/timeline/run/run.ts';
import type { FromMember, ToMember } from '../../../../workers/member-protocol.ts';

/** A worker that is controlled by the test. */
class FakeWorker extends EventTarget {
  static readonly all: FakeWorker[] = [];
  readonly heard: ToMember['type'][] = [];
  isTerminated = false;

  constructor() {
    super();
    FakeWorker.all.push(this);
  }

  postMessage(message: ToMember): void {
    this.heard.push(message.type);
    if (message.type === 'stop') this.say({ type: 'stopped' });
  }

  terminate(): void {
    this.isTerminated = true;
  }

  say(data: FromMember): void {
    this.dispatchEvent(new MessageEvent('message', { data }));
  }

  breakDown(message: string): void {
    this.dispatchEvent(Object.assign(new Event('error'), { message }));
  }
}

/** The Web Locks of the browser, for one page. */
function createLocks(): Pick<LockManager, 'request'> {
  const held = new Set<string>();
  const request = async (
    name: string,
    _options: LockOptions,
    work: (lock: object | null) => unknown,
  ): Promise<void> => {
    if (held.has(name)) return void (await work(null));
    held.add(name);
    await work({ name });
    held.delete(name);
  };
  return { request: request as LockManager['request'] };
}

beforeEach(() => {
  const memory = new Map<string, string>();
  vi.stubGlobal('Worker', FakeWorker);
  vi.stubGlobal('indexedDB', {
    open() {
      const opening = { onupgradeneeded: (): void => undefined };
      queueMicrotask(() => opening.onupgradeneeded());
      return opening;
    },
  });
  vi.stubGlobal('navigator', { locks: createLocks() });
  vi.stubGlobal('sessionStorage', {
    getItem: (key: string) => memory.get(key) ?? null,
    setItem: (key: string, value: string) => memory.set(key, value),
    removeItem: (key: string) => memory.delete(key),
  });
});
afterEach(() => {
  vi.unstubAllGlobals();
  FakeWorker.all.length = 0;
});

const failures: string[] = [];
const ports = {
  onSend: () => undefined,
  onEvents: () => undefined,
  onFailure: (message: string) => void failures.push(message),
};
beforeEach(() => void failures.splice(0));

/** Starts a member. `answer` sends the reply of its worker. */
async function start(answer: (worker: FakeWorker) => void): Promise<TabMember> {
  const count = FakeWorker.all.length;
  const starting = TabMember.start('n30', 'c', defaultRunConfig, ports);
  await vi.waitFor(() => expect(FakeWorker.all.length).toBe(count + 1));
  const worker = FakeWorker.all.at(-1);
  if (worker !== undefined) answer(worker);
  return starting;
}

const reportStart = (worker: FakeWorker): void => worker.say({ type: 'started' });

describe('a member in a tab', () => {
  it('is remembered by the tab, and can start again in the same page after it was stopped', async () => {
    const member = await start(reportStart);
    expect(TabMember.remembered('c')).toBe('n30');
    await expect(TabMember.start('n30', 'c', defaultRunConfig, ports)).rejects.toThrow('runs in another tab already');
    await member.stop();
    expect(FakeWorker.all[0]?.isTerminated).toBe(true);
    const again = await start(reportStart);
    await again.stop();
  });

  it('that cannot start terminates its worker, and can be started again', async () => {
    const refused = start((worker) => worker.say({ type: 'failed', message: 'Its disk is corrupt.' }));
    await expect(refused).rejects.toThrow('Its disk is corrupt.');
    expect(FakeWorker.all[0]?.isTerminated).toBe(true);
    expect(TabMember.remembered('c')).toBeUndefined();
    await (await start(reportStart)).stop();
  });

  it('whose worker fails reports that, and stop does not wait for the worker', async () => {
    const member = await start(reportStart);
    const [worker] = FakeWorker.all;
    worker?.breakDown('out of memory');
    expect(failures).toEqual(['n30 stopped: out of memory']);
    vi.spyOn(FakeWorker.prototype, 'postMessage').mockImplementation(() => undefined);
    await member.stop();
    expect(worker?.isTerminated).toBe(true);
  });
});
