import { expect, it } from 'vitest';
import { decodeLink, encodeStory } from '../../../src/cluster/run/run-link.ts';
import { runInProcess } from '../../cli/run-in-process.ts';
import { openPage } from '../support/browser.ts';
import { openPlayground, readLink, runCommand } from '../support/playground.ts';

const reducedMotion = 'reduce';
const head =
  'title: Homework\nsummary: Try it.\nseed: 77\nconfig: { nodes: 3 }\nstart: |\n  timeout 1\n  until committed 1 on all\n';

it.each([
  ['on the running clock', 'goal: n2 down for 100ms', ['disk full on 2', 'x=1']],
  ['by hand', '  by-hand on\ngoal: n2 leads', ['timeout 2', 'deliver all']],
])('hides the solution from a student, and marks the link as the page does, %s', async (_, goal, moves) => {
  const yaml = `${head}${goal}\nforbid: kill # secret\nsolution: [secret=1, ${moves.join(', ')}]`;
  const teacher = await openPlayground({ reducedMotion, path: `#${await encodeStory(yaml)}` });
  await teacher.page.getByRole('button', { name: 'Share without the solution' }).click();
  const { hash } = new URL(await teacher.page.getByLabel('Link for students').inputValue());
  await teacher.page.close();
  const { page, pageErrors } = await openPlayground({ reducedMotion, path: hash });
  const card = page.getByRole('region', { name: /^Challenge: / });
  await card.getByText(/^Now: n2/).waitFor();
  expect(await card.getByRole('button', { name: /solution/ }).count()).toBe(0);
  for (const [at, move] of moves.entries()) {
    await card.getByText(`${at} move`).waitFor();
    await runCommand(page, move);
  }
  await card.getByText('Solved in 2 moves.').waitFor();
  await card.getByText('Forbidden moves: kill.').waitFor();
  await card.getByRole('list', { name: 'Goal' }).waitFor();
  const description = await card.locator('.challenge-damage').innerText();
  const link = await readLink(page);
  expect(JSON.stringify(await decodeLink(new URL(link).hash))).not.toContain('secret');
  const { code, out } = await runInProcess(['check', '-', link, '--json'], yaml);
  expect([code, JSON.parse(out)]).toMatchObject([0, { rows: [{ moves: 2, description, differs: [], notes: [] }] }]);
  expect(pageErrors).toEqual([]);
});

it('keeps the layout of a lesson without HTML, at an address that opens in another browser', async () => {
  const say =
    'Watch <img src=x>:\n- `nextIndex`\n- [this](javascript:void(0))\n\n```\nif a:\n  b\n```\nSee http://localhost/raft.';
  const yaml = `${head}steps:\n  - say: ${JSON.stringify(say)}`;
  const first = await openPage({ reducedMotion, path: `#${await encodeStory(yaml)}` });
  await first.page.waitForURL(/#\/learn\/story\/./);
  const { hash } = new URL(first.page.url());
  await first.page.close();
  for (const path of [hash, `?embed${hash}`]) {
    const { page, pageErrors } = await openPage({ reducedMotion, path });
    const text = page.locator('.story-say');
    expect(await text.locator('li code').textContent()).toBe('nextIndex');
    expect(await text.locator('pre').textContent()).toBe('if a:\n  b\n');
    expect(await text.locator('a').getAttribute('href')).toBe('http://localhost/raft');
    expect(await text.locator('p').first().textContent()).toBe('Watch <img src=x>:');
    expect(pageErrors).toEqual([]);
    await page.close();
  }
  const { page } = await openPage({ reducedMotion, path: hash.slice(0, -20) });
  await page.getByRole('dialog').getByText('it was cut off or changed').waitFor();
});
