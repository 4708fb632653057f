import { majorityOf } from '../../core/base/majority.ts';
import { listed, pluralize } from '../../core/base/text.ts';
import type { Analysis, Chance } from './analyze.ts';
import { nameFacts, tellAbsent, tellFactFlaw, tellFacts, tellThreat } from './fact-words.ts';
import { emptyLogs, type History, playHistory, type Step, votersIn, votersOf } from './history.ts';
import {
  beginsWith,
  countShared,
  type EntryPlace,
  hasFacts,
  type Log,
  logsOf,
  nameNodes,
  type TypedLogs,
  termsOf,
} from './typed-logs.ts';
import type { Possibility, Reason } from './possibility.ts';
import { findLoss } from './safety.ts';

export const ASSUMPTIONS =
  'Assumes Raft as in Figure 2: fixed members, no lost disk, and a leader stores an entry before it sends it.';

export interface Answer {
  readonly question: string;
  readonly title: string;
  readonly sentences: readonly string[];
}

export interface HistoryLine {
  readonly term: number;
  readonly text: string;
}

export interface ToldAnalysis {
  readonly headline: string;
  readonly possible: Answer & { readonly history: readonly HistoryLine[] };
  /** For a "no" that further nodes could change, because a quiz often shows only some logs of a cluster. */
  readonly sizeHint: string | undefined;
  /** Undefined where the analysis has no answer. */
  readonly winners: Answer | undefined;
  /** `unsafe` is the entry that the sentences name: of those that are not safe, the one with the most copies. */
  readonly safe: (Answer & { readonly unsafe: EntryPlace | undefined }) | undefined;
}

export function tellAnalysis(typedLogs: TypedLogs, { possibility, chances, safe }: Analysis): ToldAnalysis {
  const unsafe = safe === undefined ? undefined : findMostCopied(logsOf(typedLogs), safe);
  const threat =
    possibility.type === 'possible' && safe !== undefined
      ? tellThreat(typedLogs, possibility.history, safe)
      : undefined;
  const ofLogs = ({ title, sentences }: Omit<Answer, 'question'>, warning?: string): Omit<Answer, 'question'> => ({
    title,
    sentences: hasFacts(typedLogs)
      ? [
          ...sentences,
          `This answer is about new terms, and does not use ${nameFacts(typedLogs, 'or')}.`,
          ...(warning === undefined ? [] : [`${warning}.`]),
        ]
      : sentences,
  });
  return {
    sizeHint:
      possibility.type === 'impossible' && dependsOnSize(possibility.reason)
        ? `This answer is for a cluster of ${pluralize(typedLogs.nodes.length, 'node')}. If yours has more, add them, and mark their logs as unknown.`
        : undefined,
    headline: threat ?? headlineOf(typedLogs, possibility, safe, unsafe),
    possible: { question: 'Can this happen?', ...tellPossibility(typedLogs, possibility) },
    winners: chances && { question: 'Who can win the next election?', ...ofLogs(tellWinners(typedLogs, chances)) },
    safe:
      safe === undefined
        ? undefined
        : { question: 'Which entries are safe?', ...ofLogs(tellSafe(typedLogs, safe, unsafe), threat), unsafe },
  };
}

function dependsOnSize(reason: Reason): boolean {
  if (reason.type === 'not-newest-leader') return reason.cases.some((one) => dependsOnSize(one.reason));
  if (reason.type !== 'fact') return reason.type === 'too-few-votes';
  const { flaw } = reason;
  return flaw.type === 'term-on-minority' || (flaw.type === 'not-committed' && flaw.obstacle.type === 'minority');
}

function headlineOf(
  typedLogs: TypedLogs,
  possibility: Possibility,
  safe: number | undefined,
  unsafe: EntryPlace | undefined,
): string {
  const subject = hasFacts(typedLogs) ? 'this state' : 'these logs';
  if (possibility.type === 'impossible') {
    const { reason } = possibility;
    return reason.type === 'not-newest-leader'
      ? `${nameNodes(typedLogs, [reason.node])} cannot be the newest leader`
      : `Raft cannot produce ${subject}`;
  }
  if (possibility.type === 'undecided') return `Whether Raft can produce ${subject} is undecided`;
  const logs = logsOf(typedLogs);
  if (unsafe !== undefined && countCopies(logs, unsafe) >= majorityOf(logs.length)) {
    return `Entry ${unsafe.index} is on a majority, and can still be lost`;
  }
  if (safe === undefined || logs.every(({ length }) => length === 0)) return 'Raft can produce these logs';
  if (unsafe === undefined) return 'All entries are safe';
  return safe === 0
    ? 'No entry is safe yet'
    : `${nameEntries(1, safe, 'Entry', 'Entries')} ${safe === 1 ? 'is' : 'are'} safe`;
}

