import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MAX_HISTORY_OPERATIONS, type ReadHistory } from '../../../../src/core/check/history/build-history.ts';
import {
  MAX_HISTORY_BYTES,
  readHistory,
  type ReadHistoryOptions,
} from '../../../../src/core/check/history/read-history.ts';
import {
  checkHistory,
  DEFAULT_SEARCH_LIMITS,
} from '../../../../src/core/check/linearizability/linearizability-checker.ts';
import { scaled } from '../../../support/scale.ts';

const plain: ReadHistoryOptions = { model: undefined, initial: undefined, fail: 'no-effect' };

function sound(text: string, options: Partial<ReadHistoryOptions> = {}): ReadHistory {
  const read = readHistory(text, { ...plain, ...options });
  if ('error' in read) throw new Error(read.error);
  return read.history;
}

function errorOf(text: string, options: Partial<ReadHistoryOptions> = {}): string {
  const read = readHistory(text, { ...plain, ...options });
  return 'error' in read ? read.error : `no error, ${read.history.operations.length} operations`;
}

function isLinearizable(text: string, options: Partial<ReadHistoryOptions> = {}): boolean {
  const { operations, initial } = sound(text, options);
  return checkHistory(operations, { initial, limits: DEFAULT_SEARCH_LIMITS }).type === 'linearizable';
}

const log = (...lines: readonly string[]): string => lines.map((line) => `INFO  jepsen.util - ${line}\n`).join('');

describe("Jepsen's log", () => {
  it('is parsed into operations with their outcomes', () => {
    const { operations, model, initial, lines } = sound(
      log(
        '0\t:invoke\t:write\t1',
        '1\t:invoke\t:read\tnil',
        '0\t:ok\t:write\t1',
        '2\t:invoke\t:cas\t[1 2]',
        '1\t:ok\t:read\t1',
        '2\t:info\t:cas\t:timed-out',
      ),
    );
    expect(model).toBe('register');
    expect(initial).toBeUndefined();
    expect(operations).toEqual([
      { client: '0', key: '', call: { type: 'write', value: 1 }, outcome: { type: 'ok' }, invokedAt: 0, returnedAt: 2 },
      { client: '1', key: '', call: { type: 'read' }, outcome: { type: 'saw', value: 1 }, invokedAt: 1, returnedAt: 4 },
      {
        client: '2',
        key: '',
        call: { type: 'compare-and-set', expected: 1, value: 2 },
        outcome: { type: 'unknown' },
        invokedAt: 3,
        returnedAt: Infinity,
      },
    ]);
    expect(lines).toEqual([1, 2, 3, 4, 5, 6]);
  });

  it('can contain other loggers, stack traces and a nemesis', () => {
    const { operations } = sound(
      [
        '2020-01-01 10:00:00,000{GMT}\tINFO\t[main] jepsen.core: Running test',
        '2020-01-01 10:00:00,001{GMT}\tINFO\t[jepsen worker 0] jepsen.runner: 0\t:invoke\t:write\t1',
        ':nemesis\t:info\t:start\t"Cut off"',
        'java.net.SocketException: reset',
        '\tat java.net.Socket.read(Socket.java)',
        '0\t:info\t:write\t1\t:timed-out',
        '',
      ].join('\n'),
    );
    expect(operations).toHaveLength(1);
  });

  it.each([
    ['not a history', 'This file contains no client operation, such as "3 :invoke :write 4".'],
    ['{"process": 0}', 'This file contains no client operation, such as "3 :invoke :write 4".'],
    ['', 'This file is empty.'],
    [' \n\n', 'This file is empty.'],
    ['INFO  jepsen.core - nothing\n', 'This file contains no client operation, such as "3 :invoke :write 4".'],
    [log('0\t:invoke\t:write\t1').slice(0, -2), 'Line 1: :value is missing; the line ends after :write.'],
    [log('0\t:invoke\t:write'), 'Line 1: :value is missing; the line ends after :write.'],
    [log('0\t:invoke'), 'Line 1: :f is missing; the line ends after :invoke.'],
    [
      `${log('0\t:invoke\t:write\t1')}INFO  jepsen.util - 0\n`,
      'Line 2 is neither an operation nor another line of a log: INFO  jepsen.util - 0',
    ],
    [log('0\t:maybe\t:write\t1'), 'Line 1: :type must be :invoke, :ok, :fail or :info, but is ":maybe".'],
    [log('0\t:invoke\twrite\t1'), 'Line 1: :f must be a keyword, such as :read, but is "write".'],
    [log('0\t:invoke\t:write\t[1'), 'Line 1: :value is not EDN: the text ends before the "[" of line 1 is closed.'],
    [log('0\t:invoke\t:cas\t1'), 'Line 1: :value must be the expected and the new value, such as [1 2], but is 1.'],
    [log('0\t:ok\t:write\t1'), 'Line 1: process 0 has no open operation that could end with :ok.'],
    [
      log('0\t:invoke\t:write\t1', '0\t:invoke\t:read\tnil'),
      'Line 2: process 0 starts an operation, but its operation of line 1 has not ended.',
    ],
    [log('0\t:invoke\t:write\t1', '0\t:ok\t:read\t1'), 'Line 2: :f is :read, but process 0 invoked :write on line 1.'],
  ])('with an error is rejected with the line: %j', (text, error) => {
    expect(errorOf(text)).toBe(error);
  });

  it('rejects functions that the model does not have', () => {
    expect(errorOf(log('0\t:invoke\t:append\t"1"'), { model: 'register' })).toBe(
      'Line 1: :f is :append, but a register has only :read, :write, :cas.',
    );
    expect(errorOf(log('0\t:invoke\t:txn\t"1"'))).toBe(
      'Line 1: :f is :txn, but a kv has only :get, :put, :append, :delete, :cas.',
    );
  });
});

