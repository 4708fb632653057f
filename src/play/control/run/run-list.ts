import * as v from 'valibot';
import { isBeginningOf } from '../../../core/timeline/branches/branch.ts';
import { commonPart } from '../../../core/run/common-part.ts';
import { checkStoredRun } from '../../../core/run-input/run-file.ts';
import { MAX_RUN_US, type Run } from '../../../core/run/run.ts';
import { canUseIndexedDb } from '../browser/indexed-db-check.ts';
import { createRandomId } from '../browser/random-id.ts';
import { isQuotaError } from '../browser/storage-words.ts';
import { readRecords, transact } from '../browser/transaction.ts';
import { ClusterError } from '../cluster-error.ts';
import { makeNameUnique, MAX_NAME_LENGTH, nameRun } from './run-name.ts';
import { createStore, promisifyRequest } from 'idb-keyval';
import { errorMessage } from '../../../core/base/errors.ts';
import { startOf } from '../../../core/base/text.ts';
import { databaseNames } from '../browser/stored-names.ts';

/** The most saved runs. Nothing is deleted to make room. */
export const MAX_SAVED_RUNS = 200;

/** Where the runs are stored, one record for each, so that several tabs do not overwrite each other's runs. */
export interface RunRecords {
  entries(): Promise<readonly (readonly [id: string, record: unknown])[]>;
  get(id: string): Promise<unknown>;
  /** Replaces one record in one transaction, unless `change` returns undefined. */
  update(id: string, change: (present: unknown) => unknown): Promise<void>;
  delete(id: string): Promise<void>;
}

/** The run from which a branch comes, and the moment up to which both are the same. */
interface Parent {
  readonly id: string;
  readonly untilUs: number;
}

/** The challenge at which a run is an attempt, and the verdict. */
export interface SavedAttempt {
  readonly yaml: string;
  readonly moves: number;
  readonly isSolved: boolean;
  /** Of the run's actions. */
  readonly digest: string;
  /** The person has started again, so the challenge does not continue this attempt. */
  readonly isGivenUp?: boolean | undefined;
}

export interface ListedRun {
  readonly id: string;
  readonly name: string;
  /** The person has typed the name. */
  readonly isRenamed?: true | undefined;
  /** Real milliseconds since 1970. */
  readonly savedMs: number;
  readonly sizeBytes: number;
  readonly parent?: Parent | undefined;
  readonly attempt?: SavedAttempt | undefined;
  readonly run: Run;
}

const id = v.pipe(v.string(), v.maxLength(80));
/** The run itself is checked when it is opened. */
const recordSchema = v.object({
  name: v.pipe(v.string(), v.maxLength(MAX_NAME_LENGTH)),
  isRenamed: v.optional(v.literal(true)),
  savedMs: v.number(),
  sizeBytes: v.number(),
  parent: v.optional(v.object({ id, untilUs: v.number() })),
  attempt: v.optional(
    v.object({
      yaml: v.string(),
      moves: v.number(),
      isSolved: v.boolean(),
      digest: v.string(),
      isGivenUp: v.optional(v.boolean()),
    }),
  ),
  run: v.looseObject({ untilUs: v.number(), actions: v.array(v.unknown()), config: v.looseObject({}) }),
});

type RunRecord = Omit<ListedRun, 'id'>;
type RunContent = Omit<RunRecord, 'savedMs' | 'sizeBytes'>;

interface RunListOptions {
  readonly records: RunRecords;
  /** Real milliseconds since 1970. */
  readonly nowMs: () => number;
  readonly createId: () => string;
}

/** The saved runs of this browser. Branches and other runs are one list. */
export class RunList {
  readonly #options: RunListOptions;

  constructor(options: RunListOptions) {
    this.#options = options;
  }

  /** The latest first. `damaged` are the ids of records that cannot be read. */
  async read(): Promise<{ readonly runs: readonly ListedRun[]; readonly damaged: readonly string[] }> {
    const runs: ListedRun[] = [];
    const damaged: string[] = [];
    for (const [key, record] of await this.#options.records.entries()) {
      if (isRecord(record)) runs.push({ id: key, ...record });
      else damaged.push(key);
    }
    return { runs: runs.sort((one, other) => other.savedMs - one.savedMs), damaged };
  }

  async get(key: string): Promise<ListedRun | undefined> {
    const record = await this.#options.records.get(key);
    return isRecord(record) ? { id: key, ...record } : undefined;
  }

  /** Resolves to the saved runs. Rejects if there is no room for another. */
  async requireRoom(): Promise<readonly ListedRun[]> {
    const { runs, damaged } = await this.read();
    if (runs.length + damaged.length >= MAX_SAVED_RUNS) {
      throw new ClusterError(`${MAX_SAVED_RUNS} runs are saved, and there is no room for more: delete some of them.`);
    }
    return runs;
  }

  /** Adds a run, under a name that no other has. Resolves to its id. */
  async add(
    run: Run,
    { name = nameRun(run), parent }: { readonly name?: string | undefined; readonly parent?: Parent } = {},
  ): Promise<string> {
    const unique = makeNameUnique({ name, run }, await this.requireRoom());
    const key = this.#options.createId();
    await this.put(key, () => ({ run, name: unique, parent }));
    return key;
  }

