// @vitest-environment happy-dom
import { act } from 'react';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { leaderOf } from '../../src/cluster/cluster-control.ts';
import { ClockBar } from '../../src/ui/features/clock/clock-bar.tsx';
import { PaletteOpener } from '../../src/ui/shell/palette-opener.tsx';
import { MAX_LISTED } from '../../src/ui/features/palette/palette-items.ts';
import { ClientPanel } from '../../src/ui/features/client/client-panel.tsx';
import { LogsPanel } from '../../src/ui/views/logs/logs-panel.tsx';
import { describeOutcome } from '../../src/ui/views/requests/request-words.ts';
import { StatePanel } from '../../src/ui/views/logs/state-panel.tsx';
import { EventsPanel } from '../../src/ui/views/events/events-panel.tsx';
import { drawScreen, type TestScreen } from './screen.tsx';

let screen: TestScreen | undefined;
afterEach(async () => {
  await screen?.dispose();
  screen = undefined;
});

/** A cluster that has elected a leader, with `x=5` committed and applied everywhere. */
async function withKey(part: Parameters<typeof drawScreen>[0]): Promise<TestScreen> {
  screen = await drawScreen(part);
  await screen.playTo(1_000);
  const outcome = screen.control.set('x', '5');
  await screen.playTo(2_000);
  await outcome;
  await screen.frame();
  return screen;
}

const leaderIn = ({ playground }: TestScreen): string => leaderOf(playground.store.getState().view) ?? 'none';

async function removeFollower(drawn: TestScreen): Promise<string> {
  const follower = leaderIn(drawn) === 'n1' ? 'n2' : 'n1';
  const removal = drawn.control.removeNode(follower);
  await drawn.playTo(3_000);
  await removal;
  await drawn.frame();
  return follower;
}

const texts = (elements: Iterable<Element>): readonly (string | null)[] =>
  [...elements].map(({ textContent }) => textContent);
const names = (elements: Iterable<Element>): readonly (string | null)[] =>
  [...elements].map((element) => element.getAttribute('aria-label'));

