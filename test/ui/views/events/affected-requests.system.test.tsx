// @vitest-environment happy-dom
import { afterEach, expect, test, vi } from 'vitest';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { EventsPanel } from '../../../../src/ui/views/events/events-panel.tsx';
import { LeaderChangeList } from '../../../../src/ui/views/events/leader-change-list.tsx';
import { drawScreen, type TestScreen } from '../../screen.tsx';
import { act } from '../../act.ts';

/** The button of the second change of leader. */
const AFTER_KILL = '.affected-button:not([title*="term 1 "])';

let drawn: TestScreen;
afterEach(() => drawn.dispose());

async function killLeaderUnderLoad(): Promise<void> {
  await drawn.control.setLoad({ clients: 4, intervalMs: 50, readShare: 0.5 });
  await drawn.playTo(1_500);
  await drawn.control.kill((await drawn.control.status()).leader ?? '');
  void drawn.control.set('x', '5');
  await drawn.playTo(3_000);
}

test('status() names each request that waited for the next leader, also those of a load', async () => {
  drawn = await drawScreen(null);
  await killLeaderUnderLoad();
  const { requests = [], waiting, electedUs = 0 } = (await drawn.control.status()).leaderChanges.at(-1) ?? {};
  expect(requests.length).toBeGreaterThan(10);
  expect(requests.length).toBe(waiting);
  expect(requests.every(({ endedUs = 0 }) => endedUs > electedUs)).toBe(true);
  expect(requests.filter(({ client }) => client === 'c1')).toMatchObject([
    { requestId: 'r1', operation: { key: 'x' }, submittedUs: 1_500_000, outcome: { type: 'committed' } },
  ]);
});

test('status() names the requests that failed without a leader, and none from before or after', async () => {
  drawn = await drawScreen(null);
  const { control } = drawn;
  await drawn.playTo(1_000);
  void control.set('before', '1');
  await drawn.playTo(2_000);
  const { nodes } = await control.status();
  for (const { id } of nodes) await control.kill(id);
  void control.set('during', '1');
  await drawn.playTo(60_000);
  for (const { id } of nodes) await control.revive(id);
  await drawn.playTo(62_000);
  void control.set('after', '1');
  await drawn.playTo(63_000);
  expect((await control.status()).leaderChanges).toMatchObject([
    { requests: [] },
    { failed: 1, requests: [{ operation: { key: 'during' }, outcome: { type: 'failed' } }] },
  ]);
});

test.each([
  ['event list', EventsPanel],
  ['list of leader changes', LeaderChangeList],
])('the %s lists the requests of a change of leader, and each leads to its moment', async (_name, Part) => {
  drawn = await drawScreen(<Part />);
  await killLeaderUnderLoad();
  const { store, actions } = drawn.playground;
  const { timeline, view } = store.getState();
  await act(async () => actions.rewind(timeline.outline.leaders.at(-1)?.index));
  await drawn.click(drawn.root.querySelector(AFTER_KILL));
  const rows = [...document.querySelectorAll('.popover.affected li')];
  expect(rows.length).toBe(view.leaderChanges.at(-1)?.waiting);
  await drawn.click(rows.find((row) => row.textContent.includes('set x to 5'))?.querySelector('button') ?? null);
  expect(timeline.at(store.getState().cursor ?? 0)?.event).toMatchObject({
    type: 'request-submitted',
    requestId: 'r1',
  });
});

test('the list plays the run again if the timeline has dropped the requests', async () => {
  drawn = await drawScreen(<LeaderChangeList />);
  await killLeaderUnderLoad();
  await drawn.control.setLoad({ clients: 10, intervalMs: 20, readShare: 0 });
  const { timeline } = drawn.playground.store.getState();
  for (let atMs = 5_000; timeline.dropped < 20_000; atMs += 2_000) await drawn.playTo(atMs);
  await drawn.click(drawn.root.querySelector(AFTER_KILL));
  expect(document.querySelector('.popover.affected')?.textContent).toContain('has dropped');
  // The replay stops between two slices of real time, so that time must pass.
  let nowMs = performance.now();
  vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 10));
  await drawn.click(document.querySelector('.popover.affected p button'));
  await drawn.until(() => document.querySelector('.popover.affected li'));
  expect(document.querySelector('.popover.affected')?.textContent).toContain('set x to 5answered after');
});

