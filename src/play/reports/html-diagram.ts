import { escapeHtml } from '../../core/base/html.ts';
import { durationOf } from '../../core/base/text.ts';
import { type NodeSpan, spanAt } from '../../core/timeline/view/outline.ts';
import { hueOf } from '../../core/timeline/view/term-hues.ts';
import type { Excerpt } from '../../core/timeline/export/excerpt.ts';
import { lengthOf } from '../narration/episodes/stretches.ts';
import { drawMarkers } from './episode-markers.ts';
import type { Report } from './report.ts';
import { laterOutages } from '../narration/episodes/outage-summary.ts';
import { tellStallLength } from '../narration/episodes/stall-words.ts';
import { toSpaced } from '../../core/timeline/view/spacing.ts';
import { findMoveNumber, listMoves, toSpacedStretch } from '../../core/timeline/view/move-columns.ts';
import { nameHandMessage } from './move-list.ts';
import { listTimeTicks } from './time-ticks.ts';
import { DELIVERY_US } from '../../core/run/waiting.ts';
import { markDoubts } from '../../core/timeline/describe/words.ts';

const LANE_HEIGHT = 24;
const AXIS_HEIGHT = 24;
/** More messages would be a smear. */
const MAX_ARROWS = 400;
/** The diagram has this many steps from left to right. Spans that are shorter than one are left out. */
const STEPS = 1_000;

/** The row of numbers is laid out for three widths, in pixels. The style sheet shows the widest that fits. */
const markerWidths = { narrow: 290, middle: 560, wide: 880 } as const;

/** Returns the place of a moment, in percent of the width. */
type Scale = (atUs: number) => number;

/** Draws the nodes' terms and roles over time. All places are in percent, so the drawing fits any width and its text keeps its size. */
export function drawDiagram(report: Report, excerpt: Excerpt): string {
  const { fromUs, toUs, spans, spacing } = excerpt;
  if (toUs <= fromUs) return '';
  const spaced = toSpacedStretch(spacing, excerpt);
  const scale: Scale = (atUs) => {
    const offsetUs = toSpaced(spacing, Math.min(Math.max(atUs, fromUs), toUs)) - spaced.fromUs;
    return (Math.round((STEPS * offsetUs) / (spaced.toUs - spaced.fromUs)) * 100) / STEPS;
  };
  const hasArrows = excerpt.handMessages.length > 0 && excerpt.handMessages.length <= MAX_ARROWS;
  const laneHeight = hasArrows ? 2 * LANE_HEIGHT : LANE_HEIGHT;
  const { partitions, stops, absences, stalls } = report.chronicle;
  // The lane of the stalls has no name, because the margin is too narrow. The legend explains it.
  const names = [...spans.keys(), ...(partitions.length > 0 ? ['cut'] : []), ...(stalls.length > 0 ? [''] : [])];
  const height = names.length * laneHeight;
  const middleOf = (lane: number): number => (lane + 0.5) * laneHeight;
  const outages = excerpt.knowsRoles ? laterOutages(report.chronicle) : [];
  const shapes = [
    ...drawStretches(absences, scale, (box, one) => {
      const title = `<title>The page was away for ${durationOf(lengthOf(one, toUs))}</title>`;
      return `<rect class="away" ${box} height="${height}">${title}</rect>`;
    }),
    ...drawStretches(outages, scale, (box, one) => {
      const title = `<title>Outage: ${markDoubts(durationOf(lengthOf(one, toUs)), one)}</title>`;
      return `<rect class="outage" ${box} height="${height}">${title}</rect>`;
    }),
    ...(hasArrows ? drawArrows(excerpt, scale, (node) => middleOf(names.indexOf(node))) : []),
    ...[...spans.values()].flatMap((all, lane) => all.map((span) => drawSpan(span, middleOf(lane), scale, excerpt))),
    ...new Set(
      stops
        .filter(({ state, start }) => state !== 'paused' && (start.index > excerpt.firstIndex || start.index === 0))
        .map(
          ({ node, start, state }) =>
            `<text class="stop" x="${scale(start.atUs)}%" y="${middleOf(names.indexOf(node))}">${state === 'unreachable' ? '?' : '×'}</text>`,
        ),
    ),
    ...drawStretches(
      partitions,
      scale,
      (box) => `<rect class="cut" ${box} y="${middleOf(spans.size) - 3}" height="6" rx="3"/>`,
    ),
    ...drawStretches(
      stalls.map((stall) => ({ stall, start: { atUs: stall.fromUs }, end: { atUs: stall.toUs } })),
      scale,
      (box, { stall }) =>
        `<rect class="stall" ${box} y="${middleOf(names.length - 1) - 2}" height="4"><title>Stall: ${tellStallLength(stall)}</title></rect>`,
    ),
    ...names.map((name, lane) => `<text class="name" x="-10" y="${middleOf(lane)}">${escapeHtml(name)}</text>`),
    ...drawAxis(excerpt, scale, height + AXIS_HEIGHT / 2 + 2),
  ];
  const episodes = report.episodes.filter(({ untilUs }) => untilUs >= fromUs);
  const markers = Object.entries(markerWidths).map(([name, width]) => drawMarkers(episodes, scale, name, width));
  const legend = [
    '<span><em class="leads"></em>leader</span><span><em></em>running, in the colour of its term</span>',
    stops.some(({ state }) => state === 'unreachable') ? '<span><em class="stop">?</em>unreachable</span>' : '',
    stops.some(({ state }) => state === 'down' || state === 'halted')
      ? '<span><em class="stop">×</em>stopped</span>'
      : '',
    stops.some(({ state }) => state === 'paused') ? '<span><em class="paused"></em>paused</span>' : '',
    hasArrows ? '<span>A thin line is a message: ● received, ○ not yet, × lost</span>' : '',
    absences.length > 0 ? '<span><em class="away"></em>the page was away</span>' : '',
    outages.length > 0 ? '<span><em class="outage"></em>outage</span>' : '',
    stalls.length > 0 ? '<span><em class="stall"></em>stall: writes wait, and none is acknowledged</span>' : '',
  ];
  const label = 'The terms and leaders of the nodes over time. The episodes below tell the same.';
  return `<figure>${markers.join('')}
<svg height="${height + AXIS_HEIGHT}" role="img" aria-label="${label}">${shapes.join('')}</svg>
<figcaption>${legend.join('')}</figcaption></figure>
`;
}

