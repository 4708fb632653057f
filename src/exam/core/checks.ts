import { replayAfterCompaction } from './scenarios/after-compaction.ts';
import { crashScenarios } from './scenarios/crashes.ts';
import { electionScenarios } from './scenarios/elections.ts';
import { lateElectionRefusals, lateSnapshotRefusal } from './scenarios/late-refusals.ts';
import { lateSnapshot } from './scenarios/late-snapshot.ts';
import { refusalOnEmptyLog } from './scenarios/refusal-on-empty-log.ts';
import { replicationScenarios } from './scenarios/replication.ts';
import type { Scenario } from './scenarios/scenario.ts';
import {
  secondVoteAfterSnapshotRefusal,
  secondVotesAfterCrashes,
  secondVotesAfterRefusals,
} from './scenarios/second-votes.ts';
import { slowApplyScenarios, slowSnapshotScenarios } from './scenarios/slow-service.ts';
import { snapshotCrashScenarios } from './scenarios/snapshot-crashes.ts';
import { snapshotScenarios } from './scenarios/snapshots.ts';
import { twoDigitIndexes } from './scenarios/two-digit-indexes.ts';
import { unequalLogScenarios } from './scenarios/unequal-logs.ts';
import { voteAfterSnapshot } from './scenarios/vote-after-snapshot.ts';
import type { Stage } from './subject.ts';

/** One line of the exam: an aimed scenario, or the random runs. */
export interface Check {
  readonly id: string;
  readonly title: string;
  readonly stage: Stage;
  readonly scenario: Scenario | undefined;
}

function inStage(stage: Stage, scenarios: readonly Scenario[]): readonly Check[] {
  return scenarios.map((scenario) => ({ id: scenario.id, title: scenario.title, stage, scenario }));
}

/** In the order in which they run. */
export const checks: readonly Check[] = [
  ...inStage('elections', electionScenarios),
  ...inStage('elections', [...lateElectionRefusals, ...secondVotesAfterRefusals]),
  ...inStage('replication', replicationScenarios),
  ...inStage('replication', [...unequalLogScenarios, twoDigitIndexes]),
  ...inStage('replication', slowApplyScenarios),
  ...inStage('crashes', [...crashScenarios, ...secondVotesAfterCrashes]),
  ...inStage('snapshots', snapshotScenarios),
  ...inStage('snapshots', [
    lateSnapshot,
    lateSnapshotRefusal,
    secondVoteAfterSnapshotRefusal,
    voteAfterSnapshot,
    refusalOnEmptyLog,
    ...snapshotCrashScenarios,
  ]),
  ...inStage('snapshots', replayAfterCompaction([...electionScenarios, ...replicationScenarios, ...crashScenarios])),
  ...inStage('snapshots', slowSnapshotScenarios),
  { id: 'random-faults', title: 'Survives random faults', stage: 'random', scenario: undefined },
];
