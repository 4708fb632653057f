import { assert, describe, expect, it, onTestFinished } from 'vitest';
import { recordRun } from '../../../../src/core/sim/simulator.ts';
import { checkRun } from '../../../../src/core/run-input/run-file.ts';
import { sidesOf } from '../../../../src/core/run/links.ts';
import { newClusterConfig, type RunConfig } from '../../../../src/core/run/run.ts';
import type { World } from '../../../../src/core/run/world.ts';
import { recordStory } from '../../../../src/learn/stories/record-story.ts';
import { parseCommandLine } from '../../../../src/play/control/commands/parse.ts';
import { planCommand } from '../../../../src/play/control/commands/plan.ts';
import { unsupportedReason } from '../../../../src/play/control/remote/remote-actions.ts';
import { loadPacingRules } from '../../../../src/play/control/run/pacer.ts';
import { isToldByCaption } from '../../../../src/ui/features/client/told-by-caption.ts';
import { findItems, paletteItems } from '../../../../src/ui/features/palette/palette-items.ts';
import { runOnPage } from '../../../../src/ui/state/run-on-page.ts';
import type { Playground } from '../../../../src/ui/state/store.ts';
import { listRevivable } from '../../../../src/ui/views/actions/cluster-actions.ts';
import { MemoryJournal } from '../../../support/memory-journal.ts';
import { narrateEvents } from '../../../support/narrated.ts';
import { PacedPage } from '../../../support/paced-page.ts';
import { exportShown, openInPage, shownOf } from '../../../support/reopened.ts';
import { reportOn } from '../../../support/reported.ts';
import { openPage } from '../../../support/simulated-page.ts';

await loadPacingRules();

const SPLIT = 'split 1 2 5 | 3 4';

function printSides(world: World): string {
  return sidesOf(world)
    .map((side) => world.nodes.filter((id) => side.includes(id)).join(' '))
    .join(' | ');
}

/** A page whose cluster n2 leads. After each step the cluster has time to react. */
async function open(settings: Partial<RunConfig> = {}) {
  const page = await PacedPage.open(7, { ...newClusterConfig, manualElections: true, ...settings });
  onTestFinished(() => page.playground.dispose());
  page.frameMs = 100;
  await page.cluster.speed(1);
  const type = async (...lines: string[]): Promise<string> => {
    let answer = '';
    for (const line of lines) {
      const { world } = page.shown.view;
      const parsed = parseCommandLine(line, world.nodes, page.leader, world);
      if ('error' in parsed) throw new Error(parsed.error);
      answer = await runOnPage(page.shown, page.playground.actions, parsed.command);
      await page.play(500);
    }
    return answer;
  };
  const press = (label: string): void => {
    // An item comes after a typed line with the same words.
    const found = findItems(label, paletteItems(page.shown), page.shown).filter((one) => one.label === label);
    const item = found.at(-1);
    assert(item !== undefined && item.reason === undefined, `${label} is not offered: ${item?.reason}`);
    item.run(page.playground);
  };
  const click = async (label: string): Promise<void> => {
    const { world } = page.shown.view;
    press(label);
    await page.playUntil(({ view }) => view.world !== world);
    await page.play(500);
  };
  const world = (): World => page.shown.view.world;
  await type('timeout 2');
  return { page, type, press, click, world, sides: () => printSides(world()) };
}

