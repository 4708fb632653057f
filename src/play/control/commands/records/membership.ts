import type { MembershipChange } from '../../../../core/raft/membership-change.ts';
import {
  type Arguments,
  isWord,
  parseNewNode,
  parseNode,
  splitSeparators,
  truncate,
  usageError,
  withoutArguments,
} from '../arguments.ts';
import type { Command } from '../command.ts';
import { type CommandRecord, everywhere } from '../command-record.ts';
import { offerNodes, offerOneNode } from '../offers.ts';
import { printType } from '../printed-words.ts';

const common = { group: 'membership', places: everywhere, move: 'members' } as const;

export const membershipCommands: readonly CommandRecord[] = [
  {
    name: 'add',
    usage: 'add [NODE] [learner] [force]',
    example: 'add n6',
    summary: 'add a node to the cluster; starts it if it is new',
    aliases: ['join'],
    ...common,
    parse: parseAddNode,
    print: printType('add-node', ({ node, voter, force }) => [voter ? undefined : 'learner', node, force && 'force']),
    complete: (typing) => offerOneNode(typing, ' '),
  },
  {
    name: 'promote',
    usage: 'promote NODE [force]',
    example: 'promote 5',
    summary: 'make a learner a voter',
    ...common,
    ...changeMember('promote'),
  },
  {
    name: 'demote',
    usage: 'demote NODE [force]',
    example: 'demote 3',
    summary: 'make a voter a learner',
    ...common,
    ...changeMember('demote'),
  },
  {
    name: 'remove',
    usage: 'remove NODE [force]',
    example: 'remove 2',
    summary: 'remove a node; force: even if no majority answers then',
    ...common,
    ...changeMember('remove'),
  },
  {
    name: 'replace',
    usage: 'replace NODE [force]',
    example: 'replace 3',
    summary: 're-admit a node with its new disk',
    ...common,
    ...changeMember('replace'),
  },
  {
    name: 'members',
    usage: 'members NODES [joint] [force]',
    example: 'members 1 2 6',
    summary: 'make these nodes the voters (joint: stay joint until leave)',
    ...common,
    parse: (given) => {
      const { rest, force } = takeForce(given);
      return { type: 'membership', change: { ...parseMembers(rest), ...force } };
    },
    print: printType('membership', ({ change }) => {
      if (change.type !== 'set-voters') return undefined;
      return [...change.voters, change.autoLeave ? undefined : 'joint', change.force && 'force'];
    }),
    complete: (typing) => offerNodes(typing, ' '),
  },
  {
    name: 'leave',
    usage: 'leave',
    example: 'leave',
    summary: 'end a joint configuration',
    ...common,
    parse: withoutArguments({ type: 'membership', change: { type: 'leave-joint' } }),
    print: printType('membership', ({ change }) => (change.type === 'leave-joint' ? [] : undefined)),
  },
];

/** The parts of a record for a command such as `remove 3 force`. */
function changeMember(
  type: 'promote' | 'demote' | 'remove' | 'replace',
): Pick<CommandRecord, 'parse' | 'print' | 'complete'> {
  return {
    parse: (given) => {
      const { rest, force } = takeForce(given);
      return { type: 'membership', change: { type, node: parseNode(rest), ...force } };
    },
    print: printType('membership', ({ change }) =>
      change.type === type ? [change.node, change.force && 'force'] : undefined,
    ),
    complete: offerOneNode,
  };
}

/** Takes the word `force` out of the arguments of a membership change. */
function takeForce(given: Arguments): { readonly rest: Arguments; readonly force: { readonly force?: true } } {
  const words = given.words.filter((word) => !isWord('force')(word));
  return { rest: { ...given, words }, force: words.length < given.words.length ? { force: true } : {} };
}

function parseAddNode(all: Arguments): Command {
  const { rest: given, force } = takeForce(all);
  const voter = !given.words.some(isWord('learner'));
  const [word, more] = given.words.filter((one) => !isWord('learner')(one));
  if (more !== undefined) throw usageError(given, `takes one node, and “${truncate(more.text)}” is too much`);
  return { type: 'add-node', node: word === undefined ? undefined : parseNewNode(given, word.text), voter, ...force };
}

function parseMembers(given: Arguments): Extract<MembershipChange, { readonly type: 'set-voters' }> {
  const isJoint = given.words.some(isWord('joint'));
  const named = splitSeparators(given.words.filter((one) => !isWord('joint')(one)));
  if (named.length === 0) throw usageError(given, 'needs nodes');
  const voters = [...new Set(named.map((part) => parseNewNode(given, part)))];
  return { type: 'set-voters', voters, autoLeave: !isJoint };
}
