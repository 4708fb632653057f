import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { TimelineEvent } from '../../../../../src/core/timeline/events/event.ts';
import { defaultRunConfig } from '../../../../../src/core/run/run.ts';
import { RecordingCipher } from '../../../../../src/play/control/remote/recording/recording-format.ts';
import { noteUsedSecret } from '../../../../../src/play/control/remote/recording/page-secrets.ts';
import { formatIdentity, isSameIdentity } from '../../../../../src/play/control/remote/recording/recording-identity.ts';
import { RecordingList } from '../../../../../src/play/control/remote/recording/recording-list.ts';
import { exportTimeline } from '../../../../../src/play/reports/formats.ts';
import { Timeline } from '../../../../../src/core/timeline/timeline.ts';
import { openInPage } from '../../../../support/reopened.ts';
import { failOver, listActions, startLesson } from './lesson.ts';
import { skipYields } from './memory-recordings.ts';

const HOUR_MS = 3_600_000;

beforeEach(() => {
  vi.useFakeTimers();
  skipYields();
});
afterEach(() => void vi.useRealTimers());

it('a reload keeps the start of a lesson without its old heartbeats, and its episode is told as before', async () => {
  const { pass, open } = startLesson(failOver);
  const first = await open();
  await pass(45_000);
  const episodeOf = (report: string) => /^#+ .*killed.*\n[^#]*/m.exec(report.slice(report.indexOf('\n')))?.[0];
  const before = first.write('markdown');
  await first.close();
  await pass(1_000);
  const second = await open();
  await pass(1_000);

  expect(second.timeline.view.leaderChanges).toEqual(first.timeline.view.leaderChanges);
  expect(episodeOf(before)).toMatch(/was elected|won/);
  expect(episodeOf(second.write('markdown'))).toBe(episodeOf(before));
  const earlyUs = 14_000_000;
  expect(second.timeline.indexAt(earlyUs)).toBeLessThan(first.timeline.indexAt(earlyUs) / 5);
  expect(second.write('ndjson', { heartbeats: true })).toMatch(/Heartbeats are complete only from 1[45]\.\d+ s on/);
  expect(second.timeline.view.atUs).toBeGreaterThan(47_000_000);
  expect(second.notices).toEqual([]);
});

it('a paused view is stored up to the last two seconds, and a page that detaches loses nothing', async () => {
  const { pass, open } = startLesson(failOver);
  const first = await open();
  void first.page.pause();
  await pass(6_000);
  expect(listActions(first.timeline.slice())).toEqual([]);
  await first.close();
  const second = await open();
  const losses = (events: readonly TimelineEvent[]) =>
    events.filter(({ event }) => event.type === 'action' && event.action.type === 'crash').map(({ atUs }) => atUs);
  expect(listActions(second.timeline.slice()).slice(0, 2)).toEqual(['kill', 'revive']);
  expect(losses(second.timeline.slice())[0]).toBeGreaterThan(4_300_000);

  await pass(1_000);
  const shownUs = second.timeline.view.atUs;
  await second.page.dispose();
  const third = await open();
  expect(losses(third.timeline.slice()).at(-1)).toBeGreaterThan(shownUs);
});

it('a cut that was healed while the page was away is shown as open, and one that holds stays', async () => {
  const { pass, open } = startLesson((run) => {
    const links = [
      { from: 'n1', to: 'n2' },
      { from: 'n2', to: 'n3' },
    ];
    run.act({ type: 'cut', links });
    run.wait(4_000);
    run.act({ type: 'heal', links: links.slice(1) });
  });
  const first = await open();
  await pass(3_000);
  expect([...first.timeline.view.world.cuts]).toEqual(['n1>n2', 'n2>n3']);
  await first.close();
  await pass(3_000);
  const second = await open();
  await pass(2_000);
  expect([...second.timeline.view.world.cuts]).toEqual(['n1>n2']);
  const heals = second.timeline.slice().filter(({ event }) => event.type === 'action' && event.action.type === 'heal');
  expect(heals).toMatchObject([{ event: { action: { links: [{ from: 'n2', to: 'n3' }] }, openReason: 'unknown' } }]);
});

