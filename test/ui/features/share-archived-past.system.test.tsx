// @vitest-environment happy-dom
import { expect, it, onTestFinished, vi } from 'vitest';
import { recordRun } from '../../../src/core/sim/simulator.ts';
import { defaultRunConfig, RUN_VERSION } from '../../../src/core/run/run.ts';
import { Timeline } from '../../../src/core/timeline/timeline.ts';
import { RecordedCluster } from '../../../src/play/control/files/recorded-cluster.ts';
import { PastEvents } from '../../../src/ui/features/share/past-events.ts';
import { ShareDialog } from '../../../src/ui/features/share/share-dialog.tsx';
import { act } from '../act.ts';
import { drawScreen } from '../screen.tsx';

/** A file of three seconds, of which the page holds only the last. */
async function open(maxArchivedEvents?: number) {
  const config = defaultRunConfig;
  const actions = [{ atUs: 2_900_000, action: { type: 'kill', node: 'n2' } }] as const;
  const timeline = new Timeline(config, { maxEvents: 500, maxArchivedEvents });
  timeline.append(
    recordRun({ format: 'whitewater-run', version: RUN_VERSION, seed: 3, config, actions, untilUs: 3e6 }),
  );
  const trace = { seed: 3, config, format: 'a timeline', names: {}, notes: [], leftOut: [] };
  const screen = await drawScreen(<ShareDialog />, new RecordedCluster('lesson.ndjson', trace as never, timeline));
  onTestFinished(() => screen.dispose());
  await screen.frame();
  return { screen, timeline, store: screen.playground.store, page: screen.playground.actions };
}

const findButton = (text: string): Element | undefined =>
  [...document.querySelectorAll('button:not([aria-disabled=true])')].find((one) => one.textContent.includes(text));

it('an export has the end of a file while the screen shows its archived start', async () => {
  const { screen, timeline, store, page } = await open();
  await act(async () => page.rewind(0));
  await screen.until(() => (store.getState().timeline === timeline ? undefined : true));
  await act(async () => page.show('export-events'));

  await screen.click(await screen.until(() => findButton('NDJSON')));
  const createAddress = vi.spyOn(URL, 'createObjectURL').mockReturnValue('#file');
  onTestFinished(() => createAddress.mockRestore());
  await screen.click(await screen.until(() => findButton('Save timeline')));
  const file = (await screen.until(() => createAddress.mock.calls[0]?.[0])) as Blob;
  expect(await file.text()).toContain('"type":"kill"');
});

it.each([
  ['2000', '1000', 'The end must be after the start.'],
  ['9000', '', /^The run ends at [\d,]+ ms\. Choose an earlier start\.$/],
])('an export from %s to "%s" ms says why it has no events, and offers no file', async (from, to, reason) => {
  const { screen, page } = await open();
  await act(async () => page.show('export-events'));
  await screen.until(() => findButton('Save timeline'));
  for (const [name, value] of Object.entries({ from, to })) {
    const field = document.querySelector(`input[name=${name}]`) as HTMLInputElement;
    field.value = value;
    await act(async () => field.dispatchEvent(new Event('input', { bubbles: true })));
  }
  const readStatus = (): string => document.querySelector('.export-foot [role=status]')?.textContent ?? '';
  await screen.until(() => !readStatus().endsWith('…') || undefined);
  expect(readStatus()).toMatch(reason);
  expect(findButton('Save timeline')).toBeUndefined();
});

it('an animation refuses a moment that even the archive has dropped, and names a start that works', async () => {
  const { store } = await open(10);
  const past = new PastEvents(store.getState());
  const { signal } = new AbortController();
  const refusal = await past.showMoment(0, signal).then(() => '', String);
  const [, start] = /no longer holds the events before (\S+) s\. Choose a later start\./.exec(refusal) ?? [];
  expect((await past.showMoment(Number(start) * 1e6, signal)).remark).toMatch(/routine heartbeats/);
  expect((await past.showStretch({ fromUs: 0, toUs: 3e6 }, signal)).remark).toContain(`before ${start} s`);
});
