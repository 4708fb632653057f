import { copyFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { readMachine } from '../../src/adapter/hosted/machine-folder.ts';
import { isSigned } from '../../src/adapter/hosted/signatures.ts';
import { findGuest, HOST_ID } from '../../src/adapter/protocol/hosted/roster.ts';
import { NodeDisk } from '../../src/adapter/server/disk/node-disk.ts';
import { readDiskOwner, readRecords } from '../../src/adapter/server/disk/offline-disk.ts';
import { PEER_DISKS, PeerDisks } from '../../src/adapter/server/node/peer-disks.ts';
import { readTrace } from '../../src/core/check/traces/read-content.ts';
import { readTimeline } from '../../src/core/check/traces/timeline-reader.ts';
import type { Trace } from '../../src/core/check/traces/trace.ts';
import { encodeHardState, HARD_STATE_KEY } from '../../src/core/storage/codec.ts';
import type { TimelineEvent } from '../../src/core/timeline/events/event.ts';
import { webStorage } from '../../src/play/control/browser/stored-names.ts';
import { RecordingCipher } from '../../src/play/control/remote/recording/recording-format.ts';
import { RecordingList } from '../../src/play/control/remote/recording/recording-list.ts';
import { readRecording } from '../../src/play/control/remote/recording/restore-recording.ts';
import { storeTails } from '../../src/play/control/remote/recording/tail.ts';
import { decodeStory } from '../../src/play/control/run/run-link.ts';
import { readVersions } from '../../src/ui/features/build/earlier-versions.ts';
import { MemoryRecordings, type StoredRecording } from '../play/control/remote/recording/memory-recordings.ts';
import { KNOWN_FILES, listMachineFolders, listReleasesWith, Release, releases } from './releases.ts';
import { stubStorage } from './stub-storage.ts';

// These tests read the files without starting a node. folders.system.test.ts starts nodes on them.

/** A record has four bytes of checksum, and then its format version. */
const VERSION_OFFSET = 4;

const RECORDING_ID = 'stored';

/** The page of 2.1.0 undid the isolation of one node of three, and was then reloaded. */
const MARKED_ACTIONS = { isUndo: ['heal', 'heal', 'heal'], isPageAway: ['crash', 'crash', 'crash'] };

afterEach(() => vi.unstubAllGlobals());

it.each(releases)('every file of $name has a test', ({ files, expected: { replays, verdicts, storyLinks = {} } }) => {
  const named = Object.keys({ ...replays, ...verdicts });
  const tested = new Set(['expected.json', ...KNOWN_FILES, ...named, ...Object.entries(storyLinks).flat()]);
  expect(files.filter((file) => !tested.has(file))).toEqual([]);
});

it.each(listReleasesWith('data-folders.tar.gz'))(
  'the disks of $name open with their votes and logs',
  async (release) => {
    const folder = await release.unpack('data-folders.tar.gz');
    for (const { folder: name, identity, hardStateVersion, vote, lastIndex } of release.expected.disks) {
      const records = await readRecords(join(folder, name, 'disk'));
      expect(records.get(HARD_STATE_KEY)?.[VERSION_OFFSET], name).toBe(hardStateVersion);
      const disk = await NodeDisk.open(join(folder, name), { cluster: identity.cluster, node: identity.node });
      await disk.close();
      const { term, votedFor, votedForDisk, entries } = disk.recovered;
      expect({ term, votedFor, votedForDisk }, name).toEqual(vote);
      expect(entries.at(-1)?.index, name).toBe(lastIndex);
      expect(await readDiskOwner(join(folder, name, 'disk')), name).toMatchObject({ value: identity });
    }
  },
);

it('a stored disk has the format in which a node writes its vote for another disk', () => {
  const record = encodeHardState({ term: 1, votedFor: 'n1', votedForDisk: 'a disk', atUs: 0, lastIndex: 0 });
  const versions = listReleasesWith('data-folders.tar.gz').flatMap(({ expected }) =>
    expected.disks.map((disk) => disk.hardStateVersion),
  );
  expect(versions, 'A new format needs a folder in test/promises.').toContain(record[VERSION_OFFSET]);
});

it.each(listReleasesWith('peer-disks.json'))(
  'with the peer-disks.json of $name, a node refuses only older copies of both disks of a peer',
  async (release) => {
    const folder = await mkdtemp(join(tmpdir(), 'whitewater-promises-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    await copyFile(release.pathOf('peer-disks.json'), join(folder, PEER_DISKS));
    const known = await PeerDisks.open(join(folder, PEER_DISKS));
    const { node, currentDisk, earlierDisk, olderCopy } = release.expected.peerDisks;
    const disks = {
      currentDisk,
      earlierDisk,
      olderCopy,
      olderCurrentDisk: { ...currentDisk, lastWrite: currentDisk.lastWrite - 1 },
    };
    const refused = Object.entries(disks).filter(([, disk]) => known.objectTo({ id: node, ...disk }) !== undefined);
    await known.close();
    expect(refused.map(([name]) => name)).toEqual(['olderCopy', 'olderCurrentDisk']);
  },
);

it.each(listReleasesWith('machine-folders.tar.gz'))(
  'the folders of host and join of $name have their secrets and valid signatures',
  async (release) => {
    const machines = await Promise.all(
      (await listMachineFolders(await release.unpack('machine-folders.tar.gz'))).map(readMachine),
    );
    const { secret, hostSecret } = release.expected.hosted;
    expect(machines).toMatchObject([
      { id: 'n1', secret, hostSecret },
      { id: 'n2', secret },
    ]);
    for (const machine of machines) {
      const { list, places } = machine?.roster ?? expect.unreachable();
      expect(isSigned(list, findGuest(list, HOST_ID)?.publicKey)).toBe(true);
      expect(places.map((place) => isSigned(place, findGuest(list, place.id)?.publicKey))).toEqual([true, true]);
    }
  },
);

const linked = releases.flatMap((release) =>
  Object.entries(release.expected.storyLinks ?? {}).map(([link, story]) => ({ release, link, story })),
);

it.each(linked)('$link of $release.name holds the story of $story', async ({ release, link, story }) => {
  expect(decodeStory(release.read(link).trim())).toBe(release.read(story));
});

it.each(listReleasesWith('moves-storage.json'))(
  'Build has the earlier code that $name stored in the browser',
  (release) => {
    stubStorage(release.read('moves-storage.json'));
    expect(readVersions('own').map(({ code }) => code)).toEqual(release.expected.earlierCode);
  },
);

it('the timeline of 1.1.1 keeps the reason for which its links were found open', () => {
  const read = readTimeline(new Release('1.1.1').read('timeline.ndjson.gz'));
  expect(JSON.stringify(read).match(/"openReason":"restart"/g)).toHaveLength(3);
});

it('the real timeline of 2.1.0 keeps its date, the absence of its page, and the command of an Undo', () => {
  const { startedAt, events } = readStoredTrace('2.1.0', 'timeline.ndjson.gz');
  expect(startedAt).toBe('2027-01-09T12:02:02.537+01:00');
  expect(listMarkedActions(events)).toEqual(MARKED_ACTIONS);
});

it('the real timeline of 2.2.0 keeps the node that a split and a heal have moved', () => {
  const { events } = readStoredTrace('2.2.0', 'timeline.ndjson.gz');
  const commands = events.flatMap(({ event }) => (event.type === 'action' ? (event.command ?? []) : []));
  const moves = commands.flatMap(({ action, moved = [] }) => moved.map((node) => `${action.type} ${node}`));
  expect([...new Set(moves)]).toEqual(['split n1', 'heal n1']);
});

it('the timeline of a trace of 2.2.0 keeps its assumed starts, and its terms without a sender', () => {
  const events = readStoredTrace('2.2.0', 'trace-timeline.ndjson').events.map(({ event }) => event);
  expect(events.filter((event) => event.type === 'started' && event.isAssumed === true)).toHaveLength(3);
  expect(events.filter((event) => event.type === 'term-advanced' && event.from === undefined)).toHaveLength(5);
});

it.each(['trace.ndjson', 'trace-timeline.ndjson'])('%s of 2.1.0 says when the role of a node is unknown', (file) => {
  const { events } = readStoredTrace('2.1.0', file);
  expect(events.flatMap(({ actor, event }) => (event.type === 'role-unknown' ? actor : []))).toEqual([
    'n1',
    'n2',
    'n1',
  ]);
});

it.each(listReleasesWith('recording.json'))(
  'the recording of $name opens whole, and only with its token',
  async (release) => {
    const { token, isOfGuest, events, actions, node = 'n1', keys, head: fields = {} } = release.expected.recording;
    const { head: stored, parts } = readStoredRecording(release);
    const derive = isOfGuest === true ? RecordingCipher.deriveForGuest : RecordingCipher.derive;
    expect(derive(`${token}x`).openHead(stored)).toBeUndefined();

    const cipher = derive(token);
    const head = cipher.openHead(stored) ?? expect.unreachable();
    expect(head).toMatchObject(fields);
    const { timeline, hasHole } = (await readRecording(head, parts, cipher)) ?? expect.unreachable();
    expect(hasHole).toBe(false);
    expect(timeline.length).toBe(events);
    expect(timeline.outline.actions.map(({ action }) => action.type).join(' ')).toBe(actions);
    expect(timeline.view.nodes[node]?.store.toJSON()).toEqual(keys);
  },
);

it.each(listReleasesWith('recording-storage.json'))(
  'the hosted recording of $name never expires, and opens with the kept key of its replaced invitation',
  async (release) => {
    const { token, events } = release.expected.recording;
    const items = stubStorage(release.read('recording-storage.json'));
    expect([...items.values()]).not.toContain(token);
    const list = listStoredRecording(release);
    expect(await list.read()).toMatchObject({ recordings: [{ expiryMs: undefined }], unreadable: [] });
    expect(await (await list.open(RECORDING_ID, 'Lesson')).events()).toHaveLength(events);
  },
);

it.each(listReleasesWith('guest-storage.json'))(
  'the guest’s recording of $name expires, and opens with the stored invitation',
  async (release) => {
    const { events, expiryMs } = release.expected.recording;
    stubStorage(release.read('guest-storage.json'));
    const list = listStoredRecording(release);
    expect(await list.read()).toMatchObject({ recordings: [{ expiryMs, mayStay: false }], unreadable: [] });
    expect(await (await list.open(RECORDING_ID, 'Lesson')).events()).toHaveLength(events);
  },
);

it.each(listReleasesWith('recording-session.json'))(
  'the tail that a tab of $name has kept is added to its recording',
  async (release) => {
    const { events, keys } = release.expected.recording.withTail ?? expect.unreachable();
    const session = new Map(
      Object.entries(JSON.parse(release.read('recording-session.json')) as Record<string, string>),
    );
    stubStorage(release.read('guest-storage.json'));
    vi.stubGlobal('sessionStorage', { getItem: session.get.bind(session) });
    const id = webStorage.recording.read() ?? expect.unreachable();
    const browser = new MemoryRecordings();
    browser.stored.set(id, readStoredRecording(release));
    const page = browser.openPage({ tail: webStorage.recordingTail.read() });
    await storeTails(page);
    const cluster = await new RecordingList(page).open(id, 'Lesson');
    expect(await cluster.events()).toHaveLength(events);
    expect((await cluster.status()).nodes.find((node) => node.id === 'n1')?.store).toEqual(keys);
  },
);

it('the recording of 2.1.0 keeps the absence of its page, and the command of an Undo', async () => {
  const release = new Release('2.1.0');
  stubStorage(release.read('recording-storage.json'));
  const cluster = await listStoredRecording(release).open(RECORDING_ID, 'Lesson');
  expect(listMarkedActions(await cluster.events())).toEqual(MARKED_ACTIONS);
});

function readStoredTrace(release: string, file: string): Trace {
  const read = readTrace(new Release(release).read(file));
  if (read === undefined || 'error' in read) throw new Error(`${file} holds no events: ${read?.error}`);
  return read.trace;
}

function listMarkedActions(events: readonly TimelineEvent[]): typeof MARKED_ACTIONS {
  const actions = events.flatMap(({ event }) => (event.type === 'action' ? event : []));
  return {
    isUndo: actions.filter(({ command }) => command?.isUndo === true).map(({ action }) => action.type),
    isPageAway: actions.filter(({ isPageAway }) => isPageAway === true).map(({ action }) => action.type),
  };
}

function readStoredRecording(release: Release): StoredRecording {
  const records = JSON.parse(release.read('recording.json')) as Record<string, unknown>;
  const list = (prefix: string) => Object.entries(records).filter(([key]) => key.startsWith(prefix));
  const written = list('head/')[0]?.[1] as { version: number; savedMs: number; sealed: string };
  const parts = new Map(
    list('part/').map(([key, part]) => [Number(key.split('/')[2]), Buffer.from(part as string, 'base64')]),
  );
  return { head: { ...written, sealed: Buffer.from(written.sealed, 'base64') }, parts };
}

function listStoredRecording(release: Release): RecordingList {
  const browser = new MemoryRecordings();
  browser.stored.set(RECORDING_ID, readStoredRecording(release));
  return new RecordingList(browser.openPage());
}
