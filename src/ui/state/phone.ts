import { useMedia } from '../widgets/use-media.ts';

/** True in a window that is too narrow for the layouts of a laptop. The style sheets have the same width. */
export function useIsPhone(): boolean {
  return useMedia('(max-width: 819px)');
}

/** True if Play has its panels in a sheet: on a phone, also when it is turned, and in a window that is zoomed in. */
export function useHasSheet(): boolean {
  return useMedia('(max-width: 819px), (max-height: 499px), (max-width: 999px) and (max-height: 599px)');
}
