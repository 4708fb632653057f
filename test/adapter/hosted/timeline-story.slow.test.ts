import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { nameInverse } from '../../../src/core/timeline/describe/name-action.ts';
import type { Action, DirectedLink } from '../../../src/core/run/action.ts';
import type { Timeline } from '../../../src/core/timeline/timeline.ts';
import { hueOf } from '../../../src/core/timeline/view/term-hues.ts';
import { readPresent } from '../../../src/play/control/commands/read-present.ts';
import { runCommand } from '../../../src/play/control/commands/run.ts';
import { parseBoxLine } from '../../../src/play/control/commands/typed-line.ts';
import type { RemoteCluster } from '../../../src/play/control/remote/remote-cluster.ts';
import { LiveEpisodes } from '../../../src/play/narration/episodes/live-episodes.ts';
import { isMarked } from '../../../src/ui/views/diagram/marks.ts';
import { eventually, eventuallyStatus } from '../../support/eventually.ts';
import { attachPage } from '../../support/hosted-page.ts';
import { Room } from './room.ts';

const room = new Room();
let page: RemoteCluster;
let watcher: RemoteCluster;

async function open(): Promise<RemoteCluster> {
  const opened = await attachPage(room.invitation);
  await eventuallyStatus(opened, 'all nodes have reported', ({ nodes }) => nodes.every(({ term }) => term > 0));
  return opened;
}

function timelineOf(cluster: RemoteCluster): Timeline {
  let timeline: Timeline | undefined;
  cluster.subscribe((update) => {
    if (update.type === 'started') timeline = update.timeline;
  })();
  return timeline ?? expect.fail('The page has no timeline.');
}

/** As in the page, each event is read once. The tab's node shares this thread, and the nodes drop it if that blocks for 4 s. */
const episodesByPage = new Map<RemoteCluster, LiveEpisodes>();

function listEpisodes(cluster: RemoteCluster) {
  const { deviceNames } = readPresent(cluster).clock.real ?? {};
  const episodes = episodesByPage.get(cluster) ?? new LiveEpisodes(timelineOf(cluster), { origin: 'real' });
  episodesByPage.set(cluster, episodes);
  episodes.provenance = { origin: 'real', deviceNames };
  episodes.advance(() => true);
  return episodes.list().map((episode) => ({
    title: episodes.tell(episode, false).title,
    cause: episode.cause,
    commands: new Set(episode.actions.flatMap(({ command }) => command?.id ?? [])),
  }));
}

async function type(line: string): Promise<string> {
  const { view, clock } = readPresent(page);
  const parsed = parseBoxLine(line, view, [], clock.real?.deviceNames);
  if ('error' in parsed) throw new Error(parsed.error);
  return runCommand(page, parsed.command);
}

/**
 * A busy machine can add elections, so their episodes do not count. If one begins between two parts of the command, the later part
 * belongs to its episode, and no title names the whole command.
 */
async function expectEpisode(work: () => Promise<unknown>, title: string): Promise<void> {
  const starts = [page, watcher].map((one) => [one, listEpisodes(one).length] as const);
  await work();
  for (const [one, start] of starts) {
    const check = (): void => {
      const added = listEpisodes(one).slice(start);
      const all = added.map((episode) => `${episode.cause}: ${episode.title}`).join('; ');
      const own = added.find(({ cause }) => cause === 'action');
      const isParted = added.some(
        ({ cause, commands }) => cause === 'election' && own?.commands.isDisjointFrom(commands) === false,
      );
      const titles = added
        .map((episode) => episode.title)
        .filter((text) => text.includes(title) || !/elect|takes over|steps down|No leader/.test(text));
      const others = added.filter(({ cause }) => cause !== 'election');
      expect(isParted ? others : titles, all).toEqual([isParted ? own : expect.stringContaining(title)]);
    };
    await vi.waitFor(check, { timeout: 20_000 });
  }
}

beforeAll(async () => {
  await room.host();
  await room.join('ada');
  await room.join('bob');
  [page, watcher] = await Promise.all([open(), open()]);
});
afterAll(async () => {
  await Promise.all([page.dispose(), watcher.dispose()]);
  await room.end();
});

it('opening a page marks no start of a node', () => {
  expect(timelineOf(page).outline.actions.filter(isMarked)).toEqual([]);
});

it.each([
  ['isolate 1', 'lectern (n1) is cut off'],
  ['heal', 'The network is repaired'],
  ['split ada | lectern bob', 'ada (n2) is split off'],
  ['undo', 'The network is repaired'],
  ['restart bob', 'bob (n3) restarts'],
  ['kill ada bob', 'ada (n2) and bob (n3) are killed'],
  ['revive all', 'ada (n2) and bob (n3) return'],
])('“%s” is one episode on both pages', (line, title) => expectEpisode(() => type(line), title));

it('a node that changes sides is one episode, and one undo moves it back', async () => {
  const between = (from: string, to: string): readonly DirectedLink[] => [
    { from, to },
    { from: to, to: from },
  ];
  const move: readonly Action[] = [
    { type: 'heal', links: between('n2', 'n3') },
    { type: 'cut', links: between('n2', 'n1') },
  ];
  await expectEpisode(() => type('split 1 2 | 3'), 'bob (n3) is split off');
  await expectEpisode(() => page.actAsOne(() => move), 'ada (n2) moves to the side of bob (n3)');
  expect(nameInverse(readPresent(page).clock.inverse ?? [], readPresent(page).view)).toBe('move n2 to the side of n1');
  await expectEpisode(() => type('undo'), 'ada (n2) moves to the side of lectern (n1)');
  await expectEpisode(() => type('undo'), 'The network is repaired');
});

it('a removal has a title, and add and undo say what is possible after it', async () => {
  await expectEpisode(() => eventually('the leader accepts', () => type('remove 3')), 'bob (n3) is removed');
  await eventuallyStatus(page, 'bob has left', ({ nodes }) => nodes.length === 2);
  await expect(type('add bob')).rejects.toThrow('restart the join command');
  await expect(type('undo')).rejects.toThrow('cannot undo “remove n3”');
});

it('a machine that joins is one episode', () => expectEpisode(() => room.join('cy'), 'cy (n4) joins as a voter'));

it('a tab joins in one episode, and is cut off in one', async () => {
  await expectEpisode(() => watcher.join(false, 'Blue phone'), 'joins as a learner');
  await expectEpisode(() => type('isolate "Blue phone"'), 'is cut off');
  await expectEpisode(() => type('heal'), 'The network is repaired');
});

it('a page that opens later gives each term the same colour', async () => {
  const late = await open();
  const [own, other] = [page, late].map((one) => readPresent(one).view.termHues);
  await late.dispose();
  for (const hues of [own, other]) expect([1, 2, 3, 7].map((term) => hues && hueOf(term, hues))).toEqual([0, 1, 2, 6]);
});

it('Slow motion is one episode', () => expectEpisode(() => page.hosted().setSlowMotion(true), 'Slow motion begins'));
