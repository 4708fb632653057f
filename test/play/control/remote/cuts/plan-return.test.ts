import { expect, it } from 'vitest';
import { type KnownLink, planReturn } from '../../../../../src/play/control/remote/nodes/plan-return.ts';

const WATCH_START_US = 100;
const [BEFORE, SINCE] = [99, 100];

const cut = (askedUs: number) => ({ type: 'cut', askedUs }) as const;
const heal = (askedUs: number, page: 'this' | 'other' | 'none') => ({ type: 'heal', askedUs, page }) as const;

// The last two columns: the plan for a node that lacks the cut, and for one that holds it.
it.each<[string, KnownLink, string | undefined, string | undefined]>([
  ['an open link', {}, undefined, undefined],
  ['a cut that the node has reported', { heldUs: SINCE }, 'cut', undefined],
  ['a cut that it reported before the watch', { heldUs: BEFORE }, undefined, undefined],
  ['a cut from a time in which the page was alone', { heldUs: SINCE, isOutdated: true }, undefined, undefined],
  ['a heal of this page from such a time', { wish: heal(SINCE, 'this'), isOutdated: true }, 'heal', 'heal'],
  ['a cut that it has missed', { wish: cut(SINCE) }, 'cut', undefined],
  ['a cut that it missed before the watch', { wish: cut(BEFORE) }, undefined, undefined],
  ['an old cut that a person has asked for again', { heldUs: BEFORE, wish: cut(SINCE) }, 'cut', undefined],
  ['a heal of this page', { heldUs: BEFORE, wish: heal(SINCE, 'this') }, 'heal', 'heal'],
  ['a heal of this page for a link that was open', { wish: heal(SINCE, 'this') }, 'heal', 'heal'],
  ['a heal of this page from before the watch', { heldUs: SINCE, wish: heal(BEFORE, 'this') }, undefined, undefined],
  ['a heal of another page', { heldUs: SINCE, wish: heal(SINCE, 'other') }, undefined, undefined],
  ['a heal that no page sends', { heldUs: SINCE, wish: heal(SINCE, 'none') }, undefined, undefined],
])('a returning node gets the right action for %s', (_, known, ...plans) => {
  expect([false, true].map((isHeld) => planReturn(known, isHeld, WATCH_START_US))).toEqual(plans);
  // This page hears no node.
  expect(planReturn(known, false, Infinity)).toBeUndefined();
});
