// @vitest-environment happy-dom
import { expect, it, onTestFinished, vi } from 'vitest';
import type { RemoteCluster } from '../../../src/play/control/remote/remote-cluster.ts';
import { ShareDialog } from '../../../src/ui/features/share/share-dialog.tsx';
import { act } from '../act.ts';
import { drawAttached } from '../attached-screen.ts';

async function attach() {
  const { control, screen, pass, frame, until } = await drawAttached(<ShareDialog />);
  const readExport = async (): Promise<string> => {
    const findButton = (text: string): Element | undefined =>
      [...document.querySelectorAll('button')].find((one) => one.textContent.includes(text) && !one.disabled);
    await screen.click(await until(() => findButton('NDJSON')));
    const createAddress = vi.spyOn(URL, 'createObjectURL').mockReturnValue('#file');
    onTestFinished(() => createAddress.mockRestore());
    await screen.click(await until(() => findButton('Save timeline')));
    const file = await until(() => createAddress.mock.calls[0]?.[0]);
    return (file as Blob).text();
  };
  const open = (): Promise<void> => act(async () => screen.playground.actions.show('export-events'));
  return { control, pass, frame, open, readExport };
}

it.each<[string, (control: RemoteCluster) => Promise<void>]>([
  ['at real speed', async () => undefined],
  ['faster than real time', (control) => control.speed(2)],
  ['with a breakpoint', (control) => control.setBreakpoints([{ event: 'became-leader' }])],
])('the export of a cluster that plays %s has a write that was acknowledged after the last frame', async (_, setUp) => {
  const { control, pass, frame, open, readExport } = await attach();
  await setUp(control);
  for (let count = 0; count < 5; count += 1) await frame();
  pass(20);
  expect(await control.set('acknowledged', 'yes')).toMatchObject({ type: 'committed' });
  await open();
  expect(await readExport()).toMatch(/request-submitted.*acknowledged.*request-ended.*committed/s);
});

it('the export of a paused view does not wait for the present', async () => {
  const { control, frame, open, readExport } = await attach();
  for (let count = 0; count < 5; count += 1) await frame();
  await control.pause();
  await open();
  expect(await readExport()).toContain('state-report');
});
