import { change, look } from '../../model/step.ts';
import { isMachineReason, machineReasons, type NetworkReason } from '../../model/fact.ts';
import type { KnownMessage } from '../../model/known-message.ts';
import { addressOf, type Member, nameOf, namesOf } from '../../facts/members.ts';
import { outOfFiles } from '../../facts/open-files.ts';
import { all, duration, type Phrase, say, times, wordsOf } from '../../model/phrase.ts';
import { changedScheme } from './changed-scheme.ts';
import { endedBy } from './crashes.ts';
import { compareWithLimit, detailOf, unexplainedFaults } from './faults.ts';
import { weighByDuration } from './message-weights.ts';
import { findCall, frequentChanges, loopbackPeers, silentPeers, wrongAddress } from './proofs.ts';
import { isCrashOver, recurs, restartLoop } from './restarts.ts';
import { quote, type Series, type Spot, when } from './spots.ts';
import type { BrokenLink, LoggedServer } from './logged-server.ts';
import { takenAddress } from './taken-address.ts';
import type { Trouble } from './trouble.ts';

type Rule = (server: LoggedServer) => readonly Trouble[];

/**
 * The rules in their order of precedence: the first that finds a lasting cause gives the likely cause. A rule that explains more comes
 * first. For example, a full disk can explain a crash, and a crash explains why peers cannot connect. So `noRoom` comes before `crashed`,
 * and that before `failedLinks`. `test/inspect/rules.test.ts` repeats the order, and needs a case for each rule.
 */
export const rules: Readonly<Record<string, Rule>> = {
  changedAddress,
  takenAddress,
  fatalMessages: messages(({ weight, isFatal }) => weight === 'cause' && isFatal === true),
  killed: endedBy('killed', 'out-of-memory'),
  sealed,
  otherCauses: messages(
    ({ weight, isFatal, isOfGossipKey }) => weight === 'cause' && isFatal !== true && isOfGossipKey !== true,
  ),
  foundedAgain,
  loopbackAddresses,
  noRoom,
  changedScheme,
  rejectedLinks: brokenLinks('other-cluster', 'proxy', 'tls'),
  crashed: endedBy('panic', 'assertion', 'signal', 'exception', 'fatal'),
  exited,
  uninitialized,
  slowDisk,
  otherSoleVoter,
  deposed,
  refusedVotes,
  restartLoop,
  noSockets,
  machineErrors: brokenLinks(...machineReasons),
  failedLinks: brokenLinks('dns', 'refused', 'no-route', 'timeout', 'silent', 'closed', 'unknown'),
  unansweredVotes,
  rejectedCandidate,
  slowServer,
  steppedDown,
  unexplainedFaults,
  unexplainedDefeats,
  lostLeaders,
  receivesSnapshot,
  gossipKeys: messages(({ weight, isOfGossipKey }) => weight === 'cause' && isOfGossipKey === true),
  symptoms: messages(({ weight }) => weight === 'symptom'),
  catchingUp,
  shortDelays,
  harmlessMessages: messages(({ weight }) => weight === 'noise'),
};

function messages(fits: (message: KnownMessage) => boolean): Rule {
  return (server) =>
    [...server.messages]
      .map(([message, series]) => [weighByDuration(server, message, series), series] as const)
      .filter(([message]) => message.isHidden !== true && fits(message))
      .map(([message, series]) => {
        const { id, meaning, steps, avoid, weight, isFatal } = message;
        const isPast = isOver(server, message, series);
        const isAssumed = message.lastsUntil !== undefined && !isPast && !server.isRecent(series.last);
        const ownEntry = message.isOfOwnEntry === true ? [server.list?.spot, server.address?.spot] : [];
        return {
          id,
          basis: isAssumed ? 'inferred' : 'seen',
          text: say`${[meaning]}${detailOf(series.last)}${isAssumed && say` No later line says that this has ended.`}`,
          // The first line of a crash often has the details.
          lines: isFatal === true ? quote(series.first, series.last) : quote(series.alike, ...ownEntry),
          steps: [],
          advice: steps,
          avoid: avoid === undefined ? undefined : [avoid],
          last: series.last,
          isPast,
          weight: weight === 'cause' ? undefined : weight,
        };
      });
}

