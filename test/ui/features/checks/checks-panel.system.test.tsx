// @vitest-environment happy-dom
import { expect, test } from 'vitest';
import { ChecksPanel } from '../../../../src/ui/features/checks/checks-panel.tsx';
import { leaseRun, MISSED, oldRead, SKIPPED, type Step, twoLeases } from '../../../core/check/two-leases.ts';
import { act } from '../../act.ts';
import type { TestScreen } from '../../screen.tsx';
import { drawForTest, texts, withKey } from '../../with-key.ts';

test('an invariant counts its checks, because one vote or command is checked several times', async () => {
  const drawn = await withKey(<ChecksPanel />);
  const [requests, ...invariants] = texts(drawn.root.querySelectorAll('[data-result=holds] .invariant-count'));
  expect(requests).toBe('1 request, holds');
  expect(invariants.length).toBeGreaterThan(5);
  for (const count of invariants) expect(count).toMatch(/^\d+ checks?, holds$/);
});

async function drawLeaseRun(...steps: readonly Step[]): Promise<TestScreen> {
  const drawn = await drawForTest(<ChecksPanel />);
  await act(() => drawn.control.load(leaseRun(6_600, ...steps)));
  await drawn.playTo(6_600);
  await drawn.until(() => drawn.text('.checked-range')?.match(/^Checked the whole run up to 6\.[4-6]/));
  return drawn;
}

test('an invariant that skipped a comparison has no tick, and its row says when and why', async () => {
  const drawn = await drawLeaseRun(...twoLeases);
  expect(texts(drawn.root.querySelectorAll('[data-result=incomplete] summary'))).toEqual([
    'Leases are exclusive incomplete: 2 checks',
  ]);
  expect(drawn.text('[data-result=incomplete] > p')).toBe(`Not checked ${SKIPPED}`);
  expect(drawn.text('.checks-summary h3')).toBe('No violation found, but checks were skipped');
  expect(drawn.text('.checked-range')).toContain('with gaps in “Leases are exclusive”');
});

test('the evidence of a read that is not linearizable names the write that it missed', async () => {
  const drawn = await drawLeaseRun(...twoLeases, oldRead);
  expect(await drawn.until(() => drawn.text('.violation > p'))).toContain(MISSED);
});
