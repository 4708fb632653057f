import {
  type Arguments,
  isOn,
  isWord,
  parseDuration,
  parseNodesAfterOn,
  passOver,
  usageError,
  type Word,
} from '../arguments.ts';
import { actionCommand, type Command } from '../command.ts';
import { type CommandRecord, inSimulator } from '../command-record.ts';
import { choiceOf, listChoosable, parseChoice, parseRank, printChoice, printRank } from '../message-choice.ts';
import { type Completion, offerNodesAfterOn, offerWords, type Typing } from '../offers.ts';
import { describeCarried } from '../plan-move.ts';
import { printAction, type Printer, printOption, printType } from '../printed-words.ts';
import { actOnNode } from './nodes.ts';

type Verb = Extract<Command, { readonly type: 'message' }>['change']['type'];

const common = { group: 'by hand', places: inSimulator, move: 'by-hand' } as const;

const messageOptions = [
  ['1>2, 1>c1', 'the oldest message on that link that is not held'],
  ['RequestVote 1>2', 'only that kind, also AppendEntries, RequestVoteReply and so on'],
  ['entries 1>2, heartbeat 1>2', 'only an AppendEntries with entries, or without'],
  ['held 1>2', 'a held message'],
  ['2nd 1>2, newest 1>2', 'a later message than the oldest'],
] as const;

/** The copy of a message in flight arrives so much later, unless the line says otherwise. */
const COPY_AFTER_MS = 1;

const MAX_OFFERED = 100;

export const byHandCommands: readonly CommandRecord[] = [
  {
    name: 'by-hand',
    usage: 'by-hand on, or by-hand off',
    example: 'by-hand on',
    summary: 'let each message wait until you deliver it, and stop all timers',
    ...common,
    parse: (given) => {
      if (!isOnly('on', given) && !isOnly('off', given)) throw usageError(given, 'needs on or off');
      return actionCommand({ type: 'set-by-hand', isOn: isOnly('on', given) });
    },
    print: printAction('set-by-hand', (action) => [action.isOn ? 'on' : 'off']),
    complete: (typing) =>
      typing.named.length > 0
        ? []
        : offerWords(typing, [
            ['on', 'messages wait for you'],
            ['off', 'messages travel on'],
          ]),
  },
  {
    name: 'deliver',
    usage: 'deliver [MESSAGE] FROM>TO, or deliver all',
    example: 'deliver 1>2',
    summary: 'deliver a waiting message, or all until the cluster is quiet',
    ...onMessage('deliver'),
    parse: (given) => (isOnly('all', given) ? { type: 'deliver-all' } : parseMessage('deliver', given)),
    print: (command, style) => (command.type === 'deliver-all' ? ['all'] : printMessage('deliver')(command, style)),
  },
  {
    name: 'drop',
    usage: 'drop [MESSAGE] FROM>TO, or drop all',
    example: 'drop 1>2',
    summary: 'drop a message, or all that wait and are not held',
    ...onMessage('drop'),
    move: 'message',
    claims: namesMessage,
    parse: (given) => (isOnly('all', given) ? actionCommand({ type: 'drop-waiting' }) : parseMessage('drop', given)),
    print: (command, style) =>
      printAction('drop-waiting', () => ['all'])(command, style) ?? printMessage('drop')(command, style),
  },
  {
    name: 'duplicate',
    usage: 'duplicate [MESSAGE] FROM>TO [by MS]',
    example: 'duplicate 1>2',
    summary: 'copy a message; the copy waits too, or arrives that much later',
    ...onMessage('duplicate'),
    move: 'message',
    claims: namesMessage,
  },
  {
    name: 'hold',
    usage: 'hold [MESSAGE] FROM>TO',
    example: 'hold 2>1',
    summary: 'keep a message back until deliver held, also on the running clock',
    ...onMessage('hold'),
  },
  {
    name: 'delay',
    usage: 'delay [MESSAGE] FROM>TO by MS',
    example: 'delay AppendEntries 1>2 by 40',
    summary: 'delay a message in flight, on the running clock',
    ...onMessage('delay'),
    move: 'message',
  },
  {
    name: 'heartbeat',
    usage: 'heartbeat NODE',
    example: 'heartbeat 1',
    summary: 'make a leader send its heartbeats now',
    ...common,
    ...actOnNode('heartbeat'),
  },
  {
    name: 'resend',
    usage: 'resend [WHICH] [on NODE]',
    example: 'resend',
    summary: 'by hand, repeat the oldest request that has no answer',
    options: [
      ['oldest, 2nd, newest', 'which of those requests'],
      ['on NODE', 'send it to that node instead of the newest leader'],
    ],
    ...common,
    parse: (given) => {
      const { before, nodes = [] } = parseNodesAfterOn(given);
      const rank = parseRank(before[0]?.text ?? 'oldest');
      if (rank === undefined || before.length > 1 || nodes.length > 1) {
        throw usageError(given, 'takes at most a word such as 2nd, and one node after “on”');
      }
      return { type: 'resend', rank, to: nodes[0] };
    },
    print: printType('resend', ({ rank, to }) => [printRank(rank), ...printOption('on', to)]),
    complete: (typing) => offerNodesAfterOn(typing, ''),
  },
  {
    name: 'wait',
    usage: 'wait MS',
    example: 'wait 100ms',
    summary: 'let virtual time pass; by hand, no timer expires',
    ...common,
    parse: (given) => actionCommand({ type: 'wait', forMs: parseTime(given, given.words) }),
    print: printAction('wait', ({ forMs }) => [`${forMs}ms`]),
  },
];

