import type { ViewContext } from '../../cluster-state/view-context.ts';
import type { OtherWrite } from '../facts/other-writes.ts';
import { chipLabel } from '../names/followed-writes.ts';
import { cite } from '../words/rules.ts';
import type { Line, Now } from '../words/wording.ts';

/** Other news stay on the screen for at least this long, before the write of another client replaces them. */
const NEWS_US = 5_000_000;

/** Tells the latest write of another client, if it has followed all other news, and the person has had the time to read those. */
export function tellOtherWrite(write: OtherWrite | undefined, now: Now): Line | undefined {
  if (write === undefined || !isCalm(now)) return undefined;
  // The writes of others cause snapshots.
  const last = now.recentFacts.filter(({ type }) => type !== 'snapshot').at(-1);
  if (last !== undefined && (write.index < last.index || now.nowUs < last.atUs + NEWS_US)) return undefined;
  return {
    text: `${chipLabel(write.operation)} is committed.`,
    why: [
      'This page did not send the write. It knows it from the entries that the nodes apply.',
      ...cite(now, 'commit-majority'),
    ],
    holds: isCalm,
  };
}

function isCalm({ view }: ViewContext): boolean {
  return view.leadership.state === 'leader' && view.requests.every(({ outcome }) => outcome !== undefined);
}
