import { describe, expect, it } from 'vitest';
import { playStory } from '../../../src/learn/stories/play-story.ts';
import { parseStory } from '../../../src/learn/stories/story.ts';

function play(step: object): void {
  const start = 'timeout 1\nwait 300ms';
  const steps = [{ say: 'n2 takes over.', ...step }];
  playStory(parseStory(JSON.stringify({ title: 'A', summary: 'B', seed: 3, config: { nodes: 3 }, start, steps })));
}

describe.each([
  ['that need the state before the event', 'n1 changes from leader to follower in term 2'],
  ['of the event alone', 'n1 is a follower in term 2'],
])('The words %s', (_, words) => {
  it('pass a check', () => {
    expect(() => play({ do: 'timeout 2\nwait 200ms', check: [`event "${words}"`] })).not.toThrow();
  });

  it('end a wait', () => {
    expect(() => play({ do: `timeout 2\nuntil event "${words}"` })).not.toThrow();
  });
});

it('does not find a change of role that did not happen', () => {
  const check = ['event "n3 changes from leader to follower"'];
  expect(() => play({ do: 'timeout 2\nwait 200ms', check })).toThrow('no event has these words');
});
