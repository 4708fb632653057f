import type { NodeId } from '../../../core/raft/types.ts';
import type { Director } from '../director.ts';
import type { Step } from '../program/step.ts';
import {
  entriesWaiting,
  lateSnapshotCall,
  restartWithSnapshotWaiting,
  secondSnapshotWaiting,
  snapshotAfterCall,
  snapshotDuringBatch,
} from '../situations/held-service.ts';
import {
  carriesEntries,
  commit,
  elect,
  is,
  need,
  patienceMsOf,
  receives,
  restart,
  sends,
  settle,
  until,
  untilPrompted,
  writeMany,
} from './moves.ts';
import type { Scenario } from './scenario.ts';

// The service of a node is held between two entries, while the cluster goes on.
//
// A correct node may block for that whole time, for example if it sends on applyCh under its lock. So these scripts wait
// only for messages to arrive at such a node, and never for its answers. n1 and n2 are the majority that makes progress.
// The referee judges what the service gets, and the recovery after the release shows whether the node still works.

function awaitHold(director: Director, node: NodeId): void {
  const isHeld = (): boolean => director.play.machineOf(node).service === 'held';
  if (!isHeld()) until(director, isHeld, `${node} gave nothing to its service`);
}

/** n1 commits writes while n3 is cut off. The clock of n3 stands, so that it starts no election. */
function commitWithoutFollower(director: Director, count: number): void {
  director.runClocks('n1');
  director.connect(['n1', 'n2']);
  commit(director, 'n1', count);
  director.connect(director.nodes);
}

/** n3 learns of that many committed entries at once, and its service is held after the first. */
function holdInBatch(director: Director, count: number): void {
  elect(director, 'n1');
  commitWithoutFollower(director, count);
  director.act({ type: 'set-service', node: 'n3', holdAfter: 1 });
  until(director, receives(carriesEntries('n1', 'n3')), 'n1 sent no entries to n3');
  // An applier that polls needs its clock.
  director.runClocks('n1', 'n3');
  awaitHold(director, 'n3');
}

/** n3 gets a snapshot that ends after all of its entries. */
function sendNewSnapshot(director: Director): void {
  commitWithoutFollower(director, 2);
  director.act({ type: 'snapshot', node: 'n1' });
  untilPrompted(director, 'n1', receives(is('snapshot', 'n1', 'n3')), 'n1 sent no snapshot');
  director.runClocks('n1', 'n3');
  director.wait(director.subject.heartbeatMs);
}

function release(director: Director): void {
  director.releaseServices();
  settle(director);
}

/**
 * A call of Snapshot may have replaced only the snapshot on the disk, which a restart shows. But a restart also ends a
 * deadlock. So n3 restarts only after its service has got the new snapshot, and it has answered since. Otherwise the
 * recovery judges n3 as it is.
 */
function releaseAndRestart(director: Director): void {
  const steps = director.watch();
  release(director);
  if (!director.subject.has.crashes) return;
  const patienceMs = patienceMsOf(director.subject);
  const restores = ({ node, outputs }: Step): boolean =>
    node === 'n3' && outputs.some(({ type }) => type === 'restore');
  const hasRestored = steps().some(restores) || director.waitFor(restores, patienceMs);
  const answers = sends(({ from }) => from === 'n3');
  if (hasRestored && director.waitFor(answers, patienceMs)) restart(director, 'n3');
}

export const slowApplyScenarios: readonly Scenario[] = [
  {
    id: 'waits-for-its-service',
    title: 'Applies in order to a slow service',
    section: 'Figure 2',
    aim: 'applies-out-of-order',
    situation: entriesWaiting,
    nodes: 3,
    holdsService: true,
    play: (director) => {
      holdInBatch(director, 4);
      commit(director, 'n1', 2);
      director.act({ type: 'set-service', node: 'n1', holdAfter: 1 });
      writeMany(director, 'n1', 4);
      awaitHold(director, 'n1');
      director.write('n1');
      director.runClocks(...director.nodes);
      director.wait(3 * director.subject.electionMs);
    },
  },
];

export const slowSnapshotScenarios: readonly Scenario[] = [
  {
    id: 'ignores-a-late-snapshot-call',
    title: 'Ignores a late snapshot of its own service',
    section: '§7',
    aim: 'program-fails',
    situation: lateSnapshotCall,
    nodes: 3,
    holdsService: true,
    play: (director) => {
      holdInBatch(director, 1);
      sendNewSnapshot(director);
      director.act({ type: 'snapshot', node: 'n3' });
      releaseAndRestart(director);
    },
  },
  {
    id: 'installs-after-a-snapshot-call',
    title: 'Installs a snapshot just after one of its own service',
    section: '§7',
    aim: 'program-fails',
    situation: snapshotAfterCall,
    nodes: 3,
    holdsService: true,
    play: (director) => {
      // The second entry keeps the applier waiting, and with it any work that Snapshot leaves to the applier.
      holdInBatch(director, 2);
      director.act({ type: 'snapshot', node: 'n3' });
      sendNewSnapshot(director);
      releaseAndRestart(director);
    },
  },
  {
    id: 'installs-during-a-batch',
    title: 'Installs a snapshot while it applies entries',
    section: 'Figure 13',
    aim: 'applies-out-of-order',
    situation: snapshotDuringBatch,
    nodes: 3,
    holdsService: true,
    play: (director) => {
      holdInBatch(director, 4);
      sendNewSnapshot(director);
      commit(director, 'n1', 2);
      release(director);
    },
  },
  {
    id: 'installs-while-a-snapshot-waits',
    title: 'Installs a snapshot while another waits for the service',
    section: 'Figure 13',
    aim: 'snapshot-not-restored',
    situation: secondSnapshotWaiting,
    nodes: 3,
    holdsService: true,
    play: (director) => {
      holdInBatch(director, 1);
      sendNewSnapshot(director);
      sendNewSnapshot(director);
      release(director);
    },
  },
  {
    id: 'restarts-while-a-snapshot-waits',
    title: 'Restarts while a snapshot waits for the service',
    section: 'Figure 13',
    aim: 'snapshot-not-saved',
    situation: restartWithSnapshotWaiting,
    nodes: 3,
    holdsService: true,
    play: (director) => {
      need(director.subject.has.crashes, 'no node saves anything, so none can restart');
      holdInBatch(director, 2);
      sendNewSnapshot(director);
      commit(director, 'n1', 1);
      restart(director, 'n3');
    },
  },
];
