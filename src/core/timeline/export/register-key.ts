import { pluralize, shown } from '../../base/text.ts';
import type { TimelineEvent } from '../events/event.ts';

/** `key` is undefined if the clients made no request. `remark` says what a history of that key leaves out or changes. */
type RegisterKey = { readonly key: string | undefined; readonly remark: string } | { readonly error: string };

interface KeyUse {
  requests: number;
  hasDelete: boolean;
  firstAppendUs: number | undefined;
}

/** Chooses the key whose history a register can express: the wanted one, or else that with the most requests and no append. */
export function chooseRegisterKey(events: readonly TimelineEvent[], wanted: string | undefined): RegisterKey {
  const uses = usesByKey(events);
  const key = wanted ?? findBusiestKey(uses);
  if (key === undefined) return { key, remark: 'The clients made no request.' };
  const use = uses.get(key);
  if (use === undefined) return { error: `No request has the key ${shown(key)}.` };
  if (use.firstAppendUs !== undefined) {
    const append = `the key ${shown(key)} has one at ${use.firstAppendUs / 1_000} ms`;
    const advice = 'Choose another key or an earlier end, or export the client history of all keys.';
    return { error: `A register cannot express an append, and ${append}. ${advice}` };
  }
  const others = uses.size > 1 ? `, without ${pluralize(uses.size - 1, 'other key')}` : '';
  const deletes = use.hasDelete ? ' A register has no delete, so each is a write of nil.' : '';
  return { key, remark: `This is the history of the key ${shown(key)}${others}.${deletes}` };
}

function usesByKey(events: readonly TimelineEvent[]): ReadonlyMap<string, KeyUse> {
  const uses = new Map<string, KeyUse>();
  for (const { atUs, event } of events) {
    if (event.type !== 'request-submitted') continue;
    const { type, key } = event.operation;
    const use = uses.get(key) ?? { requests: 0, hasDelete: false, firstAppendUs: undefined };
    uses.set(key, use);
    use.requests += 1;
    if (type === 'delete') use.hasDelete = true;
    if (type === 'append') use.firstAppendUs ??= atUs;
  }
  return uses;
}

/** Returns a key with an append only if all have one. */
function findBusiestKey(uses: ReadonlyMap<string, KeyUse>): string | undefined {
  let busiest: { readonly key: string; readonly requests: number } | undefined;
  for (const [key, use] of uses) {
    const requests = use.firstAppendUs === undefined ? use.requests : 0;
    if (busiest === undefined || requests > busiest.requests) busiest = { key, requests };
  }
  return busiest?.key;
}
