import { firstWhere } from '../../../core/base/first-where.ts';
import { type Fact, type FactOf, listFacts, type Noted } from '../facts/fact.ts';
import type { FactReader } from '../facts/fact-reader.ts';
import type { Stretch } from './stretches.ts';

export type OutageBody = Omit<FactOf<'outage'>, keyof Noted | 'evidence'>;

/**
 * Keeps the facts about outages in the narrator's list of facts. `OutageWriter` decides what they say.
 *
 * Other facts are only appended. The fact of an outage can change, because a late event can move or remove that outage. The new fact
 * takes the place, the index and the time of the old one, so that the caption does not tell the outage twice.
 */
export class OutageFacts {
  /** The facts that late events have outdated, each with the one that replaces it, if any. */
  readonly corrected = new WeakMap<Fact, Fact | undefined>();
  /** The fact that has told the end of each outage. */
  readonly #told = new WeakMap<Stretch, Fact>();
  readonly #reader: FactReader;

  constructor(reader: FactReader) {
    this.#reader = reader;
  }

  /** `noted` is needed for a row that the readers of facts may have skipped. */
  note(outage: Stretch, body: OutageBody, noted?: Noted): void {
    const { facts } = this.#reader;
    if (noted === undefined) this.#reader.note(body, [outage.start.index]);
    else facts.push({ ...body, ...noted, evidence: [...new Set([outage.start.index, noted.index])] });
    const fact = facts.at(-1);
    if (fact !== undefined) this.#told.set(outage, fact);
  }

  /** Notes that the leader has stayed after the last outage that was told. */
  noteStay(stay: Pick<FactOf<'leader-stay'>, 'leader' | 'term'>, noted: Noted): void {
    const { facts } = this.#reader;
    const outage = listFacts(facts, 'outage').at(-1);
    if (outage === undefined) return;
    facts.push({ type: 'leader-stay', ...stay, outage, ...noted, evidence: [...new Set([outage.index, noted.index])] });
  }

  /** Tells `outage` in the place of `old`. Returns false if `old` has no fact. */
  replace(old: Stretch | undefined, outage: Stretch, body: OutageBody, endUs: number): boolean {
    const found = this.#find(old);
    if (found === undefined) return false;
    const { told, place } = found;
    const fact = { ...body, index: told.index, atUs: told.atUs, happenedUs: endUs, evidence: told.evidence };
    this.#reader.facts[place] = fact;
    this.corrected.set(told, fact);
    this.#told.set(outage, fact);
    return true;
  }

  /** Removes the fact of an outage that a late event has outdated. */
  remove(outage: Stretch | undefined): void {
    const found = this.#find(outage);
    if (found === undefined) return;
    this.#reader.facts.splice(found.place, 1);
    this.corrected.set(found.told, undefined);
  }

  /** Removes the facts that have told the end of an outage at that moment, because the outage goes on. */
  withdrawAt(atUs: number): void {
    const { facts } = this.#reader;
    const recent = facts.splice(firstWhere(facts.length, (place) => (facts[place]?.atUs ?? 0) >= atUs));
    facts.push(...recent.filter(({ type }) => type !== 'outage' && type !== 'leader-stay'));
  }

  /** Undefined if the outage was not told, or if its fact is forgotten. */
  #find(outage: Stretch | undefined): { readonly told: Fact; readonly place: number } | undefined {
    const told = outage && this.#told.get(outage);
    const place = told === undefined ? -1 : this.#reader.facts.lastIndexOf(told);
    return told === undefined || place < 0 ? undefined : { told, place };
  }
}
