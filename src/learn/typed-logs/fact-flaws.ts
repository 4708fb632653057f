import { majorityOf } from '../../core/base/majority.ts';
import { absentIn } from './history.ts';
import { beginsWith, countShared, type EntryPlace, type Log, logsOf, type TypedLogs } from './typed-logs.ts';

/** A reason against a leader, a current term or a commit index of `node` that needs no search. */
export type FactFlaw = { readonly node: number } & (
  | { readonly type: 'leads-term-zero' | 'commit-beyond-log' }
  | { readonly type: 'term-above-max'; readonly maxTerm: number }
  | { readonly type: 'term-behind-log' | 'commits-differ'; readonly entry: EntryPlace }
  | { readonly type: 'two-leaders'; readonly other: number; readonly term: number }
  | { readonly type: 'term-on-minority'; readonly absent: readonly number[]; readonly term: number }
  | { readonly type: 'leader-lacks-entry'; readonly entry: EntryPlace; readonly term: number }
  | { readonly type: 'not-committed'; readonly entry: EntryPlace; readonly obstacle: Obstacle }
);

/** Why the leader that appended an entry has not committed it. */
export type Obstacle =
  | { readonly type: 'minority'; readonly copies: number }
  /** `other` lacks the entry, and leads a later term or has an entry of it. */
  | { readonly type: 'later-term'; readonly other: number; readonly term: number }
  | { readonly type: 'leader-behind'; readonly other: number };

/** The logs must have no flaw. A leader without a term counts as a follower. */
export function findFactFlaw(typedLogs: TypedLogs, maxTerm: number): FactFlaw | undefined {
  for (const find of [findOwnFlaw, findLeaderFlaw, findCommitFlaw]) {
    for (const node of typedLogs.nodes.keys()) {
      const flaw = find(typedLogs, node, maxTerm);
      if (flaw !== undefined) return flaw;
    }
  }
  return undefined;
}

function findOwnFlaw({ nodes }: TypedLogs, node: number, maxTerm: number): FactFlaw | undefined {
  const { log, term, isLeader = false, commitIndex = 0 } = nodes[node] ?? {};
  if (log !== undefined && commitIndex > log.length) return { type: 'commit-beyond-log', node };
  if (term === undefined) return undefined;
  if (term > maxTerm) return { type: 'term-above-max', node, maxTerm };
  if (isLeader && term === 0) return { type: 'leads-term-zero', node };
  const index = (log ?? []).findIndex((one) => one > term) + 1;
  return index === 0 ? undefined : { type: 'term-behind-log', node, entry: { node, index } };
}

function findLeaderFlaw(typedLogs: TypedLogs, node: number): FactFlaw | undefined {
  const { nodes } = typedLogs;
  const { log, term, isLeader = false } = nodes[node] ?? {};
  if (!isLeader || term === undefined) return undefined;
  const other = nodes.findIndex((one, place) => place !== node && one.isLeader === true && one.term === term);
  if (other !== -1) return { type: 'two-leaders', node, other, term };
  const absent = absentIn(
    term,
    nodes.map((one) => one.term),
  );
  if (nodes.length - absent.length < majorityOf(nodes.length)) return { type: 'term-on-minority', node, absent, term };
  if (log === undefined) return undefined;
  for (const [holder, held] of logsOf(typedLogs).entries()) {
    const index = held.indexOf(term, countShared(held, log)) + 1;
    if (index > 0) return { type: 'leader-lacks-entry', node, entry: { node: holder, index }, term };
  }
  return undefined;
}

function findCommitFlaw(typedLogs: TypedLogs, node: number): FactFlaw | undefined {
  const { nodes } = typedLogs;
  const own = committedOn(typedLogs, node);
  if (own.length === 0) return undefined;
  for (const other of nodes.keys()) {
    const theirs = committedOn(typedLogs, other);
    const index = countShared(own, theirs) + 1;
    if (index <= Math.min(own.length, theirs.length)) {
      return { type: 'commits-differ', node, entry: { node: other, index } };
    }
  }
  const obstacle = findObstacle(typedLogs, own);
  if (obstacle === undefined || listCommits(typedLogs, node).length > 0) return undefined;
  // A majority of unknown logs can hide the entry of a later term with which it was committed.
  const hiding = nodes.filter(({ log }) => log === undefined);
  if (hiding.length >= majorityOf(nodes.length) && nodes[node]?.term !== own.at(-1)) return undefined;
  return { type: 'not-committed', node, entry: { node, index: own.length }, obstacle };
}

function committedOn({ nodes }: TypedLogs, node: number): Log {
  const { log = [], commitIndex = 0 } = nodes[node] ?? {};
  return log.slice(0, commitIndex);
}

/**
 * The commits that can account for the commit index of the node, each as the log up to the committed entry. A leader commits only
 * an entry of its own term, and with it all before. So that is the entry at the commit index, or the first of a later term.
 */
export function listCommits(typedLogs: TypedLogs, node: number): readonly Log[] {
  const own = committedOn(typedLogs, node);
  const lastTerm = typedLogs.nodes[node]?.term ?? Infinity;
  const later = logsOf(typedLogs)
    .filter((log) => beginsWith(log, own))
    .flatMap((log) =>
      log.flatMap((term, at) =>
        at >= own.length && term !== log[at - 1] && term <= lastTerm ? [log.slice(0, at + 1)] : [],
      ),
    );
  return [own, ...later].filter((log) => findObstacle(typedLogs, log) === undefined);
}

/** A committed entry stays on the majority that stored it, and every later leader has it. */
function findObstacle({ nodes }: TypedLogs, entries: Log): Obstacle | undefined {
  const written = entries.at(-1) ?? 0;
  const copies = nodes.filter(({ log, term = Infinity }) =>
    log === undefined ? term >= written : beginsWith(log, entries),
  ).length;
  if (copies < majorityOf(nodes.length)) return { type: 'minority', copies };
  for (const [other, { log, isLeader = false, term: current = 0, commitIndex = Infinity }] of nodes.entries()) {
    const term = Math.max(log?.at(-1) ?? 0, isLeader ? current : 0);
    if (term > written && log !== undefined && !beginsWith(log, entries)) return { type: 'later-term', other, term };
    if (isLeader && current === written && commitIndex < entries.length) return { type: 'leader-behind', other };
  }
  return undefined;
}
