// One seed with its story: STORY=1 SEED=7 TEST_SCALE=0 npx vitest run test/play/control/remote/oracle/reload
import { expect, it } from 'vitest';
import { createRandom } from '../../../../../src/core/raft/random.ts';
import { drawInteger, pick } from '../../../../../src/core/sim/fuzz/draw.ts';
import { inBatches, listCoveringSeeds } from '../../../../support/scale.ts';
import { skipYields } from '../recording/memory-recordings.ts';
import { drawSituation } from './draw-situation.ts';
import { judge } from './judge.ts';
import { overlaps, type Situation } from './situation.ts';
import { tellStory } from './story.ts';
import type { Span } from './true-run.ts';
import { watch } from './watch.ts';

/** The most that a page which ends without notice may lose. */
const LOST_MS = 2_000;
/** The page connects twice, and reads its recording in between. */
const OPENING_MS = 600;

/** Undefined if the node of the page would not answer at the end. */
function drawAbsence(seed: number, { run, troubles, entry = 'n1' }: Situation): Span | undefined {
  const random = createRandom(seed, 'absence');
  const [firstMs, lastMs] = [run.attachMs + LOST_MS, Math.floor(run.nowMs) - 1_500];
  if (firstMs >= lastMs) return undefined;
  const fromMs = drawInteger(random, firstMs, lastMs);
  const toMs = Math.min(lastMs, fromMs + pick(random, [100, 1_000, 5_000]));
  const opening = { fromMs: toMs - 100, toMs: toMs + OPENING_MS };
  const isStopped = run.listStates(opening).some(({ stopped }) => stopped.includes(entry));
  const isTroubled = troubles.some((one) => one.node === entry && overlaps(one, opening, 3_000));
  return isStopped || isTroubled ? undefined : { fromMs, toMs };
}

async function checkSeed(seed: number): Promise<readonly string[] | undefined> {
  const drawn = drawSituation(seed);
  const absence = drawAbsence(seed, drawn);
  if (absence === undefined) return undefined;
  const watched = await watch({ ...drawn, absence });
  // To the judge, the time away is one in which the page could reach no node.
  const away = { type: 'closed', fromMs: absence.fromMs - LOST_MS, toMs: absence.toMs + OPENING_MS } as const;
  const situation = { ...drawn, troubles: [...drawn.troubles, ...drawn.run.nodes.map((node) => ({ ...away, node }))] };
  if ('STORY' in process.env) process.stdout.write(`${JSON.stringify(absence)}\n${tellStory(situation, watched)}\n`);
  const beginsMs = (watched.exportedEvents[0]?.atUs ?? Infinity) / 1_000;
  return [...judge(situation, watched), ...(beginsMs < absence.fromMs ? [] : ['lost: all before the reload'])];
}

it.each(inBatches(listCoveringSeeds(1_000, 60, []), 20))(
  'a page that is reloaded keeps its timeline, and claims nothing about its time away, from seed %i',
  async (_, batch) => {
    skipYields();
    const mistakes: string[] = [];
    let reloads = 0;
    for (const seed of batch) {
      const found = await checkSeed(seed).catch((error: unknown) => [String((error as Error).stack)]);
      if (found !== undefined) reloads += 1;
      mistakes.push(...(found ?? []).map((one) => `seed ${seed}: ${one}`));
    }
    expect(mistakes.join('\n')).toBe('');
    expect(reloads).toBeGreaterThanOrEqual(Math.floor(batch.length / 5));
  },
);
