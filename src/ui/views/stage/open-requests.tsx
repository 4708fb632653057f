import { useMemo } from 'react';
import { countOf, pluralize } from '../../../core/base/text.ts';
import { isWaiting } from '../../../core/timeline/run/waiting.ts';
import type { RequestView, View } from '../../../core/timeline/view/view.ts';
import { findWait, type Wait } from '../../../play/account/open-requests.ts';
import { contextOf } from '../../../play/narration/narrated.ts';
import { usePlayground } from '../../state/hooks.ts';
import type { Playground } from '../../state/store.ts';
import { CLIENT_RADIUS, type Point, type StageLayout } from './geometry.ts';
import { placeList, ROW_HEIGHT } from './open-request-room.ts';
import { labelRequest } from './request-label.ts';

const CHIP_WIDTH = 76;
const TIMER_RADIUS = 6;
/** The timer moves in this many steps, so that React does not draw it in each frame. */
const TIMER_STEPS = 20;

interface OpenRequestsProps {
  readonly layout: StageLayout;
  readonly client: Point & { readonly id: string };
}

/** The requests of a client that have no outcome, the newest next to it. Without room for a list they are counted. */
export function OpenRequests({ layout, client }: OpenRequestsProps) {
  const requests = usePlayground(({ view }) => view.requests);
  const open = useMemo(
    () => requests.toArray().filter((request) => request.client === client.id && request.outcome === undefined),
    [requests, client.id],
  );
  // Messages that wait for a person take the room beside the nodes and the client.
  const isCrowded = usePlayground(({ view }) => hasWaitingMessages(view));
  const count = open.length;
  const place = useMemo(
    () => (isCrowded ? undefined : placeList(layout, client, count)),
    [isCrowded, layout, client, count],
  );
  if (count === 0) return null;
  if (place === undefined) {
    return (
      <g className="open-count" transform={`translate(${client.x + 10} ${client.y - CLIENT_RADIUS})`}>
        <title>{pluralize(count, 'open request')}</title>
        <circle r={10} />
        <text y={4}>{count > 99 ? '99+' : count}</text>
      </g>
    );
  }
  const { x, y, height, rows } = place;
  return (
    <g className="open-requests" transform={`translate(${x} ${y})`}>
      {count > rows && (
        <text className="open-more" x={CHIP_WIDTH / 2} y={ROW_HEIGHT - 8}>{`${countOf(count - rows)} more`}</text>
      )}
      {open.slice(-rows).map((request, row) => (
        <OpenRequest key={request.requestId} request={request} y={height - (rows - row - 0.5) * ROW_HEIGHT} />
      ))}
    </g>
  );
}

function hasWaitingMessages({ messages }: View): boolean {
  return messages.some(isWaiting);
}

function OpenRequest({ request, y }: { readonly request: RequestView; readonly y: number }) {
  const waitIn = (playground: Playground): Wait => findWait(contextOf(playground), request);
  const words = usePlayground((playground) => nameWait(waitIn(playground)));
  const stepsLeft = usePlayground((playground) => {
    const { retry } = waitIn(playground);
    return (
      retry && Math.ceil(TIMER_STEPS * Math.min(1, (retry.atUs - playground.shownUs) / (retry.atUs - retry.fromUs)))
    );
  });
  return (
    <g className="open-request" transform={`translate(0 ${y})`}>
      <rect y={-11} width={CHIP_WIDTH} height={22} rx={6} />
      <text className="open-label" x={CHIP_WIDTH / 2} y={5}>
        {labelRequest(request.operation, {}, CHIP_WIDTH - 8)}
      </text>
      {stepsLeft !== undefined && (
        <g className="retry-timer" transform={`translate(${CHIP_WIDTH + 13} 0) rotate(-90)`}>
          <title>Time until the retry</title>
          <circle r={TIMER_RADIUS} />
          <circle r={TIMER_RADIUS} pathLength={TIMER_STEPS} strokeDasharray={`${stepsLeft} ${TIMER_STEPS}`} />
        </g>
      )}
      <text x={CHIP_WIDTH + (stepsLeft === undefined ? 8 : 26)} y={5}>
        {words}
      </text>
    </g>
  );
}

function nameWait({ state, node }: Wait): string {
  return { queued: 'queued', sent: `to ${node}`, logged: `at ${node}`, refused: `${node} refused` }[state];
}
