import { expect, it } from 'vitest';
import type { LogCommand, Operation, OperationResult } from '../../../src/core/kv/command.ts';
import { MAX_SESSIONS } from '../../../src/core/kv/limits.ts';
import { KvStateMachine } from '../../../src/core/kv/state-machine.ts';
import {
  MAX_FORGOTTEN_CLIENTS,
  SESSIONS_SOFT_LIMIT_BYTES,
  SESSION_RETENTION_US,
} from '../../../src/core/kv/sessions.ts';
import { readSnapshot, SnapshotWriter } from '../../../src/core/kv/store-snapshot.ts';

const EXPIRY_US = 1_000;

/** A state machine with expiring sessions. It gets each command at the next index. */
class Store {
  machine = new KvStateMachine({ sessionExpiryUs: EXPIRY_US });
  index = 0;

  put(command: LogCommand): { readonly result: OperationResult | undefined; readonly isDuplicate: boolean } {
    this.index += 1;
    const { result, isDuplicate } = this.machine.apply({ type: 'command', index: this.index, term: 1, command });
    return { result, isDuplicate };
  }

  /** Opens a session and returns its id. */
  open(client: string, atUs: number): number {
    this.put({ type: 'open-session', client, atUs });
    return this.index;
  }

  append(client: string, session: number, sequence: number, atUs: number): OperationResult['type'] | 'repeat' {
    const operation = { type: 'append', key: 'x', value: '.' } as const;
    const { result, isDuplicate } = this.put({ client, session, sequence, firstUnanswered: 1, operation, atUs });
    return isDuplicate ? 'repeat' : (result?.type ?? 'refused');
  }
}

function wholeSnapshot(machine: KvStateMachine): Uint8Array {
  const writer = new SnapshotWriter(machine.save());
  for (;;) {
    const data = writer.step();
    if (data !== undefined) return data;
  }
}

it('6.3 a retried command is applied once, and refused after its session has expired', () => {
  const store = new Store();
  const session = store.open('c1', 10);
  expect(store.append('c1', session, 1, 20)).toBe('ok');
  expect(store.append('c1', session, 1, 1_000)).toBe('repeat');
  store.open('c2', 2_000);
  expect(store.append('c1', session, 1, 2_000)).toBe('expired');
  expect(store.append('c1', session, 2, 2_000)).toBe('expired');
  expect(store.machine.get('x')).toBe('.');
});

it('6.3 a late copy of the opening does not restore an expired session', () => {
  const store = new Store();
  const session = store.open('c1', 10);
  expect(store.append('c1', session, 1, 20)).toBe('ok');
  const again = store.open('c1', 2_000);
  expect(again).not.toBe(session);
  expect(store.append('c1', session, 1, 2_000)).toBe('expired');
  expect(store.machine.get('x')).toBe('.');
});

it('6.3 the store refuses a command without a session or with the session of another client', () => {
  const store = new Store();
  const session = store.open('c1', 10);
  expect(store.append('c2', session, 1, 20)).toBe('expired');
  const operation = { type: 'set', key: 'x', value: '1' } as const;
  expect(store.put({ client: 'c1', sequence: 1, firstUnanswered: 1, operation, atUs: 20 }).result).toMatchObject({
    type: 'expired',
    message: 'c1 has no open session. Nothing was changed.',
  });
  expect(store.machine.get('x')).toBeUndefined();
});

it('6.3 a used session stays open, and a clock that goes back neither expires nor restores sessions', () => {
  const store = new Store();
  const session = store.open('c1', 10);
  for (let sequence = 1; sequence <= 5; sequence++) {
    expect(store.append('c1', session, sequence, 10 + sequence * 900)).toBe('ok');
  }
  expect(store.append('c1', session, 6, 0)).toBe('ok');
  store.open('c2', 5_510);
  expect(store.machine.sessionInfo.sessions).toBe(1);
  expect(store.append('c1', session, 7, 0)).toBe('expired');
});

it('6.3 all replicas remove the same session at the same entry, also after a snapshot', () => {
  const store = new Store();
  const session = store.open('c1', 10);
  store.append('c1', session, 1, 500);
  const read = readSnapshot(wholeSnapshot(store.machine));
  if ('error' in read) throw new Error(read.error);
  const other = new Store();
  other.machine = KvStateMachine.restore(read.state, { sessionExpiryUs: EXPIRY_US });
  other.index = store.index;
  for (const atUs of [900, 1_499, 400, 2_498, 2_499]) {
    expect(other.append('c1', session, 2, atUs)).toBe(store.append('c1', session, 2, atUs));
    expect(other.machine.save()).toEqual(store.machine.save());
  }
});

it(`the store holds ${MAX_SESSIONS} sessions and refuses commands of a session that another one replaced`, () => {
  const store = new Store();
  const first = store.open('c0', 1);
  const second = store.open('c1', 1);
  expect(store.append('c0', first, 1, 1)).toBe('ok');
  for (let number = 2; number <= MAX_SESSIONS; number++) store.open(`c${number}`, 1);
  expect(store.machine.sessionInfo.sessions).toBe(MAX_SESSIONS);
  expect(store.append('c1', second, 1, 1)).toBe('expired');
  expect(store.append('c0', first, 1, 1)).toBe('repeat');
});

/** A state machine whose sessions open by themselves, as in a real cluster. */
class OpenStore extends Store {
  override machine = new KvStateMachine();

  /** Applies the first command of that many other clients. */
  crowd(clients: number, atUs: number): void {
    const rest = { sequence: 1, firstUnanswered: 1, operation: { type: 'get', key: 'x' }, atUs } as const;
    for (let number = 0; number < clients; number++) this.put({ client: `${atUs} ${number}`, ...rest });
  }

