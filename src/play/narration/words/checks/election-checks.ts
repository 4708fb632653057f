import { durationOf } from '../../../../core/base/text.ts';
import type { Comparison, ElectionChecks } from '../../../../core/raft/check.ts';
import { nameNodes, verbFor } from '../../names/node-names.ts';
import type { Voice } from '../voice.ts';
import { type CheckWordings, failedIf, noted, OWN_RULE } from './check-wording.ts';
import { nameCountedLearners, nameCounts, nameMajority, sectionOfCount } from './count-words.ts';

export const electionChecks: CheckWordings<keyof ElectionChecks> = {
  term: {
    section: ({ isPreVote }) => (isPreVote ? 'thesis §9.6' : '§5.1'),
    fact: ({ messageTerm, currentTerm }, { its }) =>
      messageTerm === currentTerm
        ? `Term ${messageTerm} is ${its} own term`
        : `Term ${messageTerm} is ${messageTerm > currentTerm ? 'newer' : 'older'} than ${its} term ${currentTerm}`,
    consequence: ({ result, isPreVote }) =>
      result === 'higher' && isPreVote ? '. A pre-vote changes no term' : undefined,
    mark: ({ result }) => failedIf(result === 'stale'),
    action: (result) => (result === 'stale' ? 'reject the message' : 'treat the message as current'),
  },
  'may-campaign': {
    section: ({ standing }) =>
      ({ voter: '§5.2', leader: '§5.2', learner: 'thesis §4.2.1', outsider: 'thesis §4.2.2', removed: OWN_RULE })[
        standing
      ],
    fact: ({ standing, result }) => {
      if (standing === 'voter') return 'It is a voter, and does not lead';
      if (standing === 'leader') return 'It is the leader, which has no election timer';
      if (result) return 'It is no longer a voter, but does not know whether that change is committed';
      if (standing === 'removed') return 'It knows that it was removed';
      return standing === 'learner' ? 'It is a learner, without a vote' : 'It is not a member, as far as it knows';
    },
  },
  vote: {
    section: '§5.2',
    fact: ({ term, votedFor, isOtherDisk }, { It, has }) =>
      votedFor === undefined
        ? `${It} ${has} not voted in term ${term}`
        : `${It} ${has} voted for ${isOtherDisk ? 'another disk of ' : ''}${votedFor} in term ${term}`,
    consequence: ({ result }) => (result === 'vote-repeat' ? ', and may repeat that vote' : undefined),
    mark: ({ result }) => failedIf(result === 'vote-taken'),
    action: (result) => (result === 'vote-taken' ? 'refuse' : 'treat its vote as free'),
  },
  'up-to-date': {
    section: '§5.4.1',
    fact: compareLogEnds,
    consequence: ({ candidate, candidateEnd, ownEnd, result }) =>
      candidateEnd.index === ownEnd.index && candidateEnd.term === ownEnd.term
        ? undefined
        : `, so ${candidate}’s is ${result ? 'more' : 'less'} up to date`,
    action: (result) => (result ? 'accept that log as up to date' : 'refuse'),
  },
  'no-recent-leader': {
    section: ({ isPreVote }) => (isPreVote ? 'thesis §9.6' : 'thesis §4.2.3'),
    fact: ({ timeoutUs, isLeader, result }) => {
      const within = `in the last ${durationOf(timeoutUs)}`;
      if (isLeader) return `It leads. ${tellContact(!result, timeoutUs)}`;
      return result ? `It remembers no message of a current leader ${within}` : `It has heard from a leader ${within}`;
    },
  },
  'counts-vote': {
    section: ({ isPreVote }) => (isPreVote ? 'thesis §9.6' : '§5.2'),
    fact: ({ voter, role, term, replyTerm, isCounted, isPreVote }, { It, it, its, is, has, s }) => {
      if (isPreVote && role !== 'pre-candidate') return `${It} ${is} a ${role}, so ${its} pre-vote is over`;
      if (replyTerm !== term) {
        return `The answer is for term ${replyTerm}, and ${it} ${isPreVote ? `ask${s} about` : `${is} in`} term ${term}`;
      }
      if (role === 'leader') return `${It} ${has} already won term ${term}`;
      if (!isPreVote && role !== 'candidate') return `${It} ${is} not a candidate in term ${term}`;
      return isCounted
        ? `${It} ${has} already counted ${voter}’s answer`
        : `${It} ${has} no ${isPreVote ? 'pre-vote' : 'vote'} of ${voter} for term ${term} yet`;
    },
    action: (result) => `${result ? 'count' : 'ignore'} this answer`,
  },
  'own-vote-saved': { section: 'Figure 2', fact: () => 'Its own vote is not on disk yet' },
  'vote-majority': {
    section: (count) => sectionOfCount(count, count.isPreVote ? 'thesis §9.6' : '§5.2'),
    fact: (count, { It, s }) => {
      const { voters, tallies, isPreVote } = count;
      const unit = isPreVote ? 'pre-vote' : 'vote';
      const whose =
        voters.length === 0 ? `no ${unit}` : `the ${verbFor(voters, unit, `${unit}s`)} of ${nameNodes(voters, 5)}`;
      return `${nameCountedLearners(count)}${It} count${s} ${whose}: ${nameCounts(tallies)}`;
    },
    consequence: nameMajority,
    action: (result) => (result ? 'take that for a majority' : 'wait for a majority of the voters'),
  },
  'quorum-contact': {
    section: 'thesis §6.2',
    fact: ({ timeoutUs, result }) => tellContact(result, timeoutUs),
  },
  timer: {
    section: '§5.2',
    fact: ({ isLeader, result }) =>
      result ? `It is time for ${isLeader ? 'a heartbeat' : 'an election'}` : 'Its timer has not expired',
    mark: noted,
  },
  'leader-of-term': {
    section: '§5.2',
    fact: ({ leader, term, role, other, result }, { It, is }) => {
      if (result) return `${It} ${is} a ${role} in term ${term}, which already has the leader ${leader}`;
      return `${leader} acts as the leader of term ${term}, but ${role === 'leader' ? 'it leads that term itself' : `it knows ${other} as that leader`}`;
    },
    consequence: ({ result }, { it, s }) => (result ? `, so ${it} give${s} up` : undefined),
  },
};

