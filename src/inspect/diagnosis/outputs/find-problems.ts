import { countOf } from '../../../core/base/text.ts';
import { asPhrases } from '../../model/describe-steps.ts';
import { change, look } from '../../model/step.ts';
import { addressOf, nameOf } from '../../facts/members.ts';
import { all, type Phrase, say } from '../../model/phrase.ts';
import { replaceWrongData } from '../../systems/etcd/advice/alarms.ts';
import type { Alarm, Failure } from '../../read/outputs/observation.ts';
import { canBeRounded } from '../../read/outputs/rounded-ids.ts';
import { type Survey, type Surveyed, valueOf, wasRunning } from '../../facts/survey.ts';
import { explainTls } from './explain-tls.ts';
import { adviceOfMessage, type Context, labelOf, labelsOf, type Problem, seen, subject } from './verdict.ts';

/** Gossip remembers a server for days after it has left Raft's list. */
export function isAbsent(member: Surveyed): boolean {
  const absence = valueOf(member, 'absence');
  if (absence === 'left') return (member.peers ?? member.autopilot) !== undefined;
  if (member.status?.term !== undefined) return false;
  // A member that runs fails the health check, too, if it has no leader.
  const failure =
    member.status?.failure ?? (member.health?.failure === 'no-answer' ? undefined : member.health?.failure);
  return absence !== undefined || (failure !== undefined && failure !== 'credentials');
}

const failures: Readonly<Record<Failure, string>> = {
  refused: 'refused the connection',
  'no-route': 'could not be reached, because there was no route',
  'no-name': 'could not be reached, because the host name did not resolve',
  'no-answer': 'did not answer',
  credentials: 'did not answer',
};
const absences = {
  unstarted: 'never started after being added',
  unknown: 'remained in the member list, although no known server has that address',
  failed: 'failed according to gossip',
  left: 'left, but remained in the member list',
} as const;

function describeAbsent(members: readonly Surveyed[]): Phrase {
  const reasonOf = (member: Surveyed): string => {
    const absence = valueOf(member, 'absence');
    return absence === undefined ? failures[valueOf(member, 'failure') ?? 'no-answer'] : absences[absence];
  };
  // The commands that change the member list need the whole ID.
  const withId = (member: Surveyed): Phrase => {
    const id = valueOf(member, 'id');
    const name = valueOf(member, 'name');
    return say`${labelOf(member)}${id !== undefined && id !== name && !canBeRounded(id) && say` (ID ${[{ kind: 'member', value: id }]})`}`;
  };
  return [...new Set(members.map(reasonOf))].flatMap(
    (reason, at) =>
      say`${at > 0 && [' ']}${all(members.filter((member) => reasonOf(member) === reason).map(withId))} ${[reason]}.`,
  );
}

const alarms: readonly (readonly [Alarm, message: string, meaning: string])[] = [
  ['CORRUPT', 'etcd-data-differs', 'etcd has found that the data of its members differs.'],
  ['NOSPACE', 'etcd-quota', 'A database has reached its quota.'],
];

export function findActiveAlarms(survey: Survey, context: Context): readonly Problem[] {
  return alarms.flatMap(([type, message, meaning]) => {
    const raised = (survey.alarms ?? []).flatMap(
      (row) => row.alarms?.filter((alarm) => alarm.type === type).map(({ id }) => ({ id, row })) ?? [],
    );
    if (raised[0] === undefined) return [];
    const names = [...new Set(raised.flatMap(({ id }) => id ?? []))].sort().map((id) => {
      const member = survey.members.find((one) => valueOf(one, 'id') === id);
      return member === undefined ? nameOf({ id }) : labelOf(member);
    });
    const text = say`The alarm ${[type]} is active${names.length > 0 && say` for ${all(names)}`}. ${[meaning]}`;
    return { id: message, text, basis: 'seen', lines: [raised[0].row.quote], ...adviceOfMessage(message, context) };
  });
}

/** A member reads its revision a moment before its applied index. */
const MAX_REVISION_SKEW = 100;

/** An entry raises the revision by at most 1, so the revisions of two members differ by no more than their applied indexes. */
export function findDifferentData({ members }: Survey, { setting }: Context): readonly Problem[] {
  const states = members.flatMap((member) => {
    const { revision, appliedIndex } = member.status ?? {};
    return revision === undefined || appliedIndex === undefined ? [] : { member, revision, appliedIndex };
  });
  const differs = states.some((one) =>
    states.some(
      (other) => one.revision - other.revision > Math.abs(one.appliedIndex - other.appliedIndex) + MAX_REVISION_SKEW,
    ),
  );
  if (!differs) return [];
  const numbers = states.map(
    ({ member, revision, appliedIndex }) =>
      say`${labelOf(member)} has revision ${[countOf(revision)]} at entry ${[countOf(appliedIndex)]}`,
  );
  const text = say`The revisions differ by more than the applied entries can explain: ${all(numbers)}.`;
  return [
    {
      ...seen(
        'revisions-differ',
        text,
        states.map(({ member }) => member),
      ),
      steps: asPhrases([replaceWrongData(setting)]),
      avoid: say`Do not choose by the revision or by the leader, because neither shows which data is right.`,
    },
  ];
}

