import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { loadHarmRun } from '../../../../src/learn/harm/harm-runs.ts';
import type { DecisionVerdict } from '../../../../src/play/narration/decisions/decision.ts';
import type { CheckKind } from '../../../../src/core/raft/check.ts';
import { sabotageNames } from '../../../../src/core/raft/rules.ts';
import { drawHandRun } from '../../../../src/core/sim/fuzz/draw-moves.ts';
import type { RecordedInput } from '../../../../src/core/timeline/events/turn-record.ts';
import { inBatches, listCoveringSeeds } from '../../../support/scale.ts';
import { playScenario, scenarioFiles } from '../../../support/scenario.ts';
import { checkRun, checkSeed, type Seen } from './check-run.ts';
import { playCards, scenarios } from './scenarios.ts';

const seeds = listCoveringSeeds(5_000, 90);

/** Only real nodes get parts of a message and requests without an event, and create a cluster. */
const inputs: Readonly<Record<Exclude<RecordedInput, 'partial-message' | 'create-cluster' | 'request'>, true>> = {
  start: true,
  received: true,
  timer: true,
  persisted: true,
  'time-out-now': true,
  'set-elections': true,
  'set-timers': true,
  'heartbeat-now': true,
  'set-timing': true,
  'transfer-leadership': true,
  'change-membership': true,
  'snapshot-taken': true,
};

const verdicts: Readonly<Record<Exclude<DecisionVerdict, 'unrecorded'>, true>> = {
  'other-input': true,
  'several-inputs': true,
  starts: true,
  halts: true,
  ignores: true,
  'adopts-term': true,
  'learns-removal': true,
  'grants-vote': true,
  'refuses-vote': true,
  'grants-pre-vote': true,
  'refuses-pre-vote': true,
  'lacks-votes': true,
  wins: true,
  'starts-pre-vote': true,
  'starts-election': true,
  'stays-out': true,
  'accepts-heartbeat': true,
  'accepts-entries': true,
  'replaces-entries': true,
  'has-entries': true,
  'refuses-append': true,
  'learns-nothing': true,
  'notes-match': true,
  commits: true,
  'does-not-commit': true,
  'goes-back': true,
  'refuses-snapshot': true,
  'keeps-chunk': true,
  'installs-snapshot': true,
  'continues-snapshot': true,
  'takes-snapshot': true,
  'refuses-own-snapshot': true,
  'sends-heartbeats': true,
  'steps-down': true,
  'has-saved': true,
  'appends-command': true,
  'forwards-request': true,
  'passes-answer': true,
  'refuses-request': true,
  'queues-read': true,
  'counts-confirmation': true,
  'keeps-read-waiting': true,
  'confirms-read': true,
  'answers-read': true,
  'renews-lease': true,
  'changes-members': true,
  'refuses-change': true,
  'starts-transfer': true,
  'refuses-transfer': true,
  'hands-over': true,
  'ends-transfer': true,
};

const kinds: Readonly<Record<CheckKind, true>> = {
  timer: true,
  term: true,
  'may-campaign': true,
  vote: true,
  'up-to-date': true,
  'no-recent-leader': true,
  'counts-vote': true,
  'own-vote-saved': true,
  'vote-majority': true,
  'leader-of-term': true,
  'quorum-contact': true,
  leads: true,
  'prev-log': true,
  entries: true,
  'leader-commit': true,
  'match-index': true,
  refusal: true,
  'old-request': true,
  uncommitted: true,
  replicas: true,
  'own-term': true,
  'commit-at-start': true,
  'has-next-entry': true,
  'new-snapshot': true,
  'next-chunk': true,
  'awaited-chunk': true,
  'snapshot-log': true,
  'own-snapshot': true,
  compaction: true,
  'knows-leader': true,
  'knows-commit': true,
  'next-round': true,
  'round-reply': true,
  'round-majority': true,
  'read-round': true,
  'awaited-read-index': true,
  'read-applied': true,
  lease: true,
  'lease-length': true,
  'lease-promise': true,
  'earlier-lease': true,
  'lease-renewed': true,
  'next-change': true,
  'valid-change': true,
  'needs-joint': true,
  'change-committed': true,
  'term-committed': true,
  'caught-up': true,
  'majority-answers': true,
  'removal-committed': true,
  removal: true,
  member: true,
  'member-disk': true,
  'own-disk': true,
  'transfer-target': true,
  'target-caught-up': true,
  'take-over': true,
  'transfer-deadline': true,
  admission: true,
  duty: true,
};

const seen: Seen = new Map();

it.each(inBatches(seeds))('each turn has its checks and the node’s state in the seeds from %i', (_, batch) => {
  expect(batch.flatMap((seed) => checkSeed(seed, seen))).toEqual([]);
});

it('each turn has its checks in the runs of Show me, the scenarios, and runs by hand', async () => {
  const runs = [
    ...(await Promise.all(sabotageNames.map(loadHarmRun))),
    ...scenarioFiles().map(({ scenario }) => playScenario(scenario).run),
    ...(await Promise.all([...Object.values(scenarios), 'elections manual; elections auto'].map(playCards))).map(
      ({ run }) => run,
    ),
    ...seeds.slice(0, 30).map((seed) => drawHandRun(seed)),
  ];
  expect(runs.flatMap((run) => (run === undefined ? [] : checkRun(run, seen)))).toEqual([]);
});

it('those runs have each input, each verdict and each kind of check', () => {
  const wanted = Object.entries({ input: inputs, verdict: verdicts, check: kinds }).flatMap(([group, names]) =>
    Object.keys(names).map((name) => `${group}: ${name}`),
  );
  expect(wanted.filter((kind) => !seen.has(kind))).toEqual([]);
});

it('each broken rule shows as a check in those runs, or the manual says why it cannot', () => {
  const manual = readFileSync('docs/play/node.md', 'utf8');
  expect(sabotageNames.filter((name) => !seen.has(`broken: ${name}`))).toEqual(
    sabotageNames.filter((name) => manual.includes(`| \`${name}\``)),
  );
});
