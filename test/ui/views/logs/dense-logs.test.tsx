// @vitest-environment happy-dom
import { List } from 'immutable';
import { afterEach, expect, test } from 'vitest';
import type { Entry } from '../../../../src/raft/types.ts';
import { findStripes } from '../../../../src/ui/views/logs/dense-logs.tsx';
import { LogsPanel } from '../../../../src/ui/views/logs/logs-panel.tsx';
import { drawScreen, type TestScreen } from '../../screen.tsx';

let screen: TestScreen | undefined;
afterEach(async () => {
  localStorage.clear();
  await screen?.dispose();
  screen = undefined;
});

test('neighbouring entries of one term form a stripe, which ends at the commit index', () => {
  const terms = [2, 2, 2, 3, 5, 5, 5, 5];
  const log = List(terms.map((term, position): Entry => ({ type: 'no-op', index: 11 + position, term })));
  const base = { index: 10, term: 1 };
  const stripes = [
    { from: 17, to: 18, term: 5, isCommitted: false },
    { from: 15, to: 16, term: 5, isCommitted: true },
    { from: 14, to: 14, term: 3, isCommitted: true },
    { from: 11, to: 13, term: 2, isCommitted: true },
  ];
  expect(findStripes({ base, log, commitIndex: 16, committed: undefined })).toEqual(stripes);
  expect(findStripes({ base, log: List(), commitIndex: 10, committed: undefined })).toEqual([]);
  // A node that is down has no commit index. Its entries count as committed if the cluster has committed the same ones.
  const committed = [
    { term: 2, from: 9, to: 13 },
    { term: 4, from: 14, to: 14 },
    { term: 5, from: 15, to: 16 },
  ];
  expect(findStripes({ base, log, commitIndex: 0, committed })).toEqual(
    stripes.map((stripe) => (stripe.term === 3 ? { ...stripe, isCommitted: false } : stripe)),
  );
});

test('an option shows all entries of all nodes at once, also after a reload', async () => {
  await import('../../../../src/ui/views/logs/dense-logs.tsx');
  screen = await drawScreen(<LogsPanel />);
  await screen.playTo(1_000);
  const { root } = screen;
  const write = screen.control.set('x', '5');
  await screen.playTo(2_000);
  await write;
  await screen.click(root.querySelector('[aria-label^=Options]'));
  await screen.click(document.querySelector('.log-options [role=checkbox]'));
  await screen.until(() => root.querySelector('.dense-row'));
  expect(root.querySelectorAll('.dense-row')).toHaveLength(5);
  expect(root.querySelectorAll('.stripe')).toHaveLength(5);
  expect(localStorage.getItem('whitewater.dense-logs')).toBe('true');
});
