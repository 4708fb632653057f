import { describe, expect, it } from 'vitest';
import type { ClusterControl } from '../../src/cluster/cluster-control.ts';
import { createSimulatedCluster } from '../support/simulated-cluster.ts';
import { sidesOf } from '../../src/timeline/links.ts';
import { defaultRunConfig } from '../../src/timeline/run.ts';
import { Timeline } from '../../src/timeline/timeline.ts';
import { halves } from '../../src/ui/views/actions/cluster-actions.ts';
import { advanceStages, allOffered, explainStep, type Stages } from '../../src/ui/features/invitations/onboarding.tsx';

/** A cluster with a leader, and the stages of the steps after each update. */
async function open() {
  const control = createSimulatedCluster({ seed: 3 });
  let timeline: Timeline | undefined;
  let stages: Stages = allOffered;
  control.subscribe((update) => {
    if (update.type === 'started') timeline = new Timeline(update.config);
    if (update.type !== 'events' || timeline === undefined) return;
    const before = timeline.view;
    timeline.append(update.events);
    stages = advanceStages(stages, before, timeline.view);
  });
  const leader = await untilLeader(control, 0);
  const view = () => {
    if (timeline === undefined) throw new Error('nothing started');
    return timeline.view;
  };
  return { control, leader, view, stages: () => stages };
}

async function untilLeader(control: ClusterControl, above: number): Promise<string> {
  const { clock } = await control.status();
  for (let ms = clock.nowUs / 1_000; ms < 30_000; ms += 10) {
    await control.advanceTo(ms);
    const { leader, nodes } = await control.status();
    const term = nodes.find(({ id }) => id === leader)?.term ?? 0;
    if (leader !== undefined && term > above) return leader;
  }
  throw new Error('No leader within 30 s.');
}

describe('The first steps', () => {
  it('include a write, which runs while it is pending and is done when it is committed', async () => {
    const { control, stages } = await open();
    expect(stages().write.type).toBe('offered');
    void control.set('x', '5');
    const { clock } = await control.status();
    expect(stages().write.type).toBe('running');
    await control.advanceTo(clock.nowUs / 1_000 + 500);
    expect(stages().write).toMatchObject({ type: 'done' });
    expect(JSON.stringify(stages().write)).toMatch(/index 2/);
  });

  it('do not count a killed follower as the leader', async () => {
    const { control, leader, stages } = await open();
    await control.kill(leader === 'n1' ? 'n2' : 'n1');
    expect(stages().kill.type).toBe('offered');
  });

  it('count the kill of the leader as done when another node leads a later term', async () => {
    const { control, leader, stages } = await open();
    const { term } = await control.status();
    await control.kill(leader);
    expect(stages().kill).toEqual({ type: 'running', sinceTerm: term });
    const next = await untilLeader(control, term);
    expect(next).not.toBe(leader);
    expect(stages().kill).toMatchObject({ type: 'done' });
  });

  it('run the cut of the ring until it is healed, however a person cuts and heals', async () => {
    const { control, leader, view, stages } = await open();
    const groups = halves(view());
    await control.split(groups);
    expect(stages().split.type).toBe('running');
    expect(
      sidesOf(view().world)
        .map((side) => [...side].sort().join(' '))
        .sort(),
    ).toEqual(groups.map((side) => [...side].sort().join(' ')).sort());
    expect(groups.find((side) => side.length === 2)).toContain(leader);
    const { term } = await control.status();
    await untilLeader(control, term);
    expect(explainStep('split', view(), defaultRunConfig)).toContain(`${leader} still believes that it leads`);
    expect(explainStep('split', view(), defaultRunConfig)).toContain(`try x=7 on ${leader.slice(1)}.`);
    void control.set('x', '7', { node: leader });
    await control.status();
    expect(explainStep('write', view(), defaultRunConfig)).toMatch(
      new RegExp(`^${leader} leads an old term.*cannot commit`),
    );
    await control.heal();
    // The old leader has not heard of the new term yet.
    expect(stages().split.type).toBe('running');
    const { clock } = await control.status();
    await control.advanceTo(clock.nowUs / 1_000 + 1_000);
    expect(JSON.stringify(stages().split)).toMatch(/Healed: all running nodes followed n\d in term 2/);
  });

  it('cut the ring so that one side has a running majority, even if one of five nodes is down', async () => {
    const { control, leader, view } = await open();
    const { term } = await control.status();
    await control.kill(leader);
    const next = await untilLeader(control, term);
    const groups = halves(view());
    const [few = [], many = []] = groups;
    expect(few).toContain(next);
    expect(many.filter((node) => node !== leader)).toHaveLength(3);
    await control.split(groups);
    expect(explainStep('split', view(), defaultRunConfig)).not.toContain(`${leader},`);
    await untilLeader(control, term + 1);
    expect(explainStep('split', view(), defaultRunConfig)).toContain('leads the majority');
  });

  it('explain that no node can win if too few run', async () => {
    const { control, view } = await open();
    for (const node of ['n1', 'n2', 'n3']) await control.kill(node);
    expect(explainStep('kill', view(), defaultRunConfig)).toBe('No quorum: 2 of 5 voters running, 3 needed.');
    await control.split(halves(view()));
    expect(explainStep('split', view(), defaultRunConfig)).toBe('No quorum: 2 of 5 voters running, 3 needed.');
  });

  it('do not count a single cut link as a cut of the ring', async () => {
    const { control, stages } = await open();
    await control.cut([{ from: 'n1', to: 'n2' }]);
    expect(stages().split.type).toBe('offered');
  });
});
