import { countOf, durationOf, listFew, pluralize, shown } from '../../../core/base/text.ts';
import { totalStalls } from '../../../core/timeline/view/stalls.ts';
import type { NodeView, View } from '../../../core/timeline/view/view.ts';
import { describeLatencies } from '../../../play/narration/episodes/request-totals.ts';
import type { RunTotals } from '../../../play/narration/episodes/run-totals.ts';
import { type Comparison, mapPair, type Pair, type PlayedRun } from './play-compared.ts';

/** `120`, `answered`, `p50 78 ms, …`. */
export interface Figure {
  readonly value: string;
  readonly unit?: string;
  readonly detail?: string;
}

export interface FigureRow {
  readonly title: string;
  readonly figures: Pair<Figure>;
}

/** The rows of the table and of the picture. A count of requests that is 0 in both runs has no row. */
export function listFigures({ runs, endUs }: Comparison): readonly FigureRow[] {
  const row = (title: string, describe: (run: PlayedRun) => Figure): FigureRow => ({
    title,
    figures: mapPair(runs, describe),
  });
  const requests = [
    row('Writes', (run) => describeAnswered(run.requests.writesUs)),
    row('Reads', (run) => describeAnswered(run.requests.readsUs)),
    row('Failed', (run) => ({ value: countOf(run.requests.failed) })),
    row('Outcome unknown', (run) => ({ value: countOf(run.requests.unknown) })),
    row('Still waiting', (run) => ({ value: countOf(run.requests.pending) })),
  ];
  const values = compareValues(runs);
  return [
    row('Outages', ({ hadLeader, outages }) =>
      hadLeader ? describeTimes(outages, 'outage') : { value: 'No leader', unit: 'in the whole run' },
    ),
    row('Stalls', ({ hadLeader, timeline }) =>
      hadLeader
        ? describeTimes(totalStalls(timeline.view, endUs), 'stall')
        : { value: 'Not counted', unit: 'without a leader' },
    ),
    ...requests.filter(({ figures }) => figures.some(({ value }) => value !== '0')),
    ...(values === undefined ? [] : [{ title: 'Final values', figures: values }]),
  ];
}

export function writeFigure({ value, unit, detail }: Figure): string {
  return `${value}${unit === undefined ? '' : ` ${unit}`}${detail === undefined ? '' : `: ${detail}`}`;
}

function describeTimes({ count, totalUs, longestUs }: RunTotals['outages'], kind: string): Figure {
  if (count === 0) return { value: 'None' };
  const longest = count === 1 ? '' : `, longest ${durationOf(longestUs)}`;
  return { value: durationOf(totalUs), unit: 'in total', detail: pluralize(count, kind) + longest };
}

function describeAnswered(latenciesUs: readonly number[]): Figure {
  const detail = describeLatencies(latenciesUs);
  return { value: countOf(latenciesUs.length), unit: 'answered', ...(detail !== undefined && { detail }) };
}

const MAX_NAMED_KEYS = 8;

/** Undefined if neither run ends with a key. */
function compareValues(runs: Pair<PlayedRun>): Pair<Figure> | undefined {
  const stores = mapPair(runs, ({ timeline }) => findFinalStore(timeline.view));
  const [one, other] = stores;
  if (one === undefined || other === undefined) {
    return mapPair(stores, (store) =>
      store === undefined
        ? { value: 'Unknown', detail: 'no node has applied all commits' }
        : { value: countOf(store.size), unit: store.size === 1 ? 'key' : 'keys' },
    );
  }
  if (one.size + other.size === 0) return undefined;
  // A load changes many keys, which would hide those that the person wrote.
  const ownKeys = runs.flatMap(({ run }) =>
    run.actions.flatMap(({ action }) => (action.type === 'request' ? action.operation.key : [])),
  );
  const keys = [...new Set([...ownKeys, ...[...one.keys(), ...other.keys()].sort()])].filter(
    (key) => one.get(key) !== other.get(key),
  );
  return mapPair([one, other], (store) => {
    if (keys.length === 0) return { value: 'Same', unit: 'in both runs' };
    const pairs = keys.map((key) => {
      const value = store.get(key);
      return value === undefined ? `no ${shown(key)}` : `${shown(key)}=${shown(value)}`;
    });
    const unit = keys.length === 1 ? 'key differs' : 'keys differ';
    return { value: countOf(keys.length), unit, detail: listFew(pairs, MAX_NAMED_KEYS).join(', ') };
  });
}

/** The store of a node that has applied all committed entries. Any other lacks writes, as after a restart. */
function findFinalStore({ nodes, committed }: View): NodeView['store'] | undefined {
  const lastIndex = committed.at(-1)?.to ?? 0;
  return Object.values(nodes).find(({ lastApplied }) => lastApplied >= lastIndex)?.store;
}
