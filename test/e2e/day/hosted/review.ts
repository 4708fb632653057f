// At the end of a lesson, the report must tell what the test has done: each fault once and in order, and each committed write once.
import { expect } from 'vitest';
import type { NodeId } from '../../../../src/core/raft/types.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { operationOf } from '../../../../src/core/timeline/view/selectors.ts';

export interface LessonTruth {
  /** Each write of a lesson has a key of its own, so these are its committed writes. */
  readonly keys: readonly string[];
  /** The nodes that were stopped, in order. A recording can begin after the first, and lacks those that its page has missed. */
  readonly faults: readonly NodeId[];
}

/** `events` are those of the report. They show where its recording begins, and which faults and requests the page has seen. */
export function checkReport(markdown: string, events: readonly TimelineEvent[], truth: LessonTruth): void {
  const titles = Array.from(markdown.matchAll(/^## \d+\. (.*)$/gm), ([, title = '']) => title.replaceAll('\\', ''));
  const summary = /Writes:\*\* (.*)/.exec(markdown)?.[1]?.replaceAll('\\', '') ?? '';
  const told = [summary, ...titles].join('\n');
  checkFaults(titles, events, truth.faults, told);

  const own = listOwnWrites(events);
  const [surely, perhaps] = listOldKeys(events);
  const others = truth.keys.filter((key) => !own.sent.includes(key) && !surely.has(key));
  const isLowerBound = /at least/i.test(summary);
  const least = isLowerBound ? 0 : others.filter((key) => !perhaps.has(key)).length;
  const inSummary = readWrites(/(?:^|\. )(?!In fact)([^.]*) (?:was|were) committed\./.exec(summary)?.[1] ?? '');
  // Two writes are both counted and named.
  const count = Math.max(inSummary.counted, inSummary.named.length);
  expect(count, `The writes of other clients in\n${told}\n`).toBeGreaterThanOrEqual(least);
  expect(count, `The writes of other clients in\n${told}\n`).toBeLessThanOrEqual(others.length);

  const clauses = titles.flatMap((title) => title.split(/; |: |, and /));
  const { named, counted } = readWrites(clauses.filter((clause) => / (is|are) committed$/.test(clause)).join(' '));
  const committed = [...others, ...own.sent.filter((key) => truth.keys.includes(key))];
  expect(named, `The named writes in\n${told}\n`).toEqual([...new Set(named)].filter((key) => committed.includes(key)));
  // A write of the page that got no answer is told as sent.
  const unanswered = named.filter((key) => own.sent.includes(key) && !own.answered.includes(key));
  expect(named.length + counted - unanswered.length, `The writes of the episodes in\n${told}\n`).toBe(
    count + own.answered.length,
  );
}

/** The page can take a machine that stops for an unreachable one, so only the kills that a page has typed must be told as stops. */
function checkFaults(
  titles: readonly string[],
  events: readonly TimelineEvent[],
  faults: readonly NodeId[],
  told: string,
): void {
  const stops = events.flatMap(({ event }) => {
    if (event.type !== 'action' || event.isInitial === true) return [];
    const { action, command } = event;
    if (action.type === 'crash' && action.isUnreachable !== true) return { node: action.node, isTyped: false };
    const isKill = action.type === 'kill' && action.reason !== 'removed' && command?.isNewAddress !== true;
    return isKill ? { node: action.node, isTyped: command !== undefined } : [];
  });
  const named = titles.flatMap((title) =>
    Array.from(title.matchAll(/\((n\d+)\) (?:is killed|crashes)/g), ([, node = '']) => node),
  );
  const typed = stops.flatMap(({ node, isTyped }) => (isTyped ? node : []));
  const message = `The faults ${faults.join()} in\n${told}\n`;
  expect(named.at(-1), message).toBe(faults.at(-1));
  expect(keepInOrder(named, faults), message).toEqual(named);
  expect(
    keepInOrder(
      named,
      stops.map(({ node }) => node),
    ),
    message,
  ).toEqual(named);
  expect(keepInOrder(typed, named), message).toEqual(typed);
}

/** The start of `part` that `whole` has in the same order, with others in between. */
function keepInOrder(part: readonly NodeId[], whole: readonly NodeId[]): readonly NodeId[] {
  return part.slice(
    0,
    whole.reduce((count, node) => count + Number(node === part[count]), 0),
  );
}

/** Reads `x2=2 and 7 other writes`. */
function readWrites(text: string): { readonly named: readonly string[]; readonly counted: number } {
  const counts = Array.from(text.matchAll(/(?<![=\w])([\d,]+) (?:other )?writes?/g), ([, count = '']) =>
    Number(count.replaceAll(',', '')),
  );
  return {
    named: Array.from(text.matchAll(/(\w+)=/g), ([, key = '']) => key),
    counted: counts.reduce((sum, count) => sum + count, 0),
  };
}

function listOwnWrites(events: readonly TimelineEvent[]): Readonly<Record<'sent' | 'answered', readonly string[]>> {
  const keys = new Map<string, string>();
  const answered: string[] = [];
  for (const { event } of events) {
    if (event.type === 'request-submitted') keys.set(event.requestId, event.operation.key);
    if (event.type === 'request-ended' && event.outcome.type === 'committed') {
      answered.push(keys.get(event.requestId) ?? '');
    }
  }
  return { sent: [...keys.values()], answered };
}

/** The keys from before the recording: those in the first store that the page saw, and those in any first log. Writes go on meanwhile. */
function listOldKeys(
  events: readonly TimelineEvent[],
): readonly [surely: ReadonlySet<string>, perhaps: ReadonlySet<string>] {
  const reports = events.flatMap(({ actor, event }) =>
    event.type === 'state-report' ? { actor, ...event.report } : [],
  );
  const first = reports.filter((report) => reports.find(({ actor }) => actor === report.actor) === report);
  const firstApplied = events.findIndex(({ event }) => event.type === 'applied' && event.change !== undefined);
  const early = new Set(events.slice(0, firstApplied).map(({ actor }) => actor));
  const perhaps = first
    .filter(({ actor }) => early.has(actor))
    .flatMap(({ store, entries }) => [
      ...store.map(([key]) => key),
      ...entries.flatMap((entry) => operationOf(entry)?.key ?? []),
    ]);
  return [new Set(first[0]?.store.map(([key]) => key)), new Set(perhaps)];
}
