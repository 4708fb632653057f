import type { Fact } from '../model/fact.ts';

const SAME_START_MS = 100;

/** Returns true if the fact ends a leadership that began `ledMs` before. A server that is alone can lead before it logs its start. */
export function isRestart(fact: Fact, ledMs: number): boolean {
  return fact.type === 'starts' && (fact.isBeforeRaft === true || fact.term !== undefined || !(ledMs < SAME_START_MS));
}
