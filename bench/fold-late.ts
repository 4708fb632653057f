import { defaultRealNodeConfig } from '../src/core/driver/real-node-config.ts';
import { playRun } from '../src/core/sim/simulator.ts';
import type { TimelineEvent } from '../src/core/timeline/events/event.ts';
import { EventMerge } from '../src/core/timeline/events/event-merge.ts';
import { LiveOutages } from '../src/core/timeline/outages/live-outages.ts';
import { type Run, RUN_VERSION } from '../src/core/run/run.ts';
import { Timeline } from '../src/core/timeline/timeline.ts';
import * as packer from '../src/core/timeline/events/packed-events.ts';
import { LiveEpisodes } from '../src/play/narration/episodes/live-episodes.ts';
import type { Report } from './report.ts';

const LIMIT_MS = 50;
const MIN_EVENTS = 100_000;
const KILL_US = 20_000_000;
const LATE_US = 4_000_000;

/** Five nodes under load lose their leader, and the events of the winner come 4 s late. Reports the longest time that one of them takes. */
export function measureLateEvents(report: Report): void {
  const config = {
    ...defaultRealNodeConfig(5, 2 ** 30),
    network: { latency: { meanMs: 1, spreadMs: 0.5 }, loss: 0, duplication: 0 },
  };
  const load = { clients: 1, intervalMs: 5, readShare: 0, maxPending: 4 };
  const actions: Run['actions'] = [
    { atUs: 0, action: { type: 'time-out-now', node: 'n1' } },
    { atUs: 500_000, action: { type: 'set-load', load } },
    { atUs: KILL_US, action: { type: 'kill', node: 'n1' } },
  ];
  const untilUs = KILL_US + LATE_US;
  const events = playRun({ format: 'whitewater-run', version: RUN_VERSION, seed: 1, config, actions, untilUs });
  const winner = events.find(({ atUs, event }) => atUs > KILL_US && event.type === 'became-leader')?.actor ?? '';
  const isHeld = ({ actor, atUs }: TimelineEvent): boolean => actor === winner && atUs > KILL_US;
  const [merge, outages, timeline] = [
    new EventMerge(),
    new LiveOutages(config),
    new Timeline(config, { getPacker: () => packer }),
  ];
  const episodes = new LiveEpisodes(timeline, { origin: 'real' });
  const show = (timed: TimelineEvent): number => {
    const startMs = performance.now();
    merge.add(timed.actor, [timed]);
    timeline.append(outages.annotate(merge.take(Infinity)));
    episodes.advance(() => true);
    return performance.now() - startMs;
  };
  const onTime = events.filter((one) => !isHeld(one));
  const note: TimelineEvent = { atUs: KILL_US, actor: winner, event: { type: 'stream-changed', state: 'late' } };
  for (const timed of [...onTime.filter(({ atUs }) => atUs <= KILL_US), note]) show(timed);
  for (const timed of onTime.filter(({ atUs }) => atUs > KILL_US)) show(timed);
  const { length } = timeline;
  const longestMs = Math.max(...events.filter(isHeld).slice(0, 200).map(show));
  const change = timeline.view.leaderChanges.at(-1);
  if (length < MIN_EVENTS || change?.leader !== winner || change.isLowerBound === true) {
    throw new Error(`The late events have not corrected the outage in ${length} events.`);
  }
  report('a late event in a long timeline, at most', longestMs, 'ms');
  report(`a late event, of the limit of ${LIMIT_MS} ms`, longestMs / LIMIT_MS, 'ratio');
}
