import type { Fact, FactOf } from '../../../../src/play/narration/facts/fact.ts';
import type { EventBody } from '../../../../src/core/timeline/events/event.ts';
import type { Recording, Step } from './recording.ts';

/** The moment of a fact. */
export interface FactContext {
  readonly recording: Recording;
  readonly step: Step;
  /** The steps of its evidence, without the last event. */
  readonly earlier: readonly Step[];
  /** The first event that was read. If it is not 0, a fact can say less, but nothing false. */
  readonly fromIndex: number;
  readonly facts: readonly Fact[];
}

/** Whether each part of a fact is true, by its name. */
export type Claims = Readonly<Record<string, boolean>>;

export interface Check<Told extends Fact> {
  /** The types of the events that can be its evidence. Left out: any. */
  readonly evidence?: readonly EventBody['type'][];
  /** It has a meaning only while all nodes commit the same entries, and each term has one leader. */
  readonly needsSafety?: true;
  judge(fact: Told, context: FactContext): Claims;
  /** The steps that must have such a fact, once for each fact. */
  listDue?(recording: Recording): readonly Step[];
}

export type Checks<Type extends Fact['type']> = { readonly [One in Type]: Check<FactOf<One>> };
