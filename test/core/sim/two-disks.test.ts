import { describe, expect, it } from 'vitest';
import { playChecked } from '../../../src/core/sim/fuzz/play-checked.ts';
import { playRun } from '../../../src/core/sim/simulator.ts';
import { pasteLines, startFreshCluster } from '../../support/by-hand-scenarios.ts';

async function play(script: string) {
  const control = await startFreshCluster();
  await pasteLines(control, script.split(/[;\n]\s*/));
  const run = await control.run();
  await control.dispose();
  const events = playRun(run);
  const list = (type: string) =>
    events.filter(({ event }) => event.type === type).map(({ actor, event }) => ({ actor, ...event }));
  return { failure: playChecked(run).failure, list };
}

const withNewDisk = (nodes: number): string =>
  `reset nodes ${nodes}; by-hand on; timeout 1; deliver all; x=1; deliver all; kill ${nodes}; copy ${nodes}; wipe ${nodes}; revive ${nodes}`;

describe('A replaced node that starts from its unchanged first disk', () => {
  it('does not count the vote for its new disk, so the acknowledged write stays', async () => {
    const { failure, list } = await play(`${withNewDisk(3)}; replace 3; deliver all; x=2; deliver all
      timeout 3; deliver RequestVote 3>2; hold 2>3; drop all
      kill 3; restore 3; revive 3; timeout 3; drop all; deliver held 2>3
      restart 2; timeout 2; deliver all; get x via read-index on 2; deliver all`);
    expect(failure).toBeUndefined();
    expect(list('message-ignored')).toContainEqual(expect.objectContaining({ actor: 'n3', rule: 'own-disk' }));
    expect(list('became-leader').map(({ actor }) => actor)).toEqual(['n1', 'n2']);
    expect(list('read-answered')).toMatchObject([{ value: '2' }]);
  });

  // The promotion reaches only the new disk, and a copy of the append before it waits for the old one.
  const newDiskWins = `${withNewDisk(4)}; replace 4; deliver 1>4; deliver 4>1; duplicate 1>4; hold newest 1>4
    deliver 1>2; deliver 1>3; deliver 2>1; deliver 3>1; cut 1 2; cut 1 3; deliver all
    timeout 4; deliver RequestVote 4>2; deliver RequestVote 4>3; deliver RequestVoteReply 2>4; deliver RequestVoteReply 3>4; drop all`;
  const oldDiskAsks = `kill 4; restore 4; revive 4; heal; deliver held 1>4; drop all
    timeout 4; deliver RequestVote 4>2; deliver RequestVote 4>3; deliver RequestVoteReply 2>4; deliver RequestVoteReply 3>4`;

  it.each([
    ['run on', ''],
    ['have restarted', 'restart 2; restart 3;'],
  ])('does not win the term of its new disk, if the voters %s', async (_, between) => {
    const { failure, list } = await play(`${newDiskWins}; ${between} ${oldDiskAsks}`);
    expect(failure).toBeUndefined();
    expect(list('became-leader')).toMatchObject([{ actor: 'n1' }, { actor: 'n4', term: 2 }]);
    const refusal = { candidate: 'n4', term: 2, granted: false, rule: 'vote-taken' };
    expect(list('vote-cast').slice(-2)).toMatchObject([refusal, refusal]);
  });
});