function isOnly(word: string, { words }: Arguments): boolean {
  return words.length === 1 && words.every(isWord(word));
}

/** `drop 10%` and `duplicate 5 on 1>2` set the quality of links. */
function namesMessage(words: readonly Word[]): boolean {
  return !words.some(isOn) && words.some(({ text }) => /[a-z>→]/i.test(text));
}

/** `100`, `100ms` or `100 ms`. */
function parseTime(given: Arguments, words: readonly Word[]): number {
  const ms = parseDuration(
    given,
    words.filter((word, at) => at !== 1 || !isWord('ms')(word)),
  );
  if (ms < 0.001) throw usageError(given, 'needs at least 0.001 ms');
  return ms;
}

/** The parts of a record for a command on one message. */
function onMessage(verb: Verb): Omit<CommandRecord, 'name' | 'usage' | 'example' | 'summary'> {
  return {
    ...common,
    options: messageOptions,
    parse: (given) => parseMessage(verb, given),
    print: printMessage(verb),
    complete: (typing) => offerMessages(verb, typing),
  };
}

function parseMessage(type: Verb, given: Arguments): Command {
  const { words } = given;
  const by = type === 'deliver' || type === 'hold' ? -1 : words.findIndex(isWord('by'));
  const choice = parseChoice(given, by < 0 ? words : words.slice(0, by));
  if (type !== 'delay' && type !== 'duplicate') {
    if (by >= 0) passOver(given, words.slice(by));
    return { type: 'message', choice, change: { type } };
  }
  if (by < 0 && type === 'delay') throw usageError(given, 'needs “by” and milliseconds');
  return {
    type: 'message',
    choice,
    change: { type, byMs: by < 0 ? COPY_AFTER_MS : parseTime(given, words.slice(by + 1)) },
  };
}

function printMessage(verb: Verb): Printer {
  return printType('message', ({ choice, change }) => {
    if (change.type !== verb) return undefined;
    const byMs = 'byMs' in change && (verb === 'delay' || change.byMs !== COPY_AFTER_MS) ? change.byMs : undefined;
    return [printChoice(choice), ...printOption('by', byMs)];
  });
}

/** Offers the messages whose name fits each typed word. */
function offerMessages(verb: Verb, typing: Typing): readonly Completion[] {
  const { view, named, typed } = typing;
  if (view === undefined) return [];
  const isByHand = view.world.byHand === true;
  const hasAll = isByHand && named.length === 0 && (verb === 'deliver' || verb === 'drop');
  const begun = [...named, typed.toLowerCase()].map((word) => word.replaceAll('-', ''));
  const offers = listChoosable(view)
    .filter(({ isHeld }) =>
      isHeld === true ? verb !== 'hold' && verb !== 'delay' : verb !== (isByHand ? 'delay' : 'deliver'),
    )
    .slice(0, MAX_OFFERED)
    .map((one) => ({ label: printChoice(choiceOf(one, view)), detail: describeCarried(one) }))
    .filter(({ label }) => begun.every((word) => ` ${label.toLowerCase()}`.includes(` ${word}`)))
    .filter(({ label }) => label.toLowerCase() !== begun.join(' ').trim())
    .map(({ label, detail }) => ({ line: `${verb} ${label}${verb === 'delay' ? ' by ' : ''}`, label, detail }));
  return [...(hasAll ? offerWords(typing, [['all', 'all that are not held']]) : []), ...offers];
}