describe('Add', () => {
  it.each(['Add a node', 'Add a learner'])('"%s" starts the node on the side of the leader', async (label) => {
    const { type, click, sides } = await open();
    await type(SPLIT);
    await click(label);
    expect(sides()).toBe('n1 n2 n5 n6 | n3 n4');
  });

  it('decides the side when the node starts, after it has waited in the queue', async () => {
    const { page, press, sides } = await open();
    press('Add a node');
    press('Add a node');
    await page.playUntil(({ notices }) => notices.some(({ cause }) => cause.type === 'additions'));
    await page.cluster.isolate('n4');
    await page.playUntil(({ view }) => view.world.nodes.length === 7);
    expect(sides()).toBe('n1 n2 n3 n5 n6 n7 | n4');
  });

  it('is one step of Undo, and one episode without a fault', async () => {
    const { page, type, click, sides } = await open();
    await type(SPLIT);
    await click('Add a node');
    const { report, timeline } = reportOn(await page.cluster.run());
    expect(report.episodes.map(({ label }) => label).slice(-2)).toEqual(['Split', 'Add n6']);
    expect(report.facts.find(({ subject }) => subject === 'Faults')?.text).toMatch(
      /^Links were cut for the last [\d.]+ s\.$/,
    );
    expect(timeline.outline.networks.slice(1).map((network) => sidesOf(network).length)).toEqual([2, 2]);
    await page.cluster.takeBack();
    await page.play(100);
    expect(sides()).toBe('n1 n2 n5 | n3 n4');
  });

  it.each([
    [[SPLIT], ['n1 n2 n5 n6 | n3 n4']],
    [
      ['isolate 3', 'isolate 4'],
      ['n1 n2 n5 n6 | n3 | n4', 'n1 n2 n4 n5 n6 | n3'],
    ],
    [
      ['cut 2 3', SPLIT],
      ['n1 n2 n5 n6 | n3 n4', 'n1 n2 n3 n4 n5 n6'],
    ],
  ])('after %j, typed undos keep the sides, and leave no cut at the end', async (faults, expected) => {
    const { type, click, sides, world } = await open();
    await type(...faults);
    await click('Add a node');
    for (const one of expected) {
      await type('undo');
      expect(sides()).toBe(one);
    }
    expect([...world().cuts].some((key) => key.includes('n6'))).toBe(sides().includes('|'));
    await type('undo');
    expect([...world().cuts]).toEqual([]);
  });

  it('leaves an earlier isolation when the split after it is undone', async () => {
    const { type, click, sides, world } = await open();
    await type('isolate 3', SPLIT);
    await click('Add a node');
    await type('undo', 'undo');
    expect(sides()).toBe('n1 n2 n4 n5 n6 | n3');
    await type('undo');
    expect([...world().cuts]).toEqual([]);
  });

  it('keeps the sides and the inverses through a reload', async () => {
    const journal = new MemoryJournal();
    const before = (await openPage(journal)).cluster;
    await before.timeOutNow('n2');
    await before.advanceTo(200);
    await before.isolate('n4');
    await before.addNode({ keepsSides: true });
    await before.advanceTo(600);
    const { cluster } = await openPage(journal);
    expect((await cluster.status()).cuts).toContain('n6>n4');
    await cluster.advanceTo(3_000);
    expect([await cluster.undo(), await cluster.undo()]).toMatchObject([
      { type: 'change-membership' },
      { type: 'isolate' },
    ]);
    expect((await cluster.status()).cuts).toEqual([]);
  });

  it('keeps the sides in a run file, a timeline and a story', async () => {
    const { page, type, click, sides } = await open();
    await type(SPLIT);
    await click('Add a node');
    const run = await page.cluster.run();
    const checked = checkRun(JSON.parse(JSON.stringify(run)));
    assert('run' in checked);
    expect(printSides(narrateEvents(recordRun(checked.run), run.config, 0).view.world)).toBe(sides());
    for (const filter of [{}, { fromUs: run.untilUs - 100_000 }]) {
      const { timeline } = await openInPage(exportShown(shownOf(page.cluster), 'ndjson', filter));
      expect(printSides(timeline.view.world)).toBe(sides());
    }
    expect((await recordStory(run)).yaml).toMatch(/"cutFrom":\["n3","n4"\]\}\n +add n6\n/);
  });

  it.each(['n9', 'n6'])('refuses a run whose new node is cut off from %s, which does not exist', async (stranger) => {
    const { page } = await open();
    const actions = [{ atUs: 0, action: { type: 'start-node', node: 'n6', cutFrom: [stranger] } }];
    expect(checkRun({ ...(await page.cluster.run()), actions })).toEqual({
      error: `actions[0].action: ${stranger} is not a node of this cluster: it has n1 to n5.`,
    });
  });

  it('cuts nothing while all nodes are on one side', async () => {
    const { page, type, click } = await open();
    await type('cut 2 3');
    await click('Add a node');
    expect((await page.cluster.run()).actions.map(({ action }) => action)).toContainEqual({
      type: 'start-node',
      node: 'n6',
    });
  });

  it('cuts nothing in a challenge', async () => {
    const { page, type, click, sides } = await open();
    await type(SPLIT);
    page.playground.store.setState({ challenge: {} as Playground['challenge'] });
    await click('Add a node');
    expect(sides()).toBe('n1 n2 n3 n4 n5 n6');
  });

  it('plans no cuts on a real cluster, which refuses them', async () => {
    const { page, type } = await open();
    await type(SPLIT);
    const real = { nodes: [] } as unknown as Playground['clock']['real'];
    const context = { view: page.shown.view, real, setup: { keepsSides: true } };
    expect(planCommand({ type: 'add-node', node: undefined, voter: true }, context)).toHaveProperty('actions.0', {
      type: 'start-node',
      node: 'n6',
    });
    expect(unsupportedReason({ type: 'start-node', node: 'n6', cutFrom: ['n1'] }, {})).toContain(
      'cannot start with cut',
    );
  });

  it('plans only the cuts of the region while one is cut off', async () => {
    const { page, type } = await open();
    const nodes = { n1: 'Frankfurt', n2: 'Frankfurt', n3: 'Frankfurt', n4: 'Frankfurt', n5: 'London' };
    await page.cluster.act({ type: 'set-regions', regions: { nodes, clients: 'Frankfurt' } });
    await page.play(100);
    await type('isolate London', 'isolate 4');
    const plan = (keepsSides: boolean) =>
      planCommand(
        { type: 'add-node', node: undefined, voter: false },
        { view: page.shown.view, setup: { keepsSides } },
      );
    expect(plan(true)).toMatchObject({ type: 'actions', actions: [{}, { type: 'cut' }, {}] });
    expect(plan(true)).toEqual(plan(false));
  });

  it.each([
    ['add', 'n6 reaches more than one side of the partition, so it joins those sides.'],
    ['members 1 2 5 6 7', 'n6 and n7 reach more than one side of the partition, so they join those sides.'],
  ])('a typed "%s" joins the sides, and says so', async (line, sentence) => {
    const { page, type, world } = await open();
    await type(SPLIT);
    expect((await type(line)).split(' The leader ')[0]).toBe(sentence);
    expect(world().cuts.size).toBe(12);
    const parsed = parseCommandLine(line, world().nodes, page.leader, world());
    assert('command' in parsed);
    expect(isToldByCaption({ tone: 'info', text: '', command: parsed.command }, page.shown)).toBe(false);
    expect(await type('add')).not.toContain('side');
  });

  it('a line in the palette, and a script, join the sides too', async () => {
    const { page, type, click, sides } = await open();
    await type(SPLIT);
    await click('add');
    expect(sides()).not.toContain('|');
    await type('split 1 2 5 6 | 3 4');
    await page.cluster.addNode();
    await page.play(100);
    expect(sides()).not.toContain('|');
  });
});

