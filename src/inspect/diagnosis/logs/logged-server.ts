import type { Fact, NetworkReason } from '../../model/fact.ts';
import { isRestart } from '../../facts/is-restart.ts';
import type { KnownMessage, Stored } from '../../model/known-message.ts';
import { hostOf, type Member, type Members } from '../../facts/members.ts';
import { type Fault, faultIn, subjectOf } from '../../facts/fault.ts';
import { fatalKindOf } from '../../read/logs/alarms.ts';
import { addDelay, type Delays } from './delays.ts';
import { PeerUrls } from './peer-urls.ts';
import { Seal } from './seal.ts';
import { ServerLifetimes } from './server-lifetimes.ts';
import { extend, extendAt, type Series, type Spot } from './spots.ts';

export type FactOf<Type extends Fact['type']> = Extract<Fact, { readonly type: Type }>;

export interface Leadership {
  leader: Member | undefined;
  term: number | undefined;
  readonly spot: Spot;
  /** False if it began before the line. */
  readonly isStart: boolean;
  /** The server had known another leadership. */
  readonly isChange: boolean;
}

/** A time in which the server knows no leader. */
export interface Outage {
  lines: Series;
  rounds: number;
  timeouts: number;
  /** The start of the last election, with its pre-vote. */
  electionStart?: Spot;
  campaign?: FactOf<'campaigns'> & { readonly spot: Spot; hasAsked: boolean };
  /** The requests since the last answer of each peer, or since the last gap in the log. */
  readonly unanswered: Map<Member, Series>;
  readonly asked: Set<Member>;
  readonly refusedBy: Map<Member | undefined, Series>;
  lostLeader: Member | undefined;
  /** It has become a follower again. Some systems do not log of whom. */
  hasYielded: boolean;
  /** The last line that says that one vote is enough, unless a later line needs more. */
  needsOneVote?: Spot | undefined;
  /** Such a line of an election that then timed out. */
  lostWithOneVote?: Spot | undefined;
}

export interface BrokenLink extends Series {
  readonly peer: Member | undefined;
  readonly address: string | undefined;
  readonly reason: NetworkReason;
  /** The lines that have the reason. */
  readonly proof: Series;
  readonly byReason: Map<NetworkReason, Series>;
  readonly ms: number | undefined;
  /** Only a leader or a candidate calls the peer, so no line tells when it is back. */
  readonly isOfRole: boolean;
  readonly mayBeSealed: boolean;
  /** The server's last call to the peer, if it has ended as a call with the wrong scheme does. */
  readonly schemeCall: Spot | undefined;
  mended?: Spot;
  /** So much has changed since that the lines say nothing about the end. */
  isOutdated?: boolean;
}

/** The end of a process. `silent`: only the next start shows it. */
export interface Exit {
  readonly kind: 'told' | 'crash' | 'silent';
  readonly spot: Spot;
  readonly signal: FactOf<'stops'>['signal'];
  /** It had been a candidate in vain. */
  readonly wasLeaderless: boolean;
}

/** The lines of a known message. */
interface MessageLines extends Series {
  /** The lines about the same host or certificate as the last one. */
  readonly alike: Series;
  readonly bySubject: Map<string | undefined, Series>;
}

type Restore = Series & FactOf<'restores'>;

/** A line of an election, and the server's last start before it. */
interface Election {
  readonly start: Spot | undefined;
  readonly election: Spot;
}

/** Trouble that lasts is logged again within this time. */
const RECENT_MS = 5 * 60_000;
/** The lines about one round of an election are closer to each other than any election timeout. */
const ROUND_MS = 100;
/** An ordinary election is shorter. */
const LONG_OUTAGE_MS = 10_000;
/** A server that stops still takes part in Raft for less than this time. */
const STOPPING_MS = 30_000;
const vagueReasons = new Set<NetworkReason>(['unknown', 'closed', 'silent']);

