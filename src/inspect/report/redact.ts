import { mapAnswer } from '../model/answer.ts';
import { type Identities, type LogEvent, NAMED_COMMAND } from '../model/evidence.ts';
import type { GroupReport, Report } from './report.ts';

/**
 * Replaces the names of members and files, the IDs and the keys, so that the report can be shown to others. The same value gets the same
 * pseudonym everywhere. Times, terms and indexes stay.
 */
export function redact({ system, product, groups, otherSystems, diagnosis, leftOut }: Report): Report {
  const member = pseudonyms('member');
  const file = pseudonyms('file');
  const key = pseudonyms('key');
  const group = pseudonyms('group');
  const address = pseudonyms('address');
  const message = pseudonyms('message');
  const changed = ({ vote, send, receive, ...change }: LogEvent['change']): LogEvent['change'] => ({
    ...change,
    ...(vote !== undefined && { vote: member(vote) }),
    ...(send !== undefined && { send: { ...send, id: message(send.id), to: member(send.to) } }),
    ...(receive !== undefined && { receive: message(receive) }),
  });
  const hideId = ({ id, seen }: Identities['ids'][number]): Identities['ids'][number] => ({
    id: member(id),
    seen: { ...seen, path: file(seen.path) },
  });
  const redactGroup = (report: GroupReport): GroupReport => ({
    ...report,
    ...(report.group !== undefined && { group: group(report.group) }),
    ...(report.subject !== undefined && { subject: key(report.subject) }),
    members: report.members.map(({ label, disk }) => ({
      label: member(label),
      disk: disk && {
        ...disk,
        commandAt: (index) =>
          disk.commandAt(index)?.replace(NAMED_COMMAND, (_, verb: string, name: string) => `${verb} ${key(name)}`),
        problem: disk.problem && { ...disk.problem, path: file(disk.problem.path) },
      },
    })),
    ...(report.identities !== undefined && {
      identities: report.identities.map(({ label, ids, removed }) => ({
        label: member(label),
        ids: ids.map(hideId),
        removed: removed && hideId(removed),
      })),
    }),
    elections: report.elections.map(({ label, seen, ...election }) => ({
      ...election,
      key: undefined,
      label: member(label),
      seen: seen && { ...seen, path: file(seen.path) },
    })),
    peers: report.peers?.map(member),
    events: report.events.map((event) => ({
      ...event,
      member: member(event.member),
      path: file(event.path),
      change: changed(event.change),
    })),
  });
  return {
    system,
    product,
    ...(otherSystems !== undefined && { otherSystems }),
    groups: groups.map(redactGroup),
    textAt: () => undefined,
    leftOut: leftOut.map(({ path, reason, lines }) => ({
      path: file(path),
      reason,
      ...(lines !== undefined && { lines }),
    })),
    diagnosis: mapAnswer(
      diagnosis,
      (phrase) =>
        phrase.map((part) =>
          typeof part === 'string' ? part : { kind: part.kind, value: { member, address }[part.kind](part.value) },
        ),
      // No pattern finds all that is private in a line.
      (quote) => ({ ...quote, path: file(quote.path), text: undefined }),
      group,
    ),
  };
}

function pseudonyms(kind: string): (value: string) => string {
  const known = new Map<string, string>();
  return (value) => {
    const name = known.get(value) ?? `${kind}-${known.size + 1}`;
    known.set(value, name);
    return name;
  };
}
