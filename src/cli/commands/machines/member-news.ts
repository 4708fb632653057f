import {
  AT_RISK,
  type Attendance,
  countSpareVoters,
  describeAttendance,
  describeNeeded,
  isAtRisk,
  TWO_VOTERS,
} from '../../../adapter/protocol/hosted/attendance.ts';
import { HOST_ID, isMember, nameMember, type Roster } from '../../../adapter/protocol/hosted/roster.ts';
import type { Machine } from '../../../adapter/hosted/machine.ts';

// The host's terminal messages about the members. These are notes, so that the lines of `--json` stay as they are.

const CONTINUES =
  'This continues an earlier cluster, with its members and data. To start over, press Ctrl-C and add --new.';

/** Tells each change of who is missing, as long as the majority is at risk or lost. */
export function tellAttendance(machine: Machine, isContinued: boolean, note: (text: string) => void): void {
  if (isContinued) note(CONTINUES);
  let told: string | undefined;
  let owesNews = isContinued;
  machine.members.subscribe(() => {
    const { attendance } = machine.members;
    if (attendance === undefined) return;
    const name = (id: string): string => nameMember(machine.roster, id);
    const warning = warnOf(attendance, name);
    const text = warning ?? (owesNews ? describeRelief(attendance, name) : undefined);
    if (text !== undefined && text !== told) note(text);
    told = text;
    owesNews = warning !== undefined;
  });
}

/** A sentence for each guest that the cluster has removed. */
export function describeDepartures(roster: Roster, before: Roster): readonly string[] {
  return roster.list.guests
    .filter(({ id, state }) => id !== HOST_ID && state === 'member')
    .filter(({ id }) => isMember(before, id) === true && isMember(roster, id) === false)
    .map(
      ({ id, isUnseated }) =>
        `${nameMember(roster, id)} ${isUnseated === true ? 'was absent, and has lost its seat' : 'is no longer a member'}.`,
    );
}

function warnOf(attendance: Attendance, name: (id: string) => string): string | undefined {
  if (countSpareVoters(attendance) < 0) return `This machine reaches no majority. ${describeNeeded(attendance, name)}.`;
  if (!isAtRisk(attendance)) return undefined;
  if (attendance.missing.length === 0) return TWO_VOTERS;
  const remedy = attendance.absent.length > 0 ? ' Your page can remove devices that will not return.' : '';
  return `${AT_RISK}. ${describeAttendance(attendance, name)}${remedy}`;
}

function describeRelief(attendance: Attendance, name: (id: string) => string): string {
  const spare = countSpareVoters(attendance);
  return `${describeAttendance(attendance, name)}${spare > 0 ? ` The majority survives the loss of ${spare}.` : ''}`;
}
