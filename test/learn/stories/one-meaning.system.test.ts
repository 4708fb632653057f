import { expect, it } from 'vitest';
import { led, otherForms, playBothWays, setups } from './both-ways.ts';

it.each([
  'elections manual',
  'by-hand on',
  'elections manual; timeout 3; wait 60ms; disk 5; cut off London',
  `${led}; kill 3; pause 2`,
  `${led}; kill 3; by-hand on; heartbeat 1; x=1`,
])('after “%s”, a story differs from the write box exactly where it reports an exception', async (setup) => {
  const wrong: string[] = [];
  for (const line of Object.keys({ ...setups, ...otherForms })) {
    const { isSame, exceptions } = await playBothWays(setup, line);
    if (isSame !== (exceptions.length === 0)) wrong.push(line);
  }
  expect(wrong).toEqual([]);
});
