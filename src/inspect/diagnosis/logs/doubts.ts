import { look } from '../../model/step.ts';
import { nameOf } from '../../facts/members.ts';
import { type Phrase, say } from '../../model/phrase.ts';
import { describeExits, findRecentExits, isCutShort } from './restarts.ts';
import type { Trouble } from './trouble.ts';
import type { State } from './server-state.ts';
import { quote, when } from './spots.ts';
import type { LoggedServer } from './logged-server.ts';

/** Why a group with a leader and without a known trouble is still not proven to be healthy. */
export interface Doubt extends Trouble {
  readonly missing: Phrase;
}

/** `servers` are those whose logs tell of the end. */
export function findDoubt({ leadership }: State, servers: readonly LoggedServer[]): Doubt | undefined {
  for (const server of servers) {
    const { error, self } = server;
    if (error === undefined || server.hasLeaderAfter(error) || error.order < (server.started?.order ?? 0)) continue;
    if (error.ms < (leadership?.spot.ms ?? -Infinity)) continue;
    return {
      id: 'unexplained-error',
      basis: 'seen',
      text: say`But ${nameOf(self)} logged a later error${when(' at', error)} that no rule explains.`,
      lines: quote(error),
      steps: [look(say`Read that error, and check that ${nameOf(self)} still answers requests.`)],
      missing: say`Proof that ${nameOf(self)} still works after that error, such as its current status.`,
      last: error,
      isPast: false,
    };
  }
  for (const server of servers) {
    const exits = findRecentExits(server);
    const last = exits[1]?.spot;
    if (last === undefined) continue;
    const name = nameOf(server.self);
    return {
      id: 'restarts',
      basis: 'seen',
      text: say`But ${name} ${describeExits(exits)}.`,
      lines: quote(last),
      steps: [look(say`If you did not restart ${name} yourself, find out what did.`)],
      missing: say`Later lines of ${name}, which would show whether it keeps running.`,
      last,
      isPast: false,
    };
  }
  return servers.map(doubtRestart).find((doubt) => doubt !== undefined);
}

function doubtRestart(server: LoggedServer): Doubt | undefined {
  const causes = [...server.messages].flatMap(([{ weight }, series]) => (weight === 'cause' ? series : []));
  const series = [...causes, ...server.slow.values()].find(
    ({ last }) => isCutShort(server, last) && !server.hasLeaderAfter(last),
  );
  if (series === undefined) return undefined;
  const name = nameOf(server.self);
  return {
    id: 'restarts',
    basis: 'seen',
    text: say`But ${name} had trouble before its last start, and its log ends soon after that start.`,
    lines: quote(server.started),
    steps: [look(say`Check that ${name} answers requests now.`)],
    missing: say`Later lines of ${name}, which would show whether the trouble returns.`,
    last: series.last,
    isPast: false,
  };
}

export function withDoubt(state: State, doubt: Doubt | undefined): State {
  if (doubt === undefined) return state;
  return { ...state, text: say`${state.text} ${doubt.text}`, lines: [...state.lines, ...doubt.lines] };
}
