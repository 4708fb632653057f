import { expect, it } from 'vitest';
import type { TimelineEvent } from '../../src/timeline/events/event.ts';
import { defaultRunConfig } from '../../src/timeline/run/run.ts';
import { fold, initialView } from '../../src/timeline/view/fold.ts';
import { tellAloud } from '../../src/narration/moment/announcement.ts';

it.each([
  ['unknown', 'has an unknown outcome. No node answered.'],
  ['failed', 'failed: No node answered.'],
] as const)('announces a request that ends as %s by its command, with one full stop', (type, end) => {
  const requestId = 'entry5';
  const submitted: TimelineEvent = {
    atUs: 0,
    actor: 'c1',
    event: { type: 'request-submitted', requestId, operation: { type: 'set', key: 'x', value: '5' } },
  };
  const ended: TimelineEvent = {
    atUs: 1,
    actor: 'c1',
    event: { type: 'request-ended', requestId, outcome: { type, reason: 'No node answered.' } },
  };
  const empty = initialView(defaultRunConfig);
  expect(tellAloud(ended, fold(empty, [submitted, ended]))).toBe(`The request x=5 ${end}`);
  expect(tellAloud(ended, empty)).toBe(`A request ${end}`);
});
