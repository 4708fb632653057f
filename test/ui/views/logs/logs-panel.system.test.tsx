// @vitest-environment happy-dom
import { describe, expect, test } from 'vitest';
import { LogsPanel } from '../../../../src/ui/views/logs/logs-panel.tsx';
import { drawForTest, leaderIn, removeFollower, texts, withKey } from '../../with-key.ts';
import { act } from '../../act.ts';

describe('the logs', () => {
  test('an empty panel says what will appear and how', async () => {
    const screen = await drawForTest(<LogsPanel />);
    expect(screen.text('.log-empty')).toContain('Entries appear here when a leader appends them');
  });

  test('each node has a row with its entries, and committed entries have no marks for uncommitted or volatile ones', async () => {
    const { root } = await withKey(<LogsPanel />);
    const rows = [...root.querySelectorAll('.log-row')];
    expect(rows).toHaveLength(5);
    for (const row of rows) {
      expect(texts(row.querySelectorAll('.log-cell'))).toEqual(['1no-op', '1x=5']);
      expect(row.querySelectorAll('.uncommitted, .volatile, .gone')).toHaveLength(0);
    }
  });

  test('each row has the term and the commit index, and a line explains the dashed entries of a restarted node', async () => {
    const drawn = await withKey(<LogsPanel />);
    const id = leaderIn(drawn) === 'n1' ? 'n2' : 'n1';
    const read = () => [
      ...texts(drawn.root.querySelectorAll(`[data-node=${id}] > :is(.log-terms, .log-commits)`)),
      drawn.text('.log-foot > p'),
    ];
    const legend = 'Filled: known to be committed.';
    expect(read()).toEqual(['1', '2', legend]);
    await drawn.control.kill(id);
    await drawn.playTo(2_100);
    expect(read()).toEqual(['1', '–', legend]);
    await drawn.control.revive(id);
    await drawn.frame();
    expect(read()).toEqual(['1', '0', `${id} restarted, and must learn what is committed.`]);
    await drawn.playTo(2_600);
    expect(read()).toEqual(['1', '2', legend]);
  });

  test('a trace that tells no log has a dash for the commit index, and counts no entries', async () => {
    const drawn = await drawForTest(<LogsPanel />);
    const { store } = drawn.playground;
    const file = { origin: 'program', invariants: ['election-safety'] } as never;
    await act(async () => store.setState({ clock: { ...store.getState().clock, file } }));
    expect(drawn.text('[data-node=n1] > .log-commits')).toBe('–');
    expect(drawn.text('[data-node=n1] .visually-hidden')).toBe('follower, term 0');
    expect(drawn.text('.log-empty')).toBe('This file does not tell the logs.');
  });

  test('a real node that was down before the page attached has no term', async () => {
    const drawn = await drawForTest(<LogsPanel />);
    await drawn.control.kill('n1');
    await drawn.playTo(1_000);
    const read = () => [drawn.text('[data-node=n1] > .log-terms'), drawn.text('[data-node=n1] .visually-hidden')];
    expect(read()).toEqual(['0', 'down, term 0, 0 entries']);
    const { store } = drawn.playground;
    await act(async () => store.setState({ clock: { ...store.getState().clock, real: { unsupported: {} } as never } }));
    expect(read()).toEqual(['–', 'down']);
    expect(drawn.text('[data-node=n2] > .log-terms')).toBe(String(store.getState().view.nodes['n2']?.term));
  });

  test('an entry that only an isolated leader has is dashed, and struck out when another leader overwrites it', async () => {
    const drawn = await withKey(<LogsPanel />);
    const old = leaderIn(drawn);
    await drawn.control.isolate(old);
    // The client sends this write to the old leader, which cannot replicate it.
    const isolatedWrite = drawn.control.set('lost', '1');
    await drawn.playTo(2_060);
    const oldRow = (): Element | null => drawn.root.querySelector(`[data-node="${old}"]`);
    expect(texts(oldRow()?.querySelectorAll('.uncommitted') ?? [])).toEqual(['1lost=1']);
    await drawn.playTo(4_000);
    await drawn.control.heal();
    await drawn.playTo(4_300);
    expect(texts(oldRow()?.querySelectorAll('.gone') ?? [])).toContain('1lost=1');
    await drawn.playTo(9_000);
    expect(oldRow()?.querySelectorAll('.gone')).toHaveLength(1);
    await drawn.playTo(36_000);
    expect(oldRow()?.querySelectorAll('.gone')).toHaveLength(0);
    await isolatedWrite;
  });

  test('the tooltip of the leader’s name shows the progress of each follower', async () => {
    const drawn = await withKey(<LogsPanel />);
    const leader = leaderIn(drawn);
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

  test('a follower that does not reply is shown as probed in its own row', async () => {
    const screen = await drawForTest(<LogsPanel />);
    await screen.control.reset({ nodes: 3, seed: 7, config: { maxInflightMessages: 2, probeSilent: true } });
    await screen.playTo(1_000);
    const leader = leaderIn(screen);
    const away = leader === 'n2' ? 'n3' : 'n2';
    await screen.control.isolate(away);
    const write = screen.control.set('x', '1');
    await screen.playTo(2_000);
    await write;
    await screen.frame();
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
    expect(texts(drawn.root.querySelectorAll('.uncommitted'))).toEqual(['1lost=1']);
  });

  test('a removed node is marked as removed', async () => {
    const drawn = await withKey(<LogsPanel />);
    await removeFollower(drawn);
    expect(drawn.text('.log-row.down .log-name')).toContain('removed');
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

  test('keys and values are whole, so that similar writes differ', async () => {
    const drawn = await withKey(<LogsPanel />);
    const writes = [
      drawn.control.set('grade', 'A'),
      drawn.control.set('grade', 'B'),
      drawn.control.set('user:42', 'Ada'),
    ];
    await drawn.playTo(3_000);
    await Promise.all(writes);
    const cells = texts(drawn.root.querySelectorAll('[data-node=n1] .log-cell'));
    expect(cells).toEqual(expect.arrayContaining(['1grade=A', '1grade=B', '1user:42=Ada']));
  });

  test('a new entry lands and then locks, and the entries that were there do neither', async () => {
    const drawn = await withKey(<LogsPanel />);
    const leader = leaderIn(drawn);
    const row = drawn.root.querySelector(`[data-node=${leader}]`);
    const changes = () =>
      [...(row?.querySelectorAll('.log-cell') ?? [])].map((cell) => cell.getAttribute('data-change'));
    await act(async () => {
      for (const cell of row?.querySelectorAll('.log-cell') ?? []) {
        cell.dispatchEvent(new Event('animationend', { bubbles: true }));
      }
    });
    await drawn.control.act({ type: 'set-disk', nodes: undefined, latency: { meanMs: 80, spreadMs: 0 } });
    const write = drawn.control.set('y', '6');
    await drawn.playTo(2_050);
    expect(changes()).toEqual([null, null, 'lands']);
    await drawn.playTo(2_500);
    await write;
    expect(changes()).toEqual([null, null, 'locks']);
  });

  test('under load they show the newest entry and the commits without animations, and show where a shorter log ends', async () => {
    const drawn = await drawForTest(<LogsPanel />);
    await drawn.playTo(500);
    await drawn.control.act({ type: 'set-disk', nodes: undefined, latency: { meanMs: 100, spreadMs: 1 } });
    await drawn.control.setLoad({ clients: 10, intervalMs: 50, readShare: 0 });
    await drawn.playTo(1_500);
    const follower = leaderIn(drawn) === 'n1' ? 'n2' : 'n1';
    await drawn.control.kill(follower);
    await drawn.playTo(2_500);
    const { nodes } = drawn.playground.store.getState().view;
    const ends = [...drawn.root.querySelectorAll('.log-head')].map((head) => Number(head.getAttribute('data-to')));
    const places = Object.values(nodes).flatMap(({ base, log, commitIndex }) => [base.index + log.size, commitIndex]);
    expect(ends).toEqual(expect.arrayContaining(places.filter((index) => index > 0)));
    expect(drawn.root.querySelector('.log-fold')).not.toBeNull();
    expect(drawn.root.querySelector('[data-animated]')).toBeNull();
  });

  test('a request that is in the log twice is marked as a duplicate the second time, and an equal new request is not', async () => {
    const drawn = await withKey(<LogsPanel />);
    const old = leaderIn(drawn);
    void drawn.control.set('x', '5');
    const countCopies = (): number => drawn.root.querySelectorAll('.log-cell[data-index="3"]').length;
    for (let atMs = 2_002; countCopies() < 2 && atMs < 2_200; atMs += 2) await drawn.playTo(atMs);
    await drawn.control.kill(old);
    await drawn.playTo(4_500);
    const cells = drawn.root.querySelectorAll(`[data-node=${leaderIn(drawn)}] .log-cell > :not(.log-term)`);
    expect(texts(cells)).toEqual(['no-op', 'x=5', 'x=5', 'no-op', 'x=5', 'duplicate']);
  });
});
