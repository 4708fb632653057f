import { expect, it } from 'vitest';
import { defaultRunConfig } from '../../../../../src/core/run/run.ts';
import type { EventBody } from '../../../../../src/core/timeline/events/event.ts';
import { fold, initialView } from '../../../../../src/core/timeline/view/fold.ts';
import { markHoles } from '../../../../../src/play/control/remote/recording/holes.ts';

it('a write whose answer lies in a lost part waits no longer, and one that is answered later keeps its answer', () => {
  const operation = { type: 'set', key: 'x', value: '1' } as const;
  const bodies: readonly EventBody[] = [
    { type: 'request-submitted', requestId: 'lost', operation },
    { type: 'request-submitted', requestId: 'late', operation },
    { type: 'request-ended', requestId: 'late', outcome: { type: 'failed', reason: 'No leader.' } },
  ];
  const indexed = bodies.map((event, index) => ({ index, timed: { atUs: index + 1, actor: 'c1', event } }));
  const view = fold(initialView(defaultRunConfig), markHoles(indexed, new Set([1]), defaultRunConfig));
  expect(view.requests.toArray().map(({ outcome }) => outcome?.type)).toEqual(['unknown', 'failed']);
  expect(view.stalls.waiting).toEqual([]);
});
