import { parseCommand } from '../../kv/parse-command.ts';
import type { Entry, LogPlace } from '../../raft/types.ts';
import type { HostEvent, TimelineEvent } from '../events/event.ts';
import { MAX_REQUESTS, termAt, type View } from '../view/view.ts';
import { isOverwritten, type LoggedEntry, type RequestLife } from './request-life.ts';

/** Hears of each step of a request in the logs, when the life already has it. */
export type EntryListener = (
  step: 'append' | 'commit' | 'duplicate' | 'overwrite',
  life: RequestLife,
  entry: LoggedEntry,
) => void;

/** The part of the index that follows requests through the logs, also after their clients have given up. */
export class EntryTracker {
  readonly #listener: EntryListener | undefined;
  /** The last {@link MAX_REQUESTS} requests, oldest first. */
  readonly lives: RequestLife[] = [];
  /** The same by their ids, by the names of their commands, and by the places of their entries. */
  readonly #byId = new Map<string, RequestLife>();
  readonly #byName = new Map<string, RequestLife>();
  readonly #byPlace = new Map<string, RequestLife>();
  /** The requests with a deleted entry whose fate is open. */
  readonly #deleted = new Set<RequestLife>();
  /** The last entry that any node has applied. */
  #applied: LogPlace = { index: 0, term: 0 };
  /** The leaders record their entries, so no command has to be read. */
  #isRecorded = false;

  constructor(listener?: EntryListener) {
    this.#listener = listener;
  }

  /** An id can be used again. */
  find(requestId: string, submittedUs: number): RequestLife | undefined {
    const latest = this.#byId.get(requestId);
    if (latest === undefined || latest.submittedUs === submittedUs) return latest;
    return this.lives.find((life) => life.submittedUs === submittedUs && life.requestId === requestId);
  }

  findLatest(requestId: string): RequestLife | undefined {
    return this.#byId.get(requestId);
  }