function isOver(server: LoggedServer, message: KnownMessage, series: Series): boolean {
  const { isFatal, lastsUntil, weight } = message;
  const { last } = series;
  const about = message.isDataDamaged === true ? 'data' : message.about;
  if (isFatal === true) return about === undefined ? isCrashOver(server, last) : server.hasLeaderAfter(last);
  if (lastsUntil === undefined) {
    return !(server.isRecent(last, about) || recurs(server, series)) || isOvertaken(server, last, weight);
  }
  const hasEnded = [...server.messages].some(([{ id }, end]) => id === lastsUntil && end.last.order > last.order);
  return hasEnded && (about === undefined || server.hasLeaderAfter(last));
}

const sealTexts = {
  'by-start': say`was started again, and no later line says that it was unsealed. Vault is sealed after each start`,
  'by-line': say`was sealed, and no later line says that it was unsealed. Vault also seals itself when it stops`,
  'unseal-failed': say`could not unseal itself. The line has the error`,
  possible: say`may be sealed or not initialized, because no line says that it was unsealed`,
} as const;

function sealed({ seal, self }: LoggedServer): readonly Trouble[] {
  if (seal.sealed === undefined) return [];
  const { how, spot } = seal.sealed;
  return [
    {
      id: how === 'possible' ? 'maybe-sealed' : 'sealed',
      basis: how === 'by-start' || how === 'possible' ? 'inferred' : 'seen',
      text: say`${nameOf(self)} ${sealTexts[how]}.`,
      lines: quote(spot),
      steps: [look(say`If the cluster has no leader a minute after the unsealing, open the new logs of all servers.`)],
      avoid: say`Do not take out or empty a sealed server, or recover without it. It can have the newest data.`,
      last: spot,
      isPast: false,
      weight: how === 'possible' ? 'symptom' : undefined,
    },
  ];
}

function uninitialized(server: LoggedServer): readonly Trouble[] {
  const found = server.seal.uninitialized;
  if (found === undefined) return [];
  const { spot, isSure } = found;
  const state = isSure ? say`is not initialized` : say`has no stored unseal keys, so it is probably not initialized`;
  return [
    {
      id: 'uninitialized',
      basis: isSure ? 'seen' : 'inferred',
      text: say`${nameOf(server.self)} ${state}. No line since its last start shows an attempt to join a cluster.`,
      lines: quote(spot),
      steps: [
        look(say`If this server had data before, check its storage path and its volume.`),
        change(
          say`If a cluster with Raft storage exists, check retry_join in the storage stanza of this server, and restart it. Without auto-unseal, then unseal it with the keys of that cluster.`,
        ),
        change(say`Only if no cluster exists yet, run vault operator init, on one server.`),
      ],
      avoid: say`Do not run vault operator init if a cluster exists, because that founds a second one.`,
      last: spot,
      isPast: !server.isRecent(spot, 'data'),
    },
  ];
}

/** A cause is over if the server has recovered since. For a symptom, any good news is enough. */
function isOvertaken(server: LoggedServer, last: Spot, weight: KnownMessage['weight']): boolean {
  const mended = server.brokenLinks().length > 0 ? [] : [...server.links.values()].map((link) => link.mended);
  const news =
    weight === 'cause'
      ? [server.pastOutage?.to, last.message?.endsWithLeader === true ? server.leaderships.at(-1)?.spot : undefined]
      : [server.leadership?.spot, ...mended];
  return frequentChanges(server).length === 0 && news.some((spot) => spot !== undefined && spot.order > last.order);
}

function changedAddress(server: LoggedServer): readonly Trouble[] {
  const found = wrongAddress(server);
  if (found === undefined) return [];
  const { own, listed, spots } = found;
  return [
    {
      id: 'wrong-address',
      basis: 'seen',
      text: say`${nameOf(server.self)} has the address ${addressOf(own)}, but the member list holds ${addressOf(listed)} for it.`,
      lines: quote(...spots),
      steps: [change(say`Give it ${addressOf(listed)} again, if you can.`)],
      wayOut: 'changedAddress',
      last: spots[0],
      isPast: server.hasLeaderAfter(spots[0]),
    },
  ];
}

