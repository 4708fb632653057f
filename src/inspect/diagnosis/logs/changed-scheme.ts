import { addressOf, nameOf } from '../../facts/members.ts';
import { say } from '../../model/phrase.ts';
import { look } from '../../model/step.ts';
import type { LoggedServer } from './logged-server.ts';
import { quote, type Spot } from './spots.ts';
import type { Trouble } from './trouble.ts';

const schemeOf = (url: string): string => url.slice(0, url.indexOf(':'));

/**
 * A member keeps the peer URL with which it has joined. If its flags then get the other scheme, the others cannot talk to it.
 *
 * Dead peers are far more common, and a working cluster can have both signs of that change. An old advertised URL does no harm after
 * `member update`, and any client with the wrong scheme causes a rejected handshake. So a sign counts only if the member's last call to
 * one of its peers fits it.
 */
export function changedScheme(server: LoggedServer): readonly Trouble[] {
  const links = server.brokenLinks();
  if (server.outage === undefined || links.length === 0) return [];
  const calls = links.flatMap(({ schemeCall }) => schemeCall ?? []);
  const ownUrls = findOwnUrls(server);
  if (calls.length === 0) {
    // The broken links are a cause, so this never gets the advice.
    return ownUrls === undefined
      ? []
      : [{ id: 'peer-urls-differ', basis: 'seen', ...ownUrls, isPast: false, weight: 'symptom' }];
  }
  const proof = ownUrls ?? findFailedHandshake(server, calls);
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
 * Unless a call has that error itself, the line counts only if the log does not show that the member's own URLs agree. Even then the peers
 * can be dead, because a TCP proxy in front of a dead peer closes calls too.
 */
function findFailedHandshake(server: LoggedServer, calls: readonly Spot[]): Proof | undefined {
  const series = server.schemeLines;
  if (series === undefined || !server.isRecent(series.last)) return undefined;
  const isInCall = calls.some(({ message, line }) => message?.isOfPeerScheme?.(line.text) === true);
  if (!isInCall && server.peerUrls.findOwn() !== undefined) return undefined;
  return {
    text: say`${nameOf(server.self)} fails to reach its peers, and logged a connection on which only one side used TLS. So the peer URLs have probably changed between http and https in the flags, but not in the member list.`,
    lines: quote(series),
    steps: [
      look(
        say`${!isInCall && say`Check that the other members run. `}Compare http and https in the peer flags of each member with its URL in the member list. If they agree, skip the next steps, and look for a client or a proxy with the wrong scheme.`,
      ),
    ],
    last: series.last,
  };
}
