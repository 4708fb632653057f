// @vitest-environment happy-dom
import { act } from 'react';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Onboarding } from '../../src/ui/features/invitations/onboarding.tsx';
import { drawScreen, type TestScreen } from './screen.tsx';

let screen: TestScreen;
beforeEach(async () => {
  localStorage.clear();
  screen = await drawScreen(<Onboarding />);
  await screen.playTo(1_000);
});
afterEach(() => screen.dispose());

const titles = (): readonly (string | null)[] =>
  [...screen.root.querySelectorAll('.onboarding-step')].map(({ textContent }) => textContent);
const doneTitles = (): readonly (string | null)[] =>
  [...screen.root.querySelectorAll('.onboarding-step[data-done]')].map(({ textContent }) => textContent);
const outcome = (): string | undefined => screen.text('.onboarding-outcome');

test('a reset ends a step that runs, without an outcome', async () => {
  await act(() =>
    screen.control.split([
      ['n1', 'n2'],
      ['n3', 'n4', 'n5'],
    ]),
  );
  await screen.frame();
  expect(outcome()).toContain('leads the majority');
  await act(() => screen.control.reset());
  await screen.frame();
  expect(outcome()).toBe('Each takes a few seconds, and is explained here.');
  expect(doneTitles()).toEqual([]);
});

test('a finished step keeps its place and its outcome', async () => {
  const before = titles();
  const write = screen.root.querySelector('.onboarding-step');
  await screen.click(write);
  await screen.playTo(3_000);
  expect(outcome()).toContain('Committed at index');
  expect(titles()).toEqual(before);
  expect(doneTitles()).toEqual(['Write a key']);
});

test('a person who has done all steps can go on with a story', async () => {
  localStorage.setItem('whitewater.tried', 'write kill split');
  await act(() => screen.control.reset());
  await screen.frame();
  expect(titles()).toEqual([]);
  expect(outcome()).toBe('Go on with a story');
});

test('a split that is healed shows its outcome, also after a write in between', async () => {
  await act(() =>
    screen.control.split([
      ['n1', 'n2'],
      ['n3', 'n4', 'n5'],
    ]),
  );
  await screen.frame();
  const written = screen.control.set('x', '6');
  await screen.playTo(3_000);
  expect(await written).toMatchObject({ type: 'committed' });
  expect(screen.root.textContent).toContain('Committed at index');
  await act(() => screen.control.heal());
  await screen.playTo(5_000);
  expect(screen.root.textContent).toContain('Healed: all running nodes follow');
});

test('a cluster that breaks rules on purpose gets no explanations', async () => {
  await act(() => screen.control.reset({ config: { sabotages: ['half-is-majority'] } }));
  await screen.frame();
  expect(titles()).toEqual([]);
  expect(screen.root.textContent).toMatch(/breaks rules on purpose/);
});

test('the steps return when a person asks for them', async () => {
  localStorage.setItem('whitewater.tried', 'write kill split');
  await act(async () => screen.playground.actions.show('first-steps'));
  expect(titles()).toEqual(['Write a key', 'Kill the leader', 'Split the network']);
  expect(localStorage.getItem('whitewater.tried')).toBe('');
});

test('a split is not called healed at an earlier moment, or after the healing is undone', async () => {
  const { control, playground } = screen;
  await act(() => control.isolate('n1'));
  await screen.playTo(2_000);
  await act(() => control.heal());
  await screen.playTo(4_000);
  for (const atUs of [500_000, 1_900_000]) {
    await act(async () => playground.actions.playback.goTo(atUs));
    expect(outcome()).not.toContain('Healed');
  }
  await act(async () => playground.actions.rewind(undefined));
  expect(outcome()).toContain('Healed');
  await act(() => control.undo());
  await screen.playTo(5_000);
  expect(outcome()).toContain('leads the majority');
});

test('a finished step can be repeated in a new cluster', async () => {
  localStorage.setItem('whitewater.tried', 'kill');
  await act(() => screen.control.reset());
  await screen.playTo(1_000);
  await screen.click(screen.root.querySelector('.onboarding-step[data-done]'));
  expect((await screen.control.run()).actions).toMatchObject([{ action: { type: 'kill' } }]);
  await screen.playTo(3_000);
  expect(outcome()).toContain('was elected');
});

test('the outcome of an election disappears when its winner no longer leads', async () => {
  const killLeader = () => act(async () => screen.control.kill((await screen.control.status()).leader ?? ''));
  await killLeader();
  await screen.frame();
  await screen.playTo(3_000);
  expect(outcome()).toContain('was elected');
  await killLeader();
  await screen.playTo(5_000);
  expect(outcome()).not.toContain('was elected');
  expect(doneTitles()).toEqual(['Kill the leader']);
});

test('the outcome of a split is no longer shown after a node is killed and revived', async () => {
  const { control } = screen;
  await act(() => control.isolate('n1'));
  await screen.playTo(2_000);
  await act(() => control.heal());
  await screen.playTo(4_000);
  expect(outcome()).toContain('Healed');
  const follower = (await control.status()).leader === 'n1' ? 'n2' : 'n1';
  await act(() => control.kill(follower));
  await screen.playTo(4_500);
  await act(() => control.revive(follower));
  await screen.playTo(5_000);
  expect(outcome()).not.toContain('Healed');
});

test('a click on the suggested write sends it to the old leader, and the guide says what to do next', async () => {
  await screen.click(screen.root.querySelector('.onboarding-step'));
  await screen.playTo(2_000);
  const { leader = '' } = await screen.control.status();
  await act(() => screen.control.isolate(leader));
  await screen.playTo(3_000);
  await screen.click(screen.root.querySelector('.suggested-line'));
  await screen.playTo(3_200);
  expect(screen.text('.onboarding-outcome')).toContain(`${leader} has appended the write`);
  await act(() => screen.control.heal());
  await screen.playTo(4_000);
  expect(screen.text('.onboarding-outcome')).toContain(`${leader} has replaced the write`);
});

test('a finished step can be done again', async () => {
  const split = (): Element => screen.root.querySelectorAll('.onboarding-step').item(2);
  await screen.click(split());
  await screen.playTo(3_000);
  await act(() => screen.control.heal());
  await screen.playTo(4_000);
  expect(split().hasAttribute('data-done')).toBe(true);
  await screen.click(split());
  expect((await screen.control.status()).cuts).not.toEqual([]);
});
