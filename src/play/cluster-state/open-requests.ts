import { isSentOnce } from '../../core/kv/command.ts';
import type { NodeId } from '../../core/raft/types.ts';
import type { Attempt } from '../../core/timeline/requests/request-life.ts';
import { firstWhere } from '../../core/base/first-where.ts';
import { type RequestView, termAt } from '../../core/timeline/view/view.ts';
import { listAttempts, listEntries } from './request-entry.ts';
import type { ViewContext } from './view-context.ts';

/** The state of a client's request that has no outcome yet. */
export interface Wait {
  /** `queued`: it was not sent yet. `sent`: to `node`. `logged`: the log of `node` has it. `refused`: `node` has answered without a result. */
  readonly state: 'queued' | 'sent' | 'logged' | 'refused';
  readonly node: NodeId | undefined;
  /** The wait that ends with the next attempt, in virtual microseconds. Undefined if there is none, or its time is not known. */
  readonly retry: { readonly fromUs: number; readonly atUs: number } | undefined;
}

export function findWait(context: ViewContext, request: RequestView): Wait {
  const { view } = context;
  const node = request.forwardedTo ?? request.node;
  if (node === undefined) return { state: 'queued', node, retry: undefined };
  const attempt = listAttempts(context, request).at(-1);
  const refusal = (attempt?.refusal?.position ?? Infinity) < view.eventCount ? attempt?.refusal : undefined;
  const retry = attempt && findRetry(context, request, refusal ?? attempt, refusal !== undefined);
  if (refusal !== undefined) return { state: 'refused', node, retry };
  const asked = view.nodes[node];
  const isLogged =
    asked !== undefined && listEntries(context, request).some(({ index, term }) => termAt(asked, index) === term);
  return { state: isLogged ? 'logged' : 'sent', node, retry };
}

/**
 * Only a simulated client without a pacer has fixed timeouts, and by hand it has none. A request for one node, or one that is sent once,
 * can end in place of a retry. So can any request at its deadline.
 */
function findRetry(
  { view, config: { client }, origin, timeline, nowUs }: ViewContext,
  { operation, submittedUs }: RequestView,
  since: Pick<Attempt, 'atUs'>,
  isRefused: boolean,
): Wait['retry'] {
  if (origin !== 'simulator' || client.paced === true || view.world.byHand === true) return undefined;
  if (operation.node !== undefined || isSentOnce(operation)) return undefined;
  // All timers of a client start anew when the clock runs again.
  const restartUs = findClockStartUs(timeline.outline.actions, view.eventCount, submittedUs);
  const fromUs = Math.max(since.atUs, restartUs);
  const atUs = fromUs + Math.round(1_000 * (isRefused ? client.retryDelayMs : client.attemptTimeoutMs));
  return nowUs <= atUs && atUs < restartUs + 1_000 * client.deadlineMs ? { fromUs, atUs } : undefined;
}

/** The last end of By hand before the event at `end`, or `earliestUs` if that is later. */
function findClockStartUs(
  actions: ViewContext['timeline']['outline']['actions'],
  end: number,
  earliestUs: number,
): number {
  for (let place = firstWhere(actions.length, (at) => (actions[at]?.index ?? 0) >= end) - 1; ; place -= 1) {
    const one = actions[place];
    if (one === undefined || one.atUs <= earliestUs) return earliestUs;
    if (one.action.type === 'set-by-hand') return one.atUs;
  }
}
