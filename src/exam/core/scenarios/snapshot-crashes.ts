// A snapshot and the log after it belong together. If a node saves them one after the other, a crash in the second save
// leaves a disk that has entries twice or not at all. That shows when the restarted node names its last entry, or applies one.

import type { NodeId } from '../../../core/raft/types.ts';
import { type Director, NotApplicable } from '../director.ts';
import { rpcIn, snapshotIn, type Step } from '../program/step.ts';
import { atRestart, type Situation } from '../situations/situation.ts';
import { commit, crashInSave, elect, forgetLeader, is, sends, showLogs, until } from './moves.ts';
import type { Scenario } from './scenario.ts';
import { leaveBehind } from './snapshots.ts';

/** A node can save in a later step than the one that gives it the snapshot. */
function crashInSaveOf(words: string, givesSnapshot: (step: Step) => boolean): Situation {
  return atRestart(words, (last, { earlier }) => {
    if (!last.isCutShort) return false;
    const steps = earlier(last.node);
    const given = steps.map(givesSnapshot).lastIndexOf(true);
    return given !== -1 && !steps.slice(given, -1).some(({ outputs }) => outputs.some(({ type }) => type === 'save'));
  });
}

const appliesOnLeader = ({ node, outputs }: Step): boolean =>
  node === 'n1' && outputs.some(({ type }) => type === 'apply');

function needDisk({ subject }: Director): void {
  if (!subject.has.crashes) throw new NotApplicable('no node saves anything, so none can restart');
}

/** n1 leads. The node crashes in its first save after `giveSnapshot`, and starts again. */
function crashWithSnapshot(director: Director, node: NodeId, giveSnapshot: () => void): void {
  const steps = director.watch();
  const revive = crashInSave(director, node);
  giveSnapshot();
  if (!steps().some(({ isCutShort }) => isCutShort)) {
    director.runClocks('n1', node);
    if (!director.waitFor(({ isCutShort }) => isCutShort, 2 * director.subject.electionMs)) {
      throw new NotApplicable('a node does not save when it gets a snapshot');
    }
  }
  // Another snapshot would repair the disk.
  director.connect();
  revive();
  showLogs(director, node);
}

export const snapshotCrashScenarios: readonly Scenario[] = [
  {
    id: 'crashes-in-its-own-snapshot',
    title: 'Survives a crash while it saves its own snapshot',
    section: '§7',
    aim: 'snapshot-not-saved',
    situation: crashInSaveOf(
      'a node crashes while it saves a snapshot of its service',
      (step) => snapshotIn(step) !== undefined,
    ),
    nodes: 3,
    play: (director) => {
      needDisk(director);
      // Some programs compact only as the leader. The entries are of n2, so n1 can neither lose nor add one unnoticed.
      elect(director, 'n2');
      commit(director, 'n2', 2);
      forgetLeader(director, 'n3');
      elect(director, 'n1');
      if (!director.play.steps.some(appliesOnLeader)) commit(director, 'n1', 1);
      crashWithSnapshot(director, 'n1', () => director.act({ type: 'snapshot', node: 'n1' }));
    },
  },
  {
    id: 'crashes-in-an-installed-snapshot',
    title: 'Survives a crash while it saves the leader’s snapshot',
    section: 'Figure 13',
    aim: 'snapshot-not-saved',
    situation: crashInSaveOf(
      'a node crashes while it saves a snapshot of the leader',
      (step) => rpcIn(step)?.kind === 'snapshot',
    ),
    nodes: 3,
    play: (director) => {
      needDisk(director);
      leaveBehind(director);
      const snapshots = director.hold(is('snapshot', 'n1', 'n3'));
      until(director, sends(is('snapshot', 'n1', 'n3')), 'n1 sent no snapshot');
      // Some programs save at each AppendEntries, so those on their way arrive first.
      const appends = director.drop(is('append', 'n1', 'n3'));
      director.wait(director.latencyMs + 1);
      snapshots.end();
      crashWithSnapshot(director, 'n3', () => director.release(snapshots.messages));
      appends.end();
      // n2 has no snapshot, so it sends entries.
      elect(director, 'n2', ['n3']);
      commit(director, 'n2', 1);
    },
  },
];
