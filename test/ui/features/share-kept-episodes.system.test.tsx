// @vitest-environment happy-dom
import { expect, it, onTestFinished, vi } from 'vitest';
import { recordRun } from '../../../src/core/sim/simulator.ts';
import { defaultRunConfig as config, RUN_VERSION } from '../../../src/core/run/run.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { RecordedCluster } from '../../../src/play/control/files/recorded-cluster.ts';
import { shareEpisodes } from '../../../src/play/narration/episodes/shared-episodes.ts';
import { ShareDialog } from '../../../src/ui/features/share/share-dialog.tsx';
import { act } from '../act.ts';
import { drawScreen } from '../screen.tsx';

it('the report of a real cluster has an episode of Timeline whose events are gone', async () => {
  const actions = ['n1', 'n2', 'n3'].flatMap((node, place) => [
    { atUs: (place + 1) * 1_000_000, action: { type: 'kill', node } } as const,
    { atUs: (place + 1.5) * 1_000_000, action: { type: 'revive', node } } as const,
  ]);
  const events = recordRun({ format: 'whitewater-run', version: RUN_VERSION, seed: 3, config, actions, untilUs: 8e6 });
  const timeline = new Timeline(config, { maxEvents: 400, maxArchivedEvents: 20 });
  const reader = shareEpisodes({ timeline, config, clock: { file: { origin: 'real' } } as never });
  for (const event of events) {
    timeline.append([event]);
    reader.advance(() => true);
  }
  expect(timeline.archive.start.view.atUs).toBeGreaterThan(1_000_000);
  const trace = { seed: 3, config, origin: 'real', format: 'a timeline', names: {}, notes: [], leftOut: [] };
  const screen = await drawScreen(<ShareDialog />, new RecordedCluster('lesson.ndjson', trace as never, timeline));
  onTestFinished(() => screen.dispose());
  await screen.frame();
  await act(async () => screen.playground.actions.show('export-events'));

  const findButton = (text: string): Element | undefined =>
    [...document.querySelectorAll('button:not([aria-disabled=true])')].find((one) => one.textContent.includes(text));
  await screen.click(await screen.until(() => findButton('Markdown')));
  const createAddress = vi.spyOn(URL, 'createObjectURL').mockReturnValue('#file');
  onTestFinished(() => createAddress.mockRestore());
  await screen.click(await screen.until(() => findButton('Save timeline')));
  const file = (await screen.until(() => createAddress.mock.calls[0]?.[0])) as Blob;
  expect(await file.text()).toMatch(/do not cover that time[^]*## 2\. n1 is killed/);
});