function foundedAgain({ refounding, lifetimes, self }: LoggedServer): readonly Trouble[] {
  if (refounding === undefined) return [];
  const { start, election } = refounding;
  return [
    {
      id: 'founded-again',
      basis: 'inferred',
      text: say`${nameOf(self)} started with an empty log under its old ID${when(' at', start)}, and members without the old data then elected a leader. So the cluster was founded again, and lacks its earlier writes.${lifetimes.isBeforeRestart(election) && say` Its later start does not change that, unless you have restored the data.`}`,
      lines: quote(start, election),
      steps: [change(say`Unless that was intended, stop the clients, and each member that still has its old data.`)],
      wayOut: 'foundedAgain',
      avoid: say`Do not take out or empty a member that fails to follow, because it can be the only one with your data.`,
      last: election,
      isPast: false,
    },
  ];
}

function loopbackAddresses(server: LoggedServer): readonly Trouble[] {
  return [...loopbackPeers(server)].map(([peer, { value, spot }]) => {
    const isBroken = server.outage !== undefined || server.brokenLinks().some((link) => link.peer === peer);
    const name = wordsOf(nameOf(peer)) === wordsOf(addressOf(value)) ? say`a member` : nameOf(peer);
    return {
      id: 'loopback-peer',
      basis: 'seen',
      text: say`${nameOf(server.self)} calls ${name} at ${addressOf(value)}. That is a loopback address, so the call does not leave its own machine.`,
      lines: quote(spot),
      steps: [change(say`Give that member an address that the others can reach, and correct it in the member list.`)],
      last: spot,
      isPast: !isBroken || !server.isRecent(spot, 'identity'),
    };
  });
}

function noRoom(server: LoggedServer): readonly Trouble[] {
  const name = nameOf(server.self);
  const freeSpace =
    server.crash?.isPast === false && server.groupCrash !== server.crash.spot
      ? say`Free space on that disk, then start the server again.`
      : say`Free space on that disk, then check that the server takes writes. Start it only if it no longer runs.`;
  return [...server.full].map(([what, series]) => ({
    id: `full-${what}`,
    basis: 'seen',
    text:
      what === 'disk'
        ? say`A write of ${name} failed because the disk was full.`
        : say`The data of ${name} has reached its quota.`,
    lines: quote(series),
    steps: [change(what === 'disk' ? freeSpace : say`Raise the quota, or find out what fills it.`)],
    avoid: say`Do not delete files of the Raft log to make room.`,
    last: series.last,
    // A full disk can end the process, often without another line. What fills a quota is stored.
    isPast:
      !server.isRecent(series.last) &&
      (server.leadership !== undefined ||
        (what === 'disk' && server.lifetimes.isBeforeRestart(series.last) && !server.isUntried())),
  }));
}

/** An exit code has no reason, so a fault before it tells more, unless another error lies between them. */
function exited(server: LoggedServer): readonly Trouble[] {
  const faults = unexplainedFaults(server).filter(({ last }) => last.order >= (server.crash?.lastError?.order ?? 0));
  return endedBy('exit-code')(server).flatMap((exit) => [...faults, exit]);
}

const CHECK_PEER = say`check that the server runs, that its Raft port is open, and that its address has not changed.`;

