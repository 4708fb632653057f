import type { NodeId } from '../../../core/raft/types.ts';
import { rpcIn, snapshotIn, type Step } from '../program/step.ts';
import type { Finding } from './exam-rules.ts';
import { withCause } from './usual-cause.ts';

declare const atob: (text: string) => string;

const BASE64 = /^(?:[A-Za-z\d+/]{4})*(?:[A-Za-z\d+/]{2}==|[A-Za-z\d+/]{3}=)?$/;

/** Follows the snapshots on the disks of a Go lab, to tell one that was never saved from one that was replaced. */
export class SavedSnapshots {
  /** The last index of each snapshot of a service, by its data. */
  readonly #indexes = new Map<string, number>();
  /** The saves that have changed the snapshot. They are decoded only for a finding. */
  readonly #changes = new Map<NodeId, { readonly snapshot: string; readonly step: Step }[]>();

  see(step: Step): void {
    for (const made of [snapshotIn(step), step.input.type === 'snapshot' ? step.input : undefined]) {
      if (made !== undefined) this.#indexes.set(made.data, made.index);
    }
    for (const output of step.outputs) {
      if (output.type !== 'save' || output.snapshot === undefined) continue;
      const changes = this.#changes.get(step.node) ?? [];
      if (changes.at(-1)?.snapshot !== output.snapshot) changes.push({ snapshot: output.snapshot, step });
      this.#changes.set(step.node, changes);
    }
  }

  /** `found` says that the disk had no snapshot with the entry at `index` when the node restarted. */
  explain(found: Finding, index: number): Finding {
    const { node } = found;
    const changes = this.#changes.get(node) ?? [];
    const ends = changes.map(({ snapshot }) => this.#endOf(snapshot));
    const last = ends.map((end) => end >= index).lastIndexOf(true);
    const step = last === -1 ? undefined : changes[last + 1]?.step;
    if (step === undefined) {
      return withCause(
        found,
        'A save is missing or leaves the snapshot out. Or the log and the snapshot are saved one after the other, and the node has crashed in between.',
      );
    }
    const change = `its saved snapshot up to entry ${ends[last]} with ${ends[last + 1] === 0 ? 'other data' : `an older one, up to entry ${ends[last + 1]}`}.`;
    // Any other handler only saves a field that was set earlier.
    const takesSnapshot = ['snapshot', 'service'].includes(rpcIn(step)?.kind ?? step.input.type);
    return {
      rule: 'snapshot-erased',
      node,
      what: `${found.what} Before that, ${node} has replaced ${change}`,
      clues: {
        cause:
          'A late call of Snapshot or a late InstallSnapshot is saved without a look at its index. Or a save uses an outdated copy of the snapshot.',
        place: takesSnapshot ? step.at : undefined,
      },
      origin: { node, atUs: step.atUs, what: `${node} replaces ${change}` },
    };
  }

  /** A lab can save values of its own beside the data. */
  #endOf(snapshot: string): number {
    const bytes = BASE64.test(snapshot) ? atob(snapshot) : snapshot;
    return Math.max(0, ...[...this.#indexes].map(([data, index]) => (bytes.includes(data) ? index : 0)));
  }
}