/** A server as its log shows it: what it knows after the last line. The log can begin with any fact. */
export class LoggedServer {
  readonly self: Member;
  readonly lifetimes = new ServerLifetimes();
  readonly seal = new Seal();
  readonly peerUrls = new PeerUrls();
  end: Spot;
  leadership: Leadership | undefined;
  readonly leaderships: Leadership[] = [];
  outage: Outage | undefined;
  /** The last one that was more than an ordinary election. */
  pastOutage: { readonly from: Spot; readonly to: Spot } | undefined;
  stepDown:
    | { readonly reason: FactOf<'steps-down'>['reason']; readonly peer: Member | undefined; readonly spot: Spot }
    | undefined;
  /** `isSure`: the line ends the process. `isPast`: Raft has run since. */
  crash:
    | {
        readonly spot: Spot;
        readonly led: Leadership | undefined;
        readonly lastError: Spot | undefined;
        isSure: boolean;
        isPast: boolean;
      }
    | undefined;
  started: Spot | undefined;
  /** The restore of a snapshot in its last start. Raft logs `started` only after it. */
  startRestore: Restore | undefined;
  stopped: Spot | undefined;
  /** The servers that have left by gossip. The member list of Raft can still hold them. */
  readonly departures = new Map<Member, Spot>();
  /** Its process goes on without Raft. */
  turnedOff: { readonly spot: Spot; readonly part: string | undefined } | undefined;
  readonly exits: Exit[] = [];
  /** The line that says that its member of this group has crashed, while the process goes on. */
  groupCrash: Spot | undefined;
  /** The last error that no table explains. */
  error: Spot | undefined;
  /** The end of its Raft log at its last start. */
  lastIndex: { readonly value: number; readonly spot: Spot } | undefined;
  /** It has started with an empty log under its old ID, and the next election has ignored the old data. */
  refounding: { readonly start: Spot; readonly election: Spot } | undefined;
  /** The election with the lowest term in which it has taken part. Of several, the last. */
  earliestElection: (Election & { readonly term: number }) | undefined;
  /** It has started with an empty log, and has been the next leader. */
  emptyWin: Election | undefined;
  /** The last line that shows each peer in touch with it. */
  readonly contacts = new Map<Member | undefined, Spot>();
  /** The last request for a vote from each peer. */
  readonly voteRequests = new Map<Member | undefined, Spot>();
  /** The last connection from each host. */
  readonly callingHosts = new Map<string, Spot>();
  /** The members of other clusters that have called it. */
  readonly strangers = new Map<Member, Spot>();
  joining: Spot | undefined;
  /** The members of the cluster that it asks to join. */
  joinList: LoggedServer['list'];
  catchingUp: (Series & { readonly peer: Member | undefined }) | undefined;
  /** The last line about a snapshot whose transfer has not ended. */
  arrivingSnapshot: Spot | undefined;
  /** The removed members. Only a leader may log that one is added again, so they count only under one leader. */
  readonly removals = new Map<Member | undefined, Spot>();
  neededVotes: number | undefined;
  list:
    | {
        readonly entries: readonly (FactOf<'members'>['list'][number] & { readonly member: Member | undefined })[];
        readonly spot: Spot;
      }
    | undefined;
  address: { readonly value: string; readonly spot: Spot } | undefined;
  /** The last address at which it has called each peer. */
  readonly peerAddresses = new Map<Member, { readonly value: string; readonly spot: Spot }>();
  readonly links = new Map<Member | undefined, BrokenLink>();
  readonly refusals = new Map<Member | undefined, Map<FactOf<'refuses-vote'>['reason'], Series>>();
  readonly delays = new Map<FactOf<'slow'>['what'], Delays>();
  /** The delays up to the last one that has shown a slow server. */
  readonly slow = new Map<FactOf<'slow'>['what'], Delays>();
  /** Only those in lines that no table explains. */
  readonly faults = new Map<Fault['type'], Series & { readonly fault: Fault }>();
  readonly full = new Map<FactOf<'full'>['what'], Series>();
  readonly messages = new Map<KnownMessage, MessageLines>();
  /** The lines about connections that can be between members, and on which only one side used TLS. */
  schemeLines: Series | undefined;
  readonly #faultsBySubject = new Map<string | undefined, Series>();
  readonly #catchUpsByPeer = new Map<Member | undefined, Series>();
  readonly #leavingAgents = new Map<string, Spot>();
  #restore: Restore | undefined;
  readonly #members: Members;
  #ownVote: Spot | undefined;
  #id: string | undefined;
  /** Its ID when it last had a leader. */
  #ledId: string | undefined;
  #emptyStart: Spot | undefined;
  readonly #startsMs = new Set<number>();
  #hasExited = false;
  #hasRunSinceExit = false;

