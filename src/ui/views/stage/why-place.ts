/** Where the explanation opens, seen from the stage. */
export interface WhyPlace {
  readonly side: 'right' | 'bottom';
  /** True if the window has no room there, so that the stage must shrink. */
  readonly takesRoom: boolean;
  /** The distance from the stage to the lower edge of the window. */
  readonly belowPx: number;
}

const MIN_WIDTH_PX = 260;
const MIN_HEIGHT_PX = 200;

/** Finds a place that covers no part of the stage. */
export function placeWhy(stage: Pick<DOMRect, 'right' | 'bottom'>, width: number, height: number): WhyPlace {
  const belowPx = height - stage.bottom;
  if (width - stage.right >= MIN_WIDTH_PX) return { side: 'right', takesRoom: false, belowPx };
  if (belowPx >= MIN_HEIGHT_PX) return { side: 'bottom', takesRoom: false, belowPx };
  return { side: width > height ? 'right' : 'bottom', takesRoom: true, belowPx };
}
