import { describe, expect, it } from 'vitest';
import { RunChecker } from '../../../src/core/check/run-checker.ts';
import { ProgramCluster } from '../../../src/exam/browser/program-cluster.ts';
import { noFrames } from '../../../src/play/control/run/clock.ts';
import { examine } from '../../../src/exam/core/exam.ts';
import { exportTimeline } from '../../../src/play/reports/formats.ts';
import type { Timeline } from '../../../src/core/timeline/timeline.ts';
import { mistakes } from '../mistakes.ts';
import { exampleTraits, inProcess } from '../../support/remote-program.ts';
import { edited, example, programOf } from '../subjects.ts';

function start(source = example, traits = exampleTraits) {
  const seen = { stopped: [] as string[], opened: 0, disposed: 0, notices: [] as string[] };
  const openProgram = () => {
    seen.opened += 1;
    return {
      ...inProcess(source),
      stop: (node: string) => void seen.stopped.push(node),
      dispose: () => void (seen.disposed += 1),
    };
  };
  const cluster = new ProgramCluster({ name: 'raft.ts', traits, openProgram }, noFrames);
  const timelines: Timeline[] = [];
  cluster.subscribe((update) => {
    if (update.type === 'notice') seen.notices.push(update.message);
    if (update.type === 'started') timelines.push(update.timeline);
  });
  const timeline = (): Timeline => {
    const last = timelines.at(-1);
    if (last === undefined) throw new Error('The cluster has not started.');
    return last;
  };
  const wait = async (ms: number) => {
    await cluster.advanceTo((await cluster.status()).clock.nowUs / 1_000 + ms);
    return cluster.status();
  };
  const write = async (key: string, value: string, ms = 200) => {
    const outcome = cluster.set(key, value);
    await wait(ms);
    return outcome;
  };
  const elect = async () => {
    const { leader = '', nodes } = await wait(1_000);
    return { leader, followers: nodes.map(({ id }) => id).filter((id) => id !== leader) };
  };
  return { cluster, seen, timeline, wait, write, elect };
}

const withOpaqueMessages = edited([
  [
    'this.host = host;',
    'this.host = { ...host, send: (to, message) => host.send(to, { blob: JSON.stringify(message) }) };',
  ],
  ['// All servers, rule 2.', 'message = JSON.parse(message.blob);'],
]);

