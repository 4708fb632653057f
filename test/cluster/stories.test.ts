import { describe, expect, it } from 'vitest';
import { storyFiles } from '../../src/cluster/stories/library.ts';
import { playStory } from '../../src/cluster/stories/play-story.ts';
import { parseStory } from '../../src/cluster/stories/story.ts';
import { playRun } from '../../src/sim/simulator.ts';
import { watchOver } from '../support/watched.ts';

describe('Every built-in story', () => {
  it.each(Object.entries(storyFiles))('%s is true, and violates no invariant', (_, yaml) => {
    const story = parseStory(yaml);
    expect(story.steps.length).toBeGreaterThanOrEqual(5);
    expect(story.steps.length).toBeLessThanOrEqual(8);
    const { run, pausesUs } = playStory(story);
    const { watch, look } = watchOver(run.config);
    playRun(run, look);
    expect(watch.violation).toBeUndefined();
    expect(pausesUs).toEqual([...new Set(pausesUs)].sort((one, other) => one - other));
  });
});
