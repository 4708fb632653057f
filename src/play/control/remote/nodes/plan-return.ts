import type { CommandTag } from '../../../../core/timeline/events/command-tag.ts';

/** The last change of a link that a person has asked for, until the link's sender reports it. */
export type Wish =
  /** A cut that the page only restores has no `command`. */
  | { readonly type: 'cut'; readonly askedUs: number; readonly command?: CommandTag }
  /** Only the page on which a person has healed sends the heal. `none`: the node has returned, and has not got it. */
  | { readonly type: 'heal'; readonly askedUs: number; readonly page: 'this' | 'other' | 'none' };

/** A page's knowledge of one link. Times are the page's, microseconds since 1970. */
export interface KnownLink {
  /** When the link's sender last reported that it holds the cut. Undefined if it had the link open. */
  readonly heldUs?: number | undefined;
  readonly wish?: Wish | undefined;
  /** The page has been alone with its own machine since it last heard of this cut. */
  readonly isOutdated?: boolean;
}

/**
 * Decides what a returning node gets for one of its links. Undefined: it gets nothing, and the page believes its report.
 *
 * A node forgets its cuts when it ends, and misses commands while it is away, so the pages make up for both. That is safe only for a
 * page that knows the last wish for the link. Running nodes report each command to all pages. So a page knows all wishes since
 * `watchStartUs`, the start of the time in which it has been awake and has heard a node. Anything older can have been changed since.
 * The exception is a command that no running node has reported: see docs/operating/real-clusters.md.
 *
 * A laptop without a network still hears its own node, but that node hears no commands. Its page cannot tell that from the absence of
 * all other machines. So it sends no cut that it knew then, because a lost cut does less harm than one that returns. It still sends its
 * own heals, or a cluster of two laptops would lose each waiting heal.
 *
 * `isHeld`: the node is known to hold the cut now.
 */
export function planReturn(
  { heldUs, wish, isOutdated = false }: KnownLink,
  isHeld: boolean,
  watchStartUs: number,
): 'cut' | 'heal' | undefined {
  const knownUs = wish?.askedUs ?? heldUs;
  if (knownUs === undefined || knownUs < watchStartUs) return undefined;
  if (wish?.type === 'heal') return wish.page === 'this' ? 'heal' : undefined;
  return isHeld || isOutdated ? undefined : 'cut';
}
