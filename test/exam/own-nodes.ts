import {
  type Program,
  ProgramError,
  type ProgramInput,
  type ProgramOutput,
} from '../../src/exam/core/program/protocol.ts';
import type { Persisted, RaftConfig } from '../../src/core/raft/config.ts';
import type { Effect, Input } from '../../src/core/raft/inputs-and-effects.ts';
import type { Message } from '../../src/core/raft/message.ts';
import { RaftNode } from '../../src/core/raft/raft-node.ts';
import { rulesOf, type SabotageName } from '../../src/core/raft/rules.ts';
import type { NodeId } from '../../src/core/raft/types.ts';

export interface OwnOptions {
  readonly sabotages?: readonly SabotageName[];
  readonly preVote?: boolean;
  readonly entriesPerAppend?: number;
  /** A leader saves its new entries only when its timer ends, so its followers can be faster than its disk (thesis 10.2.1). */
  readonly savesLate?: boolean;
}

/** Our own `RaftNode` behind the step protocol of the exam. */
export class OwnNodes implements Program {
  readonly #options: OwnOptions;
  readonly #nodes = new Map<NodeId, OwnNode>();

  constructor(options: OwnOptions = {}) {
    this.#options = options;
  }

  step(id: NodeId, line: string): ProgramOutput {
    const input = JSON.parse(line, line.includes('"data"') ? readBytes : undefined) as ProgramInput;
    const node = 'start' in input ? new OwnNode(input.start, input.now, this.#options) : this.#nodes.get(id);
    if (node === undefined) throw new RangeError(`${id} has not started.`);
    this.#nodes.set(id, node);
    return { answer: JSON.stringify(node.step(input)), prints: [] };
  }
}

type Start = Extract<ProgramInput, { readonly start: unknown }>['start'];
type Write = Extract<Effect, { readonly type: 'persist' }>;

class OwnNode {
  readonly #raft: RaftNode;
  readonly #savesLate: boolean;
  /** With the writes that are not saved yet. */
  #disk: Persisted;
  /** The sequence of the last write, until it is saved. */
  #unsaved: number | undefined;

  constructor({ id, nodes, seed, disk }: Start, nowMs: number, options: OwnOptions) {
    const config: RaftConfig = {
      id,
      members: nodes,
      electionTimeoutMinUs: 150_000,
      electionTimeoutMaxUs: 300_000,
      heartbeatUs: 50_000,
      maxEntriesPerAppend: options.entriesPerAppend ?? 4,
      maxUncommittedEntries: 1_000,
      preVote: options.preVote ?? false,
      observe: false,
    };
    this.#savesLate = options.savesLate ?? false;
    this.#disk = (disk as Persisted | null) ?? { term: 0, votedFor: undefined, entries: [] };
    this.#raft = new RaftNode(config, structuredClone(this.#disk), seed, nowMs * 1_000, rulesOf(options.sabotages));
  }

  step(input: ProgramInput): object {
    const raft = this.#raft;
    // The step in which the node halted was answered, so that the exam could judge what led to it.
    if (raft.halted !== undefined) throw new ProgramError('program-fails', `has halted with "${raft.halted}"`);
    const outputs: object[] = [];
    let inputs: readonly Input[] | undefined = inputsOf(input);
    while (inputs !== undefined) inputs = this.#playTurn(input, inputs, outputs);
    const { term, role, votedFor, commitIndex, log, deadlineUs } = raft;
    const entries = log.slice(log.base.index + 1, log.lastIndex);
    return {
      do: outputs,
      wakeAt: deadlineUs === Infinity ? null : deadlineUs / 1_000,
      state: { term, role, vote: votedFor ?? null, commit: commitIndex, log: entries, snapshot: log.base },
    };
  }

  /** Adds the effects of one turn to `outputs`. Messages that need no disk leave before the save. Returns the inputs of the next turn. */
  #playTurn(cause: ProgramInput, inputs: readonly Input[], outputs: object[]): readonly Input[] | undefined {
    const afterSave: object[] = [];
    for (const effect of this.#raft.step(cause.now * 1_000, inputs)) {
      if (effect.type === 'persist') {
        this.#disk = written(this.#disk, effect);
        this.#unsaved = effect.sequence;
      } else if (effect.type === 'send') {
        (effect.afterSequence === 0 ? outputs : afterSave).push({
          send: { to: effect.to, body: bodyOf(effect.message) },
        });
      } else if (effect.type === 'restore') {
        afterSave.push({ restore: { index: effect.snapshot.index, data: textOf(effect.snapshot.data) } });
      } else if (effect.type === 'apply') {
        for (const entry of effect.entries) {
          afterSave.push({ apply: { index: entry.index, command: entry.type === 'command' ? entry.command : null } });
        }
      }
    }
    const canWait = this.#raft.role === 'leader' && !('wake' in cause) && !afterSave.some((output) => 'send' in output);
    const sequence = this.#savesLate && canWait ? undefined : this.#unsaved;
    if (sequence === undefined) {
      outputs.push(...afterSave);
      return undefined;
    }
    const { snapshot } = this.#disk;
    outputs.push({ save: { ...this.#disk, snapshot: snapshot && { ...snapshot, data: textOf(snapshot.data) } } });
    outputs.push(...afterSave);
    this.#unsaved = undefined;
    return [{ type: 'persisted', sequence }];
  }
}

function inputsOf(input: ProgramInput): readonly Input[] {
  if ('start' in input) return [];
  if ('wake' in input) return [{ type: 'timer' }];
  if ('propose' in input) return [{ type: 'propose', proposalId: 0, command: input.propose }];
  if ('message' in input) {
    return [{ type: 'message', from: input.message.from, message: input.message.body as Message }];
  }
  if (!('snapshot' in input)) return [];
  return [{ type: 'snapshot-taken', index: input.snapshot.index, data: Buffer.from(input.snapshot.data) }];
}

/** Only InstallSnapshot has other names than the paper's. */
function bodyOf(message: Message): object {
  if (message.type !== 'install-snapshot') return message;
  const { lastIndex, lastTerm, data } = message;
  return { ...message, lastIncludedIndex: lastIndex, lastIncludedTerm: lastTerm, data: textOf(data) };
}

function written(disk: Persisted, write: Write): Persisted {
  const { term, votedFor, truncateFrom = Infinity, snapshot = disk.snapshot, compactTo: base = disk.base } = write;
  const kept = disk.entries.filter(({ index }) => index < truncateFrom && index > (base?.index ?? 0));
  return { term, votedFor, entries: [...kept, ...write.entries], snapshot, ...(base && { base }) };
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}

/** The data of a snapshot is text in JSON, and bytes in a node. */
function readBytes(name: string, value: unknown): unknown {
  return name === 'data' && typeof value === 'string' ? new TextEncoder().encode(value) : value;
}
