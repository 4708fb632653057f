import type { Playground } from './store.ts';

/**
 * Returns false for a file that says nothing about disks and keys, such as a Raft trace. Its nodes never report an applied entry.
 * The screen then says nothing about them either.
 */
export function tellsStorage({ clock: { file }, liveTimeline }: Pick<Playground, 'clock' | 'liveTimeline'>): boolean {
  if (file?.origin !== 'program' || file.examFailure !== undefined) return true;
  return Object.values(liveTimeline.view.nodes).some(({ lastApplied }) => lastApplied > 0);
}
