import { expect, test } from 'vitest';
import type { ClusterControl } from '../../../../src/play/control/cluster-control.ts';
import { speedInWords } from '../../../../src/play/control/clock-speed.ts';
import { parseCommandLine } from '../../../../src/play/control/commands/parse.ts';
import { runCommand } from '../../../../src/play/control/commands/run.ts';
import { describeAction } from '../../../../src/core/timeline/describe/describe-action.ts';
import { createSimulatedCluster } from '../../../support/simulated-cluster.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Runs lines one after another on a simulated cluster with a leader. Returns the answer to each line. */
async function transcript(lines: readonly string[]): Promise<readonly string[]> {
  const control = createSimulatedCluster({ seed: 11 });
  await control.advanceTo(1_000);
  const said: string[] = [];
  for (const line of lines) said.push(await say(control, line));
  await control.dispose();
  return said;
}

/** The answer to a line. If the line is an action, the actions that the run has gained precede it in brackets. */
async function say(control: ClusterControl, line: string): Promise<string> {
  const parsed = parseCommandLine(line, nodes);
  if ('error' in parsed) return parsed.error;
  const { length } = (await control.run()).actions;
  const answer = runCommand(control, parsed.command).catch((error: unknown) => `! ${(error as Error).message}`);
  if (parsed.command.type === 'operation') {
    const { clock } = await control.status();
    await control.advanceTo(clock.nowUs / 1_000 + 6_000);
  }
  const text = await answer;
  if (parsed.command.type !== 'action' && parsed.command.type !== 'several-nodes') return text;
  const done = (await control.run()).actions.slice(length).map(({ action }) => `[${describeAction(action)}]`);
  return [...done, text].join(' ').trim();
}

test('attach does not repeat the token of an address that is pasted', async () => {
  const control = createSimulatedCluster({ seed: 11 });
  const attached: string[] = [];
  const done = () => Promise.resolve();
  const attach = (address: string): Promise<void> => {
    attached.push(address);
    return done();
  };
  const address = 'http://127.0.0.1:4101/#token=secret';
  const switcher = {
    attach,
    detach: done,
    join: done,
    leave: done,
    showFile: done,
    closeFile: done,
    isAttached: false,
    hosted: () => expect.unreachable(),
  };
  const said = await runCommand(control, { type: 'attach', address, token: undefined }, switcher);
  expect(attached).toEqual([address]);
  expect(said).toBe('Attached to the real cluster at http://127.0.0.1:4101/.');
  await control.dispose();
});

test('every operation reports its result', async () => {
  const lines = ['x=5', 'get x', 'append x 7', 'cas x 5 6', 'cas x 57 6', 'cas y none 1', 'del x', 'get x', '"a b"=""'];
  expect(await transcript(lines)).toEqual([
    'x is 5.',
    'x is 5.',
    'x is 57.',
    'Nothing was written: x is 57.',
    'x is 6.',
    'y is 1.',
    'x is deleted.',
    'x does not exist.',
    '"a b" is "".',
  ]);
});

test('an action has no echo, and an undo reports what it did', async () => {
  const dead = ['kill 3', 'kill 3', 'restore 3', 'copy 3', 'restore 3', 'undo', 'undo', 'undo'];
  const lines = [...dead, 'cut 1 > 2', 'cut 4 5', 'heal', 'split 1 2 | 3 4 5', 'heal', 'isolate 2'];
  expect(await transcript(lines)).toEqual([
    '[kill n3]',
    '! n3 is down already.',
    '! The disk of n3 has no backup.',
    '[back up the disk of n3]',
    '[restore the disk of n3 from its backup]',
    'Undone: restore the disk of n3 from its backup.',
    'Undone: back up the disk of n3.',
    'Undone: kill n3.',
    '[cut n1→n2]',
    '[cut n4–n5]',
    '[heal all cuts]',
    '[split n1 n2 | n3 n4 n5]',
    '[heal all cuts]',
    '[isolate n2]',
  ]);
});

test('settings of links, disks and the clock get their values', async () => {
  const lines = ['latency 20 10', 'loss 12.5% on 1 2', 'duplicate 5%', 'disk 50 on 2', 'speed 1/10', 'pause', 'undo'];
  expect(await transcript(lines)).toEqual([
    '[set all links to 20 ± 10 ms latency]',
    '[set n1–n2 to 12.5 % loss]',
    '[set all links to 5 % duplication]',
    '[set the disk latency of n2 to 50 ms]',
    'The clock runs at 1/10 of real time.',
    'The clock is paused.',
    'Undone: set the disk latency of n2 to 50 ms.',
  ]);
});

