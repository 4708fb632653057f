import type { Sketch } from './sketch.tsx';

/** By the name of the story's file, without its number. */
const sketches: Readonly<Record<string, Sketch>> = {
  'first-election': { nodes: 'F1 F1 C1', hasMessages: true },
  heartbeats: { nodes: 'L1 F1 F1', hasMessages: true },
  'a-write': { nodes: 'L1 F1 F1', logs: '1|1 1|1 1|', hasMessages: true },
  'a-follower-fails': { nodes: 'L1 F1 D', logs: '1111| 1111| 1|' },
  'the-leader-fails': { nodes: 'D L2 F2', logs: '11| 112| 112|' },
  'a-split-vote': { nodes: 'D C2 C2', hasMessages: true },
  'three-against-two': { nodes: 'L1 F1 F2 L2 F2', logs: '1|1 1|1 122| 122| 122|', cuts: [[0, 2]] },
  'three-groups': {
    nodes: 'C3 F3 F3 F2 C2 F2 F4 F4 C4',
    cuts: [
      [0, 3],
      [3, 6],
      [6, 9],
    ],
  },
  'counting-is-not-enough': { nodes: 'L4 F4 F4 F4 D', logs: '1|24 1|2 1|2 1| 1|3' },
  'a-node-joins': { nodes: 'L1 F1 F1 F1', logs: '111| 111| 111| 1|' },
  'a-snapshot': { nodes: 'L1 F1 F1', logs: 'sss1| sss1| 1|', hasMessages: true },
  'a-stale-read': { nodes: 'L1 L2 F2', logs: '11| 1122| 1122|', cuts: [[0, 1]] },
};

/** Returns the picture of a built-in story. A story without one gets a cluster at rest. */
export function sketchOfStory(path: string): Sketch {
  return sketches[path.replace(/^.*\/\d+-|\.yaml$/g, '')] ?? { nodes: 'L1 F1 F1' };
}
