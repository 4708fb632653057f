import { expect, it } from 'vitest';
import { describeExit, describeWaits } from '../../../src/exam/core/go-lab/go-stacks.ts';

const files = { '6.5840/raft1/raft.go': 'src/raft1/raft.go' };

const call = (name: string, line: number): string =>
  `6.5840/raft1.(*Raft).${name}(0x1c2000, {0x5, 0x0})\n\t6.5840/raft1/raft.go:${line} +0x1f\n`;

const goroutine = (state: string, ...calls: string[]): string =>
  `goroutine 7 [${state}]:\nruntime.gopark(...)\n\truntime/proc.go:460\n${calls.join('')}created by 6.5840/raft1.Make in goroutine 1\n\t6.5840/raft1/raft.go:99 +0x2\n\n`;

it('gives the innermost line of the person for a panic, and their calls both as a stack and as prints', () => {
  const stack = goroutine('running', call('at', 12), call('AppendEntries', 40));
  expect(describeExit(2, `hello\npanic: runtime error: index out of range [-1]\n\n${stack}`, files)).toEqual({
    message: 'panics with "index out of range [-1]" at src/raft1/raft.go:12',
    place: 'raft.go:12',
    prints: ['hello', 'in at at src/raft1/raft.go:12', 'in AppendEntries at src/raft1/raft.go:40'],
    stack: ['at at src/raft1/raft.go:12', 'AppendEntries at src/raft1/raft.go:40'],
  });
});

it('gives no line for a fatal error outside their files', () => {
  expect(describeExit(2, `fatal error: out of memory\n\n${goroutine('running')}`, files)).toEqual({
    message: 'panics with "out of memory"',
    prints: [],
  });
});

it('gives the code and the last print of an exit', () => {
  expect(describeExit(1, 'one\ntwo\n', files).message).toBe('exits with code 1 after it prints "two"');
  expect(describeExit(0, '', files).message).toBe('exits with code 0');
});

it('names the likely holder of a lock before its victims, and each wait once', () => {
  const victim = goroutine('sync.Mutex.Lock, 2 minutes', call('ticker', 5));
  const twice = goroutine('sync.Mutex.Lock', call('GetState', 7), call('Start', 8));
  const { text } = describeWaits(
    victim + victim + goroutine('select') + twice + goroutine('chan send', call('applier', 9)),
    files,
  );
  expect(text.replaceAll('src/raft1/', '')).toBe(
    'applier waits to send on a channel at raft.go:9, GetState, called at raft.go:8, waits for a lock at raft.go:7 and ticker waits for a lock at raft.go:5',
  );
});

it('names the caller of an accessor that panics or waits', () => {
  const stack = goroutine('sync.Mutex.Lock', call('at', 12), call('AppendEntries', 40));
  const wrappers = ['6.5840/raft1/raft.go:12'];
  expect(describeExit(2, `panic: no\n\n${stack}`, files, wrappers).place).toBe('raft.go:40');
  expect(describeWaits(stack, files, wrappers).place).toBe('raft.go:40');
});
