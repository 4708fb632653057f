// @vitest-environment happy-dom
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { addNodeItems, leaveJointAction, membershipActions } from '../../../../src/ui/views/actions/action-list.ts';
import { headlineOf } from '../../../../src/play/narration/moment/headline.ts';
import { describeMembership } from '../../../../src/play/narration/moment/member-notes.ts';
import { nodeFacts } from '../../../../src/ui/views/stage/node-facts.ts';
import { explainPlace } from '../../../../src/ui/views/logs/log-details.tsx';
import type { View } from '../../../../src/core/timeline/view/view.ts';
import { Drawing } from './drawing.tsx';
import { drawScreen, type TestScreen } from '../../screen.tsx';

let screen: TestScreen;
beforeEach(async () => {
  screen = await drawScreen(<Drawing />);
  await screen.playTo(1_000);
});
afterEach(() => screen.dispose());

const view = (): View => screen.playground.store.getState().view;
const mark = (node: string): Element | null => screen.root.querySelector(`[data-node=${node}]`);
const offered = (node: string): readonly string[] =>
  membershipActions(view(), node).map(({ label, reason }) => (reason === undefined ? label : `(${label}) ${reason}`));
const facts = (node: string): string => {
  const shown = view().nodes[node];
  if (shown === undefined) throw new Error(`There is no ${node}.`);
  return [...describeMembership(view(), shown), ...nodeFacts(shown, view().world.machines[node], view().atUs)].join(
    ' ',
  );
};
async function advanceBy(ms = 400): Promise<void> {
  await screen.playTo(view().atUs / 1_000 + ms);
}

describe('The ring', () => {
  it('marks learners and nodes that are not members', async () => {
    await screen.control.addNode();
    await advanceBy();
    expect(mark('n6')?.getAttribute('data-membership')).toBe('voter');
    await screen.control.addNode({ voter: false });
    await advanceBy();
    await screen.control.act({ type: 'start-node', node: 'n8' });
    await advanceBy();
    expect(mark('n7')?.getAttribute('data-membership')).toBe('learner');
    expect(mark('n7')?.querySelector('.node-learning')).not.toBeNull();
    expect(mark('n7')?.querySelector('desc')?.textContent).toMatch(/, learner, /);
    expect(mark('n8')?.getAttribute('data-membership')).toBe('outsider');
    expect(mark('n8')?.querySelector('desc')?.textContent).toMatch(/, not a member, /);
  });

  it('names both majorities of a joint configuration, and marks the voters of each', async () => {
    await screen.control.changeMembers(['n1', 'n2', 'n6'], { autoLeave: false });
    await advanceBy();
    expect(headlineOf(screen.playground.store.getState()).detail).toBe(
      'Joint: it needs 3 of 5 old and 2 of 3 new voters.',
    );
    const halves = (node: string): readonly (string | null)[] =>
      [...(mark(node)?.querySelectorAll('.joint-half') ?? [])].map((half) => half.getAttribute('class'));
    expect(halves('n1')).toEqual(['joint-half old', 'joint-half']);
    expect(halves('n4')).toEqual(['joint-half old']);
    expect(halves('n6')).toEqual(['joint-half']);
    expect(facts('n6')).toContain('Votes only in the new configuration. It needs 3 of');
    await screen.control.leaveJoint();
    await advanceBy(100);
    expect(screen.root.querySelector('.joint-half')).toBeNull();
  });
});

describe('The menus', () => {
  it('offer the possible membership changes of a node, with the reason if one is refused', async () => {
    expect(offered('n2')).toEqual(['Demote to learner', 'Remove from cluster']);
    expect(leaveJointAction(view())).toEqual([]);
    await screen.control.addNode({ voter: false });
    await screen.frame();
    expect(offered('n6')).toEqual([
      '(Promote to voter) The previous change is not committed yet.',
      '(Remove from cluster) The previous change is not committed yet.',
    ]);
    // A new node waits for its turn.
    expect(addNodeItems(view()).map(({ reason }) => reason)).toEqual([undefined, undefined]);
    await advanceBy();
    expect(offered('n6')).toEqual(['Promote to voter', 'Remove from cluster']);
    expect(addNodeItems(view())).toEqual([
      { label: 'Add a node', voter: true, reason: undefined },
      { label: 'Add a learner', voter: false, reason: undefined },
    ]);
    await screen.control.removeNode('n6');
    await advanceBy(100);
    expect(offered('n6')).toEqual(['Add as voter', 'Add as learner']);
    await screen.control.changeMembers(['n1', 'n2', 'n3'], { autoLeave: false });
    await advanceBy();
    expect(leaveJointAction(view()).map(({ label, reason }) => [label, reason])).toEqual([
      ['Leave the joint configuration', undefined],
    ]);
  });

  it('advise to wait if the leader is cut off from a majority, and name no force', async () => {
    const { leader = '' } = await screen.control.status();
    const [n1 = '', n2 = '', n3 = '', n4 = ''] = view().world.nodes.filter((id) => id !== leader);
    const reasons = (): readonly unknown[] => addNodeItems(view()).map(({ reason }) => reason);
    await screen.control.act({
      type: 'split',
      groups: [
        [leader, n1],
        [n2, n3, n4],
      ],
    });
    await screen.frame();
    const wait = `${leader} is cut off from the majority. Wait until that side has elected a leader.`;
    expect(reasons()).toEqual([wait, wait]);
    expect(offered(n1)).toContain(`(Remove from cluster) ${wait}`);
    await advanceBy(1_500);
    expect(reasons()).toEqual([undefined, undefined]);
  });

  it('advise to restore contact if no side has a majority', async () => {
    const { leader = '' } = await screen.control.status();
    const [n1 = '', n2 = '', n3 = '', n4 = ''] = view().world.nodes.filter((id) => id !== leader);
    await screen.control.act({ type: 'split', groups: [[leader, n1], [n2, n3], [n4]] });
    await screen.frame();
    expect(addNodeItems(view())[0]?.reason).toBe(
      `${n2}, ${n3} and ${n4} do not answer, so no majority would be left; restore contact with one of them first.`,
    );
  });

  it('refuse membership changes without a leader', async () => {
    await screen.control.reset({ nodes: 3 });
    await screen.frame();
    const description = 'No leader. Only a leader can change the membership.';
    expect(offered('n2')).toEqual([`(Demote to learner) ${description}`, `(Remove from cluster) ${description}`]);
    expect(addNodeItems(view()).map(({ reason }) => reason)).toEqual([description, description]);
  });
});

