import { capitalize, countOf } from '../../../core/base/text.ts';
import type { SabotageName } from '../../../core/raft/rules.ts';
import { describeOperation, nameMessage, nounOf } from '../../../core/timeline/describe/describe-message.ts';
import { entryRange } from '../../../core/timeline/describe/words.ts';
import type { AnyMessage } from '../../../core/timeline/events/event.ts';
import { isNoise } from '../../../core/timeline/view/step.ts';
import { lastIndexOf } from '../../../core/timeline/view/view.ts';
import { describeChange } from '../../../core/timeline/describe/describe-membership.ts';
import { findSabotage } from '../decisions/broken-rules.ts';
import type { Decision, IndexRange, Input, DecisionVerdict } from '../decisions/decision.ts';
import { findEvent, findValues } from '../decisions/verdict.ts';
import { describeOnScreen } from '../names/event-words.ts';
import { type CheckSentence, wordCheck } from './checks/check-sentence.ts';
import { explainRepeats, wordDifference, wordEffects } from './effect-words.ts';
import { thirdPerson, type Voice } from './voice.ts';
import type { Source } from './wording.ts';

export interface DecisionWords {
  readonly title: string;
  /** The message with its fields by the paper's names, the timer or the disk write. */
  readonly input: string | undefined;
  readonly checks: readonly (CheckSentence & {
    /** In a turn with several inputs: the input whose checks begin here. */
    readonly heading: string | undefined;
    readonly isDeciding: boolean;
    /** The demonstration of what goes wrong without this rule. */
    readonly sabotage: SabotageName | undefined;
  })[];
  readonly effects: readonly string[];
  /** The difference between this decision and Figure 2. */
  readonly difference: string | undefined;
  /** Says that checks are missing. */
  readonly gap: string | undefined;
}

/** A batch can have thousands of checks and effects. */
const MAX_TOLD_CHECKS = 40;
const MAX_TOLD_EFFECTS = 12;

/** The `voice` is that of the checks and effects. */
export function wordDecision(
  decision: Decision,
  { provenance, config }: Source,
  isFile: boolean,
  voice = thirdPerson,
): DecisionWords {
  const { events, verdict, before } = decision;
  const tellEvent = (place: number): string => {
    const timed = events[place];
    // The view before the turn is the view before its first event only, but it has all messages that the turn receives.
    const context = timed?.event.type === 'message-received' ? before : undefined;
    const wording = { isFile, isReal: provenance.origin === 'real', before: context };
    return timed === undefined ? '' : describeOnScreen(timed, wording).text.replace(/\.$/, '');
  };
  const tellInput = (input: Input): string | undefined => wordInput(decision, input, provenance.origin === 'program');
  const further = decision.checks.length - MAX_TOLD_CHECKS;
  const common = {
    input: tellInput(decision.input),
    checks: wordChecks(decision, tellInput, voice),
    gap:
      further > 0 ? `These are the first ${MAX_TOLD_CHECKS} of ${countOf(decision.checks.length)} checks.` : undefined,
  };
  if (verdict === 'unrecorded' || verdict === 'other-input') {
    const notable = events.flatMap(({ event }, place) => (isNoise(event, before) ? [] : place));
    // A real node may have recorded checks that were lost on the way, or left out of a file.
    const lack =
      provenance.origin === 'real' ? 'This page has no checks for this turn' : 'No checks were recorded here';
    const [first = 0, ...others] = notable.length === 0 ? events.keys() : notable;
    return {
      ...common,
      title: tellEvent(first),
      effects: limitEffects(others, (place) => `${tellEvent(place)}.`),
      difference: undefined,
      ...(verdict === 'unrecorded' && { gap: `${lack}, so these are only its events.` }),
    };
  }
  const effects = wordEffects(decision, (place) => `${tellEvent(place)}.`, voice);
  return {
    ...common,
    title: `${decision.turn.node} ${wordVerdict(decision, verdict)}`,
    effects: [...limitEffects(effects, String), ...(config.plainReplication === true ? explainRepeats(decision) : [])],
    difference: wordDifference(decision),
  };
}

function limitEffects<Told>(all: readonly Told[], tell: (one: Told) => string): readonly string[] {
  const further = all.length - MAX_TOLD_EFFECTS;
  const told = all.slice(0, MAX_TOLD_EFFECTS).map((one) => tell(one));
  return further > 0 ? [...told, `Further effects: ${countOf(further)}.`] : told;
}

function wordChecks(
  { checks, deciding, inputs, verdict, before }: Decision,
  tellInput: (input: Input) => string | undefined,
  voice: Voice,
): DecisionWords['checks'] {
  // With the intact rule the node would have acted differently, so a broken check is the deciding one.
  const main = checks.find(({ demanded }) => demanded !== undefined) ?? deciding;
  return checks.slice(0, MAX_TOLD_CHECKS).map((check, place) => {
    const input = inputs[check.input ?? -1];
    const isFirst = verdict === 'several-inputs' && (place === 0 || checks[place - 1]?.input !== check.input);
    return {
      ...wordCheck(check, voice),
      heading: isFirst
        ? input === undefined
          ? 'At the end of the turn'
          : (tellInput(input) ?? 'Another input')
        : undefined,
      isDeciding: check === main,
      sabotage: check === main ? findSabotage(check, before.sabotages) : undefined,
    };
  });
}

