import { describe, expect, it } from 'vitest';
import { detectFormat } from '../../../src/core/check/file-format.ts';
import { readHistory } from '../../../src/core/check/history/read-history.ts';
import { raftTraceReader } from '../../../src/core/check/traces/raft-trace-reader.ts';
import type { Trace } from '../../../src/core/check/traces/trace.ts';
import { runWhitewater } from '../../cli/run-whitewater.ts';

const line = (time: number, change: object = { term: 1 }): string => JSON.stringify({ time, node: 'a', ...change });

function traceOf(...lines: readonly string[]): Trace {
  const read = raftTraceReader.read(lines.join('\n'));
  if ('error' in read) throw new Error(read.error);
  return read.trace;
}

describe('a Raft trace', () => {
  it.each([
    [0, 1],
    [2, 0],
  ])('that restarts from term 2 in term %i has the exit code %i', async (term, code) => {
    const text = [line(0, { term: 2 }), line(50, { running: false }), line(90, { running: true, term })].join('\n');
    expect((await runWhitewater(['check', '-'], {}, text)).code).toBe(code);
  });

  it.each([
    [[0, 45.25], 'milliseconds'],
    [[2e9, 2e9 + 8, 2e9 + 160], 'milliseconds'],
    [[2e9, 2e9 + 0.008, 2e9 + 0.16], 'seconds'],
    [[2e9, 2e9 + 1, 2e9 + 3], 'seconds'],
  ])('with the times %j says that they are %s', (times, unit) => {
    expect(traceOf(...times.map((time) => line(time))).remark).toContain(`read as ${unit}`);
  });

  it.each([
    `${line(0)}\n{"time":1,"msg":"state","term":1,"commit":0}`,
    `${line(0)}\n${line(1, { log: 'raft', msg: 'up' })}`,
    line(0, { term: 1, log: 'raft' }),
    line(0, { term: 1, commitIndex: -1 }),
    JSON.stringify({ time: 0, node: 'a', term: 1 }, undefined, 2).replaceAll(/^/gm, 'n1  | '),
    `title: x\nsteps: 3\n${line(0)}`,
  ])('is read from %s', (text) => {
    expect(detectFormat(text)).toBe('raft-trace');
    expect(traceOf(text).events).toEqual(traceOf(line(0)).events);
  });
});

describe('a history', () => {
  const log = ['3\t:invoke\t:write\t4', '3\t:ok\t:write\t4'];
  const maps = ['invoke', 'ok'].map((type) => `{:process 3, :type :${type}, :f :write, :value 4}`);
  const options = { model: undefined, initial: undefined, fail: 'no-effect' } as const;
  const coloured = (text: string): string => `\u001B[32m${text}\u001B[0m`;
  const inDocker = (text: string): string => JSON.stringify({ log: `${text}\n`, stream: 'stdout' });

  it.each([
    ['a log in colours', log.map(coloured), log],
    ['maps in colours', maps.map(coloured), maps],
    ['a log in Docker', log.map(inDocker), log],
    ['maps in Docker', maps.map(inDocker), maps],
    ['a prefix like an operation', maps.map((map) => `worker 3 :fail x ${map}`), maps],
    ['a text like an operation', maps.map((map) => `INFO ${map.replace('}', ', :note "worker 3 :fail x"}')}`), maps],
  ])('is read from %s', (_, lines, clean) => {
    expect(detectFormat(lines.join('\n'))).toBe('history');
    const expected = readHistory(clean.join('\n'), options);
    expect(expected).toHaveProperty('history');
    expect(readHistory(lines.join('\n'), options)).toEqual(expected);
  });
});
