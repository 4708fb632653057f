// @vitest-environment happy-dom
import { expect, test } from 'vitest';
import { SideTabs } from '../../../src/ui/shell/side-tabs.tsx';
import { act } from '../act.ts';
import { texts, withKey } from '../with-key.ts';

test('a tab that appears moves no other tab', async () => {
  const drawn = await withKey(<SideTabs sheet={undefined} />);
  const ask = (...panels: readonly string[]) =>
    act(async () => drawn.playground.store.setState({ panels: ['timeline', ...panels] }));
  const readTabs = () => texts(drawn.root.querySelectorAll('[role=tab]')).slice(3);
  await ask('changes');
  await ask('changes', 'runs');
  await ask('changes', 'runs', 'load');
  expect(readTabs()).toEqual(['Changes', 'Runs', 'Load']);
});
