import { capitalize } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { describeAction } from '../../../core/timeline/describe/describe-action.ts';
import { entryRange } from '../../../core/timeline/describe/words.ts';
import type { TimelineEvent } from '../../../core/timeline/events/event.ts';
import type { Action } from '../../../core/run/action.ts';
import { sidesOf } from '../../../core/run/links.ts';
import type { RunConfig } from '../../../core/run/run.ts';
import { changeWorld, initialWorld, MAX_DRIFT_PPM, type World } from '../../../core/run/world.ts';
import { isUnknownEntry } from '../program/infer-state.ts';
import { nameRpc } from '../program/rpc.ts';
import { sendsOf, type Step } from '../program/step.ts';
import type { Finding } from '../rules/exam-rules.ts';
import { MessageSentences } from './message-sentences.ts';
import { addSentence, type Sentence, formatSentence } from './sentences.ts';
import { holdSentences } from './hold-sentences.ts';
import { originSentences, precedes, serviceSentences } from './step-sentences.ts';

/** One thing that happens on the way to a failure. */
export interface FailureStep {
  readonly atUs: number;
  readonly node?: NodeId;
  readonly text: string;
}

/** Tells a play in few sentences: the faults, and what the nodes decide. */
export function tellSteps(
  config: RunConfig,
  events: readonly TimelineEvent[],
  steps: readonly Step[],
  {
    origin,
    stuck,
    clues,
    isPartial,
  }: Pick<Finding, 'origin' | 'stuck' | 'clues'> & { readonly isPartial?: boolean | undefined } = {},
): readonly FailureStep[] {
  const messages = new MessageSentences(steps, stuck);
  const sentences: Sentence[] = [];
  const shownLogs = momentsOf(steps.filter(({ showsLog }) => showsLog));
  const restarts = momentsOf(steps.filter(({ input, atUs }) => input.type === 'start' && atUs > 0));
  let hasToldClocks = false;
  let world = initialWorld(config);
  const origins = originSentences(steps, origin, clues?.place);
  const waiting = [
    ...origins.filter(({ isAtEnd }) => isAtEnd !== true),
    ...(isPartial === true ? steps.flatMap(serviceSentences) : []),
    ...holdSentences(steps),
    ...origins.filter(({ isAtEnd }) => isAtEnd === true),
  ].sort((one, other) => one.step.atUs - other.step.atUs);
  for (const [place, timed] of events.entries()) {
    for (; waiting[0] !== undefined && precedes(waiting[0], timed); waiting.shift()) {
      addSentence(sentences, waiting[0].sentence);
    }
    const { atUs, event } = timed;
    const moment = `${timed.actor}/${atUs}`;
    const told = shownLogs.has(moment) ? sentenceAt(events, place, restarts.has(moment)) : sentenceWithoutLog(timed);
    let sentence = isPartial === true && event.type !== 'became-leader' ? undefined : told;
    if (event.type === 'action') {
      world = changeWorld(world, event.action, atUs);
      // A split spares the links on which a message is held, because a cut would lose it.
      const blocked = event.action.type === 'cut' ? messages.blockedLinks(events.slice(place + 1)) : [];
      sentence = sentenceOfAction(atUs, event.action, world, blocked);
    }
    if (
      event.type === 'action' &&
      event.action.type === 'set-clock' &&
      event.action.driftPpm < -MAX_DRIFT_PPM &&
      !hasToldClocks
    ) {
      hasToldClocks = true;
      sentence = { atUs, nodes: [], rest: 'From here on, the exam holds clocks to choose who times out.' };
    }
    if (event.type === 'action' && event.action.type === 'crash') {
      const { node } = event.action;
      const [sent] = steps
        .filter((step) => step.isCutShort && step.node === node && step.atUs === atUs - 1)
        .flatMap(sendsOf);
      if (sent !== undefined) {
        addSentence(sentences, {
          atUs,
          nodes: [node],
          verb: ['sends', 'send'],
          rest: `${nameRpc(sent.rpc)} to ${sent.to}`,
        });
      }
    }
    sentence ??= messages.see(timed);
    if (sentence !== undefined) addSentence(sentences, sentence);
  }
  for (const { sentence } of waiting) addSentence(sentences, sentence);
  return sentences.map((sentence) => ({
    atUs: sentence.atUs,
    text: formatSentence(sentence),
    ...(sentence.nodes[0] !== undefined && { node: sentence.nodes[0] }),
  }));
}

function momentsOf(steps: readonly Step[]): ReadonlySet<string> {
  return new Set(steps.map(({ node, atUs }) => `${node}/${atUs}`));
}

function sentenceAt(events: readonly TimelineEvent[], place: number, isRestart: boolean): Sentence | undefined {
  const timed = events[place];
  if (timed === undefined || keptTail(events[place - 1], timed) !== undefined) return undefined;
  const sentence = keptTail(timed, events[place + 1]) ?? sentenceOf(timed);
  // If a restart brings other entries than the events have saved, the timeline can show that only as an append.
  const isReadBack = isRestart && timed.event.type === 'entries-appended';
  return sentence && isReadBack ? { ...sentence, verb: ['comes back with', 'come back with'] } : sentence;
}

