import { majorityOf } from '../../../core/base/majority.ts';
import { hostOf, isLoopback, isWildcard, type Member } from '../../facts/members.ts';
import type { Series, Spot } from './spots.ts';
import type { Leadership, LoggedServer } from './logged-server.ts';

/** The peers that have not answered for a whole election. The log can end before the answers of the last one. */
export function silentPeers({ outage }: LoggedServer): ReadonlyMap<Member, Series> {
  const lastStart = outage?.electionStart?.order ?? 0;
  return new Map(
    [...(outage?.unanswered ?? [])].filter(([, { count, first }]) => count > 1 || first.order < lastStart),
  );
}

/** The servers that left shortly before the log ends. */
export function recentDepartures(server: LoggedServer): ReadonlyMap<Member, Spot> {
  return new Map([...server.departures].filter(([, spot]) => server.isRecent(spot)));
}

export function unreachablePeers(server: LoggedServer): readonly Member[] {
  return server.brokenLinks().flatMap(({ peer }) => peer ?? []);
}

/** The last messages of a peer can be logged just after its end, above all by a busy server. In a log without times, any later call counts. */
const LAST_MESSAGES_MS = 1_000;

/**
 * Returns the line that shows a peer calling in after `failure`, and shortly before the log ends. A connection tells only its host, so
 * it counts only if no other known member is on that host.
 */
export function findCall(server: LoggedServer, peer: Member | undefined, failure: Spot): Spot | undefined {
  if (peer === undefined) return undefined;
  const hostOfMember = (member: Member | undefined): string | undefined => {
    const address = member && (server.peerAddresses.get(member)?.value ?? member.address);
    return address === undefined ? undefined : hostOf(address);
  };
  const host = hostOfMember(peer);
  const known = [server.self, ...server.links.keys(), ...(server.list?.entries.map(({ member }) => member) ?? [])];
  const isOwnHost =
    host !== undefined && !isLoopback(host) && known.every((other) => other === peer || hostOfMember(other) !== host);
  return [isOwnHost ? server.callingHosts.get(host) : undefined, server.voteRequests.get(peer)].find(
    (call) =>
      call !== undefined &&
      call.order > failure.order &&
      !(call.ms - failure.ms < LAST_MESSAGES_MS) &&
      server.isRecent(call),
  );
}

/** Returns the size of a majority if the lines prove that too few voters are left for one. */
export function lostMajority(
  server: LoggedServer,
): { readonly needed: number; readonly voters: number | undefined } | undefined {
  const { outage, list, neededVotes, links } = server;
  if (outage === undefined) return undefined;
  const listed = list?.entries.filter(({ isVoter }) => isVoter !== false).map(({ member }) => member) ?? [];
  // A candidate asks all voters. But some systems log only the requests that fail.
  const logsRequests = [...outage.asked].some((peer) => outage.unanswered.get(peer)?.last !== links.get(peer)?.last);
  const hasWholeRound = outage.rounds > (outage.asked.size > 1 ? 0 : 1) || silentPeers(server).size > 1;
  const asked = logsRequests && hasWholeRound ? [server.self, ...outage.asked] : [];
  const voters = asked.length > listed.length ? asked : listed;
  const lost = [...new Set([...silentPeers(server).keys(), ...unreachablePeers(server)])];
  const needed = majorityOf(voters.length);
  if (voters.length > 0 && needed === (neededVotes ?? needed)) {
    const left = voters.filter((voter) => voter === undefined || !lost.includes(voter));
    return left.length < needed ? { needed, voters: voters.length } : undefined;
  }
  return neededVotes !== undefined && neededVotes > 1 && lost.length >= neededVotes
    ? { needed: neededVotes, voters: undefined }
    : undefined;
}

const isIp = (host: string): boolean => /^[\d.]+$|^\[/.test(host);

/** Compares only IP addresses, because a host name can stand for any. */
export function wrongAddress({
  self,
  list,
  address,
}: LoggedServer): { readonly own: string; readonly listed: string; readonly spots: readonly [Spot, Spot] } | undefined {
  if (list === undefined || address === undefined || isWildcard(address.value)) return undefined;
  const own = hostOf(address.value);
  const hosts = list.entries.flatMap((entry) =>
    entry.member === self && entry.address !== undefined ? hostOf(entry.address) : [],
  );
  const [listed] = hosts;
  if (listed === undefined || hosts.includes(own) || !isIp(own) || !isIp(listed)) return undefined;
  return { own, listed, spots: [list.spot, address.spot] };
}

/** The peers that are called at a loopback address, although the cluster is not on one machine. */
export function loopbackPeers({ peerAddresses, address }: LoggedServer): LoggedServer['peerAddresses'] {
  const known = [...peerAddresses.values(), ...(address === undefined ? [] : [address])];
  const isSpread = known.some(({ value }) => !isLoopback(value) && !isWildcard(value));
  return new Map(isSpread ? [...peerAddresses].filter(([, { value }]) => isLoopback(value)) : []);
}

const OFTEN = 3;
const OFTEN_WITHIN_MS = 30 * 60_000;

/** Returns the last changes of the leader, if there are many. */
export function frequentChanges({ leaderships, end, started }: LoggedServer): readonly Leadership[] {
  const changes = leaderships.filter(
    ({ isChange, spot }) => isChange && spot.order > (started?.order ?? 0) && !(end.ms - spot.ms > OFTEN_WITHIN_MS),
  );
  return changes.length < OFTEN ? [] : changes;
}
