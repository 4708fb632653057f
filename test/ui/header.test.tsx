// @vitest-environment happy-dom
import { act } from 'react';
import { afterEach, expect, test } from 'vitest';
import { sabotageCatalog } from '../../src/raft/sabotage.ts';
import { Header } from '../../src/ui/shell/header.tsx';
import { LeaderChangeList } from '../../src/ui/views/events/affected-requests.tsx';
import { drawScreen, type TestScreen } from './screen.tsx';

let drawn: TestScreen;
afterEach(() => drawn.dispose());

test('the header names the rules that a cluster breaks on purpose, and otherwise describes the page', async () => {
  // Loaded first, so that the lazy part takes only a few frames.
  await import('../../src/ui/features/checks/sabotage-mark.tsx');
  drawn = await drawScreen(<Header />);
  expect(drawn.text('.header-tagline')).toMatch(/^Servers that keep the same data/);
  await act(() => drawn.control.reset({ config: { sabotages: ['figure-8', 'half-is-majority'] } }));
  const mark = await drawn.until(() => drawn.root.querySelector('button.sabotage-mark'));
  expect(mark.textContent).toBe('Broken on purpose: figure-8 and 1 more');
  await drawn.click(mark);
  const told = await drawn.until(() => document.querySelector('.sabotage-list')?.textContent);
  expect(told).toContain(sabotageCatalog['half-is-majority'].description);
  await act(() => drawn.control.reset());
  await drawn.frame();
  expect(drawn.text('.header-tagline')).toMatch(/^Servers that keep the same data/);
});

test('the header says how long the last change of leader stopped all writes, and which settings shorten that', async () => {
  await import('../../src/ui/views/events/leader-change.tsx');
  drawn = await drawScreen(<Header />);
  await drawn.playTo(1_000);
  const { leader = '' } = await drawn.control.status();
  await act(() => drawn.control.kill(leader));
  await drawn.playTo(3_000);
  const cost = await drawn.until(() => drawn.root.querySelector('.header-tagline button'));
  expect(cost.textContent).toMatch(/stopped all writes for \d+ ms/);
  const expectAdvice = async (advice: string): Promise<void> => {
    await act(async () => cost.dispatchEvent(new Event('focusin', { bubbles: true })));
    expect(document.querySelector('.panel-tip')?.textContent).toContain(advice);
  };
  await expectAdvice('A shorter election timeout (here 150 to 300 ms)');
  const { leader: from = '' } = await drawn.control.status();
  const to = ['n1', 'n2', 'n3'].find((node) => node !== from && node !== leader) ?? '';
  await act(() => drawn.control.act({ type: 'transfer', from, to }));
  await drawn.playTo(4_000);
  expect((await drawn.control.status()).leader).toBe(to);
  await expectAdvice('The leader handed over to a node that had its whole log');
  await act(() => drawn.control.act({ type: 'change-membership', from: to, change: { type: 'remove', node: to } }));
  await drawn.playTo(6_000);
  await expectAdvice('Transfer leadership first');
});

test('if a removed node deposed a leader that worked, the header advises pre-vote and check quorum', async () => {
  await import('../../src/ui/views/events/leader-change.tsx');
  drawn = await drawScreen(<Header />);
  const { control } = drawn;
  const adviceAfterRemoval = async (): Promise<string> => {
    await drawn.playTo(1_000);
    const { leader = '' } = await control.status();
    const node = leader === 'n1' ? 'n2' : 'n1';
    await act(() => control.act({ type: 'change-membership', from: leader, change: { type: 'remove', node } }));
    await drawn.playTo(4_000);
    const cost = drawn.root.querySelector('.header-tagline button');
    await act(async () => cost?.dispatchEvent(new Event('focusin', { bubbles: true })));
    return cost === null ? 'No outage.' : (document.querySelector('.panel-tip')?.textContent ?? '');
  };
  const advice = await adviceAfterRemoval();
  expect(advice).toMatch(/(n\d) still worked, but n\d asked for votes in term 2, so \1 stepped down \(thesis §4.2.3\)/);
  expect(advice).toContain('Pre-vote and check quorum (in New cluster…) prevent this.');
  expect(advice).not.toContain('shorter election timeout');
  await act(() => control.reset({ config: { preVote: true, checkQuorum: true } }));
  expect(await adviceAfterRemoval()).toBe('No outage.');
});

test('the header says that the clients of a load stop at a number of open requests, if an outage lasts so long', async () => {
  await import('../../src/ui/views/events/leader-change.tsx');
  drawn = await drawScreen(<Header />);
  const { control } = drawn;
  await drawn.playTo(1_000);
  const adviceAfterKill = async (intervalMs: number): Promise<string> => {
    await act(() => control.setLoad({ clients: 3, intervalMs, readShare: 0 }));
    const { leader = '', clock } = await control.status();
    await act(() => control.kill(leader));
    await drawn.playTo(clock.nowUs / 1_000 + 2_000);
    const cost = await drawn.until(() => drawn.root.querySelector('.header-tagline button'));
    await act(async () => cost.dispatchEvent(new Event('focusin', { bubbles: true })));
    return document.querySelector('.panel-tip')?.textContent ?? '';
  };
  const limit = 'of them were sent, because each client of the load stops at 8 open requests.';
  expect(await adviceAfterKill(1_000)).not.toContain(limit);
  expect(await adviceAfterKill(5)).toContain(limit);
});

test('the page says before and after an undo that it goes back in time', async () => {
  await import('../../src/ui/features/faults/fault-bar.tsx');
  drawn = await drawScreen(<Header />);
  await drawn.playTo(1_000);
  await act(() => drawn.control.removeNode('n2'));
  await drawn.playTo(2_000);
  const undo = await drawn.until(() => drawn.root.querySelector('.undo:not([disabled])'));
  expect(undo.textContent).toContain('back to 1.000 s');
  await drawn.click(undo);
  const notice = await drawn.until(() => drawn.playground.store.getState().notices[0]);
  expect(notice.message).toContain('went back to 1.000 s');
});

test('the header does not blame a lost quorum on the change of leader', async () => {
  drawn = await drawScreen(<Header />);
  await drawn.playTo(1_000);
  await act(() => drawn.control.split([['n1', 'n2'], ['n3', 'n4'], ['n5']]));
  await drawn.playTo(3_000);
  await act(() => drawn.control.heal());
  await drawn.playTo(5_000);
  const cost = await drawn.until(() => drawn.root.querySelector('.header-tagline button'));
  expect(cost.textContent).toMatch(/^A lost quorum stopped/);
});

/** Kills the leader, and returns the sentence about the outage. */
async function causeOutage(): Promise<Element> {
  await drawn.playTo(1_000);
  await act(async () => drawn.control.kill((await drawn.control.status()).leader ?? ''));
  await drawn.playTo(3_000);
  return drawn.until(() => drawn.root.querySelector('.header-tagline button'));
}

test('the header hides the earlier outage while there is no leader', async () => {
  drawn = await drawScreen(<Header />);
  await causeOutage();
  await act(async () => drawn.control.kill((await drawn.control.status()).leader ?? ''));
  await drawn.playTo(3_050);
  expect(drawn.text('.header-tagline')).not.toContain('stopped all writes');
});

test('a click on the outage opens the list of leader changes', async () => {
  drawn = await drawScreen([<Header key="header" />, <LeaderChangeList key="list" />]);
  await drawn.click(await causeOutage());
  expect(document.querySelectorAll('.leader-changes li')).toHaveLength(2);
});
