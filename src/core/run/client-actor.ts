/** A real node has this one name for all its clients. It is above those of a run, and below those of a load. */
export const UNNAMED_CLIENT = 'c100';

/** Returns true for `c1`, `c2` and so on. The actor `cluster` starts with the same letter. */
export function isClientActor(actor: string): boolean {
  return actor.startsWith('c') && actor !== 'cluster';
}
