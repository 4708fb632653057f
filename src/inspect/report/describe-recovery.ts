import { listed, listFew, pluralize } from '../../core/base/text.ts';
import {
  committedBy,
  hasUnreadLog,
  isSameEntry,
  mostUpToDate,
  withNewestLog,
} from '../diagnosis/disks/compare-disks.ts';
import {
  baseOf,
  hasUnknownEnd,
  type MemberDisk,
  type MemberEvidence,
  NAMED_COMMAND,
  storedMembers,
  type SystemReader,
} from '../model/evidence.ts';
import { entryRange } from '../../core/timeline/describe/words.ts';

const NONE_INTACT =
  'No member here has intact data. Add the data folders of the other members, if there are any. A backup is the last choice.';

function describeDangers(members: readonly MemberEvidence[]): readonly string[] {
  return storedMembers(members).flatMap(({ label, disk }) =>
    disk.danger === undefined ? [] : [`  Do not start ${label} with these files: ${disk.danger}`],
  );
}

function describeUnknownEnd(label: string, disk: MemberDisk): string {
  const known = disk.lastIndex === 0 ? '' : ` Its files can be read up to entry ${entryOf(disk)}.`;
  return `  The last entry of ${label} is unknown, so it can have the newest log.${known} Keep a copy of its folder.`;
}

export function describeUndecided(members: readonly MemberEvidence[]): readonly string[] {
  const reason = hasUnreadLog(members)
    ? 'A log is missing or cannot be read.'
    : 'If the cluster was founded again without a member, the newest log can lack your data.';
  return [
    `The disks do not show which member to recover from. ${reason}`,
    ...describeDangers(members),
    ...storedMembers(members).flatMap(({ label, disk }) =>
      hasUnknownEnd(disk)
        ? [describeUnknownEnd(label, disk)]
        : disk.lastIndex === 0
          ? []
          : [`  ${label} ends at entry ${entryOf(disk)}.`],
    ),
  ];
}

export function describeRecovery(members: readonly MemberEvidence[]): readonly string[] {
  const best = mostUpToDate(members);
  const stored = storedMembers(members);
  const dangers = describeDangers(members);
  const hasDamage = stored.some(({ disk }) => disk.isDamaged === true);
  // Only the newest log tells which entries were committed, even if the data beside it is damaged.
  const newest = withNewestLog(members);
  const chosen = newest[0]?.disk;
  const [first] = best;
  if (first === undefined) return hasDamage ? [NONE_INTACT, ...dangers] : [];
  const labels = best.map(({ label }) => label);
  const { applied = 0, lastIndex } = first.disk;
  if (chosen === undefined || applied > lastIndex) {
    const reason = `it has applied entry ${applied}, and no intact log or database here has more`;
    return [`Recover from the database of ${listed(labels, 'or')}: ${reason}.`, ...dangers];
  }
  const newestLabels = newest.map(({ label }) => label);
  const { terms } = chosen;
  // A snapshot holds only committed entries.
  const snapshotIndex = baseOf(chosen);
  const committed = Math.max(committedBy(members), snapshotIndex);
  return [
    hasDamage || stored.some(({ label, disk }) => hasUnknownEnd(disk) && !labels.includes(label))
      ? describeIntactChoice(labels, first.disk)
      : describeChoice(labels, chosen, stored.length),
    ...dangers,
    ...(newestLabels.includes(first.label)
      ? []
      : [`  The log of ${listed(newestLabels)} is newer, and ends at entry ${entryOf(chosen)}. Keep a copy of it.`]),
    ...members.flatMap(({ label, disk }) => {
      if (disk === undefined || newestLabels.includes(label)) return [];
      if (hasUnknownEnd(disk)) return [describeUnknownEnd(label, disk)];
      const isOther = (index: number): boolean =>
        !disk.terms.has(index) || !terms.has(index) || !isSameEntry(disk, chosen, index);
      const base = baseOf(disk);
      // Of the entries that only the snapshot holds, the first and the last are enough to name them.
      const replaced = disk.lastIndex < snapshotIndex ? [...new Set([disk.lastIndex + 1, snapshotIndex])] : [];
      const lost = [...terms.keys()].filter((index) => isOther(index) && index > (replaced.at(-1) ?? base));
      const extra = [...disk.terms.keys()].filter((index) => isOther(index) && index > snapshotIndex);
      const wasCommitted = members.some(({ disk: other }) =>
        extra.some(
          (index) => index <= (other?.commit ?? 0) && other?.terms.has(index) && isSameEntry(disk, other, index),
        ),
      );
      return [
        `  ${label} ends at entry ${entryOf(disk)}${isLongerButOlder(disk, chosen) ? '. That is older, because a higher term counts more than a longer log' : ''}.`,
        ...describeLoss(label, replaced, committed, chosen, members),
        ...describeLoss(label, lost, committed, chosen, members),
        ...(extra.length === 0
          ? []
          : [
              `    Its own ${entriesOf(extra, disk.commandAt)} ` +
                (wasCommitted
                  ? `had been committed, too, so clients may count on ${themOf(extra)}.`
                  : disk.reusesTerms === true
                    ? 'may have been confirmed to clients, too.'
                    : `${extra.length === 1 ? 'was' : 'were'} never committed, so no client was told that ${wereStored(extra)}.`),
            ]),
      ];
    }),
  ];
}

