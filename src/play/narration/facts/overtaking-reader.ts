import type { EventBody } from '../../../core/timeline/events/event.ts';
import type { RequestLife } from '../../../core/timeline/requests/request-life.ts';
import { MAX_REQUESTS } from '../../../core/timeline/view/view.ts';
import type { NoteFact } from './fact.ts';

type Applied = Extract<EventBody, { readonly type: 'applied' }>;

/** A write that has changed its key, and the value that it left there. */
interface Change {
  readonly life: RequestLife;
  readonly value: string | undefined;
}

interface KeyHistory {
  /** Of the writes that have changed the key, the one that was sent last. */
  newest: Change;
  /** The last entry that has changed the key. It can be that of a steady load. */
  lastIndex: number;
}

/** Finds the writes that take effect after a write to the same key that was sent later. */
export class OvertakingReader {
  readonly #note: NoteFact;
  /** For at most {@link MAX_REQUESTS} keys. */
  readonly #keys = new Map<string, KeyHistory>();
  readonly #overtaken = new WeakMap<RequestLife, { readonly by: RequestLife; readonly value: string | undefined }>();

  constructor(note: NoteFact) {
    this.#note = note;
  }

  seeApplied({ entry, change }: Applied): void {
    const history = change && this.#keys.get(change.key);
    if (history !== undefined) history.lastIndex = Math.max(history.lastIndex, entry.index);
  }

  /** Takes the event at which the store executed the write. */
  seeCommit(life: RequestLife, { entry, change }: Applied): void {
    if (change === undefined) return;
    const { key, value } = change;
    const newest = this.#keys.get(key)?.newest;
    if (newest !== undefined && (newest.life.position ?? 0) > (life.position ?? Infinity)) {
      if (newest.value !== value) this.#overtaken.set(life, { by: newest.life, value });
      return;
    }
    this.#keys.delete(key);
    this.#keys.set(key, { newest: { life, value }, lastIndex: entry.index });
    const [oldest] = this.#keys.keys();
    if (oldest !== undefined && this.#keys.size > MAX_REQUESTS) this.#keys.delete(oldest);
  }

  /** Call it after the last fact of a write, which this one replaces in the caption. A value that is gone again needs no explanation. */
  noteIfOvertaken(life: RequestLife): void {
    const { requestId, operation, commit, end } = life;
    const overtaken = this.#overtaken.get(life);
    if (overtaken === undefined || commit === undefined || end === undefined || end.outcome.type === 'failed') return;
    if (this.#keys.get(operation.key)?.lastIndex !== commit.entry.index) return;
    const { by, value } = overtaken;
    this.#note(
      { type: 'overtaking', requestId, operation, by: { requestId: by.requestId, operation: by.operation }, value },
      [life.position, by.position, by.commit?.position, commit.position],
    );
  }
}
