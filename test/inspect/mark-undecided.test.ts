import { expect, it } from 'vitest';
import { markUndecided } from '../../src/inspect/advice/mark-undecided.ts';
import { copyAbsent } from '../../src/inspect/diagnosis/copy-absent.ts';
import { mostUpToDate } from '../../src/inspect/diagnosis/disks/compare-disks.ts';
import { all, type Phrase, say } from '../../src/inspect/model/phrase.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';
import { openSample } from './sample-files.ts';

const named = (value: string): Phrase => [{ kind: 'member', value }];

it('decides a recovery by the absent members, however the step is worded', async () => {
  const report = readEvidence(await openSample('hashicorp/raft-1.1.2-kill-leader'));
  if (report === undefined) throw new Error('The sample was not read.');
  const { groups, diagnosis } = report;
  const newest = groups.flatMap(({ members }) => mostUpToDate(members)).map(({ label }) => named(label));
  const isUndecided = (absent: readonly Phrase[], text: Phrase): boolean => {
    const steps = [{ ...copyAbsent(absent, []), text }];
    const answers = diagnosis.groups.map((answer) => ({ ...answer, steps }));
    return markUndecided(groups, { ...diagnosis, groups: answers })[0]?.isUndecided === true;
  };
  for (const text of [say`Make a copy.`, say`Copy ${named('other')}, not ${all(newest)}.`]) {
    expect(isUndecided([named('other')], text)).toBe(true);
    expect(isUndecided(newest, text)).toBe(false);
  }
});
