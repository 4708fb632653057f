import type { Locator } from 'playwright-core';
import { below, chance, type Random } from '../../../../src/core/raft/random.ts';
import { chooseForNode, chooseInNodeMenu, runCommand } from '../../support/playground.ts';
import type { Choice, Step } from '../person.ts';
import { pick as pickFrom } from '../pick.ts';
import type { SimulatedSight } from './compare.ts';

/** Few keys, so that the last one is often deleted. */
const KEYS = ['a', 'b', 'x'];
const MAX_NODES = 7;
/** Time passes up to multiples of this, so that a moment for which the clock ran does not change the later steps. */
const GRID_MS = 10;

/** The steps that are possible in the simulated run shown. A write gets that value. */
export function listSimulatedChoices(
  random: Random,
  { look, state }: SimulatedSight,
  value: number,
): readonly Choice[] {
  const pick = <Item>(items: readonly Item[]): Item | undefined => pickFrom(random, items);
  const having = (status: string): readonly string[] =>
    [...state].flatMap(([id, node]) => (node?.status === status ? [id] : []));
  const [up, down, paused] = [pick(having('up')), pick(having('down')), pick(having('paused'))];
  const stored = [...state.values()].flatMap((node) => Object.keys(node?.store ?? {}));
  const key = pick(stored.length > 0 && chance(random, 0.7) ? stored : KEYS);
  const onNode = (node: string | undefined, button: string): Step | undefined => {
    if (node === undefined) return undefined;
    return chance(random, 0.5) ? type(`${button.toLowerCase()} ${node}`) : clickAtNode(node, button);
  };
  // The cluster can refuse these, and in the past the test could not tell a refusal from a slow branch.
  const inPresent = (step: Step | '' | undefined): Step | '' | undefined => (look.isLive ? step : undefined);
  const tab = pick(['Timeline', 'Node', 'Checks', 'Runs']) ?? '';
  const leader = [...state].find(([, node]) => node?.role === 'leader')?.[0];
  return [
    // This solves the homework.
    [10, look.attempt?.isSolved === false && inPresent(leader && type(`isolate ${leader}`))],
    [10, type(`${key}=${value}`)],
    [10, stored.length > 0 ? type(`del ${pick(stored)}`) : undefined],
    [2, onNode(up, 'Kill')],
    [6, onNode(down, 'Revive')],
    [1, up && clickAtNode(up, 'Pause', chooseInNodeMenu)],
    [6, paused && clickAtNode(paused, 'Resume', chooseInNodeMenu)],
    [1, inPresent(up && type(`isolate ${up}`))],
    [1, inPresent(splitInTwo)],
    [4, inPresent(healAll)],
    [2, inPresent(state.size < MAX_NODES ? chooseInMenu('Add', 'Add a node') : undefined)],
    [1, inPresent(up && type(`remove ${up}`))],
    [2, inPresent(up && type(`snapshot ${up}`))],
    [look.panel === undefined ? 30 : 2, openTab(tab)],
    [3, clickInClock(/^Step (to the next|forward)/, 1 + below(random, 4))],
    [2, clickInClock(/^Step back/, 1 + below(random, 4))],
    [2, pressOnPlayhead(pick(['Shift+C', 'Shift+E', 'Shift+F']) ?? '')],
    [2, clickInDiagram(10 + below(random, 80))],
    [12, look.isLive ? undefined : clickInClock(/^Back to live/, 1)],
    [2, { ...clickInClock(/^Undo/, 1), kind: 'undoes' }],
    [1, { ...clickInClock(/^Redo/, 1), kind: 'undoes' }],
    [4, inPresent(wait(random))],
  ];
}

/** Lets time pass: mostly enough for a commit, sometimes too little for a message, or enough for an election. */
export function wait(random: Random): Step {
  const forMs = [10, 30, 60, 200, 200, 200, 200, 600][below(random, 8)] ?? 0;
  return {
    name: `wait ${forMs} ms`,
    kind: 'waits',
    perform: ({ tab: { page } }) =>
      page.evaluate(
        async ([ms, gridMs]) => {
          const { clock } = await whitewater.status();
          await whitewater.advanceTo(Math.floor(clock.nowUs / 1_000 / gridMs) * gridMs + ms);
        },
        [forMs, GRID_MS] as const,
      ),
  };
}

