import type { Members } from '../members.ts';
import type { LogEvent } from '../../model/evidence.ts';
import type { Fact } from '../../model/fact.ts';

type Change = LogEvent['change'];
type FactOf<Type extends Fact['type']> = Extract<Fact, { readonly type: Type }>;

/** What a fact adds to the history of its group. */
export interface News {
  readonly change?: Change | undefined;
  /** Without `heardOf`, the member has won itself. */
  readonly election?: { readonly term: number | undefined; readonly heardOf?: string };
  /** A request for a vote that has arrived, and for which its candidate has no line. */
  readonly request?: { readonly from: string; readonly term: number; readonly change: Change };
}

const withTerm = (term: number | undefined): Change => (term === undefined ? {} : { term });

/** Follows the role and the term of one member through its facts, because many lines lack them. */
export class MemberHistory {
  readonly #self: string;
  readonly #members: Members;
  #role: Change['role'];
  #term: number | undefined;
  /** The term in which it can win now. */
  #openTerm: number | undefined;
  #lastRequest: { readonly peer: string; readonly term: number } | undefined;
  #heard: { readonly leader: string; readonly term: number | undefined } | undefined;
  /** It has lost the leader of `#heard`. */
  #isLeaderless = false;
  readonly #candidatesByInbox = new Map<string | undefined, string>();
  /** Requests are sent again until they are answered. */
  readonly #messages = new Set<string>();

  constructor(self: string, members: Members) {
    this.#self = self;
    this.#members = members;
  }

  /** After a start, or where lines are cut out, the earlier lines say nothing about its state. */
  forget(): void {
    this.#role = undefined;
    this.#term = undefined;
    this.#openTerm = undefined;
    this.#lastRequest = undefined;
  }

  read(fact: Fact): News | undefined {
    const news = this.#readRole(fact) ?? this.#readVote(fact);
    this.#role = news?.change?.role ?? this.#role;
    this.#term = news?.change?.term ?? this.#term;
    return news;
  }

  #readRole(fact: Fact): News | undefined {
    if (fact.type === 'starts') return this.#start(fact);
    if (fact.type === 'campaigns') return this.#campaign(fact);
    if (fact.type === 'leads') return this.#lead(fact);
    if (fact.type === 'learns-leader') return this.#learn(fact);
    if (fact.type === 'steps-down') return this.#stepDown(fact);
    if (fact.type === 'in-term') [this.#term, this.#openTerm] = [fact.term, fact.term];
    return fact.type === 'no-leader' ? this.#missLeader(fact) : undefined;
  }

  #missLeader({ isOwnState, isPassedOn }: FactOf<'no-leader'>): News | undefined {
    // On a leader, a request that has waited for long can fail with these words.
    const isNews = isPassedOn !== true && !this.#isLeaderless && this.#role !== 'leader';
    const news = isNews ? this.#loseLeader() : undefined;
    if (isOwnState === true) [this.#role, this.#heard] = [undefined, undefined];
    return news;
  }