describe('the logs', () => {
  test('an empty panel says what will appear and how', async () => {
    screen = await drawScreen(<LogsPanel />);
    expect(screen.text('.panel-foot')).toContain('Entries appear here when there is a leader');
  });

  test('each node has a row with its entries, and committed entries have no marks for uncommitted or volatile ones', async () => {
    const { root } = await withKey(<LogsPanel />);
    const rows = [...root.querySelectorAll('.log-row')];
    expect(rows).toHaveLength(5);
    for (const row of rows) {
      expect(names(row.querySelectorAll('.log-cell'))).toEqual(['no-op, term 1', 'x=5, term 1']);
      expect(texts(row.querySelectorAll('.log-cell'))).toEqual(['1no-op', '1x=5']);
      expect(row.querySelectorAll('.uncommitted, .volatile, .gone')).toHaveLength(0);
    }
  });

  test('the match index of each follower is marked in the row of that follower, not in that of the leader', async () => {
    const drawn = await withKey(<LogsPanel />);
    const leader = leaderIn(drawn);
    const marked = [...drawn.root.querySelectorAll('.log-row:has([data-mark="match"])')];
    expect(marked.map((row) => row.getAttribute('data-node'))).toEqual(
      ['n1', 'n2', 'n3', 'n4', 'n5'].filter((id) => id !== leader),
    );
  });

  test('an entry that only an isolated leader has is dashed, and struck out when another leader overwrites it', async () => {
    const drawn = await withKey(<LogsPanel />);
    const old = leaderIn(drawn);
    await drawn.control.isolate(old);
    // The client sends this write to the old leader, which cannot replicate it.
    const isolatedWrite = drawn.control.set('lost', '1');
    await drawn.playTo(2_060);
    const oldRow = (): Element | null => drawn.root.querySelector(`[data-node="${old}"]`);
    expect(names(oldRow()?.querySelectorAll('.uncommitted') ?? [])).toEqual(['lost=1, term 1']);
    await drawn.playTo(4_000);
    await drawn.control.heal();
    await drawn.playTo(4_300);
    expect(names(oldRow()?.querySelectorAll('.gone') ?? [])).toContain('lost=1, term 1');
    await drawn.playTo(9_000);
    expect(oldRow()?.querySelectorAll('.gone')).toHaveLength(0);
    await isolatedWrite;
  });

  test('the leader’s row has a mark per follower, and the tooltip of its name shows the progress of each', async () => {
    const drawn = await withKey(<LogsPanel />);
    const leader = leaderIn(drawn);
    const row = drawn.root.querySelector('.log-row:has(.log-progress)');
    expect(row?.getAttribute('data-node')).toBe(leader);
    const marks = [...(row?.querySelectorAll('.progress-mark') ?? [])];
    expect(marks.map((mark) => mark.getAttribute('data-state'))).toEqual(Array(4).fill('replicate'));
    const grid = drawn.root.querySelector('.log-grid');
    await drawn.press(grid, 'Home');
    await drawn.press(grid, 'ArrowLeft');
    for (let row = 1; row < Number(leader.slice(1)); row++) await drawn.press(grid, 'ArrowDown');
    for (let frames = 0; frames < 3; frames++) await drawn.frame();
    expect(grid?.getAttribute('aria-activedescendant')).toBe(`log-${leader}-0`);
    const lines = texts(document.querySelectorAll('.panel-tip span'));
    expect(lines).toHaveLength(4);
    expect(lines[0]).toMatch(/^n\d: matches up to 2, next index 3; 0 of 256 appends in flight\.$/);
  });

  test('a follower that does not reply is shown as probed in its own row and in that of the leader', async () => {
    screen = await drawScreen(<LogsPanel />);
    await screen.control.reset({ nodes: 3, seed: 7, config: { maxInflightMessages: 2, probeSilent: true } });
    await screen.playTo(1_000);
    const leader = leaderIn(screen);
    const away = leader === 'n2' ? 'n3' : 'n2';
    await screen.control.isolate(away);
    const write = screen.control.set('x', '1');
    await screen.playTo(2_000);
    await write;
    await screen.frame();
    expect(screen.text(`[data-node="${leader}"] .log-progress`)).toContain(`${away}: probe`);
    expect(screen.root.querySelector(`[data-node="${away}"] .log-next`)?.classList).toContain('probe');
  });

  test('the row of a node that is down is marked and labelled', async () => {
    const drawn = await withKey(<LogsPanel />);
    await drawn.control.kill('n2');
    await drawn.frame();
    expect(drawn.text('.log-row.down .log-name')).toContain('down');
  });

  test('committed entries stay committed on nodes that are down, and an entry that only one of them has does not', async () => {
    const drawn = await withKey(<LogsPanel />);
    const old = leaderIn(drawn);
    await drawn.control.isolate(old);
    const isolatedWrite = drawn.control.set('lost', '1', { node: old });
    await drawn.playTo(2_060);
    await drawn.control.kill(old);
    // The next leader commits another entry at the same index.
    await drawn.playTo(9_000);
    await isolatedWrite;
    for (const id of ['n1', 'n2', 'n3', 'n4', 'n5']) if (id !== old) await drawn.control.kill(id);
    await drawn.frame();
    expect(drawn.root.querySelectorAll('.log-row.down .log-cell')).toHaveLength(15);
    expect(names(drawn.root.querySelectorAll('.uncommitted'))).toEqual(['lost=1, term 1']);
  });

  test('a removed node is marked as removed', async () => {
    const drawn = await withKey(<LogsPanel />);
    await removeFollower(drawn);
    expect(drawn.text('.log-row.down .log-role')).toBe('removed');
  });

  test('arrow keys select an entry and explain it', async () => {
    const drawn = await withKey(<LogsPanel />);
    const grid = drawn.root.querySelector('.log-grid');
    await drawn.press(grid, 'End');
    await drawn.frame();
    await drawn.frame();
    await drawn.press(grid, 'Home');
    await drawn.press(grid, 'ArrowRight');
    for (let frames = 0; frames < 3; frames++) await drawn.frame();
    expect(grid?.getAttribute('aria-activedescendant')).toBe('log-n1-2');
    const tip = document.querySelector('.panel-tip')?.textContent;
    expect(tip).toContain('set x to 5');
    expect(tip).toContain('committed, and all nodes know it');
  });
});

