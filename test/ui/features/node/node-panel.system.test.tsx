// @vitest-environment happy-dom
import { expect, test } from 'vitest';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { SideTabs } from '../../../../src/ui/shell/side-tabs.tsx';
import { usePlayground } from '../../../../src/ui/state/hooks.ts';
import { inspectionOf } from '../../../../src/ui/state/inspection.ts';
import { EventDecisionLink } from '../../../../src/ui/views/decision/decision-link.tsx';
import { LogsPanel } from '../../../../src/ui/views/logs/logs-panel.tsx';
import { act } from '../../act.ts';
import { drawForTest, texts } from '../../with-key.ts';

function Side() {
  const cursor = usePlayground((playground) => playground.cursor);
  return (
    <>
      <LogsPanel />
      {cursor !== undefined && <EventDecisionLink index={cursor} />}
      <SideTabs sheet={undefined} />
    </>
  );
}

/** n1 has won term 1, and committed its no-op. */
async function drawElection() {
  const screen = await drawForTest(<Side />);
  const { store, actions } = screen.playground;
  await screen.control.reset({ nodes: 3, seed: 1, config: { manualElections: true } });
  await screen.playTo(10);
  await screen.control.act({ type: 'time-out-now', node: 'n1' });
  await screen.playTo(1_000);
  const waitForTab = () => screen.until(() => screen.root.querySelector('.node-panel'));
  return {
    screen,
    all: (selector: string) => texts(screen.root.querySelectorAll(selector)),
    go: (label: string) => screen.click(screen.root.querySelector(`[aria-label="${label} decision"]`)),
    follow: async (fits: (event: TimelineEvent) => boolean) => {
      await act(async () => actions.rewind(store.getState().timeline.slice().findIndex(fits)));
      await screen.click(screen.root.querySelector('.decision-link'));
      await waitForTab();
    },
    waitForTab,
  };
}

test('a click on a node names it on the tab without opening that, and a killed node has only its disk', async () => {
  const { screen, all, waitForTab } = await drawElection();
  const { actions } = screen.playground;
  await act(async () => actions.select({ type: 'node', node: 'n2' }));
  await act(async () => actions.select(undefined));
  expect(all('[role=tab]')).toContain('Node n2');
  expect(all('[role=tab][aria-selected=true]')).toEqual(['Timeline']);
  await screen.control.kill('n2');
  await screen.frame();
  await act(async () => actions.show('node'));
  await waitForTab();
  expect(all('.node-variables dd')).toEqual(['currentTerm 1', 'votedFor n1']);
});

test('a vote is not saved yet at its decision, and its write has no card of its own', async () => {
  const { screen, all, follow, go } = await drawElection();
  await follow(({ event }) => event.type === 'message-sent' && event.to === 'n2');
  const changes = ['currentTerm 0 → 1', 'votedFor none → n1'];
  expect(all('[data-unsaved]')).toEqual(changes);
  expect(screen.text('.node-summary')).toBe('follower · term and vote not saved yet');
  expect(all('.log-note')).toHaveLength(2);
  await go('Later');
  expect(all('[data-unsaved]')).toEqual([]);
  expect(screen.text('.decision-card h2')).toBe('n2 appends entry 1');
  await go('Earlier');
  expect(all('[data-unsaved]')).toEqual(changes);
});

test('a candidate has its votes, and a leader its indexes beside the logs until the tab closes', async () => {
  const { screen, all, follow } = await drawElection();
  await follow(({ event }) => event.type === 'became-candidate');
  expect(screen.text('.node-summary')).toContain('candidate · votes: n1');
  await follow(({ event }) => event.type === 'commit-advanced');
  expect(all('.log-indexes > span')).toEqual(expect.arrayContaining(['n1’s matchIndex 0 → 1', 'n1’s matchIndex 0']));
  expect(all('.log-compared')).toHaveLength(2);
  await act(async () => screen.playground.actions.show('timeline'));
  await screen.frame();
  expect(all('.log-indexes, .log-compared')).toEqual([]);
});

test('a heartbeat that changed nothing opens by its message, and the arrows skip the others', async () => {
  const { screen, follow, go } = await drawElection();
  await follow(({ atUs, event }) => atUs > 800_000 && event.type === 'message-sent' && event.to === 'n3');
  expect(screen.text('.decision-card h2')).toMatch(/^n3 /);
  expect(screen.text('.decision-arrows')).toMatch(/^0\.8/);
  await go('Earlier');
  expect(screen.playground.store.getState().shownUs).toBeLessThan(300_000);
});

test('a second vote for the same node is not saved by the first', async () => {
  const { screen, all, follow } = await drawElection();
  await screen.control.act({ type: 'restart', node: 'n1' });
  await screen.playTo(2_000);
  await screen.control.act({ type: 'time-out-now', node: 'n1' });
  await screen.playTo(2_200);
  await follow(({ atUs, event }) => atUs > 2_000_000 && event.type === 'vote-cast');
  expect(all('[data-unsaved]')).toEqual(['currentTerm 1 → 2', 'votedFor n1 → n1']);
  expect(screen.text('.node-summary')).toContain('term and vote not saved yet');
});

test('a note about the end of a log goes when that log grows', async () => {
  const { screen, all, follow } = await drawElection();
  const inspection = inspectionOf(screen.playground.store);
  await follow(({ event }) => event.type === 'vote-cast');
  const { compared } = inspection.getState();
  expect(all('.log-note')).toEqual(['is empty', 'is empty']);
  await follow(({ event }) => event.type === 'became-leader');
  await act(async () => inspection.setState({ compared, progress: undefined }));
  expect(all('.log-note')).toEqual(['is empty']);
});

test('an old decision has its age and no marks, until its moment is shown', async () => {
  const { screen, all, waitForTab } = await drawElection();
  await act(async () => screen.playground.actions.show('node'));
  await waitForTab();
  expect(screen.text('.decision-card h2')).toMatch(/^Earlier: n1 /);
  expect(screen.text('.decision-arrows')).toMatch(/^9\d\d ms ago/);
  expect(all('mark')).toEqual([]);
  await screen.click(screen.root.querySelector('.decision-arrows button'));
  expect(screen.text('.decision-card h2')).toMatch(/^n1 /);
  expect(all('mark')).not.toEqual([]);
});
