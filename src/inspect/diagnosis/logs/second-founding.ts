import { type Member, nameOf, namesOf } from '../../facts/members.ts';
import { say } from '../../model/phrase.ts';
import { change } from '../../model/step.ts';
import { findFoundings, type Founding } from './foundings.ts';
import { quote, when } from './spots.ts';
import type { Leadership, LoggedServer } from './logged-server.ts';
import type { Trouble } from './trouble.ts';

/** A founding that comes after a cluster which other logs tell of. */
export interface SecondFounding {
  readonly founding: Founding;
  /** The members whose logs know only the earlier cluster. At least one. */
  readonly leftBehind: readonly LoggedServer[];
}

/** Clocks in different time zones differ by less. */
const MAX_SKEW_MS = 27 * 3_600_000;

/**
 * Finds a founding that only the logs of several members show together, because the emptied members have lost their old logs, too.
 *
 * A member is left behind if it had its last leader before the founding, and knows no leadership of the new cluster. A clock that is
 * behind can also make it seem so. So one more sign is needed that depends on no clock: the member and another one have won the same term,
 * which Raft rules out in one cluster (§5.2), or the founders have missed the member from their start.
 */
export function findSecondFounding(
  servers: readonly LoggedServer[],
  firstTerm: number | undefined,
): SecondFounding | undefined {
  if (servers.some(isRejected)) return undefined;
  return [...findFoundings(servers, firstTerm), ...servers.flatMap((server) => startsInFirstTerm(server, firstTerm))]
    .map((founding) => ({ founding, leftBehind: servers.filter((server) => isLeftBehind(server, founding)) }))
    .find(({ leftBehind }) => leftBehind.length > 0);
}

/** Such a member can also have joined long after the election, so its log does not tell who was absent. */
function startsInFirstTerm(server: LoggedServer, firstTerm = 0): readonly Founding[] {
  const { lastIndex, leaderships } = server;
  const [first] = leaderships;
  if (first?.term !== firstTerm || lastIndex?.value !== 0 || lastIndex.spot.order > first.spot.order) return [];
  return [{ server, election: first.spot, leaderships, absent: [] }];
}

/** If two clusters reject each other, the rules for those lines tell more. */
const isRejected = ({ strangers, links }: LoggedServer): boolean =>
  strangers.size > 0 || [...links.values()].some(({ reason }) => reason === 'other-cluster');

function isLeftBehind(
  { self, leaderships: old }: LoggedServer,
  { server, election, leaderships, absent }: Founding,
): boolean {
  if (!((old.at(-1)?.spot.ms ?? Number.NaN) < election.ms)) return false;
  const sharesTerm = (fits: (before: Leadership, after: Leadership) => boolean): boolean =>
    old.some(
      (before) =>
        before.term !== undefined && leaderships.some((after) => after.term === before.term && fits(before, after)),
    );
  if (sharesTerm((before, after) => before.leader === after.leader && after.spot.ms - before.spot.ms < MAX_SKEW_MS)) {
    return false;
  }
  // A line with a term names the leader by its ID. A member whose ID is unknown can be that leader.
  const isOther = (leader: Member | undefined): boolean =>
    leader === server.self || (leader !== self && leader !== undefined && self.id !== undefined);
  return absent.includes(self) || sharesTerm((before, after) => before.leader === self && isOther(after.leader));
}

export function explainSecondFounding({ founding: { server, election }, leftBehind }: SecondFounding): Trouble {
  const names = namesOf(leftBehind.map(({ self }) => self));
  return {
    id: 'founded-again',
    basis: 'inferred',
    text: say`${nameOf(server.self)} was a member of a new cluster${when(' at', election)}, but ${names} had known a leader before. So the cluster was founded again, and lacks its earlier writes, unless they were restored or these logs are of different clusters.`,
    lines: quote(leftBehind[0]?.leaderships.at(-1)?.spot, election),
    steps: [change(say`Unless that was intended, stop the clients, and each member that still has its old data.`)],
    wayOut: 'foundedAgain',
    avoid: say`Do not start, take out or empty ${names}, because the new cluster can overwrite the only copy of your data.`,
    last: election,
    isPast: false,
  };
}