describe('the state', () => {
  test('an empty panel says what will appear and how', async () => {
    screen = await drawScreen(<StatePanel />);
    expect(screen.text('.empty')).toContain('No keys yet. Type x=5');
  });

  test('explains why it is empty after a restart of all nodes', async () => {
    const drawn = await withKey(<StatePanel />);
    const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
    await drawn.control.act({ type: 'power-failure', nodes, clients: true });
    await drawn.control.act({ type: 'power-return', nodes });
    await drawn.frame();
    expect(drawn.text('.empty')).toContain('no node knows how much of its log is committed');
    await drawn.playTo(3_500);
    expect(drawn.root.querySelector('.empty')).toBeNull();
    expect(texts(drawn.root.querySelectorAll('.state-row .state-cell'))).toEqual(['5', '5', '5', '5', '5']);
  });

  test('reports that all nodes agree, with one row per key and one column per node', async () => {
    const drawn = await withKey(<StatePanel />);
    expect(drawn.text('.panel-foot')).toBe('All 5 running nodes agree on 1 key.');
    expect(texts(drawn.root.querySelectorAll('.state-row .state-cell'))).toEqual(['5', '5', '5', '5', '5']);
    for (const node of ['n1', 'n2', 'n3']) await drawn.control.kill(node);
    await drawn.frame();
    expect(drawn.text('.panel-foot')).toMatch(/^Both running nodes agree/);
  });

  test('shows only the keys that start with the text in the head of the column', async () => {
    const drawn = await withKey(<StatePanel />);
    const write = drawn.control.set('name', 'Sam');
    await drawn.playTo(3_000);
    await write;
    await drawn.type(drawn.root.querySelector('.state-prefix'), 'na');
    expect(texts(drawn.root.querySelectorAll('.state-row .state-key'))).toEqual(['name']);
    expect(drawn.text('.panel-foot')).toBe('1 of 2 keys start with “na”.');
  });

  test('differences are marked, and the nodes that differ are named', async () => {
    const drawn = await withKey(<StatePanel />);
    const leader = leaderIn(drawn);
    const behind = leader === 'n1' ? 'n2' : 'n1';
    await drawn.control.isolate(behind);
    const write = drawn.control.set('y', '6');
    await drawn.playTo(2_800);
    await write;
    await drawn.frame();
    expect(drawn.text('.panel-foot')).toBe(
      `Compared with ${leader} (most entries applied): ${behind} differs in 1 key.`,
    );
    const marked = [...drawn.root.querySelectorAll('.state-cell.differs')];
    expect(names(marked)).toEqual(['missing']);
  });

  test('a removed node is named, and not compared with the others', async () => {
    const drawn = await withKey(<StatePanel />);
    const removed = await removeFollower(drawn);
    const write = drawn.control.set('x', '6');
    await drawn.playTo(4_000);
    await write;
    await drawn.frame();
    expect(drawn.root.querySelectorAll('.state-cell.differs')).toHaveLength(0);
    expect(drawn.text('.state-head > .down')).toBe(`${removed}, removed`);
    expect(drawn.text('.panel-foot')).toBe(`All 4 running nodes agree on 1 key. ${removed} is removed.`);
  });

  test('markup in keys and values is shown as text', async () => {
    const drawn = await withKey(<StatePanel />);
    const write = drawn.control.set('<b>k</b>', '<img src=x onerror=alert(1)>');
    await drawn.playTo(3_000);
    await write;
    await drawn.frame();
    expect(drawn.root.querySelector('.state-grid img, .state-grid b')).toBeNull();
    expect(texts(drawn.root.querySelectorAll('.state-key'))).toContain('<b>k</b>');
  });
});