const edn = (process: number, type: string, f: string, rest: string): string =>
  `{:process ${process}, :type :${type}, :f :${f}, ${rest}}\n`;
const put = (value: string): string =>
  edn(0, 'invoke', 'put', `:key "a", :value ${value}`) + edn(0, 'ok', 'put', `:key "a", :value ${value}`);
const got = (value: string): string =>
  edn(1, 'invoke', 'get', ':key "a", :value nil') + edn(1, 'ok', 'get', `:key "a", :value ${value}`);

describe("Jepsen's EDN", () => {
  it('can have one map per line, one list, and tags', () => {
    const maps = put('"1"') + got('"1"');
    const lines = sound(maps);
    expect(lines.model).toBe('kv');
    expect(lines.operations.map(({ key }) => key)).toEqual(['"a"', '"a"']);
    expect(sound(`[${maps}]`)).toEqual(lines);
    expect(sound(maps.replaceAll('{:process', '#jepsen.history.Op{:index 1, :time 2, :process'))).toEqual(lines);
    expect(lines.operations[1]?.outcome).toEqual({ type: 'saw', value: '1' });
  });

  it('can have the key as the first part of the value', () => {
    const { operations } = sound(
      edn(0, 'invoke', 'read', ':value [7 nil]') +
        edn(0, 'ok', 'read', ':value [7 3]') +
        edn(1, 'invoke', 'cas', ':value [8 [1 2]]') +
        edn(1, 'fail', 'cas', ':value [8 [1 2]], :error :nope'),
    );
    expect(operations).toMatchObject([
      { key: '7', call: { type: 'read' }, outcome: { type: 'saw', value: 3 } },
      { key: '8', call: { type: 'compare-and-set', expected: 1, value: 2 }, outcome: { type: 'none' } },
    ]);
  });

  it('can contain a nemesis and unknown fields', () => {
    const nemesis = '{:process :nemesis, :type :info, :f :start, :value nil}\n';
    expect(sound(nemesis + put('"1"') + nemesis).operations).toHaveLength(1);
  });

  it('can be an empty list', () => {
    expect(sound('[]').operations).toEqual([]);
  });

  it.each([
    ['{:process 0, :type :invoke', 'Line 1: this is not EDN: the text ends before the "{" of line 1 is closed.'],
    [`${put('"1"')}{:process\n`, 'Line 4: this is not EDN: the text ends before the "{" of line 3 is closed.'],
    [`[${put('"1"')}`, 'Line 3: the list of operations is not closed.'],
    [`[${put('"1"')}] 5`, 'Line 3: there is something after the end of the list of operations.'],
    [`[${put('"1"')} 5]`, 'Line 3: an operation must be a map, such as {:process 0, :type :invoke, …}.'],
    ['{:type :invoke, :f :read, :value nil}', 'Line 1: :process is missing.'],
    ['{:process nil, :type :invoke, :f :read}', 'Line 1: :process is missing.'],
    [
      '{:process [1], :type :invoke, :f :read}',
      'Line 1: :process must be a number or a name, such as 3 or :nemesis, but is an object.',
    ],
    ['{:process 0, :f :read, :value nil}', 'Line 1: :type is missing.'],
    ['{:process 0, :type :done, :f :read}', 'Line 1: :type must be :invoke, :ok, :fail or :info, but is ":done".'],
    ['{:process 0, :type :invoke, :value nil}', 'Line 1: :f is missing.'],
    [put('"1"') + edn(2, 'invoke', 'get', ':value nil'), 'Line 3: :key is missing.'],
    [
      put('"1"') + edn(2, 'invoke', 'append', ':key "a", :value 5'),
      'Line 3: :value must be a string to append, but is 5.',
    ],
    [
      put('5') + edn(2, 'invoke', 'append', ':key "a", :value "5"'),
      'Line 1: :value or its result is 5, but with :append all values must be strings.',
    ],
    [
      edn(0, 'invoke', 'get', ':key "a"') + edn(0, 'ok', 'get', ':key "b", :value "1"'),
      'Line 2: :key is "b", but process 0 invoked it for "a" on line 1.',
    ],
    [
      edn(0, 'invoke', 'read', ':value [7 nil]') + edn(0, 'ok', 'read', ':value 3'),
      'Line 2: :value must be a key and a value, such as [0 nil], but is 3.',
    ],
  ])('with an error is rejected with the line: %j', (text, error) => {
    expect(errorOf(text)).toBe(error);
  });
});