/** etcd sends a snapshot to a member that lacks more entries. A smaller gap can arise while the command runs. */
const MAX_LAG = 5000;
/** A member of etcd refuses writes while more committed entries wait to be applied. */
const MAX_UNAPPLIED = 5000;

const unappliedOn = ({ status }: Surveyed): number => (status?.index ?? 0) - (status?.appliedIndex ?? Infinity);

/** Finds what is wrong with single members, the worst first. Each is named once. */
export function findMemberProblems(
  { members, listed, outputs }: Survey,
  leader: Surveyed | undefined,
): readonly Problem[] {
  const told = new Set<Surveyed>();
  const find = (
    id: string,
    isAffected: (member: Surveyed) => boolean,
    describe: (found: readonly Surveyed[]) => Phrase,
    advise: (names: Phrase) => Problem['steps'] = () => [],
  ): readonly Problem[] => {
    const found = members.filter((member) => !told.has(member) && isAffected(member));
    for (const member of found) told.add(member);
    return found.length === 0
      ? []
      : [{ ...seen(id, describe(found), found), steps: advise(labelsOf(found)), witnesses: found }];
  };
  const behind = (member: Surveyed, key: 'index' | 'term'): number => {
    const rowIn = (rows: Survey['outputs'][number]['rows'], one: Surveyed): number | undefined =>
      rows.find((row) => (row.id === undefined ? row === one[row.command] : row.id === valueOf(one, 'id')))?.[key];
    // Only the numbers of one output are from the same moment.
    const rows = outputs.toReversed().find((output) => rowIn(output.rows, member) !== undefined)?.rows ?? [];
    return (rowIn(rows, leader ?? member) ?? Number.NaN) - (rowIn(rows, member) ?? Number.NaN) || 0;
  };
  const addressesOf = (found: readonly Surveyed[]): readonly string[] =>
    found.flatMap((member) => valueOf(member, 'address') ?? []);
  const tls = [...new Set(members.flatMap((member) => valueOf(member, 'tlsFault') ?? []))].map((fault) =>
    explainTls(fault, 'etcd'),
  );
  return [
    ...find('member-absent', isAbsent, describeAbsent, (names) => [
      change(say`Check that ${names} can be reached, and start what does not run.`),
    ]),
    ...find(
      'client-credentials',
      (member) => valueOf(member, 'failure') === 'credentials',
      (found) =>
        say`${labelsOf(found)} could not be asked, because a certificate or the credentials were not accepted.${tls.flatMap(({ text }) => say` ${text}`)}`,
      () =>
        tls.length > 0
          ? tls.map(({ step }) => step)
          : [look(say`Check --cacert, --cert, --key and --user, and the dates and names in the certificates.`)],
    ),
    ...find(
      'member-without-leader',
      ({ status }) =>
        status?.hasNoLeader === true &&
        (leader !== undefined || members.some((other) => other.status?.hasNoLeader === false)),
      (found) => say`${subject(found, 'runs, but has', 'run, but have')} no leader.`,
    ),
    ...find(
      'member-unhealthy',
      (member) => valueOf(member, 'isHealthy') === false && member.status?.hasNoLeader !== true,
      (found) => say`${subject(found, 'fails', 'fail')} the health check.`,
    ),
    ...find(
      'deposed-leader',
      (member) => member.status?.isLeader === true && member !== leader,
      (found) =>
        say`${labelsOf(found)} answered as the leader of an older term. That happens in one cluster if the leader changes between the answers, or is cut off.${found.some(({ status }) => status?.clusterId === undefined) && say` Only the cluster IDs can rule out a second cluster.`}`,
    ),
    ...find(
      'member-behind',
      (member) => behind(member, 'index') > MAX_LAG,
      (found) =>
        say`${subject(found, 'is', 'are up to')} ${[countOf(Math.max(...found.map((member) => behind(member, 'index'))))]} entries behind the leader.`,
    ),
    ...find(
      'member-not-applying',
      (member) => unappliedOn(member) > MAX_UNAPPLIED,
      (found) =>
        say`${subject(found, 'has not applied', 'have not applied up to')} ${[countOf(Math.max(...found.map(unappliedOn)))]} committed entries.`,
    ),
    ...find(
      'member-in-other-term',
      (member) => behind(member, 'term') !== 0,
      (found) => say`${subject(found, 'is', 'are')} in a different term than the leader.`,
    ),
    ...find(
      'member-error',
      ({ status }) => status?.hasOtherError === true,
      (found) => say`${subject(found, 'reports', 'report')} an error that no rule explains.`,
    ),
    ...find(
      'member-not-listed',
      (member) =>
        listed?.includes(member) === false &&
        (wasRunning(member) || (member.gossip !== undefined && member.gossip.absence === undefined)),
      (found) =>
        say`${subject(found, 'runs in one output, but is', 'run in one output, but are')} not in the last member list.`,
    ),
    ...find(
      'shared-address',
      (member) => addressesOf(listed ?? []).filter((address) => address === valueOf(member, 'address')).length > 1,
      (found) =>
        say`${labelsOf(found)} share an address in the member list: ${all([...new Set(addressesOf(found))].map(addressOf))}.`,
    ),
  ];
}
