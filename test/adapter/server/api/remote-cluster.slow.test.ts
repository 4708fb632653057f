import { afterEach } from 'vitest';
import { describeClusterControl, observeUpdates } from '../../../play/control/acceptance.ts';
import { AttachedNodes, impatientConfig } from './attached-nodes.ts';

const opened: AttachedNodes[] = [];

/** When a busy machine goes on after a pause, the nodes keep their leader. The test asks for the first election. */
const config = { ...impatientConfig, electionTimeoutMs: { min: 3_000, max: 6_000 } };

afterEach(async () => {
  await Promise.all(opened.splice(0).map((nodes) => nodes.end()));
});

describeClusterControl({
  name: 'A cluster of real nodes',
  isReal: true,
  open: async () => {
    const nodes = new AttachedNodes(['n1', 'n2', 'n3'], { node: { config } });
    opened.push(nodes);
    await nodes.startAll();
    const control = await nodes.attach();
    await control.timeOutNow('n1');
    return observeUpdates(control);
  },
});
