import { expect, it } from 'vitest';
import { loadHarmRun } from '../../../src/learn/harm/harm-runs.ts';
import type { CheckKind, Verdict } from '../../../src/narration/decisions/decision.ts';
import { sabotageNames } from '../../../src/raft/rules.ts';
import { listSeeds } from '../../support/scale.ts';
import { checkRun, checkSeed, type Seen } from './check-run.ts';
import { dutyRules } from './compare-checks.ts';

// Without TEST_SCALE these are 500.
const seeds = listSeeds(5_000);
const BATCH = 50;

const verdicts: Readonly<Record<Exclude<Verdict, 'foreign' | 'unexplained'>, true>> = {
  'several-inputs': true,
  'other-input': true,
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
  'sends-heartbeats': true,
  'steps-down': true,
  'has-saved': true,
  'appends-command': true,
  'forwards-request': true,
  'refuses-request': true,
  'confirms-read': true,
  'queues-read': true,
};

const results: Readonly<Record<CheckKind, readonly (string | boolean)[]>> = {
  term: ['stale', 'current', 'higher', 'broken'],
  vote: ['vote-free', 'vote-repeat', 'vote-taken', 'broken'],
  'prev-log': ['log-matches', 'log-too-short', 'log-conflict', 'compacted', 'broken'],
  entries: ['new', 'known', 'conflict', 'broken'],
  'match-index': ['lower', 'same', 'higher'],
  sender: ['other-disk', 'not-member'],
  admission: ['repeat', 'busy', 'full', 'transferring'],
  duty: Object.keys(dutyRules),
  'up-to-date': [true, false, 'broken'],
  'counts-vote': [true, false, 'broken'],
  'vote-majority': [true, false, 'broken'],
  'leader-commit': [true, false, 'broken'],
  'earlier-lease': [true, false, 'broken'],
  replicas: [true, false, 'broken'],
  'own-term': [true, false, 'broken'],
  'new-snapshot': [true, false, 'broken'],
  'snapshot-log': [true, false, 'broken'],
  'knows-commit': [true, false, 'broken'],
  leads: [true, false],
  refusal: [true, false],
  'next-chunk': [true, false],
  lease: [true, false],
  'no-recent-leader': [true, false],
  'may-campaign': [true, false],
  'awaited-chunk': [true, false],
  'quorum-contact': [true, false],
  uncommitted: [false],
  removal: [false],
  'own-vote-saved': [false],
  'lease-renewed': [false],
};

const seen: Seen = new Map();

it.each(seeds.filter((_, place) => place % BATCH === 0))(
  `states and decisions agree with the nodes in the ${BATCH} seeds from %i`,
  (first) => {
    expect(
      seeds.filter((seed) => seed >= first && seed < first + BATCH).flatMap((seed) => checkSeed(seed, seen)),
    ).toEqual([]);
  },
);

it.each([
  ['a timer expires just after a refused change of members', [728_241_276]],
  ['a timer expires in the batch of a pre-vote', [728_243_563]],
  [
    'a late timer follows a change of timing',
    [728_241_501, 728_241_670, 728_241_755, 728_241_845, 728_243_155, 728_243_696],
  ],
  ['the end of a lease wait commits a joint configuration', [728_242_525]],
  ['a busy leader is also transferring', [728_243_554]],
  ['a leader finishes a snapshot and sends it, at the moment of another input', [455_265_169]],
  ['a disk rejects an old snapshot, which a broken rule has installed', [455_265_645, 455_265_737]],
  ['a paused node times out before it gets its new timing', [455_266_443]],
  ['a leader applies and sends entries in two steps of one moment', [213_951_480]],
  ['a node that is no member times out with waiting reads, just after a message', [213_949_950, 213_950_588]],
  ['a heartbeat is due at the start of a transfer', [1_819_524_643]],
  ['an action repeats the timing of a paused node', [1_819_525_059]],
  ['a lease read ends the wait for an earlier lease', [1_819_527_256]],
])('states and decisions agree with the nodes when %s', (_, found) => {
  expect(found.flatMap((seed) => checkSeed(seed, seen))).toEqual([]);
});

it('states and decisions agree with the nodes in the runs of Show me', async () => {
  const runs = await Promise.all(sabotageNames.map(loadHarmRun));
  expect(runs.flatMap((run) => (run === undefined ? [] : checkRun(run, seen)))).toEqual([]);
});

it('those runs have each verdict, and each result of each check', async ({ annotate }) => {
  await annotate(`Judged: ${[...seen].map(([kind, { count }]) => `${kind} ${count}`).join(', ')}`);
  const kinds = [
    ...Object.keys(verdicts),
    ...Object.entries(results).flatMap(([kind, all]) => all.map((result) => `${kind}: ${result}`)),
    'stopped timer: true',
    'stopped timer: false',
  ];
  expect(kinds.filter((kind) => !seen.has(kind))).toEqual([]);
});
