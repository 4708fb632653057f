import { describe, expect, it } from 'vitest';
import { parseChallenge } from '../../src/learn/challenges/challenge.ts';
import { trySolution } from '../../src/learn/challenges/play-challenge.ts';
import { describeCondition } from '../../src/learn/conditions/describe-condition.ts';
import { parseCondition } from '../../src/learn/conditions/parse-condition.ts';
import { tryStory } from '../../src/learn/stories/play-story.ts';
import { parseStory } from '../../src/learn/stories/story.ts';

const head = {
  title: 'A',
  summary: 'B',
  seed: 1,
  config: { nodes: 3, snapshot: { keepEntries: 0, chunkBytes: 80 } },
  start: 'timeout 1\nuntil n1 leads\nx=1\nuntil x=1 on all\nuntil answered',
};

/** Returns `true`, or what the story finds instead. */
function checkInStory(condition: string, lines: string): string | true {
  const steps = [{ say: 'C', do: lines.replaceAll(', ', '\n'), check: condition }];
  const played = tryStory(parseStory(JSON.stringify({ ...head, steps })));
  return 'failures' in played ? played.failures.map(({ found }) => found).join() : true;
}

/** As {@link checkInStory}, for a goal that follows the last line, which is a change of latency. */
function checkInChallenge(condition: string, lines: string): string | true {
  const goal = ['event "latency"', condition];
  const solution = [...lines.split(', '), 'latency 7'];
  const played = trySolution(parseChallenge(JSON.stringify({ ...head, goal, solution })), 0);
  return 'failures' in played ? played.failures.map(({ found }) => found).join() : true;
}

const killAll = 'kill 1, kill 2, kill 3';
const reelect = 'restart 1, timeout 1, until n1 leads';
const emptyNode = 'action {"type":"start-node","node":"n4"}';
const compact = 'snapshot 1, wait 50ms';

describe('A condition has the same verdict in a story and in a challenge', () => {
  it.each<readonly [condition: string, lines: string, verdict: string | true]>([
    ['x=9 on all', killAll, 'all nodes are down'],
    ['x=1 on all', killAll, 'all nodes are down'],
    ['committed 9 on all', killAll, 'all nodes are down'],
    ['committed 1', killAll, 'all nodes are down'],
    ['entries 9 on all', killAll, 'all nodes are down'],
    ['entry 9 on all is no-op', killAll, 'all nodes are down'],
    ['all in term 9', killAll, 'all nodes are down'],
    ['x=1 on all', 'kill 1, kill 2', true],
    ['x=1 on n1 n2', 'kill 1', 'n1 is down'],
    ['n1 n2 in term 1', killAll, true],
    ['entry 2 on n1 is x=1', killAll, true],
    ['n9 down', 'kill 3', 'there is no node n9'],
    ['n3 down', 'kill 3', true],
    ['n3 down', 'pause 3', 'n3 is a follower'],
    ['1 node down', 'pause 3', true],
    ['two nodes down', 'kill 3', 'n3 is down'],
    ['all nodes up', 'pause 3', 'n3 is paused'],
    ['all nodes up', 'kill 3, revive 3', true],
    ['at most 1 node down', 'kill 3', true],
    ['at most 1 node down', 'kill 3, pause 2', 'n2 is paused and n3 is down'],
    ['at most 1 link cut', 'cut 1 2', true],
    ['at most 1 link cut', 'isolate 3', '2 links are cut'],
    ['entries 0 on n4', emptyNode, true],
    ['entries 1 on n4', emptyNode, 'n4 has no entries'],
    ['entries 0 on n1', compact, 'n1 has entries up to 2'],
    ['entries 2 on n1', compact, true],
    ['term 2', reelect, true],
    ['1 leader change', reelect, 'the leader has not changed'],
    ['another leader', reelect, 'n1 leads'],
    ['1 leader change', 'transfer 2, until n2 leads', true],
    ['two leaders', 'isolate 1, timeout 2, until two leaders', true],
    ['write committed', 'wait 1ms', 'no write was committed'],
    ['write committed', 'x=2, until write committed', true],
    ['stale read', 'isolate 3, x=2, until answered, get x via stale on 3, until answered', true],
    ['event "becomes a candidate"', 'timeout 2, wait 30ms', true],
  ])('“%s” after “%s”: %s', (condition, lines, verdict) => {
    expect(checkInStory(condition, lines)).toBe(verdict === true || `After the step, ${verdict}.`);
    expect(checkInChallenge(condition, lines)).toBe(verdict === true || `After the solution, ${verdict}.`);
  });
});

describe('The words of a condition', () => {
  function describeText(text: string): string {
    const condition = parseCondition(text);
    return 'error' in condition ? condition.error : describeCondition(condition);
  }

  it.each([
    ['n1 n2 in term 3', 'n1 and n2 are in term 3'],
    ['all in term 3', 'all running nodes are in term 3'],
    ['committed 5 on all', 'entry 5 is committed on all running nodes'],
    ['entries 0 on n4', 'the log is empty on n4'],
    ['entry 2 on all is not committed', 'entry 2 on all running nodes is not committed'],
    ['“user 1” = leader on n2', 'n2 has "user 1"=leader'],
    ['A Stale Read', 'a read returns an outdated value'],
    ['at most one link cut', 'at most 1 link is cut'],
  ])('for “%s” are “%s”', (text, words) => {
    expect(describeText(text)).toBe(words);
  });

  it.each([
    ['n1 lead', 'Did you mean n1 leads?'],
    ['two leader', 'Did you mean two leaders?'],
    ['all nodes', 'Did you mean all nodes up?'],
    ['committed 2 is no-op', 'Examples: n3 leads, x=5 on all, two leaders.'],
  ])('answer the mistake “%s” with “%s”', (text, hint) => {
    expect(describeText(text)).toBe(`“${text}” is not a known condition. ${hint}`);
  });
});
