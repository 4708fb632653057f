import { expect, it, onTestFinished } from 'vitest';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { readOpenedFile } from '../../../src/play/control/files/open-file.ts';
import { createSimulatedCluster } from '../../../src/play/control/run/simulated-engine.ts';
import type { ClusterControl } from '../../../src/play/control/cluster-control.ts';
import { exportTimeline, type FormatName } from '../../../src/play/reports/formats.ts';
import { inheritedNames } from '../../support/inherited-names.ts';

async function writeNames(): Promise<ClusterControl> {
  const control = createSimulatedCluster({ seed: 11 });
  onTestFinished(() => control.dispose());
  await control.advanceTo(1_000);
  for (const key of inheritedNames) {
    await control.act({ type: 'request', client: 'c1', requestId: key, operation: { type: 'set', key, value: 'v' } });
  }
  await control.advanceTo(2_000);
  return control;
}

async function expectNames(control: ClusterControl): Promise<void> {
  const { nodes } = await control.status();
  expect(nodes).toHaveLength(5);
  for (const { store } of nodes) {
    expect(new Map(Object.entries(store))).toEqual(new Map(inheritedNames.map((key) => [key, 'v'])));
  }
}

it('status() lists keys with the names that every object has', async () => {
  await expectNames(await writeNames());
});

it('exports and reports have such keys, and so does a timeline that is opened again', async () => {
  const run = await (await writeNames()).run();
  const timeline = new Timeline(run.config);
  timeline.append(playRun(run));
  const write = (format: FormatName): string =>
    [...exportTimeline(timeline, { format, seed: run.seed })].map(({ text }) => text).join('');
  for (const format of [
    'ndjson',
    'html',
    'markdown',
    'csv',
    'mermaid',
    'chrome',
    'shiviz',
    'jepsen',
    'raft',
  ] as const) {
    // Markdown escapes underscores.
    const text = write(format).replaceAll('\\_', '_');
    expect
      .soft(
        inheritedNames.filter((key) => !text.includes(key)),
        format,
      )
      .toEqual([]);
  }
  const opened = await readOpenedFile(new File([write('ndjson')], 'names.ndjson'));
  if (!('recorded' in opened)) throw new Error('The timeline opened as a run.');
  await expectNames(opened.recorded);
});