const linkTexts: Readonly<Record<NetworkReason, readonly [why: Phrase, nextStep: Phrase]>> = {
  refused: [
    say`: the connection was refused. That usually means that no server runs there`,
    say`start the server if it is down and still has its data, and find out why it has stopped.`,
  ],
  timeout: [
    say`: the connection timed out. A machine may be down or overloaded, a firewall may be in the way, or an address may have changed`,
    CHECK_PEER,
  ],
  'no-route': [
    say`: there was no route. A machine may be down, or have another address now`,
    say`check that the machine is up, and still has the address in the member list.`,
  ],
  dns: [
    say`: the look-up of the name failed`,
    say`check that the name can be looked up from the other members. The name of a pod or container can be gone while it does not run.`,
  ],
  tls: [
    say`: the TLS handshake failed`,
    say`check that both sides use TLS, and check the names, addresses, dates and CA of their certificates.`,
  ],
  'other-cluster': [
    say`: they belong to different clusters`,
    say`find out which side was started with the data or the settings of another cluster.`,
  ],
  proxy: [
    say`: the call went to a web proxy, which refused it or failed`,
    say`check HTTP_PROXY, HTTPS_PROXY and NO_PROXY in the environment of the service, also in lower case. If no proxy is set there, look for one in the network between the members.`,
  ],
  // `noSockets` has the reason and the step.
  'open-files': [[], []],
  'system-files': [
    say`: its own machine has reached the limit of open files for all processes`,
    say`find the processes that hold the most files. On Linux, /proc/sys/fs/file-nr has the number and the limit.`,
  ],
  'local-address': [
    say`: its own machine had no local address or port for the connection`,
    say`check that it has the address that the server calls from, and one of the same IP version as the peer. Then count its sockets, because they can use up the local ports.`,
  ],
  'buffer-space': [
    say`: its own machine had no buffer space for the connection`,
    say`check the memory of its sockets, and look for “neighbor table overflow” in the log of the kernel.`,
  ],
  memory: [
    say`: its own machine could not allocate memory for the connection`,
    say`check the free memory, and the memory limit of the server’s container or service.`,
  ],
  closed: [say`: the connection was closed`, CHECK_PEER],
  silent: [[], CHECK_PEER],
  unknown: [[], CHECK_PEER],
};

function targetOf({ peer, address }: BrokenLink): Phrase {
  if (peer === undefined) return say`a peer`;
  const name = nameOf(peer);
  return address === undefined || wordsOf(addressOf(address)) === wordsOf(name)
    ? name
    : say`${name} at ${addressOf(address)}`;
}

function adviseOnLinks(
  { self }: LoggedServer,
  reason: NetworkReason,
  links: readonly BrokenLink[],
): Pick<Trouble, 'steps' | 'wayOut' | 'witnesses' | 'linkReason'> {
  const [, nextStep] = linkTexts[reason];
  const onOwnMachine = look(say`On the machine of ${nameOf(self)}, ${nextStep}`);
  if (isMachineReason(reason)) return { steps: [onOwnMachine], linkReason: reason };
  if (reason === 'proxy') {
    const bypass = say`On each member that has a proxy set, add the peer addresses of all members to NO_PROXY. Then restart those members, one at a time.`;
    return { steps: [onOwnMachine, change(bypass)], linkReason: reason };
  }
  const peers = links.map(({ peer }) => peer);
  const names = all(peers.map((peer) => (peer === undefined ? say`that peer` : nameOf(peer))));
  return {
    steps: [(reason === 'refused' ? change : look)(say`For ${names}, ${nextStep}`)],
    wayOut: reason === 'tls' || reason === 'other-cluster' ? undefined : 'lostPeer',
    witnesses: peers,
    linkReason: reason,
  };
}

/** A peer that cannot be reached, and the line that shows it calling in meanwhile. */
interface Caller {
  readonly peer: Member;
  readonly call: Spot;
}

/** Only for the reasons that a peer which is gone would cause. */
function findCallers(server: LoggedServer, reason: NetworkReason, links: readonly BrokenLink[]): readonly Caller[] {
  if (reason === 'open-files' || adviseOnLinks(server, reason, links).wayOut !== 'lostPeer') return [];
  return links.flatMap(({ peer, first }) => {
    const call = findCall(server, peer, first);
    return peer === undefined || call === undefined ? [] : { peer, call };
  });
}

/** The line of a call can say why the server has rejected it. */
function messageOf(callers: readonly Caller[]): KnownMessage | undefined {
  return callers.find(({ call }) => call.message !== undefined)?.call.message;
}

function describeCallers(callers: readonly Caller[]): Phrase {
  if (callers.length === 0) return [];
  const meaning = messageOf(callers)?.meaning;
  return say` But calls from ${namesOf(callers.map(({ peer }) => peer))} still arrived.${meaning !== undefined && say` ${[meaning]}`}`;
}

