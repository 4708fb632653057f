import type { Member } from '../facts/members.ts';
import { all, type Phrase, say } from '../model/phrase.ts';
import { findFoundings } from './logs/foundings.ts';
import { findSecondFounding } from './logs/second-founding.ts';
import type { LoggedServer } from './logs/logged-server.ts';
import { change, type Step } from '../model/step.ts';

/**
 * Returns the members of which no line shows that they took part since the cluster was founded. Members that have lost their data found
 * a cluster just as new ones do. Then the absent member has the only data, and the new leader can overwrite it.
 */
export function findAbsentSinceFounding(
  servers: readonly LoggedServer[],
  firstTerm: number | undefined,
): readonly Member[] {
  const foundings = findFoundings(servers, firstTerm);
  const leftBehind = findSecondFounding(servers, firstTerm)?.leftBehind ?? [];
  return [...new Set([...leftBehind.map(({ self }) => self), ...foundings.flatMap(({ absent }) => absent)])];
}

/** `reason` is a sentence that says why the others can lack the data. */
export function copyAbsent(absent: readonly Phrase[], reason: Phrase): Step<Phrase> {
  return {
    ...change<Phrase>(
      say`Copy the data folder of ${all(absent)} before you start or take out any member. ${reason} If the cluster should have older data, that folder can be the only one with it, and a start can destroy it. DATA_DIR is the folder of the stopped member, and SAVED_DIR is a new one.`,
      ['cp -a DATA_DIR SAVED_DIR'],
    ),
    isFirst: true,
    absent,
  };
}
