import type { Member } from '../../facts/members.ts';
import type { Spot } from './spots.ts';
import type { Leadership, LoggedServer } from './logged-server.ts';

/** The first election of a cluster, as the log of one member tells it. */
export interface Founding {
  readonly server: LoggedServer;
  readonly election: Spot;
  /** The leaderships from then on. At least one. */
  readonly leaderships: readonly Leadership[];
  /** The absent members of which no line shows that they took part since. */
  readonly absent: readonly Member[];
}

/** A server complains of a peer that is absent from the start within this time. */
const COMPLAINT_MS = 60_000;

/** An election founds a cluster if it is in the first term, or if an empty log wins it (§5.4.1). */
export function findFoundings(servers: readonly LoggedServer[], firstTerm = 0): readonly Founding[] {
  return servers.flatMap((server) => {
    const { earliestElection, emptyWin, refounding, links, list, contacts, self } = server;
    const founding = refounding ?? emptyWin ?? (earliestElection?.term === firstTerm ? earliestElection : undefined);
    if (founding === undefined) return [];
    const { start, election } = founding;
    const leaderships = server.leaderships.filter(({ spot }) => spot.order >= election.order);
    if (leaderships.length === 0) return [];
    const hasTakenPart = (peer: Member): boolean =>
      (contacts.get(peer)?.order ?? -1) >= (start?.order ?? 0) ||
      servers.some((other) => {
        const sign = other.self === peer ? other.leaderships.at(-1)?.spot : other.contacts.get(peer);
        return sign !== undefined && sign.ms >= election.ms;
      });
    const listed = list?.entries.flatMap(({ member }) => member ?? []);
    const missed = [...links.values()].flatMap(({ peer, first }) =>
      first.ms - election.ms > COMPLAINT_MS ? [] : (peer ?? []),
    );
    const absent = (refounding === undefined ? missed : (listed ?? missed)).filter(
      (peer) => peer !== self && listed?.includes(peer) !== false && !hasTakenPart(peer),
    );
    return [{ server, election, leaderships, absent }];
  });
}
