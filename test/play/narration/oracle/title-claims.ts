import { listed } from '../../../../src/core/base/text.ts';
import type { TimelineEvent } from '../../../../src/core/timeline/events/event.ts';
import { nameRequest } from '../../../../src/play/narration/names/report-names.ts';
import type { Action } from '../../../../src/core/run/action.ts';
import type { Claim } from './caption-claims.ts';
import { lacksQuorum } from './outage-checks.ts';
import type { Deed, Recording, Step } from './recording.ts';
import { livesOf, type ObservedLife } from './request-lives.ts';
import { areQuorum, listPeers, listRunning } from './state.ts';

/** The steps of an episode. */
export interface Stretch {
  readonly recording: Recording;
  readonly steps: readonly Step[];
  readonly events: readonly TimelineEvent[];
}

export const listWins = ({ recording, steps }: Stretch): readonly Deed[] =>
  recording.wins.filter(({ step }) => steps.includes(step));

function listRequests(
  { recording, events }: Stretch,
  type: 'request-submitted' | 'request-ended',
): readonly ObservedLife[] {
  const ids = new Set(events.flatMap(({ event }) => (event.type === type ? event.requestId : [])));
  return [...livesOf(recording)].flatMap(([id, life]) => (ids.has(id) ? life : []));
}

export const listDone = (stretch: Stretch): readonly ObservedLife[] =>
  listRequests(stretch, 'request-ended').filter(
    ({ end }) => end?.outcome.type === 'committed' && end.outcome.result.type === 'ok',
  );

export const listSent = (stretch: Stretch): readonly ObservedLife[] =>
  listRequests(stretch, 'request-submitted').filter((life) => !listDone(stretch).includes(life));

/** Returns true if the text names or counts exactly those requests. */
function isNameOf(text: string, lives: readonly ObservedLife[]): boolean {
  const kinds = new Set(lives.map(({ operation }) => (operation.type === 'get' ? 'reads' : 'writes')));
  const count = `${lives.length} ${kinds.size > 1 ? 'requests' : [...kinds].join()}`;
  return text === count || text === listed(lives.map(({ operation }) => nameRequest(operation)));
}

/** The writes change places, so that they are in the order in which the store executed them. */
function sortByEffect(lives: readonly ObservedLife[]): readonly ObservedLife[] {
  const indexOf = ({ applied }: ObservedLife): number => applied[0]?.entry.index ?? 0;
  const writes = lives
    .filter(({ operation }) => operation.type !== 'get')
    .sort((one, other) => indexOf(one) - indexOf(other));
  return lives.map((life) => (life.operation.type === 'get' ? life : (writes.shift() ?? life)));
}

const listWinners = (stretch: Stretch): string =>
  listWins(stretch)
    .map(({ node }) => node.id)
    .join();

const findWinUs = (stretch: Stretch): number => listWins(stretch)[0]?.step.atUs ?? NaN;

const hasCampaign = ({ events }: Stretch): boolean =>
  events.some(({ event }) => event.type === 'became-candidate' || event.type === 'became-pre-candidate');