/** A caller is not lost. Nor is another peer removed yet, because the majority can be another once the callers are reached again. */
function adviseOnCallers(
  { self }: LoggedServer,
  links: readonly BrokenLink[],
  callers: readonly Caller[],
): Pick<Trouble, 'steps' | 'advice' | 'wayOut'> {
  const peers = callers.map(({ peer }) => peer);
  const others = links.flatMap(({ peer }) => (peer === undefined || peers.includes(peer) ? [] : peer));
  const advice = messageOf(callers)?.steps;
  const checkWay = say`For ${namesOf(peers)}, check that the member list has the right address, and that ${nameOf(self)} can reach the Raft port there.`;
  return {
    steps: [
      ...(advice === undefined ? [look(checkWay)] : []),
      ...(others.length > 0 ? [look(say`For ${namesOf(others)}, ${CHECK_PEER}`)] : []),
    ],
    advice,
    wayOut: 'askMembers',
  };
}

function brokenLinks(...reasons: readonly NetworkReason[]): Rule {
  return (server) => {
    const broken = new Set(server.brokenLinks());
    return reasons.flatMap((reason) =>
      [false, true].flatMap((isPast): readonly Trouble[] => {
        const links = [...server.links.values()].filter(
          (link) => link.reason === reason && broken.has(link) !== isPast,
        );
        const latest = links.toSorted((one, other) => other.last.order - one.last.order)[0];
        if (latest === undefined) return [];
        const callers = isPast ? [] : findCallers(server, reason, links);
        const hasWhy = !isPast && callers.length === 0;
        const [why] = linkTexts[reason];
        const targets = all(links.map(targetOf));
        const failed =
          reason === 'silent'
            ? say`did not hear from ${targets}${latest.ms !== undefined && say` for ${duration(latest.ms)}`}`
            : say`could not reach ${targets}${hasWhy && why}${hasWhy && reason === 'refused' && latest.mayBeSealed && say`, or that it is sealed`}`;
        const over =
          links.every(({ mended }) => mended !== undefined) &&
          latest.mended &&
          say` That is over${when(' since', latest.mended)}.`;
        return [
          {
            id: `unreachable-${reason}`,
            basis: 'seen',
            text: say`${nameOf(server.self)} ${failed}.${over}${describeCallers(callers)}`,
            lines: quote(
              ...links.slice(0, callers.length > 0 ? 2 : 4).map(({ proof }) => proof),
              ...callers.map(({ call }) => call),
            ),
            ...adviseOnLinks(server, reason, links),
            ...(callers.length > 0 && adviseOnCallers(server, links, callers)),
            unreachable: links.map(({ peer }) => peer),
            last: latest.last,
            isPast,
          },
        ];
      }),
    );
  };
}

/**
 * The fault is the server's own, so no step is about its peers. A line that names no link counts only while no link is broken, because
 * a call that ends with another error has had a socket.
 */
function noSockets(server: LoggedServer): readonly Trouble[] {
  const found = { id: outOfFiles.id, steps: [compareWithLimit], wayOut: undefined, witnesses: [] };
  const text = say`${nameOf(server.self)} ran out of file descriptors.`;
  const ofLinks = brokenLinks('open-files')(server).map((link) => ({
    ...link,
    ...found,
    text: say`${text} ${link.text}`,
  }));
  const series = server.faults.get('too-many-open-files');
  if (series === undefined || server.brokenLinks().length > 0) return ofLinks;
  const { last } = series;
  const isPast = !server.isRecent(last) || isOvertaken(server, last, 'symptom');
  return [...ofLinks, { ...found, basis: 'seen', text, lines: quote(series), last, isPast }];
}

function unansweredVotes(server: LoggedServer): readonly Trouble[] {
  const broken = server.brokenLinks();
  const silent = [...silentPeers(server)].filter(([peer]) => !broken.some((link) => link.peer === peer));
  const peers = silent.map(([peer]) => peer);
  if (server.outage === undefined || peers.length === 0) return [];
  const { last } = server.outage.lines;
  const callers = silent.flatMap(([peer, { first }]) => {
    const call = findCall(server, peer, first);
    return call === undefined ? [] : { peer, call };
  });
  return [
    {
      id: 'no-answer',
      basis: 'inferred',
      text:
        callers.length > 0
          ? say`${namesOf(peers)} did not answer ${nameOf(server.self)}.${describeCallers(callers)}`
          : say`${namesOf(peers)} may be down, or cut off from ${nameOf(server.self)}. A member that still has a leader can also ignore such requests.`,
      lines: quote(...callers.map(({ call }) => call)),
      steps: [
        look(
          say`Check that ${namesOf(peers)} ${[peers.length === 1 ? 'runs' : 'run']}, and can be reached on the Raft port.`,
        ),
      ],
      wayOut: callers.length > 0 ? 'askMembers' : 'lostPeer',
      witnesses: peers,
      last,
      isPast: !server.isRecent(last),
    },
  ];
}

