import { expect, it } from 'vitest';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { LiveOutages } from '../../../../src/core/timeline/outages/live-outages.ts';
import { fold, initialView } from '../../../../src/core/timeline/view/fold.ts';
import { narrateSteps } from '../../../support/narrated.ts';

it('a correction does not list an outage twice if its leader has stayed', () => {
  const steps = 'timeout 1; wait 300ms; elections manual; kill 2 3; wait 500ms; revive 2; wait 200ms';
  const { timeline, config, shownUs } = narrateSteps(steps, { nodes: 3 });
  const late: TimelineEvent = {
    atUs: shownUs,
    happenedUs: shownUs - 100_000,
    isLate: true,
    actor: 'n2',
    event: { type: 'connections-changed', lost: ['n3'] },
  };
  const events = new LiveOutages(config).annotate([...timeline.slice(), late]);
  expect(events.at(-1)?.correction?.interruptions).toHaveLength(1);
  expect(fold(initialView(config), events).interruptions).toMatchObject([{ toUs: 800_000 }]);
});
