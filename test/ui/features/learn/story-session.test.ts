import { expect, it, onTestFinished, vi } from 'vitest';
import { createSimulatedCluster } from '../../../../src/cluster/run/simulated-engine.ts';
import { playStory } from '../../../../src/learn/stories/play-story.ts';
import { parseStory } from '../../../../src/learn/stories/story.ts';
import { scoreOf } from '../../../../src/ui/features/learn/score.ts';
import { START, StorySession } from '../../../../src/ui/features/learn/story-session.ts';

const story = parseStory(`
title: Mine
summary: Short
seed: 77
config: { nodes: 3 }
steps:
  - say: No node leads.
    ask: { question: Which will?, answer: n3, because: Its timer is the shortest. }
    do: until n3 leads
  - say: n3 leads.
    do: kill 3
  - say: n3 is down.
`);
const played = playStory(story);

function start(bookmark = START, file = { story, played }) {
  const control = createSimulatedCluster({ seed: story.seed, config: story.config, recording: file.played.run });
  const onError = vi.fn<(error: unknown) => void>();
  const session = new StorySession(file, control, bookmark, onError);
  onTestFinished(() => control.dispose());
  /** Presses the buttons without a pause, and resolves to what the screen then shows. */
  const press = async (...buttons: readonly ('next' | 'back' | 'replay' | 'restart')[]) => {
    for (const button of buttons) session[button]();
    await vi.waitUntil(() => !session.store.getState().isSeeking, { timeout: 30_000, interval: 1 });
    expect(onError).not.toHaveBeenCalled();
    const { clock, leader, nodes } = await control.status();
    return { ...session.store.getState(), nowUs: clock.nowUs, isPlaying: clock.playing, leader, nodes };
  };
  return { session, press, control };
}

it('finishes a playing step at once, and then explains its answer', async () => {
  const { press } = start();
  expect(await press('next')).toMatchObject({ phase: 'playing', isPlaying: true, leader: undefined });
  expect(await press('next')).toMatchObject({ step: 0, phase: 'answered', isPlaying: false, leader: 'n3' });
});

it('shows the outcome of a step that takes no time, and undoes it with Back', async () => {
  const { press } = start({ ...START, step: 1 });
  const before = await press();
  expect(before.leader).toBe('n3');
  expect(await press('next')).toMatchObject({ step: 2, phase: 'reading', leader: undefined });
  expect(await press('back')).toEqual(before);
});

it('shows the whole reaction to a move by hand, and nothing of the next move', async () => {
  const steps = ['timeout 1', 'deliver 1>2', 'kill 1'].map((line) => ({ say: 'Next.', do: line }));
  const moves = parseStory(
    JSON.stringify({ title: 'A', summary: 'B', seed: 77, config: { nodes: 3 }, start: 'by-hand on', steps }),
  );
  const { press, control } = start({ ...START, step: 2 }, { story: moves, played: playStory(moves) });
  const before = await press();
  expect(before.nodes[0]).toMatchObject({ status: 'up' });
  expect((await control.status()).waiting).toMatchObject([{ to: 'n3' }, { from: 'n2' }]);
  expect((await press('next', 'next')).nodes[0]).toMatchObject({ status: 'down' });
  expect(await press('back')).toEqual(before);
});

it('returns from a replay to where the person was', async () => {
  const { press } = start({ ...START, step: 1 });
  const before = await press();
  expect(await press('replay')).toMatchObject({ step: 0, phase: 'playing', nowUs: 0, isPlaying: true });
  expect(await press('next')).toEqual(before);
});

it('follows keys that come faster than the cluster', async () => {
  const { press } = start();
  const shown = await press('next', 'next', 'next', 'next', 'next', 'next', 'back', 'back');
  expect(shown).toMatchObject({ step: 1, phase: 'reading', nowUs: played.pausesUs[1], isPlaying: false });
});

it('counts only the first answer, until the story restarts', async () => {
  const { session, press } = start();
  session.answer('n1');
  await press('next', 'back');
  session.answer('n3');
  expect(scoreOf(story, (await press()).answers)).toEqual({ right: 0, total: 1 });
  expect(scoreOf(story, (await press('restart')).answers)).toBeUndefined();
  session.answer('n3');
  expect(scoreOf(story, (await press()).answers)).toEqual({ right: 1, total: 1 });
});

it('gives no point for an answer that the person has asked to see', async () => {
  const { session, press } = start();
  await press('next', 'next', 'back');
  session.answer('n3');
  expect(scoreOf(story, (await press()).answers)).toBeUndefined();
});

it.each(['kill', 'reset', 'endReplay'] as const)('returns to the story after a script has called %s', async (call) => {
  const expected = await start().press('next', 'next', 'next', 'next');
  const { press, control } = start();
  await press();
  await (call === 'kill' ? control.kill('n1') : control[call]());
  expect(await press('next', 'next', 'next', 'next')).toEqual(expected);
});

it('goes forward without loading the run again', async () => {
  const { press, control } = start();
  await press();
  const load = vi.spyOn(control, 'load');
  for (let count = 0; count < 4; count += 1) await press('next');
  expect(await press('next')).toMatchObject({ phase: 'ended' });
  expect(load).not.toHaveBeenCalled();
});