  /** Replaces the run with that id in one transaction, unless `choose` returns undefined. */
  async put(key: string, choose: (present: RunRecord | undefined) => RunContent | undefined): Promise<void> {
    await this.#write(key, (present) => {
      const content = choose(isRecord(present) ? present : undefined);
      if (content === undefined) return undefined;
      return { ...content, savedMs: this.#options.nowMs(), sizeBytes: JSON.stringify(content.run).length };
    });
  }

  /** Saves how far a run has come, if it continues the run with that id. Resolves to that run as it was, if it is there. */
  async extend(key: string, run: Run): Promise<Run | undefined> {
    const found: { run?: Run | undefined } = {};
    await this.put(key, (present) => {
      found.run = present?.run;
      const isLonger = present !== undefined && !isBeginningOf(run, present.run) && isBeginningOf(present.run, run);
      return isLonger ? { ...present, run } : undefined;
    });
    return found.run;
  }

  /**
   * Saves how far a run has come. If its record has gone another way, because another tab has opened it too or because an action
   * was undone, the run becomes a branch of it. `name` is for a run that is not in the list yet. Resolves to its id.
   */
  async save(run: Run, key: string | undefined, name?: string): Promise<string> {
    const other = key === undefined ? undefined : await this.extend(key, run);
    if (key === undefined || other === undefined) return this.add(run, { name });
    if (isBeginningOf(run, other) || isBeginningOf(other, run)) return key;
    const common = commonPart(run, other);
    return this.add(run, common === undefined ? {} : { parent: { id: key, untilUs: common.untilUs } });
  }

  async rename(key: string, name: string): Promise<void> {
    const short = startOf(name.trim(), MAX_NAME_LENGTH);
    if (short === '') throw new ClusterError('A run needs a name.');
    await this.#write(key, (present) => (isRecord(present) ? { ...present, name: short, isRenamed: true } : present));
  }

  async delete(key: string): Promise<void> {
    await this.#options.records.delete(key);
  }

  /** Takes back a deletion. */
  async restore({ id: key, ...record }: ListedRun): Promise<void> {
    const name = makeNameUnique(record, (await this.read()).runs);
    await this.#write(key, (present) => present ?? { ...record, name });
  }

  async #write(key: string, change: (present: unknown) => unknown): Promise<void> {
    try {
      await this.#options.records.update(key, change);
    } catch (error) {
      const reason = isQuotaError(error)
        ? 'its storage is full. Delete entries of Runs, or save this one as a file'
        : errorMessage(error).replace(/\.$/, '');
      throw new ClusterError(`The browser cannot save the run: ${reason}.`);
    }
  }
}

function isRecord(record: unknown): record is RunRecord {
  return v.is(recordSchema, record);
}

/** Checks a saved run before it is played, and returns it up to {@link MAX_RUN_US}. Throws a {@link ClusterError} if it is damaged. */
export function requireRun({ name, run }: ListedRun): Run {
  const checked = checkStoredRun(run);
  if ('error' in checked) throw new ClusterError(`The saved run “${name}” is damaged: ${checked.error}`);
  const { actions, untilUs } = checked.run;
  if (untilUs <= MAX_RUN_US) return checked.run;
  return { ...checked.run, actions: actions.filter(({ atUs }) => atUs <= MAX_RUN_US), untilUs: MAX_RUN_US };
}

/** The saved runs of this browser, in an IndexedDB database that all its tabs share. If that is blocked, they last as long as the page. */
export function openRunList(): RunList {
  let opened: Promise<RunRecords> | undefined;
  const open = (): Promise<RunRecords> =>
    (opened ??= canUseIndexedDb().then((canUse) => (canUse ? openStoredRecords() : createMemoryRecords())));
  const records: RunRecords = {
    entries: async () => (await open()).entries(),
    get: async (id) => (await open()).get(id),
    update: async (id, change) => (await open()).update(id, change),
    delete: async (id) => (await open()).delete(id),
  };
  return new RunList({ records, nowMs: () => Date.now(), createId: createRandomId });
}

function openStoredRecords(): RunRecords {
  const store = createStore(databaseNames.runs, 'runs');
  return {
    entries: () => readRecords(store),
    get: (id) => transact(store, 'readonly', (runs) => promisifyRequest<unknown>(runs.get(id))),
    update: (id, change) =>
      transact(store, 'readwrite', async (runs) => {
        const next = change(await promisifyRequest<unknown>(runs.get(id)));
        if (next !== undefined) runs.put(next, id);
      }),
    delete: (id) => transact(store, 'readwrite', (runs) => void runs.delete(id)),
  };
}

export function createMemoryRecords(stored = new Map<string, unknown>()): RunRecords {
  return {
    entries: async () => [...stored],
    get: async (id) => stored.get(id),
    update: async (id, change) => {
      const next = change(stored.get(id));
      // IndexedDB stores a copy too.
      if (next !== undefined) stored.set(id, structuredClone(next));
    },
    delete: async (id) => void stored.delete(id),
  };
}
