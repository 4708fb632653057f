// Logs that are written as the meanings of their lines, so that a test of the diagnosis needs no system's wording.

import type { LoggedServer } from '../../src/inspect/diagnosis/logs/logged-server.ts';
import { readLoggedServers } from '../../src/inspect/diagnosis/logs/read-logged-servers.ts';
import { faultIn } from '../../src/inspect/facts/fault.ts';
import type { FactsByLine } from '../../src/inspect/facts/read-facts.ts';
import type { LineFacts, LogFile, LogLine } from '../../src/inspect/model/evidence.ts';
import type { Fact } from '../../src/inspect/model/fact.ts';
import type { KnownMessage } from '../../src/inspect/model/known-message.ts';
import { fatalKindOf } from '../../src/inspect/read/logs/alarms.ts';

/** The meaning of one line of a log, or the text of one that no table knows. `...` marks a gap. A number is the second of the next line. */
export type Said = Fact | KnownMessage | readonly [Fact, KnownMessage] | string | number;

/** The text of a line that counts as an unexplained error. */
export const ERROR = 'the moon is late';

export function serversIn(logs: readonly LogFile[], facts: FactsByLine = new Map()): readonly LoggedServer[] {
  const unknown = logs.flatMap(({ lines }) => lines).filter((line) => facts.get(line)?.message === undefined);
  const fatal = new Set(unknown.filter(({ text }) => fatalKindOf(text) !== undefined));
  const errors = unknown.filter(({ text }) => text === ERROR).map((line) => [line, 'error'] as const);
  const faults = unknown.flatMap((line) => {
    const fault = faultIn(line.text);
    return fault === undefined ? [] : [[line, fault] as const];
  });
  return readLoggedServers(logs, facts, fatal, undefined, new Map(errors), new Map(faults));
}

/** Reads a log for each name. Its lines are a second apart. */
export function serversOf(saidByName: Readonly<Record<string, readonly Said[]>>): readonly LoggedServer[] {
  const facts = new Map<LogLine, LineFacts>();
  const logs = Object.entries(saidByName).map(([label, said]): LogFile => {
    const lines: LogLine[] = [];
    let second = 0;
    for (const one of said) {
      if (typeof one === 'number') {
        second = one;
        continue;
      }
      const time = { text: '', clock: `${second}`, ms: second * 1000 };
      const text = typeof one === 'string' ? one : 'a line';
      const line = { number: lines.length + 1, text, time, isAfterGap: text === '...' };
      const parts = typeof one === 'string' ? [] : [one].flat();
      facts.set(line, {
        facts: parts.filter((part) => 'type' in part),
        message: parts.find((part) => 'meaning' in part),
        isTypical: parts.length > 0,
      });
      lines.push(line);
      second += 1;
    }
    return { path: `${label}.log`, label, isNamed: true, lines };
  });
  return serversIn(logs, facts);
}

export const leads: Fact = { type: 'leads', term: 1 };
export const follows = (leader: string, term: number): Fact => ({ type: 'learns-leader', leader, term });
export const round = (term: number): readonly Fact[] => [
  { type: 'campaigns', term },
  { type: 'asks-vote', peer: 'b' },
  { type: 'asks-vote', peer: 'c' },
];
