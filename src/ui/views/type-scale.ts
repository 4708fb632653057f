import { usePresenting } from '../state/presenting.ts';

/** The ratio of `--text-2` on a projector to its usual size; see tokens.css. */
export const PRESENTING_SCALE = 18 / 14;

/** The factor for sizes that a view computes from the size of its type. */
export function useTypeScale(): number {
  return usePresenting() ? PRESENTING_SCALE : 1;
}