const rangeOf = (range: IndexRange | undefined): string =>
  range === undefined ? 'entries' : entryRange(range.first, range.last);

/** The verdict as the predicate of a sentence about its node. */
function wordVerdict(
  { turn, inputs, input, events, after, checks, deciding, effects }: Decision,
  verdict: Exclude<DecisionVerdict, 'unrecorded' | 'other-input'>,
): string {
  const { from, message } = input.type === 'message' ? input : { from: turn.node, message: undefined };
  const { term = 0, commitIndex = 0 } = after.nodes[turn.node] ?? {};
  const saved = effects.find((effect) => effect.type === 'save')?.entries;
  const rangeFor = (type: 'commit' | 'delete'): string =>
    rangeOf(effects.flatMap((effect) => (effect.type === type ? effect : []))[0]);
  const isFromClient = message?.type === 'client-request' || message?.type === 'client-read';
  const theirs = message === undefined || isFromClient ? 'the request' : `${from}’s ${nameReceived(message)}`;
  const uncommitted = findValues(checks, 'replicas')?.index ?? commitIndex + 1;
  const action = input.type === 'action' ? input.action : undefined;
  const task = action?.type === 'change-membership' ? describeChange(action.change) : 'change the members';
  const transfer = findEvent(events, 'transfer-refused') ?? findEvent(events, 'transfer-started');
  const target = (transfer ?? findValues(checks, 'target-caught-up'))?.to;
  const { reads = 1 } = findEvent(events, 'reads-ready') ?? {};
  const theReads = reads === 1 ? 'the read' : `${countOf(reads)} reads`;
  // On a fast network the replies arrive together, so most wins and commits happen in a batch.
  const win = findEvent(events, 'became-leader');
  const commit = findEvent(events, 'commit-advanced') ? `, and commits ${rangeFor('commit')}` : '';
  const outcome = win === undefined ? commit : `, and wins term ${win.term}`;
  const words: Readonly<Record<typeof verdict, string>> = {
    'several-inputs': `handles ${inputs.length} inputs in one turn${outcome}`,
    starts: 'starts from its disk',
    halts: 'halts',
    ignores: `ignores ${theirs}`,
    'adopts-term': `learns of term ${term}`,
    'learns-removal': 'hears that it was removed',
    'grants-vote': `votes for ${from}`,
    'refuses-vote': `refuses its vote to ${from}`,
    'grants-pre-vote': `would vote for ${from}`,
    'refuses-pre-vote': `would not vote for ${from}`,
    'lacks-votes': `counts ${theirs}`,
    wins: `wins term ${term}`,
    'starts-pre-vote': `asks whether it would win term ${term + 1}`,
    'starts-election': `starts an election for term ${term}`,
    'stays-out': 'starts no election',
    'accepts-heartbeat': `accepts ${theirs}`,
    'accepts-entries': `appends ${rangeOf(saved)}`,
    'replaces-entries': `replaces its ${rangeFor('delete')}`,
    'has-entries': `already has ${theirs}`,
    'refuses-append': `refuses ${theirs}`,
    'learns-nothing': `learns nothing new about ${from}’s log`,
    'notes-match': `raises ${from}’s matchIndex`,
    commits: `commits ${rangeFor('commit')}`,
    'does-not-commit': deciding?.kind === 'replicas' ? 'commits nothing yet' : `does not commit entry ${uncommitted}`,
    'goes-back': `goes back in its log for ${from}`,
    'refuses-snapshot': `refuses ${from}’s snapshot`,
    'keeps-chunk': `keeps a chunk of ${from}’s snapshot`,
    'installs-snapshot': `installs ${from}’s snapshot`,
    'continues-snapshot': `continues the snapshot for ${from}`,
    'sends-heartbeats': effects.some(({ type }) => type === 'send')
      ? 'sends heartbeats'
      : 'has no follower for a heartbeat',
    'steps-down': 'steps down',
    'has-saved': 'finishes a disk write',
    'appends-command': `appends the request as entry ${saved?.first}`,
    'forwards-request': 'forwards the request',
    'refuses-request': `refuses ${theirs}`,
    'passes-answer': 'passes the answer on to the client',
    'queues-read': 'needs a confirmation for the read',
    'counts-confirmation': `counts ${from}’s confirmation`,
    'keeps-read-waiting': 'keeps the read waiting',
    'confirms-read': `${findEvent(events, 'read-answered') ? 'answers' : 'confirms'} ${theReads}`,
    'answers-read': 'answers the read from its own store',
    'renews-lease': 'extends its lease',
    'takes-snapshot': 'takes a snapshot',
    'refuses-own-snapshot': 'takes no snapshot',
    'changes-members': 'appends a new configuration',
    'refuses-change': `refuses to ${task}`,
    'starts-transfer': `starts a transfer to ${target}`,
    'refuses-transfer': `refuses the transfer to ${target}`,
    'hands-over': `tells ${target} to start an election`,
    'ends-transfer': 'gives up the transfer',
  };
  return words[verdict];
}

