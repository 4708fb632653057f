import { readdirSync, readFileSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { onTestFinished } from 'vitest';
import type { Identity } from '../../src/core/storage/codec.ts';
import { unpackDataFolders } from './fixtures.ts';

/** The files that tests open by their name. Any other file must be named in the `expected.json` of its release. */
export const KNOWN_FILES = [
  'data-folders.tar.gz',
  'machine-folders.tar.gz',
  'local-port',
  'peer-disks.json',
  'store.backup',
  'cluster.yml',
  'handed-in.link',
  'browser-storage.json',
  'deleted-storage.json',
  'guest-storage.json',
  'moves-storage.json',
  'recording.json',
  'recording-session.json',
  'recording-storage.json',
  'runs-storage.json',
  'slot-storage.json',
  'tab-sessions.json',
  'tab-storage.json',
] as const;

type Keys = Readonly<Record<string, string>>;

interface StoredDisk {
  /** The node's folder in `data-folders.tar.gz`. */
  readonly folder: string;
  readonly identity: Identity;
  /** The format version of the record with the term and the vote. */
  readonly hardStateVersion: number;
  readonly vote: { readonly term: number; readonly votedFor?: string; readonly votedForDisk?: string };
  readonly lastIndex: number;
}

interface LastWrite {
  readonly disk: string;
  readonly lastWrite: number;
}

/** The content of `expected.json`. A release has only the fields that describe its files. */
interface Expected {
  /** The content of `data-folders.tar.gz` and of `store.backup`. */
  readonly keys: Keys;
  readonly members: string;
  readonly disks: readonly StoredDisk[];
  /** The node with two disks in `peer-disks.json`. `olderCopy` is a copy of its earlier disk. */
  readonly peerDisks: { readonly node: string } & Readonly<
    Record<'currentDisk' | 'earlierDisk' | 'olderCopy', LastWrite>
  >;
  /** The cluster of `machine-folders.tar.gz` and `tab-storage.json`. */
  readonly hosted: {
    readonly secret: string;
    readonly hostSecret: string;
    readonly keys: Keys;
    readonly tabNode: string;
    readonly tabLastIndex: number;
  };
  /** The port in `local-port`. */
  readonly localPort: number;
  /** The content of `browser-storage.json`. */
  readonly pageKeys: Keys;
  readonly pageDatabase: string;
  readonly progress: { readonly chapters: object; readonly nextChapter: string; readonly bestMoves: object };
  readonly shownCode: string;
  /** The content of `moves-storage.json`, which also holds the run of `moves.run.json`. */
  readonly waiting: readonly object[];
  readonly earlierCode: readonly string[];
  /** The content of `runs-storage.json`, the latest run first. */
  readonly savedRuns: {
    readonly names: readonly string[];
    readonly first: object;
    readonly attempts?: readonly object[];
    /** The names that the person gave. */
    readonly givenNames?: readonly string[];
  };
  /** An action of the deleted cluster in the first slot of `deleted-storage.json`. */
  readonly deletedAction: object;
  /** The file with the run of the first slot in `slot-storage.json`, and the id under which that run is saved. */
  readonly savedSlot: { readonly run: string; readonly id: string };
  /** For each tab of `tab-sessions.json`, the state that a reload restores. */
  readonly tabs: Readonly<Record<string, { readonly view?: object; readonly lab?: object }>>;
  /** The content of `recording.json`. `actions` are the types of its actions. */
  readonly recording: {
    readonly token: string;
    /** True if a guest's browser wrote it, with the second key of the invitation. */
    readonly isOfGuest?: boolean;
    readonly events: number;
    readonly actions: string;
    /** A node that has `keys` at the end. The default is n1. */
    readonly node?: string;
    readonly keys: Keys;
    readonly head?: object;
    readonly expiryMs?: number;
    /** The recording with the tail in `recording-session.json`. */
    readonly withTail?: { readonly events: number; readonly keys: Keys };
  };
  /** For each run, link or report, the events of its replay. */
  readonly replays?: Readonly<Record<string, { readonly events: number; readonly sha256: string }>>;
  /** For each file, fields that `whitewater check --json` prints. */
  readonly verdicts?: Readonly<Record<string, { readonly valid: boolean }>>;
  /** For each link, the story file that it holds. */
  readonly storyLinks?: Readonly<Record<string, string>>;
}

/** A folder such as `1.0.0`, with the files that this release wrote. */
export class Release {
  readonly name: string;
  readonly files: readonly string[];
  readonly expected: Expected;

  constructor(name: string) {
    this.name = name;
    // A file manager can add hidden files.
    this.files = readdirSync(this.pathOf('.')).filter((file) => !file.startsWith('.'));
    this.expected = JSON.parse(this.read('expected.json')) as Expected;
  }

  pathOf(file: string): string {
    return join(FOLDER, this.name, file);
  }

  /** Decompresses a file whose name ends with `.gz`. */
  read(file: string): string {
    const bytes = readFileSync(this.pathOf(file));
    return (file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString();
  }

  /** Returns a temporary folder with the content of an archive. It is deleted when the test ends. */
  async unpack(archive: string): Promise<string> {
    const folder = await unpackDataFolders(this.pathOf(archive));
    onTestFinished(() => rm(folder, { recursive: true, maxRetries: 5 }));
    return folder;
  }
}

const FOLDER = dirname(fileURLToPath(import.meta.url));

export const releases: readonly Release[] = readdirSync(FOLDER)
  .filter((name) => /^\d+\.\d+\.\d+$/.test(name))
  .map((name) => new Release(name));

/** Throws if no release has the file, because its tests would then pass without running. */
export function listReleasesWith(file: (typeof KNOWN_FILES)[number]): readonly Release[] {
  const found = releases.filter(({ files }) => files.includes(file));
  if (found.length === 0) throw new Error(`No release in test/promises has ${file}.`);
  return found;
}

/** Returns the folders of the host and of the guest in an unpacked `machine-folders.tar.gz`. */
export function listMachineFolders(unpacked: string): Promise<readonly string[]> {
  const find = async (data: string): Promise<string> => {
    const [cluster = ''] = (await readdir(join(unpacked, data))).filter((name) => name.startsWith('hosted-'));
    return join(unpacked, data, cluster);
  };
  return Promise.all([find('host-data'), find('guest-data')]);
}
