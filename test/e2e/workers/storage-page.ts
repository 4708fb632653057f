import { casesFor, runStorageCase } from '../../core/storage/acceptance.ts';
import { indexedDbStorage } from '../../core/storage/indexed-db-storage.ts';

/** The result of one case of the storage suite in this browser. */
export interface CaseOutcome {
  readonly name: string;
  readonly problem: string | undefined;
}

async function runAll(): Promise<readonly CaseOutcome[]> {
  const outcomes: CaseOutcome[] = [];
  for (const each of casesFor(indexedDbStorage)) {
    try {
      await runStorageCase(each, indexedDbStorage);
      outcomes.push({ name: each.name, problem: undefined });
    } catch (error) {
      outcomes.push({
        name: each.name,
        problem: error instanceof Error ? (error.stack ?? error.message) : String(error),
      });
    }
  }
  return outcomes;
}

Object.assign(globalThis, { runStorageSuite: runAll });