function nameEntries(from: number, to: number, one = 'entry', many = 'entries'): string {
  return from === to ? `${one} ${from}` : `${many} ${from} ${to === from + 1 ? 'and' : 'to'} ${to}`;
}

function tellPossibility(typedLogs: TypedLogs, possibility: Possibility): Omit<ToldAnalysis['possible'], 'question'> {
  switch (possibility.type) {
    case 'possible': {
      const { history } = possibility;
      if (history.length === 0) {
        return {
          title: 'Yes',
          sentences: ['Every cluster starts with empty logs.', ...tellFacts(typedLogs, history)],
          history: [],
        };
      }
      const lines = tellSteps(typedLogs, emptyLogs(typedLogs.nodes.length), history);
      const hasGaps = history.at(-1)?.term !== history.length;
      const sentences = [
        ...(hasGaps ? ['In the other terms, no election succeeds.'] : []),
        ...tellFacts(typedLogs, history),
      ];
      return { title: `Yes, with ${pluralize(history.length, 'election')}`, sentences, history: lines };
    }
    case 'impossible':
      return { title: 'No', sentences: tellReason(typedLogs, possibility.reason), history: [] };
    case 'undecided':
      return {
        title: 'Undecided',
        sentences: [
          hasFacts(typedLogs)
            ? `The search found no history with ${nameFacts(typedLogs)}, and no proof that there is none. State only the logs to get the answers for them.`
            : 'The search found no history, and no proof that there is none. A history would need entries that all nodes have lost again.',
        ],
        history: [],
      };
  }
}

function tellReason(typedLogs: TypedLogs, reason: Reason): readonly string[] {
  const logs = logsOf(typedLogs);
  const name = ({ node }: EntryPlace): string => nameNodes(typedLogs, [node]);
  const termOf = ({ node, index }: EntryPlace): number => logs[node]?.[index - 1] ?? 0;
  switch (reason.type) {
    case 'fact':
      return tellFactFlaw(typedLogs, reason.flaw);
    case 'not-newest-leader':
      return tellNotNewest(typedLogs, reason);
    case 'term-falls': {
      const [first, second] = reason.causes;
      return [
        `In the log of ${name(first)}, entry ${second.index} of term ${termOf(second)} follows an entry of term ${termOf(first)}.`,
        'Terms never fall in a log, because a leader appends entries of its own term, and holds none of a later one.',
      ];
    }
    case 'log-matching': {
      const [one, other, differing] = reason.causes;
      return [
        `${name(one)} and ${name(other)} both have entry ${one.index} of term ${termOf(one)}, but differ at entry ${differing.index}.`,
        'Logs that share an entry are the same up to it (Log Matching, §5.3).',
      ];
    }
    case 'term-starts-twice': {
      const [one, other] = reason.causes;
      return [
        `Term ${termOf(one)} starts at entry ${one.index} on ${name(one)}, and at entry ${other.index} on ${name(other)}.`,
        'A term has one leader, which never changes its entries. So the term starts at the same entry in every log.',
      ];
    }
    case 'above-max-term': {
      const [entry] = reason.causes;
      return [
        `Entry ${entry.index} of ${name(entry)} has the term ${termOf(entry)}, but the highest allowed term is ${reason.maxTerm}.`,
      ];
    }
    case 'too-few-votes': {
      const { term, entry, newer, absent, maxTerm } = reason;
      const before = { ...entry, index: entry.index - 1 };
      const log =
        before.index === 0 ? 'an empty log' : `a log that ended with entry ${before.index} of term ${termOf(before)}`;
      const entries = newer.map((one) => `entry ${one.index} of ${name(one)}`);
      return [
        `The leader of term ${term} was elected with ${log}, and needed ${pluralize(majorityOf(logs.length), 'vote')}.`,
        ...(absent.length === 0 ? [] : [tellAbsent(typedLogs, absent, term)]),
        ...(newer.length === 0
          ? []
          : [
              `By then at least ${newer.length} of the ${logs.length} nodes must have had a newer log, to account for ${listed(entries)}.`,
              'A node does not vote for a log that is behind its own (§5.4.1).',
            ]),
        ...(maxTerm === undefined ? [] : [`This proof assumes that no term is above ${maxTerm}.`]),
      ];
    }
  }
}

