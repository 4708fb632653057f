// @vitest-environment happy-dom
import { expect, test } from 'vitest';
import { chooseStageView, stageViewOf } from '../../../src/ui/state/stage-view.ts';
import { act } from '../act.ts';
import { withKey } from '../with-key.ts';

test('the map that offers regions does not hide the next cluster without regions', async () => {
  const drawn = await withKey(<p />);
  const { store } = drawn.playground;
  chooseStageView(store, 'map');
  await drawn.playTo(3_000);
  expect(stageViewOf(store.getState())).toBe('map');
  await act(() => drawn.control.reset({ config: { ...store.getState().config, nodes: 3 } }));
  await drawn.playTo(1_000);
  expect(store.getState().view.world.nodes).toHaveLength(3);
  expect(stageViewOf(store.getState())).toBe('ring');
});