it('two tabs write two recordings, each returns to its own, and a new tab takes the longer one', async () => {
  const { pass, open, browser } = startLesson();
  const first = await open();
  await pass(5_000);
  const second = await open();
  await pass(1_000);
  expect(browser.stored.size).toBe(2);
  await Promise.all([first.close(), second.close()]);
  const reloaded = await open({ recordings: browser.openPage(second.recordings) });
  expect(reloaded.timeline.view.atUs).toBeLessThan(2_000_000);
  await reloaded.close();
  const later = await open();
  expect(later.timeline.view.atUs).toBeGreaterThan(5_000_000);
  expect([...first.notices, ...second.notices, ...reloaded.notices, ...later.notices]).toEqual([]);
});

it('a page that attaches again to the cluster which it shows goes on with its recording', async () => {
  const { pass, open, browser } = startLesson(failOver);
  const first = await open();
  await pass(4_000);
  const again = await open({ recordings: first.recordings });
  await pass(1_000);
  expect(listActions(again.timeline.slice()).slice(0, 2)).toEqual(['kill', 'revive']);
  expect(browser.stored.size).toBe(1);
});

it('a kill while the page was away is an action, and not the state in which the page found the cluster', async () => {
  const { pass, open } = startLesson((run) => {
    run.wait(3_000);
    run.act({ type: 'kill', node: run.followers[1] ?? '' });
  });
  const first = await open();
  await pass(2_000);
  await first.close();
  await pass(3_000);
  const second = await open();
  await pass(1_000);
  expect(second.write('markdown')).toMatch(/^## \d+\. .*n\d is killed/m);
  expect(second.write('markdown')).not.toContain('Before the page attached');
});

it('a recording without a readable part is named, and a new one is stored', async () => {
  const { pass, open, browser } = startLesson();
  const first = await open();
  await pass(2_000);
  await first.close();
  for (const { parts } of browser.stored.values()) {
    for (const number of parts.keys()) parts.set(number, new Uint8Array(99));
  }
  const second = await open();
  await pass(2_000);
  expect(second.notices.map(({ message }) => message)).toEqual([
    'A new timeline starts. Runs has an earlier one, but that is damaged.',
  ]);
  expect(browser.stored.size).toBe(2);
});

it('the recording and the export of a cluster without n1 open again', async () => {
  const cipher = RecordingCipher.derive('secret');
  const config = { ...defaultRunConfig, nodes: 0 };
  const head = { identity: '', config, originUs: 0, untilUs: 0, attachments: 1, nextPart: 1, nextIndex: 0, count: 0 };
  expect(cipher.openHead(cipher.sealHead(head, false))).toEqual(head);
  const timeline = new Timeline(config);
  timeline.append([
    { atUs: 1, actor: 'cluster', event: { type: 'action', action: { type: 'start-node', node: 'n2' } } },
  ]);
  const [...pieces] = exportTimeline(timeline, { format: 'ndjson', seed: 0, provenance: { origin: 'real' } });
  const opened = await openInPage(pieces.map(({ text }) => text).join(''));
  expect(opened.config.nodes).toBe(0);
});

it('after an hour the old timeline is under Runs, and after 30 days it is deleted, whatever its token', async () => {
  const { pass, open, age, browser } = startLesson(failOver);
  const first = await open();
  await pass(5_000);
  await first.close();
  age(HOUR_MS + 1_000);
  const second = await open();
  await pass(1_000);
  expect(listActions(second.timeline.slice())).not.toContain('kill');
  expect(second.notices).toMatchObject([
    { message: expect.stringMatching(/^A new timeline starts\. Runs has/) as string },
  ]);
  expect(second.notices[0]?.formerTimeline).toBeUndefined();
  noteUsedSecret('secret', false);
  const list = new RecordingList(second.recordings);
  const { recordings } = await list.read();
  expect(recordings.map(({ id }) => id)).toEqual([first.recordings.ownId]);
  const entry = await list.open(recordings[0]?.id ?? '', 'Lesson');
  expect(listActions(await entry.events())).toEqual(['kill', 'revive']);
  await second.close();

  age(29 * 24 * HOUR_MS);
  const stranger = await open({ token: 'another' });
  await pass(1_000);
  expect([stranger.notices, browser.stored.size]).toEqual([[], 3]);
  await stranger.close();
  age(31 * 24 * HOUR_MS);
  await open({ token: '' });
  expect(browser.stored.size).toBe(0);
});

it('without a token nothing is stored, and a storage that fails ends only the storing: the page says each once', async () => {
  const { pass, open, browser } = startLesson();
  const untokened = await open({ token: '' });
  await pass(2_000);
  expect(browser.stored.size).toBe(0);
  expect(untokened.notices.map(({ message }) => message)).toEqual([
    'Without a token, the browser does not store this timeline. Before a reload, save it with Share and export.',
  ]);

  const { notices, timeline } = await open();
  await pass(1_000);
  browser.failure = new Error('The disk is gone');
  await pass(3_000);
  expect(notices.map(({ message }) => message)).toEqual([
    'The browser’s storage has failed: The disk is gone. A reload loses the timeline from here on, so save it with Share and export.',
  ]);
  expect(timeline.view.atUs).toBeGreaterThan(4_000_000);
});

it('an identity depends on the values of the settings, and not on their order', () => {
  const identify = (config: typeof defaultRunConfig) => formatIdentity({ cluster: 'a', config, unsupported: {} }, 'id');
  const reversed = Object.fromEntries(Object.entries(defaultRunConfig).reverse()) as typeof defaultRunConfig;
  expect(isSameIdentity(identify(defaultRunConfig), identify(reversed))).toBe(true);
  expect(isSameIdentity(identify(defaultRunConfig), identify({ ...reversed, heartbeatMs: 7 }))).toBe(false);
});

it('the timeline goes on by the length of the absence, also on a page whose clock is behind or ahead', async () => {
  const { pass, open, browser } = startLesson();
  for (const [place, clockUs] of [0, -600e6, 0, -86_400e6].entries()) {
    const { timeline, close } = await open({ clockUs });
    await pass(1_700);
    expect(timeline.view.atUs / 1e6).toBeCloseTo(3 * place + 1.8, 0);
    await close();
    await pass(1_000);
  }
  expect(browser.stored.size).toBe(1);
});

it('the cluster on the screen is recorded again after a new attachment has failed', async () => {
  const { pass, open, browser } = startLesson((run) => {
    run.wait(3_000);
    failOver(run);
  });
  const first = await open();
  await pass(1_000);
  // The first connections introduce the cluster. The next one would continue the recording.
  const failing = open({ recordings: first.recordings, maxSockets: 3 });
  await expect(failing).rejects.toThrow('No node of a cluster can be reached');
  await pass(6_000);
  await first.close();
  const later = await open();
  expect(listActions(later.timeline.slice()).slice(0, 2)).toEqual(['kill', 'revive']);
  expect([first.notices, later.notices, browser.stored.size]).toEqual([[], [], 1]);
});

it('a recording without a readable part does not keep the page from the next one', async () => {
  const { pass, open, browser } = startLesson(failOver);
  const [first, second] = [await open(), await open()];
  await pass(4_000);
  await Promise.all([first.close(), second.close()]);
  browser.stored.get(first.recordings.ownId ?? '')?.parts.clear();
  const later = await open();
  expect(listActions(later.timeline.slice())).toContain('kill');
  expect(later.notices).toEqual([]);
});
