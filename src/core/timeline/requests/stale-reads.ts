import type { ClientReadMode, Operation } from '../../kv/command.ts';
import type { TimelineEvent } from '../events/event.ts';

/** Returns true for a read that one node answers alone. It promises nothing, so no check of linearizability has it. */
export function isStaleRead(operation: Operation, defaultMode: ClientReadMode | undefined): boolean {
  return operation.type === 'get' && (operation.mode ?? defaultMode) === 'stale';
}

interface AcknowledgedWrite {
  readonly operation: Operation;
  /** It took effect at this index or before. */
  readonly index: number;
  /** The value that it left. */
  readonly value: string | undefined;
}

/**
 * Finds the stale reads that missed a write which was acknowledged before they began. Such a read answers from an earlier index than
 * that write, and with another value. The reply to a retry can have the index of a second entry that changed nothing. So the index of a
 * write is at most that of the last change of its key.
 */
export class MissedWrites {
  readonly #changedAt = new Map<string, number>();
  readonly #acknowledged = new Map<string, AcknowledgedWrite>();
  /** Each open request, with the last write to its key that was acknowledged before it began. */
  readonly #open = new Map<string, { readonly operation: Operation; readonly before: AcknowledgedWrite | undefined }>();

  /** Returns the missed write if the event ends such a read. */
  see({ event }: TimelineEvent): Operation | undefined {
    if (event.type === 'applied' && event.change !== undefined) {
      const { key } = event.change;
      this.#changedAt.set(key, Math.max(this.#changedAt.get(key) ?? 0, event.entry.index));
    } else if (event.type === 'request-submitted') {
      const { requestId, operation } = event;
      this.#open.set(requestId, { operation, before: this.#acknowledged.get(operation.key) });
    }
    if (event.type !== 'request-ended') return undefined;
    const { operation, before } = this.#open.get(event.requestId) ?? {};
    this.#open.delete(event.requestId);
    const { outcome } = event;
    if (operation === undefined || outcome.type !== 'committed' || outcome.result.type !== 'ok') return undefined;
    if (operation.type === 'get') {
      const isOlder = before !== undefined && outcome.via === 'stale' && outcome.index < before.index;
      return isOlder && outcome.result.value !== before.value ? before.operation : undefined;
    }
    const index = Math.min(outcome.index, this.#changedAt.get(operation.key) ?? 0);
    if (index > (this.#acknowledged.get(operation.key)?.index ?? 0)) {
      this.#acknowledged.set(operation.key, { operation, index, value: outcome.result.value });
    }
    return undefined;
  }
}
