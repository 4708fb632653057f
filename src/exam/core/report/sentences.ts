import { listed } from '../../../core/base/text.ts';
import type { NodeId } from '../../../core/raft/types.ts';
import { entryRange } from '../../../core/timeline/describe/words.ts';

/** A sentence of a report whose subjects can be joined with those of the next one: "n2 and n3 store entry 1". */
export interface Sentence {
  readonly atUs: number;
  readonly nodes: readonly NodeId[];
  /** Follows the verb. Without a verb it is the whole sentence. */
  readonly rest: string;
  readonly verb?: readonly [one: string, many: string];
  /** A later sentence with the same topic replaces this one, if nothing happens in between. */
  readonly topic?: string;
  readonly range?: readonly [from: number, to: number];
  /** Sentences of one kind do not cause each other, unless they have a node in common. */
  readonly independentAmong?: 'followers' | 'messages';
}

/** A sentence has one time, so its subjects must act at about that time. */
const MAX_JOINED_US = 50_000;

/** Joins the sentence with an earlier one if it can. It never moves before a sentence that may have caused it. */
export function addSentence(sentences: Sentence[], sentence: Sentence): void {
  if (sentence.topic !== undefined && sentences.at(-1)?.topic === sentence.topic) sentences.pop();
  for (let place = sentences.length - 1; place >= 0; place -= 1) {
    const other = sentences[place];
    if (other === undefined) break;
    const joined = join(other, sentence);
    if (joined !== undefined) {
      const later = sentences.splice(place).slice(1);
      addSentence(sentences, joined);
      sentences.push(...later);
      return;
    }
    if (
      sentence.independentAmong === undefined ||
      sentence.independentAmong !== other.independentAmong ||
      shareNode(other, sentence)
    ) {
      break;
    }
  }
  sentences.push(sentence);
}

function shareNode(one: Sentence, other: Sentence): boolean {
  return one.nodes.some((node) => other.nodes.includes(node));
}

/** Other nodes do exactly the same, or the same nodes go on with the next entries. */
function join(first: Sentence, next: Sentence): Sentence | undefined {
  if (first.verb?.[0] !== next.verb?.[0] || first.rest !== next.rest) return undefined;
  if (String(first.range) === String(next.range) && !shareNode(first, next)) {
    if (next.nodes.length > 0 && next.atUs - first.atUs > MAX_JOINED_US) return undefined;
    return { ...first, nodes: [...first.nodes, ...next.nodes].sort() };
  }
  if (first.range === undefined || next.range?.[0] !== first.range[1] + 1) return undefined;
  return String(first.nodes) === String(next.nodes) ? { ...first, range: [first.range[0], next.range[1]] } : undefined;
}

export function formatSentence({ nodes, verb, rest, range }: Sentence): string {
  if (verb === undefined) return rest;
  const object = range === undefined ? rest : `${entryRange(...range)}${rest}`;
  return `${listed(nodes)} ${verb[nodes.length === 1 ? 0 : 1]}${object === '' ? '' : ' '}${object}.`;
}
