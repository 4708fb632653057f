// @vitest-environment happy-dom
import { afterEach, describe, expect, test } from 'vitest';
import { explainPlace } from '../../../../src/ui/views/logs/log-details.tsx';
import { LogsPanel } from '../../../../src/ui/views/logs/logs-panel.tsx';
import { shareOf } from '../../../../src/core/timeline/describe/words.ts';
import { nodeFacts } from '../../../../src/ui/views/stage/node-facts.ts';
import { shapeOf } from '../../../../src/ui/views/stage/message-mark.ts';
import { messages } from '../../../core/timeline/samples.ts';
import { drawScreen, type TestScreen } from '../../screen.tsx';

let screen: TestScreen | undefined;
afterEach(async () => {
  await screen?.dispose();
  screen = undefined;
});

/** A cluster with `x=5` committed, of which n2 has taken a snapshot. */
async function drawCompactedLog(): Promise<TestScreen> {
  screen = await drawScreen(<LogsPanel />);
  await screen.playTo(1_000);
  const outcome = screen.control.set('x', '5');
  await screen.playTo(2_000);
  await outcome;
  await screen.control.snapshot('n2');
  await screen.frame();
  return screen;
}

describe('A compacted log', () => {
  test('is one block in its row, next to the entries of the other nodes', async () => {
    const { root } = await drawCompactedLog();
    const rows = [...root.querySelectorAll('.log-row')];
    expect(rows.map((row) => row.querySelector('.log-snapshot')?.textContent)).toEqual([
      undefined,
      'snapshot up to 2',
      undefined,
      undefined,
      undefined,
    ]);
    expect(rows.map((row) => row.querySelectorAll('.log-cell').length)).toEqual([2, 0, 2, 2, 2]);
  });

  test('explains its entries, which count as present on the node', async () => {
    const { playground } = await drawCompactedLog();
    const { view } = playground.store.getState();
    expect(explainPlace(view, 'n2', 1)[0]).toBe('n2: entry 1 is in the snapshot (§7)');
    expect(explainPlace(view, 'n2', 2)[1]).toMatch(
      /^The log starts after entry 2\. The snapshot ends at entry 2 and has \d+ bytes\.$/,
    );
    expect(explainPlace(view, 'n1', 2)[1]).toBe('On 5 of 5 nodes; committed, and all nodes know it.');
    expect(explainPlace(view, 'n2', 3)).toEqual(['n2 has no entry 3']);
    const node = view.nodes['n2'];
    expect(node && nodeFacts(node, view.world.machines['n2'], 0).at(-1)).toMatch(
      /^Snapshot up to 2, \d+ bytes \(§7\)\.$/,
    );
  });
});

describe('A snapshot transfer', () => {
  test('is shown as a whole percentage, and as 100 % for an empty snapshot', () => {
    expect([0, 99, 1_999, 2_000].map((heldBytes) => shareOf({ heldBytes, totalBytes: 2_000 }))).toEqual([
      '0 %',
      '4 %',
      '99 %',
      '100 %',
    ]);
    expect(shareOf({ heldBytes: 0, totalBytes: 0 })).toBe('100 %');
  });

  test('is a block on the ring, and its reply a hollow block', () => {
    expect(shapeOf(messages['install-snapshot'][0])).toMatchObject({ form: 'block', hollow: false, term: 3 });
    expect(shapeOf(messages['install-snapshot-reply'][0])).toMatchObject({ form: 'block', hollow: true, term: 3 });
  });
});
