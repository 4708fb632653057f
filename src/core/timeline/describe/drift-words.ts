import { STOPPED_PPM } from '../../run/world.ts';

/** Formats the rate of a clock: `at normal speed`, `5 % fast`, `200 ppm slow`. */
export function shownDrift(driftPpm: number): string {
  if (driftPpm === 0) return 'at normal speed';
  if (driftPpm === STOPPED_PPM) return 'at zero speed';
  return `${shownDriftSize(Math.abs(driftPpm))} ${driftPpm > 0 ? 'fast' : 'slow'}`;
}

/** `5 %`, `200 ppm`. */
export function shownDriftSize(sizePpm: number): string {
  return sizePpm < 1_000 ? `${sizePpm} ppm` : `${sizePpm / 10_000} %`;
}
