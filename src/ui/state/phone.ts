import { useMedia } from '../widgets/use-media.ts';

/** True in a window in which Play has its panels in a sheet. play.css has the same width. */
export function useIsPhone(): boolean {
  return useMedia('(max-width: 819px)');
}
