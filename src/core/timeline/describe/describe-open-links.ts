import { listed } from '../../base/text.ts';
import type { NodeId } from '../../raft/types.ts';
import type { OpenLinks } from '../events/open-links.ts';

export function explainOpenLinks({ reason }: OpenLinks): string {
  return reason === 'restart'
    ? 'Each node holds the cuts of its own links, and forgets them when it ends.'
    : 'The page does not know why.';
}

/** `n1 started without its cuts`, or `The links from n1 to n2 and n3 are open`. */
export function describeOpenLinks({ node, peers, reason }: OpenLinks, name = (id: NodeId): string => id): string {
  if (reason === 'restart') return `${name(node)} started without its cuts`;
  const ends = `from ${name(node)} to ${listed(peers.map((peer) => name(peer)))}`;
  return peers.length === 1 ? `The link ${ends} is open` : `The links ${ends} are open`;
}
