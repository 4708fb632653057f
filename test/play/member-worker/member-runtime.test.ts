import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { MAX_PAGE_FRAME_BYTES } from '../../../src/adapter/protocol/attach-protocol.ts';
import type { TabStatus } from '../../../src/adapter/protocol/tab-requests.ts';
import { toJsonMessage } from '../../../src/core/driver/link-message.ts';
import type { Entry } from '../../../src/core/raft/types.ts';
import { NodeDriver } from '../../../src/core/driver/node-driver.ts';
import { MAX_TURN_INPUTS, type NodeEnvelope } from '../../../src/core/driver/node-event-loop.ts';
import { StorageError } from '../../../src/core/driver/ports.ts';
import type { LevelStorage } from '../../../src/core/storage/level-storage.ts';
import { openMemoryStorage } from '../../../src/core/storage/memory-database.ts';
import { defaultRunConfig } from '../../../src/core/run/run.ts';
import type { FromRuntime } from '../../../src/play/member-worker/member-protocol.ts';
import { MemberRuntime } from '../../../src/play/member-worker/member-runtime.ts';
import { eventually } from '../../support/eventually.ts';

function appendOf(index: number): NodeEnvelope {
  const entries = [{ type: 'no-op', index, term: 1 }] as const;
  const append = {
    type: 'append-entries',
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    leaderCommit: 0,
    round: 1,
  } as const;
  return { messageId: `n1.1.${index}`, from: 'n1', to: 'n30', message: { ...append, entries } };
}

describe('A member in a tab', () => {
  let member: MemberRuntime;
  let storage: LevelStorage;
  let posted: FromRuntime[];

  beforeEach(async () => {
    storage = await openMemoryStorage({ cluster: 'c', node: 'n30' });
    posted = [];
    const start = { node: 'n30', cluster: 'c', database: 'd', config: defaultRunConfig } as const;
    member = new MemberRuntime({ ...start, hasBegun: false }, storage, await storage.load(), (message) =>
      posted.push(message),
    );
  });
  afterEach(async () => {
    vi.restoreAllMocks();
    await member.stop();
  });

  const failures = (): readonly string[] =>
    posted.flatMap((message) => (message.type === 'failed' ? [message.message] : []));

  it('replies to the leader when the entries are in its database', async () => {
    member.receive(appendOf(1));
    const sent = await eventually('its reply', () => posted.find(({ type }) => type === 'send'));
    expect(sent).toMatchObject({ envelope: { to: 'n1', message: { type: 'append-entries-reply', success: true } } });
  });

  it('stops when its database fails, reports that once and replies to nothing', async () => {
    const write = vi.spyOn(storage, 'write').mockRejectedValue(new StorageError('full', 'n30’s disk is full.'));
    member.receive(appendOf(1));
    await eventually('it has stopped', () => failures()[0]);
    member.receive(appendOf(2));
    await new Promise((resolve) => setTimeout(resolve));
    expect(failures()).toEqual(['n30’s disk is full.']);
    expect(posted.some(({ type }) => type === 'send')).toBe(false);
    expect(write).toHaveBeenCalledTimes(1);
  });

  it('stops when its code throws, reports that and closes its database', async () => {
    const close = vi.spyOn(storage, 'close');
    vi.spyOn(NodeDriver.prototype, 'handle').mockImplementationOnce(() => {
      throw new Error('entry 7 is missing.');
    });
    member.receive(appendOf(1));
    await eventually('it has stopped', () => failures()[0]);
    expect(failures()).toEqual(['n30 stopped: entry 7 is missing.']);
    expect(close).toHaveBeenCalled();
  });

  it(`handles ${MAX_TURN_INPUTS} messages at once instead of keeping more`, () => {
    const handle = vi.spyOn(NodeDriver.prototype, 'handle');
    for (let count = 1; count < MAX_TURN_INPUTS; count++) member.receive(appendOf(1));
    expect(handle).not.toHaveBeenCalled();
    member.receive(appendOf(1));
    // On a busy machine its timer is due too.
    expect(handle.mock.calls[0]?.[1].filter(({ type }) => type === 'received')).toHaveLength(MAX_TURN_INPUTS);
  });
});

describe('A leader in a tab', () => {
  // On a link without delay, chunks grow to `chunkBytes` at once.
  const config = {
    ...defaultRunConfig,
    electionTimeoutMs: { min: 600_000, max: 700_000 },
    snapshot: { everyEntries: 1_000, keepEntries: 0, chunkBytes: 1_048_576 },
  };

  it.each([
    ['install-snapshot', 'z'],
    // JSON needs six bytes for this character.
    ['append-entries', '\u0001'],
  ])('sends only frames that a node accepts when a learner catches up by %s', async (type, character) => {
    const members = new Map<string, MemberRuntime>();
    const frameBytes: number[] = [];
    const post = (posted: FromRuntime): void => {
      if (posted.type !== 'send') return;
      const { envelope } = posted;
      if (envelope.message.type === type) frameBytes.push(JSON.stringify(toJsonMessage(envelope.message)).length);
      members.get(envelope.to)?.receive(envelope);
    };
    const start = async (node: string): Promise<MemberRuntime> => {
      const storage = await openMemoryStorage({ cluster: 'c', node });
      const run = { node, cluster: 'c', database: 'd', config, hasBegun: false };
      const member = new MemberRuntime(run, storage, await storage.load(), post);
      onTestFinished(() => member.stop());
      members.set(node, member);
      return member;
    };
    const waitUntil = (member: MemberRuntime, holds: (status: TabStatus) => boolean): Promise<boolean> =>
      eventually(String(holds), async () => {
        const answer = await member.ask({ type: 'status' });
        return (answer.type === 'status' && holds(answer.status)) || undefined;
      });
    const configuration = { voters: ['n30'], outgoing: [], learners: ['n31'], autoLeave: false };
    const writes = Array.from({ length: 16 }, (_, at): Entry => {
      const operation = { type: 'set', key: `k${at}`, value: character.repeat(60_000) };
      const command = { client: 'c1', sequence: at + 1, firstUnanswered: at + 1, operation };
      return { type: 'command', index: at + 2, term: 1, command };
    });
    const entries: Entry[] = [{ type: 'configuration', index: 1, term: 1, configuration }, ...writes];
    const [leader, learner] = [await start('n30'), await start('n31')];
    const append = { term: 1, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: entries.length, round: 1, entries };
    leader.receive({ ...appendOf(1), message: { type: 'append-entries', ...append } });
    await waitUntil(leader, ({ keys }) => keys === writes.length);
    if (type === 'install-snapshot') {
      await leader.ask({ type: 'action', action: { type: 'snapshot', node: 'n30' } });
      await waitUntil(leader, ({ firstIndex }) => firstIndex > entries.length);
    }
    await leader.ask({ type: 'action', action: { type: 'time-out-now', node: 'n30' } });
    await waitUntil(learner, ({ keys }) => keys === writes.length);
    expect(frameBytes).not.toEqual([]);
    expect(Math.max(...frameBytes)).toBeLessThan(MAX_PAGE_FRAME_BYTES);
  });
});
