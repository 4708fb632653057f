import { it } from 'vitest';
import { useAtRandom } from './random-use/use-at-random.ts';

it('the stage, the logs and the keys agree with the nodes while a person clicks and types at random', () =>
  useAtRandom(1, 50));
