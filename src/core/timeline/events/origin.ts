/** Whose nodes wrote the events: ours in the simulator, those of a real cluster, or those of another author's program. */
export const origins = ['simulator', 'real', 'program'] as const;

export type Origin = (typeof origins)[number];