type Moment = { readonly atUs: number };

/** Each stretch is at least one step wide. Those that would cover each other are drawn once. */
function drawStretches<One extends { readonly start: Moment; readonly end: Moment | undefined }>(
  stretches: readonly One[],
  scale: Scale,
  draw: (box: string, stretch: One) => string,
): readonly string[] {
  const boxes = new Map<string, One>();
  for (const stretch of stretches) {
    const left = scale(stretch.start.atUs);
    const width = Math.max(200 / STEPS, scale(stretch.end?.atUs ?? Infinity) - left);
    boxes.set(`x="${left}%" width="${width.toFixed(1)}%"`, stretch);
  }
  return [...boxes].map(([box, stretch]) => draw(box, stretch));
}

function drawSpan({ fromUs, toUs, role, term, status }: NodeSpan, y: number, scale: Scale, excerpt: Excerpt): string {
  const [left, right] = [scale(fromUs), scale(toUs)];
  if (left === right || status === 'down' || status === 'halted') return '';
  const hue = hueOf(term, excerpt.termHues);
  const color = hue === undefined ? '' : `h${hue}`;
  if (status === 'paused' || role !== 'leader') {
    const look = `${color}${status === 'paused' ? ' paused' : ''}`;
    return `<line class="${look}" x1="${left}%" x2="${right}%" y1="${y}" y2="${y}"/>`;
  }
  // The style sheet hides the name in a window where the bar is too short for it.
  const length = right - left < 12 ? ' shortest' : right - left < 22 ? ' short' : '';
  const name = right - left < 8 ? '' : `<text class="term${length}" x="8" y="8">term ${term}</text>`;
  const bar = `<rect class="${color}" width="100%" height="16" rx="8"><title>Leader of term ${term}</title></rect>`;
  return `<svg x="${left}%" y="${y - 8}" width="${(right - left).toFixed(1)}%" height="16">${bar}${name}</svg>`;
}

/** The messages between nodes whose arrival a person decided. Each ends beside the lane of its receiver, clear of a leader's bar. */
function drawArrows(excerpt: Excerpt, scale: Scale, heightOf: (node: string) => number): readonly string[] {
  const { handMessages, spans, termHues } = excerpt;
  return handMessages
    .filter(({ from, to }) => spans.has(from) && spans.has(to))
    .map((subject) => {
      const { from, to, message, sent, end } = subject;
      const isLost = end?.isReceived === false;
      const endUs = Math.min(end?.atUs ?? Infinity, excerpt.toUs);
      const gap = isLost || spanAt(spans.get(to) ?? [], endUs)?.role === 'leader' ? 11 : 0;
      const [x, y] = [
        `${scale(endUs + (isLost ? DELIVERY_US : 0))}%`,
        heightOf(to) - Math.sign(heightOf(to) - heightOf(from)) * gap,
      ];
      const hue = 'term' in message ? hueOf(message.term, termHues) : undefined;
      const look = `message h${hue ?? 'none'}${end === undefined ? ' waits' : isLost ? ' dropped' : ''}`;
      const line = `<line x1="${scale(sent.atUs)}%" y1="${heightOf(from)}" x2="${x}" y2="${y}"/>`;
      const tip = isLost ? `<text x="${x}" y="${y}">×</text>` : `<circle cx="${x}" cy="${y}" r="3"/>`;
      return `<g class="${look}"><title>${escapeHtml(nameHandMessage(excerpt, subject))}</title>${line}${tip}</g>`;
    });
}

/** Two labels of the axis are this far apart, in percent, so that they have room on a phone. */
const LABEL_GAP = 18;

function drawAxis(excerpt: Excerpt, scale: Scale, y: number): readonly string[] {
  const { fromUs, toUs, spacing } = excerpt;
  const moves = listMoves(spacing, excerpt).filter(({ number }) => number > 0);
  const ticks: { readonly x: number; readonly text: string }[] = [];
  const add = (x: number, text: string): void => {
    if (moves.length === 0 || ticks.every((tick) => Math.abs(tick.x - x) >= LABEL_GAP)) ticks.push({ x, text });
  };
  for (const move of moves) add(scale(move.fromUs + DELIVERY_US), `move ${move.number}`);
  for (const { atUs, text } of listTimeTicks(fromUs, toUs)) {
    if (findMoveNumber(spacing, atUs) === undefined) add(scale(atUs), text);
  }
  return ticks.map(({ x, text }) => `<text class="tick" x="${x}%" y="${y}">${text}</text>`);
}
