// @vitest-environment happy-dom
import { afterEach, expect, test } from 'vitest';
import { Timeline } from '../../../../src/core/timeline/timeline.ts';
import { usePlayground } from '../../../../src/ui/state/hooks.ts';
import { LeaderChangeCost } from '../../../../src/ui/views/events/leader-change.tsx';
import { drawScreen, type TestScreen } from '../../screen.tsx';
import { act } from '../../act.ts';

let drawn: TestScreen;
afterEach(() => drawn.dispose());

/** Draws nothing for the first election, which is no outage. */
function LastOutage() {
  const change = usePlayground(({ view }) => view.leaderChanges.at(-1));
  const timeline = usePlayground(({ liveTimeline }) => liveTimeline);
  return (
    change?.committedUs !== undefined && change.lostUs > 0 && <LeaderChangeCost timeline={timeline} change={change} />
  );
}

test('the advice fits the cause of the last change of leader', async () => {
  drawn = await drawScreen(<LastOutage />);
  await drawn.playTo(1_000);
  const { leader = '' } = await drawn.control.status();
  await act(() => drawn.control.kill(leader));
  await drawn.playTo(3_000);
  expect(drawn.root.textContent).toMatch(/The election timeout of n\d was 150 to 300 ms\./);
  const { leader: from = '' } = await drawn.control.status();
  const to = ['n1', 'n2', 'n3'].find((node) => node !== from && node !== leader) ?? '';
  await act(() => drawn.control.act({ type: 'transfer', from, to }));
  await drawn.playTo(4_000);
  expect((await drawn.control.status()).leader).toBe(to);
  expect(drawn.root.textContent).toContain('The leader handed over to a node that had its whole log');
  await act(() => drawn.control.act({ type: 'change-membership', from: to, change: { type: 'remove', node: to } }));
  await drawn.playTo(6_000);
  expect(drawn.root.textContent).toContain('Transfer leadership first');
});

test('an outage whose events are dropped is not explained by the timeouts of a later moment', async () => {
  drawn = await drawScreen(<LastOutage />);
  const { control, playground } = drawn;
  await drawn.playTo(1_000);
  await act(async () => control.kill((await control.status()).leader ?? ''));
  await drawn.playTo(5_000);
  const { config, liveTimeline: all } = playground.store.getState();
  const liveTimeline = new Timeline(config, { maxEvents: 100 });
  liveTimeline.append(all.slice());
  await act(async () => playground.store.setState({ liveTimeline, timeline: liveTimeline }));
  await drawn.frame();
  expect(drawn.root.textContent).toContain('The timeline has dropped the events of this change.');
  expect(drawn.root.textContent).not.toContain('The election timeout of');
});

test('if a removed node deposed a leader that worked, the advice is pre-vote and check quorum', async () => {
  drawn = await drawScreen(<LastOutage />);
  const { control } = drawn;
  const adviceAfterRemoval = async (): Promise<string> => {
    await drawn.playTo(1_000);
    const { leader = '' } = await control.status();
    const node = leader === 'n1' ? 'n2' : 'n1';
    await act(() => control.act({ type: 'change-membership', from: leader, change: { type: 'remove', node } }));
    await drawn.playTo(4_000);
    return drawn.root.textContent;
  };
  const advice = await adviceAfterRemoval();
  expect(advice).toMatch(/The removed n\d started an election for term 2, so n\d had to step down/);
  expect(advice).toContain('Pre-vote and check quorum (under Advanced in New cluster…) prevent this.');
  expect(advice).not.toContain('The election timeout of');
  await act(() => control.reset({ config: { preVote: true, checkQuorum: true } }));
  expect(await adviceAfterRemoval()).toBe('');
});

test('the advice says that the clients of a load stop at a number of open requests, if an outage lasts so long', async () => {
  drawn = await drawScreen(<LastOutage />);
  const { control } = drawn;
  await drawn.playTo(1_000);
  const adviceAfterKill = async (intervalMs: number): Promise<string> => {
    await act(() => control.setLoad({ clients: 3, intervalMs, readShare: 0 }));
    const { leader = '', clock } = await control.status();
    await act(() => control.kill(leader));
    await drawn.playTo(clock.nowUs / 1_000 + 2_000);
    return drawn.root.textContent;
  };
  const limit = 'of them were sent, because each client of the load stops at 8 open requests.';
  expect(await adviceAfterKill(1_000)).not.toContain(limit);
  expect(await adviceAfterKill(5)).toContain(limit);
});

test('the advice does not blame a lost quorum on the change of leader', async () => {
  drawn = await drawScreen(<LastOutage />);
  await drawn.playTo(1_000);
  await act(() => drawn.control.split([['n1', 'n2'], ['n3', 'n4'], ['n5']]));
  await drawn.playTo(3_000);
  await act(() => drawn.control.heal());
  await drawn.playTo(5_000);
  expect(drawn.root.textContent).toContain('there was no quorum');
});

test('the wait for a lease is named, and no shorter timeout is advised', async () => {
  drawn = await drawScreen(<LastOutage />);
  const { control } = drawn;
  await act(() => control.reset({ seed: 1, config: { leases: { durationMs: 2_000, driftPpm: 0 } } }));
  await drawn.playTo(1_000);
  const { leader = '' } = await control.status();
  await act(() => control.kill(leader));
  await drawn.playTo(4_000);
  expect(drawn.root.textContent).toMatch(/n\d had to wait up to 1\.\d+ s for an earlier lease\./);
  expect(drawn.root.textContent).not.toContain('shorte');
});

test('the advice asks for no longer lease if lost messages ended the lease', async () => {
  drawn = await drawScreen(<LastOutage />);
  const { control } = drawn;
  await act(() => control.reset({ seed: 1, config: { leases: { durationMs: 120, driftPpm: 0 } } }));
  await drawn.playTo(1_000);
  const { leader = '', nodes } = await control.status();
  const links = nodes.flatMap(({ id }) => (id === leader ? [] : [{ from: leader, to: id }]));
  await act(() => control.act({ type: 'set-links', links, quality: { loss: 0.99 } }));
  await drawn.playTo(3_000);
  expect(drawn.root.textContent).toContain(`${leader} stepped down: it could not renew its lease.`);
  expect(drawn.root.textContent).toContain('The election timeout of');
});

test('the advice names a lease that works if the round trips ended the lease', async () => {
  drawn = await drawScreen(<LastOutage />);
  const { control } = drawn;
  const config = { electionTimeoutMs: { min: 1_000, max: 2_000 }, leases: { durationMs: 200, driftPpm: 0 } };
  await act(() => control.reset({ seed: 1, nodes: 3, config }));
  await drawn.playTo(3_000);
  await act(() =>
    control.act({ type: 'set-links', links: undefined, quality: { latency: { meanMs: 90, spreadMs: 0 } } }),
  );
  for (let atMs = 3_100; atMs < 20_000 && drawn.root.textContent === ''; atMs += 100) await drawn.playTo(atMs);
  expect(drawn.root.textContent).toMatch(/The lease ends before its renewal returns\..*Set the lease to 500 ms\./);
});
