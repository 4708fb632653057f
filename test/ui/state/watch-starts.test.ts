import { expect, it } from 'vitest';
import { findWatchStarts } from '../../../src/ui/state/runs/watch-starts.ts';

const on = { type: 'set-by-hand', isOn: true } as const;
const off = { type: 'set-by-hand', isOn: false } as const;
const kill = { type: 'kill', node: 'n1' } as const;

it.each([
  ['only moves', 1, 1, [on, kill]],
  ['a fault before its moves', 0, 2, [kill, on, kill]],
  ['two stretches of moves', 1, 4, [on, kill, off, on, kill]],
  ['a running clock at its end', 1, undefined, [on, kill, off, kill]],
  ['no move', 0, undefined, [on]],
] as const)('a link with %s is watched from %s, and Play shows moves from %s', (_, startUs, movesUs, done) => {
  const actions = done.map((action, place) => ({ atUs: place + 1, action }));
  expect(findWatchStarts({ actions })).toEqual({ startUs, movesUs });
});
