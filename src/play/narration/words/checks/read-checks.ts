import type { ReadChecks } from '../../../../core/raft/check.ts';
import { nameNodes } from '../../names/node-names.ts';
import { type CheckWordings, failedIf, OWN_RULE } from './check-wording.ts';
import { nameCountedLearners, nameCounts, nameMajority, sectionOfCount } from './count-words.ts';

const section = 'thesis §6.4';

export const readChecks: CheckWordings<keyof ReadChecks> = {
  'knows-leader': {
    section,
    fact: ({ leader, isLeader }) => {
      if (isLeader) return 'It is the leader itself';
      return leader === undefined
        ? 'It knows no leader to ask for a read index'
        : `It can ask the leader ${leader} for a read index`;
    },
  },
  'knows-commit': {
    section: 'thesis §6.4',
    fact: ({ committed, term }) =>
      `It has committed ${committed.term === term ? `entry ${committed.index}` : 'no entry'} of its own term ${term}`,
    action: (result) => (result ? 'trust its commitIndex' : 'wait for such an entry'),
  },
  'next-round': {
    section: ({ result }) => (result ? section : OWN_RULE),
    fact: ({ open, result }) =>
      result
        ? 'A newer leader may exist, so a new read needs a new round of heartbeats'
        : `Round ${open} is still open, so the read waits for the next one`,
  },
  'round-reply': {
    section,
    fact: ({ peer, round, known, needed, result }) => {
      if (round >= needed) {
        return result ? `${peer} confirms round ${round}` : `${peer} has confirmed round ${round} already`;
      }
      if (known >= needed) return `${peer} has confirmed round ${known} already`;
      return `${peer} answers a message from before round ${needed}, which the read needs, so the read still waits`;
    },
    mark: ({ round, known, needed, result }) =>
      Math.max(round, known) < needed ? 'failed' : result ? 'passed' : 'noted',
  },
  'round-majority': {
    section: (count) => sectionOfCount(count, section),
    fact: (count) => {
      const { round, voters, learners, tallies } = count;
      return `${learners.length > 0 ? 'A learner does not count. ' : nameCountedLearners(count)}It counts ${voters.length === 0 ? 'no voter' : nameNodes(voters, 5)} for round ${round}: ${nameCounts(tallies)}`;
    },
    consequence: nameMajority,
    action: (result) => (result ? 'take that for a majority' : 'wait for a majority of the voters'),
  },
  'read-round': {
    section,
    fact: ({ round, confirmedRound }) =>
      round === 0 || round > confirmedRound
        ? `A read needs a later round than round ${confirmedRound}`
        : `A read arrived before round ${round} began`,
    consequence: ({ result }) => (result ? ', so no newer leader existed at its arrival' : ', and still waits'),
    mark: ({ result }) => (result ? 'passed' : 'noted'),
    action: (result) => (result ? 'confirm that read now' : 'wait for that round'),
  },
  'awaited-read-index': {
    section,
    fact: ({ index, result }) => {
      if (!result) return 'It does not wait for this answer';
      return index === undefined
        ? 'It has waited for this answer, but gets no read index'
        : `It has waited for this answer, and gets the read index ${index}`;
    },
    mark: ({ index, result }) => failedIf(!result || index === undefined),
  },
  'read-applied': {
    section,
    fact: ({ index, lastApplied }) =>
      `The read index is ${index}, ${index <= lastApplied ? 'and' : 'but'} it has applied ${lastApplied === 0 ? 'nothing' : `up to entry ${lastApplied}`}`,
    action: (result) => (result ? 'answer at once' : 'wait until it has applied that entry'),
  },
};