  constructor(self: Member, members: Members, first: Spot) {
    this.self = self;
    this.#members = members;
    this.end = first;
  }

  /** Takes the next line. */
  add(spot: Spot, facts: readonly Fact[], failure?: 'fatal' | 'error', fault?: Fault): void {
    const { message } = spot;
    this.end = spot;
    if (spot.line.isAfterGap === true) this.outage?.unanswered.clear();
    for (const fact of facts) {
      this.#noteElection(fact, spot);
      this.#apply(fact, spot);
    }
    this.lifetimes.pass(spot);
    this.seal.add(spot, facts);
    this.peerUrls.add(spot, facts);
    if (fault !== undefined) {
      this.faults.set(fault.type, { ...extendAt(this.#faultsBySubject, subjectOf(fault), spot), fault });
    }
    if (failure === 'error') this.error = spot;
    if (failure === 'fatal') this.#exit('crash', spot);
    if (this.joining === spot) this.#setJoinList(facts, spot);
    if (message === undefined) return;
    if (this.turnedOff?.spot.message?.lastsUntil === message.id) this.turnedOff = undefined;
    const before = this.messages.get(message);
    const isNewSeries = message.minCount !== undefined && before !== undefined && !this.isRecent(before.last);
    const known = isNewSeries ? undefined : before;
    const bySubject = known?.bySubject ?? new Map<string | undefined, Series>();
    const alike = extendAt(bySubject, subjectOf(faultIn(spot.line.text)), spot);
    this.messages.set(message, { ...extend(known, spot), alike, bySubject });
    if (message.isOfPeerScheme?.(spot.line.text) === true) this.schemeLines = extend(this.schemeLines, spot);
    if (message.isFatal === true) this.#crash(spot, false);
  }

  /**
   * Returns false if the log goes on for long after the line, or if the server has been restarted since. A line `about` something
   * stored survives a restart. A leader in a later lifetime shows that the identity is accepted, but not that the data is whole.
   */
  isRecent(spot: Spot, about?: Stored): boolean {
    const hasRejoined = this.leadership !== undefined && spot.order < (this.started?.order ?? 0);
    if (about === undefined) {
      return !hasRejoined && !this.lifetimes.isBeforeRestart(spot) && !(this.end.ms - spot.ms > RECENT_MS);
    }
    return !(about === 'identity' && hasRejoined) && !(this.lifetimes.uptimeMsSince(spot) > RECENT_MS);
  }

  /** Returns true if the last lifetime has shown nothing yet, so that it can still end as the one before. */
  isUntried(): boolean {
    return (this.leadership ?? this.outage?.campaign ?? this.seal.proof) === undefined && this.crash?.isPast !== false;
  }

  /** Returns true if the server has learned of a leader after the line. */
  hasLeaderAfter(spot: Spot): boolean {
    return (this.leaderships.at(-1)?.spot.order ?? -1) > spot.order;
  }

  /** The links that are broken at the end, as far as the log tells. */
  brokenLinks(): readonly BrokenLink[] {
    const fromMs = (this.outage?.lines.first.ms ?? Infinity) - RECENT_MS;
    return [...this.links.values()].filter(
      ({ mended, last, isOutdated }) =>
        mended === undefined && isOutdated !== true && (this.isRecent(last) || last.ms > fromMs),
    );
  }

  outdateLinks(isOutdated: (link: BrokenLink) => boolean): void {
    for (const link of this.links.values()) link.isOutdated ||= isOutdated(link);
  }

  #apply(fact: Fact, spot: Spot): void {
    switch (fact.type) {
      case 'campaigns':
        return this.#campaign(fact, spot);
      case 'asks-vote':
        this.#noteAddress(fact, spot);
        return this.#ask(this.#members.get(fact.peer), spot);
      case 'gets-vote':
        return this.#getVote(fact, spot);
      case 'leads':
        return this.#lead(fact, spot);
      case 'learns-leader':
        return this.#learnLeader(fact, spot);
      case 'steps-down':
        return this.#stepDown(fact, spot);
      case 'unreachable':
        this.#noteAddress(fact, spot);
        return this.#breakLink(fact, spot);
      case 'reaches':
        return this.#mendLink(this.#find(fact.peer ?? fact.address), spot);
      case 'slow':
        return this.#slowDown(fact, spot);
      case 'fatal':
        if (fact.isOfGroup === true && this.crash?.isPast !== false) this.groupCrash = spot;
        return this.#crash(spot, true);
      case 'starts':
        if (fact.lastIndex !== undefined) this.#setLastIndex(fact.lastIndex, spot);
        return this.#start(fact, spot);
      case 'rejects-stranger':
        this.strangers.set(this.#members.get(fact.peer), spot);
        break;
      case 'is-called':
        this.callingHosts.set(hostOf(fact.address), spot);
        break;
      case 'refuses-vote':
        return this.#refuseVote(fact, spot);
      case 'needs-votes':
        return this.#needVotes(fact, spot);
      case 'election-times-out':
        return this.#timeOut(spot);
      case 'no-leader':
        return this.#missLeader(fact, spot);
      case 'members':
        return this.#setList(fact, spot);
      case 'self':
        this.#id = fact.id ?? this.#id;
        if (fact.address !== undefined) this.address = { value: fact.address, spot };
        break;
      case 'full':
        this.full.set(fact.what, extend(this.full.get(fact.what), spot));
        break;
      case 'has-room':
        this.full.delete('quota');
        break;
      case 'catching-up':
        return this.#catchUp(this.#find(fact.peer), spot);
      case 'snapshot':
        this.arrivingSnapshot = fact.isArriving ? spot : undefined;
        this.#restore = undefined;
        break;
      case 'restores':
        this.#restore = { ...fact, ...extend(fact.stage === 'begins' ? undefined : this.#restore, spot) };
        break;
      case 'agent-leaves':
        this.#leavingAgents.set(fact.name, spot);
        break;
      case 'drops-server':
        return this.#dropServer(fact.name);
      case 'peer':
        if (fact.name !== undefined) this.departures.delete(this.#members.get(fact.name));
        break;
      case 'removes':
        this.removals.set(this.#members.get(fact.peer), spot);
        return this.outdateLinks(({ peer }) => this.removals.has(peer));
      case 'joining':
        if (this.leadership === undefined) this.joining = spot;
        break;
      case 'turns-off':
        this.turnedOff = { spot, part: fact.part };
        this.leadership = undefined;
        break;
      case 'stops':
        this.#exit('told', spot, fact.signal);
        this.stopped ??= spot;
        break;
      case 'seal':
      case 'advertises':
      case 'is-asked':
      case 'answers-vote':
      case 'votes':
      case 'in-term':
      case 'leads-group':
      case 'hands-over':
      case 'knows-id':
        break;
    }
  }

  #lead({ term }: FactOf<'leads'>, spot: Spot): void {
    const campaign = this.outage?.campaign;
    this.arrivingSnapshot = undefined;
    this.#follow(this.self, term ?? (campaign?.isPreVote === true ? undefined : campaign?.term), spot, true);
  }

  #learnLeader(fact: FactOf<'learns-leader'>, spot: Spot): void {
    if (this.#namesLostLeader(fact)) return;
    this.#follow(this.#find(fact.leader), fact.term, spot, fact.isMention !== true, fact.previous !== undefined);
  }

  #catchUp(peer: Member | undefined, spot: Spot): void {
    this.catchingUp = { ...extendAt(this.#catchUpsByPeer, peer, spot), peer };
  }

  #dropServer(name: string): void {
    const left = this.#leavingAgents.get(name);
    if (left !== undefined && this.isRecent(left)) this.departures.set(this.#members.get(name), left);
    this.#leavingAgents.delete(name);
  }

  #namesLostLeader({ leader, mayBeOld }: FactOf<'learns-leader'>): boolean {
    const link = mayBeOld === true ? this.links.get(this.#find(leader)) : undefined;
    return link !== undefined && link.mended === undefined && link.isOutdated !== true;
  }

  #find(name: string | undefined): Member | undefined {
    return name === undefined ? undefined : this.#members.get(name);
  }

  #noteAddress({ peer, address }: FactOf<'asks-vote' | 'unreachable'>, spot: Spot): void {
    if (address !== undefined) this.peerAddresses.set(this.#members.get(peer ?? address), { value: address, spot });
  }

  #noteElection(fact: Fact, election: Spot): void {
    if (fact.type === 'is-asked') this.contacts.set(this.#find(fact.peer), election);
    if (fact.type === 'is-asked' || fact.type === 'refuses-vote' || fact.type === 'votes') {
      this.voteRequests.set(this.#find(fact.peer), election);
    }
    if (fact.type === 'leads' && this.lastIndex?.value === 0 && !this.hasLeaderAfter(this.lastIndex.spot)) {
      this.emptyWin = { start: this.started, election };
    }
    const isVote = fact.type === 'leads' || fact.type === 'votes' || fact.type === 'answers-vote';
    const term = isVote || (fact.type === 'campaigns' && fact.isPreVote !== true) ? fact.term : undefined;
    if (term === undefined || term > (this.earliestElection?.term ?? Infinity)) return;
    this.earliestElection = { term, start: this.started, election };
  }

  #setLastIndex(value: number, spot: Spot): void {
    this.lastIndex = { value, spot };
    // A second copy of the log repeats the first start of a new cluster.
    const isCopy = !Number.isNaN(spot.ms) && this.#startsMs.has(spot.ms);
    this.#startsMs.add(spot.ms);
    this.#emptyStart = value === 0 && !isCopy && this.#id !== undefined && this.#id === this.#ledId ? spot : undefined;
  }

  /** Only members without the old data vote for an empty log (§5.4.1), or in an earlier term. */
  #noteRefounding(leader: Member | undefined, term: number | undefined, election: Spot): void {
    const isEarlierTerm = (term ?? Infinity) < (this.leaderships.at(-1)?.term ?? 0);
    if (this.#emptyStart !== undefined && (leader === this.self || isEarlierTerm)) {
      this.refounding = { start: this.#emptyStart, election };
    }
    this.#emptyStart = undefined;
    this.#ledId = this.#id;
  }

  #needVotes({ count }: FactOf<'needs-votes'>, spot: Spot): void {
    this.neededVotes = count;
    if (this.outage !== undefined) this.outage.needsOneVote = count === 1 ? spot : undefined;
  }

  #timeOut(spot: Spot): void {
    const outage = this.#loseLeader(spot);
    outage.timeouts += 1;
    outage.lostWithOneVote = outage.needsOneVote;
  }

  #setList({ list }: FactOf<'members'>, spot: Spot): void {
    const entries = list.map((entry) => ({ ...entry, member: this.#members.find(entry) }));
    this.list = { entries, spot };
    // A new member can have the address of a removed one.
    for (const { member, address } of entries) {
      this.removals.delete(member);
      this.removals.delete(this.#find(address));
    }
    this.outdateLinks(({ peer }) => !entries.some(({ member }) => member === peer));
  }

  #setJoinList(facts: readonly Fact[], spot: Spot): void {
    const entries = facts.flatMap((fact) =>
      fact.type === 'peer' ? { ...fact, member: this.#members.find(fact) } : [],
    );
    if (entries.length > 0) this.joinList = { entries, spot };
  }

  /** Only the first line about the end of a process counts. An excerpt can lack the start between two ends. */
  #exit(kind: Exit['kind'], spot: Spot, signal?: Exit['signal']): void {
    this.lifetimes.noteHasRun();
    this.arrivingSnapshot = undefined;
    const last = this.exits.at(-1);
    const isOfLaterLifetime = this.#hasRunSinceExit && last?.kind === kind && spot.ms - last.spot.ms > STOPPING_MS;
    if (this.#hasExited && !isOfLaterLifetime) return;
    this.exits.push({ kind, spot, signal, wasLeaderless: (this.outage?.rounds ?? 0) > 1 });
    this.#hasExited = true;
    this.#hasRunSinceExit = false;
  }

  #start(fact: FactOf<'starts'>, spot: Spot): void {
    if (this.leadership?.leader === this.self && !isRestart(fact, spot.ms - this.leadership.spot.ms)) return;
    this.outdateLinks(() => true);
    // One start can have several lines, so Raft must have run between two.
    if ((this.leadership ?? this.outage?.campaign) !== undefined) this.#exit('silent', spot);
    this.lifetimes.start(spot, fact.isBeforeRaft === true);
    // The first start after a request to join can be a part of joining.
    if (
      this.started !== undefined &&
      this.lifetimes.isBeforeRestart(this.started) &&
      this.started.order > (this.joining?.order ?? 0)
    ) {
      this.joining = undefined;
    }
    this.#hasExited = false;
    this.started = spot;
    this.startRestore = this.#restore?.stage === 'ends' && fact.isBeforeRaft !== true ? this.#restore : undefined;
    this.#restore = undefined;
    this.removals.clear();
    this.turnedOff = undefined;
    this.stopped = undefined;
    this.leadership = undefined;
    this.outage = undefined;
    if (this.crash !== undefined) this.crash.isPast = true;
  }

  /** An excerpt can lack the line of a start. */
  #goOn(spot: Spot): void {
    this.#hasRunSinceExit = true;
    if (this.crash !== undefined && this.crash.spot !== spot) this.crash.isPast = true;
    if (this.stopped !== undefined && spot.ms - this.stopped.ms > STOPPING_MS) this.stopped = undefined;
  }

  #crash(spot: Spot, isSure: boolean): void {
    this.lifetimes.noteHasRun();
    if (isSure) this.#exit('crash', spot);
    const kind = fatalKindOf(spot.line.text);
    // An exit code adds nothing to a known end. Consul also has one after it was told to stop.
    if (kind === 'exit-code' && (this.stopped !== undefined || this.crash?.isPast === false)) return;
    if (this.crash?.isPast === false && (this.crash.isSure || !isSure)) {
      // systemd can report the end before the line with its reason.
      const before = fatalKindOf(this.crash.spot.line.text);
      if (!(before === 'exit-code' || (before === 'killed' && kind === 'out-of-memory'))) return;
    }
    this.crash = {
      spot,
      led: this.leadership?.leader === this.self ? this.leadership : undefined,
      lastError: this.error !== undefined && this.isRecent(this.error) ? this.error : undefined,
      isSure,
      isPast: false,
    };
  }

  #follow(leader: Member | undefined, term: number | undefined, spot: Spot, isStart: boolean, hadLeader = false): void {
    this.#noteRefounding(leader, term, spot);
    this.contacts.set(leader, spot);
    const { outage } = this;
    const last = this.leaderships.at(-1);
    const isSameTerm =
      term === undefined || last?.term === undefined ? this.leadership !== undefined : term === last.term;
    if (last !== undefined && isSameTerm && (leader ?? last.leader) === (last.leader ?? leader)) {
      last.leader ??= leader;
      last.term ??= term;
      if (this.leadership === undefined) this.leaderships.push({ ...last, spot, isChange: false });
    } else if (last !== undefined && term !== undefined && term === last.term) {
      // RabbitMQ first names the old leader for the new term.
      this.leaderships.splice(-1, 1, { ...last, leader, spot });
    } else {
      const isChange = hadLeader || outage?.lostLeader !== undefined || last !== undefined;
      if (isChange) this.removals.clear();
      const isOtherTerm = term !== undefined || leader !== last?.leader || leader === this.self;
      this.leaderships.push({ leader, term, spot, isStart, isChange: isChange && isOtherTerm });
    }
    if (outage !== undefined && (outage.rounds > 2 || spot.ms - outage.lines.first.ms > LONG_OUTAGE_MS)) {
      this.pastOutage = { from: outage.lines.first, to: spot };
    }
    this.leadership = this.leaderships.at(-1);
    if (leader !== this.self) this.outdateLinks(({ isOfRole }) => isOfRole);
    if (this.pastOutage?.to === spot) this.outdateLinks(() => true);
    this.outage = undefined;
    this.joining = undefined;
    // It runs again, although the excerpt lacks its start.
    if (isStart && !isSameTerm && this.stopped === undefined) this.#hasExited = false;
    if (leader !== last?.leader || this.pastOutage?.to === spot) this.#mendLink(leader, spot);
    this.#goOn(spot);
  }

  /** A line that only a leader writes can come late, after it has stepped down. */
  #actAsLeader(spot: Spot): void {
    if (this.leaderships.length === 0 && this.outage === undefined) this.#follow(this.self, undefined, spot, false);
  }

