import type { Advice } from '../../model/guide.ts';
import type { Step } from '../../model/step.ts';
import type { Finding } from '../../model/answer.ts';
import type { NetworkReason } from '../../model/fact.ts';
import type { Member } from '../../facts/members.ts';
import type { Phrase } from '../../model/phrase.ts';
import type { Spot } from './spots.ts';

/** Something that a rule has found in the log of a server. */
export interface Trouble extends Finding<Phrase> {
  readonly steps: readonly Step<Phrase>[];
  /** Set if `text` ends with the meaning of a known message: the text before that. */
  readonly ownText?: Phrase;
  /** Steps of the system, which follow those of the rule. */
  readonly advice?: Advice | undefined;
  /** The part of the system's guide that follows. */
  readonly wayOut?:
    'askMembers' | 'lostPeer' | 'changedAddress' | 'changedScheme' | 'takenAddress' | 'foundedAgain' | undefined;
  /** The member that the way out removes. */
  readonly target?: Phrase;
  readonly avoid?: Phrase | undefined;
  /** The servers whose logs would tell more. */
  readonly witnesses?: readonly (Member | undefined)[];
  /** The server to which a vote was refused. */
  readonly candidate?: Member | undefined;
  /** The peers that the server cannot reach. */
  readonly unreachable?: readonly (Member | undefined)[];
  /** Why it cannot reach them. */
  readonly linkReason?: NetworkReason;
  /** A broken link to this server would explain the trouble. */
  readonly mayBeCutOff?: Member | undefined;
  readonly last: Spot;
  /** Nothing says that it lasts until the end of the log. */
  readonly isPast: boolean;
  /** Raft may not be affected, so it tells nothing about the health. */
  readonly mayBeUnrelated?: true;
  /** A `symptom` follows from something else, and `noise` is harmless. A trouble without a weight can be the likely cause. */
  readonly weight?: 'symptom' | 'noise' | undefined;
}

export const isCause = ({ weight }: Trouble): boolean => weight === undefined;
export const isSymptom = ({ weight }: Trouble): boolean => weight === 'symptom';
export const isNoise = ({ weight }: Trouble): boolean => weight === 'noise';
