/** The port of n1 in a new cluster. */
export const DEFAULT_PORT = 4101;

export const MAX_LOCAL_NODES = 25;