describe('the client', () => {
  const field = ({ root }: TestScreen): HTMLInputElement | null => root.querySelector('.command-line input');

  test('Enter runs a line, and its request is listed with its outcome', async () => {
    screen = await drawScreen(<ClientPanel />);
    await screen.playTo(1_000);
    await screen.type(field(screen), 'x=5');
    await screen.press(field(screen), 'Enter');
    expect(field(screen)?.value).toBe('');
    expect(screen.text('.request.pending .request-name')).toBe('set x 5');
    await screen.playTo(2_000);
    expect(screen.text('.request.committed .request-outcome')).toMatch(/^committed at index 2 by n\d/);
    expect(screen.text('.said')).toBe('x is 5.');
  });

  test('a request asks to press Play only while the clock is paused', async () => {
    const drawn = await drawScreen(<ClientPanel />);
    screen = drawn;
    // No request ends without a majority.
    for (const node of ['n1', 'n2', 'n3']) await drawn.control.kill(node);
    await drawn.type(field(drawn), 'x=5');
    await drawn.press(field(drawn), 'Enter');
    expect(drawn.text('.said')).toBe('Sent: set x 5. The clock is paused: press Play.');
    await act(() => drawn.control.play());
    await drawn.frame();
    expect(drawn.text('.said')).toBe('Sent: set x 5.');
  });

  test('an invalid line is answered with one sentence, and stays in the field', async () => {
    screen = await drawScreen(<ClientPanel />);
    await screen.type(field(screen), 'kil 3');
    await screen.press(field(screen), 'Enter');
    expect(screen.text('.said.problem')).toBe('Unknown command “kil”. Did you mean kill?');
    expect(field(screen)?.value).toBe('kil 3');
  });

  test('a refused command shows the reason that the cluster gives', async () => {
    screen = await drawScreen(<ClientPanel />);
    await screen.playTo(1_000);
    for (const line of ['kill 3', 'kill 3']) {
      await screen.type(field(screen), line);
      await screen.press(field(screen), 'Enter');
    }
    expect(screen.text('.said.problem')).toBe('n3 is down already.');
  });

  test('the answer to a line disappears with the cluster that it was about', async () => {
    const drawn = await drawScreen(<ClientPanel />);
    screen = drawn;
    await drawn.playTo(1_000);
    await drawn.type(field(drawn), 'kill 3');
    await drawn.press(field(drawn), 'Enter');
    expect(drawn.text('.said')).toBe('Done: kill n3.');
    await act(() => drawn.control.reset({ seed: 2 }));
    await drawn.frame();
    expect(drawn.text('.said')).toMatch(/^Read, write or inject faults/);
  });

  test('Tab completes a line, and arrow keys go through earlier lines', async () => {
    screen = await drawScreen(<ClientPanel />);
    await screen.playTo(1_000);
    await screen.type(field(screen), 'rev');
    expect(texts(screen.root.querySelectorAll('.offer-label'))).toEqual(['revive NODE']);
    await screen.press(field(screen), 'Tab');
    expect(field(screen)?.value).toBe('revive ');
    await screen.press(field(screen), 'Tab');
    expect(field(screen)?.value).toBe('revive 1');
    for (const line of ['get a', 'get b']) {
      await screen.type(field(screen), line);
      await screen.press(field(screen), 'Enter');
    }
    await screen.press(field(screen), 'ArrowUp');
    await screen.press(field(screen), 'ArrowUp');
    expect(field(screen)?.value).toBe('get a');
    await screen.press(field(screen), 'ArrowDown');
    expect(field(screen)?.value).toBe('get b');
  });

  test('a compare-and-set that finds another value reports that value', async () => {
    const drawn = await withKey(<ClientPanel />);
    await drawn.type(field(drawn), 'cas x 6 7');
    await drawn.press(field(drawn), 'Enter');
    await drawn.playTo(3_000);
    expect(drawn.text('.said')).toBe('Nothing was written: x is 5.');
    expect(drawn.text('.request-result')).toBe('not written: is 5');
  });

  test('a request without a majority ends as unknown, with that word', async () => {
    const drawn = await withKey(<ClientPanel />);
    const leader = leaderIn(drawn);
    for (const id of ['n1', 'n2', 'n3', 'n4', 'n5']) if (id !== leader) await drawn.control.kill(id);
    await drawn.type(field(drawn), 'x=8');
    await drawn.press(field(drawn), 'Enter');
    await drawn.playTo(8_000);
    expect(drawn.text('.request.unknown .request-outcome')).toMatch(/^unknown: /);
  });

  test('a write whose entry was overwritten says so, and that the client does not know it', async () => {
    const drawn = await withKey(<ClientPanel />);
    const leader = leaderIn(drawn);
    await drawn.control.isolate(leader);
    const write = drawn.control.set('x', '7', { node: leader });
    await drawn.playTo(9_000);
    await write;
    await drawn.frame();
    const outcome = (): string | undefined => drawn.text('.request.unknown .request-outcome');
    // The isolated node still has the entry.
    expect(outcome()).toMatch(/^unknown: .*may still be applied/);
    await drawn.control.heal();
    await drawn.playTo(10_000);
    expect(outcome()).toBe('unknown to the client; its entry was overwritten');
    expect(drawn.root.querySelector('.request.unknown')?.getAttribute('title')).toMatch(
      /may still be applied.*\nIts entry was overwritten\. The client cannot know that\.$/,
    );
  });

  test('a lost write is no longer called possible, and its outcome and the search lead to its deletion', async () => {
    const drawn = await withKey(
      <>
        <ClientPanel />
        <EventsPanel />
      </>,
    );
    const leader = leaderIn(drawn);
    await drawn.control.isolate(leader);
    await drawn.type(field(drawn), `x=7 on ${leader}`);
    await drawn.press(field(drawn), 'Enter');
    await drawn.playTo(9_000);
    expect(drawn.text('.said')).toContain('may or may not happen');
    await drawn.control.heal();
    await drawn.playTo(10_000);
    expect.soft(drawn.text('.said')).toContain('was overwritten');
    for (const text of ['x=7', 'overwritten', `${leader} x=7 deletes`]) {
      await drawn.type(drawn.root.querySelector('[type=search]'), text);
      expect.soft(drawn.text('.events')).toContain(`${leader} deletes entr`);
    }
    await drawn.click(drawn.root.querySelector('.request-outcome'));
    expect(drawn.text('.explained strong')).toContain(`${leader} deletes entr`);
  });

  test('an action that is undone is no longer called done', async () => {
    const drawn = await withKey(<ClientPanel />);
    await drawn.type(field(drawn), 'kill n2');
    await drawn.press(field(drawn), 'Enter');
    await drawn.playTo(2_100);
    expect(drawn.text('.said')).toBe('Done: kill n2.');
    await drawn.control.undo();
    await drawn.frame();
    expect(drawn.text('.said')).not.toContain('Done');
  });

  test('a request that needed a second attempt says why', async () => {
    const drawn = await withKey(<ClientPanel />);
    const leader = leaderIn(drawn);
    expect(leader).not.toBe('n1');
    expect(drawn.text('.request-outcome')).toBe(
      `committed at index 2 by ${leader}; n1 was not the leader, it named ${leader}`,
    );
  });

  test('a pending request shows how long it has waited, also if a later one has ended', async () => {
    const drawn = await withKey(<ClientPanel />);
    const leader = leaderIn(drawn);
    await drawn.control.isolate(leader);
    const isolatedWrite = drawn.control.set('x', '7', { node: leader });
    await drawn.playTo(2_100);
    const read = drawn.control.get('x', { mode: 'stale', node: leader === 'n1' ? 'n2' : 'n1' });
    await drawn.playTo(2_200);
    await read;
    await drawn.frame();
    expect(texts(drawn.root.querySelectorAll('.request')).join()).toMatch(/^get x.*set x 7/);
    expect(drawn.text('.request.pending .request-latency')).toBe('for 200 ms');
    await drawn.playTo(9_000);
    await isolatedWrite;
  });

  test('a lease read in a cluster without leases says why it was answered otherwise', async () => {
    const drawn = await withKey(<ClientPanel />);
    await drawn.type(field(drawn), 'get x via lease');
    await drawn.press(field(drawn), 'Enter');
    await drawn.playTo(3_000);
    expect(drawn.text('.said')).toBe('x is 5. Read via read-index at index 2, because the leader held no lease.');
    expect(drawn.text('.request-outcome')).toBe(
      `read via read-index at index 2 by ${leaderIn(drawn)}, because the leader held no lease`,
    );
  });

  test('a write that etcd refuses is not called committed', () => {
    const request = {
      requestId: 'r1',
      client: 'c1',
      operation: { type: 'set', key: 'x', value: '5' },
      submittedUs: 0,
      endedUs: 1_000,
      outcome: { type: 'committed', index: 0, result: { type: 'refused', message: 'etcd refused it: no space.' } },
      node: 'n1',
      attempts: 1,
      retryReason: undefined,
      forwardedTo: undefined,
    } as const;
    expect(describeOutcome(request)).toBe('refused by n1');
  });

  test('help lists every command, and closes', async () => {
    screen = await drawScreen(<ClientPanel />);
    await screen.type(field(screen), 'help');
    await screen.press(field(screen), 'Enter');
    expect(screen.root.querySelectorAll('.command-help li').length).toBeGreaterThan(20);
    await screen.click(screen.root.querySelector('.command-help-head button'));
    expect(screen.root.querySelector('.requests')).not.toBeNull();
  });
});