test('timeouts that are too short for the heartbeat or the latency are reported with the numbers', async () => {
  const lines = [
    'timing 60-120 on 3',
    'timing 40-80 on 3',
    'timing 150-300',
    'latency 60',
    'timing 1000-1000',
    'timing 1000-2000',
    'timing 1000-2000',
  ];
  expect(await transcript(lines)).toEqual([
    '[set the election timeout of n3 to 60–120 ms] The election timeout (from 60 ms) is shorter than two heartbeat intervals (50 ms each): one lost heartbeat starts an election.',
    '[set the election timeout of n3 to 40–80 ms] The election timeout (from 40 ms) is not longer than the heartbeat interval (50 ms): followers start elections while the leader runs.',
    '[set the election timeout of all nodes to 150–300 ms]',
    '[set all links to 60 ms latency] The election timeout (from 150 ms) is close to the 123 ms that a message, a disk write and the answer take, so elections can fail and repeat. The paper recommends ten times as much (§5.6).',
    '[set the election timeout of all nodes to 1,000–1,000 ms] The election timeouts (1,000 to 1,000 ms) are too close together: nodes become candidates at the same time, and their votes split. Let each node draw from a wider range, for example 1,000 to 2,000 ms (§5.2).',
    '[set the election timeout of all nodes to 1,000–2,000 ms]',
    '! The nodes use these times already.',
  ]);
});

test('a write without a majority is reported as failed or unknown', async () => {
  const [, , , said] = await transcript(['kill 1', 'kill 2', 'kill 3', 'x=1']);
  expect(said).toMatch(/^set x 1 (failed: |may or may not happen: )/);
});

test('a step reports its event as the timeline does', async () => {
  const said = await transcript(['step', 'step']);
  expect(said).toEqual([
    "n3 acknowledges n2's heartbeat: matches up to index 1.",
    "n1 acknowledges n2's heartbeat: matches up to index 1.",
  ]);
});

test.each([
  [0.001, '1/1000 of real time'],
  [0.1, '1/10 of real time'],
  [0.34, '1/2.9 of real time'],
  [1, 'real time'],
  [20, '20 times real time'],
])('a speed of %f is written as %s', (speed, words) => {
  expect(speedInWords(speed)).toBe(words);
});

test('snapshot is refused if it would change nothing', async () => {
  const control = createSimulatedCluster({ seed: 11 });
  expect(await say(control, 'snapshot 3')).toBe('! n3 has applied nothing that a snapshot could hold.');
  await control.advanceTo(1_000);
  expect(await say(control, 'snapshot 3')).toBe('[take a snapshot on n3]');
  expect(await say(control, 'snapshot 3')).toBe('! n3 has applied nothing since its last snapshot, up to index 1.');
});

test('transfer makes another node the leader, and is refused without a leader', async () => {
  const control = createSimulatedCluster({ seed: 11 });
  expect(await say(control, 'transfer 3')).toBe('! No leader, so there is no leadership to transfer.');
  await control.advanceTo(1_000);
  const { leader = 'n1' } = await control.status();
  const other = nodes.find((node) => node !== leader) ?? 'n2';
  expect(await say(control, `transfer ${leader}`)).toBe(`! ${leader} is the leader already.`);
  expect(await say(control, `transfer ${other}`)).toBe(`Leadership transfer to ${other} started.`);
  await control.advanceTo(1_200);
  expect((await control.status()).leader).toBe(other);
  const { actions } = await control.run();
  expect(actions.map(({ action }) => action)).toEqual([{ type: 'transfer', from: leader, to: other }]);
  await control.undo();
  expect((await control.status()).leader).toBe(leader);
  await control.dispose();
});

test('a split says that it replaces earlier cuts', async () => {
  const [first, second] = await transcript(['split 1 | 2 3', 'split 2 | 1 3']);
  expect(first).not.toContain('earlier');
  expect(second).toMatch(/ The split replaces the earlier cuts\.$/);
});

test('kill and revive take several nodes or all, and say what they did', async () => {
  expect(
    await transcript([
      'revive all',
      'kill 1 9',
      'kill 1, n4',
      'kill 1 2',
      'kill all',
      'kill all',
      'revive 2 3',
      'revive ALL',
      'undo',
      'revive all',
    ]),
  ).toEqual([
    '! No node is down.',
    'There is no node “9”: the nodes are n1 to n5.',
    '[kill n1] [kill n4]',
    '[kill n2] ! You killed only n2. n1 is down already.',
    '[kill n3] [kill n5]',
    '! All nodes are down already.',
    '[revive n2] [revive n3]',
    '[revive n1] [revive n4] [revive n5]',
    'Undone: revive 3 nodes.',
    '[revive n1] [revive n4] [revive n5]',
  ]);
});
