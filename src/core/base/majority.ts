/** The size of the smallest majority. `src/core/raft` has its own rule, because a sabotage replaces it. */
export function majorityOf(members: number): number {
  return Math.floor(members / 2) + 1;
}
