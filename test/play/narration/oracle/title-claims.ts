import type { Action } from '../../../../src/core/timeline/run/action.ts';
import type { Claim } from './caption-claims.ts';
import { lacksQuorum } from './outage-checks.ts';
import type { Deed, Recording, Step } from './recording.ts';
import { areQuorum, listPeers, listRunning } from './state.ts';

/** The steps of an episode. */
export interface Stretch {
  readonly recording: Recording;
  readonly steps: readonly Step[];
}

const listWins = ({ recording, steps }: Stretch): readonly Deed[] =>
  recording.wins.filter(({ step }) => steps.includes(step));

const hasAction =
  (type: Action['type']) =>
  ({ steps }: Stretch, node: string): boolean =>
    steps.some(({ action }) => action?.type === type && 'node' in action && action.node === node);

export const titleClaims: readonly Claim<Stretch>[] = [
  [/^(n\d+) is killed/, hasAction('kill')],
  [/^(n\d+) is cut off/, hasAction('isolate')],
  [/^(n\d+) returns/, hasAction('revive')],
  [/^(n\d+) times out/, hasAction('time-out-now')],
  [
    /(n\d+) (?:times out and )?(takes over|is elected again|wins the first election)/,
    (stretch, node, verb) => {
      const win = listWins(stretch).at(-1);
      if (win?.node.id !== node) return false;
      const former = stretch.recording.wins[stretch.recording.wins.indexOf(win) - 1]?.node.id;
      if (former === undefined) return verb === 'wins the first election';
      return verb === (former === node ? 'is elected again' : 'takes over');
    },
  ],
  [/no node wins an election/, (stretch) => listWins(stretch).length === 0],
  [/^The cluster runs/, (stretch) => listWins(stretch).length === 0],
  [
    /(n\d+) steps down/,
    ({ steps }, node) =>
      steps.some(
        ({ before, after }) => before.nodes.get(node)?.role === 'leader' && after.nodes.get(node)?.role !== 'leader',
      ),
  ],
  [
    // The majority was lost in this episode, and not in an earlier one.
    /[Nn]o majority is left/,
    ({ recording, steps }) =>
      steps.some(
        ({ before, after }) =>
          lacksQuorum(recording, after) &&
          listRunning(before).some(({ id, configuration }) =>
            areQuorum(recording.rules, configuration, listPeers(before, id)),
          ),
      ),
  ],
];
