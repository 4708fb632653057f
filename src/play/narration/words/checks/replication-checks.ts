import { capitalize } from '../../../../core/base/text.ts';
import type { ReplicationChecks } from '../../../../core/raft/check.ts';
import { entryRange } from '../../../../core/timeline/describe/words.ts';
import { nameNodes, verbFor } from '../../names/node-names.ts';
import { type CheckWordings, failedIf, noted, OWN_RULE } from './check-wording.ts';
import { nameCountedLearners, nameCounts, nameMajority, sectionOfCount } from './count-words.ts';

export const replicationChecks: CheckWordings<keyof ReplicationChecks> = {
  leads: {
    section: ({ isRequest, result }) => (isRequest && !result ? '§8' : 'Figure 2'),
    fact: ({ role, term, leader }, { It, is, s }) =>
      role === 'leader'
        ? `${It} ${is} the leader of term ${term}`
        : `${It} ${is} a ${role}, and know${s} ${leader === undefined ? 'no leader' : `${leader} as the leader`}`,
  },
  'prev-log': {
    section: ({ result }) => (result === 'compacted' ? '§7' : '§5.3'),
    fact: ({ prev, ownTerm, lastIndex, result }, { It, Its, its, has }) => {
      if (prev.index === 0) return 'prevLogIndex is 0, so no earlier entry has to match';
      if (result === 'compacted') return `Entry ${prev.index} is in ${its} snapshot, so it counts as matching`;
      if (ownTerm === undefined) {
        return `${It} ${has} no entry ${prev.index}: ${its} log ${lastIndex === 0 ? 'is empty' : `ends at entry ${lastIndex}`}`;
      }
      const theirs = ownTerm === prev.term ? 'which matches prevLogTerm' : `but prevLogTerm is ${prev.term}`;
      return `${Its} entry ${prev.index} is of term ${ownTerm}, ${theirs}`;
    },
    mark: ({ result }) => failedIf(result === 'log-conflict' || result === 'log-too-short'),
    action: (result) => `${result === 'log-matches' ? 'accept' : 'refuse'} the append`,
  },
  entries: {
    section: '§5.3',
    fact: ({ leader, first, last, next, ownTerm }, { It, Its, has }) => {
      if (next === undefined) return `${It} already ${has} ${entryRange(first, last)}`;
      if (ownTerm === next.term) return `${Its} entry ${next.index} is of term ${ownTerm}, like ${leader}’s`;
      if (ownTerm !== undefined) {
        return `${Its} entry ${next.index} is of term ${ownTerm}, but ${leader}’s is of term ${next.term}`;
      }
      const known = next.index > first ? `${It} already ${has} ${entryRange(first, next.index - 1)}. ` : '';
      return `${known}${capitalize(entryRange(next.index, last))} ${next.index === last ? 'is' : 'are'} new`;
    },
    consequence: ({ result }, { its }) => {
      if (result === 'conflict') return ': a conflict';
      return result === 'known' ? `, so ${its} log stays as it is` : undefined;
    },
    mark: ({ result }) => (result === 'known' ? 'noted' : failedIf(result === 'conflict')),
    action: (result) => (result === 'conflict' ? 'delete its log from there' : 'keep the entries that match'),
  },
  'leader-commit': {
    section: 'Figure 2',
    fact: ({ leaderCommit, commitIndex, confirmed }, { its }) => {
      if (leaderCommit === commitIndex) return `leaderCommit ${leaderCommit} equals ${its} commitIndex`;
      if (leaderCommit < commitIndex) {
        return `leaderCommit ${leaderCommit} is below ${its} commitIndex ${commitIndex}, which never falls`;
      }
      const limit = confirmed === 0 ? 'no entry' : `${its} log only up to entry ${confirmed}`;
      return `leaderCommit ${leaderCommit} is above ${its} commitIndex ${commitIndex}${confirmed < leaderCommit ? `, but the message confirms ${limit}` : ''}`;
    },
    mark: ({ result, commitIndex }) => (result > commitIndex ? 'passed' : 'noted'),
    action: (result, { commitIndex }) => (result > commitIndex ? `commit up to entry ${result}` : 'commit nothing'),
  },
  'match-index': {
    section: 'Figure 2',
    fact: ({ peer, reported, known, result }) => {
      if (result === 'same') return `matchIndex[${peer}] is ${known} already`;
      const claim = `${peer} confirms ${reported === 0 ? 'no entry' : `the log up to entry ${reported}`}`;
      return result === 'higher'
        ? `${claim}, so matchIndex[${peer}] rises from ${known} to ${reported}`
        : `${claim}, but matchIndex[${peer}] is ${known} already, and never falls`;
    },
    mark: ({ result }) => (result === 'same' ? 'noted' : failedIf(result === 'lower')),
  },
  refusal: {
    section: ({ result }) => (result ? '§5.3' : OWN_RULE),
    fact: ({ peer, prevLogIndex, nextIndex, matchIndex, state, result }, { It, s }) => {
      const refused = `${peer} has refused an append with prevLogIndex ${prevLogIndex}`;
      if (result) return refused;
      if (state === 'snapshot') return `${refused}, but a snapshot is being sent to it`;
      const subject = `it is for prevLogIndex ${prevLogIndex}`;
      if (prevLogIndex > matchIndex) {
        return `This refusal is out of date: ${subject}, and the leader now tries ${nextIndex - 1}`;
      }
      // A matchIndex can be wrong, after a broken rule or a disk that has lost entries.
      return `${It} take${s} this refusal for out of date: ${subject}, and matchIndex[${peer}] is ${matchIndex} already`;
    },
    mark: ({ result }) => (result ? 'noted' : 'failed'),
  },
  'old-request': {
    section: OWN_RULE,
    fact: ({ peer, term }) =>
      `${peer} has refused a request from before term ${term}, so its reply says nothing about its log, and confirms no read`,
  },
  uncommitted: { section: '§5.3', fact: ({ index }) => `Entry ${index} is committed already`, mark: noted },
  replicas: {
    section: (count) => sectionOfCount(count, '§5.3'),
    fact: (values, { It, it, Its, s }) => {
      const { index, voters, learners, tallies, unsaved, result } = values;
      const own = unsaved === undefined ? '' : `${Its} own copy is not on disk yet. `;
      const uncounted = `${nameNodes(learners, 5)} ${verbFor(learners, 'has', 'have')} entry ${index}, but a learner does not count. `;
      const holders = voters.length === 0 ? 'no voter' : nameNodes(voters, 5);
      // More logs may have the entry than the leader has heard of.
      const count =
        result || learners.length > 0
          ? `${It} count${s} entry ${index}`
          : `By matchIndex, ${it} know${s} of entry ${index}${voters.length > 0 ? ' only' : ''}`;
      return `${own}${learners.length > 0 ? uncounted : nameCountedLearners(values)}${count} on ${holders}: ${nameCounts(tallies)}`;
    },
    consequence: nameMajority,
    action: (result) => (result ? 'take that for a majority' : 'wait until a majority of the voters have it on disk'),
  },
  'own-term': {
    section: '§5.4.2',
    fact: ({ entry, term }, { Its, its }) => {
      if (entry.term === 0) return `${Its} log has no entry ${entry.index}`;
      return `Entry ${entry.index} is of ${entry.term === term ? '' : `term ${entry.term}, not of `}${its} own term ${term}`;
    },
    action: (result) => (result ? 'commit the entry' : 'wait for an entry of its own term'),
  },
  'commit-at-start': {
    section: 'Figure 2',
    fact: ({ snapshotIndex, lastIndex }) => {
      const log = lastIndex === 0 ? 'Its log is empty' : `Its log ends at entry ${lastIndex}`;
      return `${log}, and ${snapshotIndex === 0 ? 'it has no snapshot' : `its snapshot at entry ${snapshotIndex}`}`;
    },
    consequence: ({ result }) => `. The disk holds no commitIndex, so that starts at ${result}`,
    mark: noted,
    action: (result) => `start with commitIndex ${result}`,
  },
};
