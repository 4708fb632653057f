// @vitest-environment happy-dom
import { expect, it, onTestFinished, vi } from 'vitest';
import { decodeLink } from '../../../src/play/control/run/run-link.ts';
import { startOfFileName } from '../../../src/ui/features/share/file-name.ts';
import { ShareDialog } from '../../../src/ui/features/share/share-dialog.tsx';
import { savedRunsOf } from '../../../src/ui/state/runs/saved-runs.ts';
import { act } from '../act.ts';
import { withKey } from '../with-key.ts';

function findButton(text: string): Element | null {
  return [...document.querySelectorAll('button')].find(({ textContent }) => textContent.includes(text)) ?? null;
}

it('all formats end at the moment when the dialog opened, although the cluster runs on', async () => {
  const screen = await withKey(<ShareDialog />);
  const { untilUs } = await screen.control.run();
  await act(async () => screen.playground.actions.show('export-events'));
  await screen.playTo(3_000);
  await act(() => screen.control.kill('n1'));
  await screen.playTo(5_000);
  const readPreview = (start: RegExp): Promise<string> =>
    screen.until(() => {
      const text = document.querySelector('.export-preview')?.textContent ?? '';
      return start.test(text) ? text : undefined;
    });

  await screen.click(findButton('Markdown'));
  const report = await readPreview(/Faults/);
  expect(report).toContain('No node stopped');
  expect(report).toContain(`${(untilUs / 1_000_000).toFixed(2)} s`);

  await screen.press(findButton('Run file'), 'Enter');
  const run = await readPreview(/whitewater-run/);
  expect(run).toContain(`"untilUs": ${untilUs},`);
  expect(run).not.toContain('kill');
});

it('a run that is still replaying is shared whole, as a link to the moment shown and as a file', async () => {
  const screen = await withKey(<ShareDialog />);
  await screen.playTo(3_000);
  await act(() => screen.control.kill('n1'));
  await screen.playTo(5_000);
  const whole = await screen.control.run();
  await act(() => screen.control.load(whole));
  await screen.playTo(100);
  await act(async () => screen.playground.actions.show('export'));

  const field = () =>
    URL.parse(document.querySelector<HTMLInputElement>('[aria-label="Link to this moment"]')?.value ?? '')?.hash;
  const linked = decodeLink(await screen.until(field));
  expect(linked).toMatchObject({ run: JSON.parse(JSON.stringify(whole)) as object, moment: { atUs: 100_000 } });
  await screen.press(findButton('Run file'), 'Enter');
  await screen.until(() => document.body.textContent.includes(`${whole.actions.length} actions`) || undefined);
});

it('another format keeps the chosen time, and the CSV file begins with a byte order mark', async () => {
  const screen = await withKey(<ShareDialog />);
  await screen.playTo(3_000);
  await act(() => screen.control.kill('n1'));
  await screen.playTo(3_100);
  await act(async () => screen.playground.actions.show('export-events'));
  const from = await screen.until(() => document.querySelector<HTMLInputElement>('input[name=from]') ?? undefined);
  await act(async () => {
    from.value = '3000';
    from.dispatchEvent(new Event('input', { bubbles: true }));
  });
  await screen.click(findButton('CSV and traces'));
  await screen.click(findButton('Table'));

  const createAddress = vi.spyOn(URL, 'createObjectURL').mockReturnValue('#file');
  onTestFinished(() => createAddress.mockRestore());
  await screen.until(() => findButton('Save timeline')?.getAttribute('aria-disabled') === 'false' || undefined);
  await screen.click(findButton('Save timeline'));
  const file = (await screen.until(() => createAddress.mock.calls[0]?.[0])) as Blob;
  const bytes = Buffer.from(await file.arrayBuffer());
  expect(bytes.toString()).toMatch(/^\uFEFFindex,time_us.*\r\n\d+,3000000,/);
  expect(document.querySelector<HTMLInputElement>('input[name=from]')?.value).toBe('3000');
});

it('the files of a real cluster are named by the local time, because it has no seed', async () => {
  const { clock } = (await withKey(<ShareDialog />)).playground.store.getState();
  const real = { ...clock, file: { origin: 'real' } } as typeof clock;
  expect(startOfFileName({ seed: 0, clock: real }, undefined, new Date(2027, 0, 5, 9, 7))).toBe(
    'whitewater-2027-01-05-0907',
  );
  const recording = {
    ...clock,
    file: { origin: 'real', startedAt: new Date(2027, 0, 2, 8, 5).toISOString() },
  } as typeof clock;
  expect(startOfFileName({ seed: 0, clock: recording })).toBe('whitewater-2027-01-02-0805');
  expect(startOfFileName({ seed: 7, clock })).toBe('whitewater-7');
});

it('only a name that the person gave to a run names its files, and its report', async () => {
  const screen = await withKey(<ShareDialog />);
  const { store, actions } = screen.playground;
  const saved = savedRunsOf(store, actions);
  const createAddress = vi.spyOn(URL, 'createObjectURL').mockReturnValue('#file');
  onTestFinished(() => createAddress.mockRestore());
  const save = async (tab: string, action: string): Promise<string> => {
    await screen.press(findButton(tab), 'Enter');
    await screen.until(() => findButton(action)?.getAttribute('aria-disabled') === 'false' || undefined);
    await screen.click(findButton(action));
    return screen.until(() => /Saved as (\S+\.(?:html|json|yaml))\./.exec(document.body.textContent)?.[1]);
  };
  await saved.savePresent();
  await act(async () => actions.show('export-events'));
  expect(await save('Event timeline', 'Save timeline')).toMatch(/^whitewater-\d+\.timeline\.html$/);
  await screen.press(document.querySelector('[role=dialog]'), 'Escape');

  await saved.list.rename(saved.presentId ?? '', 'No pre-vote: 1/2');
  await screen.playTo(2_100);
  await saved.savePresent();
  await act(async () => actions.show('export-events'));
  expect(await save('Event timeline', 'Save timeline')).toBe('whitewater-No-pre-vote-1-2.timeline.html');
  const report = createAddress.mock.lastCall?.[0] as Blob;
  expect(await report.text()).toContain('<dd>No pre-vote: 1/2</dd>');
  expect(await save('Run file', 'Save run')).toBe('whitewater-No-pre-vote-1-2.run.json');
  expect(await save('Record as a story', 'Save story')).toBe('whitewater-No-pre-vote-1-2.story.yaml');
});
