import { expect, it, onTestFinished, vi } from 'vitest';
import { createSimulatedCluster } from '../../../../src/play/control/run/simulated-engine.ts';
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

function playByHand(steps: readonly object[]) {
  const moves = parseStory(
    JSON.stringify({ title: 'A', summary: 'B', seed: 77, config: { nodes: 3 }, start: 'by-hand on', steps }),
  );
  return { story: moves, played: playStory(moves) };
}

function start(bookmark = START, file = { story, played }) {
  const control = createSimulatedCluster({ seed: story.seed, config: story.config, recording: file.played.run });
  const onError = vi.fn<(error: unknown) => void>();
  const session = new StorySession(file, control, bookmark, onError);
  onTestFinished(() => {
    session.dispose();
    return control.dispose();
  });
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

it.each([0, 1, 2])('jumps to step %i from anywhere, and shows what stepping there shows', async (target) => {
  const stepping = start();
  while (stepping.session.store.getState().step < target) await stepping.press('next');
  const expected = { ...(await stepping.press()), answers: {} };
  for (const presses of [0, 1, 2, 3, 4, 5]) {
    const { session, press } = start();
    for (let count = 0; count < presses; count += 1) await press('next');
    session.jumpTo(target);
    expect({ ...(await press()), answers: {} }, `after ${presses} presses`).toEqual(expected);
  }
});

it('keeps a question open that a jump has passed, and keeps the first answer', async () => {
  const { session, press } = start();
  session.jumpTo(2);
  session.jumpTo(0);
  session.answer('n3');
  session.jumpTo(2);
  expect(await press()).toMatchObject({ step: 2, answers: { 0: 'n3' }, given: undefined });
});

it('shows the whole reaction to a move by hand, and nothing of the next move', async () => {
  const steps = ['timeout 1', 'deliver 1>2', 'kill 1'].map((line) => ({ say: 'Next.', do: line }));
  const { press, control } = start({ ...START, step: 2 }, playByHand(steps));
  const before = await press();
  expect(before.nodes[0]).toMatchObject({ status: 'up' });
  expect((await control.status()).waiting).toMatchObject([{ to: 'n3' }, { from: 'n2' }]);
  expect((await press('next', 'next')).nodes[0]).toMatchObject({ status: 'down' });
  expect(await press('back')).toEqual(before);
});

it('shows one move or one round of deliveries at a time, until the story is closed', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const { session, press, control } = start(START, playByHand([{ say: 'Next.', do: 'timeout 1\ndeliver all' }]));
  await press('next');
  for (const receivers of [
    ['n2', 'n3'],
    ['n1', 'n1'],
    ['n2', 'n3'],
  ]) {
    await vi.advanceTimersToNextTimerAsync();
    await vi.waitUntil(() => vi.getTimerCount() > 0, { timeout: 30_000, interval: 1 });
    expect((await control.status()).waiting).toMatchObject(receivers.map((to) => ({ to })));
  }
  session.dispose();
  expect(vi.getTimerCount()).toBe(0);
});

it('shows the ending of each step, also if both endings take the same time', async () => {
  const file = playByHand([
    { say: 'One.', do: 'kill 1' },
    { say: 'Its end.' },
    { say: 'The other.', rewind: 1, do: 'kill 2' },
    { say: 'Its end.' },
  ]);
  const { session, press } = start({ ...START, step: 1 }, file);
  const findDown = async (...buttons: readonly ('next' | 'back')[]) =>
    (await press(...buttons)).nodes.findIndex(({ status }) => status === 'down');
  expect(await findDown()).toBe(0);
  expect(await findDown('next')).toBe(-1);
  expect(await findDown('next', 'next')).toBe(1);
  expect(await findDown('back', 'back')).toBe(0);
  expect(session.run.actions.at(-1)?.action).toEqual({ type: 'kill', node: 'n1' });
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
  expect(shown).toMatchObject({ step: 1, phase: 'reading', nowUs: played.steps[1]?.fromUs, isPlaying: false });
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
