import { readFileSync } from 'node:fs';
import { cp, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { NodeDisk } from '../../../src/adapter/server/disk/node-disk.ts';
import { decodeLink } from '../../../src/play/control/run/run-link.ts';
import { readJournal } from '../../../src/play/control/workers/read-journal.ts';
import { readSnapshot } from '../../../src/core/kv/store-snapshot.ts';
import { playRun, recordRun } from '../../../src/core/sim/simulator.ts';
import type { EventBody } from '../../../src/core/timeline/events/event.ts';
import { parseRun } from '../../../src/core/run-input/run-file.ts';
import { openFile } from '../../../src/ui/state/runs/files.ts';
import { showLinked } from '../../../src/ui/state/runs/links.ts';
import { wirePlayground } from '../../../src/ui/state/playground.ts';
import { MemoryJournal } from '../../support/memory-journal.ts';
import { readTrace } from '../../../src/core/check/traces/read-content.ts';
import { openPage } from '../../support/simulated-page.ts';
import { createSimulatedCluster } from '../../support/simulated-cluster.ts';
import { eventBodies } from '../../core/timeline/samples.ts';
import { upgradeEvent } from '../../../src/core/run-input/run-version-1.ts';
import { createFrameScheduler } from '../../../src/ui/state/frame-scheduler.ts';

// Commit a315414, the last one with version 1 of the formats, has written the files in this folder.

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const read = (name: string): string => readFileSync(pathOf(name), 'utf8');

const remark =
  'An earlier version of Whitewater saved this run. It is played by the rules of this version, so its course may differ.';
const jointChange = { type: 'set-voters', voters: ['n1', 'n2', 'n3', 'n4'], autoLeave: false };

it('a run file has the same actions, and its requests the same results', () => {
  const opened = parseRun(read('run.json'));
  if ('error' in opened) throw new Error(opened.error);
  expect(opened).toMatchObject({ run: { version: 2, seed: 7, untilUs: 4_000_000 }, remark });
  expect(opened.run.actions[2]?.action).toEqual({ type: 'change-membership', from: 'n2', change: jointChange });
  const events = playRun(opened.run).map(({ event }) => event);
  expect(recordRun(opened.run).map(({ event }) => event)).toEqual(events);
  const results = events.flatMap((event) => (event.type === 'request-ended' ? [event.outcome] : []));
  expect(results).toMatchObject([{ result: { value: '5' } }, { result: { value: '56' } }]);
  const configurations = events.flatMap((event) =>
    event.type === 'configuration-changed' ? [event.configuration] : [],
  );
  expect(configurations.at(-1)).toMatchObject({ voters: ['n1', 'n2', 'n3', 'n4'], outgoing: [] });
});

it('a link contains the same run as the file', async () => {
  expect(decodeLink(read('link.txt').trim())).toEqual(parseRun(read('run.json')));
});

it('a timeline has events of all types, and each keeps all of its fields', () => {
  const text = read('timeline.ndjson');
  const opened = readTrace(text);
  if (opened === undefined || 'error' in opened) throw new Error(opened?.error);
  const { events } = opened.trace;
  const saved = text
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((line): unknown => upgradeEvent(JSON.parse(line)));
  expect(JSON.parse(JSON.stringify(events))).toEqual(saved);
  const types = new Set(events.map(({ event }) => event.type));
  expect(Object.keys(eventBodies).filter((type) => !types.has(type as EventBody['type']))).toEqual([
    'removed',
    'lease-shortened',
    'stream-changed',
    'connections-changed',
    'role-unknown',
    'note',
  ]);
});

it('the page says once that the course of an opened run or link may differ', async () => {
  const control = createSimulatedCluster({ seed: 3 });
  const playground = wirePlayground(
    control,
    createFrameScheduler(() => 0),
  );
  const { store, actions } = playground;
  await openFile(store, new File([read('run.json')], 'run.json'), actions);
  const messages = (): readonly string[] => store.getState().notices.map(({ message }) => message);
  expect(messages()).toEqual([remark]);

  for (const { id } of store.getState().notices) actions.dismiss(id);
  const linked = decodeLink(read('link.txt').trim());
  if (linked === undefined || 'error' in linked) throw new Error('The link holds no run.');
  await showLinked(playground, linked);
  expect(messages()).toEqual([remark]);
});

it('a journal restores the cluster. The page then saves it in the new format, and repeats no remark', async () => {
  const records = new Map(Object.entries(JSON.parse(read('journal.json')) as object));
  const loaded = readJournal(records, '2500000');
  expect(loaded.problem).toBeUndefined();
  const journal = new MemoryJournal();
  const load = journal.load.bind(journal);
  journal.load = () => Promise.resolve(loaded);
  const { cluster, notices } = await openPage(journal);
  expect(notices).toEqual([remark]);
  const { actions } = await cluster.run();
  expect(actions[1]?.action).toMatchObject({ change: { voters: ['n1', 'n2'], autoLeave: false } });

  journal.load = load;
  const next = await openPage(journal);
  expect(next.notices).toEqual([]);
  expect((await next.cluster.run()).actions.slice(0, actions.length)).toEqual(actions);
});

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whitewater-'));
});
afterEach(() => rm(folder, { recursive: true }));

it('a node starts with the keys and the log of its data folder', async () => {
  await cp(pathOf('n1'), folder, { recursive: true });
  const disk = await NodeDisk.open(folder, { cluster: 'local', node: 'n1' });
  const { recovered } = disk;
  await disk.close();
  expect((await readdir(folder)).sort()).toEqual(['disk', 'marker']);
  const { entries, snapshot } = recovered;
  const stored = readSnapshot(snapshot?.data ?? new Uint8Array());
  expect(stored).toMatchObject({ state: { keys: ['x', 'greeting'], values: ['5', 'hello!'] } });
  expect(entries.at(-1)).toMatchObject({ command: { operation: { type: 'set', key: 'y', value: '6' } } });
  const configuration = { voters: ['n1', 'n2'], outgoing: [], learners: [], autoLeave: false };
  expect(entries).toContainEqual({ type: 'configuration', index: 5, term: 1, configuration });
});
