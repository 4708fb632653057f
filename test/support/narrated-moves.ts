import type { Narrated } from '../../src/play/narration/narrated.ts';
import { pasteLines, startFreshCluster } from './by-hand-scenarios.ts';
import { narrateEvents } from './narrated.ts';
import { readRecordedEvents } from './recorded-events.ts';

/** A fresh page after these moves by hand, which semicolons separate. */
export async function narrateMoves(moves: string): Promise<Narrated> {
  const control = await startFreshCluster();
  await pasteLines(control, ['by-hand on', ...moves.split('; ')]);
  const { config, clock } = await control.status();
  const narrated = narrateEvents(await readRecordedEvents(control), config, clock.nowUs);
  await control.dispose();
  return narrated;
}
