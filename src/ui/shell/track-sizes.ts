import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { webStorage } from '../../play/control/browser/stored-names.ts';

/** The boundaries of the stage that a person can move. */
export type Track = 'side' | 'time';

const recallShare = (track: Track): number | undefined => Number(webStorage.size(track).read()) || undefined;

/** The share of each panel in per cent, if a person has chosen one. */
export const shareStore = createStore(() => ({ side: recallShare('side'), time: recallShare('time') }));

export function setShare(track: Track, share: number | undefined): void {
  shareStore.setState({ [track]: share });
  webStorage.size(track).write(String(share ?? ''));
}

const sizeOf = (share: number | undefined, minPanelPx: number, minStagePx: number): string | undefined =>
  share === undefined ? undefined : `clamp(${minPanelPx}px, ${share}%, calc(100% - ${minStagePx}px))`;

/** The variables of play.css. They apply before the splitters have loaded, so that nothing jumps. */
export function useTrackSizes(): Record<string, string | undefined> {
  const { side, time } = useStore(shareStore);
  return { '--side-track': sizeOf(side, 400, 420), '--time-track': sizeOf(time, 150, 280) };
}