const refusalTexts = {
  'has-leader': [
    say`it still had a leader. So the candidate probably does not hear from that leader`,
    say`Check that the candidate is in the member list, and that the leader can reach it at the address there.`,
  ],
  'not-member': [
    say`the candidate is not a voter in its member list. It may have been removed without learning of it`,
    say`Look for the candidate in the member list of the leader. If it is missing there, it should not run.`,
  ],
  'log-behind': [
    say`the log of the candidate is behind its own`,
    say`Check that the members with newer logs run, and can reach the candidate.`,
  ],
} as const;

/** The most frequent refusal comes first. */
function refusedVotes(server: LoggedServer): readonly Trouble[] {
  const refusals = [...server.refusals]
    .flatMap(([peer, byReason]) => [...byReason].map(([reason, series]) => ({ ...series, peer, reason })))
    .sort((one, other) => other.count - one.count);
  return refusals.flatMap((series): readonly Trouble[] => {
    const { peer } = series;
    const byReason = server.refusals.get(peer);
    const removal = peer && server.removals.get(peer);
    if (peer !== undefined && removal !== undefined && removal.order < series.last.order) {
      const isLatest = [...(byReason?.values() ?? [])].every(({ last }) => last.order <= series.last.order);
      return isLatest ? [removedCandidate(server, peer, removal, series.last)] : [];
    }
    // Ordinary elections have these.
    if (series.reason === 'voted' || series.reason === 'old-term') return [];
    // A cut-off candidate gets these two in turn.
    const areFew = (byReason?.get('has-leader')?.count ?? 0) + (byReason?.get('log-behind')?.count ?? 0) < 3;
    const isBeforeOutage = (server.outage?.lines.first.order ?? 0) > series.last.order;
    // The request of an election's loser can arrive after the winner's first entry.
    const isSettled =
      server.hasLeaderAfter(series.last) ||
      (series.reason === 'log-behind' && (server.leadership !== undefined || isBeforeOutage) && areFew) ||
      (series.reason === 'has-leader' && isBeforeOutage && server.stepDown === undefined);
    if (isSettled && areFew && series.reason !== 'not-member') return [];
    const [why, nextStep] = refusalTexts[series.reason];
    return [
      {
        id: `refused-${series.reason}`,
        basis: 'seen',
        text: say`${nameOf(server.self)} refused its vote to ${peer === undefined ? say`a candidate` : nameOf(peer)} ${times(series.count)}, because ${why}.`,
        lines: quote(series),
        steps: [look(nextStep)],
        witnesses: [peer],
        candidate: peer,
        mayBeCutOff: series.reason === 'not-member' ? undefined : peer,
        last: series.last,
        isPast:
          (isSettled && frequentChanges(server).length === 0) || removal !== undefined || !server.isRecent(series.last),
      },
    ];
  });
}

function removedCandidate(server: LoggedServer, peer: Member, removal: Spot, refusal: Spot): Trouble {
  const name = nameOf(peer);
  return {
    id: 'refused-removed',
    basis: 'seen',
    text: say`${name} was removed from the cluster${when(' at', removal)}, but still asked for votes afterwards. ${nameOf(server.self)} refused its vote.`,
    lines: quote(removal, refusal),
    steps: [
      look(say`Check that ${name} is missing from the member list of the leader.`),
      change(say`If it is missing, stop it, or let it join again as a new member.`),
    ],
    last: refusal,
    isPast: !server.isRecent(refusal),
  };
}

function rejectedCandidate({ outage, self }: LoggedServer): readonly Trouble[] {
  if (outage === undefined || outage.refusedBy.size === 0) return [];
  const peers = [...outage.refusedBy.keys()];
  return [
    {
      id: 'votes-refused',
      basis: 'seen',
      text: say`${all(peers.map((peer) => (peer === undefined ? say`A peer` : nameOf(peer))))} answered, but refused to vote for ${nameOf(self)}. A server does so if it has a leader or a newer log, or has voted for another.`,
      lines: quote(...outage.refusedBy.values()),
      steps: [],
      wayOut: 'askMembers',
      witnesses: peers,
      last: outage.lines.last,
      isPast: false,
    },
  ];
}

