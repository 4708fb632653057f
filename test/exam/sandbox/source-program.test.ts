import { expect, it } from 'vitest';
import type { Program } from '../../../src/exam/core/program/protocol.ts';
import { compileSource } from '../../../src/exam/sandbox/source-program.ts';

function start(lines: string, nowMs = () => 0): readonly string[] {
  const program = compileSource(`export class Raft { constructor(host: Host) {\n${lines}\n} }`, nowMs) as Program;
  return program.step('n1', '{"now":0,"start":{"id":"n1","nodes":["n1"],"seed":1,"disk":null}}').prints;
}

it.each([
  ['while (true);', 2],
  ['do host.now(); while (true)', 2],
  ['for (;;) {\nfor (const x of [1, 2, 3]) host.now();\n}', 2],
  ['for (const x of [1, 2])\nfor (let i = 1; i > 0; i++) {}', 3],
  ['while (true) {\ntry { while (true) {} } catch {}\n}', 3],
  ['const all = [1];\nfor (const x of all) all.push(x);', 3],
  ['while (true) // why\nhost.now()', 2],
  ['for (let i = 0; i < 2_100_000; i++);', 2],
])('a loop with too many iterations names its line: %s', (lines, line) => {
  expect(() => start(lines)).toThrow(`loops more than 2,000,000 times at raft.ts:${line}`);
});

it.each([
  ['while (true) [].concat(1);', 2],
  ['for (const x of [1, 2]);\nwhile (true) {\nfor (let i = 0; i < 50; i++);\n}', 3],
  ['while (true) {\ntry { while (true) {} } catch {}\n}', 3],
])('a loop with slow rounds names its line before the page stops the worker: %s', (lines, line) => {
  let nowMs = 0;
  expect(() => start(lines, () => (nowMs += 10))).toThrow(`does not end within 2 s at raft.ts:${line}`);
  expect(nowMs).toBeLessThan(3_000);
});

it('a loop that ends is not blamed for ten pauses of a minute', () => {
  let readings = 0;
  const nowMs = (): number => 60_000 * Math.min(10, readings++);
  expect(start('for (let i = 0; i < 9999; i++);\nconsole.log("done")', nowMs)).toEqual(['done']);
  expect(readings).toBeGreaterThan(10);
});

it.each([
  ['new Set(["n1", "n2"]), new Map()', 'Set(2) {"n1","n2"} Map(0) {}'],
  ['{ a: new Map([["n1", [new Set()]]]) }', '{"a":Map(1) {"n1" => [Set(0) {}]}}'],
  ['"text", { a: undefined, b: NaN, c: null }', 'text {"a":undefined,"b":NaN,"c":null}'],
  ['this.own = this', '(an object that is no JSON)'],
])('console.log(%s) prints %s', (parts, text) => {
  expect(start(`console.log(${parts})`)).toEqual([text]);
});

it('loops that end do what they did without their guards', () => {
  const lines = `let text = 'while (true) {}'
    outer: for (const a of [1, 2]) for (const b in [7, 8]) { if (b === '1') continue outer; text += a + b }
    let i = 0; do i++; while (i < 3)
    if (i) while (i < 5) i++; else i = 0
    console.log(text, i, \`\${(() => { for (;;) return /for(;;)/.source })()}\`)`;
  expect(start(lines)).toEqual(['while (true) {}1020 5 for(;;)']);
});

it.each([
  'void (async () => { for (const x of [1]) await x })()',
  'void (async () => { while (!await(await host).id); })()',
  'Promise.resolve().then(() => host.now())',
  'new Promise(() => {}).finally(() => {})',
  'queueMicrotask(() => host.now())',
])('work that is left for later names its line: %s', (line) => {
  expect(() => start(`host.now();\n${line}`)).toThrow('leaves work for later at raft.ts:3,');
});

it('code that only looks like work for later runs', () => {
  const lines = `async function unused() { for (;;) await
    host }
    console.log('await x', { then: () => 1, await: 2 }.then())`;
  expect(start(lines)).toEqual(['await x 1']);
});

it('an import is refused', () => {
  const program = compileSource("\nimport { a } from './other';\nexport class Raft { b = a }") as Program;
  expect(() => program.step('n1', '{"now":0,"start":{"id":"n1","nodes":[],"seed":1}}')).toThrow(
    'imports "./other", but the editor has only one file',
  );
});

it('a syntax error that only the engine finds has its line', () => {
  expect(compileSource('class A {\n b() {\n const c = 1;\n const c: number = 2;\n }\n}')).toEqual({
    error: "raft.ts:4: Identifier 'c' has already been declared",
    place: 'raft.ts:4',
  });
});

it.each([
  ['const f = () => {\nreturn 1 }\nhost.none(f())', 4],
  ['function f() {\nnull.a }\nf()', 3],
  ['if (!host) host.now()\nelse if (host.a.b) host.now()', 3],
  ['switch (1) { case 1:\nthrow "text" }', 3],
  ['for (let a = { b: {} }; a.b.c !== 1; a = a.b) {\nhost.now() }', 2],
  ['class A {\nb = host.a.b }\nnew A()', 3],
  ['Promise.resolve().then(() => {})', 2],
])('a line is named without a stack: %s', (lines, line) => {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    expect(() => start(lines)).toThrow(` at raft.ts:${line}`);
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
});

it('code whose lines cannot be tracked still runs', () => {
  expect(start('function a() {} function a() { return 2 } console.log(a())')).toEqual(['2']);
});

it('typed arrays work, up to a limit', () => {
  expect(start('console.log(Uint8Array.of(1).slice() instanceof Uint8Array)')).toEqual(['true']);
  expect(() => start('new Float64Array(6e7)')).toThrow('more than 400 MB of memory in one step at raft.ts:2');
});

function wakeOften(statement: string, name = 'Raft'): void {
  const source = `const kept = new Map(); export class ${name} { static all = []; own = [this]; onTimer() {\n${statement}\n} }`;
  const program = compileSource(source) as Program;
  program.step('n1', '{"now":0,"start":{"id":"n1","nodes":["n1"],"seed":1,"disk":null}}');
  for (let now = 1; now < 12; now += 1) program.step('n1', JSON.stringify({ now, wake: true }));
}

it.each([
  'this.own.push(new Uint8Array(5e7))',
  'kept.set(kept.size, { data: new ArrayBuffer(5e7) })',
  'Raft.all.push(new Uint8Array(5e7))',
])('typed arrays that are kept add up over the steps: %s', (statement) => {
  expect(() => wakeOften(statement)).toThrow('makes the nodes hold more than 400 MB in typed arrays at raft.ts:2');
});

it('typed arrays add up in a class of any name', () => {
  expect(() => wakeOften('this.own.push(new Uint8Array(5e7))', 'Server')).toThrow('hold more than 400 MB');
});

it('typed arrays that are dropped do not add up, and views of one buffer count once', () => {
  expect(() =>
    wakeOften('const all = new Uint8Array(5e7); this.own = Array.from({ length: 20 }, () => all.subarray(1))'),
  ).not.toThrow();
});
