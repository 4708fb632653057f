import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { browserMembers } from '../../../../src/play/control/remote/browser-members.ts';
import { TabMember } from '../../../../src/play/control/remote/tab-member.ts';
import { defaultRunConfig } from '../../../../src/core/run/run.ts';
import type { FromMember, ToMember } from '../../../../src/play/member-worker/member-protocol.ts';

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

  breakDown(message?: string): void {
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
  vi.stubGlobal('addEventListener', () => undefined);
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
  listRoutes: () => ({ clusterId: undefined, requiresProof: false, nodes: [] }),
  onRequest: async () => ({ type: 'done' }) as const,
  onFaultsRequest: () => undefined,
  onProblem: () => undefined,
  onEvents: () => undefined,
  onFailure: (message: string) => void failures.push(message),
};
beforeEach(() => void failures.splice(0));

const settings = { config: defaultRunConfig, isSlowMotion: false, cuts: [], revival: undefined };

function open(): TabMember {
  const member = new TabMember({ node: 'n30', cluster: 'c' }, browserMembers, ports);
  onTestFinished(() => member.close());
  return member;
}

/** Starts a member. `answer` sends the reply of its worker. */
async function start(answer: (worker: FakeWorker) => void): Promise<TabMember> {
  const member = open();
  const starting = member.start('c', settings);
  await vi.waitFor(() => expect(FakeWorker.all.at(-1)?.heard).toContain('start'));
  const worker = FakeWorker.all.at(-1);
  if (worker !== undefined) answer(worker);
  await starting;
  return member;
}

const reportStart = (worker: FakeWorker): void => worker.say({ type: 'started' });

describe('a member in a tab', () => {
  it('is remembered by the tab, and can start again in the same page after it was stopped', async () => {
    const member = await start(reportStart);
    expect(browserMembers.remembered('c')).toBe('n30');
    await expect(open().start('c', settings)).rejects.toThrow('runs in another tab already');
    await member.stop();
    // The command to revive it arrives on the sockets of that worker.
    expect(FakeWorker.all[0]?.isTerminated).toBe(false);
    const again = await start(reportStart);
    await again.stop();
  });

  it('that cannot start releases its database, and can be started again', async () => {
    const refused = start((worker) => worker.say({ type: 'failed', message: 'Its disk is corrupt.' }));
    await expect(refused).rejects.toThrow('Its disk is corrupt.');
    expect(browserMembers.remembered('c')).toBeUndefined();
    await (await start(reportStart)).stop();
  });

  it('says that it waits for a slow storage, and later that it cannot start', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    vi.stubGlobal('navigator', { locks: { request: () => new Promise(() => undefined) } });
    const onProblem = vi.fn();
    const member = new TabMember({ node: 'n30', cluster: 'c' }, browserMembers, { ...ports, onProblem });
    onTestFinished(() => member.close());
    const starting = member.start('c', settings).catch(String);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(onProblem.mock.calls).toEqual([['The browser’s storage is slow. n30 waits for it.']]);
    await vi.advanceTimersByTimeAsync(35_000);
    expect(await starting).toContain('n30 cannot start');
  });

  it('whose worker cannot be loaded says so', async () => {
    await expect(start((worker) => worker.breakDown())).rejects.toThrow('its worker could not be loaded');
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
