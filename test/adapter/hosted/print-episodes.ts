// A page in a process of its own, so that it can run in a network namespace. Prints the titles of its episodes until it is ended.
import type { Timeline } from '../../../src/core/timeline/timeline.ts';
import { LiveEpisodes } from '../../../src/play/narration/episodes/live-episodes.ts';
import { attachPage } from '../../support/hosted-page.ts';

const page = await attachPage(process.argv[2] ?? '');
let timeline: Timeline | undefined;
page.subscribe((update) => {
  if (update.type === 'started') timeline = update.timeline;
});
setInterval(() => {
  if (timeline === undefined || !Object.values(timeline.view.nodes).every(({ term }) => term > 0)) return;
  const episodes = new LiveEpisodes(timeline, { origin: 'real' });
  episodes.advance(() => true);
  const titles = episodes.list().map((episode) => episodes.tell(episode, false).title);
  process.stdout.write(`${JSON.stringify(titles)}\n`);
}, 500);