function slowDisk(server: LoggedServer): readonly Trouble[] {
  const series = server.slow.get('disk');
  if (series === undefined) return [];
  return [
    {
      id: 'slow-disk',
      basis: 'seen',
      text: say`The disk of ${nameOf(server.self)} was slow${series.ms > 0 && say`: a write took up to ${duration(series.ms)}`}.`,
      lines: quote({ ...series, last: series.worst }),
      steps: [change(say`Find out what else writes to that disk, or move the data folder to a faster one.`)],
      last: series.last,
      isPast: !server.isRecent(series.last),
    },
  ];
}

const CHECK_LOAD = say`Check the latency of its disk first, then the load on its CPU.`;
const slowTexts = [
  ['heartbeat', say`sent its heartbeats late`, say`, by up to`, CHECK_LOAD],
  [
    'network',
    say`got slow answers from a peer`,
    say`, after up to`,
    say`Measure the round trip between the members, and the load on the peer.`,
  ],
  ['request', say`was slow to serve requests`, say`, which took up to`, CHECK_LOAD],
] as const;

function slowServer(server: LoggedServer): readonly Trouble[] {
  return slowTexts.flatMap(([what, did, upTo, nextStep]): readonly Trouble[] => {
    const series = server.slow.get(what);
    if (series === undefined) return [];
    return [
      {
        id: `slow-${what}`,
        basis: 'seen',
        text: say`${nameOf(server.self)} ${did}${series.ms > 0 && say`${upTo} ${duration(series.ms)}`}.`,
        lines: quote({ ...series, last: series.worst }),
        steps: [look(nextStep)],
        last: series.last,
        isPast:
          !server.isRecent(series.last) ||
          (what === 'request' && series.last.order < (server.pastOutage?.to.order ?? 0)),
        // Without a leader, all requests wait.
        weight: what === 'request' && server.outage !== undefined ? 'symptom' : undefined,
      },
    ];
  });
}

function shortDelays(server: LoggedServer): readonly Trouble[] {
  if ([...server.slow.values()].some(({ last }) => server.isRecent(last))) return [];
  return [...server.delays]
    .filter(([what]) => !server.slow.has(what))
    .map(([what, series]) => ({
      id: 'short-delays',
      basis: 'seen',
      text: say`${nameOf(server.self)} logged ${[what]} delays${series.ms > 0 && say` of up to ${duration(series.ms)}`}${when(' since', series.first)}. ${series.counted.length === 0 ? say`Delays that short are harmless.` : say`They are too few or too far apart to call it slow.`}`,
      lines: quote({ ...series, last: series.worst }),
      steps: [],
      last: series.last,
      isPast: !server.isRecent(series.last),
      weight: 'noise',
    }));
}

function steppedDown(server: LoggedServer): readonly Trouble[] {
  if (server.stepDown === undefined) return [];
  const { reason, peer, spot } = server.stepDown;
  if (reason === 'shutdown' || reason === 'unknown') return [];
  const askOthers = say`Ask another member who leads now.`;
  const [did, nextStep] = (
    {
      'no-majority': [
        say`did not hear from a majority in time, so it stepped down`,
        say`Check that the other members run, and that this one can reach them.`,
      ],
      'newer-term': [
        say`was deposed by a newer term${peer && say` of ${nameOf(peer)}`}`,
        say`Find out why another member began an election. It may have been cut off or restarted.`,
      ],
      transfer: [say`handed its leadership over${peer && say` to ${nameOf(peer)}`}`, askOthers],
      removed: [say`was removed from the cluster`, askOthers],
    } as const
  )[reason];
  return [
    {
      id: `stepped-down-${reason}`,
      basis: 'seen',
      text: say`${nameOf(server.self)} ${did}.`,
      lines: quote(spot),
      steps: [look(nextStep)],
      witnesses: [peer],
      last: spot,
      isPast:
        server.lifetimes.isBeforeRestart(spot) || (server.hasLeaderAfter(spot) && frequentChanges(server).length === 0),
    },
  ];
}

