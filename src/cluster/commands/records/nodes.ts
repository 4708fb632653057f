import { failRegion, reviveRegion } from '../../../timeline/run/region-actions.ts';
import { parseNode, quoteWord } from '../arguments.ts';
import { actionCommand } from '../command.ts';
import { type CommandRecord, everywhere } from '../command-record.ts';
import { type Completion, offerOneNode, offerUsedRegions, type Typing } from '../offers.ts';
import { findRegionAction } from '../parse-regions.ts';
import { printAction, printType } from '../printed-words.ts';

/** The actions that consist of a node alone. */
type NodeActionType = 'restart' | 'resume' | 'time-out-now' | 'snapshot' | 'empty-disk' | 'copy-disk' | 'restore-copy';

/** The parts of a record for a command such as `restart 3`. */
export function actOnNode(type: NodeActionType): Pick<CommandRecord, 'parse' | 'print' | 'complete'> {
  return {
    parse: (given) => actionCommand({ type, node: parseNode(given) }),
    print: printAction(type, ({ node }) => [node]),
    complete: offerOneNode,
  };
}

const common = { group: 'nodes', places: everywhere } as const;

export const nodeCommands: readonly CommandRecord[] = [
  {
    name: 'kill',
    usage: 'kill NODE',
    example: 'kill 3',
    summary: 'stop a node; state that is not on its disk is lost',
    ...common,
    parse: (given) => actionCommand(findRegionAction(given, failRegion) ?? { type: 'kill', node: parseNode(given) }),
    print: printAction('kill', ({ node }) => [node]),
    complete: offerNodeOrRegion,
  },
  {
    name: 'revive',
    usage: 'revive NODE',
    example: 'revive 3',
    summary: 'start a killed node again from its disk',
    aliases: ['start'],
    ...common,
    parse: (given) =>
      actionCommand(findRegionAction(given, reviveRegion) ?? { type: 'revive', node: parseNode(given) }),
    print: printType('action', ({ action }) => {
      if (action.type === 'revive') return [action.node];
      return action.type === 'power-return' && action.region !== undefined ? [quoteWord(action.region)] : undefined;
    }),
    complete: offerNodeOrRegion,
  },
  {
    name: 'restart',
    usage: 'restart NODE',
    example: 'restart 3',
    summary: 'kill and revive a node at the same moment',
    ...common,
    ...actOnNode('restart'),
  },
  {
    name: 'pause',
    usage: 'pause, or pause NODE',
    example: 'pause 3',
    summary: 'pause the clock, or one node',
    ...common,
    // Without a node it controls the page, so the shell and stories refuse that form.
    parse: (given) =>
      given.words.length === 0 ? { type: 'pause' } : actionCommand({ type: 'pause', node: parseNode(given) }),
    print: (command, style) =>
      command.type === 'pause' ? [] : printAction('pause', ({ node }) => [node])(command, style),
    complete: offerOneNode,
  },
  {
    name: 'resume',
    usage: 'resume NODE',
    example: 'resume 3',
    summary: 'resume a paused node',
    aliases: ['unpause'],
    ...common,
    ...actOnNode('resume'),
  },
  {
    name: 'timeout',
    usage: 'timeout NODE',
    example: 'timeout 3',
    summary: 'expire a node’s election timer now',
    ...common,
    ...actOnNode('time-out-now'),
  },
  {
    name: 'snapshot',
    usage: 'snapshot NODE',
    example: 'snapshot 3',
    summary: 'take a snapshot on a node and compact its log',
    ...common,
    ...actOnNode('snapshot'),
  },
  {
    name: 'transfer',
    usage: 'transfer NODE',
    example: 'transfer 3',
    summary: 'transfer leadership to a node',
    ...common,
    parse: (given) => ({ type: 'transfer', to: parseNode(given) }),
    print: printType('transfer', ({ to }) => [to]),
    complete: offerOneNode,
  },
];

function offerNodeOrRegion(typing: Typing): readonly Completion[] {
  return [...offerOneNode(typing), ...offerUsedRegions(typing, 'nodes')];
}
