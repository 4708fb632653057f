import type { RequestOutcome } from '../../kv/client-message.ts';
import { parseCommand } from '../../kv/parse-command.ts';
import type { Entry, LogPlace, NodeId } from '../../raft/types.ts';
import { runningAmong } from '../../timeline/account/network.ts';
import type { HostEvent } from '../../timeline/events/event.ts';
import type { Row } from '../../timeline/export/excerpt.ts';
import { MAX_REQUESTS, termAt } from '../../timeline/view/view.ts';
import type { Commit, FactOf, NoteFact, RequestFact, Setback } from './fact.ts';

/** The state of a request in the logs. `index`, `deletion` and `duplicate` are indexes of events. */
export interface Write {
  readonly subject: Pick<RequestFact, 'requestId' | 'operation'>;
  readonly entries: { readonly entry: LogPlace; readonly author: NodeId; readonly index: number; deletion?: number }[];
  doubt?: Setback;
  commit?: { readonly fact: Commit; readonly index: number };
  duplicate?: number;
  isOverwritten?: boolean;
  /** One of its entries was applied, or can have been out of sight. */
  mayBeApplied?: boolean;
  outcome?: RequestOutcome['type'];
  /** The highest commit index at its outcome. */
  knownCommit?: number;
}

/** Follows writes through the logs, also after their clients have given up. */
export class WriteReader {
  readonly #note: NoteFact;
  /** The last {@link MAX_REQUESTS} writes, by the name that their commands carry. */
  readonly #writes = new Map<string, Write>();
  /** The writes with a deleted entry whose fate is open. */
  readonly #deleted = new Set<Write>();
  /** The last entry that any node has applied. */
  #applied: LogPlace = { index: 0, term: 0 };
  #commitIndex = 0;
  /** The highest term that a node has won. It saves a view for each write of that term. */
  #wonTerm = 0;
  /** False once an append has found only one leader, until the next election. It saves a view for each write. */
  #mayHaveRivals = true;

  constructor(note: NoteFact) {
    this.#note = note;
  }

  follow(write: Write, command: unknown): void {
    const name = nameCommand(command);
    if (name === undefined || write.subject.operation.type === 'get') return;
    this.#writes.set(name, write);
    if (this.#writes.size > MAX_REQUESTS) this.#writes.delete(this.#writes.keys().next().value ?? '');
  }

  end(write: Write, outcome: RequestOutcome['type']): void {
    write.outcome = outcome;
    write.knownCommit = this.#commitIndex;
  }

  see(row: Row): void {
    const { event } = row.event;
    switch (event.type) {
      case 'became-leader':
        this.#wonTerm = Math.max(this.#wonTerm, event.term);
        this.#mayHaveRivals = true;
        return;
      case 'state-report':
        this.#mayHaveRivals = true;
        return;
      case 'entries-appended':
        if (event.from === undefined) for (const entry of event.entries) this.#seeAppend(row, entry);
        return;
      case 'entries-truncated':
        this.#seeDeletion(row, event.fromIndex);
        return;
      case 'snapshot-installed':
        if (!event.keepsLog) this.#seeDeletion(row, 0);
        return;
      case 'commit-advanced':
        this.#commitIndex = Math.max(this.#commitIndex, event.commitIndex);
        return;
      case 'applied':
        if (event.entry.index > this.#applied.index) this.#seeApplied(row, event);
        return;
      default:
    }
  }

  #findWrite(entry: Entry): Write | undefined {
    return entry.type === 'command' && this.#writes.size > 0
      ? this.#writes.get(nameCommand(entry.command) ?? '')
      : undefined;
  }

  #seeAppend(row: Row, appended: Entry): void {
    const write = this.#findWrite(appended);
    if (write === undefined) return;
    const leader = row.event.actor;
    const entry = { index: appended.index, term: appended.term };
    const isRetry = write.doubt !== undefined || write.entries.length > 0;
    write.entries.push({ entry, author: leader, index: row.index });
    write.isOverwritten = false;
    this.#note({ type: 'append', ...write.subject, leader, entry, isRetry, rank: this.#rankLeader(row, entry.term) });
  }

