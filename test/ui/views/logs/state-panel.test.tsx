// @vitest-environment happy-dom
import { describe, expect, test } from 'vitest';
import { StatePanel } from '../../../../src/ui/views/logs/state-panel.tsx';
import { drawForTest, leaderIn, removeFollower, texts, withKey } from '../../with-key.ts';

describe('the data', () => {
  test('an empty panel says what will appear and how', async () => {
    const screen = await drawForTest(<StatePanel />);
    expect(screen.text('.state-summary')).toContain('No keys. Committed writes appear here.');
  });

  test('explains why it is empty after a restart of all nodes', async () => {
    const drawn = await withKey(<StatePanel />);
    const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
    await drawn.control.act({ type: 'power-failure', nodes, clients: true });
    await drawn.control.act({ type: 'power-return', nodes });
    await drawn.frame();
    expect(drawn.text('.state-summary')).toContain('no node knows how much of its log is committed');
    await drawn.playTo(3_500);
    expect(drawn.text('.state-summary')).toContain('agree on 1 key');
    expect(texts(drawn.root.querySelectorAll('.state-row .state-cell'))).toEqual(['5', '5', '5', '5', '5']);
  });

  test('reports that all nodes agree, with one row per key and one column per node', async () => {
    const drawn = await withKey(<StatePanel />);
    expect(drawn.text('.state-summary')).toBe('All 5 running nodes agree on 1 key.');
    expect(texts(drawn.root.querySelectorAll('.state-row .state-cell'))).toEqual(['5', '5', '5', '5', '5']);
    for (const node of ['n1', 'n2', 'n3']) await drawn.control.kill(node);
    await drawn.frame();
    expect(drawn.text('.state-summary')).toMatch(/^Both running nodes agree/);
  });

  test('shows the write that follows the deletion of the last key', async () => {
    const drawn = await withKey(<StatePanel />);
    void drawn.control.delete('x');
    await drawn.playTo(2_500);
    expect(drawn.text('.state-summary')).toBe('No keys. Committed writes appear here.');
    void drawn.control.set('a', '1');
    await drawn.playTo(3_000);
    expect(drawn.text('.state-summary')).toBe('All 5 running nodes agree on 1 key.');
  });

  test('does not count a paused node as running', async () => {
    const drawn = await withKey(<StatePanel />);
    await drawn.control.pauseNode('n2');
    await drawn.frame();
    expect(drawn.text('.state-summary')).toBe('All 5 nodes agree on 1 key. n2 is paused.');
  });

  test('shows only the keys that start with the text in the head of the column', async () => {
    const drawn = await withKey(<StatePanel />);
    const write = drawn.control.set('name', 'Sam');
    await drawn.playTo(3_000);
    await write;
    await drawn.type(drawn.root.querySelector('.state-prefix'), 'na');
    expect(texts(drawn.root.querySelectorAll('.state-row .state-key'))).toEqual(['name']);
    expect(drawn.text('.state-summary')).toBe('1 of 2 keys start with “na”.');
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
    expect(drawn.text('.state-summary')).toBe(`${behind} differs from ${leader} in 1 key.`);
    const marked = [...drawn.root.querySelectorAll('.state-cell.old')];
    expect(texts(marked)).toEqual(['missing']);
  });

  test('a removed node is named, and not compared with the others', async () => {
    const drawn = await withKey(<StatePanel />);
    const removed = await removeFollower(drawn);
    const write = drawn.control.set('x', '6');
    await drawn.playTo(4_000);
    await write;
    await drawn.frame();
    expect(drawn.root.querySelectorAll('.state-cell.old, .state-cell.wrong')).toHaveLength(0);
    expect(drawn.text('.state-head > .down')).toBe(`${removed}, removed`);
    expect(drawn.text('.state-summary')).toBe(`All 4 running nodes agree on 1 key. ${removed} is removed.`);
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

  test('a value that a node has not yet replaced is marked as old, and a key is whole', async () => {
    const drawn = await withKey(<StatePanel />);
    await drawn.control.isolate(leaderIn(drawn) === 'n1' ? 'n2' : 'n1');
    void drawn.control.set('x', '8');
    await drawn.playTo(2_400);
    void drawn.control.set('user:42', 'Ada');
    await drawn.playTo(2_800);
    expect(texts(drawn.root.querySelectorAll('.state-key'))).toEqual(['user:42', 'x']);
    expect(texts(drawn.root.querySelectorAll('.state-cell.old'))).toEqual(['missing', '5old']);
  });
});
