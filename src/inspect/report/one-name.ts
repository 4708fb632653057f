import { mapAnswer } from '../model/answer.ts';
import type { Diagnosis } from '../diagnosis/logs/diagnose.ts';
import { nameOf } from '../facts/members.ts';
import type { Phrase } from '../model/phrase.ts';
import { type Evidence, type EvidenceFiles, renameMembers } from '../model/evidence.ts';
import { ownNamesIn } from '../facts/facts-in.ts';
import { NO_NAME } from '../read/logs/split-log.ts';

type Name = Exclude<Phrase[number], string>;

const keysOf = ({ historyLabel, aliases = [] }: Name): readonly string[] =>
  [historyLabel, ...aliases].filter((key) => key !== undefined);
const textOf = (name: Phrase): string => name.map((part) => (typeof part === 'string' ? part : part.value)).join('');

/**
 * Gives each server one name in the diagnosis, the list of leaders and the events. A server with a disk keeps the name of that. For the
 * others the name in the diagnosis counts, which prefers names to IDs.
 */
export function withOneName<Group extends Evidence>(
  groups: readonly Group[],
  diagnosis: Diagnosis,
  { logs, facts }: Pick<EvidenceFiles, 'logs' | 'facts'>,
): { readonly groups: readonly Group[]; readonly diagnosis: Diagnosis } {
  const names = chooseNames(groups, diagnosis);
  const pasted = logs.filter(({ label }) => NO_NAME.test(label) && !names.has(label));
  const unnamed = new Set<string>();
  for (const log of pasted.filter(({ lines }) => lines.some((line) => facts.has(line)))) {
    const name = nameOf(ownNamesIn(log, facts));
    const isNamed = name.some((part) => typeof part !== 'string');
    if (!isNamed) unnamed.add(log.label);
    names.set(log.label, isNamed || unnamed.size === 1 ? textOf(name) : `unnamed server ${unnamed.size}`);
  }
  const rename = (label: string): string => {
    const name = names.get(label) ?? textOf(nameOf({ alias: label, label }));
    names.set(label, name);
    return name;
  };
  const answer = mapAnswer(diagnosis, (phrase): Phrase =>
    phrase.map((part) => {
      const [key] = typeof part === 'string' ? [] : keysOf(part);
      if (typeof part === 'string' || key === undefined) return part;
      return { kind: part.kind, value: names.get(key) ?? part.value };
    }),
  );
  return {
    groups: groups.map((group) => ({
      ...group,
      namesById: undefined,
      elections: group.elections.map((election) => ({
        ...election,
        label: rename(election.label),
        key: election.key ?? (NO_NAME.test(election.label) ? undefined : election.label),
      })),
      peers: group.peers?.map(rename),
      events: group.events.map((event) => renameMembers(event, rename)),
    })),
    diagnosis: { ...diagnosis, groups: diagnosis.groups.map((group, at) => ({ ...group, ...answer.groups[at] })) },
  };
}

/** Returns the names by all labels, IDs and addresses of their servers. */
function chooseNames(groups: readonly Evidence[], diagnosis: Diagnosis): Map<string, string> {
  const names = new Map(groups.flatMap(({ namesById = [] }) => [...namesById]));
  for (const { members, identities = [] } of groups) {
    for (const { label } of [...members, ...identities]) names.set(label, label);
  }
  const used: Name[] = [];
  mapAnswer(diagnosis, (phrase) => used.push(...phrase.filter((part) => typeof part !== 'string')));
  // The writers of logs come first, because more is known about them.
  for (const part of [...used.filter(({ historyLabel }) => historyLabel !== undefined), ...used]) {
    const keys = keysOf(part);
    const name = keys.flatMap((key) => names.get(key) ?? [])[0] ?? part.value;
    for (const key of keys) if (!names.has(key)) names.set(key, name);
  }
  return names;
}
