import { mapAnswer } from '../model/answer.ts';
import type { Diagnosis } from '../diagnosis/logs/diagnose.ts';
import type { Phrase } from '../model/phrase.ts';
import { type Surveyed, valueOf } from '../facts/survey.ts';

/** An answer shortens an ID to this length. */
const SHORT_ID = 8;

/** Returns true if this part of a phrase names the member. */
export function isNameOf(member: Surveyed, part: Phrase[number]): boolean {
  if (typeof part === 'string' || part.kind !== 'member') return false;
  const id = valueOf(member, 'id');
  const short = /^[\da-f]+$/.test(id ?? '') ? id?.slice(0, SHORT_ID) : undefined;
  return [id, short, valueOf(member, 'name'), (member.peers ?? member.autopilot)?.address].includes(part.value);
}

/** Replaces the IDs in an answer by the names that the outputs have for them. Commands keep their IDs. */
export function nameMembers(diagnosis: Diagnosis, members: readonly Surveyed[]): Diagnosis {
  const commands = new Set(diagnosis.groups.flatMap(({ steps }) => steps.flatMap((step) => step.commands ?? [])));
  const rename = (part: Phrase[number]): Phrase[number] => {
    const [member, other] = members.filter((one) => isNameOf(one, part));
    const name = member && other === undefined ? valueOf(member, 'name') : undefined;
    return name === undefined || typeof part === 'string' ? part : { ...part, value: name };
  };
  return mapAnswer(diagnosis, (phrase) => (commands.has(phrase) ? phrase : phrase.map(rename)));
}

/** Gives a member the same pseudonym in sentences from outputs as in those from logs. */
export function shareHistoryLabels(diagnosis: Diagnosis): Diagnosis {
  const labels = new Map<string, string>();
  mapAnswer(diagnosis, (phrase) => {
    for (const part of phrase) {
      if (typeof part !== 'string' && part.historyLabel !== undefined) labels.set(part.value, part.historyLabel);
    }
  });
  return mapAnswer(diagnosis, (phrase) =>
    phrase.map((part) =>
      typeof part === 'string' || part.kind !== 'member'
        ? part
        : { ...part, historyLabel: part.historyLabel ?? labels.get(part.value) },
    ),
  );
}
