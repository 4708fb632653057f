import type { RunConfig } from '../../core/run/run.ts';
import { loadPacker } from '../../core/timeline/blocks/packer.ts';
import { Timeline, type TimelineOptions } from '../../core/timeline/timeline.ts';

/**
 * Returns a timeline for the screen, which can grow for hours. It packs its older events. It also indexes its requests while it grows,
 * because reading packed events again would stop the page. The first script has the code of neither, so both begin a moment later.
 */
export function createTimeline(config: RunConfig, options?: TimelineOptions): Timeline {
  const timeline = new Timeline(config, { ...options, getPacker: loadPacker() });
  import('../../core/timeline/request-queries/requests-of.ts').then(
    ({ requestsOf }) => requestsOf(timeline),
    // The first reader then builds the index.
    () => undefined,
  );
  return timeline;
}
