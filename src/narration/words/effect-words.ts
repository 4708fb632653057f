import { listed } from '../../base/text.ts';
import { nameMessage } from '../../timeline/describe/describe-message.ts';
import { entryRange } from '../../timeline/describe/words.ts';
import type { ActorId, AnyMessage } from '../../timeline/events/event.ts';
import type { Decision, Effect, IndexRange } from '../decisions/decision.ts';
import { nameNodes } from '../names/node-names.ts';

type EffectOf<Type extends Effect['type']> = Effect & { readonly type: Type };

const rangeOf = ({ first, last }: IndexRange): string => entryRange(first, last);

/** Tells the effects in a few sentences: changes, writes and messages, other events, and the timer. */
export function wordEffects(decision: Decision, tellEvent: (place: number) => string): readonly string[] {
  const { effects, deciding, verdict } = decision;
  const all = <Type extends Effect['type']>(type: Type): readonly EffectOf<Type>[] =>
    effects.filter((effect): effect is EffectOf<Type> => effect.type === type);
  const [commit] = all('commit');
  const [apply] = all('apply');
  const isSameRange = commit !== undefined && apply !== undefined && rangeOf(commit) === rangeOf(apply);
  const changes = [
    ...all('role').map(({ role, term }) =>
      role === 'leader' ? `becomes the leader of term ${term}` : `becomes a ${role} in term ${term}`,
    ),
    ...all('delete').map((range) => `deletes ${rangeOf(range)}`),
    ...all('next-index').map(({ peer, from, to }) => `lowers ${peer}’s nextIndex from ${from} to ${to}`),
    ...all('commit').map((range) => `commits ${isSameRange ? 'and applies ' : ''}${rangeOf(range)}`),
    ...(isSameRange ? [] : all('apply').map((range) => `applies ${rangeOf(range)}`)),
  ];
  const waits = verdict === 'does-not-commit' && deciding?.kind === 'own-term';
  const sentences = [
    changes.length > 0 && `It ${listed(changes)}.`,
    waits && `It waits until a majority has an entry of term ${deciding.values.term}.`,
    ...wordOutput(decision, all('save')[0], all('send-after-save')[0], all('send')),
    ...all('event').map(({ place }) => tellEvent(place)),
  ].filter((sentence) => sentence !== false);
  return [...(sentences.length === 0 ? ['It saves and sends nothing.'] : sentences), ...all('timer').map(wordTimer)];
}

function wordOutput(
  { turn }: Decision,
  save: EffectOf<'save'> | undefined,
  later: EffectOf<'send-after-save'> | undefined,
  sends: readonly EffectOf<'send'>[],
): readonly string[] {
  const saved = save && `saves ${nameSaved(save, turn.node)}`;
  const sent = sends.length === 0 ? undefined : nameSends(sends);
  if (later !== undefined) {
    const answer = later.agrees === undefined ? 'answers' : `answers ${later.agrees ? 'yes' : 'no'}`;
    const then = later.messageType === 'request-vote' ? `asks ${nameNodes(later.to)} for votes` : answer;
    return [`It ${saved ?? 'waits for its disk'}, and then ${then}.`, ...(sent === undefined ? [] : [`It ${sent}.`])];
  }
  if (saved !== undefined && sent !== undefined) return [`It ${saved}, and meanwhile ${sent}.`];
  const only = saved ?? sent;
  return only === undefined ? [] : [`It ${only}.`];
}

function nameSaved({ term, vote, entries, snapshot }: EffectOf<'save'>, self: ActorId): string {
  const parts = [
    term !== undefined && 'the term',
    vote !== undefined && `its vote${vote === self ? ' for itself' : ''}`,
    entries !== undefined && rangeOf(entries),
    snapshot !== undefined && 'the snapshot',
  ];
  return listed(parts.filter((part) => part !== false));
}

/** More different messages than this are only counted. */
const MAX_NAMED_SENDS = 4;

function nameSends(sends: readonly EffectOf<'send'>[]): string {
  const receivers = new Map<string, Set<ActorId>>();
  for (const { to, message } of sends) {
    const name = nameSent(message);
    receivers.set(name, (receivers.get(name) ?? new Set<ActorId>()).add(to));
  }
  if (receivers.size > MAX_NAMED_SENDS) return `sends ${sends.length} messages`;
  const parts = [...receivers].map(([name, to]) => `${name} to ${nameReceivers([...to])}`);
  return `sends ${parts.join(', and ')}`;
}

function nameReceivers(receivers: readonly ActorId[]): string {
  if (!receivers.every((id) => id.startsWith('c')))
    return receivers.length > 4 ? `${receivers.length} others` : listed(receivers);
  return receivers.length === 1 ? 'the client' : `${receivers.length} clients`;
}

function nameSent(message: AnyMessage): string {
  if ('granted' in message) return message.granted ? 'its yes' : 'its no';
  if ('success' in message) return message.success ? 'its yes' : 'its no';
  return nameMessage(message);
}

function wordTimer({ restarts, isStopped }: EffectOf<'timer'>): string {
  if (isStopped) return `Its election timer would ${restarts ? '' : 'not '}restart, if it ran.`;
  return `Its election timer ${restarts ? 'restarts' : 'does not restart'}.`;
}