describe('a cluster of a program', () => {
  it.each([
    ['inferred', example.replaceAll('voteGranted', 'zork')],
    ['not understood', withOpaqueMessages],
  ])('blames no correct program whose messages are %s', async (_, source) => {
    const options = { seed: 1, mapping: {}, checks: [], randomRuns: 1, budgetMs: 1, explained: [] };
    const [first] = examine(programOf(source), options, () => 0);
    const { seen, write, elect } = start(source, first?.type === 'surveyed' ? first.traits : undefined);
    await elect();
    expect(await write('x', '1', 5_000)).toMatchObject({ type: 'committed' });
    expect(seen.notices).toEqual([]);
  });

  it('commits writes of any key and value, and keeps them through snapshots and restarts', async () => {
    const { cluster, seen, timeline, wait, write, elect } = start();
    const { leader, followers } = await elect();
    const [behind = ''] = followers;
    await cluster.kill(behind);
    expect(seen.stopped).toEqual([behind]);
    const store = { 'a=b %3D': 'c=d e', größe: '', x: 'two\nlines' };
    for (const [key, value] of [...Object.entries(store), ['x', store.x] as const]) {
      expect(await write(key, value)).toMatchObject({ type: 'committed', result: { value } });
    }
    await cluster.snapshot(leader);
    await cluster.revive(behind);
    await wait(500);
    await cluster.restart(leader);
    const { nodes, clock, config } = await wait(1_000);
    expect(nodes.find(({ id }) => id === behind)?.snapshotIndex).toBeGreaterThan(0);
    expect(nodes.map((node) => node.store)).toEqual(nodes.map(() => store));
    const checker = new RunChecker(timeline(), config, clock);
    checker.advance(Infinity, () => 0);
    expect([checker.names.length, checker.report.violation, seen.notices]).toEqual([5, undefined, []]);
  });

  it('fails a write without a leader, and gives up on one without a majority', async () => {
    const { cluster, write, elect } = start();
    expect(await write('x', '1', 1)).toEqual({ type: 'failed', reason: 'No running node leads.' });
    for (const node of (await elect()).followers) await cluster.kill(node);
    expect(await write('x', '2', 3_001)).toEqual({ type: 'unknown', reason: 'No node applied it within 3,000 ms.' });
  });

  it('gives a write only to the later of two leaders', async () => {
    const { cluster, write, elect } = start();
    const { leader } = await elect();
    await cluster.isolate(leader);
    await elect();
    const lengthOf = async () => (await cluster.status()).nodes.find(({ id }) => id === leader)?.lastLogIndex;
    const before = await lengthOf();
    expect((await write('x', '1')).type).toBe('committed');
    expect(await lengthOf()).toBe(before);
  });

  it('crashes a node whose step throws, and replays that with the same events', async () => {
    const source = edited([['this.startElection();', "{ if (this.host.id === 'n2') throw new Error('oops'); }"]]);
    const { cluster, seen, timeline, wait } = start(source);
    const { nodes } = await wait(400);
    expect(nodes.filter(({ status }) => status === 'down').map(({ id }) => id)).toEqual(['n2']);
    expect(seen.notices).toEqual([expect.stringMatching(/^When the timer of n2 ends, it throws .*oops/)]);
    const events = await cluster.events();
    await cluster.branch(timeline(), { index: events.length - 1, atUs: 400_000 });
    expect(await cluster.events()).toEqual(events);
    expect([seen.notices.length, seen.opened, seen.disposed]).toEqual([1, 2, 1]);
  });

  it('crashes a node that floods the network', async () => {
    const flood = "for (let n = 0; n < 9000; n += 1) this.host.send('n1', { type: 'Noise' });";
    const { cluster, seen, wait } = start(edited([['this.startElection();', `{ ${flood} }`]]));
    await cluster.isolate('n1');
    await wait(260);
    expect(seen.notices[0]).toMatch(/it sends another one of 20,000 messages within one election timeout/);
  });

  it('exports its events with the invariants that they suffice to check', async () => {
    const { timeline, wait } = start(example, { ...exampleTraits, reportsLog: false });
    const { invariants } = (await wait(1)).clock.program ?? {};
    const [header] = exportTimeline(timeline(), {
      format: 'ndjson',
      seed: 1,
      provenance: { origin: 'program', invariants },
    });
    expect(header?.text).toContain('"invariants":["election-safety"]');
  });

  it('undoes an action without an inverse by a replay', async () => {
    const { cluster, wait, write, elect } = start();
    const { leader } = await elect();
    await write('x', '1');
    const events = await cluster.events();
    await cluster.snapshot(leader);
    await wait(100);
    await cluster.undo();
    expect(await cluster.events()).toEqual(events);
  });

  it('refuses its run, and all that its nodes cannot do', async () => {
    const { cluster, elect } = start();
    const [follower = ''] = (await elect()).followers;
    await expect(cluster.run()).rejects.toThrow('This run needs your program');
    await expect(cluster.reset()).rejects.toThrow('go back to your cluster');
    await expect(cluster.get('x')).rejects.toThrow('only single writes');
    await expect(cluster.addNode()).rejects.toThrow('membership');
    await expect(cluster.removeNode(follower)).rejects.toThrow('membership');
    await expect(cluster.transfer(follower)).rejects.toThrow('cannot transfer');
    await expect(cluster.setTiming({ heartbeatMs: 20 })).rejects.toThrow('its own timeouts');
    expect((await cluster.events()).filter(({ actor }) => actor === 'cluster')).toEqual([]);
  });

  it.each(['elects-a-leader', 'saves-before-it-votes', 'compacts-only-applied'])(
    'replays a failure in %s with the events of the exam, and then lets all clocks run',
    async (id) => {
      const source = edited(mistakes.filter(({ scenario }) => scenario === id).at(-1)?.edits ?? []);
      const options = { seed: 1, mapping: {}, checks: [id], randomRuns: 1, budgetMs: 1, explained: [] };
      const [surveyed, , result] = examine(programOf(source), options, () => 0);
      const failure =
        result?.type === 'result' && result.outcome.type === 'failed' ? result.outcome.failure : undefined;
      if (surveyed?.type !== 'surveyed' || failure === undefined) throw new Error('The exam has found nothing.');
      const { cluster, seen, timeline } = start(source, surveyed.traits);
      const atUs = failure.steps.at(-1)?.atUs ?? 0;
      await cluster.continueFrom(failure.run, atUs);
      const lines = (await cluster.events())
        .filter((event) => event.actor !== 'c1' && event.atUs <= atUs)
        .map((event) => JSON.stringify(event));
      expect(lines).toEqual(failure.timeline.trimEnd().split('\n').slice(1, -1));
      expect(Object.values(timeline().view.world.machines).filter(({ clock }) => clock.driftPpm < 0)).toEqual([]);
      expect((await cluster.status()).clock).toMatchObject({ playing: false, replay: undefined, nowUs: atUs + 1 });
      const told = `${failure.what} ${failure.requirement} (${failure.source})`;
      // No single step breaks a rule in a stall.
      expect(seen.notices.filter((notice) => notice === told)).toHaveLength(id === 'elects-a-leader' ? 0 : 1);
    },
  );
});
