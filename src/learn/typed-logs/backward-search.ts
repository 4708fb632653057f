import { majorityOf } from '../../core/base/majority.ts';
import { absentIn, type Step } from './history.ts';
import { countShared, type EntryPlace, type Log, rankOf, termsOf } from './typed-logs.ts';

// docs/internals/decisions/log-search.md proves that this search misses no history.

/** A step that the search has found. */
export interface PlannedStep extends Step {
  /** The leader wins only with an entry that it appended in an earlier term, and that no final log has. */
  readonly needsVanishedEntry: boolean;
}

/** The election of a term with entries that cannot be won. */
export interface LostElection {
  readonly term: number;
  /** The first entry of that term. */
  readonly entry: EntryPlace;
  /** The last entry of each log that was more up to date than the candidate's. */
  readonly newer: readonly EntryPlace[];
  /** The nodes that never reach the term. */
  readonly absent: readonly number[];
}

/** For each node, where it is known: its current term, and the term that it leads. */
export interface NodeTerms {
  readonly terms: readonly (number | undefined)[];
  readonly leads: readonly (number | undefined)[];
}

export interface SearchOptions {
  /** Infinity if there is no limit. */
  readonly maxTerm: number;
  /** The most leaders that leave no entry. */
  readonly maxSilentTerms: number;
  readonly allowsVanishedEntries: boolean;
  readonly facts?: NodeTerms | undefined;
}

/** The search gives up after this many states, which take less than a second and 100 MB. */
const MAX_STATES = 200_000;

/** The cluster at the end of a term. Each node has a beginning of its final log. */
interface State {
  readonly lengths: readonly number[];
  /** For each node, the term after which it must still lead a silent term, to append the entry with which it wins later. */
  readonly mustLeadAfter: readonly (number | undefined)[];
}

/** A step whose term is not yet known if it is silent. */
type Undone = Omit<PlannedStep, 'term'> & { readonly term?: number };

/**
 * Undoes the terms from the last to the first. A term that has entries is undone in one way only: its leader loses them, and each
 * log that is a beginning of the leader's becomes empty, because it can have arrived in this term. Between such terms there can be
 * silent ones, whose leaders only copy older entries. Those leaders are the only choice.
 */
export class BackwardSearch {
  /** The failure that came closest to the first term. */
  lostElection: LostElection | undefined;
  hasGivenUp = false;
  readonly #finals: readonly (Log | undefined)[];
  readonly #logs: readonly Log[];
  readonly #options: SearchOptions;
  readonly #terms: readonly number[];
  readonly #shared: readonly (readonly number[])[];
  /** The most nodes that can refuse their votes to a winner. */
  readonly #minority: number;
  readonly #deadEnds = new Set<string>();

  /** The logs must have no flaw. An unknown one can be anything. */
  constructor(finals: readonly (Log | undefined)[], options: SearchOptions) {
    const logs = finals.map((log = []) => log);
    this.#finals = finals;
    this.#logs = logs;
    this.#options = options;
    this.#terms = termsOf(logs);
    this.#shared = logs.map((one) => logs.map((other) => countShared(one, other)));
    this.#minority = logs.length - majorityOf(logs.length);
  }

