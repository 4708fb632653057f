import type { Playground } from './store.ts';

/**
 * Returns false for a file that says nothing about disks and keys, such as a Raft trace. Its nodes never report an applied entry.
 * The screen then says nothing about them either.
 */
export function tellsStorage({ clock: { file }, liveTimeline }: Pick<Playground, 'clock' | 'liveTimeline'>): boolean {
  if (file?.origin !== 'program' || file.examFailure !== undefined) return true;
  return Object.values(liveTimeline.view.nodes).some(({ lastApplied }) => lastApplied > 0);
}

/** Returns a last index or a commit index, or undefined if it is unknown. A trace can leave out both, so its 0 proves nothing. */
export function toldIndex(index: number, isStorageTold: boolean): number | undefined {
  return index > 0 || isStorageTold ? index : undefined;
}