describe('Reconnect', () => {
  it.each([
    ['leaves another node isolated', ['isolate 3', 'isolate 4'], 'n1 n2 n3 n5 | n4'],
    ['returns to its own side of a partition', [SPLIT, 'isolate 3'], 'n1 n2 n5 | n3 n4'],
    ['counts only running nodes on a tie', ['split 1 2 | 3 | 4 5', 'kill 1'], 'n1 n2 | n3 n4 n5'],
    ['prefers more nodes to the leader', ['split 2 | 3 | 1 4 5'], 'n1 n3 n4 n5 | n2'],
    ['chooses the side of the leader on a tie', ['split 1 4 | 3 | 2 5'], 'n1 n4 | n2 n3 n5'],
    ['chooses the first side on a tie without a leader', ['split 4 5 | 3 | 1 2', 'restart 2'], 'n1 n2 n3 | n4 n5'],
    ['heals all links of the only lone node', ['isolate 3'], 'n1 n2 n3 n4 n5'],
  ])('%s', async (_, lines, expected) => {
    const { type, click, sides } = await open();
    await type(...lines);
    await click('Reconnect n3');
    expect(sides()).toBe(expected);
  });

  it('keeps a flapping link, and one Undo takes it back', async () => {
    const { page, type, click, world, sides } = await open();
    await type('flap 60 400 on 1 3', 'isolate 3');
    await click('Reconnect n3');
    expect([world().cuts.size, Object.keys(world().flaps).sort()]).toEqual([0, ['n1>n3', 'n3>n1']]);
    page.playground.actions.undo();
    await page.playUntil(({ view }) => view.world.cuts.size > 0);
    expect([sides(), Object.keys(world().flaps).length]).toEqual(['n1 n2 n4 n5 | n3', 2]);
    await click('Reconnect n3');
    expect([world().cuts.size, Object.keys(world().flaps).length]).toEqual([0, 2]);
  });

  it('Heal cuts on a node that is not alone heals all its links', async () => {
    const { type, click, world } = await open();
    await type('split 1 2 | 3 4 | 5');
    await click('Heal cuts of n3');
    expect([...world().cuts].filter((key) => key.includes('n3'))).toEqual([]);
  });
});

