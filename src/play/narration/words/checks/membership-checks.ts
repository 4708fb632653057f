import { capitalize, pluralize } from '../../../../core/base/text.ts';
import type { MembershipChecks, TransferChecks } from '../../../../core/raft/check.ts';
import { describeMembershipRefusal } from '../../../../core/timeline/describe/describe-membership.ts';
import { nameNodes, verbFor } from '../../names/node-names.ts';
import { type CheckWordings, noted, OWN_RULE } from './check-wording.ts';

export const membershipChecks: CheckWordings<keyof MembershipChecks> = {
  'next-change': {
    section: ({ change }) => (change.type === 'promote' ? 'thesis §4.2.1' : '§6'),
    fact: ({ change }) =>
      change.type === 'promote'
        ? `It checks whether ${change.node} can become a voter`
        : 'It checks whether it can leave the joint configuration',
    mark: noted,
  },
  'valid-change': {
    section: ({ result }) => (result === 'in-joint' || result === 'not-in-joint' ? '§6' : OWN_RULE),
    fact: ({ change, result }) => capitalize(describeMembershipRefusal({ change, reason: result }, 'it')),
  },
  'needs-joint': {
    section: ({ changed, isAsked }) => (changed > 1 || isAsked ? '§6' : 'thesis §4.1'),
    fact: ({ changed }) => `The change adds or removes ${pluralize(changed, 'voter')}`,
    consequence: ({ changed, result }) => {
      if (!result) return ', so each old majority overlaps each new one';
      return changed > 1 ? ', so it goes through a joint configuration' : ', and asks for a joint configuration';
    },
    mark: noted,
    action: (result) => (result ? 'use a joint configuration' : 'switch to the new voters at once'),
  },
  'change-committed': {
    section: 'thesis §4.1',
    fact: ({ index, commitIndex }) => {
      if (index === 0) return 'It has the first configuration, so no change is under way';
      // The index of a committed configuration can be that of the snapshot which holds it.
      return index > commitIndex
        ? `Its latest configuration, in entry ${index}, is not committed yet`
        : 'Its latest configuration is committed';
    },
    action: (result) => (result ? 'start the next change' : 'wait until that one is committed'),
  },
  'term-committed': {
    section: 'thesis errata',
    fact: ({ commitTerm, term }) =>
      `It has committed ${commitTerm === term ? 'an' : 'no'} entry of its own term ${term}`,
    action: (result) => (result ? 'change the members anyway' : 'wait for such an entry'),
  },
  'caught-up': {
    section: 'thesis §4.2.1',
    fact: ({ learner, matchIndex, commitIndex, isSilent, result }) => {
      const confirmed = `The learner ${learner} has confirmed ${matchIndex === 0 ? 'no entry' : `the log up to entry ${matchIndex}`}`;
      if (matchIndex >= commitIndex && !isSilent) return `${confirmed}, so it has all committed entries`;
      if (result) return `${confirmed}, and has kept up with the log recently`;
      return matchIndex < commitIndex
        ? `${confirmed}, but commitIndex is ${commitIndex}`
        : `${confirmed}, but has not answered recently`;
    },
  },
  'majority-answers': {
    section: OWN_RULE,
    fact: ({ silent, result }) => {
      const unheard = `${nameNodes(silent, 5)} ${verbFor(silent, 'has', 'have')} not confirmed anything recently`;
      if (silent.length === 0) return 'It can expect an answer from each voter of the next configuration';
      return `${unheard}, ${result ? 'but the others are a majority of the next configuration' : 'so the next configuration would have no majority that answers'}`;
    },
  },
  'removal-committed': {
    section: 'thesis §4.2.2',
    fact: ({ index, commitIndex }) =>
      `The configuration in entry ${index} gives it no vote, and is ${index > commitIndex ? 'not committed yet' : 'committed'}`,
    consequence: ({ result }) => (result ? undefined : ', so it still leads'),
    mark: noted,
    action: (result) => (result ? 'step down now' : 'lead until that entry is committed'),
  },
  removal: {
    section: OWN_RULE,
    fact: ({ from, index }) => `${from} reports a committed configuration without this node, as of entry ${index}`,
  },
  member: { section: OWN_RULE, fact: ({ from }) => `${from} is not among the members that it knows` },
  'member-disk': {
    section: 'thesis §3.8',
    fact: ({ from }) => `${from} does not have the disk that the configuration names`,
    action: (result, { from }) => (result ? `trust ${from} as if it still had its old disk` : 'ignore the message'),
  },
  'own-disk': {
    section: OWN_RULE,
    fact: ({ from }) => `${from} sent the message to another disk of this node`,
    action: (result) => (result ? 'take the message as its own' : 'ignore the message'),
  },
};

const section = 'thesis §3.10';

export const transferChecks: CheckWordings<keyof TransferChecks> = {
  'transfer-target': {
    section,
    fact: ({ to, result }) => {
      if (result === true) return `${to} is a voter, and no other transfer is under way`;
      if (result === 'transferring') return 'Another transfer is under way';
      return result === 'already-leader' ? 'It is the target itself' : `${to} is not a voter in its configuration`;
    },
  },
  'target-caught-up': {
    section,
    fact: ({ to, matchIndex, lastIndex, result }) =>
      `matchIndex[${to}] is ${matchIndex}, ${result ? 'and' : 'but'} the leader’s log ends at entry ${lastIndex}`,
    consequence: ({ to, result }) => `, so ${to} ${result ? 'has all entries' : 'must confirm the rest first'}`,
  },
  'take-over': { section, fact: ({ from }) => `${from} asks it to take over, without waiting for its election timer` },
  'transfer-deadline': { section, fact: ({ to }) => `${to} has not taken over within an election timeout` },
};
