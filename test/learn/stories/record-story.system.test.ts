import { describe, expect, it } from 'vitest';
import { detectFormat } from '../../../src/core/check/file-format.ts';
import { playStory } from '../../../src/learn/stories/play-story.ts';
import { recordStory } from '../../../src/learn/stories/record-story.ts';
import { ScenarioPlayer } from '../../../src/learn/stories/scenario-player.ts';
import { parseStory } from '../../../src/learn/stories/story.ts';
import { drawRun } from '../../../src/core/sim/fuzz/draw-run.ts';
import { playRun } from '../../../src/core/sim/simulator.ts';
import type { TimedAction } from '../../../src/core/run/action.ts';
import { newClusterConfig, type Run } from '../../../src/core/run/run.ts';
import { isSameData } from '../../../src/core/run/world.ts';

function runOf(lines: readonly string[]): Run {
  const player = new ScenarioPlayer({ seed: 13, config: { ...newClusterConfig, nodes: 3 } });
  for (const line of lines) player.step(line);
  return player.outcome().run;
}

async function replay(run: Run): Promise<Run> {
  const { yaml } = await recordStory(run);
  expect(detectFormat(yaml)).toBe('story');
  return playStory(parseStory(yaml)).run;
}

function write(key: string, value: string, at: number): TimedAction {
  const operation = { type: 'set', key, value } as const;
  return { atUs: at * 30_000, action: { type: 'request', client: 'c1', requestId: `r${at + 1}`, operation } };
}

describe('A recorded story', () => {
  const failover = runOf(['wait 500ms', 'x=5', 'wait 300ms', 'kill leader', 'wait 5000ms']);

  it('has a step for each action and for a long quiet time, with checks', async () => {
    const { steps } = parseStory((await recordStory(failover)).yaml);
    expect(steps.map(({ say, check }) => `${say} [${check.map(({ text }) => text).join(', ')}]`))
      .toMatchInlineSnapshot(`
      [
        "3 nodes start. Time passes. [n3 leads, committed 1]",
        "n3 leads. Next: set x to 5. [n3 leads, committed 2]",
        "n3 leads. Next: kill n3. [n1 leads, n3 down, committed 3]",
        "n1 leads. n3 is down. Time passes. [n1 leads, n3 down, committed 3]",
        "n1 leads. n3 is down. The run ends here. []",
      ]
    `);
  });

  it('writes a gesture as a command, without the nodes that it has moved', async () => {
    const split = '{"type":"split","groups":[["n1"],["n2"],["n3"]],"moved":["n2"]}';
    const run = runOf(['wait 500ms', 'isolate 1', 'wait 100ms', `action ${split}`, 'wait 100ms']);
    const { yaml } = await recordStory(run);
    expect(yaml).toContain('split n1 | n2 | n3');
    expect(yaml).not.toContain('moved');
  });

  it('has an example that works without its comment signs', async () => {
    const story = parseStory((await recordStory(failover)).yaml.replaceAll('    # ', '    '));
    expect(story.steps[0]).toMatchObject({ ask: { answer: ['Yes'] }, point: [{ node: 'n1' }] });
    expect(playStory(story).run).toEqual(failover);
  });

  it('writes the commands that a person would type', async () => {
    const commands =
      `timeout n1; drop RequestVote 1>2; x="a b"; c2: get x via stale on n2; del x; append x y; cas x none 1;
      add n4; add learner n5; promote n5; demote n2; remove n2 force; replace n2; members n1 n6 n7 joint; leave; transfer n2;
      load 2 every 100 reads 7%; load off; pause n1; resume n1; restart n1; snapshot n1; isolate n1; heal n1; cut n1>n2;
      heal n1 n2; split n1 | n2 n3; heal; clog 5; flap 5 6 on n1 n2; latency 9 2; loss 7% on n1>n2; duplicate 1%; reorder 5% 9 1;
      replay 5% 9 1; disk 5 1 on n1; disk lies 2; disk ok; slow 1 0; timing 200-400 heartbeat 60; drift -5 on n2; jump 5;
      kill n2; kill n3; copy n2; damage n2 lost 1 2; damage n2 entry 1; damage n2 torn; restore n2; wipe n3; swap n2 n3; revive n2;
      action {"type":"crash","node":"n4","reason":"Full."}; action {"type":"power-failure","nodes":["n1"],"clients":true};
      action {"type":"power-return","nodes":["n1"]}`.split(/;\s+/);
    const run = runOf(commands.flatMap((command) => [command, 'wait 6ms']));
    const story = parseStory((await recordStory(run)).yaml);
    const lines = [...story.start, ...story.steps.flatMap((step) => step.do)].map(({ text }) => text);
    expect(lines.filter((line) => !line.startsWith('wait'))).toEqual(commands);
    expect(playStory(story).run).toEqual(run);
  });

  it('keeps any key and value, also with more actions than steps', async () => {
    const texts = [
      'follower',
      'on',
      'set',
      'wait',
      'c2:',
      '# a: b',
      ' "\'\\ ',
      'a\r\n\tb',
      '\0\u0085\u2028\ufeff',
      '🦆',
      'x=y',
    ];
    const actions = [...texts, ...texts, ...texts].map((text, at) => write(text, text, at));
    const run = { ...failover, actions, untilUs: 1_500_000 };
    expect(await replay(run)).toEqual(run);
  });

  it.each([[[]], [['kill 1']], [['wait 0.001ms', 'kill 1']], [['wait 400ms', 'kill 1']]])(
    'keeps the actions of the last moment of %j',
    async (lines) => {
      const run = runOf(lines);
      expect((await replay(run)).actions).toEqual(run.actions);
    },
  );

  it.each([1, 2, 3, 4, 5, 6])('has the events of the fuzzer’s run %i', { tags: ['slow'] }, async (seed) => {
    const run = drawRun(seed);
    const replayed = await replay(run);
    expect(replayed).toEqual(run);
    expect(isSameData(playRun(replayed), playRun(run))).toBe(true);
  });

  it('is refused if the run is beyond a limit', { tags: ['slow'] }, async () => {
    await expect(recordStory({ ...failover, untilUs: 3_600_000_001 })).rejects.toThrow('more than an hour');
    await expect(recordStory({ ...failover, untilUs: 3_600_000_000 })).rejects.toThrow('more than 300,000 events');
    const actions = Array.from({ length: 40 }, (_, at) => write('x', 'y'.repeat(30_000), at));
    await expect(recordStory({ ...failover, actions })).rejects.toThrow('needs more than');
  });
});
