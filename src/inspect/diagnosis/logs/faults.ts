import { type Fault, faultIn } from '../../facts/fault.ts';
import { addressOf } from '../../facts/members.ts';
import { COMPARE_WITH_LIMIT } from '../../facts/open-files.ts';
import { type Phrase, say } from '../../model/phrase.ts';
import { look, mapStep, type Step } from '../../model/step.ts';
import { quote, type Spot } from './spots.ts';
import type { LoggedServer } from './logged-server.ts';
import type { Trouble } from './trouble.ts';

export const compareWithLimit: Step<Phrase> = mapStep(COMPARE_WITH_LIMIT, (text) => [text]);

export function explainFault(fault: Fault): { readonly text: Phrase; readonly step: Step<Phrase> } {
  if (fault.type === 'too-many-open-files') {
    return {
      text: say`The server could not open a socket, because it has run out of file descriptors.`,
      step: compareWithLimit,
    };
  }
  if (fault.type === 'name-look-up') {
    return {
      text: say`The DNS look-up of ${fault.host === undefined ? say`a name` : addressOf(fault.host)} failed.`,
      step: look(
        say`Check the spelling of that name, and look it up on the machine or in the container of the server.`,
      ),
    };
  }
  const { dates } = fault;
  if (dates?.isEarly === true) {
    return {
      text: say`The clock showed ${[dates.now]}, but a certificate is only valid from ${[dates.limit]}.`,
      step: look(
        say`Check the clock of that machine. If it is right, check the clock of the machine that made the certificate.`,
        say`date -u`,
      ),
    };
  }
  return {
    text:
      dates === undefined
        ? say`A certificate has expired, or is not valid yet.`
        : say`The clock showed ${[dates.now]}, but a certificate was only valid until ${[dates.limit]}.`,
    step: look(
      say`Check the clocks. If they are right, find the certificate or the CA that needs to be renewed.`,
      say`date -u`,
    ),
  };
}

/** The host or the dates in a line, as a further sentence. A known message holds nothing from its line. */
export function detailOf({ line }: Spot): Phrase {
  const fault = faultIn(line.text);
  if (fault === undefined || fault.type === 'too-many-open-files') return [];
  const detail = fault.type === 'name-look-up' ? fault.host : fault.dates;
  return detail === undefined ? [] : say` ${explainFault(fault).text}`;
}

/** A server also calls services that Raft does not need. So a fault in an unknown message is no cause while there is a leader. */
export function unexplainedFaults(server: LoggedServer): readonly Trouble[] {
  if (server.leadership !== undefined) return [];
  const isOnLinks = server.brokenLinks().some(({ reason }) => reason === 'open-files');
  const faults = [...server.faults.values()].filter(
    ({ fault }) => !(isOnLinks && fault.type === 'too-many-open-files'),
  );
  return faults.map((series) => {
    const { text, step } = explainFault(series.fault);
    return {
      id: series.fault.type,
      basis: 'inferred',
      mayBeUnrelated: true,
      text: say`${text} It is not known whether Raft needs that connection.`,
      lines: quote(series),
      steps: [step],
      wayOut: server.outage === undefined ? undefined : 'askMembers',
      last: series.last,
      isPast: !server.isRecent(series.last) || server.hasLeaderAfter(series.last),
    };
  });
}
