import { addressOf, nameOf } from '../../facts/members.ts';
import type { NetworkReason } from '../../model/fact.ts';
import { say } from '../../model/phrase.ts';
import { look } from '../../model/step.ts';
import type { BrokenLink, LoggedServer } from './logged-server.ts';
import { quote } from './spots.ts';
import type { Trouble } from './trouble.ts';

/** The ways in which a call without TLS ends at a port with TLS. */
const REASONS: readonly NetworkReason[] = ['closed', 'unknown'];

const schemeOf = (url: string): string => url.slice(0, url.indexOf(':'));

/** A member keeps the peer URL with which it has joined. If its flags then get the other scheme, the others cannot talk to it. */
export function changedScheme(server: LoggedServer): readonly Trouble[] {
  const links = server.brokenLinks();
  if (server.outage === undefined || links.length === 0) return [];
  const proof = findOwnUrls(server) ?? findFailedHandshake(server, links);
  if (proof === undefined) return [];
  const unreachable = links.map(({ peer }) => peer);
  return [
    {
      id: 'changed-scheme',
      basis: 'inferred',
      ...proof,
      wayOut: 'changedScheme',
      unreachable,
      isPast: false,
    },
  ];
}

type Proof = Pick<Trouble, 'text' | 'lines' | 'steps' | 'last'>;

function findOwnUrls({ self, peerUrls }: LoggedServer): Proof | undefined {
  const found = peerUrls.findOwn();
  if (found === undefined || schemeOf(found.advertised.url) === schemeOf(found.listed.url)) return undefined;
  const { advertised, listed } = found;
  return {
    text: say`${nameOf(self)} was started with ${[schemeOf(advertised.url)]} for its peers, but the member list holds ${[schemeOf(listed.url)]} for ${addressOf(listed.url)}. The members call each other as that list says, and a change of flags does not update it.`,
    lines: quote(advertised.spot, listed.spot),
    steps: [],
    last: listed.spot,
  };
}

/**
 * A client with the wrong scheme causes the same line. So it counts only if a call to a peer has that error, or if such a call is closed
 * and the log does not show that the member's own URLs agree.
 */
function findFailedHandshake(server: LoggedServer, links: readonly BrokenLink[]): Proof | undefined {
  const [, series] = [...server.messages].find(([{ isOfScheme }]) => isOfScheme === true) ?? [];
  const canFit = ({ byReason, last }: BrokenLink): boolean =>
    last.message?.isOfScheme === true ||
    (server.peerUrls.findOwn() === undefined && REASONS.some((reason) => byReason.get(reason)?.last === last));
  if (series === undefined || !server.isRecent(series.last) || !links.some(canFit)) return undefined;
  return {
    text: say`${nameOf(server.self)} fails to reach its peers, and logged a connection on which only one side used TLS. So the peer URLs have probably changed between http and https in the flags, but not in the member list.`,
    lines: quote(series.alike),
    steps: [
      look(
        say`Compare http and https in the peer flags of each member with its URL in the member list. If they agree, skip the next steps, and look for a client or a proxy with the wrong scheme.`,
      ),
    ],
    last: series.last,
  };
}
