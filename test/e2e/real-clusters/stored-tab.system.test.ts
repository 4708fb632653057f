import { expect, it } from 'vitest';
import { unpackMachines } from '../../promises/machines.ts';
import { listReleasesWith } from '../../promises/releases.ts';
import { getStatus } from '../support/playground.ts';
import { openCalmPlayground } from './calm-page.ts';

// See test/promises/README.md.

it.each(listReleasesWith('tab-storage.json'))(
  'the node that $name stored in a tab returns with its log, and serves its keys',
  async (release) => {
    const { keys, tabNode, tabLastIndex } = release.expected.hosted;
    const { port, startHost, startGuest } = await unpackMachines(release);
    await startHost();
    const { page } = await openCalmPlayground({
      path: `http://127.0.0.1:${port}/`,
      storage: release.read('tab-storage.json'),
    });
    const readTab = async (): Promise<object> => {
      const { clock, nodes } = await getStatus(page);
      return { member: clock.real?.member, node: nodes.find(({ id }) => id === tabNode) };
    };
    // Without the guest there is no leader, so the entries can only come from the tab's own database.
    await expect
      .poll(readTab, { interval: 330 })
      .toMatchObject({ member: tabNode, node: { lastLogIndex: tabLastIndex } });
    await startGuest();
    await expect.poll(readTab, { interval: 330 }).toMatchObject({ node: { store: keys } });
  },
);