  /** A trace has only the leaders whose terms are known. */
  #loseLeader(): News | undefined {
    const term = this.#heard?.term;
    this.#isLeaderless = true;
    return term === undefined ? undefined : { change: { lostLeaderOf: term } };
  }

  #regainLeader(): Change | undefined {
    const term = this.#isLeaderless ? this.#heard?.term : undefined;
    this.#isLeaderless = false;
    return term === undefined ? undefined : { regainedLeaderOf: term };
  }

  #start({ term, isBeforeRaft }: FactOf<'starts'>): News | undefined {
    this.forget();
    return isBeforeRaft === true ? undefined : { change: { running: true, ...withTerm(term) } };
  }

  #campaign({ term, isPreVote }: FactOf<'campaigns'>): News | undefined {
    // Pre-votes change no term and no vote. Each round is an event, so that the history lasts as long as the outage.
    if (isPreVote === true) return this.#loseLeader();
    this.#role = 'candidate';
    this.#openTerm = term;
    this.#lastRequest = undefined;
    return term === undefined ? undefined : { change: { role: 'candidate', term } };
  }

  #lead(fact: FactOf<'leads'>): News | undefined {
    const term = fact.term ?? this.#openTerm;
    // Several lines can tell of one election.
    if (this.#role === 'leader' && (term ?? this.#heard?.term) === this.#heard?.term) return undefined;
    this.#openTerm = undefined;
    this.#heard = { leader: this.#self, term };
    this.#isLeaderless = false;
    return { change: { role: 'leader', ...withTerm(term) }, election: { term } };
  }

  #learn({ leader, term: told, isMention, isOther }: FactOf<'learns-leader'>): News | undefined {
    if (leader === undefined || isMention === true) return undefined;
    const isLeader = (name: string | undefined): boolean =>
      name !== undefined && this.#members.get(name) === this.#members.get(leader);
    const isNewer = told !== undefined && told > (this.#term ?? 0);
    // A leader can name itself by a name that no line links to it.
    if (this.#role === 'leader' && isOther !== true && (told ?? this.#heard?.term) === this.#heard?.term) {
      return undefined;
    }
    const term = told ?? (isLeader(this.#lastRequest?.peer) ? this.#lastRequest?.term : undefined);
    const follows =
      !isLeader(this.#self) && (isNewer || (told !== undefined && told === this.#term && this.#role !== 'follower'));
    const change: Change | undefined = follows ? { role: 'follower', ...withTerm(told) } : undefined;
    if (isOther === true) this.#role = 'follower';
    if (isLeader(this.#heard?.leader) && (term ?? this.#heard?.term) === this.#heard?.term) {
      const regained = this.#regainLeader();
      return { change: regained === undefined ? change : { ...change, ...regained } };
    }
    this.#heard = { leader, term };
    this.#isLeaderless = false;
    return { change, election: { term, heardOf: leader } };
  }

  #stepDown({ reason, term }: FactOf<'steps-down'>): News | undefined {
    const hasLost = this.#role === 'leader' && (reason === 'no-majority' || reason === 'newer-term');
    if (!hasLost && reason !== 'unknown' && term === undefined) return undefined;
    this.#openTerm = undefined;
    return { change: { role: 'follower', ...withTerm(term) } };
  }

  #readVote(fact: Fact): News | undefined {
    const self = this.#self;
    if (fact.type === 'is-asked') return this.#getRequest(fact);
    if (fact.type === 'answers-vote') return this.#answer(fact);
    if (fact.type === 'votes') return { change: { ...withTerm(fact.term ?? this.#term), vote: fact.peer ?? self } };
    if (fact.type === 'asks-vote' && fact.term !== undefined) {
      return { change: requestOf(self, fact.peer, fact.term, fact.log) };
    }
    if (fact.type !== 'gets-vote' || fact.term === undefined || fact.peer === self) return undefined;
    const id = `${fact.term} ${fact.peer} ${self} reply`;
    return this.#isNew(id) ? { change: { receive: id } } : undefined;
  }

  #getRequest({ peer, term, log, inbox }: FactOf<'is-asked'>): News | undefined {
    this.#candidatesByInbox.set(inbox, peer);
    if (term >= Math.max(this.#term ?? 0, this.#lastRequest?.term ?? 0)) this.#lastRequest = { peer, term };
    const id = `${term} ${peer} ${this.#self}`;
    if (!this.#isNew(id)) return undefined;
    const request = log && { from: peer, term, change: requestOf(peer, this.#self, term, log) };
    return { change: { receive: id }, ...(request && { request }) };
  }

  #answer({ term, isGranted, inbox }: FactOf<'answers-vote'>): News | undefined {
    const to = this.#candidatesByInbox.get(inbox);
    const id = `${term} ${this.#self} ${to} reply`;
    if (to === undefined || !this.#isNew(id)) return undefined;
    const send = { id, to, type: 'RequestVoteReply', term, voteGranted: isGranted };
    return { change: { ...(isGranted && { term, vote: to }), send } };
  }

  #isNew(message: string): boolean {
    const isNew = !this.#messages.has(message);
    this.#messages.add(message);
    return isNew;
  }
}

function requestOf(from: string, to: string, term: number, log: FactOf<'asks-vote'>['log']): Change {
  return { send: { id: `${term} ${from} ${to}`, to, type: 'RequestVote', term, ...log } };
}
