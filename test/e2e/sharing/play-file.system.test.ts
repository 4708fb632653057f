import { readFile } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import { RunningCommand } from '../../cli/run-whitewater.ts';
import { eventually } from '../../support/eventually.ts';
import { reservePorts } from '../../support/free-ports.ts';
import { getRun, openPausedPlayground } from '../support/playground.ts';

it('whitewater play FILE shows a saved run, and keeps the own cluster', async () => {
  const path = 'examples/failover.run.json';
  const command = new RunningCommand(['play', path, `--port=${await reservePorts(1)}`]);
  onTestFinished(() => void command.child.kill());
  const address = await eventually('the address', () => /http\S+(?=\n)/.exec(command.out)?.[0]);
  const { page, pageErrors } = await openPausedPlayground({ path: new URL(address).origin });
  await page.evaluate(async () => {
    await whitewater.reset({ nodes: 3, seed: 4_711 });
  });

  await page.goto(address);
  const back = page.getByRole('button', { name: /^(?:Back to my|Start my own) cluster$/ });
  await back.waitFor();
  const { seed } = await getRun(page);
  expect(JSON.parse(await readFile(path, 'utf8'))).toMatchObject({ seed });
  expect(page.url()).not.toContain('#file=');

  await back.click();
  await expect.poll(async () => (await getRun(page)).seed).toBe(4_711);
  expect(pageErrors).toEqual([]);
});
