import { PRESENTING_SCALE } from '../type-scale.ts';
import type { Room } from './layout.ts';

/** `narrow` has small tools at each side. `low` has no caption and a headline of one line. stage.css follows this. */
export type StageShape = 'wide' | 'narrow' | 'low';

export function stageShapeOf(width: number, height: number): StageShape {
  if (width < 600 && height >= 200) return 'narrow';
  return height < 330 ? 'low' : 'wide';
}

/** True if a narrow stage has no room for labels, or for the second line of its headline. */
export function isShort(stageHeight: number): boolean {
  return stageHeight < 380;
}

/** The sizes of what stands around the nodes, in pixels. stage.css has the same. */
const HEADLINE = { width: 350, height: 84 };
const FIRST_STEP = { width: 290, height: 76 };
/** With the switch between ring and map above it. */
const LOW_FIRST_STEP = { width: 290, height: 124 };
/** There is no hint while presenting, or by hand. */
const SWITCH = { width: 140, height: 56 };
const HOSTED_TOOLS = { width: 250, height: 60 };
/** Revive all and Heal below those tools. The ring always leaves them room, so that the nodes need not move when they appear. */
const HOSTED_REPAIRS = { width: 130, height: 156 };
const TOOLS = { width: 92, height: 232 };
const SMALL_TOOLS = { width: 60, height: 178 };
const CHIP_ROW_HEIGHT = { wide: 24, narrow: 32, low: 24 };
const CAPTION_HEIGHT = { wide: 56, narrow: 40, low: 4 };
const CLIENT_WIDTH = 64;
/** Such a stage gains no height by presenting, so it always keeps the room for the large headline and caption. */
const TALL_STAGE_HEIGHT = 588;

/** The room on a stage that has only nodes. The client is outside of it. */
export function bareRoomOf(width: number, height: number): Room {
  const margin = Math.min(32, height / 24);
  const box = { x: margin, y: margin, width: width - 2 * margin, height: height - 2 * margin };
  const maxRadius = Math.max(27, height / 10);
  return { box, maxRadius, covered: [], clear: box, client: { x: width + 2 * CLIENT_WIDTH, y: height } };
}

/** The parts of a stage other than its nodes. */
export interface StageParts {
  readonly hasTools: boolean;
  readonly hasChips?: boolean;
  readonly hasDevices?: boolean;
  /** True if the run has regions, and so the switch between ring and map. */
  readonly hasSwitch?: boolean;
  readonly isByHand?: boolean;
  /** Above 1 while presenting: the factor for the headline and the caption. The tools keep their size. */
  readonly typeScale?: number;
}

/** Returns the room for the nodes on a stage of this size, in the units of a drawing that is enlarged by `zoom`. */
export function roomOf(stageWidth: number, stageHeight: number, parts: StageParts, zoom = 1): Room {
  const { hasTools, hasChips = false, hasDevices = false, isByHand = false, typeScale = 1 } = parts;
  const shape = stageShapeOf(stageWidth, stageHeight);
  const [width, height] = [stageWidth / zoom, stageHeight / zoom];
  const scale = (size: typeof TOOLS, factor: number): typeof TOOLS => ({
    width: (size.width * factor) / zoom,
    height: (size.height * factor) / zoom,
  });
  const wordScale = hasTools && shape === 'wide' && stageHeight >= TALL_STAGE_HEIGHT ? PRESENTING_SCALE : typeScale;
  const floor = height - (CAPTION_HEIGHT[shape] * wordScale) / zoom;
  const bottom = floor - (hasChips ? CHIP_ROW_HEIGHT[shape] : 0);
  if (shape === 'narrow') return { hasDevices, ...narrowRoomOf(width, floor, bottom, isShort(height), hasTools) };
  const headline = scale(shape === 'low' ? { ...HEADLINE, height: 40 } : HEADLINE, wordScale);
  const column = scale(TOOLS, 1);
  const left = hasTools ? column.width + 4 : 20;
  const corner = hasDevices
    ? scale(HOSTED_TOOLS, typeScale)
    : scale(typeScale > 1 || isByHand ? SWITCH : parts.hasSwitch === true ? LOW_FIRST_STEP : FIRST_STEP, typeScale);
  const top = wordScale > typeScale ? Math.max(headline.height, corner.height) : headline.height;
  const tools = [
    { ...column, x: 0, y: floor - column.height },
    ...[corner, ...(hasDevices ? [scale(HOSTED_REPAIRS, typeScale)] : [])].map((part) => ({
      ...part,
      x: width - part.width,
      y: 0,
    })),
  ];
  return {
    hasDevices,
    isByHand,
    box:
      shape === 'low'
        ? { x: 8, y: 4, width: width - 16, height: bottom - 8 }
        : { x: 8, y: 16, width: width - 16, height: bottom - 24 },
    covered: [{ ...headline, x: 0, y: 0 }, ...(hasTools ? tools : [])],
    clear: { x: left, y: top, width: width - left - CLIENT_WIDTH, height: bottom - top - 4 },
    client: { x: width - CLIENT_WIDTH / 2 - 2, y: floor - 44 },
  };
}

/** The caption starts at `floor`, and the nodes end at `bottom`. */
function narrowRoomOf(width: number, floor: number, bottom: number, isCompact: boolean, hasTools: boolean): Room {
  // With some height to spare, the top node can get a label above it, which must stay below the hint.
  const top = isCompact ? (floor < 280 ? 32 : 44) : 68;
  const left = hasTools ? SMALL_TOOLS.width : 8;
  const right = width - 46;
  const tools = [
    { ...SMALL_TOOLS, x: 0, y: floor - SMALL_TOOLS.height - 4 },
    { x: right, y: 0, width: width - right, height: 120 },
  ];
  return {
    isCompact,
    box: { x: 4, y: top, width: width - 8, height: bottom - top },
    covered: hasTools ? tools : [],
    clear: { x: left, y: top + 10, width: right - left, height: bottom - top - 12 },
    client: { x: width - 24, y: floor - 40 },
  };
}

/** The height of a story's headline, which is one line. */
const GUIDED_HEADLINE_HEIGHT = 32;

/** The room on the stage of a story. */
export function guidedRoomOf(width: number, height: number, hasHeadline: boolean): Room {
  const isNarrow = width < 480;
  const top = hasHeadline ? GUIDED_HEADLINE_HEIGHT : 4;
  const box = { x: 4, y: top, width: width - 8, height: height - top - 4 };
  const clear = isNarrow ? { ...box, width: width - 46 } : { ...box, x: 12, width: width - 12 - CLIENT_WIDTH };
  return { box, covered: [], clear, client: { x: width - (isNarrow ? 21 : 32), y: height - 40 }, isGuided: true };
}

/** How much a story enlarges its drawing: as far as the nodes keep the room for their labels. */
export function findGuidedZoom(width: number, height: number, typeScale: number): number {
  return Math.max(1, Math.min(1.3 * typeScale, width / 500, (height * typeScale) / 330));
}
