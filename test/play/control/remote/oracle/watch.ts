import { vi } from 'vitest';
import { provenanceOf } from '../../../../../src/core/check/run-checker.ts';
import { createRandom, nextUint32 } from '../../../../../src/core/raft/random.ts';
import type { TimelineEvent } from '../../../../../src/core/timeline/events/event.ts';
import { excerptOf } from '../../../../../src/core/timeline/export/excerpt.ts';
import type { ClockStatus } from '../../../../../src/play/control/clock-status.ts';
import type { ClusterControl } from '../../../../../src/play/control/cluster-control.ts';
import { readOpenedFile } from '../../../../../src/play/control/files/open-file.ts';
import { statusOf } from '../../../../../src/play/control/cluster-status.ts';
import { RemoteCluster } from '../../../../../src/play/control/remote/remote-cluster.ts';
import type { ClusterStatus } from '../../../../../src/play/control/status-types.ts';
import type { EpisodeWords } from '../../../../../src/play/narration/episodes/episode-words.ts';
import type { Episode } from '../../../../../src/play/narration/episodes/episodes.ts';
import { shareEpisodes } from '../../../../../src/play/narration/episodes/shared-episodes.ts';
import { headlineOf } from '../../../../../src/play/narration/moment/headline.ts';
import type { Narrated } from '../../../../../src/play/narration/narrated.ts';
import { createReport, type Report } from '../../../../../src/play/reports/report.ts';
import { exportShown, shownOf } from '../../../../support/reopened.ts';
import { finish } from '../../../../support/reported.ts';
import { MemoryRecordings } from '../recording/memory-recordings.ts';
import { FakeCluster } from './fake-cluster.ts';
import { EPOCH_US } from './fake-node.ts';
import type { Situation } from './situation.ts';
import type { Span } from './true-run.ts';

/** A slow screen, because each frame costs time. */
const FRAME_MS = 100;
const MAX_ANSWER_MS = 10_000;

export interface Headline {
  /** The moment shown. */
  readonly atMs: number;
  readonly text: string;
}

/** An outage as `status()` has it. */
export interface ToldOutage extends Span {
  /** Of the new leader. Undefined if the page saw no election. */
  readonly term: number | undefined;
  readonly isLowerBound: boolean;
}

/** Words about that span of the run. */
export interface Passage extends Span {
  readonly text: string;
}

/** The outages and the words of a page at the end. */
export interface Telling {
  readonly outages: readonly ToldOutage[];
  /** How many of them are `otherOutages`. */
  readonly otherOutages: number;
  /** The episodes on the screen, and those of the report. */
  readonly episodes: readonly Passage[];
  readonly reported: readonly Passage[];
  readonly summary: readonly Passage[];
  readonly report: Report;
}

/** All that a person could read. Times are milliseconds of the run. */
export interface Watched {
  readonly headlines: readonly Headline[];
  readonly problems: readonly string[];
  readonly page: Telling;
  /** The export of the page, opened again. */
  readonly reopened: Telling;
  readonly exportedEvents: readonly TimelineEvent[];
  readonly trueEvents: readonly TimelineEvent[];
}

/** Attaches a page to the run, and reads it until the end of the run. */
export async function watch(situation: Situation): Promise<Watched> {
  const random = createRandom(situation.run.seed, 'backoffs');
  const backoffs = vi.spyOn(Math, 'random').mockImplementation(() => nextUint32(random) / 2 ** 32);
  vi.useFakeTimers();
  const { exported, ...live } = await watchLive(situation).finally(() => {
    vi.useRealTimers();
    backoffs.mockRestore();
  });
  const { attachMs } = situation.run;
  const opened = await readOpenedFile(Object.defineProperty(new File([exported], 'saved'), 'size', { value: 1 }));
  if (!('recorded' in opened)) throw new Error('The export is no timeline.');
  const narrated = follow(opened.recorded)();
  const { timeline, clock, config } = narrated;
  const reopened = readTelling(narrated, statusOf(timeline, clock, 0, config), attachMs);
  const exportedEvents = timeline.slice().map((timed) => ({ ...timed, atUs: timed.atUs + attachMs * 1_000 }));
  await opened.recorded.dispose();
  return { ...live, reopened, exportedEvents };
}

