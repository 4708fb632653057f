import { LiveEpisodes } from '../../../../src/play/narration/episodes/live-episodes.ts';
import { findFalsePhrases } from './caption-claims.ts';
import type { Reading } from './check-facts.ts';
import { livesOf } from './request-lives.ts';
import { DONE, listDone, listSent, listWins, type Stretch, timeClaims, titleClaims } from './title-claims.ts';

const provenance = { origin: 'simulator' } as const;

/** Compares the title and the time of each episode with its steps. */
export function findFalseTitles(
  { recording, timeline }: Reading,
  judged: Record<string, number> = {},
  distort = (text: string): string => text,
): readonly string[] {
  const live = new LiveEpisodes(timeline, provenance);
  live.advance(() => true);
  return live.list().flatMap((episode) => {
    const { firstIndex, endIndex } = episode;
    const steps = [...new Set(recording.stepOf.slice(firstIndex, endIndex))];
    if (steps.some(({ number }) => number >= recording.brokenStep)) return [];
    const stretch = { recording, steps, events: recording.events.slice(firstIndex, endIndex) };
    for (const kind of listInterrupted(stretch)) judged[kind] = (judged[kind] ?? 0) + 1;
    const words = live.tell(episode, false);
    const title = distort(words.title);
    return [
      ...findFalsePhrases(title, titleClaims, stretch, judged),
      ...findFalsePhrases(distort(words.time), timeClaims, stretch, judged),
      ...listOmissions(title, stretch).map((what) => `${what} is missing in: ${title}`),
    ].map((one) => `from event ${firstIndex}: ${one}`);
  });
}

/** The claim of each of these phrases checks that it names or counts all. */
function listOmissions(title: string, stretch: Stretch): readonly string[] {
  const due = [
    ['a leader', listWins(stretch), /takes over|elected|n\d+ (times out and )?wins/],
    ['a successful request', listDone(stretch), new RegExp(`${DONE.source}|^Two leaders`)],
    ['a request', listSent(stretch), / sent|^Two leaders/],
  ] as const;
  return due.flatMap(([what, all, phrase]) => (all.length > 0 && !phrase.test(title) ? what : []));
}

/** Finds elections and writes that began before the action of the episode, and succeeded after it. */
function listInterrupted(stretch: Stretch): readonly string[] {
  const { recording, steps } = stretch;
  const [first] = steps;
  if (first?.action === undefined || first.action.type === 'request') return [];
  const elections = listWins(stretch).filter(({ node }) => first.before.nodes.get(node.id)?.term === node.term);
  const writes = [...livesOf(recording).values()].filter(
    ({ step, applied }) => step.number < first.number && applied.some((one) => steps.includes(one.step)),
  );
  return [...elections.map(() => 'interrupted election'), ...writes.map(() => 'interrupted write')];
}
