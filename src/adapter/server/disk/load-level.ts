import type { ClassicLevel } from 'classic-level';
import { StorageError } from '../../../core/driver/ports.ts';

/**
 * Loads LevelDB. It is an optional dependency, because npm must compile it on some systems, and only the disks of real nodes need it.
 * Rejects with a StorageError if it is missing.
 */
export async function loadLevel(): Promise<typeof ClassicLevel> {
  try {
    return (await import('classic-level')).ClassicLevel;
  } catch (error) {
    const problem = `Real nodes need LevelDB, but the package classic-level cannot be loaded on ${process.platform}-${process.arch}`;
    const advice = 'install Python and a C++ compiler, and then install Whitewater again with its optional packages';
    throw new StorageError('failed', `${problem}: ${advice}.`, { cause: error });
  }
}
