import { describe, expect, it } from 'vitest';
import { type Challenge, parseChallenge } from '../../../src/learn/challenges/challenge.ts';
import { Judge } from '../../../src/learn/challenges/judge.ts';
import { solutionRun, startingRun, trySolution } from '../../../src/learn/challenges/play-challenge.ts';
import { playRun } from '../../../src/core/sim/simulator.ts';

const head = `title: A
summary: B
seed: 1
config: { nodes: 3 }
labels: { x=7: Ann pays 7 }
start: "timeout 1\\nuntil n1 leads\\nx=1\\nuntil x=1 on all\\nuntil answered"
`;

function challengeOf(goal: string, solution: string, more = ''): Challenge {
  return parseChallenge(`${head}goal: [${goal}]\nsolution: [${solution}]\n${more}`);
}

function judge(goal: string, solution: string, more = ''): string {
  const played = trySolution(challengeOf(goal, solution, more), 2_000_000);
  return 'win' in played ? `Won: ${played.win.damage}` : `Lost: ${played.failures[0]?.found}`;
}

describe('The judge', () => {
  it.each([
    ['two leaders', 'isolate 1, timeout 2', 'n1 leads term 1 and n2 leads term 2.'],
    ['another leader', 'transfer 3', 'n3 leads term 2.'],
    ['1 leader change', 'transfer 3', 'The leader changed 1 time, from n1 to n3.'],
    ['term 4', 'isolate 3', 'The highest term is 4.'],
    ['one node down, write committed', 'kill 3, x=7', 'n3 is down. n1 committed the write “Ann pays 7” as entry 3.'],
    ['n3 down, then all nodes up', 'kill 3, revive 3', 'All nodes run.'],
    ['event "becomes a candidate", n2 leads', 'timeout 2', 'An event says "becomes a candidate". n2 leads term 2.'],
    ['event "from leader to follower"', 'timeout 2', 'An event says "from leader to follower".'],
    ['leader', 'kill 1, timeout 2', 'n2 leads term 2.'],
    ['two leaders, then n1 follows', 'isolate 1, until two leaders, heal', 'n1 follows.'],
  ])('finds “%s” after “%s”', (goal, solution, damage) => {
    expect(judge(goal, solution)).toBe(`Won: ${damage}`);
  });

  it.each([
    ['two leaders in one term', 'isolate 1, timeout 2', 'n1 leads term 1 and n2 leads term 2'],
    ['leaders disagree', 'isolate 1, restart 2, restart 3', 'the leaders have the same data'],
    ['two leaders', 'kill 1, timeout 2, until n2 leads, revive 1', 'n2 leads term 2'],
    ['write committed', 'get x', 'no write was committed'],
    ['write overwritten', 'isolate 1, get x on 1, wait 1000ms, heal', 'no write was overwritten'],
    ['acknowledged write lost', 'isolate 1, x=7 on 1, wait 1000ms, heal', 'no acknowledged write was lost'],
    ['acknowledged write lost', 'isolate 1, x=7, until answered, kill 2, kill 3', 'no acknowledged write was lost'],
    ['stale read', 'isolate 3, pause 3, x=2, get x via stale on 3, wait 200ms, resume 3', 'no read was stale'],
    ['stale read via lease', 'isolate 3, x=2, until answered, get x via stale on 3', 'no read via lease was stale'],
    ['no leader for 1s', 'kill 1, timeout 2', 'n2 leads'],
    ['n3 down, then write committed', 'x=2, until answered, kill 3', 'no write was committed'],
    ['x=9 on all', 'kill 1, kill 2, kill 3', 'all nodes are down'],
    ['leader', 'x=2', 'it is true from the start, and must be false first'],
  ])('does not find “%s” after “%s”', (goal, solution, found) => {
    expect(judge(goal, solution)).toBe(`Lost: After the solution, ${found}.`);
  });

  it.each([
    ['forbid: kill', 'does not allow “kill”'],
    ['allow: [cut, heal]', 'does not allow “kill”'],
    ['keep: all nodes up', 'requires that all nodes run, but n1 is down'],
  ])('gives no win to a move that breaks “%s”', (constraint, reason) => {
    expect(judge('no leader', 'kill 1', constraint)).toBe(`Lost: This challenge ${reason}.`);
  });

  it('counts a power failure of nodes and clients as a move', () => {
    const action = { type: 'power-failure', nodes: ['n1', 'n2', 'n3'], clients: true };
    expect(judge('no leader', `'action ${JSON.stringify(action)}'`, 'forbid: kill')).toBe(
      'Lost: This challenge does not allow “kill”.',
    );
  });

  it.each([
    [
      'waits again for what was true before',
      'isolate 1, until two leaders, heal, until n1 follows, wait 200ms, transfer 1, until n1 leads, isolate 1, until two leaders',
      /^Won: n1 leads term 3 and/,
    ],
    ['goes on if it is true from the start', 'until all nodes up, isolate 1, until two leaders', /^Won/],
    ['remembers an incident', 'x=2, until answered, until write committed, isolate 1, until two leaders', /^Won/],
    ['sees the move before it', 'kill 3, until all nodes up', /^Lost: After ten seconds of virtual time, n3 is down/],
  ])('has an until that %s', (_, lines, verdict) => {
    expect(judge('two leaders, pending', `${lines}, get x, heal`)).toMatch(verdict);
  });

  it('counts a duration from its last break, also when all nodes are down', () => {
    const challenge = challengeOf('n1 down for 500ms', 'kill 1, wait 400ms, revive 1, kill 1, kill 2, kill 3');
    expect(trySolution(challenge)).toMatchObject({ moves: 5, win: { atUs: startingRun(challenge).untilUs + 900_000 } });
  });

  it('names the winning event, whatever the batches and the later events', () => {
    const challenge = challengeOf('two leaders', 'isolate 1');
    const startUs = startingRun(challenge).untilUs;
    const events = playRun({ ...solutionRun(challenge), untilUs: 3_000_000 });
    const verdict = new Judge(challenge, startUs).add(events);
    const stepwise = new Judge(challenge, startUs);
    for (const event of events) stepwise.add([event]);
    expect(stepwise.verdict).toEqual(verdict);
    expect(events[(verdict.win?.eventCount ?? 0) - 1]).toMatchObject({
      atUs: verdict.win?.atUs,
      event: { type: 'became-leader', term: 2 },
    });
  });
});

describe('Moves by hand', () => {
  const solution = 'by-hand on, timeout 2, wait 5ms, deliver all';

  it.each([solution, 'timeout 2, wait 7ms, hold 2>1', 'heartbeat 1'])(
    'end an attempt that does not name them: %s',
    (lines) => {
      expect(judge('n2 leads', lines)).toBe('Lost: This challenge does not allow “by-hand”.');
    },
  );

  it('count once for each line except wait, if they are allowed', () => {
    const challenge = challengeOf('n2 leads', solution, 'allow: [by-hand, timeout]');
    expect([trySolution(challenge), challenge.par]).toMatchObject([{ moves: 3 }, 3]);
  });

  it('are allowed by a start that has them, unless they are forbidden', () => {
    const file = 'title: A\nsummary: B\nseed: 1\nstart: by-hand on\ngoal: leader\nsolution: [timeout 1, deliver all]\n';
    expect(trySolution(parseChallenge(`${file}allow: timeout`))).toHaveProperty('win');
    expect(trySolution(parseChallenge(`${file}forbid: by-hand`))).toHaveProperty('failures');
  });
});
