import { parentPort } from 'node:worker_threads';
import { playSeeds } from '../../../core/sim/fuzz/play-seeds.ts';
import { shrink } from '../../../core/sim/fuzz/shrink.ts';
import type { FuzzResult, FuzzTask } from './fuzz-command.ts';

// The entry of a fuzzer thread. It runs one task after the other.
const port = parentPort;
port?.on('message', (task: FuzzTask) => {
  port.postMessage(runTask(task));
});

function runTask(task: FuzzTask): FuzzResult {
  switch (task.type) {
    case 'play':
      return { type: 'played', played: playSeeds(task.share.from, task.share.count, task.options) };
    case 'shrink':
      return { type: 'shrunk', shrunk: shrink(task.found.run, task.found.failure) };
  }
}