function nameReceived(message: AnyMessage): string {
  if (message.type === 'request-vote-reply') return message.granted ? 'vote' : 'refusal';
  if (message.type === 'pre-vote-reply') return message.granted ? 'pre-vote' : 'refusal';
  if (message.type === 'append-entries-reply') return message.success ? 'reply' : 'refusal';
  return nounOf(message).name;
}

function wordInput(decision: Decision, input: Input, isProgram: boolean): string | undefined {
  switch (input.type) {
    case 'message':
      return wordMessage(input.message, input.from, isProgram);
    case 'election-timer':
      return input.isForced ? 'Its election timer was made to expire' : 'Its election timer has expired';
    case 'heartbeat-timer':
      return input.isForced ? 'Its heartbeat timer was made to expire' : 'Its heartbeat timer has expired';
    case 'request':
      return 'Request from a client';
    case 'wait':
      return 'Time has passed';
    case 'action': {
      const { action } = input;
      return `It is asked to ${action.type === 'transfer' ? `transfer its leadership to ${action.to}` : describeChange(action.change)}`;
    }
    case 'snapshot':
      return 'Its store has written a snapshot';
    case 'start':
      return wordDisk(decision, 'Its disk holds');
    case 'disk':
      return decision.verdict === 'unrecorded' ? 'Its disk confirms a write' : wordDisk(decision, 'Its disk confirms');
    case 'other':
      return undefined;
  }
}

function wordDisk({ turn, after }: Decision, opening: string): string | undefined {
  const node = after.nodes[turn.node];
  if (node === undefined) return undefined;
  const saved = node.unsynced.at(-1) ?? node.disk;
  const log = lastIndexOf(saved) === 0 ? 'an empty log' : `the log up to entry ${lastIndexOf(saved)}`;
  return `${opening}: currentTerm ${saved.term}, votedFor ${saved.votedFor ?? 'none'}, ${log}`;
}

function wordMessage(message: AnyMessage, from: string, isProgram: boolean): string {
  const say = (name: string, ...fields: readonly string[]): string => `${name}: ${fields.join(', ')}`;
  const term = 'term' in message ? `term ${message.term}` : '';
  const round = 'round' in message ? [`round ${message.round}`] : [];
  const replyTo = (name: string): string => `${name} reply from ${from}`;
  switch (message.type) {
    case 'request-vote':
    case 'pre-vote': {
      const name = message.type === 'pre-vote' ? 'PreVote' : 'RequestVote';
      return say(
        `${name} from ${from}`,
        term,
        `lastLogIndex ${message.lastLogIndex}`,
        `lastLogTerm ${message.lastLogTerm}`,
      );
    }
    case 'request-vote-reply':
    case 'pre-vote-reply':
      return say(
        replyTo(message.type === 'pre-vote-reply' ? 'PreVote' : 'RequestVote'),
        term,
        `voteGranted ${message.granted}`,
      );
    case 'append-entries': {
      const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
      const content = entries.length === 0 ? 'no entries' : nameMessage(message);
      const fields = [
        `prevLogIndex ${prevLogIndex}`,
        `prevLogTerm ${prevLogTerm}`,
        content,
        // A trace that leaves it out is read as 0.
        ...(isProgram && leaderCommit === 0 ? [] : [`leaderCommit ${leaderCommit}`]),
      ];
      return say(`AppendEntries from ${from}`, term, ...fields, ...round);
    }
    case 'append-entries-reply':
      return say(
        replyTo('AppendEntries'),
        term,
        `success ${message.success}`,
        ...(message.success && message.matchIndex > 0 ? [`up to entry ${message.matchIndex}`] : []),
        ...round,
      );
    case 'install-snapshot': {
      const { lastIndex, lastTerm, offset, done } = message;
      const fields = [
        `lastIncludedIndex ${lastIndex}`,
        `lastIncludedTerm ${lastTerm}`,
        `offset ${offset}`,
        `done ${done}`,
      ];
      return say(`InstallSnapshot from ${from}`, term, ...fields);
    }
    case 'install-snapshot-reply':
      return say(
        replyTo('InstallSnapshot'),
        term,
        message.matchIndex > 0 ? `up to entry ${message.matchIndex}` : `next offset ${message.nextOffset}`,
      );
    case 'timeout-now':
      return say(`TimeoutNow from ${from}`, term);
    case 'client-request':
      return say(
        'Request from a client',
        'operation' in message.command ? describeOperation(message.command.operation) : 'open a session',
      );
    case 'client-read':
      return say('Request from a client', describeOperation({ type: 'get', key: message.key, mode: message.mode }));
    default:
      return `${capitalize(nameMessage(message))} from ${from}`;
  }
}