test('the list shows the start of an outage that the timeline has dropped, and the events explain its cause', async () => {
  drawn = await drawScreen(
    <>
      <LeaderChangeList />
      <EventsPanel />
    </>,
  );
  await drawn.playTo(1_357);
  await drawn.control.kill((await drawn.control.status()).leader ?? '');
  await drawn.playTo(3_000);
  const { store } = drawn.playground;
  const liveTimeline = new Timeline(store.getState().config, { maxEvents: 100 });
  liveTimeline.append(store.getState().timeline.slice());
  expect(liveTimeline.at(liveTimeline.first)?.atUs).toBeGreaterThan(2_000_000);
  await act(async () => store.setState({ liveTimeline, timeline: liveTimeline }));
  await drawn.frame();
  await drawn.click(
    [...drawn.root.querySelectorAll('button')].find(({ textContent }) => textContent === '1.357 s') ?? null,
  );
  await drawn.until(() => store.getState().timeline !== liveTimeline || undefined);
  await drawn.frame();
  expect(drawn.text('.explained')).toContain('You kill');
});

/** Kills the leader at 1.5 s under the default load of 200 requests a second, and plays to 5.5 s. */
async function killWithTimeout(min: number): Promise<void> {
  const { control } = drawn;
  await drawn.playTo(500);
  await control.act({ type: 'set-timing', nodes: undefined, electionTimeoutMs: { min, max: min + 300 } });
  await control.setLoad({ clients: 10, intervalMs: 50, readShare: 0.8 });
  await drawn.playTo(1_500);
  await control.kill((await control.status()).leader ?? '');
  await drawn.playTo(5_500);
}

test('requests that still go to the dead leader after the election are counted and listed', async () => {
  drawn = await drawScreen(null);
  await killWithTimeout(150);
  const [former, change] = (await drawn.control.status()).leaderChanges;
  const late = (await drawn.control.events()).flatMap(({ atUs, event }) => {
    const isToFormer = event.type === 'request-attempted' && event.attempt === 1 && event.node === former?.leader;
    return isToFormer && atUs > (change?.electedUs ?? 0) ? event.requestId : [];
  });
  expect(late.length).toBeGreaterThan(0);
  expect(change?.requests.map(({ requestId }) => requestId)).toEqual(expect.arrayContaining(late));
  expect(change?.requests.filter(({ outcome }) => outcome !== undefined).length).toBe(change?.waiting);
});

test.each([1_000, 2_000])(
  'the count and the list include the requests that the load could not send in %i ms, and say why',
  async (ms) => {
    drawn = await drawScreen(<LeaderChangeList />);
    await killWithTimeout(ms);
    const sent = (await drawn.control.events()).filter(({ event }) => event.type === 'request-submitted');
    const total = Number(/^~(\d+) requests$/.exec(drawn.text('.affected-button') ?? '')?.[1]);
    const waiting = (await drawn.control.status()).leaderChanges.at(-1)?.waiting ?? 0;
    expect(Math.abs((total - waiting) / (1_000 - sent.length) - 1)).toBeLessThan(0.15);
    await drawn.click(drawn.root.querySelector('.affected-button'));
    const text = document.querySelector('.popover.affected')?.textContent;
    expect(text).toContain(`About ${total} requests were affected. Only ${waiting} of them were sent, because`);
    expect(text).toContain('waits 400 ms');
  },
);

test('the list has every change of leader, also those that are close together', async () => {
  drawn = await drawScreen(<LeaderChangeList />);
  await killLeaderUnderLoad();
  await drawn.control.act({ type: 'set-load' });
  await drawn.control.kill((await drawn.control.status()).leader ?? '');
  await drawn.playTo(60_000);
  const rows = document.querySelectorAll('.leader-changes li');
  expect(rows).toHaveLength(3);
  await drawn.click(rows[1]?.querySelector('.affected-button') ?? null);
  expect(document.body.textContent).toContain('set x to 5');
});

/** Starts a transfer at 1.5 s under load, and plays to 3 s. */
async function transferUnderLoad(isTargetDown = false): Promise<void> {
  const { control } = drawn;
  await drawn.playTo(500);
  await control.setLoad({ clients: 10, intervalMs: 50, readShare: 0 });
  await drawn.playTo(1_500);
  const { leader: from = '' } = await control.status();
  const to = from === 'n1' ? 'n2' : 'n1';
  if (isTargetDown) await control.kill(to);
  await control.act({ type: 'transfer', from, to });
  await drawn.playTo(3_000);
}

test('the list of a transfer has every refused request, and does not blame the attempt timeout', async () => {
  drawn = await drawScreen(<LeaderChangeList />);
  await transferUnderLoad();
  const refused = (await drawn.control.events()).flatMap(({ event }) =>
    event.type === 'request-attempted' && event.reason.includes('transferring') ? event.requestId : [],
  );
  expect(refused.length).toBeGreaterThan(5);
  const change = (await drawn.control.status()).leaderChanges.at(-1);
  expect(change?.requests.map(({ requestId }) => requestId)).toEqual(expect.arrayContaining(refused));
  await drawn.click(drawn.root.querySelector('.affected-button'));
  const text = document.querySelector('.popover.affected')?.textContent;
  expect(text).not.toContain('attempt timeout');
  expect(text).toContain('refused new writes during the transfer');
  expect(text).toContain(`No new writes for ${Math.round((change?.committedUs ?? 0) / 1_000 - 1_500)} ms`);
});

