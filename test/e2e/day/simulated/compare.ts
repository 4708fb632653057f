import type { Page } from 'playwright-core';
import { MIN_SPEED } from '../../../../src/play/control/clock-speed.ts';
import { findDifferences } from './differences.ts';
import { type Look, lookAtPage } from './drawn-state.ts';
import { findFinalState, findStateDuring, type TrueState } from './true-state.ts';

/** The clock is rounded to a millisecond. */
const ROUNDING_US = 501;
/** A page that differs from its nodes in this many equal looks in a row has stopped drawing. Each look takes two frames. */
const MAX_EQUAL_LOOKS = 60;

const PARTS = ['.log-grid', '.clock-bar', '.stage-tools', '.playhead-knob'];

export interface SimulatedSight {
  readonly type: 'simulated';
  readonly look: Look;
  readonly state: TrueState;
  /** False if the page may show only some events of a moment, as after a step or in the past. */
  readonly isAtEnd: boolean;
}

/** Pauses the clock, and looks until the page is at rest and agrees with the nodes of a simulator that replays its run. */
export async function compareWhenDrawn(page: Page, isAtEnd: boolean): Promise<SimulatedSight> {
  // A branch starts the clock. At this speed hardly any time passes until the next look pauses it.
  await page.evaluate(
    async (speed) => (await whitewater.status()).clock.speed === speed || whitewater.speed(speed),
    MIN_SPEED,
  );
  await page.waitForFunction((parts) => parts.every((part) => document.querySelector(part)), PARTS, { polling: 20 });
  let before = '';
  let state: TrueState | undefined;
  for (let equalLooks = 0; ;) {
    const look = await page.evaluate(lookAtPage);
    const now = JSON.stringify(look);
    if (now !== before || look.isBusy) {
      [before, equalLooks, state] = [now, 0, undefined];
      continue;
    }
    equalLooks += 1;
    // The win of a challenge shows its moment, which can be in the past.
    state ??=
      isAtEnd && look.isLive
        ? findFinalState(look.run)
        : findStateDuring(look.run, look.shownUs - ROUNDING_US, look.shownUs + ROUNDING_US);
    const differences = findDifferences(look, state);
    if (differences.length === 0) return { type: 'simulated', look, state, isAtEnd: isAtEnd && look.isLive };
    if (equalLooks >= MAX_EQUAL_LOOKS) throw new Error(`The screen differs from the nodes.\n${differences.join('\n')}`);
  }
}