/** The leader knows only how long it has waited. A member that has never answered can count as in contact. */
function tellContact(hasContact: boolean, timeoutUs: number): string {
  return hasContact
    ? `It has not waited ${durationOf(timeoutUs)} for a majority. A new member, and each member after an election, first gets that long to answer`
    : `No majority has answered it in the last ${durationOf(timeoutUs)}`;
}

function compareLogEnds(
  { candidate, candidateEnd: theirs, ownEnd: own }: Comparison<'up-to-date'>,
  { itsOwn }: Voice,
): string {
  const log = `${candidate}’s log`;
  if (theirs.index === 0) {
    return own.index === 0
      ? `${log} is empty, like ${itsOwn}`
      : `${log} is empty, and ${itsOwn} ends in term ${own.term}`;
  }
  if (own.index === 0) return `${log} ends in term ${theirs.term}, and ${itsOwn} is empty`;
  if (theirs.term === own.term) {
    if (theirs.index === own.index) return `${log} ends like ${itsOwn}: at entry ${own.index} of term ${own.term}`;
    return `Both logs end in term ${own.term}: ${candidate}’s at entry ${theirs.index}, and ${itsOwn} at entry ${own.index}`;
  }
  // The length is worth a word only where it points the other way.
  const misleads = (theirs.index - own.index) * (theirs.term - own.term) < 0;
  const length = misleads ? ` is ${theirs.index > own.index ? 'longer' : 'shorter'}, but it` : '';
  return `${log}${length} ends in term ${theirs.term}, and ${itsOwn} in term ${own.term}`;
}