test('status() and the list of leader changes show a transfer that timed out', async () => {
  drawn = await drawScreen(<LeaderChangeList />);
  await transferUnderLoad(true);
  expect((await drawn.control.status()).interruptions).toMatchObject([{ fromUs: 1_500_000 }]);
  expect(document.querySelector('.leader-changes li')?.textContent).toMatch(
    /^1.500 sSame leader: no writes for \d+ ms/,
  );
});

test('each change of leader names its cause', async () => {
  drawn = await drawScreen(<LeaderChangeList />);
  const { control } = drawn;
  await transferUnderLoad();
  await control.act({ type: 'set-load' });
  const { leader: killed = '' } = await control.status();
  await control.kill(killed);
  await drawn.playTo(5_000);
  const { leader: isolated = '' } = await control.status();
  await control.isolate(isolated);
  await drawn.playTo(7_000);
  expect([...document.querySelectorAll('.change-cause')].map(({ textContent }) => textContent)).toEqual([
    `${isolated} lost its majority`,
    `${killed} was killed`,
    expect.stringMatching(/^n\d started a transfer$/),
    'First election',
  ]);
});

test('an outage of the same leader lists every refused request, below a summary', async () => {
  drawn = await drawScreen(<LeaderChangeList />);
  await transferUnderLoad(true);
  const refused = (await drawn.control.events()).flatMap(({ event }) =>
    event.type === 'request-attempted' && event.reason.includes('transferring') ? event.requestId : [],
  );
  const button = document.querySelector('.leader-changes li .affected-button');
  await drawn.click(button);
  const list = document.querySelector('[aria-label="Delayed and failed requests"]');
  const rows = [...(list?.querySelectorAll('li') ?? [])].map(({ textContent }) => textContent);
  expect(refused.length).toBeGreaterThan(5);
  expect(refused.filter((id) => !rows.some((row) => row.includes(`${id}: `)))).toEqual([]);
  expect(button?.textContent).toBe(`${rows.length} requests`);
  const worstMs = Math.max(...rows.map((row) => Number(/after (\d+) ms/.exec(row)?.[1])));
  expect(list?.textContent).toContain(`0 reads, ${rows.length} writes, worst wait ${worstMs} ms`);
});

test('an outage of the same leader lists a request that failed, and none from after its end', async () => {
  drawn = await drawScreen(<LeaderChangeList />);
  const { control } = drawn;
  await drawn.playTo(1_000);
  const { leader, nodes } = await control.status();
  const others = nodes.filter(({ id }) => id !== leader);
  for (const { id } of others) await control.act({ type: 'pause', node: id });
  void control.set('failing', '1');
  await drawn.playTo(6_000);
  void control.set('waiting', '1');
  await drawn.playTo(6_010);
  for (const { id } of others) await control.restart(id);
  void control.set('after', '1');
  await drawn.playTo(8_000);
  expect(document.querySelector('.leader-changes li')?.textContent).toContain('Same leader');
  await drawn.click(document.querySelector('.leader-changes li .affected-button'));
  const text = document.querySelector('[aria-label="Delayed and failed requests"]')?.textContent;
  expect(text?.match(/set \w+/g)).toEqual(['set failing', 'set waiting']);
});

test('each row of the leader changes has the start of its outage and the timeouts of that time', async () => {
  drawn = await drawScreen(<LeaderChangeList />);
  await killWithTimeout(1_000);
  await drawn.control.act({ type: 'set-timing', nodes: ['n1'], heartbeatMs: 20 });
  await drawn.control.kill((await drawn.control.status()).leader ?? '');
  await drawn.playTo(9_000);
  const texts = (selector: string) => [...document.querySelectorAll(selector)].map(({ textContent }) => textContent);
  expect.soft(texts('.leader-changes')[0]).toContain('Outage start');
  expect.soft(texts('.leader-changes li > :first-child')).toEqual(['5.500 s', '1.500 s', '0.000 s']);
  expect(texts('.change-timing')).toEqual([
    'Election timeout 1,000–1,300 ms, heartbeat 20–50 ms (nodes differ)',
    'Election timeout 1,000–1,300 ms, heartbeat 50 ms',
    'Election timeout 150–300 ms, heartbeat 50 ms',
  ]);
});