describe('A history of vectors', () => {
  const lines = [
    '[81\t:invoke\t:write\t1]',
    '[82 :invoke :read nil]',
    '[:nemesis :info :start nil]',
    '[81\t:ok\t:write\t1]',
    '[82 :fail :read nil :conn-lost]',
    '[81 :invoke :cas [1 2]]',
    '[81 :info :cas [1 2] "timed out"]',
  ];
  const operations = [
    { client: '81', call: { type: 'write', value: 1 }, outcome: { type: 'ok' }, invokedAt: 0, returnedAt: 2 },
    { client: '82', call: { type: 'read' }, outcome: { type: 'none' }, invokedAt: 1, returnedAt: 3 },
    { client: '81', call: { type: 'compare-and-set', expected: 1, value: 2 }, outcome: { type: 'unknown' } },
  ];

  it('can have one vector per line, with a reason after the value', () => {
    const read = sound(lines.join('\n'));
    expect(read.operations).toMatchObject(operations);
    expect(read.lines).toEqual([1, 2, 4, 5, 6, 7]);
  });

  it('can be one list, start with a comment, or be part of a log', () => {
    expect(sound(`[${lines.join('\n ')}]`).operations).toMatchObject(operations);
    expect(sound(`; a comment\n${lines.join('\n')}`).operations).toMatchObject(operations);
    const between = lines.join('\nINFO [2020-01-01 10:00:00,000] main - jepsen.core: waiting\n');
    expect(sound(`INFO jepsen.core - begins\n${between}`).operations).toMatchObject(operations);
  });

  it.each([
    [
      '[0 :invoke :read nil]\n[0 :ok :read 1\n',
      'Line 2: this is not EDN: the text ends before the "[" of line 2 is closed.',
    ],
    ['[0 :invoke]', 'Line 1: :f is missing.'],
    ['[0 :begin :read nil]', 'Line 1: :type must be :invoke, :ok, :fail or :info, but is ":begin".'],
    ['[0 :invoke :constructor 1]', 'Line 1: :f is :constructor, but a kv has only :get, :put, :append, :delete, :cas.'],
    ['[0 :invoke :acquire 0x1F]', 'Line 1: :f is :acquire, but a kv has only :get, :put, :append, :delete, :cas.'],
  ])('with an error is rejected with the line: %j', (text, error) => {
    expect(errorOf(text)).toBe(error);
  });
});

