import type { Waiting } from './use-waiting.ts';

/**
 * Groups the messages by receiver, in the order of `nodes` and then the clients. The messages that can be delivered come first in
 * their group, and groups without one come last. Apart from that, the oldest message is first.
 */
export function sortForList(waiting: readonly Waiting[], nodes: readonly string[]): readonly Waiting[] {
  const canDeliver = ({ reason }: Waiting): boolean => reason === undefined;
  const groups = [...new Set([...nodes, ...waiting.map(({ sent }) => sent.to)])].map((to) =>
    waiting.filter(({ sent }) => sent.to === to),
  );
  return putFirst(groups, (group) => group.some(canDeliver)).flatMap((group) => putFirst(group, canDeliver));
}

function putFirst<Item>(items: readonly Item[], isFirst: (item: Item) => boolean): readonly Item[] {
  return [...items.filter(isFirst), ...items.filter((item) => !isFirst(item))];
}

/** The ids of the messages in the rows of the list. A row is undefined while it stays empty. */
export type Rows = readonly (string | undefined)[];

/** The row under the pointer or under the last touch, and the rows in sight. */
export interface Aim {
  readonly row: number;
  readonly first: number;
  readonly last: number;
}

/**
 * Returns the rows for the messages that wait now. While a person aims at the list, no message in sight moves, and none appears under
 * the pointer. Other gaps are filled from below, so that a short list needs no scrolling. Without an aim the rows are `ids`.
 */
export function arrangeRows(before: Rows, ids: readonly string[], aim: Aim | undefined): Rows {
  if (aim === undefined || ids.length === 0) return ids;
  const unplaced = new Set(ids);
  const rows = before.slice(0, aim.last + 1).map((id) => (id !== undefined && unplaced.delete(id) ? id : undefined));
  let row = Math.min(aim.first, rows.length);
  for (const id of unplaced) {
    while (row === aim.row || rows[row] !== undefined) row += 1;
    rows[row] = id;
  }
  return Array.from(rows);
}
