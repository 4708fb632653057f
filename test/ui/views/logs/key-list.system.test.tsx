// @vitest-environment happy-dom
import { expect, onTestFinished, test, vi } from 'vitest';
import { fillLines } from '../../../../src/ui/views/logs/key-chips.ts';
import { LogsAndData } from '../../../../src/ui/views/logs/logs-and-data.tsx';
import { act } from '../../act.ts';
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
  expect(texts(drawn.root.querySelectorAll('.key-row'))).toEqual(['b 3', 'z 1', 'a 0', 'x 5']);
  expect(drawn.text('.key-foot button')).toBe('All 4 keys');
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
  expect(columns()).toEqual(['7', '6']);
});

test('a single key is one row that opens the table, and neither is read aloud when it changes', async () => {
  const drawn = await withKey(<LogsAndData />);
  expect(texts(drawn.root.querySelectorAll('.key-list :is(button, [role=status])'))).toEqual(['x']);
  await drawn.click(drawn.root.querySelector('.key-row button'));
  expect(texts(drawn.root.querySelectorAll('.state-row, .state [role=status]'))).toEqual(['x55555']);
});

test('many keys fill the lines and are counted, and a key on which nodes differ comes before newer ones', async () => {
  const drawn = await withKey(<LogsAndData />);
  for (let key = 0; key < 43; key += 1) void drawn.control.set(`sensor-${key}`, 'on');
  await drawn.playTo(3_000);
  await drawn.control.isolate(leaderIn(drawn) === 'n1' ? 'n2' : 'n1');
  for (const [place, [key, value]] of (
    [
      ['x', '6'],
      ['sensor-7', 'off'],
      ['sensor-7', 'on'],
    ] as const
  ).entries()) {
    void drawn.control.set(key, value);
    await drawn.playTo(3_300 + 300 * place);
  }
  const keys = texts(drawn.root.querySelectorAll('.key-row dt'));
  expect(keys.slice(0, 2)).toEqual(['x', 'sensor-7']);
  expect(keys.length).toBeGreaterThan(4);
  expect(keys.length).toBeLessThan(44);
  expect(drawn.text('.key-foot button')).toBe('All 44 keys');
});

test('a key that does not fit leaves its room to later keys, and starts the next line', async () => {
  const drawn = await withKey(<LogsAndData />);
  void drawn.control.set('address', '12 Rue de la Paix, Paris');
  await drawn.playTo(2_300);
  expect(drawn.text('.key-foot button')).toBe('Both keys');
  void drawn.control.set('y', '6');
  await drawn.playTo(2_600);
  const lines = fillLines(drawn.playground.store.getState().view, ['y', 'address', 'x'], [150, 150]);
  expect(lines.map((line) => line.map(({ key }) => key))).toEqual([['y', 'x'], ['address']]);
});

test('a single line keeps its key beside the note on a restarted node', async () => {
  const drawn = await withKey(<LogsAndData />);
  const height = vi.spyOn(HTMLElement.prototype, 'clientHeight', 'get').mockReturnValue(36);
  onTestFinished(() => height.mockRestore());
  // The list measures its height when it is drawn anew.
  for (const maximized of ['logs', undefined] as const) {
    await act(async () => drawn.playground.store.setState({ maximized }));
  }
  const id = leaderIn(drawn) === 'n1' ? 'n2' : 'n1';
  await drawn.control.isolate(id);
  await drawn.control.kill(id);
  await drawn.control.revive(id);
  await drawn.playTo(2_300);
  expect(texts(drawn.root.querySelectorAll('.key-row dt, .key-note'))).toEqual(['x', `${id} restarted.`]);
});