function tellNotNewest(
  typedLogs: TypedLogs,
  { node, cases, deposedTerm }: Extract<Reason, { type: 'not-newest-leader' }>,
): readonly string[] {
  const name = nameNodes(typedLogs, [node]);
  const supposed = cases.map(({ term, reason }) => {
    const told = tellReason(typedLogs, reason.type === 'too-few-votes' ? { ...reason, maxTerm: undefined } : reason);
    return `Suppose that it leads term ${term}, and no later term has a leader. ${told.join(' ')}`;
  });
  return [
    `${name} cannot be the newest leader, in any allowed term.`,
    ...supposed,
    deposedTerm === undefined
      ? 'To ask about a deposed leader, give its term.'
      : `It can be a deposed leader that has not heard of a later term. To see how, write “${name} (leader, term ${deposedTerm})”.`,
  ];
}

/** One line for each step. The steps must be possible. */
function tellSteps(typedLogs: TypedLogs, start: readonly Log[], history: History): readonly HistoryLine[] {
  const moments = playHistory(start, history) ?? [];
  return history.map((step, place) => ({ term: step.term, text: tellStep(typedLogs, step, moments[place] ?? []) }));
}

function tellStep(typedLogs: TypedLogs, step: Step, logs: readonly Log[]): string {
  const { term, leader, appends, copies, commits } = step;
  const voters = votersIn(logs, step).filter((node) => node !== leader);
  const before = logs[leader] ?? [];
  const own = [...before, ...Array.from({ length: appends }, () => term)];
  const wins =
    voters.length === 0
      ? 'wins with its own vote'
      : `wins with the ${voters.length === 1 ? 'vote' : 'votes'} of ${nameNodes(typedLogs, voters)}`;
  const appended = appends === 0 ? '' : `, and appends ${nameEntries(before.length + 1, own.length)}`;
  const receivers = new Map<string, number[]>();
  const overwritten: number[] = [];
  for (const [node, log] of logs.entries()) {
    const [shared, count] = [countShared(log, own), copies[node] ?? 0];
    if (node === leader || count <= shared) continue;
    const entries = nameEntries(shared + 1, count);
    receivers.set(entries, [...(receivers.get(entries) ?? []), node]);
    if (log.length > shared) overwritten.push(node);
  }
  const copied = [...receivers].map(([entries, nodes]) => {
    const isAppended = receivers.size === 1 && entries === nameEntries(before.length + 1, own.length);
    return `${isAppended ? (appends === 1 ? 'it' : 'them') : entries} to ${nodes.length === logs.length - 1 && nodes.length > 1 ? 'all others' : nameNodes(typedLogs, nodes)}`;
  });
  const copying =
    copied.length > 0 ? ` It copies ${copied.join(', and ')}.` : logs.length > 1 ? ' It copies nothing.' : '';
  const overwriting =
    overwritten.length === 0 ? '' : ` That overwrites entries of ${nameNodes(typedLogs, overwritten)}.`;
  const committing = commits === undefined ? '' : ` It commits up to entry ${commits}.`;
  return `${nameNodes(typedLogs, [leader])} ${wins}${appended}.${copying}${overwriting}${committing}`;
}

function tellWinners(typedLogs: TypedLogs, chances: readonly Chance[]): Omit<Answer, 'question'> {
  const { nodes } = typedLogs;
  const needed = majorityOf(nodes.length);
  const winners = chances.flatMap(({ canWin }, node) => (canWin ? [node] : []));
  if (winners.length === 0) {
    const running = nodes.filter(({ isDown }) => !isDown).length;
    return {
      title: 'No node',
      sentences: [
        `A winner needs ${pluralize(needed, 'vote')}, but only ${running} of ${nodes.length} nodes can vote.`,
      ],
    };
  }
  // Winners with the same voters have the same log.
  const byVoters = new Map<string, number[]>();
  for (const node of winners) {
    const key = chances[node]?.voters.join() ?? '';
    byVoters.set(key, [...(byVoters.get(key) ?? []), node]);
  }
  const running = nodes.filter(({ isDown }) => !isDown).length;
  const sentences = [...byVoters.values()].map((same) => {
    const voters = chances[same[0] ?? 0]?.voters ?? [];
    const others = same.length === 1 ? voters.filter((node) => node !== same[0]) : voters;
    const subject = same.length === 1 ? nameNodes(typedLogs, same) : `Each of ${nameNodes(typedLogs, same)}`;
    if (voters.length === running) return `${subject} gets ${running === 1 ? 'its own vote' : `all ${running} votes`}.`;
    return `${subject} gets the ${others.length === 1 ? 'vote' : 'votes'} of ${nameNodes(typedLogs, others)}${same.length === 1 ? ', and its own' : ''}.`;
  });
  const rule = `A winner needs ${pluralize(needed, 'vote')}. A node votes for a log that ends in a later term than its own, or in the same term and is at least as long.`;
  return { title: nameNodes(typedLogs, winners, 'or'), sentences: [...sentences, rule] };
}

