import { nameOperation } from '../../../core/timeline/describe/name-operation.ts';
import { describeOperation } from '../../../core/timeline/describe/describe-message.ts';
import { outcomes } from './event-tables.ts';
import { type Pen, writeWithin } from './pen.ts';
import { durationOf } from '../../../core/base/text.ts';
import { findMoveNumber } from '../../../core/timeline/view/move-columns.ts';

/** Requests from the first attempt to the answer. */
export function drawRequests(pen: Pen): void {
  const { context, lanes, palette, tables, targets, window, x, endUs } = pen;
  const { requests, timeline } = tables;
  const { columns, offset } = requests;
  const first = requests.rowAt('submittedUs', window.fromUs - tables.longestRequestUs) - offset;
  const end = requests.rowAt('submittedUs', window.toUs) - offset;
  const places = new Map(lanes.clients.map((lane) => [tables.numberOf(lane.actor), lane]));
  const lastX = new Map<number, number>();
  for (let row = first; row < end; row += 1) {
    const client = columns.client[row] ?? 0;
    const lane = places.get(client);
    const endedUs = Math.min(columns.endedUs[row] ?? Infinity, endUs);
    if (lane === undefined || endedUs < window.fromUs) continue;
    const slots = tables.slotsOf(client);
    const slot = columns.slot[row] ?? 0;
    const height = (lane.height - 6) / slots - (slots > 1 ? 1 : 0);
    const top = lane.y - (lane.height - 6) / 2 + (slot * (lane.height - 6)) / slots;
    const fromX = x(Math.max(columns.submittedUs[row] ?? 0, window.fromUs));
    const toX = Math.max(fromX + 1, x(Math.min(endedUs, window.toUs)));
    const key = client * 8 + slot;
    if (toX < (lastX.get(key) ?? -Infinity) + 2) continue;
    lastX.set(key, toX);
    const outcome = columns.outcome[row];
    const isBad = outcome === outcomes.failed || outcome === outcomes.unknown;
    pen.drawn?.add('request');
    if (isBad) pen.drawn?.add('failed');
    context.fillStyle = isBad ? palette.brokenWash : palette.lineSoft;
    context.fillRect(fromX, top, toX - fromX, height);
    if (height >= 12) {
      context.fillStyle = isBad ? palette.broken : palette.inkSoft;
      context.fillRect(fromX, top, 1.5, height);
      if (outcome !== outcomes.pending) context.fillRect(toX - 1.5, top, 1.5, height);
    }
    const submitted = columns.submitted[row] ?? 0;
    targets.add(submitted, fromX, top + height / 2, toX, top + height / 2);
    if (height < 12 || toX - fromX < 16) continue;
    const event = timeline.at(submitted)?.event;
    if (event?.type !== 'request-submitted') continue;
    context.fillStyle = palette.ink;
    const { operation } = event;
    const text = describeOperation(operation);
    const short = operation.type === 'set' ? nameOperation(operation, (part) => part) : operation.key;
    const timed = `${text}, ${durationOf(endedUs - (columns.submittedUs[row] ?? 0))}`;
    writeWithin(
      pen,
      findMoveNumber(lanes.spacing, endedUs) === undefined ? [timed, text, short] : [text, short],
      fromX + 5,
      toX - 4,
      lane.y,
    );
  }
}
