import { beforeEach, expect, it } from 'vitest';
import { listSeeds } from '../../support/scale.ts';
import { combine, drawPairs, type Exemption, isPassed } from '../cross.ts';
import type { Edits } from '../subjects.ts';
import { hasGo, NO_GO, subjectWith } from './labs.ts';
import { loadLab } from './load-lab.ts';
import { mistakes } from './mistakes.ts';
import { patientLabs } from './slow-service.ts';
import { styles } from './styles.ts';

// Combines known Raft bugs with valid styles of implementation, and fails if the exam misses the bug. It skips a pair, and says
// why, if the two edits conflict or the style hides the bug.

beforeEach(({ skip }) => skip(!hasGo(), NO_GO));

const campaignsAtStart: Edits = [['rf.resetTimer()\n\tgo rf.ticker()', 'go rf.ticker()']];

const allStyles = Object.entries({ ...styles, ...patientLabs, 'campaigns at its start': campaignsAtStart }).map(
  ([name, edits]) => ({ name, edits }),
);

const inBatches = /polls for batches|CondInstallSnapshot/;

const exemptions: readonly Exemption[] = [
  [
    /gap in the applied|applied again|service counts only writes|lock that is held during/,
    inBatches,
    'The style replaces the code that applies entries.',
  ],
  [/never reaches applyCh|behind lastApplied/, /CondInstallSnapshot/, 'The style installs snapshots in its own code.'],
  [/log that is saved after/, /CondInstallSnapshot/, 'The service of 2021 skips the entries that it has.'],
  [
    /late append reply|conflicting term in an empty log/,
    /ignores the terms of replies/,
    'The style replaces the code that reads a refusal.',
  ],
  [/deadlock|lock that is taken twice/, /GetState without its lock/, 'GetState takes no lock.'],
];

for (const pair of drawPairs(mistakes, allStyles, listSeeds(20))) {
  it(`${pair.mistake.name} is not passed in a lab that ${pair.style.name}`, async ({ skip }) => {
    const combined = combine(pair, exemptions, subjectWith);
    if ('reason' in combined) return skip(combined.reason);
    expect(isPassed(await loadLab(combined.source), pair)).toBe(false);
  });
}