describe('The tooltips', () => {
  it('describe the membership of a node', async () => {
    expect(facts('n2')).toContain('One of 5 voters; a majority is 3.');
    await screen.control.addNode({ voter: false });
    await advanceBy();
    expect(facts('n6')).toContain('Receives the log as a learner (thesis §4.2.1).');
    expect(facts('n6')).not.toContain('Election timer');
    await screen.control.act({ type: 'start-node', node: 'n7' });
    await screen.frame();
    expect(facts('n7')).toContain('Not a member. Waits for a leader that adds it.');
    const leader = (await screen.control.status()).leader ?? 'n1';
    const other = leader === 'n2' ? 'n3' : 'n2';
    await screen.control.removeNode(other);
    await advanceBy(60);
    expect(facts(other)).toContain('Removed from the cluster. Voters in its own configuration');
    expect(mark(other)?.getAttribute('data-membership')).toBe('removed');
    await screen.control.kill(other);
    await advanceBy();
    expect(facts(other)).toBe('Removed from the cluster.');
    expect(mark(other)?.querySelector('.node-role')?.textContent).toBe('Removed');
  });

  it('say that a node with a new disk does not count, and offer to re-admit it', async () => {
    const { control } = screen;
    const { leader } = await control.status();
    const lost = leader === 'n2' ? 'n3' : 'n2';
    await control.kill(lost);
    await control.emptyDisk(lost);
    await control.revive(lost);
    await advanceBy();
    expect(mark(lost)?.querySelector('desc')?.textContent).toMatch(/, other disk, /);
    expect(facts(lost)).toContain('neither votes nor counts');
    expect(offered(lost)).toEqual(['Re-admit with this disk', 'Remove from cluster']);
    await control.replaceNode(lost);
    await advanceBy(10);
    expect(mark(lost)?.getAttribute('data-membership')).toBe('joining');
    await advanceBy();
    expect(mark(lost)?.getAttribute('data-membership')).toBe('voter');
  });

  it('offer to force a change after which no majority answers, with its risk', async () => {
    const { control } = screen;
    const { leader } = await control.status();
    const [n1 = '', n2 = '', n3 = ''] = view().world.nodes.filter((id) => id !== leader);
    await control.kill(n1);
    await control.kill(n2);
    await screen.frame();
    const forced = membershipActions(view(), n3).find(({ label }) => label === 'Remove from cluster by force');
    expect(forced).toMatchObject({
      reason: undefined,
      risk: `Nothing commits until one of ${n1} and ${n2} answers, not even the reverse change.`,
    });
    expect(offered(n3)).toContain(
      `(Remove from cluster) ${n1} and ${n2} do not answer, so no majority would be left; restore contact with one of them first.`,
    );
    await control.removeNode(n3, { force: true });
  });

  it('say that no node can be re-admitted if too many disks are lost', async () => {
    const { control } = screen;
    const { leader } = await control.status();
    const [n1 = '', n2 = '', n3 = ''] = view().world.nodes.filter((id) => id !== leader);
    for (const node of [n1, n2, n3]) {
      await control.kill(node);
      await control.emptyDisk(node);
      await control.revive(node);
    }
    await advanceBy(20);
    expect(offered(n1)).toContain(
      `(Re-admit with this disk) ${n2} and ${n3} lost their disks too, so no majority would be left.`,
    );
  });

  it('list the members of a configuration in a log', async () => {
    await screen.control.addNode({ voter: false });
    await advanceBy();
    expect(explainPlace(view(), 'n6', 2)[0]).toBe(
      'Entry 2 of term 1: configuration: voters n1, n2, n3, n4 and n5; learner n6',
    );
  });
});
