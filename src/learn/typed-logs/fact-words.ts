import { majorityOf } from '../../core/base/majority.ts';
import { listed, pluralize } from '../../core/base/text.ts';
import { commitsTooMuch } from './commit-leaders.ts';
import type { FactFlaw, Obstacle } from './fact-flaws.ts';
import type { History } from './history.ts';
import { logsOf, nameNodes, type TypedLogs } from './typed-logs.ts';
import { countSafe } from './safety.ts';

/** The kinds of facts that the typed logs state, such as "the leader and the current terms". */
export function nameFacts({ nodes }: TypedLogs, word: 'and' | 'or' = 'and'): string {
  const kinds = [
    ['the leader', 'the leaders', nodes.filter(({ isLeader = false }) => isLeader)],
    ['the current term', 'the current terms', nodes.filter(({ term }) => term !== undefined)],
    ['the commit index', 'the commit indexes', nodes.filter(({ commitIndex }) => commitIndex !== undefined)],
  ] as const;
  return listed(
    kinds.flatMap(([one, many, { length }]) => (length === 0 ? [] : [length === 1 ? one : many])),
    word,
  );
}

/** Says how the history ends in the facts. */
export function tellFacts({ nodes }: TypedLogs, history: History): readonly string[] {
  const newest = history.at(-1)?.term;
  const sentences = nodes.flatMap(({ name, isLeader = false, isDown, term = 0 }, node) => {
    if (!isLeader) {
      const isReached = term === 0 || history.some((step) => step.term === term);
      return isReached ? [] : [`${name} reaches term ${term} in an election without a winner.`];
    }
    const led = lastTermLed(history, node);
    if (isDown) return [`${name} leads term ${led} until it goes down.`];
    return led === newest
      ? [`${name} still leads term ${led}.`]
      : [`${name} is a deposed leader: it still leads term ${led}, and has not heard of term ${newest}.`];
  });
  return nodes.some(({ commitIndex }) => commitIndex !== undefined)
    ? [
        ...sentences,
        ...history
          .filter((step) => commitsTooMuch({ nodes }, step))
          .map(({ leader, commits, term }) => {
            const { name, commitIndex } = nodes[leader] ?? {};
            return `In this history ${name} commits up to entry ${commits} in term ${term}, so its commit index ${commitIndex} needs a restart.`;
          }),
        'Each node learns of the commits up to its commit index. That it learns of no more is not checked.',
      ]
    : sentences;
}

function lastTermLed(history: History, node: number): number {
  return history.reduce((last, { leader, term }) => (leader === node ? term : last), 0);
}

/** A headline about a stated leader that makes a safe entry unsafe as soon as it appends another (Figure 8). */
export function tellThreat(typedLogs: TypedLogs, history: History, safe: number): string | undefined {
  for (const [node, { name, log = [], isLeader = false, isDown }] of typedLogs.nodes.entries()) {
    if (!isLeader || isDown) continue;
    const left = countSafe(logsOf(typedLogs).with(node, [...log, lastTermLed(history, node)]));
    if (left < safe) return `Entry ${left + 1} can still be lost if ${name} takes a write`;
  }
  return undefined;
}

export function tellFactFlaw(typedLogs: TypedLogs, flaw: FactFlaw): readonly string[] {
  const { nodes } = typedLogs;
  const { name, log = [], term, commitIndex } = nodes[flaw.node] ?? {};
  switch (flaw.type) {
    case 'leads-term-zero':
      return [`${name} cannot lead term 0, because the first election is for term 1.`];
    case 'commit-beyond-log':
      return [`${name} has the commit index ${commitIndex}, but its log has no entry ${commitIndex}.`];
    case 'term-above-max':
      return [`${name} is in term ${term}, but the highest allowed term is ${flaw.maxTerm}.`];
    case 'term-behind-log':
      return [
        `${name} is in term ${term}, but its entry ${flaw.entry.index} has the term ${log[flaw.entry.index - 1]}.`,
        'A node takes the term of a leader before it takes its entries (§5.1).',
      ];
    case 'two-leaders':
      return [
        `${nameNodes(typedLogs, [flaw.node, flaw.other])} both lead term ${flaw.term}.`,
        'A term has at most one leader (Election Safety, §5.2).',
      ];
    case 'term-on-minority':
      return [
        `${name} needed ${pluralize(majorityOf(nodes.length), 'vote')} to lead term ${flaw.term}.`,
        tellAbsent(typedLogs, flaw.absent, flaw.term),
      ];
    case 'leader-lacks-entry':
      return [
        `${nameNodes(typedLogs, [flaw.entry.node])} has entry ${flaw.entry.index} of term ${flaw.term}, and ${name} lacks it.`,
        'A leader has all entries of its own term (Leader Append-Only, §5.3).',
      ];
    case 'commits-differ':
      return [
        `${nameNodes(typedLogs, [flaw.node, flaw.entry.node])} have committed different entries at index ${flaw.entry.index}.`,
        'Only one entry is ever committed at an index (State Machine Safety, §5.4.3).',
      ];
    case 'not-committed':
      return [
        `${name} has the commit index ${commitIndex}, but entry ${commitIndex} of term ${log[flaw.entry.index - 1]} was not committed in that term.`,
        tellObstacle(typedLogs, flaw.obstacle),
        `A later leader commits it only with an entry of its own term (§5.4.2), and ${name} can know of no such commit.`,
      ];
  }
}

export function tellAbsent(typedLogs: TypedLogs, absent: readonly number[], term: number): string {
  return `${nameNodes(typedLogs, absent)} ${absent.length === 1 ? 'has' : 'have'} not reached term ${term}, and so did not vote in it.`;
}

function tellObstacle({ nodes }: TypedLogs, obstacle: Obstacle): string {
  if (obstacle.type === 'minority') {
    return `It is on at most ${obstacle.copies} of the ${nodes.length} nodes, which is no majority.`;
  }
  const { name, commitIndex } = nodes[obstacle.other] ?? {};
  return obstacle.type === 'later-term'
    ? `The log of ${name} shows that the leader of term ${obstacle.term} was elected without it (Leader Completeness, §5.4).`
    : `${name} leads that term, and has only the commit index ${commitIndex}.`;
}