describe('readHistory', () => {
  it('interprets :fail as the options say', () => {
    const failed = log(
      '0\t:invoke\t:write\t1',
      '0\t:ok\t:write\t1',
      '0\t:invoke\t:cas\t[1 2]',
      '0\t:fail\t:cas\t[1 2]',
    );
    expect(sound(failed).failedSwaps).toBe(1);
    expect(isLinearizable(failed)).toBe(true);
    expect(isLinearizable(failed, { fail: 'mismatch' })).toBe(false);
    const seen = failed + log('1\t:invoke\t:read\tnil', '1\t:ok\t:read\t2');
    expect(isLinearizable(seen)).toBe(false);
    expect(isLinearizable(seen, { fail: 'unknown' })).toBe(true);
    expect(isLinearizable(log('0\t:invoke\t:write\t1', '0\t:fail\t:write\t1'), { fail: 'mismatch' })).toBe(true);
  });

  it('treats nil and the empty string as absent in a store, and only nil in a register', () => {
    expect(isLinearizable(got('""'))).toBe(true);
    expect(isLinearizable(got('nil'))).toBe(true);
    expect(isLinearizable(got('nil') + got('""'))).toBe(true);
    expect(isLinearizable(got('nil') + put('""') + got('""'))).toBe(true);
    expect(isLinearizable(got('nil') + put('""') + got('nil'))).toBe(false);
    expect(isLinearizable(got('""').replaceAll(':get', ':read'), { model: 'register' })).toBe(false);
    const removed = edn(0, 'invoke', 'delete', ':key "a", :value nil') + edn(0, 'ok', 'delete', ':key "a", :value nil');
    expect(isLinearizable(put('"1"') + removed + got('""'))).toBe(true);
    expect(isLinearizable(put('"1"') + removed + got('"1"'))).toBe(false);
  });

  it('accepts an initial value in EDN or as plain text', () => {
    const began = (value: string, initial: string): boolean =>
      isLinearizable(log('0\t:invoke\t:read\tnil', `0\t:ok\t:read\t${value}`), { initial });
    expect(began('0', '0')).toBe(true);
    expect(began('"0"', '0')).toBe(true);
    expect(began('"0"', '"0"')).toBe(true);
    expect(began('0', '"0"')).toBe(false);
    expect(began('1', '0')).toBe(false);
    expect(began('nil', 'nil')).toBe(true);
    expect(began('"nil"', '"nil"')).toBe(true);
    expect(began('"some words"', 'some words')).toBe(true);
    expect(began('"word"', 'word')).toBe(true);
    expect(began(':up', ':up')).toBe(true);
    expect(began('""', '')).toBe(true);
    expect(began('[1 2]', '[1 2]')).toBe(true);
  });
});

describe('A history file', () => {
  it('is rejected if it has too many bytes', () => {
    expect(errorOf(' '.repeat(MAX_HISTORY_BYTES + 1))).toBe('The history is too large: the limit is 67,108,864 bytes.');
    expect(errorOf('é'.repeat(MAX_HISTORY_BYTES / 2 + 1))).toContain('history is too large');
  });

  it('is rejected if it has more operations than the limit', { tags: 'slow' }, () => {
    const line = (process: number): string => `${process}\t:invoke\t:write\t1\n`;
    const most = Array.from({ length: MAX_HISTORY_OPERATIONS }, (_, process) => line(process)).join('');
    expect(sound(most).operations).toHaveLength(MAX_HISTORY_OPERATIONS);
    expect(errorOf(most + line(MAX_HISTORY_OPERATIONS))).toBe(
      `Line ${MAX_HISTORY_OPERATIONS + 1}: a history may have at most 200,000 operations.`,
    );
  });

  it('is parsed or rejected with one sentence, wherever it is cut or changed', async () => {
    const whole = [
      log(
        '0\t:invoke\t:write\t1',
        '1\t:invoke\t:read\tnil',
        '0\t:ok\t:write\t1',
        '1\t:ok\t:read\t1',
        '2\t:invoke\t:cas\t[1 2]',
      ),
      put('"1"') + got('"1"'),
    ];
    await fc.assert(
      fc.property(
        fc.constantFrom(...whole),
        fc.nat(),
        fc.nat(),
        fc.string({ maxLength: 2 }),
        (text, from, count, other) => {
          const place = from % text.length;
          const changed = text.slice(0, place) + other + text.slice(place + (count % 40));
          const read = readHistory(changed, plain);
          if ('error' in read) expect(read.error).toMatch(/^(?:Line \d+|This)[^\n]*\.?$/);
        },
      ),
      { numRuns: scaled(3_000) },
    );
  });
});
