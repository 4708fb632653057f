// @vitest-environment happy-dom
import { expect, test } from 'vitest';
import { LogsAndData } from '../../../../src/ui/views/logs/logs-and-data.tsx';
import { leaderIn, texts, withKey } from '../../with-key.ts';

test('the keys that changed last come first, also in the table by node, and a write without effect moves none', async () => {
  const drawn = await withKey(<LogsAndData />);
  for (const [place, key] of ['a', 'z', 'gone', 'b'].entries()) {
    void drawn.control.set(key, String(place));
    await drawn.playTo(2_200 + 200 * place);
  }
  void drawn.control.delete('gone');
  void drawn.control.cas('a', 'other', '9');
  await drawn.playTo(3_200);
  expect(texts(drawn.root.querySelectorAll('.key-row'))).toEqual(['b3 on all nodes', 'z1 on all nodes']);
  expect(drawn.text('.key-foot button')).toBe('All 4 keys, by node');
  await drawn.click(drawn.root.querySelector('.key-foot button'));
  expect(texts(drawn.root.querySelectorAll('.state-row'))).toEqual(['b33333', 'z11111', 'a00000', 'x55555']);
});

test('a node that differs has its own column, until it stops', async () => {
  const drawn = await withKey(<LogsAndData />);
  const [behind, other] = leaderIn(drawn) === 'n1' ? ['n2', 'n1'] : ['n1', 'n2'];
  await drawn.control.isolate(behind);
  void drawn.control.set('x', '6');
  await drawn.playTo(2_300);
  void drawn.control.set('y', '7');
  await drawn.playTo(2_600);
  const columns = () => texts(drawn.root.querySelectorAll('.key-group'));
  expect(columns()).toEqual([
    `7 on ${other} n3 n4 n5`,
    `missing on ${behind}`,
    `6 on ${other} n3 n4 n5`,
    `5 on ${behind}`,
  ]);
  expect(drawn.text('.key-row.changed dt')).toBe('y');
  await drawn.control.kill(behind);
  await drawn.frame();
  expect(columns()).toEqual(['7 on all running nodes', '6 on all running nodes']);
});

test('a single key is one row that opens the table, and neither is read aloud when it changes', async () => {
  const drawn = await withKey(<LogsAndData />);
  expect(texts(drawn.root.querySelectorAll('.key-list :is(button, [role=status])'))).toEqual(['x']);
  await drawn.click(drawn.root.querySelector('.key-row button'));
  expect(texts(drawn.root.querySelectorAll('.state-row, .state [role=status]'))).toEqual(['x55555']);
});
