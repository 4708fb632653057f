// @vitest-environment happy-dom
import { expect, it } from 'vitest';
import { ShareDialog } from '../../../src/ui/features/share/share-dialog.tsx';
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