  /** Yields the plans that end in the logs. One without `needsVanishedEntry` is a history. */
  *plans(): Generator<readonly PlannedStep[], void, void> {
    const { maxTerm, maxSilentTerms } = this.#options;
    const state = { lengths: this.#logs.map(({ length }) => length), mustLeadAfter: this.#logs.map(() => undefined) };
    const room = maxTerm - (this.#terms.at(-1) ?? 0);
    for (const undone of this.#undo(state, this.#terms.length - 1, room, maxSilentTerms)) {
      let term = 0;
      yield undone.map((step) => ({ ...step, term: (term = step.term ?? term + 1) }));
    }
  }

  /** `place` is that of the next term with entries to undo. `room` counts the unused terms after it. Steps are in the order of time. */
  *#undo(state: State, place: number, room: number, silentLeft: number): Generator<readonly Undone[], void, void> {
    const term = this.#terms[place];
    if (term === undefined) {
      // All logs are empty, and `mustLeadAfter` always names a term with entries.
      yield [];
      return;
    }
    // Each silent term empties a log, or lowers a term of `mustLeadAfter`.
    const usable = Math.min(room, silentLeft, this.#logs.length * (this.#terms.length + 2));
    const absent = this.#absentIn(term + room);
    const key = `${place} ${absent.length > 0 ? -room : usable} ${silentLeft} ${state.lengths.join()} ${state.mustLeadAfter.join()}`;
    if (this.#deadEnds.has(key) || this.hasGivenUp) return;
    let hasPlan = false;
    const written = this.#undoWriting(state, term);
    if (written !== undefined) {
      const gap = term - (this.#terms[place - 1] ?? 0) - 1;
      for (const earlier of this.#undo(written.state, place - 1, gap, silentLeft)) {
        hasPlan = true;
        yield [...earlier, written.step];
      }
    }
    // Without a leader in the terms down to the current term of an absent node, that node can take part.
    const lower = absent.reduce((most, node) => Math.max(most, (this.#options.facts?.terms[node] ?? 0) - term), 0);
    for (const earlier of usable > 0 && lower > 0 ? this.#undo(state, place, lower, silentLeft) : []) {
      hasPlan = true;
      yield earlier;
    }
    for (const leader of usable > 0 && absent.length <= this.#minority ? this.#logs.keys() : []) {
      const copied = this.#undoCopying(state, leader, absent);
      if (copied === undefined) continue;
      for (const earlier of this.#undo(copied.state, place, room - 1, silentLeft - 1)) {
        hasPlan = true;
        yield [...earlier, copied.step];
      }
    }
    if (!hasPlan) this.#deadEnds.add(key);
    if (this.#deadEnds.size > MAX_STATES) this.hasGivenUp = true;
  }

  #undoWriting({ lengths, mustLeadAfter }: State, term: number): { state: State; step: Undone } | undefined {
    if (mustLeadAfter.some((afterTerm) => afterTerm !== undefined && afterTerm >= term)) return undefined;
    const ranks = this.#ranksOf(lengths);
    const stated = this.#options.facts?.leads.indexOf(term) ?? -1;
    const leader = stated !== -1 && this.#finals[stated] !== undefined ? stated : ranks.indexOf(Math.max(...ranks));
    const absent = this.#absentIn(term);
    const before = this.#logs[leader]?.indexOf(term) ?? 0;
    const copies = this.#copiesOf(lengths, leader, absent);
    const earlier = lengths.map((length, node) => (node === leader ? before : length - (copies[node] ?? 0)));
    const newer = this.#findNewer(earlier, leader, absent);
    if (newer.length + absent.length <= this.#minority) {
      const appends = (lengths[leader] ?? 0) - before;
      return {
        state: { lengths: earlier, mustLeadAfter },
        step: { term, leader, appends, copies, needsVanishedEntry: false },
      };
    }
    const known = this.lostElection;
    if (known === undefined || term < known.term || (term === known.term && newer.length < known.newer.length)) {
      const places = newer.map((node) => ({ node, index: earlier[node] ?? 0 }));
      this.lostElection = { term, entry: { node: leader, index: before + 1 }, newer: places, absent };
    }
    return undefined;
  }

  #undoCopying(
    { lengths, mustLeadAfter }: State,
    leader: number,
    absent: readonly number[],
  ): { state: State; step: Undone } | undefined {
    const length = lengths[leader] ?? 0;
    // A node with a longer log on the same path can do all that this one can.
    const isOutdone = lengths.some(
      (other, node) => other > length && (this.#shared[leader]?.[node] ?? 0) >= length && !absent.includes(node),
    );
    if (length === 0 || isOutdone || absent.includes(leader)) return undefined;
    const copies = this.#copiesOf(lengths, leader, absent);
    const earlier = lengths.map((one, node) => one - (copies[node] ?? 0));
    const newer = this.#findNewer(earlier, leader, absent);
    const needsVanishedEntry = newer.length + absent.length > this.#minority;
    if (needsVanishedEntry && !(this.#options.allowsVanishedEntries && this.#hasOverwritable(lengths))) {
      return undefined;
    }
    // The vanished entry must be newer than the logs of enough voters.
    const lastTerms = newer.map((node) => this.#logs[node]?.[(earlier[node] ?? 0) - 1] ?? 0);
    const afterTerm = lastTerms.sort((one, other) => other - one)[this.#minority - absent.length];
    if (afterTerm === mustLeadAfter[leader] && copies.every((count) => count === 0)) return undefined;
    if (mustLeadAfter[leader] === undefined && copies.every((count) => count === 0)) return undefined;
    const state = { lengths: earlier, mustLeadAfter: mustLeadAfter.with(leader, afterTerm) };
    return { state, step: { leader, appends: 0, copies, needsVanishedEntry } };
  }

  /** A vanished entry needs a node whose log a later term replaces, or one whose log is unknown. */
  #hasOverwritable(lengths: readonly number[]): boolean {
    return this.#finals.some((log, node) => lengths[node] === 0 && log?.length !== 0);
  }

  /** The lengths of the other logs that are a beginning of the leader's, and 0 for all others. */
  #copiesOf(lengths: readonly number[], leader: number, absent: readonly number[]): readonly number[] {
    const own = lengths[leader] ?? 0;
    return lengths.map((length, node) =>
      node !== leader && length <= Math.min(own, this.#shared[leader]?.[node] ?? 0) && !absent.includes(node)
        ? length
        : 0,
    );
  }

  #absentIn(term: number): readonly number[] {
    const { facts } = this.#options;
    return facts === undefined ? [] : absentIn(term, facts.terms);
  }

  #ranksOf(lengths: readonly number[]): readonly number[] {
    return this.#logs.map((log, node) => rankOf(log, lengths[node]));
  }

  #findNewer(lengths: readonly number[], candidate: number, absent: readonly number[]): readonly number[] {
    const ranks = this.#ranksOf(lengths);
    return ranks
      .map((_, node) => node)
      .filter((node) => (ranks[node] ?? 0) > (ranks[candidate] ?? 0) && !absent.includes(node));
  }
}
