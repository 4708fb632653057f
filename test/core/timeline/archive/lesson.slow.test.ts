import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { finishSteps } from '../../../../src/core/base/steps.ts';
import { checkTimeline } from '../../../../src/core/check/check-timeline.ts';
import { readFile } from '../../../../src/core/check/read-file.ts';
import { playInParts } from '../../../../src/core/sim/simulator.ts';
import type { Action } from '../../../../src/core/run/action.ts';
import { defaultRunConfig, type Run, RUN_VERSION } from '../../../../src/core/run/run.ts';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import * as packer from '../../../../src/core/timeline/events/packed-events.ts';
import { readWhole } from '../../../../src/core/timeline/export/read-whole.ts';
import { exportTimeline, type FormatName } from '../../../../src/play/reports/formats.ts';

const MINUTES = 90;

/** Each minute has two writes, a kill with its revival, and an isolation with its heal. */
function actionAt(step: number): Action {
  const node = `n${1 + (Math.floor(step / 6) % 25)}`;
  const operation = { type: 'set', key: `k${step % 10}`, value: String(step) } as const;
  const write = { type: 'request', client: 'c1', requestId: `r${step}`, operation } as const;
  const minute = [write, { type: 'kill', node }, { type: 'revive', node }, write, { type: 'isolate', node }] as const;
  return minute[step % 6] ?? { type: 'heal', links: undefined };
}

const run: Run = {
  format: 'whitewater-run',
  version: RUN_VERSION,
  seed: 1,
  config: { ...defaultRunConfig, nodes: 25 },
  actions: Array.from({ length: 6 * MINUTES }, (_, step) => ({
    atUs: (step + 0.5) * 10_000_000,
    action: actionAt(step),
  })),
  untilUs: MINUTES * 60_000_000,
};

function measureHeapBytes(): number {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  return getHeapStatistics().used_heap_size;
}

it(
  'a lesson of 90 minutes on 25 nodes is exported whole, and its files open again',
  { timeout: 1_800_000 },
  async () => {
    const startBytes = measureHeapBytes();
    const live = new Timeline(run.config, { getPacker: () => packer });
    for (const part of playInParts(run, { recordsTurns: true })) {
      live.append(part);
      // Weak references end meanwhile.
      await new Promise(setImmediate);
    }
    const heapBytes = measureHeapBytes() - startBytes;
    const whole = finishSteps(readWhole(live));
    const checked = finishSteps(checkTimeline(whole, {}));
    const write = (format: FormatName): Buffer =>
      Buffer.concat(
        Array.from(exportTimeline(whole, { format, seed: 1, checked, run }), ({ text }) => Buffer.from(text)),
      );
    const [report, ndjson] = [write('html'), write('ndjson')];
    expect(whole.first).toBe(0);
    expect(heapBytes).toBeLessThan(300_000_000);
    expect(report.subarray(0, 50_000).toString()).toContain('All 13 invariants held');
    expect(readFile(report).type).toBe('run');
    const read = readFile(ndjson);
    const kills =
      read.type === 'trace' &&
      read.trace.events.filter(({ event }) => event.type === 'action' && event.action.type === 'kill');
    expect(kills).toHaveLength(MINUTES);
  },
);
