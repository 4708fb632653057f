import { hostOf, isLoopback } from './members.ts';
import { hasMask } from '../read/outputs/masked-rows.ts';
import type { Command, Observation, Output } from '../read/outputs/observation.ts';

/** A member, with the newest row of each command about it. */
export type Surveyed = { [Key in Command]?: Observation | undefined };

/** A server that has told its own state. It tells no ID, so it is not matched with a member of a list. */
export type Self = Surveyed & { readonly self: Observation };

/** The state of a cluster by all outputs. They have no times, so a later one counts as newer. */
export interface Survey {
  readonly outputs: readonly Output[];
  readonly members: readonly Surveyed[];
  readonly selves: readonly Self[];
  /** All members. Undefined if no output is known to have all. */
  readonly listed: readonly Surveyed[] | undefined;
  /** The newest rows that tell the alarms. Undefined if none does. */
  readonly alarms: readonly Observation[] | undefined;
}

/** The newest first. */
export const rowsOf = (member: Surveyed): readonly Observation[] =>
  Object.values(member)
    .flatMap((row) => row ?? [])
    .reverse();

export function valueOf<Key extends keyof Observation>(member: Surveyed, key: Key): Observation[Key] | undefined {
  return rowsOf(member).find((row) => row[key] !== undefined)?.[key];
}

export const isList = ({ command, isFiltered, isDamaged }: Output): boolean =>
  !isFiltered && !isDamaged && (command === 'members' || command === 'peers' || command === 'autopilot');

/** `--cluster` asks the addresses that the members advertise. One that several share can lead to the same member each time. */
function hasAskedAll({ asksAll, isFiltered, rows }: Output): boolean {
  const counts = rows.map((row) => rows.filter(({ endpoints }) => endpoints?.[0] === row.endpoints?.[0]).length);
  return asksAll && !isFiltered && counts.filter((count) => count === 1).length >= Math.max(...counts);
}

export const wasRunning = (member: Surveyed): boolean =>
  member.status?.id !== undefined || valueOf(member, 'isLeader') === true;

const bare = (url: string): string => url.replace(/^\w+:\/\/|\/$/g, '').replace(/^localhost:/, '127.0.0.1:');

export function surveyOf(outputs: readonly Output[]): Survey {
  let members: Surveyed[] = [];
  let listed: Surveyed[] | undefined;
  let alarms: Survey['alarms'];
  for (const output of outputs) {
    const withAlarms = output.rows.filter((row) => row.alarms !== undefined);
    if (withAlarms.length > 0) alarms = withAlarms;
    if (output.command === 'alarms' || output.command === 'self' || output.isHuge === true) continue;
    const found: Surveyed[] = [];
    for (const row of withoutSharedEndpoints(output, outputs)) {
      const member = findMember(members, found, row, output.rows.length === 1) ?? {};
      if (!members.includes(member)) members.push(member);
      if (!found.includes(member)) found.push(member);
      update(member, row);
    }
    if (isList(output) || (listed === undefined && hasAskedAll(output))) {
      const removed = listed?.filter((member) => !found.includes(member) && !wasRunning(member)) ?? [];
      if (removed.length !== listed?.length) members = members.filter((member) => !removed.includes(member));
      listed = found;
    }
  }
  return { outputs, members, selves: selvesIn(outputs), listed, alarms };
}

/** A later output replaces an earlier one only if both name their server. One machine can ask several, so a prompt is not enough. */
function selvesIn(outputs: readonly Output[]): readonly Self[] {
  const rows = outputs
    .flatMap((output) => (output.command === 'self' ? output.rows : []))
    .map((row) => (hasMask(row.name ?? row.endpoints?.[0]) ? { ...row, name: undefined, endpoints: undefined } : row));
  const keyOf = ({ name, scope = '', endpoints }: Observation): string | undefined =>
    name === undefined ? endpoints?.map(bare)[0] : `${name} ${scope}`;
  const newest = [...new Map(rows.map((row) => [keyOf(row) ?? row, row])).values()];
  return newest.map((row, at) => {
    const isOwnHost = newest.every((other) => other === row || other.promptHost !== row.promptHost);
    return {
      self: {
        ...row,
        name: row.name ?? (isOwnHost ? row.promptHost : undefined),
        place: newest.length > 1 ? at + 1 : undefined,
      },
    };
  });
}

/** All members can advertise the address of one load balancer, and one mask can stand for several addresses. */
function withoutSharedEndpoints({ command, rows }: Output, outputs: readonly Output[]): readonly Observation[] {
  if (command !== 'members') {
    const isShared = ({ id, endpoints: [url] = [] }: Observation): boolean =>
      id !== undefined &&
      (hasMask(url) ? outputs : [{ rows }]).some((output) =>
        output.rows.some((other) => (other.id ?? id) !== id && other.endpoints?.[0] === url),
      );
    return rows.map((row) => (row.endpoints !== undefined && isShared(row) ? { ...row, endpoints: undefined } : row));
  }
  const isOwn = (url: string): boolean => rows.filter(({ endpoints }) => endpoints?.includes(url)).length === 1;
  return rows.map((row) => ({ ...row, endpoints: row.endpoints?.filter(isOwn) }));
}

function findMember(
  members: readonly Surveyed[],
  inOutput: readonly Surveyed[],
  row: Observation,
  isAlone: boolean,
): Surveyed | undefined {
  const byId = members.find((member) => row.id !== undefined && valueOf(member, 'id') === row.id);
  const others = members.filter((member) => !inOutput.includes(member) || row.command === 'health');
  return (
    byId ??
    others.toReversed().find((member) => {
      const hasOtherId = row.id !== undefined && valueOf(member, 'id') !== undefined;
      const endpoint = row.endpoints?.find((url) =>
        rowsOf(member).some(({ endpoints }) => endpoints?.map(bare).includes(bare(url))),
      );
      if (!hasOtherId) {
        return endpoint !== undefined || (row.name !== undefined && row.name === valueOf(member, 'name'));
      }
      // A member that was added again has a new ID. But each machine has its own member at the loopback address.
      return (
        endpoint !== undefined &&
        row.command === 'status' &&
        member.members === undefined &&
        !(isAlone && isLoopback(hostOf(endpoint)))
      );
    })
  );
}

/** Forgets the older rows that the new one contradicts. */
function update(member: Surveyed, row: Observation): void {
  const isBad = (status: Observation | undefined): boolean =>
    status?.failure !== undefined || status?.hasNoLeader === true;
  if (row.command === 'status' && (isBad(row) ? member.health?.isHealthy === true : isBad(member.status))) {
    delete member.health;
  }
  if (row.command === 'health' && row.isHealthy === true && isBad(member.status)) delete member.status;
  const before = member[row.command];
  // A table after the JSON of the same status does not make the cluster ID unknown.
  const isSame =
    before?.id === row.id && before?.term === row.term && before?.index === row.index && row.term !== undefined;
  // The order of the keys is that of the rows.
  delete member[row.command];
  member[row.command] = isSame ? { ...before, ...row } : row;
}