function describeChoice(labels: readonly string[], chosen: MemberDisk, diskCount: number): string {
  const end = `at entry ${entryOf(chosen)}`;
  if (diskCount === 1) {
    return `Only the data of ${labels[0]} is here: its log ends ${end}. Add the data folders of the other members to learn which one to recover from.`;
  }
  const reason =
    labels.length === diskCount
      ? `all logs end ${end}`
      : labels.length === 1
        ? `its log is the newest, and ends ${end}`
        : `their logs are the newest, and end ${end}`;
  return `Recover from ${listed(labels, 'or')}: ${reason}.`;
}

function describeIntactChoice(labels: readonly string[], disk: MemberDisk): string {
  const logs = labels.length === 1 ? 'its log is the newest, and ends' : 'their logs are the newest, and end';
  return `Recover from ${listed(labels, 'or')}: among the members without known damage, ${logs} at entry ${entryOf(disk)}.`;
}

const isLongerButOlder = (disk: MemberDisk, chosen: MemberDisk): boolean =>
  disk.lastIndex > chosen.lastIndex && disk.lastTerm < chosen.lastTerm && chosen.reusesTerms !== true;

const entryOf = ({ lastIndex, lastTerm }: MemberDisk): string =>
  `${lastIndex}${lastTerm === 0 ? '' : ` of term ${lastTerm}`}`;

const themOf = (indexes: readonly number[]): string => (indexes.length === 1 ? 'it' : 'them');
const wereStored = (indexes: readonly number[]): string =>
  indexes.length === 1 ? 'it was stored' : 'they were stored';

/** Names the entries that would be gone if a person chose `label`, which lacks the entries `lost` of `chosen`. */
function describeLoss(
  label: string,
  lost: readonly number[],
  committed: number,
  chosen: MemberDisk,
  members: readonly MemberEvidence[],
): readonly string[] {
  const certain = lost.filter((index) => index <= committed);
  const possible = lost.filter((index) => index > committed);
  const loss = (indexes: readonly number[], reason: string): readonly string[] =>
    indexes.length === 0
      ? []
      : [`    Recovering from ${label} would lose ${entriesOf(indexes, chosen.commandAt)}, ${reason}.`];
  const [first = 0] = possible;
  const stored = storedMembers(members);
  const holders = stored.filter(({ disk }) => disk.lastIndex >= first && isSameEntry(disk, chosen, first));
  const unknown = stored.filter(({ disk }) => hasUnknownEnd(disk) && disk.lastIndex < first);
  // With fewer disks, a missing member can complete the majority. Half of them can be one, if a member was removed.
  const isRare = stored.length > 2 && (holders.length + unknown.length) * 2 < stored.length;
  const names = `${listed(holders.map((holder) => holder.label))} ${holders.length === 1 ? 'has' : 'have'}`;
  return [
    ...loss(certain, `which had been committed, so clients count on ${themOf(certain)}`),
    ...loss(
      possible,
      isRare
        ? `which only ${names}. Probably no client was told that ${wereStored(possible)}, because that needs a majority`
        : 'which may have been confirmed to clients',
    ),
  ];
}

/** The most commands that a sentence lists. */
const MAX_LISTED = 5;

/** Names entries, with the first of their commands: `entries 12 to 14 (put a, put b and put c)`. */
function entriesOf(indexes: readonly number[], commandAt: MemberDisk['commandAt']): string {
  const all = indexes.flatMap((index) => commandAt(index) ?? []);
  const messages = all.filter((command) => command === 'message').length;
  const commands = [
    ...(messages === 0 ? [] : [pluralize(messages, 'message')]),
    ...all.filter((command) => NAMED_COMMAND.test(command)),
  ];
  const shown = listFew(commands, MAX_LISTED);
  const range = entryRange(indexes[0] ?? 0, indexes.at(-1) ?? 0);
  return shown.length === 0 ? range : `${range} (${listed(shown)})`;
}

export function describeRescue(
  { describeRescue: describe }: SystemReader,
  members: readonly MemberEvidence[],
): readonly string[] {
  const best = mostUpToDate(members);
  const warnings = best.flatMap(({ disk }) => {
    const warning = describe?.('', disk);
    const alike = best.filter((other) => describe?.('', other.disk) === warning).map(({ label }) => label);
    return warning === undefined ? [] : (describe?.(listed(alike, 'or'), disk) ?? []);
  });
  return [...new Set(warnings)].map((warning) => `  ${warning}`);
}
