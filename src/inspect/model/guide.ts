import type { Step } from './step.ts';

/** What the input tells about the program that wrote it. */
export interface Setting {
  /** One of the `products` of the guide. */
  readonly product?: string | undefined;
  readonly version?: readonly [major: number, minor: number] | undefined;
  readonly mentionsKubernetes?: boolean;
  /** The input has data files without known damage. */
  readonly hasIntactData?: boolean;
}

/** Steps in the order in which to take them. Their texts hold nothing from the input. */
export type Advice = readonly Step[] | ((setting: Setting) => readonly Step[]);

/** What a system adds to the advice of the rules, which all systems share. */
export interface Guide {
  /** The products that have commands of their own, each with a pattern for its lines or its service. The first that fits counts. */
  readonly products?: Readonly<Record<string, RegExp>>;
  /** Captures the major and the minor version. */
  readonly version?: RegExp;
  /** The term of the first election, if a part of the members can found a cluster that lists all of them. */
  readonly firstTerm?: number;
  /** The products that log a default as their advertised peer URL. */
  readonly productsWithDefaultUrl?: readonly string[];
  /** How to ask the members for their leader and their member list. */
  readonly askMembers?: Advice;
  /** How to make servers take part that run, but are sealed. It comes before each recovery. */
  readonly unseal?: Advice;
  /** The way out if a peer is gone for good, and the others have a majority. */
  readonly lostPeer?: Advice;
  /** The way out if a majority is gone for good. */
  readonly lostMajority?: Advice;
  /** How to correct an address in the member list. */
  readonly changedAddress?: Advice;
  /** The way out if members were started with another scheme than their member list holds. */
  readonly changedScheme?: Advice;
  /** The way out if an old member is listed at the address of one that joins. */
  readonly takenAddress?: Advice;
  /** The way out if emptied members have founded the cluster again under their old IDs. */
  readonly foundedAgain?: Advice;
  /** The way out if the data files of a member show damage. */
  readonly damagedData?: Advice;
}

export function stepsOf(advice: Advice | undefined, setting: Setting): readonly Step[] {
  return typeof advice === 'function' ? advice(setting) : (advice ?? []);
}
