import type { Roster } from '../protocol/hosted/roster.ts';

/** A node that commits catches up within far less, also in slow motion. */
const PATIENCE_MS = 15_000;

type Members = NonNullable<Roster['members']>;

/**
 * Finds out that the members in a roster are false. They have no signature, and a false copy with a high index would win for good.
 *
 * A true copy is in the log, so a node that goes on committing reaches it. A copy is thus refuted if this machine's node has committed more
 * entries long after the two first differed, and they still differ. A node that is cut off or removed commits nothing, and refutes nothing.
 * A mistake ends when the node reaches the copy.
 */
export class MembersDispute {
  readonly #refuted = new Set<string>();
  #open: { readonly claim: string; readonly sinceMs: number; commitIndex: number } | undefined;

  dropRefuted(roster: Roster): Roster {
    const isRefuted = roster.members !== undefined && this.#refuted.has(keyOf(roster.members));
    return isRefuted ? { ...roster, members: undefined } : roster;
  }

  /** `own` is the committed configuration of this machine's node, and `claimed` the copy in the roster. */
  compare(own: Members, commitIndex: number, claimed: Members = own): void {
    const [claim, nowMs] = [keyOf(claimed), performance.now()];
    this.#refuted.delete(keyOf(own));
    if (claim === keyOf(own) || claimed.index < own.index) this.#open = undefined;
    else if (this.#open?.claim !== claim) this.#open = { claim, sinceMs: nowMs, commitIndex };
    else if (nowMs - this.#open.sinceMs < PATIENCE_MS) this.#open.commitIndex = commitIndex;
    else if (commitIndex > this.#open.commitIndex) this.#refuted.add(claim);
  }
}

function keyOf({ index, voters, learners }: Members): string {
  return JSON.stringify([index, voters, learners]);
}
