import type { ReactNode } from 'react';
import { onTestFinished } from 'vitest';
import { leaderOf } from '../../src/core/timeline/view/selectors.ts';
import { drawScreen, type TestScreen } from './screen.tsx';

/** Draws a part until the end of the test. */
export async function drawForTest(part: ReactNode): Promise<TestScreen> {
  const screen = await drawScreen(part);
  onTestFinished(() => screen.dispose());
  return screen;
}

/** A cluster that has elected a leader, with `x=5` committed and applied everywhere, at 2 s. */
export async function withKey(part: ReactNode): Promise<TestScreen> {
  const screen = await drawForTest(part);
  await screen.playTo(1_000);
  const outcome = screen.control.set('x', '5');
  await screen.playTo(2_000);
  await outcome;
  await screen.frame();
  return screen;
}

export function leaderIn({ playground }: TestScreen): string {
  return leaderOf(playground.store.getState().view) ?? 'none';
}

/** Removes a follower by 3 s, and returns its id. */
export async function removeFollower(drawn: TestScreen): Promise<string> {
  const follower = leaderIn(drawn) === 'n1' ? 'n2' : 'n1';
  const removal = drawn.control.removeNode(follower);
  await drawn.playTo(3_000);
  await removal;
  await drawn.frame();
  return follower;
}

export function texts(elements: Iterable<Element>): readonly (string | null)[] {
  return [...elements].map(({ textContent }) => textContent);
}
