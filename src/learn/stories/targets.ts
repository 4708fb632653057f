import { closestWord } from '../../core/base/closest-word.ts';
import { listed, oneLine } from '../../core/base/text.ts';
import { messageTypes } from '../../core/timeline/events/message-schema.ts';
import { entryAt, type View } from '../../core/timeline/view/view.ts';
import type { Target } from './picture.ts';

/** Reads an item of `point`: `n1`, `entry 2`, `entry 2 on n1 n2`, `request-vote` or `request-vote 3>1`. */
export function parseTarget(written: string): Target | { readonly error: string } {
  const target = findTarget(written);
  if (target !== undefined) return target;
  const respelt = written.replace(/^\S+/, (word) => closestWord(word, ['entry', ...messageTypes]) ?? word);
  const named = written.replace(/(?:^| on )[\d ]+$/, (nodes) => nodes.replaceAll(/\d+/g, 'n$&'));
  const meant = [written.toLowerCase(), respelt, named].find((guess) => findTarget(guess) !== undefined);
  const hint = meant === undefined ? 'Examples: n1, entry 2 on n1 n2, request-vote 3>1.' : `Did you mean ${meant}?`;
  return { error: `“${oneLine(written)}” is not a node, an entry or a message. ${hint}` };
}

function findTarget(written: string): Target | undefined {
  const text = written.replaceAll(/\s+/g, ' ').replaceAll(/\bs(?=\d)/gi, 'n');
  if (/^n[1-9]\d*$/.test(text)) return { type: 'node', node: text };
  const [, index, nodes] = /^entry ([1-9]\d*)(?: on (n\d+(?: n\d+)*))?$/.exec(text) ?? [];
  if (index !== undefined) return { type: 'entry', index: Number(index), ...(nodes && { nodes: nodes.split(' ') }) };
  const [, messageType = '', from, to] = /^([a-z-]+)(?: ([nc]?\d+) ?> ?([nc]?\d+))?$/.exec(text) ?? [];
  if (!messageTypes.includes(messageType)) return undefined;
  return { type: 'message', messageType, ...(from && to && { from: actorOf(from), to: actorOf(to) }) };
}

function actorOf(word: string): string {
  return word.replace(/^(?=\d)/, 'n');
}

/** Returns undefined if the target exists, and otherwise what was found, as a part of a sentence. */
export function describeAbsence(target: Target, view: View): string | undefined {
  if (target.type === 'message') {
    const { messageType, from, to } = target;
    const messages = [...view.messages.values()];
    const onLink = messages.filter((one) => from === undefined || (one.from === from && one.to === to));
    if (onLink.some(({ message }) => message.type === messageType)) return undefined;
    const names = new Set(messages.map((one) => `${one.message.type} ${one.from}>${one.to}`));
    return names.size === 0 ? 'no message is in flight' : `the messages in flight are ${oneLine(listed([...names]))}`;
  }
  const named = target.type === 'node' ? [target.node] : (target.nodes ?? []);
  const stranger = named.find((id) => !view.world.nodes.includes(id));
  if (stranger !== undefined) return `there is no node ${stranger}`;
  if (target.type === 'node') return undefined;
  const holders = Object.values(view.nodes).flatMap((node) => (entryAt(node, target.index) ? [node.id] : []));
  if (holders.length === 0) return `no node has entry ${target.index}`;
  return named.every((id) => holders.includes(id)) ? undefined : `entry ${target.index} is only on ${listed(holders)}`;
}
