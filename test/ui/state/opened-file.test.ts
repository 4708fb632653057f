import { describe, expect, it } from 'vitest';
import type { ClusterControl } from '../../../src/play/control/cluster-control.ts';
import { exportTimeline } from '../../../src/play/reports/formats.ts';
import { cannotGoByHand } from '../../../src/ui/state/by-hand.ts';
import { openFile } from '../../../src/ui/state/runs/files.ts';
import { type WiredPlayground, wirePlayground } from '../../../src/ui/state/playground.ts';
import { pasteLines } from '../../support/by-hand-scenarios.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';
import { createFrameScheduler } from '../../../src/ui/state/frame-scheduler.ts';

const readOnly = 'This is an opened file, which cannot be changed. Go back to your cluster first.';

interface Opened extends WiredPlayground {
  readonly own: ClusterControl;
  readonly open: (name: string, text: string) => Promise<void>;
  readonly frame: () => void;
}

async function start(): Promise<Opened> {
  const own = createSimulatedCluster({ seed: 3 });
  const frames: FrameRequestCallback[] = [];
  const playground = wirePlayground(
    own,
    createFrameScheduler((callback) => frames.push(callback)),
  );
  await own.advanceTo(900);
  return {
    ...playground,
    own,
    open: (name, text) => openFile(playground.store, new File([text], name), playground.actions),
    frame: () => frames.shift()?.(0),
  };
}

const trace = [
  { time: 0, node: 'a', term: 1, role: 'leader' },
  { time: 4, node: 'b', term: 1, role: 'leader' },
]
  .map((line) => JSON.stringify(line))
  .join('\n');

describe('An opened file', () => {
  it('is shown in place of the own cluster, which is there again afterwards', async () => {
    const { own, open, store, actions, frame } = await start();
    frame();
    const [before, run] = [store.getState().timeline, await own.run()];
    await open('my-lab.ndjson', trace);
    frame();
    expect(store.getState()).toMatchObject({
      config: { nodes: 2 },
      clock: { playing: false, file: { name: 'my-lab.ndjson', format: 'a Raft trace', names: { n1: 'a', n2: 'b' } } },
    });
    await actions.clusters.closeFile();
    frame();
    expect(store.getState().control).toBe(own);
    expect(store.getState().timeline).toBe(before);
    expect((await own.run()).actions).toEqual(run.actions);
  });

  it('can be read again with another unit of time', async () => {
    const { open, store, actions } = await start();
    await open('my-lab.ndjson', trace);
    const { source } = store.getState();
    if (source !== undefined) await openFile(store, source.file, actions, 's');
    expect((await store.getState().control.events()).at(-1)?.atUs).toBe(4_000_000);
    expect(store.getState().source?.timeUnit).toBe('s');
  });

  it('refuses every change with a reason', async () => {
    const { open, actions } = await start();
    await open('my-lab.ndjson', trace);
    const control = await actions.change({ type: 'undo' }, async (shown) => shown);
    const changes = [
      control.kill('n1'),
      control.set('x', '1'),
      control.addNode(),
      control.undo(),
      control.reset(),
      control.setLoad(),
    ];
    for (const change of changes) await expect(change).rejects.toThrow(readOnly);
    await expect(control.play()).rejects.toThrow('The file ends here. Go to an earlier moment to play it.');
    expect((await control.events()).length).toBeGreaterThan(3);
  });

  it('refuses By hand with the sentence of the menu', async () => {
    const { open, store, actions, frame } = await start();
    await open('my-lab.ndjson', trace);
    frame();
    expect(cannotGoByHand(store.getState())).toBe(readOnly);
    const control = await actions.change({ type: 'undo' }, async (shown) => shown);
    for (const line of ['by-hand on', 'hold 1>2', 'drop all', 'resend', 'deliver all']) {
      await expect(pasteLines(control, [line])).rejects.toThrow(readOnly);
    }
  });

  it('of a run replaces the file by the own cluster, which plays it', async () => {
    const { own, open, store } = await start();
    const run = JSON.stringify(await own.run());
    await open('my-lab.ndjson', trace);
    await open('saved.run.json', run);
    expect(store.getState().control).toBe(own);
    expect((await own.status()).clock.replay).toBeDefined();
  });

  it('that is damaged changes nothing, and the message names the file and the line', async () => {
    const { own, open, store, frame } = await start();
    frame();
    const { timeline, seed } = store.getState();
    const text = [...exportTimeline(timeline, { format: 'ndjson', seed })].map((piece) => piece.text).join('');
    await expect(open('cut.ndjson', `${text.slice(0, 5_000)}\n`)).rejects.toThrow(
      /^cut\.ndjson: Line \d+ is not valid JSON at column \d+\.$/,
    );
    await expect(open('photo.png', '\u0089PNG')).rejects.toThrow(/^photo\.png: This is neither a log/);
    const huge = new File([], 'huge.ndjson');
    Object.defineProperty(huge, 'size', { value: 2 ** 40 });
    await expect(openFile(store, huge, {} as never)).rejects.toThrow(
      'huge.ndjson: The file is too large: the limit is 268,435,456 bytes.',
    );
    expect(store.getState().control).toBe(own);
  });
});