describe('Revive all', () => {
  const listUp = ({ nodes, machines }: World): string => nodes.filter((id) => machines[id]?.status === 'up').join(' ');

  it('leaves a removed node down, and a typed line starts it', async () => {
    const { page, type, click, world } = await open();
    await type('kill 4', 'remove 4', 'kill 1 5');
    const rows = findItems('revive all', paletteItems(page.shown), page.shown);
    expect(rows.map(({ group }) => group)).toEqual(['Run this command', 'Except removed nodes']);
    await click('Revive all');
    expect(listUp(world())).toBe('n1 n2 n3 n5');
    await type('revive all');
    expect(listUp(world())).toBe('n1 n2 n3 n4 n5');
  });

  it.each([
    ['all nodes are down', ['kill 4', 'remove 4', 'kill all'], 'n1 n2 n3 n5'],
    ['only a node runs that missed the removal', ['kill 4', 'isolate 5', 'remove 4', 'kill 1 2 3'], 'n1 n2 n3'],
    ['a later change is committed', ['kill 4', 'remove 4', 'demote 5', 'kill 1'], 'n1'],
    [
      'the removal is in snapshots',
      ['kill 4', 'remove 4', 'snapshot 1', 'snapshot 2', 'snapshot 3', 'kill all'],
      'n1 n2 n3 n5',
    ],
    ['the removal is not committed', ['kill 4', 'isolate 2', 'remove 4 force'], 'n4'],
    ['the configuration is joint', ['kill 4', 'members 1 2 3 joint'], 'n4'],
    ['it is added again', ['kill 4', 'remove 4', 'add 4 learner'], 'n4'],
    ['only a stopped leader has added it again', ['kill 4', 'remove 4', 'isolate 2', 'add 4 force', 'kill 2'], 'n2 n4'],
    ['its addition was never committed', ['isolate 2', 'add 6 force', 'kill 6', 'timeout 1', 'heal'], 'n6'],
    ['most copies of the removal are lost', ['kill 4', 'remove 4', 'kill 1 2', 'wipe 1', 'wipe 2'], 'n1 n2 n4'],
  ])('chooses the right nodes if %s', async (_, lines, expected) => {
    const { page, type } = await open();
    await type(...lines);
    expect(listRevivable(page.shown.view, page.shown.clock).join(' ')).toBe(expected);
  });

  it('starts a node that was removed, shut down and added again', async () => {
    const { page, type, click, world } = await open();
    await click('n4: Membership, Remove from cluster');
    expect(world().machines['n4']?.isShutDown).toBe(true);
    expect(listRevivable(page.shown.view, page.shown.clock)).toEqual([]);
    await type('add 4', 'kill 1');
    await click('Revive all');
    expect(listUp(world())).toBe('n1 n2 n3 n4 n5');
  });
});
