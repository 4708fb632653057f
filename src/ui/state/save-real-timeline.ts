import { exportTimeline, formatOf } from '../../play/reports/formats.ts';
import type { Timeline } from '../../core/timeline/timeline.ts';
import { download } from '../widgets/download.ts';

/** Saves the timeline of a real cluster that is no longer shown, as a file that the page opens again. */
export function saveRealTimeline(timeline: Timeline, startedAt: string | undefined): void {
  const { extension, mediaType } = formatOf('ndjson');
  const pieces = exportTimeline(timeline, { format: 'ndjson', seed: 0, provenance: { origin: 'real', startedAt } });
  const texts = Array.from(pieces, ({ text }) => text);
  download(`whitewater-old-cluster.${extension}`, mediaType, texts);
}