/** An inferred log is the one that a correct node would have. Only the messages behind it are facts. */
function sentenceWithoutLog(timed: TimelineEvent): Sentence | undefined {
  const { event } = timed;
  if (event.type === 'entries-truncated') return undefined;
  if (event.type !== 'entries-appended') return sentenceOf(timed);
  const entries = event.entries.filter((entry) => !isUnknownEntry(entry));
  const sentence = sentenceOf({ ...timed, event: { ...event, entries } });
  return (
    sentence && { ...sentence, verb: event.from === undefined ? ['sends', 'send'] : ['acknowledges', 'acknowledge'] }
  );
}

/** Events can change only the end of a log. So for an entry that is overwritten in place, they drop its tail and append it again. */
function keptTail(cut: TimelineEvent | undefined, next: TimelineEvent | undefined): Sentence | undefined {
  if (cut?.event.type !== 'entries-truncated' || next?.event.type !== 'entries-appended') return undefined;
  const { fromIndex, lastIndex } = cut.event;
  const { entries } = next.event;
  const older = entries.find(({ term }, place) => term < (entries[place - 1]?.term ?? 0));
  if (older === undefined || cut.actor !== next.actor || entries.at(-1)?.index !== lastIndex) return undefined;
  const rest = `${entryRange(fromIndex, older.index - 1)}, but not ${entryRange(older.index, lastIndex)}`;
  return { atUs: cut.atUs, nodes: [cut.actor], verb: ['replaces', 'replace'], rest };
}

function sentenceOf({ atUs, actor, event }: TimelineEvent): Sentence | undefined {
  const does = (one: string, many: string, rest: string, range?: Sentence['range']): Sentence => ({
    atUs,
    nodes: [actor],
    verb: [one, many],
    rest,
    ...(range && { range }),
  });
  switch (event.type) {
    case 'became-candidate':
      return does('asks', 'ask', `for votes in term ${event.term}`);
    case 'vote-cast':
      return does('votes', 'vote', `for ${event.candidate}`);
    case 'became-leader':
      return does('leads', 'lead', `term ${event.term}`);
    case 'entries-appended': {
      const [first, last] = [event.entries[0], event.entries.at(-1)];
      if (first === undefined || last === undefined) return undefined;
      const terms = first.term === last.term ? ` of term ${first.term}` : ` of terms ${first.term} to ${last.term}`;
      return event.from === undefined
        ? does('appends', 'append', terms, [first.index, last.index])
        : { ...does('stores', 'store', terms, [first.index, last.index]), independentAmong: 'followers' };
    }
    case 'entries-truncated':
      return { ...does('drops', 'drop', '', [event.fromIndex, event.lastIndex]), independentAmong: 'followers' };
    case 'commit-advanced':
      return event.rule === 'commit-majority'
        ? does('commits', 'commit', '', [event.from + 1, event.commitIndex])
        : undefined;
    case 'snapshot-taken':
      return does('takes', 'take', `a snapshot up to entry ${event.index}`);
    case 'snapshot-installed':
      return does('installs', 'install', `a snapshot up to entry ${event.index}`);
    default:
      return undefined;
  }
}

function sentenceOfAction(
  atUs: number,
  action: Action,
  world: World,
  blocked: readonly string[],
): Sentence | undefined {
  const says = (rest: string, topic?: string): Sentence => ({
    atUs,
    nodes: [],
    rest,
    ...(topic !== undefined && { topic }),
  });
  const does = (node: NodeId, one: string, many: string, rest = ''): Sentence => ({
    atUs,
    nodes: [node],
    verb: [one, many],
    rest,
  });
  const plain = (): Sentence => says(`${capitalize(describeAction(action))}.`);
  switch (action.type) {
    case 'request':
    case 'snapshot':
    case 'set-disk':
    case 'set-service':
    case 'change-message':
      return undefined;
    case 'kill':
      return does(action.node, 'crashes', 'crash');
    case 'crash':
      return does(action.node, 'crashes', 'crash', 'during a save');
    case 'revive':
      return does(action.node, 'starts', 'start', 'again');
    case 'restart':
      return does(action.node, 'crashes and starts', 'crash and start', 'again');
    case 'set-clock':
      // Stopped clocks are told once. The next step shows which node times out.
      return action.driftPpm === 0 || action.driftPpm < -MAX_DRIFT_PPM ? undefined : plain();
    case 'split':
    case 'cut':
    case 'heal':
    case 'isolate': {
      const back = (key: string): string => key.split('>').reverse().join('>');
      const closed = new Set([...world.cuts, ...blocked]);
      const bothWays = new Set([...closed].filter((key) => closed.has(back(key))));
      const sides = sidesOf({ nodes: world.nodes, cuts: bothWays });
      if (world.cuts.size === 0) return says('All nodes reach each other.', 'links');
      if (sides.length === 1 && action.type !== 'cut') return plain();
      if (sides.length === 1) {
        return says(`Only these links are cut: ${[...world.cuts].join(', ').replaceAll('>', '→')}.`, 'links');
      }
      return says(`The network is split: ${sides.map((side) => side.toSorted().join(' ')).join(' | ')}.`, 'links');
    }
    default:
      return plain();
  }
}
