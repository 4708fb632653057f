import { onTestFinished, vi } from 'vitest';
import type { TimelineEvent } from '../../../../../src/core/timeline/events/event.ts';
import type { ClusterUpdate } from '../../../../../src/play/control/cluster-update.ts';
import { RemoteCluster } from '../../../../../src/play/control/remote/remote-cluster.ts';
import { exportShown, type Shown, shownOf } from '../../../../support/reopened.ts';
import { FakeCluster } from '../oracle/fake-cluster.ts';
import { EPOCH_US } from '../oracle/fake-node.ts';
import type { Trouble } from '../oracle/situation.ts';
import { TrueRun } from '../oracle/true-run.ts';
import { MemoryRecordings } from './memory-recordings.ts';

interface PageOptions {
  readonly token?: string;
  readonly recordings?: ReturnType<MemoryRecordings['openPage']>;
  /** How far the clock of this page is ahead. */
  readonly clockUs?: number;
  /** After these, the page can open no further socket. */
  readonly maxSockets?: number;
}

interface LessonPage {
  readonly page: RemoteCluster;
  readonly notices: readonly Extract<ClusterUpdate, { type: 'notice' }>[];
  readonly timeline: Shown['timeline'];
  readonly recordings: ReturnType<MemoryRecordings['openPage']>;
  readonly close: () => Promise<void>;
  readonly reload: () => Promise<LessonPage>;
  readonly write: (format: Parameters<typeof exportShown>[1], filter?: Parameters<typeof exportShown>[2]) => string;
}

interface Lesson {
  readonly browser: MemoryRecordings;
  readonly pass: (milliseconds: number) => Promise<void>;
  readonly open: (options?: PageOptions) => Promise<LessonPage>;
  /** Makes each stored recording that old. */
  readonly age: (milliseconds: number) => void;
}

/** A cluster of three that plays these steps, and a browser. Its nodes throw if a page sends them anything by itself. */
export function startLesson(play: (run: TrueRun) => void = () => undefined, troubles: readonly Trouble[] = []): Lesson {
  const run = new TrueRun(1, { nodes: 3 });
  play(run);
  const cluster = new FakeCluster({ run, faults: 'commands', troubles });
  const browser = new MemoryRecordings();
  const frames = new Set<(nowMs: number) => void>();
  const pass = async (milliseconds: number, stepMs = 100): Promise<void> => {
    for (let passedMs = 0; passedMs < milliseconds; passedMs += stepMs) {
      cluster.advance(cluster.nowMs + stepMs);
      for (const draw of frames) draw(performance.now());
      await vi.advanceTimersByTimeAsync(0);
    }
  };
  const open = async ({
    token = 'secret',
    recordings = browser.openPage(),
    clockUs = 0,
    maxSockets = Infinity,
  }: PageOptions = {}): Promise<LessonPage> => {
    let sockets = 0;
    const attaching = RemoteCluster.attach({
      address: `ws://${run.followers[0]}:1`,
      token,
      recordings,
      openSocket: (url) => {
        sockets += 1;
        if (sockets > maxSockets) throw new Error('The network is gone.');
        return cluster.openSocket(url);
      },
      frames: (draw) => {
        frames.add(draw);
        return () => void frames.delete(draw);
      },
      nowUs: () => EPOCH_US + clockUs + cluster.nowMs * 1_000,
      clientName: 'page',
    });
    const attempt = { hasEnded: false };
    void Promise.allSettled([attaching]).then(() => (attempt.hasEnded = true));
    await pass(300, 5);
    // The page waits a while for a node that it cannot reach.
    if (troubles.length > 0) while (!attempt.hasEnded) await pass(100);
    const page = await attaching;
    onTestFinished(() => page.dispose());
    const notices: Extract<ClusterUpdate, { type: 'notice' }>[] = [];
    page.subscribe((update) => update.type === 'notice' && notices.push(update));
    const { timeline } = shownOf(page);
    /** Without notice, as a crash does. */
    const close = (): Promise<void> => {
      recordings.close();
      return page.dispose();
    };
    const reload = async (): Promise<LessonPage> => {
      recordings.leave();
      await page.dispose();
      return open({ token, recordings: browser.openPage(recordings) });
    };
    return { page, notices, timeline, recordings, close, reload, write: exportShown.bind(undefined, shownOf(page)) };
  };
  const age = (milliseconds: number): void => {
    for (const one of browser.stored.values()) one.head = { ...one.head, savedMs: Date.now() - milliseconds };
  };
  return { browser, pass, open, age };
}

export function failOver(run: TrueRun): void {
  const { leader } = run;
  run.act({ type: 'kill', node: leader });
  run.wait(1_500);
  run.act({ type: 'revive', node: leader });
  run.settle(300);
}

export const listActions = (events: readonly TimelineEvent[]): string[] =>
  events.flatMap(({ event }) => (event.type === 'action' ? event.action.type : []));