async function watchLive(
  situation: Situation,
): Promise<Omit<Watched, 'reopened' | 'exportedEvents'> & { readonly exported: string }> {
  const { attachMs, nowMs: endMs } = situation.run;
  const cluster = new FakeCluster(situation);
  let drawFrame: ((nowMs: number) => void) | undefined;
  const pass = async (milliseconds: number): Promise<void> => {
    cluster.advance(cluster.nowMs + milliseconds);
    drawFrame?.(performance.now());
    await Promise.resolve();
  };
  const passUntil = async <Value>(work: Promise<Value>): Promise<Value> => {
    const progress = { isDone: false };
    void work.catch(() => undefined).then(() => (progress.isDone = true));
    while (!progress.isDone) {
      if (cluster.nowMs > endMs + MAX_ANSWER_MS) throw new Error('The page does not answer.');
      await pass(5);
    }
    return work;
  };
  const browser = new MemoryRecordings();
  const problems: string[] = [];
  const open = async (node: string) => {
    const recordings = browser.openPage();
    const opened = await passUntil(
      RemoteCluster.attach({
        address: `ws://${node}:1`,
        openSocket: (url) => cluster.openSocket(url),
        frames: (callback) => {
          drawFrame = callback;
          return () => (drawFrame = undefined);
        },
        nowUs: () => EPOCH_US + cluster.nowMs * 1_000,
        clientName: 'page',
        ...(situation.absence && { token: 'secret', recordings }),
      }),
    );
    opened.subscribe((news) => news.type === 'notice' && news.level === 'problem' && problems.push(news.message));
    return { page: opened, narrate: follow(opened), recordings };
  };
  let { page, narrate, recordings } = await open(situation.entry ?? 'n1');
  let { absence } = situation;
  try {
    const headlines: Headline[] = [];
    while (cluster.nowMs < endMs) {
      if (absence !== undefined && cluster.nowMs >= absence.fromMs) {
        recordings.close();
        await page.dispose();
        await pass(Math.max(0, absence.toMs - cluster.nowMs));
        ({ page, narrate, recordings } = await open(situation.entry ?? 'n1'));
        absence = undefined;
      }
      await pass(FRAME_MS);
      const narrated = narrate();
      shareEpisodes(narrated).advance(() => true);
      const { title, detail } = headlineOf(narrated);
      headlines.push({ atMs: attachMs + narrated.shownUs / 1_000, text: `${title}. ${detail}` });
    }
    const status = await passUntil(page.status());
    const told = readTelling(narrate(), status, attachMs);
    return {
      headlines,
      problems,
      page: told,
      exported: exportShown(shownOf(page), 'ndjson'),
      trueEvents: cluster.events,
    };
  } finally {
    await page.dispose();
  }
}

/** Returns a function that tells what the screen has now. */
function follow(control: ClusterControl): () => Narrated {
  const { timeline, config } = shownOf(control);
  let latest: ClockStatus | undefined;
  control.subscribe((update) => {
    if ('clock' in update) latest = update.clock;
  });
  return () => {
    if (latest === undefined) throw new Error('The cluster has not started.');
    return { timeline, view: timeline.view, config, shownUs: latest.nowUs, clock: latest };
  };
}

function readTelling(
  narrated: Narrated,
  { leaderChanges, interruptions, otherOutages = [] }: ClusterStatus,
  attachMs: number,
): Telling {
  const { timeline, clock } = narrated;
  const toSpan = (fromUs: number, toUs: number): Span => ({
    fromMs: attachMs + fromUs / 1_000,
    toMs: attachMs + toUs / 1_000,
  });
  const outages = [
    ...leaderChanges.flatMap(({ lostUs, committedUs, term, isLowerBound = false }) =>
      committedUs === undefined ? [] : { ...toSpan(lostUs, committedUs), term, isLowerBound },
    ),
    ...[...interruptions, ...otherOutages].map(({ fromUs, toUs, isLowerBound = false }) => ({
      ...toSpan(fromUs, toUs),
      term: undefined,
      isLowerBound,
    })),
  ].sort((one, other) => one.toMs - other.toMs);
  const live = shareEpisodes(narrated);
  live.advance(() => true);
  const toPassage = ({ startedUs, untilUs }: Episode, { sentences }: EpisodeWords): Passage => ({
    ...toSpan(startedUs, untilUs),
    text: sentences.join(' '),
  });
  const episodes = live.list().map((episode) => toPassage(episode, live.tell(episode, false)));
  const report = finish(createReport(excerptOf(timeline, {}, { seed: 0, provenance: provenanceOf(clock) })));
  const summary = report.facts.flatMap(({ subject, text }) =>
    subject === 'Outages' ? { ...toSpan(0, Infinity), text } : [],
  );
  return {
    outages,
    otherOutages: otherOutages.length,
    episodes,
    reported: report.episodes.map((one) => toPassage(one, one)),
    summary,
    report,
  };
}