  #rankLeader(row: Row, term: number): FactOf<'append'>['rank'] {
    if (!this.#mayHaveRivals) return undefined;
    const view = row.after;
    this.#mayHaveRivals = Object.values(view.nodes).filter(({ role }) => role === 'leader').length > 1;
    const rivals = runningAmong(view, view.world.nodes).filter((node) => node.role === 'leader' && node.term !== term);
    if (rivals.length === 0) return undefined;
    return rivals.some((node) => node.term > term) ? 'old' : 'new';
  }

  #seeDeletion(row: Row, fromIndex: number): void {
    const node = row.before.nodes[row.event.actor];
    if (node === undefined) return;
    for (const write of this.#writes.values()) {
      for (const one of write.mayBeApplied !== true && write.isOverwritten !== true ? write.entries : []) {
        if (one.entry.index < fromIndex || termAt(node, one.entry.index) !== one.entry.term) continue;
        one.deletion ??= row.index;
        this.#deleted.add(write);
      }
    }
    this.#findOverwrites();
  }

  #seeApplied(
    row: Row,
    { entry: applied, result, isDuplicate }: Extract<HostEvent, { readonly type: 'applied' }>,
  ): void {
    const [index, actor] = [row.index, row.event.actor];
    if (applied.index > this.#applied.index + 1) this.#skipTo(applied.index);
    this.#applied = applied;
    const write = this.#findWrite(applied);
    const own = write?.entries.find(({ entry }) => entry.index === applied.index && entry.term === applied.term);
    if (write !== undefined) this.#keep(write);
    this.#findOverwrites();
    if (write === undefined || own === undefined) return;
    // The store has not executed it, for example because its client has gone on to later writes.
    if (result?.type === 'refused' || result?.type === 'expired') return;
    const { subject, commit, outcome, knownCommit = 0 } = write;
    if (commit === undefined && !isDuplicate) {
      const fact = { entry: own.entry, author: own.author, by: actor };
      write.commit = { fact, index };
      if (outcome === 'unknown' && applied.index > knownCommit) {
        this.#note({ type: 'late-commit', ...subject, ...fact }, [own.index]);
      } else if (outcome === undefined && applied.term < this.#wonTerm && isInheritedByHand(row, applied)) {
        this.#note({ type: 'late-commit', isAwaited: true, ...subject, ...fact }, [own.index]);
      }
    } else if (commit !== undefined && isDuplicate && write.duplicate === undefined) {
      write.duplicate = index;
      if (outcome === undefined) return;
      this.#note({ type: 'duplicate', ...subject, entryIndex: applied.index, firstIndex: commit.fact.entry.index }, [
        commit.index,
        own.index,
      ]);
    }
  }

  /** Any write can be among entries that were applied out of sight. Those before the first applied entry are older than the reading. */
  #skipTo(index: number): void {
    for (const write of this.#writes.values()) {
      if (this.#applied.index > 0 || write.entries.some(({ entry }) => entry.index < index)) this.#keep(write);
    }
  }

  #keep(write: Write): void {
    write.mayBeApplied = true;
    write.isOverwritten = false;
    this.#deleted.delete(write);
  }

  /**
   * A deletion alone decides nothing, because another log can still have the entry (Figure 8). An entry that was not applied is ruled
   * out once its index is applied. Terms never fall along a log, so it is also ruled out behind an applied entry of a later term.
   */
  #findOverwrites(): void {
    const applied = this.#applied;
    for (const write of this.#deleted) {
      const own = write.entries.filter(({ deletion }) => deletion !== undefined).at(-1);
      if (
        own === undefined ||
        !write.entries.every(({ entry }) => entry.index <= applied.index || entry.term < applied.term)
      ) {
        continue;
      }
      this.#deleted.delete(write);
      if (write.outcome === 'committed') continue;
      write.isOverwritten = true;
      this.#note({ type: 'overwrite', ...write.subject, leader: own.author, entry: own.entry }, [
        own.index,
        own.deletion,
      ]);
    }
  }
}

/** No node answers for an entry of an earlier term, and by hand its client neither retries nor gives up. So no outcome would tell the commit. */
function isInheritedByHand({ before, event }: Row, { term }: LogPlace): boolean {
  return before.world.byHand === true && (before.nodes[event.actor]?.term ?? 0) > term;
}

/** All attempts of a request carry the same name. */
function nameCommand(value: unknown): string | undefined {
  const command = parseCommand(value);
  return command && `${command.client} ${command.session} ${command.sequence}`;
}
