import { describe, expect, it } from 'vitest';
import { captionOf } from '../../../src/play/narration/moment/caption.ts';
import { adviseOnChange } from '../../../src/play/narration/moment/change-advice.ts';
import { describeMembership } from '../../../src/play/narration/moment/member-notes.ts';
import { describeDetails, describeProgress } from '../../../src/play/narration/moment/request-status-words.ts';
import { describeSide } from '../../../src/play/narration/moment/side-words.ts';
import { contextOf } from '../../../src/play/narration/narrated.ts';
import { wordCheck } from '../../../src/play/narration/words/checks/check-sentence.ts';
import { thirdPerson } from '../../../src/play/narration/words/voice.ts';
import { pasteLines } from '../../support/by-hand-scenarios.ts';
import { narrateEvents } from '../../support/narrated.ts';
import { readRecordedEvents } from '../../support/recorded-events.ts';
import { printReport, reportOn } from '../../support/reported.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';

// In each of these runs, the usual cause or the usual next step is missing.

const led = (settings = 'seed 1'): string => `reset nodes 3 ${settings}; timeout 1; wait 300ms`;
const byHand = (settings = ''): string => `reset nodes 3 seed 1 ${settings}; by-hand on; timeout 1; deliver all`;

/** The words after these lines of the write box. */
async function play(lines: string) {
  const control = createSimulatedCluster({ seed: 1 });
  const answer = await pasteLines(control, lines.split('; '));
  const [{ config, clock }, run] = [await control.status(), await control.run()];
  const narrated = narrateEvents(await readRecordedEvents(control), config, clock.nowUs);
  await control.dispose();
  const { text, why } = captionOf(narrated);
  return { narrated, answer, text, why: why.join(' '), report: () => printReport(reportOn(run).report) };
}

describe('On the running clock', () => {
  it('a wiped node is not said to be under repair', async () => {
    const { text, why, report } = await play(`${led()}; kill 3; wipe 3; revive 3; wait 1s`);
    expect(text).toBe('n1 ignores n3, because n3 has another disk. Re-admit it with “replace 3”.');
    expect(report()).toContain('n3 had a disk that n1 did not know');
    expect(why + report()).not.toMatch(/go(es)? back/);
  });

  it.each([
    [`${led()}; transfer 3; wait 1s`, 'The leader handed over'],
    [`${led('seed 2')}; pause 3; transfer 3; wait 400ms; resume 3; wait 1s`, 'n3 was told to start its election'],
    [`${led()}; timeout 3; wait 1s`, 'The election timer of n3 was made to expire'],
  ])('no election timeout explains %s', async (lines, advice) => {
    const { narrated, why } = await play(lines);
    const change = narrated.view.leaderChanges.at(-1);
    expect(why).not.toContain('election timeout');
    expect(change && adviseOnChange(narrated, change)).toContain(advice);
  });

  it('the campaigns of two terms are told apart', async () => {
    const { report } = await play(`${led()}; cut 1 3; wait 800ms`);
    expect(report()).toMatch(/ {2}n3 timed out, and started an election\.\s+n3 won term 2/);
    expect(report()).not.toContain('n1 and n3 timed out');
  });

  it('a candidate with a stalled disk is not said to have asked for votes', async () => {
    const start = 'reset nodes 3 seed 1 check-quorum pre-vote; timeout 1; wait 500ms; disk 1000 on 2 3';
    const { text, why } = await play(`${start}; x=1; wait 3500ms`);
    expect(text).toBe('n2 must save its vote first, and its disk takes longer than an election timeout.');
    expect(why).toContain('A disk write of n2 takes 1');
    expect((await play(start)).answer).toContain('is shorter than');
  });

  it('a sole voter is not said to have asked anybody', async () => {
    expect((await play('reset nodes 1 seed 1 pre-vote; wait 500ms')).report()).not.toContain('asked');
  });

  it('the report says that a transfer failed', async () => {
    const failure = `${led()}; pause 3; transfer 3; wait 400ms`;
    expect((await play(failure)).report()).toContain('The transfer timed out, and the leader stayed.');
  });

  it('a read that a node has queued is not said to be accepted by none', async () => {
    const { narrated } = await play(
      'reset nodes 3 seed 1 check-quorum; timeout 1; wait 300ms; split 1 | 2 | 3; get x via read-index; wait 5500ms',
    );
    const [context, read] = [contextOf(narrated), narrated.view.requests.last()];
    expect(read?.outcome?.type === 'failed' && read.outcome.reason).toContain('No node accepted it');
    expect(read && describeProgress(context, read)).toContain('It got no result within');
    expect(read && describeDetails(context, read)).toContain('It got no result within');
  });

  it.each([
    ['1ms', 'Can elect a leader'],
    ['1s', 'Can commit'],
  ])('%s after it lost its leader, the majority has the title “%s”', async (time, title) => {
    const { narrated } = await play(`${led()}; isolate 1; wait ${time}`);
    expect(describeSide(narrated, 'n2', false).verdict).toBe(title);
  });
});

describe('By hand', () => {
  const snapshot = 'x=1; deliver all; snapshot 1';

  it.each([
    [`${snapshot}; add 4; deliver 1>4; deliver 4>1`, 'n1 has discarded entry 1, so it sends its snapshot to n4.'],
    ['kill 2; kill 3; revive all', 'n2 and n3 start from their disks, as followers.'],
    ['isolate 1; heartbeat 1; heal', 'The links can carry messages again.'],
  ])('the caption after %s is “%s”', async (moves, text) => {
    expect((await play(`${byHand()}; ${moves}`)).text).toBe(text);
  });

  it.each([
    ['', 'x=1; kill 2', 'unless they wait for you'],
    ['', 'x=1; cut 1 2', 'unless they wait for you'],
    ['', `${snapshot}; restart 1; timeout 1; deliver all; add 4 learner`, 'Its latest configuration is committed'],
    ['check-quorum', 'members 1 4 5', 'A new member, and each member after an election, first gets that long'],
    ['sabotage joint-consensus-skipped', 'members 1 4 5', 'voters (§6). The broken rule'],
    ['', 'kill 2; wipe 2; revive 2; heartbeat 1; deliver 1>2; deliver 2>1', 'names (thesis §3.8)'],
    ['sabotage learner-counted', 'add 4 learner; deliver all; x=1; deliver 1>4; deliver 4>1', '(thesis §4.2.1). The'],
  ])('with “%s”, Why? after %s has “%s”', async (settings, moves, words) => {
    expect((await play(`${byHand(settings)}; ${moves}`)).why).toContain(words);
  });

  it('a leader that demotes itself is not said to receive the log', async () => {
    const { view } = (await play(`${byHand()}; demote 1`)).narrated;
    const node = view.nodes['n1'];
    expect(node && describeMembership(view, node)[0]).toMatch(/^Has no vote, but leads/);
  });
});

it('our own rule for waiting writes is not credited to Raft', () => {
  const values = { duty: 'abandon-writes', result: false } as const;
  const { broken } = wordCheck({ kind: 'duty', values, demanded: true, input: undefined }, thirdPerson);
  expect(broken).toContain('The intact rule demands');
});
