import { countOf, listed } from '../../core/base/text.ts';
import { describeSteps } from '../model/describe-steps.ts';
import type { Recovery } from '../model/recoveries.ts';
import { compareClocks } from '../facts/clocks.ts';
import { isSameEntry, mostUpToDate } from '../diagnosis/disks/compare-disks.ts';
import { describeDiagnosis } from './describe-diagnosis.ts';
import { describeRecovery, describeRescue, describeUndecided } from './describe-recovery.ts';
import {
  baseOf,
  type Evidence,
  type Identities,
  type MemberEvidence,
  storedMembers,
  type SystemReader,
} from '../model/evidence.ts';
import { type LeaderlessTime, leaderlessTimes } from '../facts/history/leaderless-times.ts';
import { describeLeftOut } from '../model/left-out.ts';
import { plain } from '../systems/plain.ts';
import { type GroupReport, hasDisk, type Report } from './report.ts';

/** Names a Raft group for people, with what it replicates. */
export function nameOfGroup({ group = '', subject }: Evidence): string {
  return subject === undefined ? group : `${group} (${subject})`;
}

/** Answers the questions of an operator, the most urgent first. */
export function describeEvidence(report: Report): string {
  return [...describeDiagnosis(report), ...answersOf(report, recoveriesOf(report).flatMap(describeRecoverySteps))]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

/** A person who brings data files wants to know how to recover. */
function lacksRecovery(report: Report): boolean {
  if (report.groups.some(({ isContradictory }) => isContradictory === true)) return false;
  return report.groups.some(hasDisk) && !hasDestructiveStep(report);
}

function hasDestructiveStep({ diagnosis }: Report): boolean {
  return diagnosis.groups.some(({ steps }) => steps.some(({ risk }) => risk === 'destroys'));
}

/** Data files can name a member to recover from, and each command for a recovery is in a destructive step. */
function needsCaution(report: Report): boolean {
  return hasDestructiveStep(report) || report.groups.some((group) => hasDisk(group) && group.isContradictory !== true);
}

export function recoveriesOf(report: Report): readonly Recovery[] {
  return lacksRecovery(report) ? (report.system.recoveries ?? []) : [];
}

function describeRecoverySteps({ condition, steps }: Recovery): readonly string[] {
  return [condition, ...describeSteps(steps).map((line) => `  ${line}`)];
}

/**
 * The paragraphs after the diagnosis. The first line of each says what the indented ones are about. Only plain text has
 * `recoveryLines`, because the page and the HTML report lay out the recoveries as steps.
 */
export function answersOf(report: Report, recoveryLines: readonly string[] = []): readonly (readonly string[])[] {
  const { system, groups, product, otherSystems = [], diagnosis, leftOut } = report;
  const parts = [
    [
      system === plain
        ? 'Unknown format, read as plain text.'
        : `System: ${system.titlesByProduct?.[product ?? ''] ?? system.title}.`,
    ],
    otherSystems.map(
      ({ title }) =>
        `There are also data files of ${title}. Open the files of each system alone, because the members can be mixed up here.`,
    ),
    groups.length > 1
      ? [
          `${system.groupOf === undefined ? `These files are of ${groups.length} clusters` : 'Raft groups'}, each with its own leader and log:`,
          ...groups.map(summarizeGroup),
        ]
      : [],
    ...groups
      .filter((group) => groups.length <= MAX_EQUAL || hasDifference(group))
      .slice(0, MAX_DETAILED)
      .flatMap((group) => describeGroup(system, group)),
    [
      // Groups can share a file.
      ...new Set(
        groups.flatMap(({ members }) =>
          members.flatMap(({ disk }) =>
            disk?.problem === undefined ? [] : [`Not fully read: ${disk.problem.path}: ${disk.problem.text}.`],
          ),
        ),
      ),
    ],
    needsCaution(report) ? [...(system.caution ?? []), ...recoveryLines] : [],
    leftOut.length === 0 ? [] : ['Left out:', ...describeLeftOut(leftOut).map((line) => `  ${line}`)],
    // Without words to look for, the logs of the system tell nothing.
    diagnosis.groups.length > 0 || system.words.length === 0 || groups.some(({ elections }) => elections.length > 0)
      ? []
      : ['Add longer logs of all servers to learn who led when.'],
  ];
  return parts.filter((lines) => lines.length > 0);
}

/** Groups whose members agree have no details if there are more groups than this. */
const MAX_EQUAL = 5;
/** The most groups with details. RabbitMQ has one for each queue. */
const MAX_DETAILED = 20;

const hasDifference = ({ members, isUndecided }: Evidence): boolean =>
  isUndecided === true || mostUpToDate(members).length < storedMembers(members).length;

/** Answers for a group in one line. */
function summarizeGroup(group: GroupReport): string {
  const last = group.elections.at(-1);
  const best = group.isUndecided === true ? [] : mostUpToDate(group.members).map(({ label }) => label);
  const answers = [
    ...(last === undefined
      ? []
      : [`${last.label} was the last leader${last.term === undefined ? '' : `, in term ${last.term}`}.`]),
    ...(group.isUndecided === true ? ['The member to recover from is unknown.'] : []),
    ...(best.length === 0
      ? []
      : [
          hasDifference(group)
            ? `Recover from ${listed(best, 'or')}.`
            : best.length === 1
              ? `Only the data of ${best[0]} is here.`
              : `${listed(best)} end with the same entry.`,
        ]),
  ];
  return `  ${nameOfGroup(group)}: ${answers.length === 0 ? 'the files tell nothing.' : answers.join(' ')}`;
}

function describeGroup(system: SystemReader, report: GroupReport): readonly (readonly string[])[] {
  const { members, isUndecided } = report;
  const recovery =
    isUndecided === true
      ? describeUndecided(members)
      : [...describeRecovery(members), ...describeRescue(system, members)];
  const parts = [
    [...recovery, ...describeDifferences(members)],
    [...describeLeaders(report), ...describeClocks(report)],
    (report.identities ?? []).flatMap(describeIdentities),
  ];
  return report.group === undefined ? parts : [[`Raft group ${nameOfGroup(report)}:`], ...parts];
}

/** Committed entries never differ. If they do, the files are of different clusters, or data was lost. */
function describeDifferences(members: readonly MemberEvidence[]): readonly string[] {
  return members.flatMap(({ label, disk }, place) =>
    members.slice(place + 1).flatMap((other) => {
      if (disk === undefined || other.disk === undefined) return [];
      const { disk: otherDisk } = other;
      const committed = Math.min(disk.commit ?? 0, otherDisk.commit ?? 0);
      // Entries that a snapshot has replaced can be left in the files.
      const base = Math.max(baseOf(disk), baseOf(otherDisk), disk.snapshotIndex ?? 0, otherDisk.snapshotIndex ?? 0);
      const index = [...disk.terms.keys()].find(
        (at) => at > base && at <= committed && !isSameEntry(disk, otherDisk, at),
      );
      if (index === undefined) return [];
      return [
        `Contradiction: ${label} and ${other.label} have committed different entries at index ${index}. They are of different clusters, or data was lost.`,
      ];
    }),
  );
}

function describeIdentities({ label, ids, removed }: Identities): readonly string[] {
  const all = ids.map(({ id, seen }) => `${id} (seen: ${seen.path}:${seen.line})`);
  const found = `${label} has ${ids.length === 2 ? 'two' : ids.length} identities, ${listed(all)}.`;
  if (removed === undefined) {
    return [
      `Contradiction: ${found}`,
      '  A server gets a new one if it starts without its data. No line says that the old one was removed. Look at the member list: it can still count for the majority.',
    ];
  }
  const { id, seen } = removed;
  return [
    found,
    `  The cluster had removed ${id} (seen: ${seen.path}:${seen.line}), so the server came back as a new member. Use no data of the old identity.`,
  ];
}

function describeClocks({ events }: GroupReport): readonly string[] {
  return compareClocks(events).map(({ member, of, aheadMs, uncertaintyMs }) => {
    const by = `${secondsOf(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
    const within = Number.isFinite(uncertaintyMs) ? `, within ${secondsOf(uncertaintyMs)}` : ' at least';
    return `The clock of ${member} is ${by} that of ${of}${within}. Their messages show it.`;
  });
}

const secondsOf = (ms: number): string => `${Number((ms / 1000).toPrecision(2))} s`;

function describeGap(time: LeaderlessTime | undefined): string {
  if (time === undefined) return '';
  return `, after ${time.isAfterTimeout ? 'an election timeout plus ' : ''}${secondsOf(time.ms)} without a leader`;
}

/** The most leaders that are listed. */
const MAX_LEADERS = 30;

function describeLeaders({ elections, ends, events }: GroupReport): readonly string[] {
  if (elections.length === 0) return [];
  const byTerm = new Map<number, Set<string>>();
  for (const { term, label } of elections) {
    if (term !== undefined) byTerm.set(term, (byTerm.get(term) ?? new Set()).add(label));
  }
  const twice = [...byTerm].filter(([, labels]) => labels.size > 1);
  const leaderless = leaderlessTimes(events);
  return [
    elections.length > MAX_LEADERS ? `The last ${MAX_LEADERS} of ${countOf(elections.length)} leaders:` : 'Leaders:',
    ...elections.flatMap(({ term, label, time, seen }, place) => {
      if (place < elections.length - MAX_LEADERS) return [];
      const when = time === undefined ? '' : `, ${time}`;
      const source = seen === undefined ? 'inferred from the disks' : `seen: ${seen.path}:${seen.line}`;
      const gap = describeGap(leaderless.get(`${seen?.path}:${seen?.line}`));
      const end = ends[place];
      const endSource = `${end?.isInferred === true ? 'inferred from' : 'seen:'} ${seen?.path}:${end?.line}`;
      return [
        `  ${term === undefined ? '' : `term ${term}: `}${label}${when}${gap} (${source})`,
        ...(end ? [`    ${end.reason} (${endSource})`] : []),
      ];
    }),
    ...twice.map(
      ([term, labels]) =>
        `Contradiction: ${listed([...labels])} led in term ${term}. Raft allows one. Are these files of one cluster?`,
    ),
  ];
}
