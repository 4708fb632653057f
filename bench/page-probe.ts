import type { Browser, CDPSession, Page } from 'playwright-core';
import type { ClusterControl } from '../src/play/control/cluster-control.ts';

declare global {
  // The scripting API of the page. Functions passed to `evaluate` run there.
  var whitewater: ClusterControl;
  var longTasksMs: number[];
  var frameCount: number;
  /** How often the diagram was drawn, and when it was last on the screen. */
  var drawings: number;
  var drawnMs: number;
}

/** The work of a page's main thread since it was opened. */
export interface MainThreadUsage {
  readonly busyMs: number;
  /** The part of `busyMs` in scripts. */
  readonly scriptMs: number;
  readonly frames: number;
}

/** Opens the built site in a new context, with a DevTools session for metrics. */
export async function openPage(browser: Browser, url: string): Promise<{ page: Page; session: CDPSession }> {
  const page = await (await browser.newContext({ viewport: { width: 1440, height: 900 } })).newPage();
  const session = await page.context().newCDPSession(page);
  // Thread time, so that other processes on the machine do not count.
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  await page.goto(url);
  await page.waitForFunction(() => 'whitewater' in globalThis);
  return { page, session };
}

/** Records the wall-clock time of the tasks over 50 ms from now on. Runs in the page. */
export function recordLongTasks(): void {
  globalThis.longTasksMs = [];
  new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) longTasksMs.push(entry.duration);
  }).observe({ type: 'longtask' });
}

/** Makes the page count its frames and record its long tasks from now on. */
export async function countFrames(page: Page): Promise<void> {
  await page.evaluate(recordLongTasks);
  await page.evaluate(() => {
    globalThis.frameCount = 0;
    const count = (): void => {
      frameCount += 1;
      requestAnimationFrame(count);
    };
    requestAnimationFrame(count);
  });
}

/** Makes the page record the drawings of its diagram. To compare pictures would take longer than to draw them. */
export async function watchDiagram(page: Page): Promise<void> {
  await page.evaluate(() => {
    globalThis.drawings = 0;
    globalThis.drawnMs = 0;
    // oxlint-disable-next-line typescript/unbound-method
    const { clearRect } = CanvasRenderingContext2D.prototype;
    CanvasRenderingContext2D.prototype.clearRect = function clearAndRecord(...area): void {
      clearRect.apply(this, area);
      if (this.canvas.closest('.diagram-lanes') === null) return;
      drawings += 1;
      // The next frame begins when this one is painted.
      requestAnimationFrame(() => {
        drawnMs = performance.now();
      });
    };
  });
}

/** Waits until the diagram has stayed the same for ten frames. Resolves to when it was last drawn, milliseconds. */
export function waitForDiagram(page: Page): Promise<number> {
  return page.evaluate(async () => {
    let before = 0;
    for (let still = 0; still < 10; still += 1) {
      await new Promise(requestAnimationFrame);
      if (drawings !== before) still = 0;
      before = drawings;
    }
    return drawnMs;
  });
}

export async function readMainThread(page: Page, session: CDPSession): Promise<MainThreadUsage> {
  const frames = await page.evaluate(() => frameCount);
  const busyMs = (await readMetric(session, 'TaskDuration')) * 1_000;
  return { busyMs, scriptMs: (await readMetric(session, 'ScriptDuration')) * 1_000, frames };
}

interface TraceEvent {
  readonly name: string;
  readonly pid: number;
  readonly tid: number;
  readonly args?: { readonly name?: string };
  /** Thread time, microseconds. */
  readonly tdur?: number;
}

/** Returns the thread time of each task of the page's main thread during the work, milliseconds. */
export async function traceTasks(session: CDPSession, work: () => Promise<void>): Promise<readonly number[]> {
  const events: TraceEvent[] = [];
  const collect = ({ value }: { value: object[] }): void => {
    events.push(...value.filter(isTraceEvent));
  };
  session.on('Tracing.dataCollected', collect);
  await session.send('Tracing.start', {
    transferMode: 'ReportEvents',
    traceConfig: { includedCategories: ['toplevel'], recordMode: 'recordAsMuchAsPossible' },
  });
  await work();
  const complete = new Promise((resolve) => {
    session.once('Tracing.tracingComplete', resolve);
  });
  await session.send('Tracing.end');
  await complete;
  session.off('Tracing.dataCollected', collect);
  const tasks = events.filter(({ name }) => name === 'ThreadControllerImpl::RunTask');
  // The trace has the main threads of all pages. The busiest one belongs to this page.
  const perThread = events
    .filter(({ name, args }) => name === 'thread_name' && args?.name === 'CrRendererMain')
    .map(({ pid, tid }) => tasks.filter((task) => task.pid === pid && task.tid === tid))
    .sort((one, other) => other.length - one.length);
  const busiest = perThread[0] ?? [];
  if (busiest.length === 0) throw new Error('The trace has no task of a main thread.');
  return busiest.map(({ tdur = 0 }) => tdur / 1_000);
}

function isTraceEvent(value: object): value is TraceEvent {
  return 'name' in value && 'pid' in value && 'tid' in value;
}

export async function readMetric(session: CDPSession, name: string): Promise<number> {
  const { metrics } = await session.send('Performance.getMetrics');
  return metrics.find((each) => each.name === name)?.value ?? 0;
}
