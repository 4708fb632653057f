import { escapeHtml, htmlHead } from '../../base/html.ts';
import { pluralize } from '../../base/text.ts';
import type { NodeId } from '../../raft/types.ts';
import type { TimelineEvent } from '../events/event.ts';
import { EventTables, openBody, ROWS_PER_TABLE } from './event-table.ts';
import { tableStyle } from './html-style.ts';

/**
 * An HTML page with the events that the nodes of a real cluster remember, in the order of their clocks. Each node's own events
 * stay in their order. `timeText` writes a moment, microseconds since 1970, for a person.
 */
export function* exportRealHtml(
  nodes: readonly NodeId[],
  events: readonly TimelineEvent[],
  timeText: (atUs: number) => string,
): Generator<string, void, void> {
  const inOrder = events.toSorted((one, other) => one.atUs - other.atUs);
  const columns = { time: 'Time', timeWidth: 200, lanes: nodes };
  const lead = `The last ${pluralize(inOrder.length, 'event')} of ${nodes.join(', ')}.`;
  yield htmlHead('Whitewater timeline, a real cluster', tableStyle);
  yield `${openBody(columns)}<header><h1>Whitewater timeline</h1><p>${escapeHtml(lead)}</p></header>\n`;
  const tables = new EventTables(columns);
  for (let from = 0; from < inOrder.length; from += ROWS_PER_TABLE) {
    yield inOrder
      .slice(from, from + ROWS_PER_TABLE)
      .map((event, at) => tables.add(from + at, timeText(event.atUs), event))
      .join('');
  }
  yield `${tables.close()}</body>\n</html>\n`;
}
