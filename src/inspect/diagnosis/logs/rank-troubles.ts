import { say } from '../../model/phrase.ts';
import type { LoggedServer } from './logged-server.ts';
import { rules } from './rules.ts';
import { explainSecondFounding, type SecondFounding } from './second-founding.ts';
import { isCause, type Trouble } from './trouble.ts';

/** The troubles of a Raft group. In both lists, the one that explains most comes first. */
export interface RankedTroubles {
  readonly lasting: readonly Trouble[];
  readonly past: readonly Trouble[];
}

/**
 * Applies each rule to each server. `current` are the servers whose logs tell of the end. The order of the result is:
 *
 * 1. A second founding, because the repairs of all other troubles take for granted that the majority has the data.
 * 2. The order of `rules`.
 * 3. For one rule, the order of `current`, and then the other servers.
 *
 * The rule counts more than the server, because the cause is often not in the log of the server that suffers most. Example: `a` cannot
 * reach `b`, and `b` has a full disk. If both are current, the full disk comes first, even if `a` is in the worse state.
 */
export function rankTroubles(
  servers: readonly LoggedServer[],
  current: readonly LoggedServer[],
  secondFounding: SecondFounding | undefined,
): RankedTroubles {
  const currentFirst = [...new Set([...current, ...servers])];
  const troubles = [
    ...(secondFounding === undefined ? [] : [explainSecondFounding(secondFounding)]),
    ...Object.values(rules).flatMap((rule) =>
      currentFirst.flatMap((server) =>
        rule(server).map((trouble) => (canLast(trouble, server, current) ? trouble : { ...trouble, isPast: true })),
      ),
    ),
  ];
  return {
    lasting: markCutOff(troubles.filter(({ isPast }) => !isPast)),
    past: troubles.filter(({ isPast }) => isPast),
  };
}

/**
 * A member that cannot be reached, for example at its old address, misses heartbeats and entries. It can still ask for votes, and the
 * others refuse them. So those refusals are a symptom of the broken link, which can be in the log of another server than the voter.
 */
function markCutOff(lasting: readonly Trouble[]): readonly Trouble[] {
  const cutOff = new Set(lasting.flatMap(({ unreachable = [] }) => unreachable));
  return lasting.map((trouble): Trouble =>
    trouble.mayBeCutOff !== undefined && cutOff.has(trouble.mayBeCutOff) ? { ...trouble, weight: 'symptom' } : trouble,
  );
}

/**
 * A rule sees one log, so it cannot know that other logs have overtaken it. Only the troubles of a current server last. The exception
 * is a refused vote, because only the voter logs why a candidate fails. It lasts while that candidate is current and has no leader.
 */
function canLast({ candidate }: Trouble, server: LoggedServer, current: readonly LoggedServer[]): boolean {
  return current.includes(server) || current.some(({ self, outage }) => self === candidate && outage !== undefined);
}

/**
 * Returns the first cause. If that is a known message, a rule can have read the same message. The known message has the meaning of the
 * line and the advice, and the rule has the names and numbers in it. The result then has both texts, as in "a could not reach b: the
 * TLS handshake failed. The certificate has expired."
 */
export function likelyCause(lasting: readonly Trouble[]): Trouble | undefined {
  const [cause, ...rest] = lasting.filter(isCause);
  if (cause === undefined) return undefined;
  const detail = rest.find((other) => isDetailOf(cause, other));
  return detail === undefined
    ? cause
    : { ...cause, text: say`${detail.ownText ?? detail.text} ${cause.text}`, lines: detail.lines };
}

function isDetailOf(cause: Trouble, { id, last, basis }: Trouble): boolean {
  // The same known message in the log of another server adds nothing.
  const isOfRule = id !== cause.id;
  // A guess must not be shown as a part of what the line says.
  return last.message?.id === cause.id && isOfRule && basis === 'seen';
}