describe('the command palette', () => {
  const input = (): Element | null => document.querySelector('.palette-input');
  const lines = () => [...document.querySelectorAll('.palette-list button')];

  // This test must be the first one in this file that loads the palette, so that loading takes some time.
  test('keeps what is typed while it loads, without an effect on the page', async () => {
    const drawn = await drawScreen(
      <>
        <ClockBar />
        <PaletteOpener />
      </>,
    );
    screen = drawn;
    const { playing } = (await drawn.control.status()).clock;
    act(() => {
      document.body.dispatchEvent(
        new KeyboardEvent('keydown', { key: 'k', ctrlKey: true, bubbles: true, cancelable: true }),
      );
    });
    expect(input()).toBeNull();
    act(() => {
      for (const key of [' ', 'h', 'e', 'x', 'Backspace', 'a']) {
        document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true }));
      }
    });
    await act(() => vi.dynamicImportSettled());
    await drawn.frame();
    expect(input()).toHaveProperty('value', ' hea');
    expect((await drawn.control.status()).clock.playing).toBe(playing);
    await drawn.press(input(), 'Escape');
  });

  test('opens with Ctrl-K, finds commands by name, and runs the selected one', async () => {
    screen = await drawScreen(<PaletteOpener />);
    await screen.playTo(1_000);
    await screen.press(document.body, 'k', { ctrlKey: true });
    await screen.type(input(), 'kill n3');
    expect(texts(lines())[0]).toContain('kill n3');
    await screen.press(input(), 'Enter');
    await screen.frame();
    expect(screen.playground.store.getState().view.world.machines['n3']?.status).toBe('down');
    expect(input()).toBeNull();
  });

  test('offers to reset the panels before it offers a new cluster, which saves the present run', async () => {
    screen = await drawScreen(<PaletteOpener />);
    await screen.playTo(1_000);
    await screen.control.kill('n3');
    await screen.press(document.body, 'k', { ctrlKey: true });
    await screen.type(input(), 'reset');
    expect(texts(lines())).toEqual(['Reset the sizes of the panelsPage', 'resetStart a new cluster']);
    const replaceRun = vi.spyOn(screen.playground.actions, 'replaceRun');
    await screen.click(lines()[1] ?? null);
    await vi.waitFor(() => expect(replaceRun).toHaveBeenCalledOnce());
  });

  test('finds breakpoints by that word', async () => {
    screen = await drawScreen(<PaletteOpener />);
    await screen.press(document.body, 'k', { ctrlKey: true });
    await screen.type(input(), 'breakpoint');
    expect(texts(lines()).join()).toMatch(/Pause when a leader is elected.*Remove all breakpoints/);
  });

  test('explains a word of the glossary', async () => {
    screen = await drawScreen(<PaletteOpener />);
    await screen.press(document.body, 'k', { ctrlKey: true });
    await screen.type(input(), 'No-op');
    expect(document.querySelector('.palette-none')?.textContent).toContain('An entry without a command');
  });

  test(`lists at most ${MAX_LISTED} commands`, async () => {
    screen = await drawScreen(<PaletteOpener />);
    await screen.playTo(1_000);
    await screen.press(document.body, 'k', { ctrlKey: true });
    expect(lines()).toHaveLength(MAX_LISTED);
  });

  test('shows the reason for a command that is impossible, and does not run it', async () => {
    screen = await drawScreen(<PaletteOpener />);
    await screen.playTo(1_000);
    await screen.press(document.body, 'k', { ctrlKey: true });
    await screen.type(input(), 'heal all');
    const [line] = lines();
    expect(line?.getAttribute('aria-disabled')).toBe('true');
    expect(line?.querySelector('.palette-note')?.textContent).toMatch(/\.$/);
    await screen.press(input(), 'Enter');
    expect(input()).not.toBeNull();
  });
});