  write(client: string, sequence: number, atUs: number): OperationResult['type'] | 'repeat' {
    const operation = { type: 'append', key: 'x', value: '.' } as const;
    const { result, isDuplicate } = this.put({ client, sequence, firstUnanswered: 1, operation, atUs });
    return isDuplicate ? 'repeat' : (result?.type ?? 'refused');
  }
}

it('the store remembers a client for minutes after its last command, however many others write', () => {
  const store = new OpenStore();
  store.write('c1', 1, 1);
  store.crowd(3 * MAX_SESSIONS, SESSION_RETENTION_US);
  expect(store.write('c1', 1, SESSION_RETENTION_US)).toBe('repeat');
  store.crowd(1, 2 * SESSION_RETENTION_US - 1);
  expect(store.write('c1', 1, 2 * SESSION_RETENTION_US - 1)).toBe('repeat');
});

it('the store refuses a client that it has forgotten, also after a snapshot, and says why', () => {
  const store = new OpenStore();
  store.write('c1', 1, 1);
  store.crowd(MAX_SESSIONS, 2);
  expect(store.write('c1', 1, 3 * SESSION_RETENTION_US)).toBe('expired');
  const read = readSnapshot(wholeSnapshot(store.machine));
  if ('error' in read) throw new Error(read.error);
  const restored = new OpenStore();
  restored.machine = KvStateMachine.restore(read.state);
  expect(restored.machine.save()).toEqual(store.machine.save());
  expect(restored.machine.bytes).toBe(store.machine.bytes);
  expect(restored.write('c1', 2, 1)).toBe('expired');
  const operation = { type: 'set', key: 'x', value: '' } as const;
  expect(store.put({ client: 'c1', sequence: 3, firstUnanswered: 3, operation }).result).toMatchObject({
    message: expect.stringContaining('has forgotten c1, which wrote nothing for more than 5 minutes') as string,
  });
});

it('an idle client is remembered while there are few others', () => {
  const store = new OpenStore();
  store.write('c1', 1, 1);
  store.crowd(MAX_SESSIONS - 1, 9 * SESSION_RETENTION_US);
  expect(store.write('c1', 1, 9 * SESSION_RETENTION_US)).toBe('repeat');
});

it('the number of forgotten clients is limited', () => {
  const store = new OpenStore();
  store.crowd(MAX_FORGOTTEN_CLIENTS + MAX_SESSIONS + 5, 1);
  store.write('c1', 1, 2 * SESSION_RETENTION_US);
  expect(store.machine.save().forgotten).toHaveLength(MAX_FORGOTTEN_CLIENTS);
});

it('the memory of a store is 0 again after all keys are deleted and all results are answered', () => {
  const store = new OpenStore();
  const write = (sequence: number, operation: Operation): void =>
    void store.put({ client: 'c1', sequence, firstUnanswered: sequence, operation });
  write(1, { type: 'delete', key: 'none' });
  const empty = store.machine.bytes;
  write(2, { type: 'set', key: 'ключ', value: 'v'.repeat(1_000) });
  expect(store.machine.bytes).toBeGreaterThan(empty + 1_000);
  write(3, { type: 'set', key: 'ключ', value: 'é' });
  write(4, { type: 'append', key: 'x', value: '12' });
  write(5, { type: 'delete', key: 'x' });
  write(6, { type: 'delete', key: 'ключ' });
  expect(store.machine.bytes).toBe(empty);
});

it('sessions keep long results only up to a limit, and still apply each write once', () => {
  const store = new Store();
  store.machine = new KvStateMachine();
  const put = (sequence: number, operation: Operation): ReturnType<Store['put']> =>
    store.put({ client: 'c1', sequence, firstUnanswered: 1, operation, atUs: 1 });
  const value = 'v'.repeat(60_000);
  const read = { type: 'get', key: 'x' } as const;
  put(1, { type: 'set', key: 'x', value });
  for (let sequence = 2; sequence < 600; sequence++) put(sequence, read);
  expect(store.machine.sessionBytes).toBeLessThan(SESSIONS_SOFT_LIMIT_BYTES + 2 * value.length);
  const swap = { type: 'compare-and-set', key: 'x', expected: `${value}.`, value: 'new' } as const;
  const append = { type: 'append', key: 'x', value: '.' } as const;
  const results = [put(600, swap), put(600, swap), put(601, append), put(601, append), put(600, swap)];
  expect(results.map(({ result }) => result?.type)).toEqual(['mismatch', 'mismatch', 'ok', 'ok', 'refused']);
  expect(put(599, read).result).toEqual({ type: 'ok', value: `${value}.` });
  store.put({ client: 'c2', sequence: 1, firstUnanswered: 1, operation: read, atUs: SESSION_RETENTION_US + 1 });
  // Logs from before this limit must give the same keys, so it makes the store forget no client.
  expect(put(602, append).result?.type).toBe('ok');
});

it('a snapshot with forgotten clients and many keys is readable although it has no session', () => {
  const keys = Array.from({ length: 1_500 }, (_, at) => `key${at}`);
  const state = { lastApplied: 9, keys, values: keys, sessions: [], forgotten: ['c1'] };
  expect(readSnapshot(wholeSnapshot(KvStateMachine.restore(state)))).toEqual({ state });
});

it('the size of sessions does not count pages of the heap, because existing logs depend on it', () => {
  const store = new KvStateMachine();
  const operations = [
    { type: 'set', key: 'x', value: 'v'.repeat(65_536) },
    { type: 'get', key: 'x' },
  ] as const;
  for (const [at, operation] of operations.entries()) {
    const command = { client: 'c', sequence: at + 1, firstUnanswered: at + 1, operation };
    store.apply({ type: 'command', index: at + 1, term: 1, command });
  }
  expect(store.sessionBytes).toBe(66_037);
});
