import type { Rpc } from '../program/rpc.ts';
import { rpcIn, type Send } from '../program/step.ts';
import type { Arrival, Life, StepContext } from './node-record.ts';

// A node decides on a request at some moment between its arrival and the reply. Only what held all that time can count against the node.

export function noteArrival({ step, record: { life, entry } }: StepContext): void {
  const rpc = rpcIn(step);
  if (rpc === undefined || rpc.kind === 'other' || rpc.kind.endsWith('-reply') || life.arrivals.has(rpc)) return;
  const position = life.requestSteps.push(step) - 1;
  life.arrivals.set(rpc, { step, position, entry, before: life.before, heardTerm: life.heardTerm });
}

/** Undefined if the request has arrived in the present step. */
export function earlierArrival({ step, record }: StepContext, request: Rpc): Arrival | undefined {
  return request === rpcIn(step) ? undefined : record.life.arrivals.get(request);
}

/** The terms that the node is sure to have reached before it decided on the request. */
export function termsBefore(context: StepContext, request: Rpc): Life['before'] {
  const { before: now } = context.record.life;
  const then = earlierArrival(context, request)?.before;
  if (then === undefined) return now;
  // After a newer promise, the record no longer says whether the older one was binding.
  return then.promised === context.record.term ? then : { ...then, promised: 0 };
}

export function wasStale(context: StepContext, request: Rpc): boolean {
  const { term, promised } = termsBefore(context, request);
  return request.term < Math.max(term, promised);
}

/** All requests that the reply can answer. */
export function possibleRequestsOf({ record }: StepContext, { to, request, possibleRequests }: Send): readonly Rpc[] {
  if (request !== undefined) return [request];
  return (
    possibleRequests ??
    record.life.requestSteps.flatMap(({ input }) => (input.type === 'message' && input.from === to ? [input.rpc] : []))
  );
}