/** A newer term explains a fresh loss of the leadership, unless the leader was slow or cannot win again. */
function deposed(server: LoggedServer): readonly Trouble[] {
  const isFresh = (server.outage?.rounds ?? 0) < 2 && !server.slow.has('heartbeat');
  return server.stepDown?.reason === 'newer-term' && isFresh ? steppedDown(server) : [];
}

/** A voter votes for itself, so the only voter cannot lose. */
function otherSoleVoter({ outage, self }: LoggedServer): readonly Trouble[] {
  if (outage?.lostWithOneVote === undefined || outage.needsOneVote === undefined) return [];
  return [
    {
      id: 'other-sole-voter',
      basis: 'inferred',
      text: say`${nameOf(self)} needed only one vote, and did not get it. So its member list had one voter, and that was not this server. Its address or ID may have changed.`,
      lines: quote(outage.lostWithOneVote),
      steps: [look(say`Compare the address and ID of ${nameOf(self)} with those of the voter in its member list.`)],
      wayOut: 'askMembers',
      last: outage.lines.last,
      isPast: outage.hasYielded,
    },
  ];
}

function unexplainedDefeats(server: LoggedServer): readonly Trouble[] {
  const { outage, self } = server;
  if (otherSoleVoter(server).length > 0) return [];
  if (outage === undefined || Math.max(outage.rounds - 1, outage.timeouts) < 2) return [];
  return [
    {
      id: 'too-few-votes',
      basis: 'inferred',
      text: say`${nameOf(self)} gets too few votes, and no line says why. The others may be down, or refuse it because they have a leader or have removed it.`,
      lines: [],
      steps: [],
      wayOut: 'askMembers',
      witnesses: [outage.lostLeader],
      last: outage.lines.last,
      isPast: outage.hasYielded,
    },
  ];
}

function lostLeaders(server: LoggedServer): readonly Trouble[] {
  const { self, outage, end } = server;
  const changes = frequentChanges(server);
  const lost = changes.length > 0 ? changes.map(({ leader }) => leader) : [outage?.lostLeader];
  const leaders = [...new Set(lost.flatMap((leader) => (leader === undefined || leader === self ? [] : leader)))];
  if (leaders.length === 0) return [];
  return [
    {
      id: 'lost-leader',
      basis: 'inferred',
      text: say`${namesOf(leaders)} may have been slow, stopped or cut off while leading. The reason is not in the log of ${nameOf(self)}.`,
      lines: [],
      steps: [
        look(
          say`Look for slow writes, late heartbeats and restarts on ${namesOf(leaders)}. If there are none, check the network of ${nameOf(self)}.`,
        ),
      ],
      witnesses: leaders,
      last: end,
      isPast: false,
    },
  ];
}

/** A server that has lost its leader gets no snapshot from it. */
function receivesSnapshot(server: LoggedServer): readonly Trouble[] {
  const { arrivingSnapshot: spot, outage, self } = server;
  if (spot === undefined || outage !== undefined || !server.isRecent(spot)) return [];
  return [
    {
      id: 'receiving-snapshot',
      basis: 'inferred',
      text: say`${nameOf(self)} was receiving a snapshot${when(' at', spot)}, and no later line says that this has ended. It applies no new entries meanwhile, so requests to it can time out.`,
      lines: quote(spot),
      steps: [
        look(say`Wait for the snapshot. If the transfer begins again and again, check the disk and the network.`),
      ],
      avoid: say`Do not restart it meanwhile, because the transfer then begins again.`,
      last: spot,
      isPast: false,
    },
  ];
}

function catchingUp(server: LoggedServer): readonly Trouble[] {
  const series = server.catchingUp;
  if (series === undefined) return [];
  return [
    {
      id: 'catching-up',
      basis: 'seen',
      text: say`${nameOf(series.peer ?? server.self)} was behind the leader.`,
      lines: quote(series),
      steps: [
        look(say`Wait until it has caught up. If it starts over again and again, check its disk and the network.`),
      ],
      last: series.last,
      isPast: !server.isRecent(series.last),
      weight: 'noise',
    },
  ];
}
