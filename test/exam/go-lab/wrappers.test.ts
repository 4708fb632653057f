import { expect, it } from 'vitest';
import { findWrappers } from '../../../src/exam/node/go-lab/wrappers.ts';

const find = (...methods: string[]) =>
  findWrappers(new Map([['a.go', `package raft\n${methods.map((text) => `func (rf *Raft) ${text}\n`).join('')}`]]));

it.each([
  [true, 'at(i int) Entry {\nif i < 0 {\npanic("no")\n}\nreturn rf.log[i]\n}'],
  [true, 'lock() {\r\nrf.mu.Lock()\r\n}'],
  [
    true,
    'send(args *A, reply *R) bool {\nDPrintf("")\nok := p.Call("", args, reply)\nDPrintf("", reply.Term)\nreturn ok\n}',
  ],
  [false, 'send(args *A, reply *R) {\np.Call("", args, reply)\nif reply.Ok {\nrf.win()\n}\n}'],
  [false, 'cut(i int) int {\nrf.log = rf.log[:i]\nreturn i\n}'],
  [false, 'first(i int) int {\nfor rf.at(i) > 0 {\ni--\n}\nreturn i\n}'],
])('leaves the decision to its caller: %s for %j', (isWrapper, text) => {
  expect(find(text).wrappers.includes('a.go:3')).toBe(isWrapper);
});

const worker = 'vote(args *A, reply *R) { rf.term = args.Term }';

it.each([
  ['a method', 'a.go:3', 'rf.vote(args, reply)', worker],
  ['a method behind a channel', 'a.go:3', 'rf.calls <- call{args, reply}', worker],
  [
    'a loop',
    'a.go:4',
    'rf.calls <- call{args, reply}',
    'run() {\nfor c := range rf.calls { rf.term = c.args.Term }\n}',
  ],
  ['nothing if it reads the request itself', undefined, 'if args.Term > 0 { rf.vote(args, reply) }', worker],
])('follows a handler to %s', (_, place, body, other) => {
  expect(find(`Vote(args *A, reply *R) { ${body} }`, other).stubs['a.go:2']).toBe(place);
});
