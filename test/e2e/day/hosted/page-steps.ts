// What a person does in the page of the real cluster, and what happens to its device.
import type { Locator, Page } from 'playwright-core';
import { expect } from 'vitest';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import { eventually } from '../../../support/eventually.ts';
import { runCommand } from '../../support/playground.ts';
import type { Person, Step } from '../person.ts';
import { OTHER_SITE } from '../tab.ts';
import { listEventMarks } from '../work-list.ts';
import type { Classroom } from './classroom.ts';
import { HOST, machines } from './room-state.ts';

const findCloseButton = (page: Page): Locator => page.locator('[aria-label="Close the invitation"]');

/** A host that is alone shows its invitation by itself, in place of the write box. */
export function closeInvitations(page: Page): Promise<void> {
  return page.addLocatorHandler(findCloseButton(page), (button) => button.click());
}

export function write(line: string): Step {
  return { name: `type ${line}`, kind: 'acts', perform: (person) => typeAndList(person, line, line) };
}

/** The page reloads in the task in which it gets the outcome, so it has no time to store it. */
export function writeAndReload(key: string): Step {
  const perform = async (person: Person): Promise<void> => {
    const { tab, work } = person;
    const { page } = tab;
    await work.leave(tab, false);
    await Promise.all([
      page.waitForEvent('load'),
      page.evaluate((name) => {
        void whitewater.set(name, '1').then(({ type }) => {
          sessionStorage.setItem('test/outcome', type);
          location.reload();
        });
      }, key),
    ]);
    await person.arrive();
    await showCluster(person);
    const outcomes = await page.evaluate(async (name) => {
      const events = (await whitewater.events()).map(({ event }) => event);
      const ids = events.flatMap((one) =>
        one.type === 'request-submitted' && one.operation.key === name ? one.requestId : [],
      );
      return events.flatMap((one) =>
        one.type === 'request-ended' && ids.includes(one.requestId) ? one.outcome.type : [],
      );
    }, key);
    const told = await page.evaluate(() => sessionStorage.getItem('test/outcome'));
    expect(outcomes, `The outcomes of ${key}=1 after the reload`).toEqual([told]);
    work.add(tab, [`${key}=1`]);
    tab.recorded.push(`${key}=1`);
  };
  return { name: `write ${key}=1, and reload at its outcome`, kind: 'opens', perform };
}

export function killAndRevive(node: NodeId): Step {
  const perform = async (person: Person): Promise<void> => {
    await typeAndList(person, `kill ${node}`, 'kill ');
    await person.tab.page.locator(`.stage [data-node=${node}][data-status=down]`).waitFor();
    await typeAndList(person, `revive ${node}`, 'revive ');
  };
  return { name: `type kill ${node}, and revive ${node}`, kind: 'acts', perform };
}

/** Types the line, waits until the timeline has a new mark with that start, and lists it as work. */
async function typeAndList({ tab, work }: Person, line: string, start: string): Promise<void> {
  const readMarks = async (): Promise<readonly string[]> => {
    const events = await tab.page.evaluate(async () =>
      (await whitewater.events()).filter(({ event }) => event.type === 'action' || event.type === 'request-submitted'),
    );
    return listEventMarks(events).filter((mark) => mark.startsWith(start));
  };
  const before = await readMarks();
  await runCommand(tab.page, line);
  const mark = await eventually(`the timeline has ${line}`, async () =>
    (await readMarks()).find((one) => !before.includes(one)),
  );
  work.add(tab, [mark]);
  tab.recorded.push(mark);
}

/** Opens the host's present link in the tab in front. */
export async function reopen(person: Person): Promise<void> {
  const { tab, site, work } = person;
  await work.leave(tab, false);
  await tab.page.goto(OTHER_SITE);
  await tab.page.goto(site.address);
  tab.recorded = [];
  await person.arrive();
}

/** Shows the real cluster in the tab in front. */
export async function showCluster(person: Person): Promise<void> {
  if (person.tab.sight.type === 'away' || person.tab.isOutdated) await reopen(person);
  await person.tab.returnToCluster();
}

export async function revive(person: Person, node: NodeId): Promise<void> {
  await showCluster(person);
  await eventually(`the page revives ${node}`, () =>
    person.tab.page.evaluate((id) => whitewater.revive(id).then(() => true), node),
  );
}

export async function startOver(room: Classroom, person: Person): Promise<void> {
  if (!person.isServed) await reopen(person);
  await showCluster(person);
  await Promise.all(machines.filter((one) => one !== HOST).map((guest) => room.killAll(guest)));
  const { tab } = person;
  const { page } = tab;
  await page.removeLocatorHandler(findCloseButton(page));
  await room.followStartOver(() =>
    tab.switchCluster(async () => {
      const button = page.getByRole('button', { name: 'Start over' }).last();
      await eventually('the invitation is open', async () => {
        if (await findCloseButton(page).isVisible()) return true;
        await page
          .locator('[aria-expanded=false]')
          .and(page.getByRole('button', { name: 'Invite' }))
          .dispatchEvent('click', {}, { timeout: 1_000 });
        return undefined;
      });
      await button.click();
    }),
  );
  await closeInvitations(page);
  for (const one of person.tabs) [one.isOutdated, one.recorded] = [one !== tab, []];
}

/** As on a locked phone, nothing runs, and `performance.now()` leaves out the sleep. */
export async function sleep(room: Classroom, { tabs }: Person): Promise<void> {
  for (const { page } of tabs) await page.evaluate(() => deviceClock.hold());
  room.signal('page', 'SIGSTOP');
}

export async function wake(room: Classroom, { tabs }: Person): Promise<void> {
  room.signal('page', 'SIGCONT');
  for (const { page } of tabs) await page.evaluate(() => deviceClock.release());
}