function countCopies(logs: readonly Log[], { node, index }: EntryPlace): number {
  const prefix = logs[node]?.slice(0, index) ?? [];
  return logs.filter((log) => beginsWith(log, prefix)).length;
}

/** The entries that every later leader has. The most up-to-date log can win, so it has them. */
function safeLogOf(logs: readonly Log[], safe: number): Log {
  return logs.find((_, node) => votersOf(logs, node).length === logs.length)?.slice(0, safe) ?? [];
}

/** An entry with a safe index is still not safe if it differs from the one that the leaders have. */
export function isSafeEntry(typedLogs: TypedLogs, safe: number, { node, index }: EntryPlace): boolean {
  return index <= countShared(typedLogs.nodes[node]?.log ?? [], safeLogOf(logsOf(typedLogs), safe));
}

function findMostCopied(logs: readonly Log[], safe: number): EntryPlace | undefined {
  const kept = safeLogOf(logs, safe);
  const firsts = logs.flatMap((log, node) => {
    const index = countShared(log, kept) + 1;
    return index <= log.length ? [{ node, index }] : [];
  });
  return firsts.reduce<EntryPlace | undefined>(
    (best, one) => (best === undefined || countCopies(logs, one) > countCopies(logs, best) ? one : best),
    undefined,
  );
}

function tellSafe(typedLogs: TypedLogs, safe: number, unsafe: EntryPlace | undefined): Omit<Answer, 'question'> {
  const kept = safeLogOf(logsOf(typedLogs), safe);
  // Logs do not show that a node without these entries has won a term, and has yet to append in it (Figure 8).
  const meaning = logsOf(typedLogs).every((log) => beginsWith(log, kept))
    ? 'Safe means that every later leader has the entry. It need not be committed yet.'
    : 'Safe means that every later leader has the entry, if no deposed leader still adds entries. It need not be committed yet.';
  if (unsafe === undefined) {
    return { title: safe === 0 ? 'There is no entry' : 'All entries', sentences: safe === 0 ? [] : [meaning] };
  }
  const hasRivals = logsOf(typedLogs).some((log) => countShared(log, kept) < Math.min(log.length, safe));
  const holders = logsOf(typedLogs).flatMap((log, node) => (beginsWith(log, kept) ? [node] : []));
  const holder = holders.find((node) => typedLogs.nodes[node]?.isDown === false) ?? holders[0] ?? 0;
  const whose = hasRivals ? ` of ${nameNodes(typedLogs, [holder])}` : '';
  return {
    title: safe === 0 ? 'No entry' : `Only ${nameEntries(1, safe)}${whose}`,
    sentences: [tellLoss(typedLogs, unsafe.node, unsafe.index), meaning],
  };
}

/** Says in a sentence how an entry can be lost. All logs must be known and possible. */
export function tellLoss(typedLogs: TypedLogs, node: number, index: number): string {
  const logs = logsOf(typedLogs);
  const doomed = logs[node]?.slice(0, index) ?? [];
  const entry = `entry ${index} of term ${doomed.at(-1)}`;
  const loss = findLoss(logs, doomed, (termsOf(logs).at(-1) ?? 0) + 1);
  const last = loss?.at(-1);
  if (loss === undefined || last === undefined) return `Every later leader has ${entry}.`;
  const copies = countCopies(logs, { node, index });
  const winner = nameNodes(typedLogs, [last.leader]);
  const isRunning = (one: number): boolean => typedLogs.nodes[one]?.isDown === false;
  const canWinNow =
    isRunning(last.leader) && votersOf(logs, last.leader).filter(isRunning).length >= majorityOf(logs.length);
  const needsReturn = loss.length === 1 ? !canWinNow : !logs.every((_, one) => isRunning(one));
  const returns = needsReturn ? ' once all nodes run' : '';
  if (loss.length === 1) {
    return `If ${winner} wins${returns}, it can overwrite ${entry} on ${pluralize(copies, 'node')}.`;
  }
  const others = nameNodes(typedLogs, [...new Set(loss.slice(0, -1).map(({ leader }) => leader))]);
  return `If ${others} ${loss.length > 2 ? 'lead' : 'leads'} first${returns}, other logs can be cut back. Then ${winner} can win, and overwrite ${entry}.`;
}
