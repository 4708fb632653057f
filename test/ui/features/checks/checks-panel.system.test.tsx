// @vitest-environment happy-dom
import { expect, test } from 'vitest';
import { ChecksPanel } from '../../../../src/ui/features/checks/checks-panel.tsx';
import { texts, withKey } from '../../with-key.ts';

test('an invariant counts its checks, because one vote or command is checked several times', async () => {
  const drawn = await withKey(<ChecksPanel />);
  const [requests, ...invariants] = texts(drawn.root.querySelectorAll('[data-result=holds] .invariant-count'));
  expect(requests).toBe('1 request, holds');
  expect(invariants.length).toBeGreaterThan(5);
  for (const count of invariants) expect(count).toMatch(/^\d+ checks?, holds$/);
});