  follow(life: RequestLife): void {
    this.#byId.set(life.requestId, life);
    const oldest = this.lives.push(life) > MAX_REQUESTS ? this.lives.shift() : undefined;
    if (oldest === undefined) return;
    if (this.#byId.get(oldest.requestId) === oldest) this.#byId.delete(oldest.requestId);
    this.#byName.delete(oldest.commandName ?? '');
    this.#deleted.delete(oldest);
    for (const entry of oldest.entries) this.#byPlace.delete(placeOf(entry));
  }

  add(timed: TimelineEvent, position: number, findBefore: (position: number) => View): void {
    const { event, actor } = timed;
    switch (event.type) {
      case 'message-sent': {
        const { message } = event;
        const life = message.type === 'client-request' ? this.#byId.get(message.requestId) : undefined;
        const name = life && 'command' in message ? nameCommand(message.command) : undefined;
        if (life === undefined || name === undefined) return;
        life.commandName = name;
        this.#byName.set(name, life);
        return;
      }
      case 'entries-appended':
        this.#isRecorded ||= timed.accepted !== undefined;
        if (this.lives.length === 0 || (this.#isRecorded && event.from !== undefined)) return;
        for (const entry of event.entries) {
          const life = this.#findOwner(timed, entry);
          if (life === undefined) continue;
          let own = findOwn(life, entry);
          if (own === undefined) {
            own = { index: entry.index, term: entry.term, leader: event.from ?? actor, position };
            life.entries.push(own);
            this.#byPlace.set(placeOf(own), life);
          }
          if (event.from === undefined) this.#listener?.('append', life, own);
        }
        return;
      case 'entries-truncated':
        return this.#seeDeletion(actor, event.fromIndex, position, findBefore);
      case 'snapshot-installed':
        if (!event.keepsLog) this.#seeDeletion(actor, 0, position, findBefore);
        return;
      case 'applied':
        if (event.entry.index > this.#applied.index) this.#seeApplied(actor, event, position);
        return;
      default:
    }
  }

  #findOwner({ accepted, atUs }: TimelineEvent, entry: Entry): RequestLife | undefined {
    if (entry.type !== 'command') return undefined;
    if (accepted !== undefined) {
      return this.#byId.get(accepted.find(({ index }) => index === entry.index)?.requestId ?? '');
    }
    if (typeof entry.command !== 'string') return this.#byName.get(nameCommand(entry.command) ?? '');
    // The commands of a person's program are plain text, which names no request. Its leader appends one as soon as it is submitted.
    const latest = this.lives.at(-1);
    return this.#byPlace.get(placeOf(entry)) ?? (latest?.submittedUs === atUs ? latest : undefined);
  }

  #seeDeletion(actor: string, fromIndex: number, position: number, findBefore: (position: number) => View): void {
    let before: View | undefined;
    for (const life of this.lives) {
      for (const entry of life.application === undefined && !isOverwritten(life) ? life.entries : []) {
        if (entry.index < fromIndex) continue;
        // It can cost a fold.
        before ??= findBefore(position);
        const node = before.nodes[actor];
        if (node === undefined || termAt(node, entry.index) !== entry.term) continue;
        entry.deletion ??= position;
        this.#deleted.add(life);
      }
    }
    this.#findOverwrites(position);
  }

  #seeApplied(
    by: string,
    { entry, result, isDuplicate }: Extract<HostEvent, { readonly type: 'applied' }>,
    position: number,
  ): void {
    // Any request can be among entries that were applied out of sight. Those before the first applied entry are older than the index.
    for (const life of entry.index > this.#applied.index + 1 ? this.lives : []) {
      if (this.#applied.index > 0 || life.entries.some(({ index }) => index < entry.index)) {
        life.application ??= position;
      }
    }
    this.#applied = entry;
    if (this.lives.length === 0) return;
    const name = !this.#isRecorded && entry.type === 'command' ? nameCommand(entry.command) : undefined;
    const life = this.#byPlace.get(placeOf(entry)) ?? this.#byName.get(name ?? '');
    if (life !== undefined) life.application ??= position;
    this.#findOverwrites(position);
    const own = life && findOwn(life, entry);
    if (life !== undefined && result?.type === 'expired') life.expiry ??= position;
    // The store does not execute a command whose client has gone on to later ones, or has lost its session.
    if (life === undefined || own === undefined || result?.type === 'refused' || result?.type === 'expired') return;
    if (life.commit === undefined && !isDuplicate) {
      life.commit = { entry: own, by, position };
      this.#listener?.('commit', life, own);
    } else if (life.commit !== undefined && isDuplicate && life.duplicate === undefined) {
      life.duplicate = { entry: own, position };
      this.#listener?.('duplicate', life, own);
    }
  }

  /**
   * A deletion alone decides nothing, because another log can still have the entry (Figure 8). An entry that was not applied is ruled
   * out once its index is applied. Terms never fall along a log, so it is also ruled out behind an applied entry of a later term.
   */
  #findOverwrites(position: number): void {
    const applied = this.#applied;
    for (const life of this.#deleted) {
      const { entries, application, end, commandName } = life;
      const isOpen = entries.some(({ index, term }) => index > applied.index && term >= applied.term);
      if (isOpen && application === undefined) continue;
      this.#deleted.delete(life);
      const [last, deleted] = [entries.at(-1), entries.filter(({ deletion }) => deletion !== undefined).at(-1)];
      // Another program need not keep Raft's rules.
      if (application !== undefined || end?.outcome.type === 'committed' || commandName === undefined) continue;
      if (last === undefined || deleted === undefined) continue;
      last.overwrite = position;
      this.#listener?.('overwrite', life, deleted);
    }
  }
}

function placeOf({ index, term }: LogPlace): string {
  return `${index} ${term}`;
}

function findOwn({ entries }: RequestLife, { index, term }: LogPlace): LoggedEntry | undefined {
  return entries.find((one) => one.index === index && one.term === term);
}

function nameCommand(value: unknown): string | undefined {
  const command = parseCommand(value);
  return command && `${command.client} ${command.session} ${command.sequence}`;
}
