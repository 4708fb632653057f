import { listed, pluralize } from '../../core/base/text.ts';
import type { ClientReadMode } from '../../core/kv/command.ts';
import { explainGain, MIN_GAIN } from '../summary.ts';
import { formatFigure, type LoadRow, type Measurement } from './measurement.ts';

/** With fewer entries in the mean append, batches are an exception. */
const MIN_BATCH = 1.1;

export function answerSize({ loads }: Measurement): string | undefined {
  const [small, ...larger] = loads.filter(({ settings }) => settings.readShare === 0 && settings.nodes > 1);
  const large = larger.at(-1);
  if (small === undefined || large === undefined) return undefined;
  const throughput = describeChange('perSecond', small, large);
  const latency = describeChange('p50Ms', small, large);
  return conclude([small, large], `${large.x} nodes instead of ${small.x} ${throughput} and ${latency}`);
}

const readNames: Readonly<Record<ClientReadMode, string>> = {
  log: 'log reads',
  'read-index': 'read index reads',
  lease: 'lease reads',
  follower: 'follower reads',
  stale: 'stale reads',
};

export function answerReads({ loads }: Measurement): string | undefined {
  const rows = loads
    // A single node has no follower, so that row is a second one of read index.
    .filter(({ settings: { readShare, reads, nodes } }) => readShare === 1 && (nodes > 1 || reads !== 'follower'))
    .sort((one, other) => one.p50Ms - other.p50Ms);
  const [best, ...others] = rows;
  if (best === undefined || others.length === 0) return undefined;
  const nameAll = (some: readonly LoadRow[]): string => listed(some.map(({ settings }) => readNames[settings.reads]));
  const tied = rows.filter((row) => isSame('p50Ms', row, best));
  const next = rows.find((row) => !tied.includes(row));
  const median = `at a median of ${formatFigure(best.p50Ms)} ms`;
  const finding =
    next === undefined
      ? `${nameAll(tied)} are about equally fast, ${median}`
      : `${nameAll(tied)} are the fastest, ${median} against ${formatFigure(next.p50Ms)} ms for ${nameAll([next])}`;
  const misses = rows.reduce((sum, { leaseMisses }) => sum + leaseMisses, 0);
  return conclude(
    [best, ...others],
    misses > 0 ? `${finding}; ${pluralize(misses, 'lease read')} found no lease` : finding,
  );
}

export function answerStragglers({ loads }: Measurement): string | undefined {
  const rows = loads.filter(({ settings }) => settings.nodes === 5);
  const plain = rows.find(({ settings }) => settings.stragglers === 0 && !settings.hasSlowLeader);
  const slow = rows.filter((row) => row !== plain);
  if (plain === undefined || slow.length === 0) return undefined;
  const changes = slow.map((row) => {
    const { perSecond, settings } = row;
    const cause = settings.hasSlowLeader ? 'a slow leader' : pluralize(settings.stragglers, 'slow follower');
    if (isSame('perSecond', row, plain)) return `do not clearly change with ${cause}`;
    const reason = explainGain([plain, row]) === undefined ? '' : ' (the busy leader has fewer replies to handle)';
    return `${perSecond > plain.perSecond ? 'rise' : 'fall'} to ${formatFigure(perSecond)} with ${cause}${reason}`;
  });
  return conclude(
    [plain, ...slow],
    `the ${formatFigure(plain.perSecond)} writes/s of ${plain.x} nodes ${listed(changes)}`,
  );
}

export function answerBatching({ loads }: Measurement): string | undefined {
  const single = loads.filter(({ settings }) => !settings.batching).at(-1);
  const batched = loads.find(({ x, settings }) => settings.batching && x === single?.x);
  if (single === undefined || batched === undefined) return undefined;
  const rows = [single, batched] as const;
  const { entriesPerAppend, settings } = batched;
  if (settings.nodes === 1) return conclude(rows, 'no batch forms, because a single node sends no entries');
  if (entriesPerAppend !== undefined && entriesPerAppend < MIN_BATCH) {
    return conclude(rows, 'almost every entry leaves in its own message, so this load does not show what batches do');
  }
  const subject =
    entriesPerAppend === undefined
      ? 'the settings for batches, whose size was not measured,'
      : `batches of ${entriesPerAppend.toFixed(1)} entries on average`;
  return conclude(rows, `${subject} ${describeChange('perSecond', single, batched)}`);
}

const quantities = {
  perSecond: { quantity: 'the throughput', unit: 'writes/s' },
  p50Ms: { quantity: 'the median latency', unit: 'ms' },
};

/** A difference counts only if it exceeds {@link MIN_GAIN}, and the seeds of the two rows do not overlap. */
function isSame(field: keyof typeof quantities, one: LoadRow, other: LoadRow): boolean {
  const [low, high] = one[field] < other[field] ? [one, other] : [other, one];
  const valuesOf = ({ bySeed }: LoadRow): readonly number[] => bySeed.map((seed) => seed[field]);
  return high[field] <= low[field] * MIN_GAIN || Math.min(...valuesOf(high)) <= Math.max(...valuesOf(low));
}

/** The predicate of a subject in the plural. */
function describeChange(field: keyof typeof quantities, before: LoadRow, after: LoadRow): string {
  const { quantity, unit } = quantities[field];
  const [from, to] = [before[field], after[field]];
  if (isSame(field, before, after)) {
    return `do not clearly change ${quantity} (${formatFigure(to)} against ${formatFigure(from)} ${unit})`;
  }
  return `${to > from ? 'raise' : 'lower'} ${quantity} from ${formatFigure(from)} to ${formatFigure(to)} ${unit}`;
}

/** Adds the load, and any trouble in the compared rows. They have the same clients, which only read or only write. */
function conclude(rows: readonly [LoadRow, ...LoadRow[]], finding: string): string {
  const { clients, readShare } = rows[0].settings;
  const load = `With ${pluralize(clients, readShare === 0 ? 'writing client' : 'reading client')}`;
  const silent = rows.find(({ p50Ms }) => !Number.isFinite(p50Ms));
  if (silent !== undefined) {
    return `${load}, a cluster of "${silent.series}" answered no request, so the rows cannot be compared.`;
  }
  const failed = rows.reduce((sum, row) => sum + row.failed, 0);
  const troubles = [
    ...(rows.some(({ hasLostLeader }) => hasLostLeader) ? ['a leader lost its role'] : []),
    ...(failed > 0 ? [`${pluralize(failed, 'request')} failed`] : []),
  ];
  return `${load}, ${finding}${troubles.length > 0 ? `, but ${listed(troubles)}` : ''}.`;
}
