// @vitest-environment happy-dom
import { act } from 'react';
import { afterEach, expect, test } from 'vitest';
import { halves } from '../../src/ui/views/actions/cluster-actions.ts';
import { SplitSides } from '../../src/ui/views/stage/fault-marks.tsx';
import { findSectors, layOut } from '../../src/ui/views/stage/geometry.ts';
import { drawScreen, type TestScreen } from './screen.tsx';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const scene = layOut(nodes, ['c1'], { x: 0, y: 0, width: 600, height: 400 });
let drawn: TestScreen;
afterEach(() => drawn.dispose());

test('the ready-made split has two sectors, and a running majority without the leader, whichever follower is down', async () => {
  drawn = await drawScreen(null);
  await drawn.playTo(1_000);
  const { control } = drawn;
  const { leader } = await control.status();
  for (const down of nodes.filter((node) => node !== leader)) {
    await act(() => control.kill(down));
    await drawn.frame();
    const sides = halves(drawn.playground.store.getState().view);
    expect(findSectors(scene, sides)).toHaveLength(2);
    expect(sides[0]).toContain(leader);
    expect(sides[1]?.filter((node) => node !== down)).toHaveLength(3);
    await act(() => control.revive(down));
  }
});

test('every sector of a split has the name of its side', async () => {
  drawn = await drawScreen(
    <svg>
      <SplitSides scene={scene} />
    </svg>,
  );
  await act(() =>
    drawn.control.split([
      ['n3', 'n5'],
      ['n1', 'n2', 'n4'],
    ]),
  );
  await drawn.frame();
  const names = [...drawn.root.querySelectorAll('.split-text')].map(({ textContent }) => textContent);
  expect(names).toEqual(['n1 n2 n4', 'n3 n5', 'n1 n2 n4', 'n3 n5']);
});
