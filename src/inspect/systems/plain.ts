import { look } from '../model/step.ts';
import { findAlarms } from '../read/logs/alarms.ts';
import type { Evidence, EvidenceFiles, LogFile, SystemReader } from '../model/evidence.ts';
import { readLogsOnly } from '../facts/history/read-history.ts';

const TERM = /\b(?:term|epoch)(?:[ "']?[:=] ?|[ (#]+)["']?(\d+)/i;
const INTO =
  /\b(?:bec(?:omes?|oming|ame)|enter(?:s|ed|ing)|(?:chang|switch|transition|convert|promot)\w* (?:from \w+ )?to|elected as|-+>)/
    .source;
const LEADER = new RegExp(`${INTO} (?:the |a |new |raft )*leader\\b`, 'i');
const CANDIDATE = new RegExp(
  `${INTO} (?:the |a |new |raft )*candidate\\b|\\bstart(?:s|ed|ing)? (?:a |an |new )*election\\b`,
  'i',
);
const ELECTION_WORDS = [' leader', ' Leader', ' LEADER', 'andidate', 'ANDIDATE', 'election'];

/** Reads logs of systems that have no reader. Believes only lines that name a term, because other programs elect leaders too. */
export const plain: SystemReader = {
  name: 'unknown',
  title: 'unknown',
  words: ELECTION_WORDS,
  read,
  facts: [{ words: ELECTION_WORDS, read: readElection }],
  messages: [
    {
      // braft, as in Typesense
      id: 'not-in-own-list',
      words: ['as it is not in'],
      pattern: /node \S+ can't do \w+ as it is not in /,
      meaning: 'The server is not in its own list of members, so it cannot become a candidate.',
      steps: [
        look(
          'Compare its address with the list in the line. It may have had another address when the list was written.',
        ),
      ],
      weight: 'cause',
    },
  ],
};

function readElection(text: string): readonly { readonly type: 'leads' | 'campaigns'; readonly term: number }[] {
  const isLeader = LEADER.test(text);
  const term = isLeader || CANDIDATE.test(text) ? TERM.exec(text)?.[1] : undefined;
  return term === undefined ? [] : [{ type: isLeader ? 'leads' : 'campaigns', term: Number(term) }];
}

function read(files: EvidenceFiles): readonly Evidence[] {
  const found = readLogsOnly(files);
  return found.length === 0 && files.logs.some(isRaftInTrouble) ? [{ members: [], elections: [], events: [] }] : found;
}

/** Also in the names of libraries and classes, but not in `draft` or `rafting`. */
const RAFT = /(?:(?<![A-Za-z])(?:[bjk]|open|nu|lib)?raft|Raft|\bRAFT)(?!ing|er|s\b)/;

function isRaftInTrouble(log: LogFile): boolean {
  if (!log.lines.some(({ text }) => RAFT.test(text))) return false;
  const { fatal, warnings } = findAlarms(log, () => false);
  return fatal.length + warnings.length > 0;
}
