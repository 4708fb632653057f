import { firstState, type Log, type NodeState } from '../../../src/exam/core/program/node-state.ts';
import { logStart, type Rpc, type RpcOf } from '../../../src/exam/core/program/rpc.ts';
import type { Send, Step, StepInput, StepOutput } from '../../../src/exam/core/program/step.ts';
import type { Entry, LogPlace, NodeId } from '../../../src/core/raft/types.ts';

// Builders for the steps of three nodes. The last argument of a move is the state that the node reports after it.

export const nodes: readonly NodeId[] = ['n1', 'n2', 'n3'];

type Report = Partial<NodeState>;

/** A step without its time and the states around it. */
export type Move = Pick<Step, 'node' | 'input' | 'outputs' | 'reported' | 'isCutShort' | 'at'>;

/** Each step has its number as its time. A node keeps its state until it reports another one, or restarts. */
export function stepsOf(moves: readonly Move[]): readonly Step[] {
  const states = new Map<NodeId, NodeState>();
  return moves.map((move, atUs) => {
    const before = (move.input.type === 'start' ? undefined : states.get(move.node)) ?? firstState;
    const after = { ...before, ...move.reported };
    states.set(move.node, after);
    return { ...move, atUs, clockMs: 0, before, after };
  });
}

export function entry(index: number, term: number, command: string): Entry {
  return { type: 'command', index, term, command };
}

export function log(entries: readonly Entry[], base: LogPlace = logStart): Log {
  return { base, entries };
}

export function vote(term: number, last: LogPlace = logStart): RpcOf<'vote'> {
  return { kind: 'vote', term, last };
}

export function append(term: number, prev: LogPlace = logStart, entries: readonly Entry[] = [], commit = 0): Rpc {
  return { kind: 'append', term, prev, entries, commit };
}

export function snapshot(term: number, last: LogPlace): RpcOf<'snapshot'> {
  return { kind: 'snapshot', term, last };
}

function moveOf(node: NodeId, input: StepInput, outputs: readonly StepOutput[], reported: Report = {}): Move {
  return { node, input, outputs, reported, isCutShort: false };
}

function message(from: NodeId, rpc: Rpc): StepInput {
  return { type: 'message', from, rpc, messageId: 'm1', requestTerm: undefined };
}

function send(from: NodeId, to: NodeId, rpc: Rpc, request?: Rpc): Send {
  return { type: 'send', from, to, rpc, request };
}

export function does(node: NodeId, output: StepOutput, reported?: Report): Move {
  return moveOf(node, { type: 'wake' }, [output], reported);
}

export function reports(node: NodeId, reported: Report): Move {
  return moveOf(node, { type: 'wake' }, [], reported);
}

export function restarts(node: NodeId, reported?: Report): Move {
  return moveOf(node, { type: 'start' }, [], reported);
}

export function getsWrite(node: NodeId, command: string, reported?: Report): Move {
  return moveOf(node, { type: 'propose', command }, [], reported);
}

export function applies(node: NodeId, index: number, command: string): Move {
  return does(node, { type: 'apply', index, command });
}

export function compacts(node: NodeId, index: number, data: string, reported?: Report): Move {
  return moveOf(node, { type: 'snapshot', index, data }, [], reported);
}

export function sends(node: NodeId, to: NodeId, rpc: Rpc, reported?: Report): Move {
  return does(node, send(node, to, rpc), reported);
}

/** The node gets the message, and does not answer. */
export function gets(node: NodeId, from: NodeId, rpc: Rpc, reported?: Report): Move {
  return moveOf(node, message(from, rpc), [], reported);
}

function answers(node: NodeId, from: NodeId, request: Rpc, isYes: boolean, reported: Report = {}): Move {
  const { term = request.term } = reported;
  const reply: Rpc =
    request.kind === 'vote'
      ? { kind: 'vote-reply', term, isGranted: isYes }
      : { kind: 'append-reply', term, isSuccess: isYes, matchIndex: undefined };
  return moveOf(node, message(from, request), [send(node, from, reply, request)], reported);
}

/** Grants RequestVote, or acknowledges AppendEntries. */
export function accepts(node: NodeId, from: NodeId, request: Rpc, reported?: Report): Move {
  return answers(node, from, request, true, reported);
}

export function refuses(node: NodeId, from: NodeId, request: Rpc, reported?: Report): Move {
  return answers(node, from, request, false, reported);
}

export function installs(
  node: NodeId,
  from: NodeId,
  request: RpcOf<'snapshot'>,
  data: string,
  reported?: Report,
): Move {
  const reply = send(node, from, { kind: 'snapshot-reply', term: reported?.term ?? request.term }, request);
  return moveOf(node, message(from, request), [{ type: 'restore', index: request.last.index, data }, reply], reported);
}

/** The node crashes after its answer, and before its save. */
export function unsaved(move: Move): Move {
  return { ...move, isCutShort: true };
}

export function elected(node: NodeId, term: number, voter: NodeId, last?: LogPlace): readonly Move[] {
  return [
    sends(node, voter, vote(term, last), { term, role: 'candidate' }),
    accepts(voter, node, vote(term, last)),
    reports(node, { term, role: 'leader' }),
  ];
}
