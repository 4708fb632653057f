import { roomOf } from '../../../../src/ui/views/stage/room.ts';

/** The stage in a window of 1366 by 650. */
export const LAPTOP_STAGE = { width: 792, height: 406 };
export const laptopRoom = roomOf(LAPTOP_STAGE.width, LAPTOP_STAGE.height, { hasTools: true, isByHand: true });