function type(line: string): Step {
  return { name: `type ${line}`, kind: 'acts', perform: ({ tab: { page } }) => runCommand(page, line) };
}

function clickAtNode(node: string, button: string, choose: typeof chooseInNodeMenu = chooseForNode): Step {
  const perform: Step['perform'] = async ({ tab: { page } }) => {
    await choose(page, node, button);
    await page.keyboard.press('Escape');
  };
  return { name: `click ${button} at ${node}`, kind: 'acts', perform };
}

const splitInTwo: Step = {
  name: 'choose Partition > Split in two',
  kind: 'acts',
  perform: async ({ tab: { page } }) => {
    await page.getByRole('button', { name: 'Partition', exact: true }).click();
    const split = page.getByRole('button', { name: 'Split in two' });
    await ((await split.isEnabled()) ? split.click() : page.keyboard.press('Escape'));
    await split.waitFor({ state: 'detached' });
  },
};

/** Does nothing if no link is cut. */
const healAll: Step = {
  name: 'click Heal',
  kind: 'acts',
  perform: async ({ tab: { page } }) => {
    const heal = page.getByTitle('Heal all cuts', { exact: true });
    if ((await heal.count()) > 0) await heal.click();
  },
};

function chooseInMenu(menu: string, item: string): Step {
  const perform: Step['perform'] = async ({ tab: { page } }) => {
    await page.getByRole('group', { name: 'Tools' }).getByRole('button', { name: menu, exact: true }).click();
    const found = page.getByRole('menuitem', { name: new RegExp(`^${item}`) });
    await ((await found.isEnabled()) ? found.click() : page.keyboard.press('Escape'));
    await page.getByRole('menu').waitFor({ state: 'detached' });
  };
  return { name: `choose ${menu} > ${item}`, kind: 'acts', perform };
}

function openTab(name: string): Step {
  const perform: Step['perform'] = async ({ tab: { page } }) => {
    // The tab Runs is absent until there is a second run, or a person asks for it.
    if (name === 'Runs') {
      await page.getByRole('button', { name: 'Time tools' }).click();
      await page.getByRole('dialog', { name: 'Time tools' }).getByRole('button', { name }).click();
    } else await page.getByRole('tab', { name: new RegExp(`^${name}`) }).click();
    await page.getByRole('tabpanel', { name }).waitFor();
  };
  return { name: `open the tab ${name}`, kind: 'looks', perform };
}

/** Does nothing if the button is absent or disabled. */
function clickInClock(name: RegExp, times: number): Step {
  const perform: Step['perform'] = async ({ tab: { page } }) => {
    const button: Locator = page.locator('.clock-bar').getByRole('button', { name, disabled: false });
    for (let click = 0; click < times && (await button.count()) > 0; click += 1) await button.click();
  };
  return { name: `click ${name} ${times} times`, kind: 'moves', perform };
}

function pressOnPlayhead(keys: string): Step {
  const perform: Step['perform'] = async ({ tab: { page } }) => {
    // After a click, a letter would start a write.
    const playhead = page.getByRole('slider', { name: 'Moment shown' });
    await playhead.press('Tab');
    await playhead.press(keys);
  };
  return { name: `press ${keys}`, kind: 'moves', perform };
}

function clickInDiagram(percent: number): Step {
  const perform: Step['perform'] = async ({ tab: { page } }) => {
    const box = await page.locator('.time canvas').first().boundingBox();
    if (box === null) throw new Error('The diagram is not drawn.');
    await page.mouse.click(box.x + (box.width * percent) / 100, box.y + box.height / 2);
    await page.keyboard.press('Escape');
  };
  return { name: `click the diagram at ${percent} %`, kind: 'moves', perform };
}
