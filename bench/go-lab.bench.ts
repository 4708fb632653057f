import { aimedAtLabs } from '../test/exam/subjects.ts';
import { measureCommand, reportWithLimit } from './exam-command.ts';
import type { Report } from './report.ts';

const SUBJECT = 'test/exam/go-lab/subject';
const MAX_SECONDS = 60;
const MAX_MB = 1_000;

/** Measures the aimed scenarios of `whitewater test FOLDER` against their limits. It needs Go on the PATH or in `GO`. */
export async function run(report: Report): Promise<void> {
  // Builds the command, and fills the cache of Go.
  await measureCommand(SUBJECT, aimedAtLabs.slice(0, 1));
  const { seconds, firstVerdictSeconds, peakMb } = await measureCommand(SUBJECT, aimedAtLabs);
  reportWithLimit(report, 'all aimed scenarios', seconds, MAX_SECONDS, 's');
  report('first verdict', firstVerdictSeconds, 's');
  reportWithLimit(report, 'peak memory', peakMb, MAX_MB, 'MB');
}