  #loseLeader(spot: Spot): Outage {
    this.removals.clear();
    this.lifetimes.noteHasRun();
    this.outage ??= {
      lines: extend(undefined, spot),
      rounds: 0,
      timeouts: 0,
      unanswered: new Map(),
      asked: new Set(),
      refusedBy: new Map(),
      lostLeader: this.leadership?.leader,
      hasYielded: false,
    };
    this.outage.lines = extend(this.outage.lines, spot);
    this.outage.hasYielded = false;
    this.leadership = undefined;
    return this.outage;
  }

  #campaign(fact: FactOf<'campaigns'>, spot: Spot): void {
    // A request to a dead peer can fail after the election is won.
    const wonTerm = this.leadership?.term ?? -1;
    if (fact.term !== undefined && fact.term <= wonTerm && this.leadership?.leader === this.self) return;
    const outage = this.#loseLeader(spot);
    const last = outage.campaign;
    const isRepeated =
      last?.term === fact.term && fact.term !== undefined && fact.isPreVote !== true && last?.isPreVote !== true;
    const isSameRound = last !== undefined && (spot.ms - last.spot.ms < ROUND_MS || (isRepeated && !last.hasAsked));
    if (!isSameRound) outage.rounds += 1;
    if (!isSameRound && (last?.isPreVote !== true || fact.isPreVote === true)) outage.electionStart = spot;
    outage.campaign = { type: fact.type, term: fact.term, isPreVote: fact.isPreVote, spot, hasAsked: false };
    this.#goOn(spot);
  }

  #ask(peer: Member, spot: Spot): void {
    if (peer === this.self || this.leadership !== undefined) return;
    // An excerpt that begins with the candidate's own vote has all requests of that round.
    if (this.outage === undefined && this.#ownVote?.order === spot.order - 1) this.#loseLeader(spot).rounds = 1;
    const { asked, unanswered, campaign } = this.#loseLeader(spot);
    asked.add(peer);
    unanswered.set(peer, extend(unanswered.get(peer), spot));
    if (campaign !== undefined) campaign.hasAsked = true;
  }

  #missLeader({ isPassedOn, previous }: FactOf<'no-leader'>, spot: Spot): void {
    if (isPassedOn === true && this.leadership !== undefined) return;
    // Requests that have waited through an outage fail just after it.
    if (previous === undefined && spot.ms - (this.pastOutage?.to.ms ?? -Infinity) < LONG_OUTAGE_MS) return;
    this.#loseLeader(spot).lostLeader ??= this.#find(previous);
  }

  #refuseVote(fact: FactOf<'refuses-vote'>, spot: Spot): void {
    const peer = this.#find(fact.peer);
    const byReason = this.refusals.get(peer) ?? new Map<typeof fact.reason, Series>();
    extendAt(byReason, fact.reason, spot);
    this.refusals.set(peer, byReason);
  }

  #getVote(fact: FactOf<'gets-vote'>, spot: Spot): void {
    const peer = this.#find(fact.peer);
    if (peer === this.self) {
      this.#ownVote = spot;
      return;
    }
    this.#mendLink(peer, spot);
    if (this.leadership !== undefined) return;
    const { unanswered, refusedBy } = this.#loseLeader(spot);
    if (peer !== undefined) unanswered.delete(peer);
    if (fact.isGranted) refusedBy.delete(peer);
    else refusedBy.set(peer, extend(refusedBy.get(peer), spot));
  }

  #stepDown({ reason, peer, wasLeader }: FactOf<'steps-down'>, spot: Spot): void {
    const isOfAnyRole = (reason === 'unknown' || reason === 'newer-term') && wasLeader !== true;
    if (isOfAnyRole && this.leadership?.leader !== this.self) {
      if (this.outage?.campaign !== undefined) this.outage.hasYielded = true;
      return;
    }
    // Other parts of a server tell of the same loss, without the reason.
    if (reason === 'unknown' && this.leadership?.leader !== this.self && this.stepDown !== undefined) return;
    this.stepDown = { reason, peer: this.#find(peer), spot };
    if (reason === 'shutdown') this.stopped ??= spot;
    if (reason === 'no-majority' || (this.leadership?.leader ?? this.self) === this.self) this.#loseLeader(spot);
  }

  #breakLink(fact: FactOf<'unreachable'>, spot: Spot): void {
    const peer = this.#find(fact.peer ?? fact.address);
    // A server that stops closes its connections itself.
    if (peer === this.self || this.stopped !== undefined || this.removals.has(peer)) return;
    if (fact.isLeader === true) this.#actAsLeader(spot);
    const before = this.links.get(peer);
    if (fact.ageMs !== undefined && spot.ms - (before?.mended?.ms ?? -Infinity) < fact.ageMs) return;
    const known =
      before !== undefined && before.mended === undefined && !this.lifetimes.isBeforeRestart(before.last)
        ? before
        : undefined;
    const byReason = known?.byReason ?? new Map<NetworkReason, Series>();
    const alike = extendAt(byReason, fact.reason, spot);
    const { reason, proof } =
      known !== undefined && vagueReasons.has(fact.reason) && !vagueReasons.has(known.reason)
        ? known
        : { reason: fact.reason, proof: alike };
    const { first, count } = extend(known, spot);
    const schemeCall = fact.fitsScheme === true ? spot : undefined;
    this.links.set(peer, {
      first,
      last: spot,
      count,
      peer,
      reason,
      proof,
      byReason,
      mayBeSealed: fact.mayBeSealed ?? known?.mayBeSealed ?? false,
      schemeCall: fact.fitsScheme === undefined ? known?.schemeCall : schemeCall,
      isOfRole: fact.isLeader !== undefined,
      address: fact.address ?? known?.address,
      ms: fact.ms ?? known?.ms,
    });
  }

  #mendLink(peer: Member | undefined, spot: Spot): void {
    this.contacts.set(peer, spot);
    const link = this.links.get(peer);
    if (link !== undefined) link.mended ??= spot;
  }

  #slowDown(fact: FactOf<'slow'>, spot: Spot): void {
    if (fact.what === 'heartbeat') this.#actAsLeader(spot);
    const before = this.delays.get(fact.what);
    const delays = addDelay(before !== undefined && this.isRecent(before.last) ? before : undefined, fact, spot);
    this.delays.set(fact.what, delays);
    if (delays.isSlow) this.slow.set(fact.what, delays);
  }
}
