import type { Entry, LogPlace, NodeId } from '../../../core/raft/types.ts';
import { endOf, holds, type Log, type NodeState, termAt } from './node-state.ts';
import { isAccepted, type RpcOf } from './rpc.ts';
import { rpcIn, type Send, snapshotIn, type Step } from './step.ts';

/** Stands for the command of an entry that no message has shown. */
const UNKNOWN = '?';

export function isUnknownEntry(entry: Entry | undefined): boolean {
  return entry?.type === 'command' && entry.command === UNKNOWN;
}

/** The state after a step, if the node follows Figure 2. It is for the picture and for steering scenarios. */
export function inferState(step: Pick<Step, 'node' | 'input' | 'outputs' | 'before'>): NodeState {
  const rpc = rpcIn(step);
  let state = step.before;
  const tellsTerm = rpc !== undefined && ['append', 'append-reply', 'snapshot', 'vote-reply'].includes(rpc.kind);
  if (tellsTerm) state = inTerm(state, rpc.term);
  for (const output of step.outputs) {
    if (output.type === 'send') state = afterSend(step.node, state, output);
    if (output.type === 'apply' || output.type === 'restore') {
      state = { ...state, commit: Math.max(state.commit, output.index) };
    }
    if (output.type === 'restore' && rpc?.kind === 'snapshot') {
      state = { ...state, log: compacted(state.log, rpc.last) };
    }
  }
  const { index } = snapshotIn(step) ?? {};
  return index === undefined
    ? state
    : { ...state, log: compacted(state.log, { index, term: termAt(state.log, index) ?? 0 }) };
}

/** The inferred state, corrected by what the node reports. `leads` is undefined unless the node says only that of its role. */
export function withReport(inferred: NodeState, reported: Partial<NodeState>, leads: unknown): NodeState {
  const state = { ...inTerm(inferred, reported.term ?? 0), ...reported };
  return leads === false && state.role === 'leader' ? { ...state, role: 'follower' } : state;
}

function inTerm(state: NodeState, term: number): NodeState {
  return term > state.term ? { ...state, term, role: 'follower', vote: undefined } : state;
}

function afterSend(node: NodeId, before: NodeState, { to, rpc, request }: Send): NodeState {
  if (rpc.kind === 'pre-vote' || rpc.kind === 'pre-vote-reply' || rpc.kind === 'other') return before;
  const term = (isAccepted(rpc) ? request?.term : undefined) ?? rpc.term;
  const state = inTerm(before, term);
  if (term < state.term) return state;
  switch (rpc.kind) {
    case 'vote':
      if (state.role === 'leader') return state;
      return { ...state, role: 'candidate', vote: node, log: rpc.last ? endingAt(state.log, rpc.last) : state.log };
    case 'vote-reply':
      return rpc.isGranted && request !== undefined ? { ...state, vote: to } : state;
    case 'append':
      return {
        ...state,
        role: 'leader',
        log: withAppend(state.log, rpc),
        commit: Math.max(state.commit, rpc.commit ?? 0),
      };
    case 'snapshot':
      return { ...state, role: 'leader' };
    case 'append-reply':
      if (!rpc.isSuccess) return state;
      return {
        ...state,
        role: 'follower',
        log: request?.kind === 'append' ? withAppend(state.log, request) : state.log,
      };
    default:
      return state;
  }
}

export function compacted(log: Log, base: LogPlace): Log {
  if (base.index <= log.base.index) return log;
  return { base, entries: holds(log, base) ? log.entries.slice(base.index - log.base.index) : [] };
}

/** The log with that last entry. */
export function endingAt(log: Log, { index, term }: LogPlace): Log {
  const { base } = log;
  if (index < base.index) return log;
  const count = index - base.index;
  const entries = log.entries.slice(0, termAt(log, index) === term ? count : Math.max(0, count - 1));
  while (entries.length < count) {
    entries.push({ type: 'command', index: base.index + entries.length + 1, term, command: UNKNOWN });
  }
  return { base, entries };
}

export function withAppend(before: Log, { prev, entries }: RpcOf<'append'>): Log {
  if (prev === undefined) return before;
  let log = holds(before, prev) ? before : endingAt(before, prev);
  for (const entry of entries) {
    const place = entry.index - log.base.index - 1;
    if (place < 0 || entry.index > endOf(log).index + 1) continue;
    const own: Entry | undefined = log.entries[place];
    const isUnknown = isUnknownEntry(own);
    if (own?.term === entry.term && !isUnknown) continue;
    log = {
      base: log.base,
      entries: [...log.entries.slice(0, place), entry, ...(isUnknown ? log.entries.slice(place + 1) : [])],
    };
  }
  return log;
}
