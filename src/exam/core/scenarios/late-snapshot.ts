import { type Director, NotApplicable } from '../director.ts';
import { endOf } from '../program/node-state.ts';
import { logAfter } from '../situations/logs.ts';
import { snapshotBeforeLaterTerm } from '../situations/snapshots.ts';
import { commit, elect, exchange, is, restart, sends, settle, showLogs, until } from './moves.ts';
import type { Scenario } from './scenario.ts';
import { completesSnapshot } from './snapshots.ts';

function lastIndexOfFollower({ play }: Director): number {
  return endOf(logAfter(play.steps.filter(({ node }) => node === 'n3'))).index;
}

/**
 * n3 gets a snapshot that ends with the last entry of one term, when it already has an entry of the next term. It must keep that
 * entry (Figure 13, rule 6). A node that compares the snapshot with the wrong entry is right only while both have the same term.
 *
 * The new leader knew before its election that the snapshot's entries are committed, so each of its AppendEntries tells n3.
 * n3 would then ignore the snapshot. Only a restart makes it forget its commit index.
 */
export const lateSnapshot: Scenario = {
  id: 'keeps-a-later-term-after-a-snapshot',
  title: 'Keeps the entries of a later term after a late snapshot',
  section: 'Figure 13',
  aim: 'snapshot-drops-entries',
  situation: snapshotBeforeLaterTerm,
  nodes: 3,
  play: (director) => {
    if (!director.subject.has.crashes) throw new NotApplicable('no node saves anything, so none can restart');
    elect(director, 'n1');
    settle(director);
    director.connect(['n1', 'n2']);
    commit(director, 'n1', 1);
    const { commit: index } = director.stateOf('n1');

    // Without acknowledgements, n2 still believes that n3 lacks the entry of n1.
    director.drop(({ rpc }) => rpc.kind === 'append-reply' && rpc.isSuccess && lastIndexOfFollower(director) >= index);
    elect(director, 'n2', ['n3']);
    director.write('n2');
    const hasLaterEntry = (): boolean => lastIndexOfFollower(director) > index;
    if (!hasLaterEntry()) until(director, hasLaterEntry, 'n2 sent no entry of its own term before n3 answered');
    // Some nodes save and answer from their timer.
    director.runClocks('n2', 'n3');
    director.wait(director.subject.heartbeatMs + director.latencyMs);
    director.runClocks('n2');

    // Any further AppendEntries would give n3 the commit index again.
    director.drop(is('append', 'n2', 'n3'));
    exchange(director);
    const { term } = director.stateOf('n2');
    restart(director, 'n3');
    if (director.stateOf('n3').term > term) throw new NotApplicable('n3 begins a new term at its start');
    if (director.stateOf('n3').commit >= index) throw new NotApplicable('n3 keeps its commit index in a restart');
    const steps = director.watch();
    const sendsSnapshot = sends(completesSnapshot(director, 'n2'));
    director.act({ type: 'snapshot', node: 'n2' });
    if (!steps().some(sendsSnapshot)) until(director, sendsSnapshot, 'n2 sent no snapshot');
    exchange(director);
    showLogs(director, 'n3');
  },
};
