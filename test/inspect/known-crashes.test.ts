import { describe, expect, it } from 'vitest';
import { likelyCause, rankTroubles } from '../../src/inspect/diagnosis/logs/rank-troubles.ts';
import { memoryFile } from '../../src/inspect/model/evidence.ts';
import type { Fact } from '../../src/inspect/model/fact.ts';
import type { KnownMessage } from '../../src/inspect/model/known-message.ts';
import { wordsOf } from '../../src/inspect/model/phrase.ts';
import { look } from '../../src/inspect/model/step.ts';
import { answerOf } from '../../src/inspect/report/describe-diagnosis.ts';
import { readEvidence } from '../../src/inspect/report/report.ts';
import { type Said, serversOf } from './said-lines.ts';

const fatal: Fact = { type: 'fatal' };
const starts: Fact = { type: 'starts' };
const ENDED = 'The process of a was ended by a fatal error.';

const known = (weight: KnownMessage['weight'], more: Partial<KnownMessage> = {}): KnownMessage => ({
  id: 'known',
  words: [],
  meaning: 'The moon is late.',
  steps: [look('Look at the sky.')],
  avoid: 'Do not howl.',
  weight,
  ...more,
});

function causeIn(...said: readonly Said[]): object | undefined {
  const servers = serversOf({ a: said });
  const cause = likelyCause(rankTroubles(servers, servers, undefined).lasting);
  return (
    cause && {
      text: wordsOf(cause.text),
      steps: cause.steps.map(({ text }) => wordsOf(text)),
      advice: cause.advice,
      avoid: cause.avoid && wordsOf(cause.avoid),
    }
  );
}

describe('a fatal line', () => {
  it.each(['cause', 'symptom'] as const)('that is a known %s gets its meaning once, and its steps', (weight) => {
    const message = known(weight);
    const explained = { text: `${ENDED} The moon is late.`, steps: [], advice: message.steps, avoid: 'Do not howl.' };
    expect(causeIn([fatal, message])).toEqual(explained);
    expect(causeIn([fatal, message], starts)).toEqual(explained);
  });

  it.each<readonly [string, readonly Said[]]>([
    ['noise', [[fatal, known('noise')]]],
    ['a hidden message', [[fatal, known('symptom', { isHidden: true })]]],
    ['a message that is harmless once', [[fatal, known('symptom', { minCount: 3 })]]],
    ['an earlier line', [known('symptom'), fatal]],
    ['a later line', [fatal, known('symptom')]],
  ])('is not explained by %s', (_, said) => {
    expect(causeIn(...said)).toEqual({ text: ENDED, steps: [expect.stringContaining('bug reports')] });
  });

  it.each([
    ['symptom', true],
    ['noise', false],
  ] as const)('in a loop of crashes, with a known %s, is explained: %s', (weight, isExplained) => {
    const message = known(weight);
    const servers = serversOf({ a: [1, 2, 3].flatMap((): Said[] => [starts, [fatal, message]]) });
    const loop = rankTroubles(servers, servers, undefined).lasting.find(({ id }) => id === 'crash-loop');
    expect(wordsOf(loop?.text ?? [])).toBe(
      `a starts, and then ends with a fatal error.${isExplained ? ' The moon is late.' : ''}`,
    );
  });
});

function answer(...texts: readonly string[]) {
  const lines = texts.map((text) => `Apr 12 08:15:09 node-1 k3s[812]: ${text}`);
  const report = readEvidence([memoryFile('a.log', Buffer.from(lines.join('\n')))]);
  return report && answerOf(report).groups[0];
}

const KLOG = 'F0412 08:15:02.100000    812 server.go:213]';

it('a known symptom leaves a crash the step for its failed look-up', () => {
  const { steps = [] } =
    answer(`${KLOG} etcdserver: request timed out: lookup db.test on 192.0.2.2:53: no such host`) ?? {};
  expect(steps.slice(0, 2).map(({ text }) => text)).toEqual([
    expect.stringContaining('spelling'),
    expect.stringContaining('elections'),
  ]);
});

it.each([
  ['write /var/lib/rancher/k3s/state', 'full-disk'],
  ['inotify_add_watch /sys/fs/cgroup/memory', 'crash'],
  ['failed to create fsnotify watcher', 'crash'],
])('no space left for “%s” is the cause %s', (what, id) => {
  expect(answer(`${KLOG} ${what}: no space left on device`)?.cause?.id).toBe(id);
});

it('a k3s server that has lost its lease is sent to its datastore, and not to the bug tracker', () => {
  const group = answer(`${KLOG} leaderelection lost`);
  expect(group?.cause?.text).toMatch(/was ended by a fatal error\. A Kubernetes controller could not renew its lease/);
  expect(group?.steps.map(({ text }) => text)).toEqual([expect.stringContaining('the datastore answered too slowly')]);
});