/** Matches a text within one clause. */
const NAMES = '((?:(?!, and )[^;:])+)';
export const DONE = new RegExp(`(?:^|; |(?<= sent), and )${NAMES} (?:is|are) (committed|answered)`);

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
    /(n\d+) (?:times out and )?(takes over|is elected again|wins the first election|wins an election)/,
    (stretch, node, verb) => {
      const [win, second] = listWins(stretch);
      if (win?.node.id !== node || second !== undefined) return false;
      const earlier = stretch.recording.wins.slice(0, stretch.recording.wins.indexOf(win)).map((one) => one.node);
      if (earlier.some(({ term }) => term > win.node.term)) return verb === 'wins an election';
      const former = earlier.sort((one, other) => one.term - other.term).at(-1)?.id;
      if (former === undefined) return verb === 'wins the first election';
      if (former === node) return verb === 'is elected again';
      const victims = stretch.steps.flatMap(({ action }) =>
        action && 'node' in action && ['kill', 'restart', 'pause', 'isolate', 'crash'].includes(action.type)
          ? action.node
          : [],
      );
      return verb === (victims.length === 0 || victims.includes(former) ? 'takes over' : 'wins an election');
    },
  ],
  [/(n\d+) and then (n\d+) are elected/, (stretch, first, second) => listWinners(stretch) === `${first},${second}`],
  [/(n\d+) is elected twice/, (stretch, node) => listWinners(stretch) === `${node},${node}`],
  [/(\d+) leaders are elected/, (stretch, count) => listWins(stretch).length === Number(count)],
  // The steps of an episode cannot show this, because the next episode can still bring the votes.
  [/[Nn]o node wins/, () => false],
  [/[Aa]n election begins|starts an election/, hasCampaign],
  [
    /[Ee]lections repeat/,
    ({ recording, steps }) =>
      new Set(recording.campaigns.flatMap(({ step, node }) => (steps.includes(step) ? node.term : []))).size > 2,
  ],
  [
    DONE,
    (stretch, names, verb) =>
      isNameOf(names, sortByEffect(listDone(stretch))) &&
      (verb === 'answered' ||
        listDone(stretch).every(({ applied, end }) =>
          applied.some(({ step }) => step.number <= (end?.step.number ?? -1)),
        )),
  ],
  [new RegExp(`(?:^|; |, and )${NAMES} (?:is|are) sent`), (stretch, names) => isNameOf(names, listSent(stretch))],
  [
    /^Two leaders take ([^;]+)/,
    (stretch, names) => {
      const lives = [...listDone(stretch), ...listSent(stretch)].sort(
        (one, other) => one.step.number - other.step.number,
      );
      const leaders = new Set(lives.flatMap(({ appends }) => appends.map(({ node }) => node.id)));
      return isNameOf(names, lives) && leaders.size > 1 && lives.every(({ appends }) => appends.length > 0);
    },
  ],
  [
    /(?:(?<! sent), and|:) (\S+=\S+) is (committed|overwritten)/,
    ({ recording, steps }, name, fate) =>
      [...livesOf(recording).values()].some(
        ({ operation, applied }) =>
          nameRequest(operation) === name &&
          applied.some(({ step }) => steps.includes(step)) === (fate === 'committed'),
      ),
  ],
  [
    /(?:is|are) (?:committed|answered).*(?:takes over|elected|wins)/,
    (stretch) => listDone(stretch).every(({ end }) => (end?.step.atUs ?? 0) <= findWinUs(stretch)),
  ],
  [
    /(?:takes over|elected|wins).* (?:is|are) (?:committed|answered)/,
    (stretch) => listDone(stretch).some(({ end }) => (end?.step.atUs ?? 0) >= findWinUs(stretch)),
  ],
  [
    /(?:is|are) sent.*(?:takes over|elected|wins)/,
    (stretch) => listSent(stretch).every(({ step }) => step.atUs <= findWinUs(stretch)),
  ],
  [
    /(?:takes over|elected|wins).* (?:is|are) sent/,
    (stretch) => listSent(stretch).some(({ step }) => step.atUs >= findWinUs(stretch)),
  ],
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

/** Times are shown in hundredths of a second. */
const ROUNDING_US = 5_001;

export const timeClaims: readonly Claim<Stretch>[] = [
  [
    /^([\d.]+)(?: to ([\d.]+))? s$/,
    (stretch, from, to = from) => {
      const [fromUs, toUs] = [Number(from) * 1e6, Number(to) * 1e6];
      const results = [...listWins(stretch), ...listDone(stretch).flatMap(({ end }) => end ?? [])];
      return (
        Math.abs(fromUs - (stretch.steps[0]?.atUs ?? 0)) < ROUNDING_US &&
        toUs < (stretch.steps.at(-1)?.atUs ?? 0) + ROUNDING_US &&
        results.every(({ step }) => step.atUs < toUs + ROUNDING_US)
      );
    },
  ],
];
