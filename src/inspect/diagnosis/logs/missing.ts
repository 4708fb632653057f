import { canBeSame, type Member, nameOf } from '../../facts/members.ts';
import { type Phrase, say } from '../../model/phrase.ts';
import type { Assessment } from './health.ts';
import type { LoggedServer } from './logged-server.ts';
import type { State } from './server-state.ts';
import { when } from './spots.ts';
import type { Trouble } from './trouble.ts';

/**
 * Returns the one thing that would tell more. It answers the question that the report leaves open, and the first that fits decides:
 *
 * 1. A healthy group: does the leader last?
 * 2. A doubt: does the server still work?
 * 3. A cause: what do the servers that it names say? If `a` cannot reach `b`, that is the log of `b`.
 * 4. No cause: why is the group in this state? A leader and a stop need no explanation.
 */
export function findMissing(
  state: State,
  { health, doubt }: Assessment,
  cause: Trouble | undefined,
  servers: readonly LoggedServer[],
): Phrase | undefined {
  if (health === 'healthy') return missingAfterElection(servers);
  if (doubt !== undefined) return doubt.missing;
  if (cause !== undefined) return missingWitness(cause, servers);
  if (state.id === 'has-leader' || state.id === 'stopped') return undefined;
  return servers.length === 1 && state.health !== 'unknown'
    ? say`The log of another member, from the same time.`
    : say`More of the log, from before the trouble to its end.`;
}

/** A leader that cannot keep its majority has stepped down within this time. */
const SETTLED_MS = 10_000;

/** An excerpt that ends with an election does not show that the leader lasts. */
function missingAfterElection([server, ...others]: readonly LoggedServer[]): Phrase | undefined {
  if (server?.leadership?.isStart !== true || others.length > 0) return undefined;
  return server.end.ms - server.leadership.spot.ms < SETTLED_MS
    ? say`The lines${when(' after', server.end)}, because the log ends right after the election.`
    : undefined;
}

function missingWitness({ witnesses = [] }: Trouble, servers: readonly LoggedServer[]): Phrase | undefined {
  const witness = witnesses.find((member) => member !== undefined && !mayHaveLog(member, servers));
  return witness && say`The log of ${nameOf(witness)}.`;
}

/** Of several logs, one can be that of the member under another kind of name. A single log is that of the server that names it. */
function mayHaveLog(member: Member, servers: readonly LoggedServer[]): boolean {
  return servers.some(({ self }) => (servers.length === 1 ? self === member : canBeSame(self, member)));
}
